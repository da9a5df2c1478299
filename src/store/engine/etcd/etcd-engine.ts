/**
 * The engine for an etcd cluster. It converts batches into etcd transactions, with as many records in each as fit.
 *
 * @module
 */

import type { BatchBuilder } from '../../kv/batch/batch-builder.ts';
import { recordsOf } from '../../kv/batch-records.ts';
import { NEWEST_LEVEL } from '../../kv/level.ts';
import type { Reply } from '../../kv/replies/reply.ts';
import { ScriptHome } from '../../kv/scripts/script-home.ts';
import type { BatchId, CommandArguments, Engine, LeaderHint, Outcome, ReadConsistency } from '../engine.ts';
import { KeyLocks } from '../key-locks.ts';
import { type Failure, failureReply, refusal } from '../outcome-replies.ts';
import { EtcdClient } from './etcd-client.ts';
import { EtcdFailure, failureOf, outcomeOf } from './etcd-failure.ts';
import { EtcdMessages } from './etcd-messages.ts';
import { ExpiredKeys } from './expired-keys.ts';
import { ExpirySweeper } from './expiry-sweeper.ts';
import { GatewayClock } from './gateway-clock.ts';
import { KeyRange } from './key-range.ts';
import { Keyspace } from './keyspace.ts';
import { LoadRunCompare, type RepliesNow } from './load-run-compare.ts';
import { type MemberState, MemberWatch } from './member-watch.ts';
import { DEFAULT_PREFIX, ETCD_DEFAULTS, type EtcdOptions } from './options.ts';
import { halvesOf, type PlannedStep, stepsOf } from './plan.ts';
import { Reader } from './reader.ts';
import { KeyFetcher } from './stored-key.ts';

export class EtcdEngine implements Engine {
  readonly messages: EtcdMessages;
  readonly #client: EtcdClient;
  readonly #range: KeyRange;
  readonly #timeoutMs: number;
  readonly #maxOperations: number;
  readonly #transactions: LoadRunCompare;
  readonly #keyspace: Keyspace;
  readonly #reader: Reader;
  readonly #sweeper: ExpirySweeper | null;
  readonly #clock = new GatewayClock();
  readonly #turns = new KeyLocks();
  readonly #members: MemberWatch;
  #listener: (outcome: Outcome) => void = () => undefined;
  #gateway: LeaderHint | null = null;

  constructor(options: EtcdOptions) {
    const limits = { ...ETCD_DEFAULTS, ...options };
    const { timeoutMs, maxOperations, readLimits, removesExpired } = limits;
    const client = new EtcdClient(options);
    const range = new KeyRange(options.prefix ?? DEFAULT_PREFIX);
    const members = new MemberWatch(client, options.endpoints, range.oneKey, options.report);
    const fetcher = new KeyFetcher(client, range, maxOperations);
    const keyspace = new Keyspace(client, range, () => members.omitsLeases);
    // Scripts are not stored in etcd. Another gateway, or this one after a restart, replies NOSCRIPT, and the client sends the script again.
    const scripts = new ScriptHome();
    const expiredKeys = removesExpired ? new ExpiredKeys(client, range, maxOperations) : null;
    const runOptions = { scripts, readLimits };
    const reader = new Reader({
      range,
      fetcher,
      keyspace,
      expiredKeys,
      runOptions,
      timeoutMs,
      clock: this.#clock,
    });
    this.messages = new EtcdMessages(client, members, range, timeoutMs);
    this.#timeoutMs = timeoutMs;
    this.#maxOperations = maxOperations;
    this.#client = client;
    this.#range = range;
    this.#members = members;
    this.#keyspace = keyspace;
    this.#reader = reader;
    this.#transactions = new LoadRunCompare(client, range, fetcher, limits, { scripts, clock: this.#clock });
    this.#sweeper = removesExpired
      ? new ExpirySweeper({ keyspace, reader, timeoutMs, term: () => members.term })
      : null;
  }

  /** Queries the state of all members, and repeats this regularly. Also starts to remove the keys that etcd keeps for too long. */
  start(): Promise<void> {
    this.#sweeper?.start();
    return this.#members.start();
  }

  /** Whether a member knew a leader at the last query. */
  get isLed(): boolean {
    return this.#members.hasLeader;
  }

  /** Waits until a member knows a leader. Call `start` first. @throws EtcdFailure `never-sent` after `waitMs`, or for members of two clusters */
  async untilLed(waitMs: number): Promise<void> {
    for (const endMs = performance.now() + waitMs; ;) {
      const [stranger] = this.#members.strangers;
      if (stranger !== undefined) throw new EtcdFailure('never-sent', stranger, 'no-leader');
      if (this.isLed) return;
      if (performance.now() >= endMs) {
        const message = `no etcd with a leader answers (${this.#members.trouble})`;
        throw new EtcdFailure('never-sent', message, 'no-leader');
      }
      await new Promise(resolve => setTimeout(resolve, POLL_MS));
    }
  }

  get members(): readonly MemberState[] {
    return this.#members.states;
  }

  /** The alarms that etcd had raised at the last query, such as `NOSPACE`. */
  get alarms(): readonly string[] {
    return this.#members.alarms;
  }

  /** Calls the listener whenever `alarms` has changed. */
  onAlarms(listener: () => void): void {
    this.#members.onAlarms = listener;
  }

  /** Cancels all running requests. Their outcome is unknown. */
  close(): void {
    this.#sweeper?.close();
    this.messages.close();
    this.#members.close();
    this.#client.close();
  }

  /** Sets the address at which clients reach the gateway of this engine. */
  setGateway(gateway: LeaderHint): void {
    this.#gateway = gateway;
  }

  /** Number of transactions since the start that failed because another client had changed a key. */
  get conflicts(): number {
    return this.#transactions.conflicts;
  }

  submit(id: BatchId, batch: BatchBuilder): void {
    const data = batch.finish(0, 0, 0);
    void this.#write(data).then(outcome => this.#listener({ ...outcome, id }));
  }

  read(id: BatchId, commands: readonly CommandArguments[], consistency: ReadConsistency): void {
    void this.#read(commands, consistency === 'stale').then(outcome => this.#listener({ ...outcome, id }));
  }

  readonly watchVersions = async (keys: readonly string[]): Promise<Reply> => {
    try {
      return await this.#reader.versionsOf(keys);
    } catch (error) {
      const { refusal: code, message } = failureOf(error);
      return refusal(code, message);
    }
  };

  onOutcome(listener: (outcome: Outcome) => void): void {
    this.#listener = listener;
  }

  /** Deadlines are compared with the clock of this process. */
  unixMs(): number {
    return this.#clock.take(1);
  }

  /** Observers are not supported, because etcd does not know which command changed a key. */
  observe(): boolean {
    return false;
  }

  /** Returns this gateway, because every gateway accepts writes. Null while etcd has no leader. */
  leader(): LeaderHint | null {
    return this.isLed ? this.#gateway : null;
  }

  readonly databases = 1;

  /** The newest level is always safe, because batches do not outlive this process. */
  level(): number {
    return NEWEST_LEVEL;
  }

  describe(): Readonly<Record<string, unknown>> {
    return {
      engine: 'etcd',
      prefix: this.#range.prefix,
      conflicts: this.conflicts,
      ...(this.alarms.length === 0 ? {} : { alarms: this.alarms }),
      members: this.#members.states,
    };
  }

  /** Executes the steps one after the other. Each step has its own outcome, and the first failure ends the batch. */
  async #write(data: Uint8Array): Promise<EngineOutcome> {
    const limits = { range: this.#range, maxOperations: this.#maxOperations };
    // A lock of an early step may become late while a later step waits, so the replies are taken at the end.
    const finished: RepliesNow[] = [];
    const steps = stepsOf(recordsOf(data), limits);
    for (let step = steps.shift(); step !== undefined; step = steps.shift()) {
      try {
        finished.push(await this.#execute(data, step));
      } catch (error) {
        const failure = failureOf(error);
        if (concernsOneRecord(failure)) {
          if (step.records.length === 1) finished.push(() => [refusal(failure.refusal, failure.message)]);
          else steps.unshift(...halvesOf(step));
          continue;
        }
        const failed = outcomeOf(failure);
        // If the whole batch has the same outcome, return one outcome for it.
        if (finished.length === 0 && (steps.length === 0 || failed.kind === 'refused')) return failed;
        const { records } = step;
        finished.push(() => records.map(() => failureReply(failed)));
        // The client expects the later commands to run after the failed one, so they are not executed.
        finished.push(() => steps.flatMap(later => later.records.map(() => NOT_REACHED)));
        break;
      }
    }
    return doneWith(finished.flatMap(replies => replies()));
  }

  async #execute(data: Uint8Array, step: PlannedStep): Promise<RepliesNow> {
    switch (step.kind) {
      case 'refused':
        return () => [refusal('not-offered', step.why)];
      case 'keyspace': {
        const replies = step.name.startsWith('flush')
          ? [await this.#keyspace.flush(step.args, performance.now() + this.#timeoutMs)]
          : await this.#reader.read([[step.name, ...step.args]], false);
        return () => replies;
      }
      case 'transaction':
        return this.#turns.take(step.keys, () => this.#transactions.run(data, step.records));
    }
  }

  async #read(commands: readonly CommandArguments[], serializable: boolean): Promise<EngineOutcome> {
    try {
      return doneWith(await this.#reader.read(commands, serializable));
    } catch (error) {
      // A failed read is always refused with certainty, because it changes nothing.
      const { message, refusal: code } = failureOf(error);
      return { kind: 'refused', code, message };
    }
  }
}

/** Interval of the checks while waiting for a leader. */
const POLL_MS = 50;

type EngineOutcome = Failure | Omit<Extract<Outcome, { readonly kind: 'done' }>, 'id'>;

const NOT_REACHED = refusal('no-quorum', 'not executed: what came before it failed');

const doneWith = (replies: readonly Reply[]): EngineOutcome => ({ kind: 'done', replies, index: 0, term: 0 });

/** Returns whether the failure concerns only one record, so that others in the same transaction may still be executed. */
function concernsOneRecord({ code, refusal: refusalCode }: EtcdFailure): boolean {
  return code === 'refused' && (refusalCode === 'too-large' || refusalCode === 'not-offered');
}
