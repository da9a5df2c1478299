/**
 * Reads the users of the cluster. Passwords come from files or the environment, never from the command line.
 *
 * `password_file` contains the password of the user `default`, who is an admin. `RAFTKV_PASSWORD` and the file named by `RAFTKV_PASSWORD_FILE` take
 * precedence. `users_file` has one `name role password` per line; the password can also be `sha256:` followed by 64 hex digits.
 *
 * While a password is being changed, its user has two lines in `users_file`, or a line `accept: PASSWORD` in `password_file`.
 *
 * `loadUsers` returns only digests of these passwords, and no error message quotes the contents of a file.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import { isLoopback, listenHost } from '../addresses/listen-addresses.ts';
import { noteFileText } from '../text/found.ts';
import { readText } from '../text/read-text.ts';
import { addSecret } from '../text/secrets.ts';
import { TextError } from '../text/text-error.ts';
import { TYPOGRAPHIC_QUOTE } from '../text/typographic-quotes.ts';
import type { ClusterConfig } from './cluster-config.ts';
import { ConfigError } from './config-error.ts';

interface MeantSecret {
  readonly text: string;
  /** The original text, or null if it equals the password. */
  readonly former: string | null;
  /** Explains what was removed. Empty if nothing was. */
  readonly because: string;
}

const asWritten = (text: string): MeantSecret => ({ text, former: null, because: '' });

/**
 * Interprets a password in a file: enclosing quotes and comments do not belong to the password.
 *
 * They may also be part of the password. So the original text is kept as well, and both are accepted.
 *
 * @param written the text without trailing white space
 */
function meantBy(written: string): MeantSecret {
  const [, , quoted = ''] = /^(["'])(.+?)\1(?:\s+#.*)?$/.exec(written) ?? [];
  if (quoted !== '')
    return { text: quoted, former: written, because: 'the quotes are not part of the password' };
  const text = written.replace(/\s+#.*$/, '');
  return text === written || text === ''
    ? asWritten(written)
    : { text, former: written, because: 'the comment is not part of the password' };
}

/** Returns the index of the line with the password: the first line, or the first one after the comments with which the file begins. */
function passwordIndexOf(lines: readonly string[]): number {
  const first = (lines[0] ?? '').trimEnd();
  // A password can begin with `#`, but then it rarely contains spaces, is a plain word, or begins a block of such lines.
  const isSkipped =
    /^\s*#(.*\s|[a-z#=*_:-]*$)/i.test(first) || (first.startsWith('#') && lines[1]?.startsWith('#') === true);
  return isSkipped ? Math.max(0, lines.findIndex(isPlainSecret)) : 0;
}

const isPlainSecret = (line: string): boolean => /^\s*[^\s#]/.test(line) && !ACCEPT.test(line);

const ACCEPT = /^\s*accept:\s*/;
/** A template leaves such quotes for a variable without a value. */
const EMPTY = /^\s*(?:["'“”„‘’]\s*["'“”‘’](?:\s+#.*)?)?$/;
/** Matches `#` before several words, no word, or a usual placeholder. Any other single word may be a real password, such as `#start`. */
const COMMENT =
  /^#(?:.*\s|[#=*_-]*(?:todo|fixme|tb[ad]|x{3,}|later|none|unset|empty|disabled|comment|placeholder|password|(?:change|fill|replace|set)[_-]?(?:me|in))?[:.!?]*$)/i;

/**
 * Returns whether a text in the place of a secret is a comment, which others could guess.
 *
 * @param below the later lines of a file with one secret. If one of them can be the secret, any `#word` above it counts as a comment
 */
export const isComment = (written: string, below: readonly string[]): boolean =>
  written.trimStart().startsWith('#') &&
  (COMMENT.test(meantBy(written).text.trim()) || below.some(isPlainSecret));

/**
 * Interprets a password that a server will accept, in whichever file it stands.
 *
 * @throws ConfigError if the text only stands in the place of a password
 */
function checkedPassword(
  written: string,
  file: string,
  line: number,
  warn: Warn,
  below: readonly string[] = [],
): MeantSecret {
  const password = meantBy(written);
  if (EMPTY.test(written)) throw new ConfigError('bad-config', file, line, IS_EMPTY);
  if (isComment(written, below)) throw new ConfigError('bad-config', file, line, IS_COMMENT);
  addSecret(password.text);
  if (written.trimStart().startsWith('#')) warn(`${file}:${line}: ${LIKE_COMMENT}`);
  if (TYPOGRAPHIC_QUOTE.test(password.text)) warn(`${file}:${line}: ${TYPOGRAPHIC}`);
  return password;
}

/** Returns the digest after `sha256:` in lower case, or null if the text is not a digest. */
const digestIn = (text: string): string | null =>
  /^sha256:([0-9a-f]{64})$/i.exec(text)?.[1]?.toLowerCase() ?? null;

export const ROLES = ['read-only', 'read-write', 'admin'] as const;
export type UserRole = (typeof ROLES)[number];

export interface UserAccount {
  readonly name: string;
  readonly role: UserRole;
  /** SHA-256 of the password in hexadecimal. */
  readonly passwordSha256: string;
  /**
   * Digest of the original text in the file, if it contains quotes or comments that probably do not belong to the password. Both digests are
   * accepted, because a password may contain any character.
   */
  readonly formerSha256?: string;
  /** Digests of further passwords, which are accepted while a password is being changed. */
  readonly otherSha256?: readonly string[];
}

/** Called for each password that can be interpreted in two ways. */
type Warn = (text: string) => void;

const DEFAULT_USER = 'default';
export const PASSWORD_VARIABLE = 'RAFTKV_PASSWORD';

/** The admin `default`, if its password stands outside `users_file`. */
interface GivenAdmin {
  readonly account: UserAccount;
  readonly source: typeof PASSWORD_VARIABLE | 'RAFTKV_PASSWORD_FILE' | 'password_file';
}

/** @throws ConfigError if a file is missing or invalid, if a password is empty, or if a user would get two roles */
export function loadUsers(
  config: Pick<ClusterConfig, 'passwordFile' | 'usersFile'>,
  environment: NodeJS.ProcessEnv = {},
  warn: Warn = () => undefined,
): readonly UserAccount[] {
  const { usersFile, passwordFile } = config;
  const admin = adminOfEnvironment(environment, warn) ?? adminOfFile(passwordFile, 'password_file', warn);
  const users = usersFile === '' ? [] : parseUsers(readSecret(usersFile), usersFile, admin, warn);
  return admin === null ? users : [admin.account, ...users.filter(({ name }) => name !== DEFAULT_USER)];
}

/**
 * Returns the one account of the sentinel ports, or none if they need no password.
 *
 * @throws ConfigError if the file is missing or invalid, or if the config leaves the ports open beyond loopback without saying so
 */
export function loadSentinelUsers(
  config: ClusterConfig,
  warn: Warn = () => undefined,
): readonly UserAccount[] {
  const { sentinelPort, sentinelPasswordFile: passwordFile, servers } = config;
  if (sentinelPort === undefined || passwordFile === null) return [];
  if (passwordFile) return loadUsers({ passwordFile, usersFile: '' }, {}, warn);
  const open = servers.map(name => listenHost(config, name)).find(host => !isLoopback(host));
  if (open === undefined) return [];
  const problem = `${open} is outside loopback, so the config needs sentinel_password_file: a file, or none for no password`;
  throw new ConfigError('bad-config', 'sentinel_port', 0, problem);
}

/** Clients use the same variables for any user, but for a server they must belong to the admin. */
function adminOfEnvironment(environment: NodeJS.ProcessEnv, warn: Warn): GivenAdmin | null {
  const {
    RAFTKV_USER: user = '',
    RAFTKV_PASSWORD_FILE: file = '',
    [PASSWORD_VARIABLE]: given = '',
  } = environment;
  if (given === '' && file === '') return null;
  if (user !== '' && user !== DEFAULT_USER) {
    const problem =
      `a server uses the password in the environment for its admin ${DEFAULT_USER}, but this one belongs to ${user}: ` +
      `start it without RAFTKV_USER, ${PASSWORD_VARIABLE} and RAFTKV_PASSWORD_FILE; define users in users_file`;
    throw new ConfigError('bad-config', 'RAFTKV_USER', 0, problem);
  }
  if (given === '') return adminOfFile(file, 'RAFTKV_PASSWORD_FILE', warn);
  if (EMPTY.test(given)) throw new ConfigError('bad-config', PASSWORD_VARIABLE, 0, IS_EMPTY);
  const account = { name: DEFAULT_USER, role: 'admin', passwordSha256: digestOf(given) } as const;
  return { account, source: PASSWORD_VARIABLE };
}

function adminOfFile(file: string, source: GivenAdmin['source'], warn: Warn): GivenAdmin | null {
  if (file === '') return null;
  const lines = linesOf(file);
  const index = passwordIndexOf(lines);
  const meant = checkedPassword(
    (lines[index] ?? '').trimEnd(),
    file,
    index + 1,
    warn,
    lines.slice(index + 1),
  );
  // The versions that took a line as written read only the first one.
  const password = index === 0 ? meant : asWritten(meant.text);
  if (password.former !== null) warn(warningOf(`${file}:1`, password));
  const otherSha256 = acceptedIn(lines).map(({ text, line }) =>
    digestOf(checkedPassword(text, file, line, warn).text),
  );
  const others = otherSha256.length === 0 ? {} : { otherSha256 };
  return { account: { name: DEFAULT_USER, role: 'admin', ...digestsOf(password), ...others }, source };
}

/** Returns the problem if this user's password would log in as the admin, although the user has a lower role. */
function roleConflict(
  { name, role, passwordSha256 }: UserAccount,
  { account, source }: GivenAdmin,
): string | null {
  if (role === 'admin') return null;
  if (name === DEFAULT_USER)
    return `${name} is ${role} here, but ${source} makes this user an admin: start the server without ${source}, or delete this line`;
  // A server inherits the variables that a shell exports for its clients.
  if (source === 'password_file' || passwordSha256 !== account.passwordSha256) return null;
  return `${name} is ${role} here, but ${source} gives the same password to the admin ${DEFAULT_USER}: start the server without ${source}`;
}

/**
 * Returns the first line of the file without trailing white space, but with any quotes. Third-party stores and connections between servers need this
 * exact text. Null if `file` is empty.
 *
 * @throws ConfigError
 */
export function readPassword(file: string): string | null {
  return file === '' ? null : addSecret((linesOf(file)[0] ?? '').trimEnd());
}

/**
 * Returns the secrets of the lines `accept: SECRET` after the first line. Other lines do not count, because they
 * may hold a secret that was given up.
 *
 * @throws ConfigError
 */
export function readAcceptedSecrets(file: string): readonly string[] {
  return file === '' ? [] : acceptedIn(linesOf(file)).map(({ text }) => addSecret(text));
}

const acceptedIn = (lines: readonly string[]): readonly { readonly text: string; readonly line: number }[] =>
  lines.flatMap((raw, index) => {
    const text = index > 0 && ACCEPT.test(raw) ? raw.replace(ACCEPT, '').trimEnd() : '';
    return text === '' ? [] : [{ text, line: index + 1 }];
  });

/** @throws ConfigError if the first line is empty */
export function linesOf(file: string): readonly string[] {
  const lines = readSecret(file).split('\n');
  if ((lines[0] ?? '').trimEnd() === '')
    throw new ConfigError('bad-config', file, 1, 'expected a password, found nothing');
  return lines;
}

/** Returns the password that a client sends. Another server may accept one that `loadUsers` refuses. @throws ConfigError */
export function readMeantPassword(file: string): string | null {
  if (file === '') return null;
  const lines = linesOf(file);
  return addSecret(meantBy((lines[passwordIndexOf(lines)] ?? '').trimEnd()).text);
}

const IS_EMPTY = 'expected a password, found an empty one';
const IS_COMMENT =
  'expected a password, found a comment; delete a comment, or write a password that begins with # in quotes';
const LIKE_COMMENT =
  'this line looks like a comment, but the text from # on is a password; write a password that begins with # in quotes';
const TYPOGRAPHIC = 'the typographic quotes are part of the password';
/** Matches the output of `sha256sum`, and other ways to name the algorithm than `sha256:`. */
const PLAIN_DIGEST = /^(sha-?256\s*[:=]?\s*)?[0-9a-f]{64}$/i;

const warningOf = (place: string, { because }: MeantSecret): string =>
  `${place}: ${because}; the line exactly as written works, too (docs/operate/security.md explains how to prevent this)`;

function parseUsers(
  text: string,
  file: string,
  admin: GivenAdmin | null,
  warn: Warn,
): readonly UserAccount[] {
  const users: UserAccount[] = [];
  for (const [index, raw] of text.split('\n').entries()) {
    const line = raw.trim();
    if (line === '' || line.startsWith('#')) continue;
    const user = parseUser(line, file, index + 1, warn);
    const conflict = admin === null ? null : roleConflict(user, admin);
    if (conflict !== null) throw new ConfigError('bad-config', file, index + 1, conflict);
    const first = users.find(({ name }) => name === user.name);
    if (first === undefined) {
      users.push(user);
    } else if (first.role === user.role) {
      users[users.indexOf(first)] = {
        ...first,
        otherSha256: [...(first.otherSha256 ?? []), user.passwordSha256],
      };
    } else {
      const problem = `expected the same role in each line of ${user.name}, found ${first.role} and ${user.role}`;
      throw new ConfigError('bad-config', file, index + 1, problem);
    }
  }
  if (users.length === 0) throw new ConfigError('bad-config', file, 0, 'expected at least one user');
  return users;
}

const USER_LINE = /^(\S+)\s+(\S+)\s+(\S.*)$/;

/** Returns the login of the first user who may write, and whose password is no digest. Null if there is none. @throws ConfigError */
export function writerIn(usersFile: string): { readonly username: string; readonly password: string } | null {
  for (const line of readSecret(usersFile).split('\n')) {
    const [, username = '#', role, written = ''] = USER_LINE.exec(line.trim()) ?? [];
    const password = meantBy(written).text;
    if (!username.startsWith('#') && role !== 'read-only' && digestIn(password) === null)
      return { username, password: addSecret(password) };
  }
  return null;
}

function parseUser(line: string, file: string, number: number, warn: Warn): UserAccount {
  const [, name, word, written = ''] = USER_LINE.exec(line) ?? [];
  const role = ROLES.find(each => each === word);
  if (name === undefined || written === '' || role === undefined) {
    const expected = `expected «name role password» with a role of ${ROLES.join(', ')}`;
    throw new ConfigError('bad-config', file, number, expected);
  }
  const password = checkedPassword(written, file, number, warn);
  const digest = digestIn(password.text);
  if (digest === digestOf('') || digest === digestOf('\n'))
    throw new ConfigError(
      'bad-config',
      file,
      number,
      'expected a password, found the digest of an empty one',
    );
  if (digest === null && /^sha256:/i.test(password.text) && written.startsWith('sha256:'))
    throw new ConfigError('bad-config', file, number, 'expected sha256: and 64 hexadecimal digits');
  // This form is always a digest, so there is no second interpretation.
  if (digest !== null && written.startsWith('sha256:')) return { name, role, passwordSha256: digest };
  if (digest !== null && password.former === null) {
    const because = 'SHA256: is read as sha256:, a digest';
    warn(warningOf(`${file}:${number}`, { ...password, because }));
    return { name, role, passwordSha256: digest, formerSha256: digestOf(written) };
  }
  if (password.former !== null) warn(warningOf(`${file}:${number}`, password));
  if (digest === null && PLAIN_DIGEST.test(password.text))
    warn(
      `${file}:${number}: this text is the password itself; a digest is written sha256: and its 64 digits`,
    );
  return { name, role, ...digestsOf(password), ...(digest === null ? {} : { passwordSha256: digest }) };
}

const digestOf = (password: string): string => createHash('sha256').update(password, 'utf8').digest('hex');

const digestsOf = ({ text, former }: MeantSecret): Pick<UserAccount, 'passwordSha256' | 'formerSha256'> => ({
  passwordSha256: digestOf(text),
  ...(former === null ? {} : { formerSha256: digestOf(former) }),
});

function readSecret(file: string): string {
  try {
    const text = readText(file);
    // The filter gets the secrets of this file, so nothing in it is only a possible one.
    noteFileText('');
    return text;
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    const problem = error.code === 'no-text' ? 'expected UTF-8 text' : error.problem;
    throw new ConfigError('file-unreadable', file, error.line, problem);
  }
}
