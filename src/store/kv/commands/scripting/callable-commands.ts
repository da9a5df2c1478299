/**
 * Finds the command that a script names, and caches what is the same in all its calls.
 *
 * @module
 */
import { ownText } from '../../bytes/latin1.ts';
import type { Command, Context, Cost } from '../../execution/command.ts';
import { growsIncidentally } from '../../execution/growth-ceiling.ts';
import { hasTrait } from '../../execution/usage.ts';
import { levelOfOpcode, NEWEST_LEVEL, REDIS_8_LEVEL } from '../../level.ts';

/** Commands that concern the gateway or the connection, which a script does not have. */
const NOT_FROM_SCRIPTS: ReadonlySet<string> = new Set(
  (
    'acl auth backup bgsave client cluster config debug discard ' +
    'eval eval_ro evalsha evalsha_ro exec fcall fcall_ro function hello monitor multi psubscribe punsubscribe quit ' +
    'raft reset save script shutdown slowlog subscribe unsubscribe unwatch wait watch'
  ).split(' '),
);
/** The blocking pops that Redis 7.0 rejects in a script. Redis 8.8 runs them without blocking. */
const FORMERLY_REJECTED: ReadonlySet<string> = new Set(
  'blmove blpop brpop brpoplpush bzpopmax bzpopmin'.split(' '),
);

/** As in Redis, a script has written after one of these commands, even if the command has removed nothing. */
const STREAM_CLEANUPS: ReadonlySet<string> = new Set(['xtrim', 'xdelex', 'xackdel']);

export interface Callable {
  readonly command: Command;
  /** Format level from which scripts know the command. */
  readonly level: number;
  readonly isStreamRead: boolean;
  readonly isCleanup: boolean;
  readonly movesElement: boolean;
  /** False if `growthCeiling` returns null at every level. */
  readonly mayHaveCeiling: boolean;
}

/** By the name as a script writes it, such as `HGET`. Scripts use few spellings, so a full cache only stops growing. */
const callables = new Map<string, Callable>();
const MAX_CALLABLES = 1024;

export const isKeptFromScripts = (name: string, level: number): boolean =>
  NOT_FROM_SCRIPTS.has(name) || (level < REDIS_8_LEVEL && FORMERLY_REJECTED.has(name));

/** Whether scripts may not call the command. That includes commands that only replicas use. */
export function isForbidden(name: string, level: number): boolean {
  return isKeptFromScripts(name, level) || name.startsWith('raft.');
}

/** Returns null unless the command table has this command at the context's level, and scripts may call it. */
export function callableOf(context: Context, word: string): Callable | null {
  const known = callables.get(word);
  if (known !== undefined) return known.level > context.level ? null : known;
  const name = word.toLowerCase();
  const row = isForbidden(name, context.level) ? undefined : context.commandNamed(name);
  if (row === undefined) return null;
  const callable = {
    command: withOneShape(row),
    level: FORMERLY_REJECTED.has(name) ? REDIS_8_LEVEL : levelOfOpcode(row.opcode),
    isStreamRead: name.startsWith('xread'),
    isCleanup: STREAM_CLEANUPS.has(name),
    movesElement: hasTrait(row, 'moves-element'),
    mayHaveCeiling: growsIncidentally(row, NEWEST_LEVEL),
  };
  // The word may be a part of a large string, which the cache would keep alive.
  if (callables.size < MAX_CALLABLES) callables.set(ownText(word), callable);
  return callable;
}

// biome-ignore format: only the names matter
const NO_FIELDS: Record<keyof Command, undefined> = {
  name: undefined, opcode: undefined, arity: undefined, access: undefined, keys: undefined, cost: undefined,
  execute: undefined, begin: undefined, growth: undefined, traits: undefined, family: undefined,
  variantName: undefined, keyFlags: undefined, hasSubcommands: undefined, reading: undefined, events: undefined,
  removalEvent: undefined, waiting: undefined, summary: undefined, difference: undefined, takes: undefined,
  stores: undefined, increment: undefined, ttlMs: undefined, readsPending: undefined, script: undefined,
  readingSubcommands: undefined, pattern: undefined, variableKeyFlags: undefined,
};

// biome-ignore format: only the names matter
const NO_COST_FIELDS: Record<keyof Cost, undefined> = {
  estimate: undefined, reach: undefined, weight: undefined, revisedWeight: undefined, setupSteps: undefined,
  resultSteps: undefined, amplifies: undefined, unpacks: undefined, repeats: undefined, sizedBelowLevel: undefined,
  wasAlwaysTimed: undefined,
};

/** Rows have many shapes, so the engine must search for each field of a row. These copies all have the same fields in the same order. */
function withOneShape(row: Command): Command {
  return Object.assign({ ...NO_FIELDS }, row, { cost: Object.assign({ ...NO_COST_FIELDS }, row.cost) });
}
