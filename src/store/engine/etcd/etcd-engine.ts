/**
 * The engine for an etcd cluster. It converts batches into etcd transactions, with as many records in each as fit.
 *
 * @module
 */

import type { BatchBuilder } from '../../kv/batch/batch-builder.js';
import { recordsOf } from '../../kv/batch-records.js';
import { commandNamed } from '../../kv/commands/all-commands.js';
import { keysOf } from '../../kv/execution/command.js';
import { KeyRun } from '../../kv/key-run.js';
import { NEWEST_LEVEL } from '../../kv/level.js';
import type { Reply } from '../../kv/replies/reply.js';
import { ScriptHome } from '../../kv/scripts/script-home.js';
import type { BatchId, CommandArguments, Engine, LeaderHint, Outcome, ReadConsistency } from '../engine.js';
import { KeyLocks } from '../key-locks.js';
import { type Failure, failureReply, refusal } from '../outcome-replies.js';
import { EtcdClient } from './etcd-client.js';
import { EtcdFailure, failureOf } from './etcd-failure.js';
import { KeyRange } from './key-range.js';
import { Keyspace, type ReadPoint } from './keyspace.js';
import { LoadRunCompare } from './load-run-compare.js';
import { type MemberState, MemberWatch } from './member-watch.js';
import { versionToWatch } from './missing-keys.js';
import { DEFAULT_PREFIX, ETCD_DEFAULTS, type EtcdOptions } from './options.js';
import { halvesOf, type PlannedStep, stepsOf } from './plan.js';
import { KeyFetcher } from './stored-key.js';
import { isAboutAllKeys, refusalOfCommand } from './supported-commands.js';

export class EtcdEngine implements Engine {
  readonly #client: EtcdClient;
  readonly #range: KeyRange;
  readonly #timeoutMs: number;
  readonly #maxOperations: number;
  readonly #readLimits: EtcdOptions['readLimits'];
  readonly #fetcher: KeyFetcher;
  /** Scripts are not stored in etcd. Another gateway, or this one after a restart, replies NOSCRIPT, and the client sends the script again. */
  readonly #scripts = new ScriptHome();
  readonly #transactions: LoadRunCompare;
  readonly #keyspace: Keyspace;
  readonly #turns = new KeyLocks();
  readonly #members: MemberWatch;
  #listener: (outcome: Outcome) => void = () => undefined;
  #gateway: LeaderHint | null = null;

  constructor(options: EtcdOptions) {
    const limits = { ...ETCD_DEFAULTS, ...options };
    this.#timeoutMs = limits.timeoutMs;
    this.#maxOperations = limits.maxOperations;
    this.#readLimits = options.readLimits;
    this.#client = new EtcdClient(options);
    this.#range = new KeyRange(options.prefix ?? DEFAULT_PREFIX, options.username !== undefined);
    this.#fetcher = new KeyFetcher(this.#client, this.#range, limits.maxOperations);
    this.#transactions = new LoadRunCompare(this.#client, this.#range, this.#fetcher, limits, this.#scripts);
    this.#keyspace = new Keyspace(this.#client, this.#range);
    this.#members = new MemberWatch(this.#client, options.endpoints, this.#range.beginningWith(''));
  }

  /** Queries the state of all members, and repeats this regularly. */
  start(): Promise<void> {
    return this.#members.start();
  }

  /** Whether a member knew a leader at the last query. */
  get isLed(): boolean {
    return this.#members.hasLeader;
  }

  /** Waits until a member knows a leader. Call `start` first. @throws EtcdFailure `never-sent` if this takes longer than `waitMs` */
  async untilLed(waitMs: number): Promise<void> {
    for (const endMs = performance.now() + waitMs; !this.isLed; ) {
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
      const held = keys.filter(key => this.#range.canHold(key));
      const fetched = await this.#fetcher.fetch(held, 0, false, this.#newest(false).untilMs);
      const nowMs = Date.now();
      return keys.map(key => versionToWatch(fetched, key, nowMs));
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
    return Date.now();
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
    const replies: Reply[] = [];
    const steps = stepsOf(recordsOf(data), limits);
    for (let step = steps.shift(); step !== undefined; step = steps.shift()) {
      try {
        replies.push(...(await this.#execute(data, step)));
      } catch (error) {
        const failure = failureOf(error);
        if (concernsOneRecord(failure)) {
          if (step.records.length === 1) replies.push(refusal(failure.refusal, failure.message));
          else steps.unshift(...halvesOf(step));
          continue;
        }
        const failed = outcomeOf(failure);
        // If the whole batch has the same outcome, return one outcome for it.
        if (replies.length === 0 && (steps.length === 0 || failed.kind === 'refused')) return failed;
        replies.push(...step.records.map(() => failureReply(failed)));
        // The client expects the later commands to run after the failed one, so they are not executed.
        replies.push(...steps.flatMap(({ records }) => records.map(() => NOT_REACHED)));
        break;
      }
    }
    return doneWith(replies);
  }

  async #execute(data: Uint8Array, step: PlannedStep): Promise<readonly Reply[]> {
    switch (step.kind) {
      case 'refused':
        return [refusal('not-offered', step.why)];
      case 'keyspace':
        return [await this.#keyspace.execute(step.name, step.args, this.#newest(false))];
      case 'transaction':
        return this.#turns.take(step.keys, () => this.#transactions.run(data, step.records));
    }
  }

  async #read(commands: readonly CommandArguments[], serializable: boolean): Promise<EngineOutcome> {
    try {
      return doneWith(await this.#readAll(commands, this.#newest(serializable)));
    } catch (error) {
      // A failed read is always refused with certainty, because it changes nothing.
      const { message, refusal: code } = failureOf(error);
      return { kind: 'refused', code, message };
    }
  }

  async #readAll(commands: readonly CommandArguments[], moment: ReadPoint): Promise<readonly Reply[]> {
    const asked = commands.map(([name = '', ...args]) => ({ name, command: commandNamed(name), args }));
    const keys = new Set<string>();
    for (const { command, args } of asked) {
      if (command !== undefined) for (const key of keysOf(command, args)) keys.add(key);
    }
    const held = [...keys].filter(key => this.#range.canHold(key));
    const fetched = await this.#fetcher.fetch(held, 0, moment.serializable, moment.untilMs);
    const run = new KeyRun([...fetched.keys.values()], {
      nowMs: Date.now(),
      lastVersion: fetched.revision,
      seed: Math.floor(Math.random() * 2 ** 31),
      scripts: this.#scripts,
      readLimits: this.#readLimits,
    });
    // A serializable read uses the state of one member. A later request may not find the same revision, so it does not ask for that revision.
    const same = moment.serializable ? moment : { ...moment, revision: fetched.revision };
    const replies: Reply[] = [];
    for (const { name, command, args } of asked) {
      const why = command === undefined ? null : refusalOfCommand({ command, args });
      if (why !== null) replies.push(refusal('not-offered', why));
      else if (!isAboutAllKeys({ command, args })) replies.push(run.read([name, ...args]));
      else replies.push(await this.#keyspace.execute(name.toLowerCase(), args, same));
    }
    return replies;
  }

  #newest(serializable: boolean): ReadPoint {
    return { revision: 0, serializable, untilMs: performance.now() + this.#timeoutMs };
  }
}

/** Interval of the checks while waiting for a leader. */
const POLL_MS = 50;

type EngineOutcome = Failure | Omit<Extract<Outcome, { readonly kind: 'done' }>, 'id'>;

const NOT_REACHED = refusal('no-quorum', 'not executed: what came before it failed');

const doneWith = (replies: readonly Reply[]): EngineOutcome => ({ kind: 'done', replies, index: 0, term: 0 });

function outcomeOf({ code, message, refusal: refusalCode }: EtcdFailure): Failure {
  return code === 'unknown' ? { kind: 'unknown', message } : { kind: 'refused', code: refusalCode, message };
}

/** Returns whether the failure concerns only one record, so that others in the same transaction may still be executed. */
function concernsOneRecord({ code, refusal: refusalCode }: EtcdFailure): boolean {
  return code === 'refused' && (refusalCode === 'too-large' || refusalCode === 'not-offered');
}
