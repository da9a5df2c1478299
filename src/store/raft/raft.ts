/**
 * One node of a Raft group. The caller passes in ticks and messages and takes out `Ready`s. The class has no clock, no I/O and no randomness
 * of its own, so the same calls always have the same results.
 *
 * @module
 */

import { chooseFlow } from './choose-flow.ts';
import { type CommittedEntry, learnCommit } from './commit-hint.ts';
import { awaitCommit, notifiesCommitOnTick } from './commit-notice.ts';
import { type RaftConfig, resolveConfig } from './config.ts';
import { endElectionTimeout, sendVoteRequests } from './election.ts';
import type { SendWindow } from './flow/send-window.ts';
import { tickElection } from './follower.ts';
import { tickLeader } from './leader.ts';
import { RaftLog } from './log/log.ts';
import type { LogReader } from './log/log-reader.ts';
import { applyConfChange, restoreConfiguration } from './membership.ts';
import { ReadyBuilder } from './ready-builder.ts';
import { broadcastCommitted } from './replication.ts';
import { becomeFollower } from './roles.ts';
import { RaftState } from './state.ts';
import { type RaftStatus, statusOf } from './status.ts';
import { checkOrigin, stepMessage } from './step.ts';
import {
  type ConfChange,
  type ConfChangeOperation,
  encodeConfChange,
  encodeSimpleConfChange,
} from './types/conf-change.ts';
import type { DecisionListener } from './types/decision.ts';
import { RaftError } from './types/errors.ts';
import { NONE, type RaftId } from './types/ids.ts';
import type { AppendEntries, Message } from './types/message.ts';
import type { Ready, Role } from './types/ready.ts';
import type { ConfState } from './types/snapshot.ts';

export class Raft {
  readonly #state: RaftState;
  readonly #readies: ReadyBuilder;

  /**
   * Restores the state from storage.
   * @throws RaftError `invalid-config`
   */
  constructor(config: RaftConfig, reader: LogReader) {
    const resolved = resolveConfig(config);
    const log = new RaftLog(reader, {
      maxApplyingBytes: resolved.maxCommittedBytesPerReady,
      applyUnstable: !resolved.asyncStorageWrites,
    });
    const state = new RaftState(resolved, log, chooseFlow);
    const { hardState, confState } = reader.initialState();
    restoreConfiguration(state, confState);
    if (hardState !== null) {
      log.commitTo(hardState.commit);
      state.term = hardState.term;
      state.vote = hardState.vote;
    }
    log.commitSupersededChanges();
    if (resolved.applied > 0) log.appliedTo(resolved.applied, 0);
    becomeFollower(state, state.term, NONE);
    this.#state = state;
    this.#readies = new ReadyBuilder(state);
  }

  /** Checks the invariants of the log and of the followers' progress. @throws RaftError `invariant-violated` */
  verify(): void {
    this.#state.verify();
  }

  /** Only for the simulator's judge and mutants. */
  inspect(): RaftState {
    return this.#state;
  }

  get id(): RaftId {
    return this.#state.id;
  }

  get role(): Role {
    return this.#state.role;
  }

  get term(): number {
    return this.#state.term;
  }

  /** Leader of the current term, or `NONE` if unknown. */
  get leader(): RaftId {
    return this.#state.leader;
  }

  /** The voters whose votes or pre-votes count in the current round. Empty unless this node campaigns. */
  get votes(): readonly RaftId[] {
    return this.#state.tracker.grantedVotes;
  }

  /** Whether this leader drops all proposals, because it transfers its leadership. */
  get isTransferring(): boolean {
    return this.#state.transferee !== NONE;
  }

  /** Whether this leader has told another node to campaign at once. The message may arrive late, so no lease holds for the rest of the term. */
  get hasGivenUpLease(): boolean {
    return this.#state.leaseGivenUp;
  }

  get commitIndex(): number {
    return this.#state.log.committed;
  }

  get appliedIndex(): number {
    return this.#state.log.applied;
  }

  get firstIndex(): number {
    return this.#state.log.firstIndex;
  }

  get lastTerm(): number {
    return this.#state.log.lastTerm;
  }

  get lastIndex(): number {
    return this.#state.log.lastIndex;
  }

  /** Term of an entry, also of one that is not stored yet. Undefined if the log does not contain the entry. */
  termAt(index: number): number | undefined {
    return this.#state.log.term(index);
  }

  get configuration(): ConfState {
    return this.#state.tracker.configuration;
  }

  /** Number of ticks until the next tick that may have an effect: a heartbeat, a quorum check or an election. At least 1. */
  get ticksUntilDue(): number {
    const { role, config, heartbeatElapsed, electionElapsed, electionTimeout, flow, now } = this.#state;
    if (role !== 'leader') return Math.max(1, electionTimeout - electionElapsed);
    const due = Math.min(config.heartbeatTicks - heartbeatElapsed, config.electionTicks - electionElapsed);
    const owesSomething = notifiesCommitOnTick(this.#state) || flow.awaitsBatchTick;
    const untilBatch = owesSomething ? config.batchTicks - (now % config.batchTicks) : due;
    return Math.max(1, Math.min(due, untilBatch));
  }

  /**
   * Returns whether the end of this node's running fsync can let the cluster make progress. That is false for a leader that has stored all
   * committed entries, if no other voter has acknowledged a later one. Its own copy of a new entry is then no majority.
   */
  get countsOnOwnDisk(): boolean {
    const { role, log, tracker, id } = this.#state;
    if (role !== 'leader' || tracker.voters.length === 1) return true;
    if (this.storedIndex < log.committed) return true;
    return tracker.members.some(member => member.id !== id && member.match > log.committed);
  }

  /** Leader: index up to which its own log is durable. */
  get storedIndex(): number {
    const { tracker, id } = this.#state;
    return tracker.get(id)?.match ?? 0;
  }

  /** Leader: the other voters that have replied since the last quorum check, or that have all committed entries. */
  get activeFollowers(): readonly RaftId[] {
    const { tracker, log, id } = this.#state;
    return tracker.members
      .filter(member => member.id !== id && !member.isLearner)
      .filter(({ recentActive, match }) => recentActive || match >= log.committed)
      .map(member => member.id);
  }

  /** Leader: moves the limits on the entries in flight to `id` towards `scale` times the configured ones. */
  scaleWindow(id: RaftId, scale: number): void {
    this.#state.tracker.get(id)?.inflights.scaleTowards(scale);
  }

  /** Leader: the window for the chunks to `id`. Null unless the core waits for a snapshot to reach that member. */
  windowOfSnapshot(id: RaftId): SendWindow | null {
    const progress = this.#state.tracker.get(id);
    return progress?.state === 'snapshot' ? this.#state.flow.windowOf(progress) : null;
  }

  /** Leader: the members that catch up need the log after this index. Infinite if the log can serve none of them. */
  get neededAfter(): number {
    const { tracker, log, flow } = this.#state;
    const served = tracker.members.filter(
      ({ next, pendingSnapshot }) => Math.max(next, pendingSnapshot + 1) >= log.firstIndex,
    );
    return Math.min(...served.flatMap(member => flow.heldIndex(member) ?? []));
  }

  /** Leader: sends all entries to all members at once, until the next quorum check. */
  endThrift(): void {
    this.#state.flow.endDeferral();
  }

  /** Advances the time by one tick. */
  tick(): void {
    this.#state.now += 1;
    if (this.#state.role === 'leader') tickLeader(this.#state);
    else tickElection(this.#state);
  }

  /**
   * Handles a quiet heartbeat, which reports that the leader of `term` is alive.
   * @returns false if this node does not follow that leader; the full heartbeat must then be delivered
   */
  onLeaderContact(leader: RaftId, term: number): boolean {
    const state = this.#state;
    if (state.role !== 'follower' || state.leader !== leader || state.term !== term) return false;
    state.electionElapsed = 0;
    state.renewPromise(leader);
    return true;
  }

  /**
   * Handles a message from a peer, or a response from the node's own storage.
   * @throws RaftError `local-message`, `peer-not-found`, `proposal-dropped`
   */
  step(message: Message): void {
    checkOrigin(this.#state, message);
    stepMessage(this.#state, message);
  }

  /**
   * Appends `data` as one entry on this node if it leads, otherwise forwards it to the leader. A forwarded proposal can get lost.
   * @throws RaftError `proposal-dropped`
   */
  propose(data: Uint8Array): void {
    this.#propose('normal', data);
  }

  /** @throws RaftError `proposal-dropped` */
  proposeConfChange(change: ConfChange): void {
    this.#propose('conf-change-v2', encodeConfChange(change));
  }

  /** Proposes a change of one member in the older entry format. @throws RaftError `proposal-dropped` */
  proposeSimpleConfChange(operation: ConfChangeOperation): void {
    this.#propose('conf-change', encodeSimpleConfChange(operation));
  }

  #propose(type: 'normal' | 'conf-change' | 'conf-change-v2', data: Uint8Array): void {
    const { id } = this.#state;
    const entries = [{ index: 0, term: 0, type, data }];
    stepMessage(this.#state, { type: 'Propose', from: id, to: id, term: 0, entries });
  }

  /** While false, this node starts an election only if its longer log keeps all others from winning. It still votes. */
  set mayCampaign(isAllowed: boolean) {
    this.#state.mayCampaign = isAllowed;
  }

  /** Reports how long the last fsync has taken. A wrong value can only delay an election, by at most four timeouts. */
  set syncTicks(ticks: number) {
    this.#state.syncTicks = ticks;
  }

  /** Sets the receiver of this node's decisions and their reasons. */
  set listener(listener: DecisionListener) {
    this.#state.listener = listener;
  }

  /** Starts an election as if the election timer had expired. */
  campaign(): void {
    endElectionTimeout(this.#state);
  }

  /**
   * Requests an index for a linearizable read. A later Ready contains a `ReadState` with this context. It never comes if there is no leader,
   * leadership is lost, a message is lost or too many reads wait. The caller may then repeat the request. It must never use the same
   * context for a read that began later.
   */
  readIndex(context: string): void {
    const { id } = this.#state;
    stepMessage(this.#state, { type: 'ReadIndex', from: id, to: id, term: 0, context });
  }

  /** Asks the leader to transfer leadership to `to`. The attempt lasts for at most two election timeouts, and the leader rejects proposals meanwhile. */
  transferLeadership(to: RaftId): void {
    stepMessage(this.#state, { type: 'TransferLeader', from: to, to: this.#state.id, term: 0 });
  }

  /** Makes a follower forget its leader, so that it may vote for other candidates at once. */
  forgetLeader(): void {
    const { id } = this.#state;
    stepMessage(this.#state, { type: 'ForgetLeader', from: id, to: id, term: 0 });
  }

  /** Leader: records that `id` waits for the commit of `index`, by default the last entry, and must get the commit index at once (`lazyCommitNotice`). */
  awaitsCommit(id: RaftId, index?: number): void {
    if (this.#state.role === 'leader') awaitCommit(this.#state, id, index);
  }

  /**
   * Leader: sends unacknowledged entries again, if its flow does so. The caller uses this when a commit takes so long that messages were probably
   * lost.
   */
  resend(): void {
    if (this.#state.role === 'leader') this.#state.flow.resend();
  }

  /** Leader: refills the `ResendBudget` of a member, because the caller has proof that its link loses messages. */
  lossProven(id: RaftId): void {
    const progress = this.#state.tracker.get(id);
    if (progress !== undefined) this.#state.flow.lossProven(progress);
  }

  /** Number of pre-votes and elections that this node has started. */
  get campaigns(): number {
    return this.#state.campaigns;
  }

  /** Candidate or pre-candidate: asks the voters again that have not replied. */
  resendVoteRequests(): void {
    sendVoteRequests(this.#state);
  }

  /** Leader: sends a member its unacknowledged entries and the commit index again, because the member reports that it still waits for them. */
  resendTo(id: RaftId): void {
    if (this.#state.role !== 'leader') return;
    const progress = this.#state.tracker.get(id);
    if (progress !== undefined && id !== this.id) this.#state.flow.resendTo(progress);
    awaitCommit(this.#state, id);
  }

  /**
   * Leader: returns the messages that let every member apply all committed entries. The caller sends them at once. It uses this while an
   * entry keeps it from calling `ready` for a long time.
   */
  takeCatchUp(): readonly AppendEntries[] {
    const state = this.#state;
    if (state.role !== 'leader') return [];
    broadcastCommitted(state);
    const appends: AppendEntries[] = [];
    for (const message of state.takeOutbox()) {
      if (message.type === 'AppendEntries') appends.push(message);
      else state.send(message);
    }
    return appends;
  }

  /** Commits the log up to an entry that a peer knows to be committed, if the log has that entry. */
  learnCommit(entry: CommittedEntry): void {
    learnCommit(this.#state, entry);
  }

  /** Reports that the last message to `id` was probably lost. */
  reportUnreachable(id: RaftId): void {
    stepMessage(this.#state, { type: 'Unreachable', from: id, to: this.#state.id, term: 0 });
  }

  /** Reports whether the snapshot to `id` was sent. Without this report, replication to `id` would never continue. */
  reportSnapshot(id: RaftId, ok: boolean): void {
    const to = this.#state.id;
    stepMessage(this.#state, { type: 'SnapshotStatus', from: id, to, term: 0, reject: !ok });
  }

  /** Returns whether the next Ready contains anything. Takes constant time. */
  hasReady(): boolean {
    return this.#readies.hasReady;
  }

  /** Takes all pending work. The caller must execute it, in order. */
  ready(): Ready {
    return this.#readies.take();
  }

  /** Synchronous mode: reports that the work of the last Ready is stored, sent and applied. */
  advance(): void {
    for (const message of this.#readies.takeOnAdvance()) {
      try {
        stepMessage(this.#state, message);
      } catch (error) {
        // A dropped proposal does not mean that the storage work failed.
        if (!(error instanceof RaftError) || error.code !== 'proposal-dropped') throw error;
      }
    }
  }

  /**
   * Applies a committed membership change. Call this for each such entry, in log order, before the apply response.
   * @param index index of the entry. The change is skipped if a snapshot that arrived in the meantime already contains it. Without `index`,
   *   the change is never skipped.
   * @returns the new membership, to be stored with snapshots
   * @throws RaftError `invalid-conf-change`
   */
  applyConfChange(change: ConfChange, index: number = Number.POSITIVE_INFINITY): ConfState {
    if (index < this.#state.log.firstIndex) return this.configuration;
    return applyConfChange(this.#state, change);
  }

  status(): RaftStatus {
    return statusOf(this.#state);
  }

  /** Replaces the random election timeout (in ticks) until the next one is drawn. For tests and simulations. */
  overrideElectionTimeout(ticks: number): void {
    this.#state.electionTimeout = ticks;
  }
}
