/**
 * `raftkv chaos [CONFIG] …`: sends any line of the command language to a running cluster.
 *
 * @module
 */
import { Command } from 'commander';
import { InvalidOperation } from '../../base/console/cli-error.ts';
import { print, printJson } from '../../base/console/terminal.ts';
import { isCommandName } from '../../cluster/chaos/language/command-table.ts';
import { helpText } from '../../cluster/chaos/language/help.ts';
import { lineOfWords, readMatrix, runLine } from '../remote/command-line.ts';
import type { LocatedCluster } from '../remote/connection.ts';
import {
  type LocationFlags,
  locateCluster,
  splitConfig,
  withLocationOptions,
} from '../remote/locate-cluster.ts';

interface ChaosFlags extends LocationFlags {
  readonly json?: true;
}

const OWN_HELP = {
  get: { usage: 'get [NODE]', summary: 'Prints the matrix, or one row. NODE must be a number.' },
};

export const chaosCommand = (): Command =>
  withLocationOptions(new Command('chaos'))
    .description(
      'Inject faults into a running cluster, or send it any other command. Here `get` prints the connection matrix and `get NODE` one row; to read keys, use `raftkv client`.',
    )
    .usage('[options] [config] <command...>')
    .argument(
      '<command...>',
      'a command that --help lists, after an optional config file (default: ./config.txt)',
    )
    .option('--json', 'print JSON')
    .addHelpText('after', `\nCommands:\n${helpText(OWN_HELP)}`)
    .action(run);

/** One word of the shell may hold a whole line. */
const beginsCommand = (word: string): boolean => isCommandName(/\S+/.exec(word)?.[0].toLowerCase() ?? '');

const run = async (typed: readonly string[], flags: ChaosFlags): Promise<void> => {
  const { path, words } = splitConfig(typed, beginsCommand);
  const [name, ...args] = words;
  if (name === undefined) throw new InvalidOperation(`expected a command after ${path}`);
  const config = await locateCluster(path, flags);
  if (name.toLowerCase() === 'get') return showMatrix(config, args, flags);
  // The server would describe the `get` that reads a key.
  const isOwnHelp = words.join(' ').toLowerCase() === 'help get';
  const text = isOwnHelp
    ? `${OWN_HELP.get.usage}  ${OWN_HELP.get.summary}`
    : await runLine(config, lineOfWords(words));
  if (flags.json) printJson({ ok: true, text });
  else print(text);
};

/** Shows the matrix, or the row of one node. In this command, `get` refers to the matrix. */
const showMatrix = async (
  config: LocatedCluster,
  [word, ...more]: readonly string[],
  flags: ChaosFlags,
): Promise<void> => {
  if (more.length > 0) throw new InvalidOperation('expected get [NODE]');
  const node = word?.replace(/^n(?=\d)/i, '');
  if (node !== undefined && !/^\d+$/.test(node)) {
    throw new InvalidOperation(`expected a node, found ${word}`);
  }
  const rows = await readMatrix(config);
  const shown = node === undefined ? rows : rows.slice(Number(node), Number(node) + 1);
  if (shown.length === 0) {
    throw new InvalidOperation(`expected a node 0–${rows.length - 1}, found ${node}`);
  }
  if (flags.json) printJson(node === undefined ? shown : shown[0]);
  else print(shown.map(row => row.join(' ')).join('\n'));
};
