/**
 * Finds the command lines in a text, and hands them to the real parsers without running them.
 *
 * @module
 */
import { Command, CommanderError } from 'commander';
import { isCommand, loadCommands } from '../../src/cli/registry.ts';
import { isMaelstromLine, maelstromTestCommand } from '../../tools/challenge/commands/maelstrom-test.ts';
import { parseArguments } from '../../tui/start/arguments.ts';

interface CommandLine {
  readonly text: string;
  /** A sentence may name a command without its arguments, and an option without its value. */
  readonly isInSentence: boolean;
}

const CODE_BLOCK = /^ *```.*?\n(.*?)^ *```/gms;
const IN_BLOCK = /^\s*(?:\$ |- |- run: )?(?:\w+=\S+ )*(?:npx )?(raftkv(?:-tui)?(?: [^ │].*)?)$/;
/** `raftkv host link` begins a text of the protocol between hosts. */
const IN_SENTENCE = /^(?:npx )?(raftkv(?:-tui)?(?: (?!host link).*)?)$/;

export function commandLinesIn(page: string): readonly CommandLine[] {
  const inBlocks = [...page.matchAll(CODE_BLOCK)]
    .flatMap(([, block = '']) => block.replace(/\\\n/g, ' ').split('\n'))
    .flatMap(line => IN_BLOCK.exec(line)?.[1] ?? []);
  const inSentences = [...page.replace(CODE_BLOCK, '').matchAll(/`([^`\n]+)`/g)].flatMap(([, code = '']) => {
    // `serve --join` stands for `raftkv serve --join`.
    const [first = '', ...rest] = code.split(' ');
    const isShortForm = isCommand(first) && rest.some(word => word.startsWith('--'));
    return isShortForm ? [`raftkv ${code}`] : (IN_SENTENCE.exec(code)?.[1] ?? []);
  });
  return [
    ...inBlocks.map(text => ({ text, isInSentence: false })),
    ...inSentences.map(text => ({ text, isInSentence: true })),
  ];
}

/** Splits a line as a shell does, up to a comment, a redirection or the next command. */
function wordsOf(line: string): readonly string[] {
  const words = line.match(/(?:'[^']*'|"[^"]*"|\$\(.*?\)|[^\s'"])+/g) ?? [];
  const end = words.findIndex(word => /^(?:[#|&;]|\d?[<>])/.test(word));
  return words.slice(0, end === -1 ? undefined : end).map(word => word.replace(/(['"])(.*?)\1/g, '$2'));
}

const isPlaceholder = (word: string): boolean => /^[A-Z][A-Z:_=,-]*$|…|\$/.test(word);
/** The parsers of these options create or check files, or take over the standard output. */
const namesFile = (flags: string): boolean => /[<[](?:file|directory|folder)/.test(flags);

/** Returns the command, with parsers that accept placeholders, and with no action. */
function withoutAction(command: Command): Command {
  for (const part of [...command.options, ...command.registeredArguments]) {
    const { parseArg } = part;
    if (parseArg === undefined) continue;
    const isSkipped = 'flags' in part && namesFile(part.flags);
    part.parseArg = <T>(text: string, before: T): T =>
      isSkipped || isPlaceholder(text) ? before : parseArg(text, before);
  }
  for (const child of command.commands) withoutAction(child);
  return command
    .option('--verbose')
    .exitOverride()
    .configureOutput({ writeOut: () => {}, writeErr: () => {} })
    .action(() => {});
}

const INCOMPLETE = /^commander\.(?:missingArgument|optionMissingArgument|missingMandatoryOptionValue)$/;

async function errorOfRaftkv(words: readonly string[], isInSentence: boolean): Promise<string | null> {
  const [name = '--help'] = words;
  if (isPlaceholder(name) || ['help', '--help', '--version'].includes(name)) return null;
  if (!isCommand(name)) return `unknown command ${name}`;
  const isMaelstrom = name === 'test' && isMaelstromLine(['node', 'raftkv', ...words]);
  const program = new Command().exitOverride();
  for (const command of isMaelstrom ? [maelstromTestCommand()] : await loadCommands(name))
    program.addCommand(withoutAction(command));
  try {
    await program.parseAsync(
      words.filter(word => word !== '…'),
      { from: 'user' },
    );
    return null;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return error.exitCode === 0 || (isInSentence && INCOMPLETE.test(error.code)) ? null : error.message;
  }
}

function errorOfTui(words: readonly string[], isInSentence: boolean): string | null {
  const parsed = parseArguments(words.filter(word => word !== '…'));
  if (parsed.kind !== 'error') return null;
  const found = /found (\S+)$/.exec(parsed.reason)?.[1] ?? '';
  return isPlaceholder(found) || (isInSentence && found === 'nothing') ? null : parsed.reason;
}

async function errorOf({ text, isInSentence }: CommandLine): Promise<string | null> {
  const [program, ...words] = wordsOf(text);
  return program === 'raftkv' ? errorOfRaftkv(words, isInSentence) : errorOfTui(words, isInSentence);
}

/** Returns what the parsers say against the command lines in a text in Markdown. */
export async function errorsIn(page: string): Promise<readonly string[]> {
  const errors: string[] = [];
  for (const line of commandLinesIn(page)) {
    const error = await errorOf(line);
    if (error !== null) errors.push(`${line.text}: ${error}`);
  }
  return errors;
}
