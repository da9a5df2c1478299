/**
 * Resends the messages that clients wait for. Usually a later message repairs a loss, but a client that waits for its reply causes no later
 * message. So four timers watch for replies that take longer than the measured round trip:
 *
 * | waits | for | resends |
 * |---|---|---|
 * | the leader | the commit of its entries | the entries |
 * | a follower | its forwarded writes to be applied | small writes, and a `ProposeQuery` for each larger one |
 * | any node | the read index of its reads, and then the commit up to that index | the request for the read index, or an empty Propose |
 * | a candidate | votes | the requests that have no reply |
 *
 * The leader appends a forwarded write only once. It answers a further copy, or an empty Propose, with the entries and the commit index that
 * the follower may have missed (`Proposer.arrive`).
 *
 * Copies of entries and of writes cost a `ResendBudget`. All other resends are small. A follower without a budget still resends its oldest
 * small write, but with doubling pauses.
 *
 * @module
 */
import { PROPOSE_QUERY_LEVEL } from '../../kv/level.ts';
import type { Raft } from '../../raft/raft.ts';
import { NONE, type RaftId } from '../../raft/types/ids.ts';
import { queryStamp } from '../clock/query-stamps.ts';
import type { ResolvedOptions } from '../driver-options.ts';
import { type Environment, keysMsOf, pacedMsOf } from '../environment.ts';
import type { Outbox } from '../messages/outbox.ts';
import type { ReadService } from '../reads/read-service.ts';
import type { ClockReading } from '../wire/messages.ts';
import type { Proposals } from '../writes/proposals.ts';
import type { Proposer } from '../writes/proposer.ts';
import { LossProbes } from './loss-probes.ts';
import { ResendTimer } from './resend-timer.ts';
import { VoteTimer } from './vote-timer.ts';

/** The leader resends early, because a late commit also ends thrifty replication. */
const COMMIT_TIMEOUTS = { firstMs: 10, minMs: 2 };
/** A busy node wakes up for a tick about this often anyway. Shorter timers would cost processor time although no message is lost. */
const REQUEST_TIMEOUTS = { firstMs: 50, minMs: 10 };
/** Longest timeout, in election timeouts. By default a request ends after six. */
const MAX_ELECTION_TIMEOUTS = 4;
/** Number of probes that a follower sends with a resend while it knows of no loss. One lost probe alone proves nothing. */
const FOLLOWER_PROBES = 3;

export interface ResenderParts {
  readonly raft: Raft;
  readonly machine: { readonly level: number };
  readonly clock: { readonly tick: number };
  readonly environment: Pick<Environment, 'monotonicMs' | 'keysMs' | 'pacedMs' | 'addedTravelMs'>;
  readonly outbox: Outbox;
  readonly proposer: Proposer;
  readonly proposals: Proposals;
  readonly reads: ReadService;
  readonly options: Pick<ResolvedOptions, 'electionTicks' | 'tickMs' | 'epoch'>;
}

export class Resender {
  readonly #probes = new LossProbes();
  readonly #parts: ResenderParts;
  readonly #commits: ResendTimer;
  readonly #writes: ResendTimer;
  readonly #reads: ResendTimer;
  readonly #votes: VoteTimer;
  #leader: RaftId = NONE;
  #term = 0;
  #resends = 0;

  constructor(parts: ResenderParts) {
    this.#parts = parts;
    const usualMaxMs = parts.options.electionTicks * parts.options.tickMs;
    const maxMs = MAX_ELECTION_TIMEOUTS * usualMaxMs;
    this.#votes = new VoteTimer(maxMs);
    this.#commits = new ResendTimer({ usualMaxMs, maxMs, ...COMMIT_TIMEOUTS });
    this.#writes = new ResendTimer({ usualMaxMs, maxMs, ...REQUEST_TIMEOUTS });
    this.#reads = new ResendTimer({ usualMaxMs, maxMs, ...REQUEST_TIMEOUTS });
  }

  /** Time (`Environment.pacedMs`) of the next resend. Infinite if nothing waits. */
  get dueMs(): number {
    return Math.min(this.#commits.dueMs, this.#writes.dueMs, this.#reads.dueMs, this.#votes.dueMs);
  }

  /** Call this at the end of each turn. The core's messages leave with the next turn. */
  resendIfDue(): void {
    const { raft, proposer, proposals, reads } = this.#parts;
    this.#noticeLeader();
    if (raft.leader === NONE) {
      this.#resendVoteRequestsIfDue();
      return;
    }
    const isLeader = raft.role === 'leader';
    const writeTimer = isLeader ? this.#commits : this.#writes;
    const written = isLeader ? { sent: raft.lastIndex, answered: raft.commitIndex } : proposals.exchange;
    const read = reads.exchange;
    // Reading the clock takes longer than all the rest, and most turns of most nodes need no timer.
    if (writeTimer.isIdle(written) && this.#reads.isIdle(read)) return;
    this.#allowForTravel();
    const nowMs = this.#nowMs();
    const { isLossy } = this.#probes;
    const isWriteLate = writeTimer.isDue(nowMs, written, isLossy);
    const areEntriesLate = isWriteLate && isLeader;
    const areWritesLate = isWriteLate && !isLeader;
    const areReadsLate = this.#reads.isDue(nowMs, read, isLossy);
    if (areEntriesLate) raft.resend();
    if (areReadsLate) reads.resend();
    if (areWritesLate) this.#resendWrites(isLossy);
    else if (areReadsLate && !isLeader && reads.awaitsCommit) proposer.askForCommit();
    if (isWriteLate || areReadsLate) this.#probe();
  }

  #resendWrites(isLossy: boolean): void {
    const { raft, machine, clock, proposer, proposals, outbox, options } = this.#parts;
    const { id: from, leader: to } = raft;
    const canAsk = machine.level >= PROPOSE_QUERY_LEVEL;
    if (canAsk)
      for (const copy of proposals.toAskAbout(to, isLossy))
        outbox.add({ type: 'ProposeQuery', from, to, term: 0, epoch: options.epoch, ...copy });
    else proposals.assumeLoss(to, clock.tick);
    // Without queries, only a copy repairs a loss soon.
    proposer.resendForwarded(this.#writes.hasBackedOff(isLossy), isLossy || !canAsk);
  }

  /** Takes the reply to a clock query, which may have been a probe. */
  answered(reading: ClockReading): void {
    const probes = this.#probes;
    const wasLossy = probes.isLossy;
    if (probes.answered(reading, keysMsOf(this.#parts.environment))) this.#lossProven(reading.from);
    if (!probes.isLossy) return;
    for (const timer of [this.#commits, this.#writes, this.#reads]) {
      // A commit takes one round trip. A follower's request takes a second one, to the leader and back.
      const estimateMs = (timer === this.#commits ? 1 : 2) * probes.roundTripMs;
      timer.probed(estimateMs);
      if (!wasLossy) timer.lossFound(this.#nowMs(), estimateMs);
    }
  }

  #lossProven(peer: RaftId): void {
    const { raft, proposals } = this.#parts;
    this.#votes.lossFound(this.#nowMs());
    if (peer === raft.leader) proposals.lossProven();
    else raft.lossProven(peer);
  }

  #resendVoteRequestsIfDue(): void {
    const { raft, environment } = this.#parts;
    if (raft.role === 'follower') {
      this.#votes.stop();
      return;
    }
    const roundTripMs = this.#probes.roundTripMs + 2 * (environment.addedTravelMs?.() ?? 0);
    if (!this.#votes.isDue(this.#nowMs(), raft.campaigns, roundTripMs)) return;
    raft.resendVoteRequests();
    this.#probe();
  }

  /** In slow motion, a commit waits for two slow messages, and a follower's request for four. */
  #allowForTravel(): void {
    const travelMs = this.#parts.environment.addedTravelMs?.() ?? 0;
    this.#commits.addedMs = 2 * travelMs;
    this.#writes.addedMs = 4 * travelMs;
    this.#reads.addedMs = 4 * travelMs;
  }

  #noticeLeader(): void {
    const { leader, term } = this.#parts.raft;
    if (leader === this.#leader && term === this.#term) return;
    this.#leader = leader;
    this.#term = term;
    for (const timer of [this.#commits, this.#writes, this.#reads]) timer.reset();
    this.#votes.stop();
  }

  #probe(): void {
    const { raft, environment, outbox, options } = this.#parts;
    const { id: from, term } = raft;
    const count = this.#probes.isLossy || raft.role !== 'follower' ? 1 : FOLLOWER_PROBES;
    for (const to of this.#peersToProbe()) {
      for (const probeMs of this.#probes.start(to, count, keysMsOf(environment))) {
        const askedMs = queryStamp(options.epoch, probeMs);
        outbox.add({ type: 'ClockQuery', from, to, term, askedMs, logTimeMs: 0, unixMs: 0 });
      }
    }
    this.#probes.countResend();
    this.#resends += 1;
  }

  /** A follower probes the leader. Any other node probes all voters until it finds a loss, and then one after the other. */
  #peersToProbe(): readonly RaftId[] {
    const { raft } = this.#parts;
    if (raft.role === 'follower') return [raft.leader];
    const others = raft.configuration.voters.filter(id => id !== raft.id);
    if (!this.#probes.isLossy) return others;
    const next = this.#resends % others.length;
    return others.slice(next, next + 1);
  }

  #nowMs(): number {
    return pacedMsOf(this.#parts.environment);
  }
}
