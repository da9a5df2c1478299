/**
 * The engine for a store that can only read, write, and compare-and-set single keys.
 *
 * A plain SET is a write. For every other command on one string, the engine reads the value and runs the command here with the store's own
 * code. It then sets the result if the value has not changed; otherwise it starts again. Commands that the store cannot execute atomically
 * are refused: to create a key only if it is missing, to remove or expire a key, and to use several keys.
 *
 * @module
 */

import { messageOf } from '../../../base/text/errors.ts';
import type { BatchBuilder } from '../../kv/batch/batch-builder.ts';
import { type BatchRecord, batchOf, recordsOf } from '../../kv/batch-records.ts';
import { commandOfRead } from '../../kv/commands/all-commands.ts';
import { keysOf } from '../../kv/execution/command.ts';
import { type FetchedKey, type KeyChange, KeyRun } from '../../kv/key-run.ts';
import { NEWEST_LEVEL } from '../../kv/level.ts';
import type { ScriptLimits } from '../../kv/limits.ts';
import type { Reply } from '../../kv/replies/reply.ts';
import { NO_DEADLINE } from '../../kv/store/entry.ts';
import type { BatchId, CommandArguments, Engine, LeaderHint, Outcome } from '../engine.ts';
import { KeyLocks } from '../key-locks.ts';
import { type Failure, failureReply } from '../outcome-replies.ts';
import { bytesOfJson, jsonOfBytes, type LinKv, type Scalar } from './lin-kv.ts';

/** Number of attempts after which the command is refused, because other clients keep changing the same key. */
const MAX_ATTEMPTS = 64;
const NOTHING_READ: Stored = { raw: undefined, keys: [] };

/** Result of reading a key. */
interface Stored {
  readonly raw: unknown;
  /** Empty if the key does not exist. */
  readonly keys: readonly FetchedKey[];
}

class Refused extends Error {
  override readonly name = 'Refused';
  readonly failure: Failure;
  constructor(failure: Failure) {
    super(failure.message);
    this.failure = failure;
  }
}

const notOffered = (message: string): Refused =>
  new Refused({ kind: 'refused', code: 'not-offered', message });

export class LinKvEngine implements Engine {
  readonly #store: LinKv;
  readonly #readLimits: ScriptLimits | undefined;
  readonly #turns = new KeyLocks();
  #listener: (outcome: Outcome) => void = () => undefined;
  #gateway: LeaderHint | null = null;
  #isClosed = false;

  /** @param readLimits limits of read-only scripts */
  constructor(store: LinKv, readLimits?: ScriptLimits) {
    this.#store = store;
    this.#readLimits = readLimits;
  }

  async start(): Promise<void> {}

  close(): void {
    this.#isClosed = true;
  }

  /** Sets the address at which clients reach the gateway of this engine. */
  setGateway(gateway: LeaderHint): void {
    this.#gateway = gateway;
  }

  submit(id: BatchId, batch: BatchBuilder): void {
    const data = batch.finish(0, 0, 0);
    const records = recordsOf(data);
    void this.#settle(
      id,
      records.map(record => this.#turns.take(record.keys, () => this.#write(data, record))),
    );
  }

  read(id: BatchId, commands: readonly CommandArguments[]): void {
    void this.#settle(
      id,
      commands.map(words => this.#read(words)),
    );
  }

  onOutcome(listener: (outcome: Outcome) => void): void {
    this.#listener = listener;
  }

  readonly databases = 1;

  /** The newest level is always safe, because batches do not outlive this process. */
  level(): number {
    return NEWEST_LEVEL;
  }

  unixMs(): number {
    return Date.now();
  }

  observe(): boolean {
    return false;
  }

  /** Every gateway accepts writes. The program behind it decides which node executes them. */
  leader(): LeaderHint | null {
    return this.#gateway;
  }

  describe(): Readonly<Record<string, unknown>> {
    return { engine: 'lin-kv' };
  }

  async #settle(id: BatchId, work: readonly Promise<readonly Reply[]>[]): Promise<void> {
    const replies: Reply[] = [];
    for (const result of await Promise.allSettled(work)) {
      if (result.status === 'fulfilled') {
        replies.push(...result.value);
        continue;
      }
      const failure = failureOf(result.reason);
      if (work.length === 1) {
        this.#listener({ ...failure, id });
        return;
      }
      replies.push(failureReply(failure));
    }
    this.#listener({ kind: 'done', id, replies, index: 0, term: 0 });
  }

  async #read([name = '', ...args]: CommandArguments): Promise<readonly Reply[]> {
    const command = commandOfRead(name);
    const keys = command === undefined ? [] : keysOf(command, args);
    const [key] = keys;
    if (key === undefined || new Set(keys).size > 1) throw aboutOneKey(name);
    const stored = await this.#fetch(key);
    return [runOver(stored, this.#readLimits).read([name, ...args])];
  }

  async #write(data: Uint8Array, record: BatchRecord): Promise<readonly Reply[]> {
    const [key] = record.keys;
    const [first] = record.commands;
    const name = first?.command?.name ?? '';
    if (record.isOnce || key === undefined || record.keys.length > 1) throw aboutOneKey(name);
    const batch = batchOf(data, [record], Date.now());
    // A plain SET does not depend on the old value, so that need not be read.
    const isBlind = !record.isTransaction && name === 'set' && first?.args.length === 2;
    for (let attempt = 1; attempt <= MAX_ATTEMPTS && !this.#isClosed; attempt++) {
      const stored = isBlind ? NOTHING_READ : await this.#fetch(key);
      const { replies, changes } = runOver(stored).execute(batch);
      const change = changes.get(key);
      if (change === undefined || (change === null && stored.keys.length === 0)) return replies;
      const value = valueFrom(change, name);
      const at = scalarOf(key, 'keys');
      const isNew = stored.keys.length === 0;
      const answer = isBlind
        ? await this.#store.write(at, value)
        : isNew
          ? await this.#store.create(at, value)
          : await this.#store.cas(at, stored.raw, value);
      if (isNew && answer.kind === 'missing') throw createsOnlyBySet(name);
      if (answer.kind === 'ok') return replies;
      if (answer.kind === 'refused' || answer.kind === 'unknown') throw new Refused(answer);
    }
    throw new Refused({
      kind: 'refused',
      code: 'overloaded',
      message: 'others keep changing this key; not executed',
    });
  }

  async #fetch(key: string): Promise<Stored> {
    const answer = await this.#store.read(scalarOf(key, 'keys'));
    switch (answer.kind) {
      case 'ok': {
        // Some programs reply null for a missing key, although the protocol specifies an error.
        if (answer.value === null || answer.value === undefined) return NOTHING_READ;
        const value = bytesOfJson(answer.value);
        return {
          raw: answer.value,
          keys: [{ key, value, deadlineMs: NO_DEADLINE, version: versionOf(value) }],
        };
      }
      case 'refused':
        throw new Refused(answer);
      case 'unknown':
        // A read changes nothing, so it is refused with certainty.
        throw new Refused({ kind: 'refused', code: 'no-quorum', message: answer.message });
      default:
        return NOTHING_READ;
    }
  }
}

const runOver = ({ keys }: Stored, readLimits?: ScriptLimits): KeyRun =>
  new KeyRun(keys, {
    nowMs: Date.now(),
    lastVersion: Math.max(0, ...keys.map(({ version }) => version)),
    seed: Math.floor(Math.random() * 2 ** 31),
    readLimits,
  });

/** Version of a value. The store has no versions, so WATCH compares 48 bits of a hash of the value. The result is above 0. */
function versionOf(value: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < value.length; at++) hash = Math.imul(hash ^ value.charCodeAt(at), 0x01000193);
  return (hash >>> 0) * 0x1_0000 + (value.length & 0xffff) + 1;
}

function valueFrom(change: KeyChange, name: string): Scalar {
  if (change === null) throw notOffered(`${name.toUpperCase()} is not offered: lin-kv cannot remove a key`);
  if (change.deadlineMs !== NO_DEADLINE) throw notOffered('lin-kv cannot let keys expire');
  if (typeof change.value !== 'string')
    throw notOffered(`${name.toUpperCase()} is not offered: lin-kv has strings only`);
  return scalarOf(change.value, 'values');
}

function scalarOf(bytes: string, what: string): Scalar {
  const scalar = jsonOfBytes(bytes);
  if (scalar === null) throw notOffered(`${what} of lin-kv are JSON: expected text in UTF-8`);
  return scalar;
}

const aboutOneKey = (name: string): Refused =>
  notOffered(`${name.toUpperCase()} is not offered: lin-kv takes commands about one string at a time`);

const createsOnlyBySet = (name: string): Refused =>
  notOffered(`${name.toUpperCase()} needs a key that exists: lin-kv creates one by a plain SET only`);

/** Any other error is a bug in this program, so the outcome is unknown. */
function failureOf(error: unknown): Failure {
  if (error instanceof Refused) return error.failure;
  return { kind: 'unknown', message: messageOf(error) };
}
