/**
 * The secrets that this process has read, and the filter that removes them from all output.
 *
 * @module
 */
import { escapeMarkup } from './markup.js';

const HIDDEN = '***';

/** Names of variables, options and parameters whose value is a secret. */
const NAME =
  '(?:pass(?:word|wd|phrase)|(?<![a-z])pass|requirepass|[_-]pwd?|secret|token|(?:api|secret|access|private)[_-]?key|(?:master|primary|[_-])auth)';
const VALUE = `(?:"([^"]+)"|'([^']+)'|([^\\s"'&;]+))`;
const WORD = `(?:"([^"]+)"|'([^']+)'|([^\\s"']+))`;
const LAST_WORD = `${WORD}(?= *$| *[;|]| +setname )`;
const SECRET_NAME = new RegExp(`${NAME}$`, 'i');
/** The forms in which a line of text contains a secret. The first group that matches is the secret. */
const FORMS = [
  // A password that was not escaped may contain `/` or `@`.
  /:\/\/[^\s:/@]*:(?!\d+\/)(\S{1,512})@/g,
  new RegExp(`${NAME}=${VALUE}`, 'gi'),
  // In a file of variables, `&` and `;` belong to the value.
  new RegExp(`^(?:export )?\\w*${NAME}=([^\\s"']+)$`, 'gim'),
  new RegExp(`(?:--[\\w-]{0,40}${NAME}|\\bbearer|-cli\\b.{0,200}? -a) +(?!-)${VALUE}`, 'gi'),
  // Redis commands, typed or given to redis-cli.
  new RegExp(`(?:^|-cli\\b.{0,200}? )(?:hello \\d )?auth +(?:\\S+ +)?${LAST_WORD}`, 'gi'),
  new RegExp(`^migrate .{1,512}? (?:auth|auth2 +\\S+) +${WORD}`, 'gi'),
  new RegExp(`\\b(?:requirepass|masterauth|primaryauth) +${WORD}`, 'gi'),
  /(?<=\bsetuser .{1,200})(?<=[ "'])>([^\s"']+)/gi,
];
const PASSWORD_IN_URL = /(:\/\/[^\s:/@"<]*:)[^\s/"<\\]{1,512}@/g;

/** Hiding a word such as `redis` everywhere would damage the output, and would show what the password is. */
const isOrdinary = (secret: string): boolean =>
  secret.length < 6 || /^(?:[A-Z]?[a-z]{1,9}|\d{1,13})$/.test(secret);
const BEFORE_ORDINARY = `(?:${NAME}|\\bauth(?: \\S{1,64})?|\\bbearer| -a)(?:[ =:'"\\\\]|&quot;|&#39;){1,8}`;

const secrets = new Set<string>();
let filter: RegExp | null = null;

/** From now on, no output contains this text. */
export function addSecret<Text extends string | null | undefined>(secret: Text): Text {
  if (secret != null && secret.trim() !== '' && !secrets.has(secret)) {
    secrets.add(secret);
    filter = null;
  }
  return secret;
}

/** For test files that share a process. */
export function forgetSecrets(): void {
  secrets.clear();
  filter = null;
}

/** Returns the secrets for another thread, which has its own filter. */
export const knownSecrets = (): readonly string[] => [...secrets];

/** Returns the passwords of the URLs in the text, and the values of options and variables such as `--password` and `API_TOKEN`. */
const secretsIn = (text: string): readonly string[] =>
  FORMS.flatMap(form => [...text.matchAll(form)].map(match => match.slice(1).find(Boolean) ?? ''))
    // Placeholders of `--env` and variables of a shell only name a secret.
    .filter(secret => !/^(?:\{\w+\}|\$\{?\w+\}?|\*+)$/.test(secret))
    .flatMap(secret => [secret, percentDecoded(secret)]);

export function addSecretsIn(text: string): void {
  for (const secret of secretsIn(text)) addSecret(secret);
}

/** Decodes `%40` and the like. A text with a `%` that begins no such escape was not encoded, and stays as it is. */
export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** What may precede a Redis command in a typed line or a script. */
const BEFORE_COMMAND = String.raw`[\s:]*(?:at\s+\S+\s+)?(?:try\s+)?(?:via\s+\S+\s+|n\d+>\s*)?(?:redis\s+)?`;
/** Redis commands that take passwords, up to the words that may be one. */
const LOGIN_COMMAND = String.raw`["']?(?:auth|hello\s.*?\sauth|migrate\s.*?\sauth2?|acl\s+setuser|config\s+set\s(?:.*?\s)?["']?(?:requirepass|masterauth|primaryauth|tls-[\w-]*pass))["']?\s`;
const LOGIN_LINE = new RegExp(`^(${BEFORE_COMMAND})${LOGIN_COMMAND}`, 'i');

/** Adds the password of a line such as `try redis AUTH ann secret`. The keys and values of other commands stay data. */
export function addSecretOfLogin(line: string): void {
  const [, before] = LOGIN_LINE.exec(line) ?? [];
  if (before === undefined) return;
  const command = line.slice(before.length).trimEnd().replaceAll('\t', ' ');
  addSecretsIn(command);
  addSecretsIn(command.replace(/ #[^"']*$/, ''));
}

/** Replaces each character of a login's arguments with `*`, also while the line is incomplete. The length stays the same. */
export function maskLogin(line: string): string {
  const start = LOGIN_LINE.exec(line)?.[0];
  return start === undefined ? line : start + line.slice(start.length).replace(/\S/g, '*');
}

const TAKES_ADDRESS = /^(?:--(?:from|target|connect|etcd[\w-]*)|status|migrate)$/;

/** Adds the secrets of a command line. */
export function addSecretsOfArguments(words: readonly string[]): void {
  for (const [at, word] of words.entries()) {
    const [, name = words[at - 1] ?? '', value = word] = /^((?:--env=)?[\w-]+)=(.*)$/s.exec(word) ?? [];
    const isNamed = (name.startsWith('-') || value !== word) && SECRET_NAME.test(name);
    const isOfCli = name === '-a' && words.slice(0, at).some(each => each.endsWith('-cli'));
    if ((isNamed || isOfCli) && !/^(?:--|\{\w+\}$)/.test(value)) addSecret(value);
    const isAddress = TAKES_ADDRESS.test(name) || words[0] === 'migrate' || /@[\w.-]+:\d+$/.test(value);
    const [, password] = /^(?:[\w+]+:\/+)?[^:/@]*:(?!\/\/)(.+)@/s.exec(value) ?? [];
    if (isAddress) addSecret(password);
    addSecretsIn(word);
    addSecretOfLogin(word === 'redis' ? words.slice(at).join(' ').replace(/ --.*/s, '') : word);
    if (word.endsWith('-cli')) addSecretsIn(words.slice(at).join(' '));
  }
}

/** Adds the secrets of variables, such as `DB_PASSWORD` and the password in `DATABASE_URL`. */
export function addSecretsOfVariables(variables: Iterable<readonly [string, string | undefined]>): void {
  for (const [name, value = ''] of variables) {
    if (SECRET_NAME.test(name)) addSecret(value);
    addSecretsIn(value);
  }
}

const LOGIN = new RegExp(`(?:^|[\\s;])${LOGIN_COMMAND}\\s*\\S`, 'i');

/** Whether a typed line contains a password, so that it must not be stored. */
export const holdsSecret = (line: string): boolean =>
  LOGIN.test(line) || secretsIn(line).length > 0 || hideSecrets(line) !== line;

const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
const bytesOf = (text: string): number[] => [...new TextEncoder().encode(text)];
const eachByte = (text: string, write: (hex: string) => string): string =>
  bytesOf(text)
    .map(byte => (byte < 128 ? String.fromCharCode(byte) : write(byte.toString(16))))
    .join('');

/** Returns the secret as URLs, shells and stored values write it, each also within JSON and HTML. */
const spellingsOf = (secret: string): readonly string[] =>
  [
    secret,
    encodeURIComponent(new TextDecoder().decode(new TextEncoder().encode(secret))),
    secret.replaceAll("'", `'\\''`),
    inJson(secret),
    eachByte(secret, hex => `\\x${hex}`),
    eachByte(secret, hex => String.fromCharCode(Number.parseInt(hex, 16))),
  ].flatMap(text => [text, inJson(text), inJson(text).replaceAll('<', '\\u003c'), escapeMarkup(text)]);

function patternOf(secret: string): string {
  const spellings = [...new Set(spellingsOf(secret))].sort((a, b) => b.length - a.length);
  const any = `(?:${spellings.map(text => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|')})`;
  return isOrdinary(secret) ? `${any}(?:(?<=:${any})(?=@)|(?<=${BEFORE_ORDINARY}${any})(?![\\w-]))` : any;
}

/** Replaces each known secret with `***`. A short or ordinary word is replaced only where the text marks it as a password. */
export const hideSecrets = (text: string): string => replaceSecrets(text, () => HIDDEN);

/** A word before the mark with which a screen cuts long text. */
const CUT_WORD = /(?<![^\s…~])[^\s…~]+(?=[…~])/g;
const MIN_CUT_SECRET = 4;

/** Like `hideSecrets`, for the text of a screen: columns keep their places, and the beginning of a cut secret is hidden too. */
export const maskSecrets = (screen: string): string =>
  replaceSecrets(screen, secret => '*'.repeat(secret.length)).replace(CUT_WORD, word => {
    const long = [...secrets].filter(secret => !isOrdinary(secret));
    for (let at = 0; at <= word.length - MIN_CUT_SECRET; at++) {
      const end = word.slice(at);
      if (long.some(secret => secret.startsWith(end))) return word.slice(0, at) + '*'.repeat(end.length);
    }
    return word;
  });

function replaceSecrets(text: string, replacement: (secret: string) => string): string {
  if (secrets.size === 0) return text;
  filter ??= new RegExp(
    [...secrets]
      .sort((a, b) => b.length - a.length)
      .map(patternOf)
      .join('|'),
    'gi',
  );
  return text.replace(filter, replacement);
}

/** Also hides the password of every URL, for the text of other programs, which read secrets that this process does not know. */
export const hideAllPasswords = (text: string): string =>
  hideSecrets(text).replace(PASSWORD_IN_URL, `$1${HIDDEN}@`);
