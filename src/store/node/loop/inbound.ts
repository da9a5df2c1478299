/**
 * Splits frames from other nodes into messages, and passes each message to the core or to the responsible part of the driver.
 *
 * @module
 */

import { NONE, type RaftId } from '../../raft/types/ids.ts';
import type { AppendEntries } from '../../raft/types/message.ts';
import { ownReading } from '../clock/query-stamps.ts';
import { keysMsOf } from '../environment.ts';
import { NodeError } from '../node-error.ts';
import { nodeOf } from '../peer-id.ts';
import { decodeMessage } from '../wire/codec.ts';
import type { Frame } from '../wire/frame.ts';
import { MessageFrame } from '../wire/message-frame.ts';
import type { ClockReading, NodeMessage, Publish, PublishReply } from '../wire/messages.ts';
import type { CoreLoop } from './core-loop.ts';
import { checkHeartbeat, checkHistory } from './disk-check.ts';
import type { NodeParts } from './node-parts.ts';

/** Maximum number of reads that wait until the leader knows the time. Further reads are dropped, and their nodes retry. */
const EARLY_READS_MAX = 4096;

/** Messages that nodes exchange even when nothing happens. */
const ROUTINE: ReadonlySet<NodeMessage['type']> = new Set([
  'Heartbeat',
  'HeartbeatReply',
  'ClockQuery',
  'ClockReading',
  'Publish',
  'PublishReply',
  'StateHash',
]);

type Parts = Pick<
  NodeParts,
  | 'environment'
  | 'machine'
  | 'storage'
  | 'options'
  | 'clock'
  | 'raft'
  | 'outbox'
  | 'watch'
  | 'repairs'
  | 'proposals'
  | 'applier'
  | 'snapshots'
  | 'pipeline'
  | 'membership'
  | 'proposer'
  | 'resender'
  | 'logClock'
  | 'roundTrips'
  | 'checkpoints'
  | 'gatewayMessages'
>;

export class Inbound {
  readonly #parts: Parts;
  readonly #core: CoreLoop;
  #earlyReads: (NodeMessage & { readonly type: 'ReadIndex' })[] = [];
  /** The last heartbeat of an earlier term. */
  #outdatedHeartbeat = { from: NONE, tick: 0 };
  /** Number of messages dropped because they were malformed, not for this member, or from a wrong sender. */
  dropped = 0;
  /** Number of messages that are not routine. While it stays the same, little has changed. */
  nonRoutineCount = 0;

  constructor(parts: Parts, core: CoreLoop) {
    this.#parts = parts;
    this.#core = core;
  }

  /**
   * A leader of an earlier term that still sends heartbeats, or `NONE`. For example, the target of a transfer raises its term, and then
   * finds its disk full. No other node learns of that term, so the old leader stays in office.
   */
  get outdatedLeader(): RaftId {
    const { clock, options } = this.#parts;
    const { from, tick } = this.#outdatedHeartbeat;
    return clock.tick - tick < options.electionTicks ? from : NONE;
  }

  take(frame: Frame): void {
    // `#receive` counts too, so the counter must be read after it.
    const dropped = eachMessage(frame, this.#parts.raft.id, this.#receive);
    this.dropped += dropped;
  }

  /** A method, so that the lab can replace it. @throws NodeError `history-differs` */
  checkHistory(message: AppendEntries): void {
    checkHistory(this.#parts, message);
  }

  #granted({ type, from, term }: NodeMessage): void {
    const { raft, environment } = this.#parts;
    if (type === 'RequestVoteReply' && raft.role === 'candidate' && term === raft.term)
      environment.event({ code: 'vote', voter: nodeOf(from), term });
  }

  #clockRead(message: ClockReading): void {
    const { options, logClock, roundTrips, resender } = this.#parts;
    const reading = ownReading(options.epoch, message, keysMsOf(this.#parts.environment));
    if (reading === null) return;
    logClock.answered(reading);
    roundTrips.answered(reading);
    resender.answered(reading);
  }

  readonly #receive = (message: NodeMessage): void => {
    const { proposer, snapshots, checkpoints, raft, watch, repairs, pipeline, logClock } = this.#parts;
    if (!ROUTINE.has(message.type)) this.nonRoutineCount += 1;
    switch (message.type) {
      case 'Propose':
        proposer.arrive(message);
        if (message.entries.length > 0) snapshots.forwardedBy(message.from);
        return;
      case 'ProposeQuery':
        proposer.answerQuery(message);
        return;
      case 'ProposeRefused':
        this.#notAppended(message);
        return;
      case 'SnapshotChunk':
        // Accept a chunk only when the sender's term is durable here. The snapshot is a file of its own, so a crash could otherwise leave a
        // snapshot of a later term than the stored one. A heartbeat delivers the term, and the leader then resends the chunk.
        if (message.term <= pipeline.durableTerm) snapshots.receiveChunk(message);
        return;
      case 'SnapshotChunkReply':
        snapshots.transfers.receiveReply(message, this.#parts.clock.tick);
        return;
      case 'StateHash':
        checkpoints.receive(message);
        return;
      case 'CommitHint':
        raft.learnCommit(message);
        return;
      case 'ClockQuery':
        logClock.asked(message);
        return;
      case 'ClockReading':
        this.#clockRead(message);
        return;
      case 'Publish':
      case 'PublishReply':
        this.#gatewayMessage(message);
        return;
      case 'InstallSnapshot':
        // Only this node's own snapshot receiver creates this message, once all bytes have arrived.
        this.dropped += 1;
        return;
      case 'ReadIndex':
      case 'TransferLeader':
        this.#forLeader(message);
        return;
      case 'RequestVote':
      case 'PreVote':
        this.#core.step(message);
        if (!raft.configuration.voters.includes(raft.id)) this.#hintCommit(message.from);
        return;
      case 'AppendEntries':
        this.checkHistory(message);
        // Drops the message; the leader retries. Otherwise the work that waits for the disk could grow without limit.
        if (message.entries.length > 0 && !pipeline.admit(message.entries)) return;
        repairs.hear(message);
        watch.heard(message.from === raft.leader);
        this.#core.step(message);
        return;
      case 'Heartbeat':
        checkHeartbeat(this.#parts, message);
        if (message.term < raft.term)
          this.#outdatedHeartbeat = { from: message.from, tick: this.#parts.clock.tick };
        repairs.hear(message);
        watch.heard(message.from === raft.leader);
        this.#core.step(message);
        return;
      case 'RequestVoteReply':
      case 'PreVoteReply':
        if (message.reject) this.#hintCommit(message.from);
        else this.#granted(message);
        this.#core.step(message);
        return;
      case 'AppendEntriesReply':
        this.#core.step(message);
        this.#parts.membership.acknowledged(message, this.#parts.clock.tick);
        return;
      case 'HeartbeatReply':
      case 'ReadIndexReply':
        this.#core.step(message);
        return;
      case 'TimeoutNow':
        // A node with a full disk ignores the transfer. It would raise its term without being able to store it, and that term would depose
        // the leader once the disk has space again.
        if (pipeline.isFull) return;
        watch.isCalled = true;
        this.#core.step(message);
        return;
    }
  };

  #gatewayMessage(message: Publish | PublishReply): void {
    const gatewayMessage = this.#parts.gatewayMessages.receive(message);
    if (gatewayMessage === null) this.dropped += 1;
    else this.#parts.environment.gatewayMessage?.(gatewayMessage);
  }

  #notAppended(message: NodeMessage & { readonly type: 'ProposeRefused' }): void {
    const { options, proposals, clock } = this.#parts;
    if (message.epoch === options.epoch) proposals.notAppended(message, clock.tick);
  }

  /** These requests are never forwarded. Otherwise two nodes that take each other for the leader would forward them forever. */
  #forLeader(message: NodeMessage & { readonly type: 'ReadIndex' | 'TransferLeader' }): void {
    if (this.#parts.raft.role !== 'leader') return;
    if (message.type === 'ReadIndex' && !this.#parts.logClock.isKnown) {
      if (this.#earlyReads.length < EARLY_READS_MAX) this.#earlyReads.push(message);
      return;
    }
    this.#core.step(message);
  }

  /** Continues reads that arrived before this leader knew the time. */
  releaseReads(): void {
    if (this.#earlyReads.length === 0 || !this.#parts.logClock.isKnown) return;
    const reads = this.#earlyReads;
    this.#earlyReads = [];
    for (const read of reads) this.#forLeader(read);
  }

  /**
   * Tells a peer that this node's membership is committed (`raft/commit-hint.ts`). There are two signs that the peer has an older
   * membership: it asks this node for a vote although this node is no voter, or it rejects this node's candidacy.
   *
   * For example, a peer has the entry that promotes it, but does not know that the entry is committed. It takes itself for a learner and
   * never campaigns. If its log is the longest, it also rejects every candidate, so nobody wins until it gets this hint.
   */
  #hintCommit(to: RaftId): void {
    const { raft, outbox, applier } = this.#parts;
    if (applier.membershipIndex === 0) return;
    const index = Math.max(applier.membershipIndex, raft.firstIndex - 1);
    const logTerm = raft.termAt(index);
    if (logTerm !== undefined)
      outbox.add({ type: 'CommitHint', from: raft.id, to, term: raft.term, index, logTerm });
  }
}

/**
 * Calls `take` for each message of the frame to `self`.
 * @returns the number of dropped messages: malformed, for another (earlier) identity of the node, or from a wrong sender
 */
function eachMessage(frame: Frame, self: RaftId, take: (message: NodeMessage) => void): number {
  let dropped = 0;
  if (frame instanceof MessageFrame) {
    for (const message of frame.messages) {
      if (message.to === self && isFrom(frame, message)) take(message);
      else dropped += 1;
    }
    return dropped;
  }
  let start = 0;
  for (let i = 0; i < frame.kinds.length; i++) {
    const end = frame.ends[i] ?? 0;
    const message = decodeAt(frame, frame.kinds[i] ?? -1, start, end);
    start = end;
    if (message !== null && message.to === self && isFrom(frame, message)) take(message);
    else dropped += 1;
  }
  return dropped;
}

function decodeAt(frame: Frame, kind: number, start: number, end: number): NodeMessage | null {
  if (end < start || end > frame.body.length) return null;
  try {
    return decodeMessage(kind, frame.body.subarray(start, end));
  } catch (error) {
    if (error instanceof NodeError && error.code === 'malformed-message') return null;
    throw error;
  }
}

/** These two messages keep their first sender when a follower forwards them. */
function isFrom(frame: Frame, message: NodeMessage): boolean {
  if (message.type === 'TransferLeader' || message.type === 'ReadIndex') return message.from > 0;
  return nodeOf(message.from) === frame.from;
}
