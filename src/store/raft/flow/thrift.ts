/**
 * Thrifty replication. The leader sends new entries at once only to as many voters as form a majority with this node. The other voters are
 * *deferred*: they get the entries with the next batch tick, or when `thriftyBytes` wait for them. A commit needs only the majority. This
 * saves wake-ups, syncs and replies of members whose acknowledgement no commit needs (Moraru et al., "There Is More Consensus in Egalitarian
 * Parliaments", 2013, section 6.2). The leader asks the deferred members to confirm a read only if the others take too long.
 *
 * After each quorum check, the leader takes a *latency sample*: the next entry goes to all followers at once, and the leader defers those that
 * have not acknowledged it when a majority has. The sample compares links and disks together, and needs no clock. Until an entry comes, the
 * replies to a read decide. A sample that takes longer than a batch tick defers nobody, and the next one begins. On such links, a saved
 * message is worth less than a reply that happens to come early.
 *
 * The deferral ends early when the chosen majority may not be enough: a message was lost, a member did not reply, or the membership changes.
 * All members then get all entries at once until the next check.
 *
 * @module
 */
import { majorityOf } from '../tracker/quorum.ts';
import type { RaftId } from '../types/ids.ts';
import type { Leader } from './flow.ts';
import type { Link, Links } from './link.ts';

export type SampleKind = 'entry' | 'read';

/** A message that has left for all followers at once, so that their replies show the fastest ones. */
interface LatencySample {
  readonly kind: SampleKind;
  /** Index of the entry, or `readSequence` of the heartbeat. */
  readonly position: number;
  readonly startTick: number;
  readonly fastest: Set<RaftId>;
}

export class Thrift {
  readonly #leader: Leader;
  readonly #links: Links;
  #sample: LatencySample | null = null;
  /** The kind of message that starts the next sample. */
  #dueSample: 'any' | 'entry' | 'none' = 'none';
  /** Tick since which a read waits for the chosen majority alone. Null if none does. */
  #readSince: number | null = null;
  /** Whether reads ask all members until the next quorum check. */
  #asksEveryone = false;

  constructor(leader: Leader, links: Links) {
    this.#leader = leader;
    this.#links = links;
  }

  reset(): void {
    this.#sample = null;
    this.#dueSample = 'none';
    this.#readSince = null;
    this.#asksEveryone = false;
  }

  /** Called at each quorum check: ends all deferrals, so that a new sample decides. */
  renew(): void {
    const { role, config } = this.#leader;
    this.end();
    this.#asksEveryone = false;
    if (role === 'leader' && config.thriftyBytes > 0) this.#dueSample = 'any';
  }

  /** Ends the deferral of all members until the next quorum check. */
  end(): void {
    this.#dueSample = 'none';
    this.#sample = null;
    for (const link of this.#links.all) this.endDeferral(link);
  }

  /** Sends the missing entries to a deferred member at once, because this member or another one waits for them. */
  endDeferral(link: Link): void {
    if (!link.isDeferred) return;
    link.isDeferred = false;
    this.#leader.sendMissing(link.member);
  }

  /** Call this before new entries, or the heartbeats for a read, leave. A sample with an entry replaces one with a read, and its result. */
  startSampleIfDue(kind: SampleKind, position: number): void {
    if (this.#dueSample !== 'any' && this.#dueSample !== kind) return;
    for (const link of this.#links.all) link.isDeferred = false;
    this.#dueSample = kind === 'read' ? 'entry' : 'none';
    this.#sample = { kind, position, startTick: this.#leader.now, fastest: new Set() };
  }

  /** Counts a follower's reply. The reply that completes a majority with this node ends the sample. */
  countReply({ member }: Link, kind: SampleKind, position: number): void {
    const sample = this.#sample;
    if (sample?.kind !== kind || position < sample.position || member.isLearner) return;
    const { configuration, now, config } = this.#leader;
    sample.fastest.add(member.id);
    if (sample.fastest.size + 1 < majorityOf(configuration.voters.length)) return;
    this.#sample = null;
    if (now - sample.startTick > config.batchTicks) this.#dueSample = 'any';
    else this.#deferAllBut(sample.fastest);
  }

  /** Defers nobody while the membership changes, or while a voter loses messages. The chosen majority may need that voter's link. */
  #deferAllBut(fastest: ReadonlySet<RaftId>): void {
    const { id, configuration } = this.#leader;
    if (configuration.outgoing.length > 0 || !configuration.voters.includes(id)) return;
    const others = this.#links.all.filter(({ member }) => member.id !== id && !member.isLearner);
    if (others.some(({ repeats }) => repeats > 0)) return;
    for (const link of others)
      link.isDeferred =
        link.member.state === 'replicate' && link.window === null && !fastest.has(link.member.id);
  }

  /**
   * Sends a deferred member the entry at `index`, for which its clients wait. After its own write, the member stays deferred. If it lacks a
   * committed entry, its clients wait for the writes of other nodes, so it must store those as they come.
   */
  sendAwaited(link: Link, index: number): void {
    if (!link.isDeferred || link.member.match >= index) return;
    if (index <= this.#leader.log.committed) this.endDeferral(link);
    else this.#leader.sendMissing(link.member);
  }

  /** Returns whether the heartbeats for this read skip the deferred members. */
  beginRead(position: number): boolean {
    this.startSampleIfDue('read', position);
    const isThrifty = !this.#asksEveryone && this.#links.all.some(({ isDeferred }) => isDeferred);
    if (isThrifty) this.#readSince ??= this.#leader.now;
    return isThrifty;
  }

  askEveryone(): void {
    this.#asksEveryone = true;
  }

  readsConfirmed(): void {
    if (this.#readSince !== null) this.#readSince = this.#leader.hasWaitingReads ? this.#leader.now : null;
  }

  get awaitsBatchTick(): boolean {
    const { lastIndex } = this.#leader.log;
    const isWaiting = ({ isDeferred, member }: Link): boolean =>
      isDeferred && member.next <= lastIndex && !member.isPaused;
    return this.#readSince !== null || this.#links.all.some(isWaiting);
  }

  /** Sends the deferred entries. A read that has waited for more than a whole batch tick asks all members. */
  batchTick(): void {
    const leader = this.#leader;
    for (const { isDeferred, member } of this.#links.all) if (isDeferred) leader.sendMissing(member);
    if (this.#readSince === null || leader.now - this.#readSince <= leader.config.batchTicks) return;
    this.#readSince = null;
    if (!leader.hasWaitingReads) return;
    this.#asksEveryone = true;
    leader.broadcastHeartbeat();
  }
}
