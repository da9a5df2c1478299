/**
 * Executes the recorded operations again, with the same code as the nodes, to find out how single operations changed
 * the data.
 *
 * Whether a command can safely be sent twice depends on the command, the data and the content of scripts. The replay
 * answers this without special rules. The record does not contain the data from before the recording. If a reply in the
 * replay differs from the recorded one, the keys of this operation already existed before, and findings do not describe
 * their content.
 *
 * @module
 */

import { isSameReply, recordedOver } from '../../../../src/contract/calls/recorded-reply.ts';
import { appendCommand } from '../../../../src/store/kv/admission.ts';
import { AppliedState } from '../../../../src/store/kv/applied-state.ts';
import { stampTime } from '../../../../src/store/kv/batch/batch.ts';
import { BatchBuilder } from '../../../../src/store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import type { Reply } from '../../../../src/store/kv/replies/reply.ts';
import { StateMachine } from '../../../../src/store/kv/state-machine.ts';
import { NO_DEADLINE } from '../../../../src/store/kv/store/entry.ts';
import type { Store } from '../../../../src/store/kv/store/store.ts';
import { copyOf, type Value } from '../../../../src/store/kv/values/value-types.ts';
import { isEqual, type KeyChange } from './change.ts';
import { isExecuted, type ProgramOperation, shareKey, waits } from './operation.ts';

export interface Replayed {
  /** Reply in the replay. For a transaction, this is a list with one reply per command. */
  readonly reply: Reply;
  /** Keys with a different value than before. A new expiry time alone does not count. */
  readonly changes: readonly KeyChange[];
  /** True if the keys may have contained data from before the recording. */
  readonly isDoubtful: boolean;
}

interface Before {
  readonly store: Store;
  readonly key: string;
  readonly value: Value | null;
}

/** Number of writes whose effects a replay returns. Each one needs a copy of the keys that it changes. */
export const MAX_WRITES = 500;

/** Returns the effects of these writes, in the order of their execution. Writes that were not executed are missing. */
export function effectsOf(
  operations: readonly ProgramOperation[],
  writes: readonly ProgramOperation[],
): ReadonlyMap<ProgramOperation, Replayed> {
  const results = new Map<ProgramOperation, Replayed>();
  // Most records contain nothing that needs a replay.
  if (writes.length === 0) return results;
  const [store, wanted] = [new ReplayedStore(), new Set(writes.slice(0, MAX_WRITES))];
  for (const operation of inLogOrder(operations)) {
    const replayed = store.execute(operation, wanted.has(operation));
    if (replayed !== null) results.set(operation, replayed);
  }
  return results;
}

/** Returns the store at the end of the record. @param visit called after each write */
export function storeAfter(
  operations: readonly ProgramOperation[],
  visit?: (write: ProgramOperation, store: ReplayedStore) => void,
): ReplayedStore {
  const store = new ReplayedStore();
  for (const operation of inLogOrder(operations)) {
    store.execute(operation, false);
    visit?.(operation, store);
  }
  return store;
}

/**
 * Returns the changes that the second of two operations would have made if it had come immediately after the first.
 * Time stands still from the first operation on. If the second operation only changes data in the real record, the
 * elapsed time was the reason: a key had expired, or a script cleaned up old data.
 */
export function replayAtOnce(
  operations: readonly ProgramOperation[],
  first: ProgramOperation,
  second: ProgramOperation,
): Replayed | null {
  const store = new ReplayedStore();
  const ordered = inLogOrder(operations);
  const [from, to] = [ordered.indexOf(first), ordered.indexOf(second)];
  for (const [place, operation] of ordered.slice(0, to).entries()) {
    store.execute(operation, false, place < from ? operation.call.atMs : first.call.atMs);
  }
  return store.execute(second, true, first.call.atMs);
}

/** Returns, for each operation, the first of its keys that had a TTL before it. */
export function temporaryKeys(
  operations: readonly ProgramOperation[],
): ReadonlyMap<ProgramOperation, string> {
  const store = new ReplayedStore();
  const found = new Map<ProgramOperation, string>();
  for (const operation of operations) {
    const key = operation.keys.find(each => store.ttlOf(each, operation.call.atMs) >= 0);
    if (key !== undefined) found.set(operation, key);
    if (isExecuted(operation)) store.execute(operation, false);
  }
  return found;
}

/** A key that exists at the end of the record. */
export interface KeptKey {
  readonly database: number;
  readonly key: string;
  readonly value: Value;
}

/**
 * Sorts the executed writes by log index. Commands of several clients can share one log entry, which contains them in the
 * order of their arrival. A blocking command that had to wait has no log index. It was executed when it got its reply.
 */
function inLogOrder(operations: readonly ProgramOperation[]): readonly ProgramOperation[] {
  const executed = operations.filter(isExecuted);
  const ends = new Map(executed.map((operation, at) => [operation, endMsOf(operation, executed, at)]));
  const endOf = (operation: ProgramOperation): number => ends.get(operation) ?? 0;
  let last = 0;
  const placed = executed
    .map((operation, arrival) => ({ operation, arrival }))
    .sort((a, b) => endOf(a.operation) - endOf(b.operation))
    .map(({ operation, arrival }) => {
      const { index } = operation.call;
      last = Math.max(last, index ?? last);
      return { operation, index: index ?? last, place: index === undefined ? executed.length : arrival };
    });
  return placed.sort((a, b) => a.index - b.index || a.place - b.place).map(({ operation }) => operation);
}

/** A blocking command whose reply was lost has no time of a reply. It ended right after the next write to one of its keys. */
function endMsOf(write: ProgramOperation, executed: readonly ProgramOperation[], at: number): number {
  const { call } = write;
  if (call.toldAtMs !== null || call.index !== undefined) return call.toldAtMs ?? call.atMs;
  const wakes = (other: ProgramOperation, place: number): boolean =>
    place > at && other.call.index !== undefined && shareKey(other, write);
  const waker = waits(write) ? executed.find(wakes)?.call : undefined;
  return waker === undefined ? call.atMs : (waker.toldAtMs ?? waker.atMs) + 0.5;
}

const EVAL = commandNamed('eval');

class ReplayedStore {
  readonly #state = new AppliedState();
  readonly #machine = new StateMachine(this.#state);
  readonly #builder = new BatchBuilder();
  readonly #doubtful = new Set<string>();
  #captures = 0;

  /** Executes an operation. Returns null unless its result is wanted. */
  execute(operation: ProgramOperation, isWanted: boolean, atMs = operation.call.atMs): Replayed | null {
    const { call, keys } = operation;
    this.#letTimePass(atMs);
    const before = new Map<string, Before>();
    if (isWanted) this.#watch(before);
    const reply = this.#apply(operation, atMs);
    this.#machine.observe(null);
    this.#state.databases.setCapture(null);
    if (operation.isAnswered && !isSameReply(call.reply, recordedOver(call.protocol, reply))) {
      for (const key of keys) this.#doubtful.add(key);
    }
    if (!isWanted) return null;
    const changes = [...before.values()].map(({ store, key, value }) => {
      const entry = store.get(key);
      return {
        database: store.database,
        key,
        before: value,
        after: entry === undefined ? null : copyOf(entry.value),
        expiresInMs: entry === undefined || entry.deadlineMs === NO_DEADLINE ? null : entry.deadlineMs - atMs,
      };
    });
    return {
      reply,
      changes: changes.filter(change => !isEqual(change.before, change.after)),
      isDoubtful: [...before.keys()].some(name => this.#doubtful.has(name)),
    };
  }

  /** Removes expired keys first, so that their removal does not count as an effect of the command. */
  #letTimePass(nowMs: number): void {
    const { databases } = this.#state;
    databases.shared.nowMs = Math.max(databases.shared.nowMs, nowMs);
    databases.removeDue(Number.POSITIVE_INFINITY);
  }

  /** Returns the reply that a read would get now. Undefined if its keys may have data from before the recording. */
  read({ commands: [first], call, keys }: ProgramOperation): Reply | undefined {
    if (first === undefined || keys.some(key => this.#doubtful.has(key))) return undefined;
    return this.#machine.readWordsAt([first.command.name, ...first.args], call.atMs, first.database);
  }

  keys(): readonly KeptKey[] {
    return this.#state.databases.used.flatMap(({ table, database }) =>
      Array.from({ length: table.slots.length }, (_, slot) => {
        const ref = table.slots.get(slot);
        return { database, key: table.keyOf(ref), value: table.valueOf(ref) };
      }),
    );
  }

  /** Whether the key exists without a TTL. @param name key with its database, as in `0:jobs` */
  isLasting(name: string): boolean {
    return this.ttlOf(name, 0) === -1 && !this.#doubtful.has(name);
  }

  /** Returns the reply of PTTL at this time, or at that of the last operation if that is later. */
  ttlOf(name: string, atMs: number): number {
    const at = name.indexOf(':');
    const nowMs = Math.max(atMs, this.#state.databases.shared.nowMs);
    return Number(this.#machine.readWordsAt(['pttl', name.slice(at + 1)], nowMs, Number(name.slice(0, at))));
  }

  #watch(before: Map<string, Before>): void {
    const { databases } = this.#state;
    const note = (store: Store, key: string, value: Value | null): void => {
      const name = `${store.database}:${key}`;
      if (!before.has(name)) before.set(name, { store, key, value });
    };
    databases.setCapture({
      id: ++this.#captures,
      capture: (table, slot, { database }) => {
        const ref = table.slots.get(slot);
        note(databases.at(database), table.keyOf(ref), copyOf(table.valueOf(ref)));
      },
    });
    // This event comes after a change, when the previous value of an existing key is already recorded. Only the events
    // for removed keys come before the change.
    this.#machine.observe({
      keyChanged: (key, event, _cause, database) => {
        if (event !== 'del' && event !== 'expired') note(databases.at(database), key, null);
      },
      allChanged: () => undefined,
    });
  }

  #apply({ commands, skipped, call }: ProgramOperation, atMs: number): Reply {
    // Random commands derive their random numbers from the log index, so the index must be the same as in the record.
    this.#state.lastApplied = Math.max(this.#state.lastApplied, (call.index ?? 0) - 1);
    const replies = commands.map(each => {
      const { command, args, database, cachedScript } = each;
      if (skipped.includes(each)) return null;
      this.#builder.database = database;
      if (cachedScript === undefined || EVAL === undefined) appendCommand(this.#builder, command, args);
      else appendCommand(this.#builder, EVAL, args.with(0, cachedScript));
      const batch = this.#builder.finish(1, 1, 0);
      stampTime(batch, atMs);
      return this.#machine.apply(this.#state.lastApplied + 1, 1, batch).replies[0] ?? null;
    });
    return call.args[0]?.toLowerCase() === 'exec' ? replies : (replies[0] ?? null);
  }
}
