/**
 * `raftkv client [CONFIG] …`: reads and writes keys, shows variables of nodes, and creates simple partitions.
 *
 * @module
 */

import { Command } from 'commander';
import { plain } from '../../base/client/index.ts';
import { READ_COMMANDS, WRITE_COMMANDS } from '../../base/command-names.ts';
import { InvalidOperation, OperationFailed } from '../../base/console/cli-error.ts';
import { print, printData, printJson, printValue } from '../../base/console/terminal.ts';
import { tableLines } from '../../base/display/table.ts';
import { bytesOfText, textOfBytes } from '../../base/stored-text.ts';
import { plainCount } from '../../base/text/count.ts';
import { TYPOGRAPHIC_QUOTE } from '../../base/text/typographic-quotes.ts';
import type { KvAction } from '../../cluster/chaos/language/kv-action.ts';
import { lineOfWords, runLine } from '../remote/command-line.ts';
import { askNode, type LocatedCluster } from '../remote/connection.ts';
import { runKeyOperation } from '../remote/key-operation.ts';
import {
  type LocationFlags,
  locateCluster,
  splitConfig,
  withLocationOptions,
} from '../remote/locate-cluster.ts';

interface OutputFlags extends LocationFlags {
  readonly json?: true;
  readonly raw?: boolean;
  readonly db: number;
  readonly database?: number;
}

interface Operation {
  readonly usage: string;
  readonly summary: string;
  /** Allowed numbers of arguments. Default: the cluster checks them. */
  readonly takes?: readonly number[];
  readonly run: (config: LocatedCluster, args: readonly string[], flags: OutputFlags) => Promise<void>;
}

const get: Operation['run'] = async (config, [key = ''], flags) => {
  const { value: bytes } = await runKeyOperation(config, { kind: 'get', key: bytesOfText(key) }, flags.db);
  if (bytes === null) throw new OperationFailed(`there is no key ${key}`);
  if (!flags.json) return printValue(bytes, flags.raw);
  const value = Buffer.from(bytes, 'latin1');
  const exact = textOfBytes(bytes) === null ? { base64: value.toString('base64') } : {};
  printData(JSON.stringify({ key, value: value.toString(), ...exact }));
};

const put: Operation['run'] = async (config, [key = '', value = ''], flags) => {
  await runKeyOperation(config, { kind: 'put', key: bytesOfText(key), value: bytesOfText(value) }, flags.db);
  if (flags.json) printJson({ key, value, ok: true });
  else print('OK');
};

const debug: Operation['run'] = async (config, [variable = '', host, port], flags) => {
  if (host === undefined) return viaLine('debug')(config, [variable], flags);
  const number = Number(port);
  if (!/^\d+$/.test(port ?? '') || number < 1 || number > 65_535) {
    throw new InvalidOperation(`expected a port 1–65535, found ${port}`);
  }
  const node = { host, port: number };
  const reply = await askNode(config, node, ['RAFT', 'DEBUG', variable]);
  const data: unknown = JSON.parse(String(plain(reply)));
  printData(JSON.stringify(data, null, flags.json ? 0 : 2));
};

/** Creates an operation that is executed as a line of the command language. */
const viaLine =
  (name: string): Operation['run'] =>
  async (config, args, flags) => {
    printText(await runLine(config, lineOfWords([name, ...args])), flags);
  };

const printText = (text: string, { json }: OutputFlags): void =>
  printData(json ? JSON.stringify({ ok: true, text }) : text);

/** Creates an operation on keys that prints its reply in the form of redis-cli. */
const onKeys =
  (actionOf: (args: readonly string[]) => KvAction): Operation['run'] =>
  async (config, args, flags) => {
    const pasted = args.find(word => TYPOGRAPHIC_QUOTE.test(word));
    if (pasted !== undefined)
      throw new InvalidOperation(`${pasted} begins with a typographic quote: use ' or " instead`);
    const { text } = await runKeyOperation(config, actionOf(args.map(bytesOfText)), flags.db);
    printText(text, flags);
  };

const OPERATIONS: Readonly<Record<string, Operation>> = {
  get: { usage: 'get KEY', summary: 'print a value', takes: [1], run: get },
  put: { usage: 'put KEY VALUE', summary: 'store a value', takes: [2], run: put },
  del: {
    usage: 'del KEY',
    summary: 'delete a key',
    takes: [1],
    run: onKeys(([key = '']) => ({ kind: 'del', key })),
  },
  cas: {
    usage: 'cas KEY OLD NEW',
    summary: 'store NEW if the value is OLD',
    takes: [3],
    run: onKeys(([key = '', old = '', value = '']) => ({ kind: 'cas', key, old, new: value })),
  },
  incr: {
    usage: 'incr KEY',
    summary: 'add one to a number',
    takes: [1],
    run: onKeys(([key = '']) => ({ kind: 'incr', key })),
  },
  scan: {
    usage: 'scan [PREFIX]',
    summary: 'list keys',
    takes: [0, 1],
    run: onKeys(([prefix = '']) => ({ kind: 'scan', prefix })),
  },
  debug: {
    usage: 'debug VARIABLE [HOST PORT]',
    summary: 'print matchIndex, nextIndex, log, conn_mat or all as JSON, for the leader or one node',
    takes: [1, 3],
    run: debug,
  },
  partition: {
    usage: 'partition COUNT',
    summary: 'cut COUNT nodes, including the leader, off from the others',
    takes: [1],
    run: viaLine('partition'),
  },
};

const redisOperation = (name: string): Operation => ({
  usage: 'COMMAND ARGUMENTS',
  summary: 'run another Redis command that reads or writes keys, such as set or lpush',
  run: onKeys(args => ({ kind: 'redis', args: [name, ...args] })),
});

function operationNamed(word: string): Operation | undefined {
  const name = word.toLowerCase();
  if (Object.hasOwn(OPERATIONS, name)) return OPERATIONS[name];
  return READ_COMMANDS.includes(name) || WRITE_COMMANDS.includes(name) ? redisOperation(name) : undefined;
}

const operationsHelp = (): string => {
  const entries = [...Object.values(OPERATIONS), redisOperation('')];
  const lines = tableLines(entries.map(({ usage, summary }) => [usage, summary])).map(line => `  ${line}`);
  return `\nOperations:\n${lines.join('\n')}`;
};

const EXIT_HELP = `
Put -- before a key or a value that looks like an option.

Exit status: 0 done; 1 missing key, failed cas, error reply, no connection or
unknown outcome; 2 invalid arguments or config. To tell a missing key from a
failure, use \`exists KEY\`.`;

const databaseNumber = (text: string): number => {
  if (!/^\d{1,5}$/.test(text)) throw new InvalidOperation(`--db: expected a number, found ${text}`);
  return Number(text);
};

export const clientCommand = (): Command =>
  withLocationOptions(new Command('client'))
    .description('Read and write keys of a running cluster, and print the state of its nodes.')
    .usage('[options] [config] <operation> [arguments...]')
    .argument(
      '<operation...>',
      'an operation that --help lists, after an optional config file (default: ./config.txt)',
    )
    .option('--json', 'print JSON')
    .option('--raw', 'with get: print the raw bytes, even to a terminal')
    .option('--no-raw', 'with get: escape control characters, even for a pipe')
    .option('--database <number>', 'number of the database', databaseNumber)
    .option('--db <number>', 'the same as --database', databaseNumber, 0)
    .addHelpText('after', `${operationsHelp()}\n${EXIT_HELP}`)
    .action(run);

const run = async (typed: readonly string[], given: OutputFlags): Promise<void> => {
  const flags = { ...given, db: given.database ?? given.db };
  const { path, words } = splitConfig(typed, word => operationNamed(word) !== undefined);
  const [word, ...args] = words;
  if (word === undefined) throw new InvalidOperation(`expected an operation after ${path}`);
  const name = word.toLowerCase();
  const operation = operationNamed(name);
  if (operation === undefined) {
    const known = Object.keys(OPERATIONS).join(', ');
    throw new InvalidOperation(`${word} is not an operation: expected ${known} or a Redis command on keys`);
  }
  if (operation.takes?.includes(args.length) === false) {
    throw new InvalidOperation(`expected ${operation.usage}, found ${plainCount(args.length, 'argument')}`);
  }
  await operation.run(await locateCluster(path, flags), args, flags);
};
