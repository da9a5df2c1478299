/**
 * Runs a command on copies of its keys, to learn what it does with these arguments and this data.
 *
 * @module
 */
import { type Command, type Context, hasRightArity } from './execution/command.ts';
import { emptyContext } from './execution/context.ts';
import type { Reply } from './replies/reply.ts';
import { NO_DEADLINE } from './store/entry.ts';
import { type CollectionValue, copyOf, livingAt, type Value } from './values/value-types.ts';

/** A key before the dry run. */
export interface GivenKey {
  readonly database: number;
  readonly key: string;
  /** Undefined if the key is missing. */
  readonly value: Value | undefined;
  readonly deadlineMs?: number | undefined;
}

/** Where and when the command runs. */
export type Setting = Pick<Context, 'database' | 'nowMs' | 'aheadMs' | 'valueLimit'>;

export interface DryRun {
  readonly reply: Reply;
  /** For each given key, in their order. */
  readonly keys: readonly { readonly value: Value | undefined; readonly isChanged: boolean }[];
}

/** A new store costs more than a run, but only a new one frees the memory of deleted keys. */
const RUNS_IN_A_STORE = 1024;
let scratch: Context;
let runs = 0;
/** The copies that no run has changed. So many runs on a large collection copy it only once, until it changes. */
const spareCopies = new WeakMap<CollectionValue, Value>();

/** The command must be no script. `keys` must have each key that the command may write. */
export function dryRun(
  command: Command,
  args: readonly string[],
  keys: readonly GivenKey[],
  setting: Setting,
): DryRun {
  if (runs++ % RUNS_IN_A_STORE === 0) scratch = emptyContext();
  const { databases } = scratch;
  Object.assign(databases.shared, { nowMs: setting.nowMs, aheadMs: setting.aheadMs });
  scratch.valueLimit = setting.valueLimit;
  scratch.select(setting.database);
  for (const { database, key, value, deadlineMs } of keys) {
    if (value === undefined) continue;
    const spare = typeof value === 'string' ? value : spareCopies.get(value);
    if (typeof value !== 'string') spareCopies.delete(value);
    databases
      .at(database)
      .put(key, spare !== undefined && isSameValue(spare, value) ? spare : copyOf(value), deadlineMs);
  }
  const reply = hasRightArity(command, args.length) ? command.execute(scratch, args) : null;
  const after = keys.map(({ database, key, value: given, deadlineMs = NO_DEADLINE }) => {
    const entry = databases.at(database).peek(key);
    const value = entry?.value;
    const isSame = isSameValue(livingAt(given, setting.nowMs), livingAt(value, setting.nowMs));
    if (typeof given === 'object' && value !== undefined && isSameValue(given, value))
      spareCopies.set(given, value);
    return { value, isChanged: !isSame || (entry?.deadlineMs ?? deadlineMs) !== deadlineMs };
  });
  for (const { database, key } of keys) {
    const store = databases.at(database);
    store.delete(key, store.headForWrite(key));
  }
  return { reply, keys: after };
}

const isSameValue = (one: Value | undefined, other: Value | undefined): boolean =>
  typeof one === 'object' && typeof other === 'object'
    ? one.type === other.type && one.size === other.size && one.contentHash === other.contentHash
    : one === other;
