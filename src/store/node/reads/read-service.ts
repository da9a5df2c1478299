/**
 * Executes reads. Depending on the consistency, it requests a read index from the leader, uses the lease, or replies at once with data that
 * may be stale.
 *
 * @module
 */

import type { PausingReply } from '../../kv/execution/command.js';
import { isReply } from '../../kv/execution/steps.js';
import { KvError } from '../../kv/kv-error.js';
import { error, type Reply } from '../../kv/replies/reply.js';
import type { StateMachine } from '../../kv/state-machine.js';
import type { Raft } from '../../raft/raft.js';
import { NONE } from '../../raft/types/ids.js';
import { type LogClock, QUERY_LEVEL } from '../clock/log-clock.js';
import { COMMON_VOTE_DELAY_MS, type ResolvedOptions } from '../driver-options.js';
import type { Host } from '../host.js';
import { DIFFERS, type Phases } from '../phase.js';
import type { Exchange } from '../requests/exchange.js';
import {
  type CommandArguments,
  type Outcome,
  type ReadConsistency,
  type RefusalCode,
  refused,
} from '../requests/outcome.js';
import type { Proposals } from '../writes/proposals.js';
import type { Proposer } from '../writes/proposer.js';
import { LongReads } from './long-reads.js';
import { type PendingRead, type ReadProgress, Reads } from './reads.js';

const CLOCK_DRIFT_FACTOR = 0.8;
/** Id of the read with which a node learns that it has caught up after its start. It has no client and no deadline. */
const LOADING_READ = -1;
/** Commands whose reply can contain a remaining time or an idle time. */
const SHOWS_TIME = /^(?:h?p?ttl|xpending|xinfo|(?:eval|evalsha|fcall)(?:_ro)?)$/i;

const showsTime = ({ commands }: PendingRead): boolean =>
  commands.some(([name = '']) => SHOWS_TIME.test(name));

/**
 * Leader lease (dissertation 6.4.1): for some time after a quorum has replied, no other node can have been elected.
 *
 * The lease starts *before* the confirmed round of messages began, on the leader's monotonic clock. It is shorter than the time in which
 * voters reject candidates, so that clocks may drift.
 */
export class Lease {
  readonly #durationMs: number;
  #term = 0;
  #untilMs = Number.NEGATIVE_INFINITY;

  /**
   * The lease is two ticks shorter. A follower may receive a heartbeat just before its next tick, and a follower whose tick was late takes
   * the following one at once.
   * @param voteDelayMs the shortest time for which any other node rejects candidates, if its config may differ
   */
  constructor(electionTicks: number, tickMs: number, voteDelayMs = Number.POSITIVE_INFINITY) {
    this.#durationMs = Math.min((electionTicks - 2) * tickMs, voteDelayMs) * CLOCK_DRIFT_FACTOR;
  }

  /** Records that a quorum has confirmed the leader of `term` in a round that began at `startedMs`. */
  confirmed(term: number, startedMs: number): void {
    const untilMs = startedMs + this.#durationMs;
    this.#untilMs = term === this.#term ? Math.max(this.#untilMs, untilMs) : untilMs;
    this.#term = term;
  }

  holds(term: number, nowMs: number): boolean {
    return term === this.#term && nowMs < this.#untilMs;
  }
}

export interface ReadParts {
  readonly phases: Phases;
  readonly raft: Raft;
  readonly machine: StateMachine;
  readonly host: Host;
  readonly logClock: LogClock;
  readonly proposer: Proposer;
  readonly proposals: Pick<Proposals, 'has'>;
  readonly options: ResolvedOptions;
  readonly finish: (outcome: Outcome) => void;
}

export class ReadService {
  readonly #parts: ReadParts;
  readonly #reads: Reads;
  readonly #lease: Lease;
  readonly #long = new LongReads();
  /** Reads that were added since the last turn. */
  readonly #added: PendingRead[] = [];
  /** Reads that need no other node. The next turn executes them. */
  #immediate: PendingRead[] = [];
  /** Confirmed reads whose predecessor has no outcome yet. The timeout of that batch limits their wait. */
  #behindWrites: PendingRead[] = [];
  /** Sequence number of the newest batch that earlier reads must not see. 0 if no such read waits. */
  #barrier = 0;
  /** Whether the limit of requests in flight was reached at the last `ask`. A reply later in that turn may have made room. */
  #wasWindowFull = false;
  /** Number of executed commands. */
  served = 0;

  constructor(parts: ReadParts) {
    this.#parts = parts;
    const { raftId, epoch, electionTicks, tickMs, mixedConfigs, limits } = parts.options;
    this.#lease = new Lease(electionTicks, tickMs, mixedConfigs ? COMMON_VOTE_DELAY_MS : undefined);
    this.#reads = new Reads({ contextsInFlight: limits.readContextsInFlight }, `${raftId}.${epoch}.`);
    if (!parts.phases.isLoaded)
      this.#reads.add({
        id: LOADING_READ,
        commands: [],
        database: 0,
        lastSequence: Number.POSITIVE_INFINITY,
        predecessor: 0,
        deadlineTick: Number.POSITIVE_INFINITY,
      });
  }

  get waiting(): number {
    return this.#reads.count + this.#behindWrites.length + this.#immediate.length + this.#long.count;
  }

  /** Whether the next turn has work to do. */
  get hasWork(): boolean {
    return this.#long.count > 0 || (this.#wasWindowFull && this.#reads.needsContext);
  }

  get exchange(): Exchange {
    return this.#reads.exchange;
  }

  /** Whether a read has its read index, but this node does not know yet that the index is committed. */
  get awaitsCommit(): boolean {
    return this.#reads.needsMoreThan(this.#parts.raft.commitIndex);
  }

  add(
    { id, commands, database, lastSequence, predecessor }: Omit<PendingRead, 'deadlineTick'>,
    consistency: ReadConsistency,
    nowTick: number,
  ): void {
    const deadlineTick = nowTick + this.#parts.options.limits.readTimeoutTicks;
    const read = { id, commands, database, lastSequence, predecessor, deadlineTick };
    this.#added.push(read);
    if (consistency === 'stale') this.#immediate.push(read);
    else if (consistency === 'lease' && this.#hasLease()) {
      this.#parts.proposer.passDeadlines();
      this.#reads.addConfirmed(read, this.#parts.raft.readPoint);
    } else this.#reads.add(read);
  }

  /** Call this before a turn counts its ticks, which have passed before the newest reads arrived. */
  beginTurn(ticks: number): void {
    for (let read = this.#added.pop(); read !== undefined; read = this.#added.pop())
      read.deadlineTick += ticks;
  }

  /** Requests a read index for the waiting reads, if there is a leader. */
  ask(): void {
    const { raft, host, proposer, logClock } = this.#parts;
    this.#wasWindowFull = this.#reads.isWindowFull;
    if (raft.leader === NONE || (raft.role === 'leader' && !logClock.isKnown)) return;
    proposer.passDeadlines();
    if (!this.#reads.needsContext) return;
    if (this.#lacksTime()) logClock.leaderTime.ask();
    else raft.readIndex(this.#reads.startContext(host.monotonicMs()));
  }

  /** Returns whether a waiting read would have to trust this node's own clock. */
  #lacksTime(): boolean {
    const { isKnown, leaderTime } = this.#parts.logClock;
    return !isKnown && !leaderTime.isFresh && this.#reads.unsent.some(read => this.#needsLeaderTime(read));
  }

  /** A leader of the first release never answers a clock query. A node knows the format level only after it has loaded its log. */
  #needsLeaderTime(read: PendingRead): boolean {
    const { phases, machine } = this.#parts;
    return showsTime(read) && (!phases.isLoaded || machine.level >= QUERY_LEVEL);
  }

  /** Repeats the newest request for a read index, if it has no reply yet. */
  resend(): void {
    const context = this.#reads.unconfirmed;
    if (context !== null) this.#parts.raft.readIndex(context);
  }

  confirmed(context: string, index: number): void {
    const startedMs = this.#reads.confirmed(context, index);
    const { raft } = this.#parts;
    if (startedMs !== null && raft.role === 'leader') this.#lease.confirmed(raft.term, startedMs);
  }

  progressOf(id: number): ReadProgress | null {
    return this.#reads.progressOf(id);
  }

  leaderChanged(): void {
    this.#reads.retryAll();
  }

  /** Executes all reads that the current state allows. */
  run(): void {
    const { machine } = this.#parts;
    const { lastApplied, isWithinEntry, isHalfDone } = machine;
    // Other nodes may already have acknowledged the rest of an unfinished entry, so reads at its index must wait.
    const reached = isWithinEntry ? lastApplied - 1 : lastApplied;
    // A read must not see a part of a transaction.
    if (!isHalfDone) this.#answerInOrder(this.#reads.takeRunnable(reached));
    if (this.waiting === 0) this.#barrier = 0;
    for (const outcome of this.#long.work()) this.#parts.finish(outcome);
    if (isHalfDone || this.#immediate.length === 0) return;
    for (const read of this.#immediate) this.#answer(read, true);
    this.#immediate = [];
  }

  /** Keeps the effects of this node's batch from all reads that have arrived before it. */
  setBarrier(sequence: number): void {
    this.#barrier = sequence;
  }

  get hasBarrier(): boolean {
    return this.#barrier > 0;
  }

  /**
   * Call this before the first record of this node's batch. Executes the earlier reads, even without their read index. The leader appended the
   * batch after they had begun, so the state contains every write that was acknowledged by then.
   */
  runBefore(sequence: number): void {
    this.#answerInOrder(this.#reads.takeBefore(Math.min(sequence, this.#barrier)));
  }

  /** Called when a snapshot has replaced the state. Refuses the reads that must not see this node's batches up to `sequence`. */
  superseded(sequence: number): void {
    const barrier = Math.min(sequence, this.#barrier);
    const tooOld = this.#behindWrites.filter(read => read.lastSequence < barrier);
    this.#behindWrites = this.#behindWrites.filter(read => read.lastSequence >= barrier);
    for (const { id } of [...tooOld, ...this.#reads.takeBefore(barrier)])
      this.#parts.finish(refused(id, 'loading', 'a snapshot has replaced the state that the read needs'));
  }

  extendDeadlines(): void {
    this.#reads.extendDeadlines();
  }

  tick(nowTick: number): void {
    const code = this.#parts.raft.leader === NONE ? 'no-leader' : 'no-quorum';
    const text =
      code === 'no-leader' ? 'there is no leader' : 'no quorum confirmed the leader within the time limit';
    for (const { id } of this.#reads.tick(nowTick)) this.#parts.finish(refused(id, code, text));
  }

  abandon(code: RefusalCode, message: string): void {
    for (const { id } of [
      ...this.#behindWrites.splice(0),
      ...this.#reads.takeAll(),
      ...this.#immediate,
      ...this.#long.takeAll(),
    ]) {
      if (id !== LOADING_READ) this.#parts.finish(refused(id, code, message));
    }
    this.#immediate = [];
  }

  #hasLease(): boolean {
    const { raft, host, options, logClock } = this.#parts;
    const isReady = options.leaseReads && raft.role === 'leader' && logClock.isKnown;
    return isReady && !raft.hasGivenUpLease && this.#lease.holds(raft.term, host.monotonicMs());
  }

  #answerInOrder(runnable: readonly PendingRead[]): void {
    const reads = this.#behindWrites.length === 0 ? runnable : [...this.#behindWrites.splice(0), ...runnable];
    for (const read of reads) {
      if (this.#parts.proposals.has(read.predecessor)) this.#behindWrites.push(read);
      else this.#answer(read);
    }
  }

  /** A read that `runBefore` executes may have no reply from the leader yet. The stamp of the following batch is new enough for that read. */
  #timeOf(read: PendingRead): number {
    const { machine, logClock, raft } = this.#parts;
    const hasTime = logClock.isKnown || logClock.leaderTime.hasAnswer || raft.role === 'leader';
    return hasTime || !this.#needsLeaderTime(read) ? logClock.nowMs : machine.logTimeMs;
  }

  #answer(read: PendingRead, isStale = false): void {
    const { id, commands, database } = read;
    const { machine, logClock, phases } = this.#parts;
    if (!isStale) phases.isLoaded = true;
    if (id === LOADING_READ) return;
    if (!phases.allows('reply')) {
      this.#parts.finish(refused(id, 'differs', DIFFERS));
      return;
    }
    const nowMs = isStale ? logClock.nowMs : this.#timeOf(read);
    const begun = machine.inPipeline(() =>
      commands.map(words => beginOne(machine, words, { nowMs, database, isStale })),
    );
    this.served += commands.length;
    const { lastApplied: index, lastTerm: term } = machine;
    const replies = begun.filter(isReply);
    if (replies.length === begun.length) this.#parts.finish({ kind: 'done', id, replies, index, term });
    else this.#long.add({ id, replies: begun, index, term });
  }
}

interface ReadPoint {
  readonly nowMs: number;
  readonly database: number;
  readonly isStale: boolean;
}

function beginOne(
  machine: StateMachine,
  words: CommandArguments,
  { nowMs, database, isStale }: ReadPoint,
): Reply | PausingReply {
  try {
    return isStale ? machine.beginReadAt(words, nowMs, database) : machine.beginRead(words, nowMs, database);
  } catch (problem) {
    if (problem instanceof KvError && problem.code === 'write-in-read')
      return error(`ERR ${problem.message}`);
    throw problem;
  }
}
