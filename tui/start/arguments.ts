/**
 * Parses the command line of `raftkv-tui`.
 *
 * @module
 */

import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { parseHostPort } from '../../src/base/addresses/host-port.ts';
import { didYouMean } from '../../src/base/text/closest.ts';
import { messageOf } from '../../src/base/text/errors.ts';
import { outputFile } from '../../src/base/text/output-file.ts';
import { THEME_CHOICES, THEME_NAMES, type ThemeChoice } from '../state/look.ts';

export interface Arguments {
  readonly config: string | null;
  readonly nodes: number | null;
  /** File with the initial connection matrix. */
  readonly matrix: string | null;
  /** Number of etcd members to start instead of raftkv nodes; null: no etcd. */
  readonly spawn: number | null;
  /** First client port of the etcd members, for programs written for etcd; null: any free ports. */
  readonly etcdPort: number | null;
  /** External program to run as every node; null: raftkv nodes. */
  readonly node: string | null;
  /** Timeout for the program's reply to `init`, in seconds; null: the default of 10 seconds. */
  readonly startTimeout: number | null;
  /** Data directory; null: the data is kept in memory. */
  readonly data: string | null;
  /** First port of the nodes; null: the port in the config. */
  readonly port: number | 'auto' | null;
  /** Whether the nodes open ports for clients. */
  readonly gateway: boolean;
  readonly connect: string | null;
  /** Trace to replay instead of showing a cluster. */
  readonly replay: string | null;
  /** File to which the screen is recorded. */
  readonly cast: string | null;
  readonly plain: boolean;
  readonly readonly: boolean;
  /** Disables the automatic load. */
  readonly idle: boolean;
  readonly script: string | null;
  readonly exec: string | null;
  readonly once: boolean;
  readonly json: boolean;
  readonly headless: boolean;
  readonly ascii: boolean;
  /** Null: the theme in the user's settings. */
  readonly theme: ThemeChoice | null;
  readonly color: boolean;
  readonly trace: string | null;
  readonly seed: number | null;
}

export type ParsedArguments =
  | { readonly kind: 'run'; readonly args: Arguments }
  | { readonly kind: 'help'; readonly text: string }
  | { readonly kind: 'version' }
  | { readonly kind: 'error'; readonly reason: string };

const SHORT_USAGE = `Start a Raft cluster and show it in the terminal.

usage: raftkv-tui [CONFIG] [options]

  CONFIG               config file (default: ./config.txt, else 10 nodes)
  --nodes N            number of nodes, instead of the one in the config
  --port N             first port of the nodes, or auto for free ports
  --data DIR           keep the data in DIR instead of in memory
  --connect HOST:PORT  connect to a running cluster instead of starting one
  --readonly           disable all keys and commands that change the cluster
  --script FILE        run the commands in FILE when there is a leader
  --exec 'A; B'        run commands, print their output and exit
  --plain              print and read lines of text, for screen readers
  --help               show all options

Press ? for the keys. Any Redis client can connect to the ports of the nodes.
`;

export const USAGE = `Start a Raft cluster and show it in the terminal.

usage: raftkv-tui [CONFIG] [options]

  CONFIG               config file (default: ./config.txt, else the one shipped: 10 nodes)

Cluster
  --nodes N            number of nodes, instead of the one in the config
  --port N             first port of the nodes, or auto for free ports
  --matrix FILE        initial connection matrix
  --no-gateway         open no TCP port; commands work only in this program
  --memory             keep all data in memory (default)
  --data DIR           keep the data in DIR
  --connect HOST:PORT  connect to a running cluster instead of starting one
  --node PROGRAM       run this program as every node: any that speaks Maelstrom's node protocol
  --start-timeout S    with --node: seconds that a node may take to answer init (default: 10)
  --engine etcd --spawn N
                       start N members of a real etcd, with faults between them
  --etcd-port N        with --spawn: first port on 127.0.0.1 for clients of etcd
  --idle               do not start the load that checks a new cluster in memory
  --seed N             seed of all random choices

Screen
  --theme NAME         auto (default), ${THEME_NAMES.join(', ')}
  --no-color           use no colours (also NO_COLOR=1)
  --ascii              use only ASCII characters
  --plain              print and read lines of text, for screen readers
  --readonly           disable all keys and commands that change the cluster

Scripts and recordings
  --script FILE        run the commands in FILE when there is a leader
  --exec 'A; B'        run commands, print their output and exit
  --once               print one screen as text and exit; with --json: the status as JSON
  --json               print the status as JSON lines instead of opening the UI
  --headless           print the status as text lines instead of opening the UI
  --trace FILE         append all events of the nodes to FILE, as JSON lines
  --replay TRACE       replay a file written by --trace
  --cast FILE          record the screen to FILE (asciicast v2)

  --verbose            print the stack trace of an internal error
  --help, --version

Press ? for the keys. Any Redis client can connect to the ports of the nodes.
`;

const OPTIONS = {
  node: { type: 'string' },
  'start-timeout': { type: 'string' },
  nodes: { type: 'string' },
  matrix: { type: 'string' },
  engine: { type: 'string' },
  spawn: { type: 'string' },
  'etcd-port': { type: 'string' },
  memory: { type: 'boolean' },
  data: { type: 'string' },
  port: { type: 'string' },
  'no-gateway': { type: 'boolean' },
  connect: { type: 'string' },
  replay: { type: 'string' },
  cast: { type: 'string' },
  plain: { type: 'boolean' },
  readonly: { type: 'boolean' },
  idle: { type: 'boolean' },
  script: { type: 'string' },
  exec: { type: 'string' },
  once: { type: 'boolean' },
  json: { type: 'boolean' },
  headless: { type: 'boolean' },
  ascii: { type: 'boolean' },
  theme: { type: 'string' },
  'no-color': { type: 'boolean' },
  trace: { type: 'string' },
  seed: { type: 'string' },
  verbose: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
  version: { type: 'boolean', short: 'V' },
} as const;

function integer(text: string | undefined, name: string, max: number): number | null {
  if (text === undefined) return null;
  const value = Number(text);
  if (!/^\d+$/.test(text) || value > max)
    throw new Error(`--${name}: expected a number up to ${max}, found ${text}`);
  return value;
}

function themeName(text: string | undefined): ThemeChoice | null {
  if (text === undefined) return null;
  const found = THEME_CHOICES.find(name => name === text);
  if (found === undefined) throw new Error(`--theme: expected ${THEME_CHOICES.join(', ')}, found ${text}`);
  return found;
}

function address(text: string | undefined): string | null {
  if (text === undefined) return null;
  if (parseHostPort(text) === null) throw new Error(`--connect: expected HOST:PORT, found ${text}`);
  return text;
}

interface NodeValues extends EngineValues {
  readonly node?: string | undefined;
}

/** Returns the program that every node runs. Returns null for raftkv nodes and for etcd members. */
function programOf({ node, engine, connect, replay }: NodeValues): string | null {
  if (node === undefined) return null;
  if (engine === 'etcd' || (connect ?? replay) !== undefined) {
    throw new Error('--node cannot be combined with --engine etcd, --connect or --replay');
  }
  return node;
}

interface EngineValues {
  readonly engine?: string | undefined;
  readonly spawn?: string | undefined;
  readonly nodes?: string | undefined;
  readonly connect?: string | undefined;
  readonly replay?: string | undefined;
  readonly trace?: string | undefined;
}

const MAX_MEMBERS = 9;
const LAST_PORT = 65_535;
const LONGEST_START_S = 100;

/**
 * Whether the screen may put automatic load on the cluster. That is allowed only for a cluster of raftkv nodes in
 * memory that this program has started, because nobody else uses it. Scripts and traces must not contain additional
 * operations.
 */
export const isProven = (args: Arguments): boolean =>
  args.gateway &&
  !args.idle &&
  !args.readonly &&
  [args.data, args.connect, args.replay, args.exec, args.script, args.trace, args.spawn, args.node].every(
    given => given === null,
  );

/** Returns the number of etcd members to start, or null for raftkv nodes. */
function spawnOf(values: EngineValues): number | null {
  const { engine = 'embedded', spawn, nodes, connect, replay, trace } = values;
  if (engine !== 'embedded' && engine !== 'etcd') {
    throw new Error(`--engine: expected embedded or etcd, found ${engine}`);
  }
  if ((engine === 'etcd') !== (spawn !== undefined))
    throw new Error('--engine etcd and --spawn N must be used together');
  if (spawn === undefined) return null;
  if ((nodes ?? connect ?? replay ?? trace) !== undefined) {
    throw new Error('--spawn cannot be combined with --nodes, --connect, --replay or --trace');
  }
  const members = integer(spawn, 'spawn', MAX_MEMBERS);
  if (members === 0) throw new Error(`--spawn: expected a number 1–${MAX_MEMBERS}, found 0`);
  return members;
}

/** The advice of `parseArgs` for these mistakes is about other cases. @throws Error */
function checkOptions(argv: readonly string[]): void {
  const { tokens } = parseArgs({ args: [...argv], options: OPTIONS, strict: false, tokens: true });
  const names = Object.keys(OPTIONS).map(name => `--${name}`);
  for (const token of tokens) {
    if (token.kind !== 'option') continue;
    const { name, rawName, value, inlineValue } = token;
    if (!Object.hasOwn(OPTIONS, name)) {
      const typed = argv[token.index]?.split('=')[0] ?? rawName;
      // Of `--node` and `--nodes`, `--nodse` means the one of its own length.
      names.sort((one, other) => Math.abs(one.length - typed.length) - Math.abs(other.length - typed.length));
      throw new Error(`unknown option ${typed}${didYouMean(typed, names)}`);
    }
    const needsValue = OPTIONS[name as keyof typeof OPTIONS].type === 'string';
    if (!needsValue && value !== undefined) throw new Error(`${rawName} takes no value`);
    if (needsValue && (value === undefined || (!inlineValue && /^-./.test(value))))
      throw new Error(`${rawName}: expected a value, found ${value ?? 'nothing'}`);
  }
}

/** Users guess that the argument is a number of nodes, an address or a command. @throws Error */
function checkConfigName(name: string | undefined): void {
  if (name === undefined || existsSync(name)) return;
  const meant = (option: string): Error =>
    new Error(`there is no config file ${name}; did you mean: raftkv-tui ${option} ${name}`);
  if (/^\d{1,3}$/.test(name)) throw meant('--nodes');
  if (/^\d+$/.test(name)) throw meant('--port');
  if (/:\d+$/.test(name) && parseHostPort(name) !== null) throw meant('--connect');
  if (/^[a-z]{2,}$/.test(name))
    throw new Error(
      `there is no config file ${name}; commands belong to the other program: see raftkv --help`,
    );
}

export function parseArguments(argv: readonly string[]): ParsedArguments {
  try {
    checkOptions(argv);
    const { values, positionals } = parseArgs({ args: [...argv], options: OPTIONS, allowPositionals: true });
    if (values.help) return { kind: 'help', text: argv.includes('--help') ? USAGE : SHORT_USAGE };
    if (values.version) return { kind: 'version' };
    checkConfigName(positionals[0]);
    if (positionals.length > 1) throw new Error(`expected one CONFIG, found ${positionals.join(' ')}`);
    if (values.memory && values.data !== undefined)
      throw new Error('--memory and --data cannot both be given');
    if (values.connect !== undefined && (values.data ?? values.nodes ?? positionals[0]) !== undefined) {
      throw new Error('--connect cannot be combined with CONFIG, --nodes or --data');
    }
    const ofCluster =
      values.connect ?? values.data ?? values.nodes ?? values.script ?? values.exec ?? values.trace;
    if (values.replay !== undefined && (ofCluster ?? positionals[0]) !== undefined) {
      throw new Error(
        '--replay cannot be combined with CONFIG, --connect, --nodes, --data, --script, --exec or --trace',
      );
    }
    if (values.matrix !== undefined && (values.connect ?? values.replay) !== undefined)
      throw new Error('--matrix cannot be combined with --connect or --replay');
    const spawn = spawnOf(values);
    if (
      values['no-gateway'] &&
      (values.connect ?? values.replay ?? values.node ?? values.spawn ?? values.port) !== undefined
    ) {
      throw new Error('--no-gateway cannot be combined with --connect, --replay, --node, --spawn or --port');
    }
    if (spawn === null && values['etcd-port'] !== undefined) throw new Error('--etcd-port needs --spawn');
    const args: Arguments = {
      config: positionals[0] ?? null,
      nodes: integer(values.nodes, 'nodes', 255),
      matrix: values.matrix ?? null,
      spawn,
      etcdPort: integer(values['etcd-port'], 'etcd-port', LAST_PORT),
      node: programOf(values),
      startTimeout: integer(values['start-timeout'], 'start-timeout', LONGEST_START_S),
      data: values.data ?? null,
      port: values.port === 'auto' ? 'auto' : integer(values.port, 'port', LAST_PORT),
      gateway: !values['no-gateway'],
      connect: address(values.connect),
      replay: values.replay ?? null,
      cast: values.cast === undefined ? null : outputFile(values.cast, 'screen'),
      plain: values.plain ?? false,
      readonly: values.readonly ?? false,
      idle: values.idle ?? false,
      script: values.script ?? null,
      exec: values.exec ?? null,
      once: values.once ?? false,
      json: values.json ?? false,
      headless: values.headless ?? false,
      ascii: values.ascii ?? false,
      theme: themeName(values.theme),
      color: !values['no-color'],
      trace: values.trace === undefined ? null : outputFile(values.trace, 'trace'),
      seed: integer(values.seed, 'seed', 0xffff_ffff),
    };
    return { kind: 'run', args };
  } catch (error) {
    return { kind: 'error', reason: messageOf(error) };
  }
}
