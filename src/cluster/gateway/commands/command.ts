/**
 * COMMAND: describes the commands to clients.
 *
 * @module
 */

import { hasRightArity, keysOf } from '../../../store/kv/execution/command.ts';
import { hasTrait } from '../../../store/kv/execution/usage.ts';
import { Glob } from '../../../store/kv/glob.ts';
import { SYNTAX_ERROR } from '../../../store/kv/replies/error-replies.ts';
import { error, isArrayReply, type Reply, simple } from '../../../store/kv/replies/reply.ts';
import type {
  Client,
  CommandEntry,
  CommandTable,
  GatewayCommand,
  GatewayServices,
} from '../gateway-command.ts';
import { toWire } from '../wire-text.ts';
import { categoriesOf } from './categories.ts';
import { keyFlags, keySpecifications } from './key-specifications.ts';
import { dispatch, subcommandsOf } from './subcommands.ts';

function flagsOf({ kind, command }: CommandEntry): readonly string[] {
  if (kind === 'once') return ['write'];
  if (kind === 'exec') return ['noscript', 'loading', 'stale'];
  if (kind === 'store') {
    const flags = [command.access === 'write' ? 'write' : 'readonly'];
    if (command.waiting !== undefined) flags.push('blocking');
    if (command.keys?.others !== undefined || hasTrait(command, 'looks-up-keys')) flags.push('movablekeys');
    return flags;
  }
  const flags = ['loading', 'stale'];
  if (command.role === 'admin') flags.push('admin');
  if (command.withoutAuth === true) flags.push('no_auth');
  if (command.group === 'pubsub') flags.push('pubsub');
  return flags;
}

const texts = (items: readonly string[]): Reply => ({ kind: 'set', items: items.map(simple) });

/** Returns the ten fields of COMMAND INFO. */
function describe(entry: CommandEntry): Reply {
  const { command } = entry;
  const keys = entry.kind === 'store' ? entry.command.keys : null;
  const categories = texts(categoriesOf(entry));
  const subcommands = subcommandsOf(command.name).map(([name, { arity }]) => [
    `${command.name}|${name}`,
    arity,
    texts(flagsOf(entry)),
    0,
    0,
    0,
    categories,
    [],
    [],
    [],
  ]);
  return [
    command.name,
    command.arity,
    texts(flagsOf(entry)),
    keys?.first ?? 0,
    keys?.last ?? 0,
    keys?.step ?? 0,
    categories,
    [],
    { kind: 'set', items: entry.kind === 'store' ? keySpecifications(entry.command) : [] },
    subcommands,
  ];
}

/** Returns the description of a command, or of a subcommand such as `config|get`. Returns null if the command does not exist. */
function describeNamed(name: string, table: CommandTable): Reply {
  const [family = '', subcommand, ...rest] = name.toLowerCase().split('|');
  const entry = table.find(family);
  if (entry === undefined || rest.length > 0) return null;
  const described = describe(entry);
  if (subcommand === undefined) return described;
  const all = isArrayReply(described) ? (described.at(-1) ?? null) : null;
  if (!isArrayReply(all)) return null;
  return all.find(each => isArrayReply(each) && each[0] === `${family}|${subcommand}`) ?? null;
}

function documentation({ kind, command }: CommandEntry): Reply {
  const group = kind === 'store' || kind === 'once' ? command.family : command.group;
  const items: Reply[] = ['summary', toWire(command.summary), 'since', '1.0.0', 'group', group];
  if (command.difference !== undefined) items.push('difference', toWire(command.difference));
  return { kind: 'map', items };
}

function docs(_client: Client, args: readonly string[], { table }: GatewayServices): Reply {
  const wanted = args.length === 0 ? table.all : args.flatMap(name => table.find(name) ?? []);
  return { kind: 'map', items: wanted.flatMap(entry => [entry.command.name, documentation(entry)]) };
}

function info(_client: Client, args: readonly string[], { table }: GatewayServices): Reply {
  if (args.length === 0) return table.all.map(describe);
  return args.map(name => describeNamed(name, table));
}

function getKeys(_client: Client, args: readonly string[], { table }: GatewayServices): Reply {
  const entry = table.find(args[0] ?? '');
  if (entry === undefined) return error('ERR Invalid command specified');
  if (entry.kind !== 'store' || entry.command.keys === null) {
    return error('ERR The command has no key arguments');
  }
  if (!hasRightArity(entry.command, args.length - 1)) {
    return error('ERR Invalid number of arguments specified for command');
  }
  const keys = keysOf(entry.command, args.slice(1));
  // A script can be called without keys.
  const mayHaveNone = entry.command.family === 'scripting';
  return keys.length === 0 && !mayHaveNone ? error('ERR Invalid arguments specified for command') : keys;
}

function getKeysAndFlags(client: Client, args: readonly string[], gateway: GatewayServices): Reply {
  const keys = getKeys(client, args, gateway);
  const entry = gateway.table.find(args[0] ?? '');
  if (!isArrayReply(keys) || entry?.kind !== 'store') return keys;
  const { command } = entry;
  return keys.map((key, at) => [key, texts(keyFlags(command, args.slice(1), at))]);
}

/** Handles `COMMAND LIST [FILTERBY MODULE module | ACLCAT category | PATTERN glob]`. */
function list(_client: Client, args: readonly string[], { table }: GatewayServices): Reply {
  const [filter, kind = '', value = '', ...rest] = args;
  const names = (entries: readonly CommandEntry[]): string[] =>
    entries.flatMap(({ command: { name } }) => [
      name,
      ...subcommandsOf(name).map(([subcommand]) => `${name}|${subcommand}`),
    ]);
  if (filter === undefined) return names(table.all);
  if (filter.toUpperCase() !== 'FILTERBY' || args.length !== 3 || rest.length > 0) return SYNTAX_ERROR;
  switch (kind.toUpperCase()) {
    case 'MODULE':
      return [];
    case 'ACLCAT':
      return names(table.all.filter(entry => categoriesOf(entry).includes(`@${value.toLowerCase()}`)));
    case 'PATTERN': {
      const glob = new Glob(value.toLowerCase());
      const found = names(table.all).filter(glob.matches);
      return glob.refusal ?? found;
    }
    default:
      return SYNTAX_ERROR;
  }
}

const subcommands = dispatch('command', {
  COUNT: {
    arity: 2,
    summary: 'Returns the number of commands',
    run: (_client, _args, { table }) => table.all.length,
  },
  DOCS: { arity: -2, summary: 'Returns the documentation of some or all commands', run: docs },
  INFO: { arity: -2, summary: 'Returns arity, flags and key positions of some or all commands', run: info },
  LIST: {
    arity: -2,
    summary: 'Returns the names of all commands, or of those that match FILTERBY',
    run: list,
  },
  GETKEYS: { arity: -3, summary: 'Returns the keys of a command', run: getKeys },
  GETKEYSANDFLAGS: {
    arity: -3,
    summary: 'Returns the keys of a command, and whether it changes them',
    run: getKeysAndFlags,
  },
});

export const COMMAND_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'command',
    arity: -1,
    group: 'server',
    summary: 'The command table: COUNT, DOCS, INFO, LIST, GETKEYS, GETKEYSANDFLAGS',
    difference: 'Flags show reads, writes and positions of keys, not `fast` or `denyoom`.',
    order: 'exclusive',
    run: (client, args, gateway) =>
      args.length === 0 ? info(client, [], gateway) : subcommands(client, args, gateway),
  },
];
