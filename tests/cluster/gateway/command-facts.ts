/**
 * Describes each row of the command table as clients, scripts and subscribers see it, in lines of text.
 *
 * @module
 */

import { hasSubcommands, isRedisCommand } from '../../../src/cluster/control/clients/redis-commands.ts';
import { COMMAND_COMMANDS } from '../../../src/cluster/gateway/commands/command.ts';
import { COMMAND_TABLE } from '../../../src/cluster/gateway/commands/lookup.ts';
import { type KeyEvent, keyEventsOf, namedEvent } from '../../../src/cluster/gateway/config/key-events.ts';
import type { Client, GatewayServices } from '../../../src/cluster/gateway/gateway-command.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { ScriptCalls } from '../../../src/store/kv/commands/scripting/call-commands.ts';
import type { Context } from '../../../src/store/kv/execution/command.ts';
import { type Command, type CommandFamily, keysOf } from '../../../src/store/kv/execution/command.ts';
import { mayGrow } from '../../../src/store/kv/growth.ts';
import { NEWEST_LEVEL } from '../../../src/store/kv/level.ts';
import { isErrorReply, type Reply } from '../../../src/store/kv/replies/reply.ts';
import type { ProgramOperation } from '../../../tools/try/verdict/findings/operation.ts';
import { isTaken } from '../../../tools/try/verdict/findings/operation.ts';
import { Replica } from '../../store/kv/replica.ts';

/** The level of release e29ea72. */
const RELEASED_LEVEL = 3;

/** Size of the fake store, and of the value of each of its keys. */
const KEYS = 40_000;
const ELEMENTS = 4_000;

const plain = (reply: Reply): unknown => {
  if (reply === null || typeof reply !== 'object') return reply;
  if (Array.isArray(reply)) return reply.map(plain);
  if ('items' in reply) return reply.items.map(plain);
  return 'text' in reply ? reply.text : reply;
};

/** Returns the reply to COMMAND with these arguments, without the types of its parts. */
function commandReply(...args: readonly string[]): unknown {
  const [row] = COMMAND_COMMANDS;
  const reply = row?.run({ state: { user: { role: 'admin' } } } as Client, args, {
    table: COMMAND_TABLE,
  } as GatewayServices);
  return plain(reply as Reply);
}

/** Returns the reply to COMMAND INFO as text: arity, flags, key positions, categories, and the arity of each subcommand. Key specifications are left out. */
function infoFacts(name: string): string {
  const [row] = commandReply('info', name) as [
    readonly (number | readonly (string | readonly unknown[])[])[],
  ];
  const [, arity, flags, first, last, step, categories, , , subcommands] = row;
  const families = (subcommands as readonly (readonly unknown[])[]).map(each => `${each[0]} ${each[1]}`);
  return [arity, flags, first, last, step, categories, ...families].flat().join(' ');
}

/** Thrown in place of running a command, with the steps that a script pays for it. */
class Cost extends Error {
  readonly steps: number;
  constructor(steps: number) {
    super();
    this.steps = steps;
  }
}

/** Returns how many steps a script pays for a call when each key holds a list of 4,000 elements, or the error that the call ends with. */
export function scriptCost(words: readonly string[], level = RELEASED_LEVEL): string {
  const machine = {
    takeSteps(steps: number): never {
      throw new Cost(steps);
    },
  };
  const store = { size: KEYS, peek: () => ({ value: { size: ELEMENTS } }) };
  const databases = { closeCold: () => {} };
  const context = {
    store,
    databases,
    runner: { machine },
    commandNamed,
    isPartial: false,
    valueLimit: 1e6,
    level,
  };
  try {
    const call = { name: 'script', keys: [], args: [], isReadOnly: false, userMayWrite: true };
    const reply = new ScriptCalls(context as unknown as Context, false, call).run(
      words[0] ?? '',
      words.slice(1),
    );
    return isErrorReply(reply) ? reply.text : 'free';
  } catch (error) {
    if (!(error instanceof Cost)) throw error;
    return `${error.steps} steps`;
  }
}

/** Commands that give `key` a value, by the family of the command under test. */
const VALUES: Partial<Record<CommandFamily, (key: string) => readonly string[]>> = {
  list: key => [`rpush ${key} a b c`],
  hash: key => [`hset ${key} a 1 b 2`],
  set: key => [`sadd ${key} a b c`],
  'sorted-set': key => [`zadd ${key} 1 a 2 b 3 c`],
  geo: key => [`geoadd ${key} 1 2 a 3 4 m`],
  stream: key => [`xadd ${key} 1-1 a b`, `xgroup create ${key} g 0`, `xreadgroup group g c streams ${key} >`],
  hyperloglog: key => [`pfadd ${key} a`],
};

/** Returns the events that subscribers receive when the call runs on a store with these keys. */
function eventsWith(prepared: readonly string[], words: readonly string[], family: CommandFamily): string {
  const replica = new Replica(undefined, RELEASED_LEVEL);
  const commandsFor = VALUES[family] ?? (key => [`set ${key} 5 ex 100`]);
  for (const command of prepared.flatMap(commandsFor)) replica.run(...command.split(' '));
  const events: string[] = [];
  const add = (key: string, list: readonly KeyEvent[]): void => {
    events.push(...list.map(event => `${event.class}:${event.name}(${key})`));
  };
  replica.machine.observe({
    keyChanged: (key, event, cause, _, args) => add(key, keyEventsOf(key, event, cause, args)),
    keyEvent: (key, event) => add(key, [namedEvent(event)]),
    allChanged: () => undefined,
  });
  replica.run(...words);
  return events.join(' ');
}

/** Returns the keyspace events of a call if all its keys exist, if only the first does, and if none does. */
function events(command: Command, words: readonly string[]): string {
  if (command.access === 'read') return '-';
  const keys = [...new Set(keysOf(command, words.slice(1)))];
  const stores = [keys, keys.slice(0, 1), []];
  const seen = new Set(stores.map(prepared => eventsWith(prepared, words, command.family)));
  return [...seen].map(each => each || 'none').join(', or ');
}

/** A call that was executed, and whose reply was lost. */
const unheard = (command: Command): ProgramOperation =>
  ({
    commands: [{ command }],
    call: { outcome: 'done' },
    isAnswered: false,
    isAbandoned: false,
    isWrite: true,
  }) as unknown as ProgramOperation;

/**
 * Returns the facts of one call: whether a full store accepts it, what a script pays for it, the keyspace events of its first key if the key
 * changes and if it goes, and the flags of its keys.
 */
export function callFacts(words: readonly string[]): string {
  const [name = '', ...args] = words;
  const command = commandNamed(name);
  if (command === undefined) return 'unknown';
  const keys = commandReply('getkeysandflags', ...words);
  const flags = Array.isArray(keys)
    ? (keys as [string, string[]][]).map(([key, each]) => `${key}: ${each.join(' ')}`).join(', ')
    : String(keys);
  return [
    mayGrow(command, args, NEWEST_LEVEL) ? 'adds' : 'never adds',
    isTaken(unheard(command)) ? 'takes' : 'keeps',
    scriptCost(words),
    events(command, words),
    flags,
  ].join(' | ');
}

/**
 * Returns what is known of a command by its name: COMMAND INFO, whether faults accept the name, and whether it has subcommands.
 */
export function nameFacts(name: string): string {
  return [
    infoFacts(name),
    isRedisCommand(name) ? 'known to faults' : 'not for faults',
    hasSubcommands(name) ? 'subcommands' : '-',
  ].join(' | ');
}
