/**
 * The secrets that this process has read, and the filter that removes them from all output.
 *
 * @module
 */

import { escapeMarkup } from './markup.ts';
import { holdsLogin, LOGIN_COMMAND, PASSWORD_FORMS } from './secret-commands.ts';
import { foldCase, LONGEST_WHOLE, merged, type Range, SecretSearch } from './secret-search.ts';
import { inWindowsQuotes } from './windows-quotes.ts';

const HIDDEN = '***';

/** Names of variables, options and parameters whose value is a secret. */
const NAME =
  '(?:pass(?:word|wd|phrase)|(?<![a-z])pass|requirepass|[_-]pwd?|secret|token|(?:api|secret|access|private)[_-]?key|(?:master|primary|[_-])auth)';
const VALUE = `(?:"([^"]+)"|'([^']+)'|([^\\s"'&;]+))`;
const SECRET_NAME = new RegExp(`${NAME}$`, 'i');
/** The forms in which a line of text contains a secret. The first group that matches is the secret. */
const FORMS = [
  /:\/\/[^\s:/@]*:([^\s/@]+)@/g,
  new RegExp(`${NAME}=${VALUE}`, 'gi'),
  // In a file of variables, `&` and `;` belong to the value.
  new RegExp(`^(?:export )?\\w*${NAME}=([^\\s"']+)$`, 'gim'),
  new RegExp(`(?:--[\\w-]{0,40}${NAME}|\\bbearer|-cli\\b.{0,200}? -a) +(?!-)${VALUE}`, 'gi'),
  ...PASSWORD_FORMS,
];
const PASSWORD_IN_URL = /(:\/\/[^\s:/@"<]*:)[^\s/"<\\]+@/g;
const BEFORE_URL_PASSWORD = /:\/\/[^\s:/@]*:(?!\d+\/)/;

/** Hiding a word such as `redis` everywhere would damage the output, and would show what the password is. */
const isOrdinary = (secret: string): boolean =>
  secret.length < 6 || /^(?:[A-Z]?[a-z]{1,9}|\d{1,13})$/.test(secret);
const MARKS_PASSWORD = new RegExp(
  `(?:${NAME}|\\bauth(?: \\S{1,64})?|\\bbearer| -a)(?:[ =:'"\\\\]|&quot;|&#39;){1,8}$`,
  'i',
);
/** Number of characters before an ordinary word in which `MARKS_PASSWORD` is searched. */
const MARK_LENGTH = 128;
/** A shorter line of a secret with several lines, such as `},`, is not hidden where it stands alone. */
const MIN_LINE_LENGTH = 12;

/** All spellings of the known secrets, after `foldCase`. */
interface Filter {
  readonly search: SecretSearch;
  readonly ordinary: ReadonlySet<string>;
  /** The first `LONGEST_WHOLE` characters of each spelling. */
  readonly beginnings: readonly string[];
}

const secrets = new Set<string>();
let filter: Filter | null = null;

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

/** A password that was not escaped may contain `/` or `@`, so it reaches up to the last `@` of the word. */
function unescapedPasswordIn(word: string): readonly string[] {
  const before = BEFORE_URL_PASSWORD.exec(word);
  if (before === null) return [];
  const start = before.index + before[0].length;
  const end = word.lastIndexOf('@');
  return end > start ? [word.slice(start, end)] : [];
}

/** Returns the passwords of the URLs in the text, and the values of options and variables such as `--password` and `API_TOKEN`. */
const secretsIn = (text: string): readonly string[] =>
  FORMS.flatMap(form => [...text.matchAll(form)].map(match => match.slice(1).find(Boolean) ?? ''))
    .concat(text.split(/\s+/).flatMap(unescapedPasswordIn))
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
const BEFORE_COMMAND = String.raw`[\s:]*(?:at\s+\S+\s+)?(?:try\s+)?(?:as\s+\S+\s+(?:start\s+)?)?(?:via\s+\S+\s+(?:start\s+)?|n\d+>\s*)?(?:redis\s+)?`;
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

/** Whether a typed line contains a password, so that it must not be stored. */
export const holdsSecret = (line: string): boolean =>
  holdsLogin(line) || secretsIn(line).length > 0 || hideSecrets(line) !== line;

const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);
const NOT_ASCII = /[^\p{ASCII}]+/gu;

/** Writes each UTF-8 byte outside ASCII with `write`. */
const eachByte = (text: string, write: (byte: number) => string): string =>
  text.replace(NOT_ASCII, run => Array.from(new TextEncoder().encode(run), write).join(''));

/** Python writes JSON in this form. */
const inAsciiJson = (text: string): string =>
  inJson(text).replace(/[\x7f-\uffff]/g, unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Returns the secret as URLs, shells and stored values write it, each also within JSON and HTML. */
function spellingsOf(secret: string): ReadonlySet<string> {
  const direct = new Set([
    secret,
    encodeURIComponent(new TextDecoder().decode(new TextEncoder().encode(secret))),
    secret.replaceAll("'", `'\\''`),
    inWindowsQuotes(secret),
    inJson(secret),
    inAsciiJson(secret),
    eachByte(secret, byte => `\\x${byte.toString(16)}`),
    eachByte(secret, byte => String.fromCharCode(byte)),
  ]);
  return new Set(
    [...direct].flatMap(text => [
      text,
      inJson(text),
      inJson(text).replaceAll('<', '\\u003c'),
      escapeMarkup(text),
    ]),
  );
}

/** Programs trim a secret, and print its lines with other line ends or with an indent. */
function partsOf(secret: string): ReadonlySet<string> {
  const lines = secret.split(/[\r\n]+/).map(line => line.trim());
  return new Set([secret, secret.trim(), ...lines.filter(line => line.length >= MIN_LINE_LENGTH)]);
}

function createFilter(): Filter {
  const search = new SecretSearch();
  const ordinary = new Set<string>();
  const beginnings = new Set<string>();
  for (const part of [...secrets].flatMap(secret => [...partsOf(secret)])) {
    for (const spelling of spellingsOf(part)) {
      if (isOrdinary(part)) ordinary.add(foldCase(spelling));
      else search.add(spelling);
      beginnings.add(foldCase(spelling.slice(0, LONGEST_WHOLE)));
    }
  }
  return { search, ordinary, beginnings: [...beginnings] };
}

/** Whether the text around an ordinary word shows that the word is a password. */
function isMarkedAsPassword(text: string, { start, end }: Range): boolean {
  const next = text.charAt(end);
  if (next === '@' && text[start - 1] === ':') return true;
  const isWholeWord = !/[\w-]/.test(next) && /[ =:'"\\;]/.test(text.charAt(start - 1));
  return isWholeWord && MARKS_PASSWORD.test(text.slice(Math.max(0, start - MARK_LENGTH), start));
}

/** Returns where the text contains secrets, in ascending order. */
function secretRangesIn(text: string): readonly Range[] {
  if (secrets.size === 0) return [];
  filter ??= createFilter();
  const folded = foldCase(text);
  const ranges = filter.search.find(folded);
  for (const word of filter.ordinary) {
    for (let start = folded.indexOf(word); start !== -1; start = folded.indexOf(word, start + 1)) {
      const range = { start, end: start + word.length };
      if (isMarkedAsPassword(text, range)) ranges.push(range);
    }
  }
  return merged(ranges);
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
  let result = '';
  let position = 0;
  for (const { start, end } of secretRangesIn(text)) {
    result += text.slice(position, start) + replacement(text.slice(start, end));
    position = end;
  }
  return result + text.slice(position);
}

/** Returns the length of the longest end of the text with which a secret begins. */
function unfinishedLength(text: string): number {
  if (secrets.size === 0) return 0;
  filter ??= createFilter();
  const tail = foldCase(text.slice(-LONGEST_WHOLE));
  for (let at = 0; at < tail.length; at++) {
    const end = tail.slice(at);
    if (filter.beginnings.some(beginning => beginning.startsWith(end))) return end.length;
  }
  return 0;
}

/** Hides the secrets in a text that arrives in pieces. Characters that may begin a secret wait for the next piece. */
export class StreamFilter {
  /** The end of the text that has left the filter. A secret that continues in the next piece is recognised by it. */
  #context = '';
  #waiting = '';
  #endsWithSecret = false;

  /** Returns the text that can be shown now. */
  push(piece: string): string {
    this.#waiting += piece;
    return this.#release(this.#waiting.length - unfinishedLength(this.#waiting));
  }

  /** Returns the rest. */
  end(): string {
    return this.#release(this.#waiting.length);
  }

  #release(length: number): string {
    if (length === 0) return '';
    const text = this.#context + this.#waiting;
    const from = this.#context.length;
    const to = from + length;
    const ranges = secretRangesIn(text).filter(({ start, end }) => end > from && start < to);
    let result = '';
    let position = from;
    for (const { start, end } of ranges) {
      const isContinued = start < from && this.#endsWithSecret;
      result += isContinued ? '' : text.slice(position, start) + HIDDEN;
      position = end;
    }
    this.#endsWithSecret = position >= to;
    this.#context = text.slice(Math.max(0, to - LONGEST_WHOLE - MARK_LENGTH), to);
    this.#waiting = text.slice(to);
    return result + text.slice(position, to);
  }
}

/** Also hides the password of every URL, for the text of other programs, which read secrets that this process does not know. */
export const hideAllPasswords = (text: string): string =>
  hideSecrets(text).replace(PASSWORD_IN_URL, `$1${HIDDEN}@`);

/** Returns the value as JSON. Only strings are filtered, so the JSON stays valid if a secret resembles a number or its punctuation. */
export function jsonWithoutSecrets(value: unknown, indent = 0, hide = hideAllPasswords): string {
  const withoutSecrets = (name: string, part: unknown): unknown => {
    if (typeof part === 'bigint') return String(part);
    if (typeof part === 'string') return secrets.has(part) && SECRET_NAME.test(name) ? HIDDEN : hide(part);
    if (typeof part !== 'object' || part === null || Array.isArray(part)) return part;
    if (Object.keys(part).every(key => hideSecrets(key) === key)) return part;
    return Object.fromEntries(Object.entries(part).map(([key, each]) => [hideSecrets(key), each]));
  };
  return JSON.stringify(value, withoutSecrets, indent);
}
