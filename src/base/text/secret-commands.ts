/**
 * The Redis commands that take passwords. MONITOR, recorded calls, prompts and messages all use this list.
 *
 * @module
 */

/** Settings of CONFIG and SENTINEL whose value is a password. */
const SETTING = String.raw`(?:requirepass|masterauth|primaryauth|(?:tls|auth|sentinel)-[\w-]{0,40}pass)`;
const WORD = `(?:"([^"]+)"|'([^']+)'|([^\\s"']+))`;
const LAST_WORD = `${WORD}(?= *$| *[;|]| +setname )`;
const COMMAND_START = String.raw`(?:^|-cli\b.{0,200}? )`;

interface SecretCommand {
  /** Pattern of the words between the command's name and the first word that may be a password. */
  readonly before: string;
  /** Pattern that finds the password in a text. The first group that matches is the password. */
  readonly password: string;
  /** Matches the subcommands whose arguments are public, unless they hold a password. */
  readonly publicSubcommands?: RegExp;
}

const SETS_PASSWORD: SecretCommand = {
  before: String.raw`\s+(?:config\s+)?set\s(?:.*?\s)?["']?${SETTING}`,
  password: String.raw`\b${SETTING} +${WORD}`,
};

const SECRET_COMMANDS: ReadonlyMap<string, SecretCommand> = new Map([
  ['auth', { before: '', password: String.raw`${COMMAND_START}auth +(?:\S+ +)?${LAST_WORD}` }],
  [
    'hello',
    {
      before: String.raw`\s.*?\sauth`,
      password: String.raw`${COMMAND_START}hello \d auth +(?:\S+ +)?${LAST_WORD}`,
    },
  ],
  [
    'migrate',
    {
      before: String.raw`\s.*?\sauth2?`,
      password: String.raw`^migrate .{1,512}? (?:auth|auth2 +\S+) +${WORD}`,
    },
  ],
  [
    'acl',
    {
      publicSubcommands: /^(?:cat|deluser|genpass|getuser|help|list|load|log|save|users|whoami)$/i,
      before: String.raw`\s+setuser`,
      password: String.raw`(?<=\bsetuser .{1,200})(?<=[ "'])>([^\s"']+)`,
    },
  ],
  ['config', SETS_PASSWORD],
  ['sentinel', { ...SETS_PASSWORD, publicSubcommands: /.*/ }],
]);

/** Commands whose arguments can be another command. */
const WRAPPERS: ReadonlySet<string> = new Set(['chaos', 'raft.once', 'command']);

export const SECRET_SETTING = new RegExp(`^${SETTING}$`, 'i');

export const PASSWORD_FORMS: readonly RegExp[] = [...SECRET_COMMANDS.values()].map(
  ({ password }) => new RegExp(password, 'gi'),
);

/** Pattern of a command that takes a password, up to the words that may be one. */
export const LOGIN_COMMAND = String.raw`["']?(?:${[...SECRET_COMMANDS].map(([name, { before }]) => name + before).join('|')})["']?\s`;

const LOGIN = new RegExp(String.raw`(?:^|[\s;>])${LOGIN_COMMAND}\s*\S`, 'i');
/** The search takes quadratic time, so in a longer line the name of such a command counts as a password. */
const MAX_SEARCHED_CHARACTERS = 4096;
const SECRET_NAME = new RegExp(String.raw`\b(?:${[...SECRET_COMMANDS.keys()].join('|')})["']?\s`, 'i');

/** Whether a line has such a command at any place. */
export const holdsLogin = (line: string): boolean => LOGIN.test(line);

/** Whether the command has a password among its arguments. @param args command name first */
export function sendsPassword(args: readonly string[]): boolean {
  const name = (args[0] ?? '').toLowerCase();
  if (!SECRET_COMMANDS.has(name) && !WRAPPERS.has(name)) return false;
  // The keys and values of a store command are data.
  if (name === 'raft.once') return SECRET_COMMANDS.has((args[3] ?? '').toLowerCase());
  const line = args.join(' ');
  return line.length > MAX_SEARCHED_CHARACTERS ? SECRET_NAME.test(line) : holdsLogin(line);
}

/** Whether no output may show the arguments. A mistyped command may have its password at any place, so most names alone decide. */
export function hasSecretArguments(args: readonly string[]): boolean {
  const command = SECRET_COMMANDS.get((args[0] ?? '').toLowerCase());
  return (
    (command !== undefined && command.publicSubcommands?.test(args[1] ?? '') !== true) || sendsPassword(args)
  );
}
