/**
 * Leader: begins and ends the transfers of snapshots.
 *
 * A transfer lasts while the core waits for it, and the log continues its snapshot. So the size of the log's tail limits what the leader
 * keeps for a follower that never returns.
 *
 * @module
 */
import type { DecisionListener } from '../../raft/types/decision.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import type { InstallSnapshot } from '../../raft/types/message.ts';
import type { NodeStorage } from '../../storage/node-storage.ts';
import type { SnapshotReader } from '../../storage/snapshot-reader.ts';
import { StorageError } from '../../storage/storage-error.ts';
import { pacedMsOf } from '../environment.ts';
import type { Outbox } from '../messages/outbox.ts';
import { membersOf, nodeOf } from '../peer-id.ts';
import type { Phases } from '../phase.ts';
import type { SnapshotChunkReply } from '../wire/messages.ts';
import { retryPauseTicks } from './retry-pause.ts';
import { SnapshotAudit, type SnapshotAuditParts } from './snapshot-audit.ts';
import { SnapshotSender } from './snapshot-sender.ts';

/** A restarted node leads only in a later term, so the numbers of its chunks still rise. */
const CHUNK_NUMBERS_PER_TERM = 2 ** 24;
/** The leader discards a follower's part of a snapshot only if the rest and its log are this many times as large as the newest snapshot. */
const COST_TO_BEGIN_ANEW = 1.5;

export interface TransferParts extends SnapshotAuditParts {
  readonly decisions: Pick<DecisionListener, 'decided'>;
  readonly phases: Phases;
  readonly storage: NodeStorage;
  readonly outbox: Outbox;
}

export class SnapshotTransfers {
  readonly #parts: TransferParts;
  readonly #makeSnapshot: () => void;
  readonly #audit: SnapshotAudit;
  readonly #senders = new Map<RaftId, SnapshotSender>();
  /** For each follower that has refused a snapshot, the tick at which the core learns that. It requests no other transfer until then. */
  readonly #refusals = new Map<RaftId, number>();
  #chunkCount = 0;
  #completed = 0;

  constructor(parts: TransferParts, makeSnapshot: () => void) {
    this.#parts = parts;
    this.#makeSnapshot = makeSnapshot;
    this.#audit = new SnapshotAudit(parts);
  }

  /** Number of snapshots that are being sent. */
  get count(): number {
    return this.#senders.size;
  }

  /** Number of snapshots that followers have received completely since the start. */
  get completed(): number {
    return this.#completed;
  }

  /** Whether a transfer needs each tick. The ticks of the heartbeats are enough for a follower that is away. */
  get needsTicks(): boolean {
    if (this.#senders.size === 0) return false;
    return this.#senders.values().some(({ silentTicks }) => silentTicks < this.#parts.options.electionTicks);
  }

  /** Progress of the snapshot that `id` receives. Undefined if there is no transfer. */
  to(id: RaftId): Pick<SnapshotSender, 'acknowledged' | 'totalBytes'> | undefined {
    return this.#senders.get(id);
  }

  /** Sends the newest snapshot to `message.to`, as the core requested. The message itself is not sent. */
  begin({ to, term }: InstallSnapshot): void {
    const { raft, options, outbox, environment, phases, decisions } = this.#parts;
    // The node may have lost its leadership later in the same turn. Its chunks would then pass for those of the next leader.
    if (raft.role !== 'leader' || raft.term !== term) return;
    this.#end(to);
    const window = raft.windowOfSnapshot(to);
    if (window === null) return;
    if (!phases.allows('copy') || !this.#audit.allows(to, this.#newestIndex)) {
      raft.reportSnapshot(to, false);
      return;
    }
    const reader = this.#openNewest();
    if (reader === null || !membersOf(reader.snapshot.confState).has(to)) {
      // A member that joined after this snapshot would reject it. The node creates a newer snapshot, and the core requests it again later.
      reader?.close();
      this.#makeSnapshot();
      raft.reportSnapshot(to, false);
      return;
    }
    const { limits, electionTicks, tickMs } = options;
    const sender = new SnapshotSender(
      {
        from: raft.id,
        to,
        term,
        window,
        nextNumber: () => term * CHUNK_NUMBERS_PER_TERM + this.#chunkCount++,
        now: () => pacedMsOf(environment) / tickMs,
        send: chunk => outbox.add(chunk),
      },
      reader,
      { chunkBytes: limits.snapshotChunkBytes, chunksInFlight: limits.snapshotChunksInFlight, electionTicks },
    );
    this.#senders.set(to, sender);
    decisions.decided({ kind: 'snapshot-sent', follower: to, index: sender.index });
    environment.event({ code: 'snapshot-sent', index: sender.index, to: nodeOf(to) });
    this.#pump(sender);
  }

  receiveReply(message: SnapshotChunkReply, nowTick: number): void {
    const { from } = message;
    const sender = this.#senders.get(from);
    if (sender === undefined) return;
    const state = sender.reply(message);
    if (state === 'complete') this.#finish(from, true);
    else if (state === 'refused') {
      this.#end(from);
      this.#refusals.set(from, nowTick + retryPauseTicks(this.#parts.options, 1, sender.sentBytes));
    } else if (state === 'returned' && this.#isNewestCheaper(sender)) this.#finish(from, false);
    else this.#pump(sender);
  }

  tick(nowTick: number): void {
    this.#audit.tick(nowTick);
    for (const [to, sender] of this.#senders) {
      if (this.#isOfUse(sender)) sender.tick();
      else this.#finish(to, false);
    }
    for (const [to, dueTick] of this.#refusals) if (nowTick >= dueTick) this.#finish(to, false);
  }

  /** Ends the transfers of snapshots that a newer one has replaced. Only these transfers keep the files on the disk. */
  endOutdated(): void {
    for (const [to, sender] of this.#senders) if (this.#isOutdated(sender)) this.#finish(to, false);
  }

  /** Ends all transfers, because the node leads no more. */
  close(): void {
    this.#refusals.clear();
    for (const to of this.#senders.keys()) this.#end(to);
  }

  get #newestIndex(): number {
    return this.#parts.storage.snapshot()?.index ?? 0;
  }

  #isOutdated({ index }: SnapshotSender): boolean {
    return index < this.#newestIndex;
  }

  /** Both ways need the log after the newest snapshot, so that log does not count. */
  #isNewestCheaper(sender: SnapshotSender): boolean {
    if (!this.#isOutdated(sender)) return false;
    if (sender.acknowledged === 0) return true;
    const newest = this.#openNewest();
    if (newest === null) return false;
    newest.close();
    const { storage } = this.#parts;
    const logBytes = storage.bytesAfter(sender.index) - storage.bytesAfter(newest.snapshot.index);
    return sender.totalBytes - sender.acknowledged + logBytes > COST_TO_BEGIN_ANEW * newest.dataBytes;
  }

  #isOfUse({ to, index }: SnapshotSender): boolean {
    const { raft, phases } = this.#parts;
    return phases.allows('copy') && raft.windowOfSnapshot(to) !== null && index + 1 >= raft.firstIndex;
  }

  #openNewest(): SnapshotReader | null {
    try {
      return this.#parts.storage.openSnapshot();
    } catch (error) {
      this.#damaged(error);
      return null;
    }
  }

  #pump(sender: SnapshotSender): void {
    try {
      sender.pump();
    } catch (error) {
      this.#damaged(error);
      this.#finish(sender.to, false);
    }
  }

  /** Handles a snapshot that cannot be read: a new one replaces it. */
  #damaged(error: unknown): void {
    if (!(error instanceof StorageError && error.code === 'snapshot-damaged')) throw error;
    this.#parts.environment.event({ code: 'snapshot-damaged', error: error.message });
    this.#makeSnapshot();
  }

  #finish(to: RaftId, ok: boolean): void {
    if (ok) this.#completed++;
    this.#end(to);
    this.#parts.raft.reportSnapshot(to, ok);
  }

  #end(to: RaftId): void {
    this.#senders.get(to)?.close();
    this.#senders.delete(to);
    this.#refusals.delete(to);
  }
}
