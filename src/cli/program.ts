/**
 * Runs the program. Converts any error into one line and an exit code.
 *
 * @module
 */

import { existsSync } from 'node:fs';
import { type Command, CommanderError } from 'commander';
import { ConfigError } from '../base/config/config-error.ts';
import {
  EXIT_FAILED,
  EXIT_OK,
  EXIT_USAGE,
  InvalidOperation,
  RefusedOption,
  UnusableFile,
} from '../base/console/cli-error.ts';
import { print, printError, releaseVerdict } from '../base/console/terminal.ts';
import { noteBug, reportIfBug } from '../base/text/bug-log.ts';
import { codeOf, messageOf, systemErrorText } from '../base/text/errors.ts';
import { shellCommand } from '../base/text/shell.ts';
import { sourceStack } from '../base/text/source-stack.ts';
import { TextError } from '../base/text/text-error.ts';
import { shortHelp } from './help.ts';
import { takesOperation, withOptionsFirst } from './operation-words.ts';

/** Adds `--verbose` to every command, and makes commander throw errors instead of ending the process. */
const prepare = (command: Command, isHelpShort: boolean): void => {
  command.option('--verbose', 'print stack traces of errors');
  command.helpOption('-h, --help', '-h prints a short help, and --help prints this one');
  if (isHelpShort && command.parent !== null)
    command.outputHelp = () => print(shortHelp(command, process.stdout.columns));
  command.exitOverride();
  command.showHelpAfterError(false);
  command.configureOutput({ outputError: () => undefined });
  for (const child of command.commands) prepare(child, isHelpShort);
};

/** Returns the exit code. */
export const runProgram = async (program: Command, argv: readonly string[]): Promise<number> => {
  const own = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  prepare(program, own.includes('-h') && !own.includes('--help'));
  try {
    const command = commandMeant(program, argv);
    refuseHostOption(command, argv);
    const after = argv.indexOf(command.name(), 2) + 1;
    await program.parseAsync(
      takesOperation(command)
        ? [...argv.slice(0, after), ...(await withOptionsFirst(command, argv.slice(after)))]
        : argv,
    );
    await releaseVerdict();
    return Number(process.exitCode ?? EXIT_OK);
  } catch (error) {
    noteBug(error, 'escaped');
    await releaseVerdict();
    return report(error, program, argv);
  }
};

/**
 * redis-cli takes its host from `-h`. Here, `client put KEY VALUE -h HOST` would print the help and exit with 0, as if it had stored the
 * value. Beside a single word, as in `client -h put`, `-h` asks for the help. The other commands that take a host refuse `-h` only before
 * a word that can be one, as in `backup FILE -h HOST` or `status -h HOST`.
 */
function refuseHostOption(command: Command, argv: readonly string[]): void {
  const hostOption = command.options.find(({ long }) => long === '--connect' || long === '--host');
  if (hostOption === undefined) return;
  const words = argv.slice(argv.indexOf(command.name(), 2) + 1);
  const own = words.includes('--') ? words.slice(0, words.indexOf('--')) : words;
  if (!own.includes('-h')) return;
  const takesValue = (word = ''): boolean =>
    command.options.some(({ long, required }) => required && long === word);
  const operands = words.filter((word, at) => !word.startsWith('-') && !takesValue(words[at - 1]));
  const next = own[own.indexOf('-h') + 1];
  const mayBeHost = next !== undefined && !next.startsWith('-') && !existsSync(next);
  const takesOnlyConfig = command.registeredArguments.every(argument => argument.name() === 'config');
  const isRefused =
    operands.length >= 2 ? takesOperation(command) || mayBeHost : takesOnlyConfig && mayBeHost;
  if (!isRefused) return;
  const meant = hostOption.long === '--host' ? '--host NAME' : '--connect HOST:PORT';
  throw new InvalidOperation(`-h prints the help: to name a host, write ${meant}`);
}

const report = async (error: unknown, program: Command, argv: readonly string[]): Promise<number> => {
  if (error instanceof CommanderError && error.exitCode === 0) return EXIT_OK;
  // An error with a code of its own may say more than the bug that has caused it, such as the entry that a backup must skip.
  if (reportIfBug(error, 'escaped') && (codeOf(error) ?? 'bug') === 'bug') return EXIT_FAILED;
  if (argv.includes('--verbose') && error instanceof Error) printError(sourceStack(error.stack ?? ''));
  const isUsage = error instanceof CommanderError || error instanceof InvalidOperation;
  const names = program.commands.map(command => command.name());
  const meant = meantBy(argv.slice(2), names);
  if (isUsage && meant !== null) {
    printError(`Invalid operation: ${meant}`);
    return EXIT_USAGE;
  }
  // Commander has already printed the first help, because no command or an unknown one follows `help`.
  if (error instanceof CommanderError && error.code === 'commander.help') return EXIT_USAGE;
  if (isUsage) {
    printError(`Invalid operation: ${await usageText(error, program, argv)}`);
    if (!(error instanceof RefusedOption)) printError(usageOf(commandMeant(program, argv)));
    return EXIT_USAGE;
  }
  const text = messageOf(error);
  printError(`raftkv: ${systemErrorText(error) ?? text}${meant === null ? '' : ` (${meant})`}`);
  const isFile = error instanceof ConfigError || error instanceof TextError || error instanceof UnusableFile;
  return isFile ? EXIT_USAGE : EXIT_FAILED;
};

/** Adds what commander leaves out: the command for a guessed one, and the description of a missing argument. */
async function usageText(error: Error, program: Command, argv: readonly string[]): Promise<string> {
  const text = error.message.replace(/^error: /, '');
  const code = error instanceof CommanderError ? error.code : null;
  if (code === 'commander.unknownCommand') {
    // This module is loaded late, because it imports the whole command language.
    const meant = (await import('./guessed-command.ts')).guessedCommand(argv.slice(2));
    return meant === null ? text : `unknown command '${argv[2]}'; did you mean: ${meant}`;
  }
  if (code !== 'commander.missingArgument') return text;
  const { registeredArguments, args } = commandMeant(program, argv);
  const description = registeredArguments[args.length]?.description ?? '';
  return description === '' ? text : `${text}: ${description}`;
}

/** One line, so that the cause above it stays on the screen. */
const usageOf = (command: Command): string =>
  command.parent === null
    ? 'Usage: raftkv COMMAND [options]; see raftkv help all'
    : `Usage: raftkv ${command.name()} ${command.usage()}; see --help`;

/** Returns the command whose usage to show: the one that was typed, otherwise the program. */
const commandMeant = (program: Command, argv: readonly string[]): Command => {
  const word = argv.slice(2).find(argument => !argument.startsWith('-'));
  return program.commands.find(command => command.name() === word) ?? program;
};

/** Word processors and web pages replace two hyphens with one of these characters. */
const DASHED = /^[\u2010-\u2015\u2212](?=[a-z])/i;
const OWN_FLAGS: ReadonlySet<string> = new Set(['-h', '--help', '-V', '--version']);

/**
 * Suggests a correction for a command line that failed.
 *
 * Returns null if no mistake was recognised.
 *
 * @param words arguments after the program's name
 */
export function meantBy(words: readonly string[], commands: readonly string[]): string | null {
  const dashed = words.find(word => DASHED.test(word));
  if (dashed !== undefined) {
    const option = dashed.replace(DASHED, dashed.length === 2 ? '-' : '--');
    return `${dashed} begins with a typographic dash: write ${option}`;
  }
  const [first = ''] = words;
  const at = words.findIndex(word => commands.includes(word));
  if (!first.startsWith('-') || OWN_FLAGS.has(first) || at === -1) return null;
  const sorted = [words[at] ?? '', ...words.slice(0, at), ...words.slice(at + 1)];
  return `put the options after the command: ${shellCommand(['raftkv', ...sorted])}`;
}
