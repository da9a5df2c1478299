/**
 * Manages the snapshots of one node: creates, sends, receives and installs them.
 *
 * @module
 */
import type { StateMachine } from '../../kv/state-machine.ts';
import type { Entry } from '../../raft/types/entry.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import type { HardState, InstallSnapshot } from '../../raft/types/message.ts';
import type { Snapshot } from '../../raft/types/snapshot.ts';
import { DiskError } from '../../storage/disk/disk.ts';
import type { NodeStorage } from '../../storage/node-storage.ts';
import type { SnapshotReader } from '../../storage/snapshot-reader.ts';
import { StorageError } from '../../storage/storage-error.ts';
import type { Applier } from '../apply/applier.ts';
import type { ControlDone } from '../control.ts';
import { pacedMsOf } from '../environment.ts';
import type { Outbox } from '../messages/outbox.ts';
import { membersOf, nodeOf } from '../peer-id.ts';
import { DIFFERS, type Phases } from '../phase.ts';
import type { Tracer } from '../trace/tracer.ts';
import type { SnapshotChunk, SnapshotChunkReply } from '../wire/messages.ts';
import { Forwarders } from './forwarders.ts';
import { LogPurge } from './log-purge.ts';
import { LogRoom } from './log-room.ts';
import { SlowFollowers } from './slow-followers.ts';
import { SnapshotAudit, type SnapshotAuditParts } from './snapshot-audit.ts';
import { SnapshotInbox } from './snapshot-inbox.ts';
import { type LogTail, SnapshotMaker } from './snapshot-maker.ts';
import { SnapshotSender } from './snapshot-sender.ts';

const GIVE_UP_ELECTIONS = 6;
const SPREAD_HEARTBEATS = 2;
/** A restarted node leads only in a later term, so the numbers of its chunks still rise. */
const CHUNK_NUMBERS_PER_TERM = 2 ** 24;
const RETRY_ELECTIONS = 4;
/** The pause after a failed snapshot or a refused transfer grows with the wasted bytes, so that retries cost about 1 MB a second. */
const RETRY_BYTES_A_MS = 1_000;
const RETRY_MAX_MS = 60_000;
/** Time for which a follower counts as a forwarder, and for which it can delay a snapshot. */
const FORWARDER_ELECTIONS = 2;
/** Amount by which the log must grow, as a share of a large state, before the state is written again. */
const LOG_SHARE_OF_STATE = 1;

/**
 * The log is limited because a start replays it, and that takes time for each command rather than for each byte. So on a disk, the bytes of a
 * command beyond this size count only in part. Otherwise large values would be written more often for snapshots than for the log.
 */
const COMMAND_BYTES = 256;
const SHARE_OF_LARGE_COMMANDS = 1 / 4;

/**
 * A start also repeats the work of the log. A snapshot is due after `snapshotSteps` of work, plus many times the work of the snapshot itself,
 * which is about one step for each byte of the state.
 */
const REPLAY_STEPS_A_BYTE = 32;

export interface SnapshotParts extends SnapshotAuditParts {
  readonly phases: Phases;
  readonly storage: NodeStorage;
  readonly machine: StateMachine;
  readonly applier: Applier;
  readonly outbox: Outbox;
  readonly tracer: Tracer;
}

export class Snapshots {
  readonly #parts: SnapshotParts;
  readonly #senders = new Map<RaftId, SnapshotSender>();
  readonly #slowFollowers: SlowFollowers;
  /** For each follower that has refused a snapshot, the tick at which the core learns that. It requests no other transfer until then. */
  readonly #refusals = new Map<RaftId, number>();
  readonly #forwarders: Forwarders;
  readonly #room: LogRoom;
  readonly #inbox: SnapshotInbox;
  readonly #maker: SnapshotMaker;
  readonly #purge: LogPurge;
  #chunkCount = 0;
  #sentCount = 0;
  #isAccepted = false;
  #nowTick = 0;
  #notBeforeTick = 0;
  #writesAtSnapshot = 0;
  #dueSinceTick: number | null = null;
  #failure: string | null = null;
  /** Commit index at the last time that a leader's snapshot did not fit on the disk. */
  #fullAtCommit: number | null = null;
  readonly #audit: SnapshotAudit;

  constructor(parts: SnapshotParts) {
    this.#parts = parts;
    const { storage, machine, environment, options, applier, tracer } = parts;
    const { limits, electionTicks } = options;
    this.#audit = new SnapshotAudit(parts);
    this.#slowFollowers = new SlowFollowers(electionTicks * GIVE_UP_ELECTIONS);
    this.#forwarders = new Forwarders(parts.raft, electionTicks * FORWARDER_ELECTIONS);
    this.#room = new LogRoom(environment, machine);
    this.#inbox = new SnapshotInbox(storage, electionTicks * GIVE_UP_ELECTIONS, () => environment.wake());
    this.#maker = new SnapshotMaker({
      storage,
      machine,
      configuration: () => applier.configuration,
      sliceBytes: limits.snapshotSliceBytes,
      tail: index => this.#tail(index),
      wake: () => environment.wake(),
      made: (index, hash) => {
        this.#failure = null;
        tracer.snapshot(index, hash);
        environment.event({ code: 'snapshot-made', index });
      },
      failed: error => this.#creationFailed(error),
      damaged: index => parts.phases.foundDamage(index),
    });
    this.#purge = new LogPurge({
      storage,
      machine,
      maker: this.#maker,
      mayCopy: () => this.#inbox.installing === null && !machine.isWithinEntry && parts.phases.allows('copy'),
      spreadTicks: options.heartbeatTicks * SPREAD_HEARTBEATS,
      giveUpTicks: electionTicks * GIVE_UP_ELECTIONS,
    });
    this.allowUpTo(parts.raft.commitIndex);
  }

  /** Call this with the commit index whenever the current term is durable. */
  allowUpTo(index: number): void {
    this.#maker.allowedIndex = index;
  }

  /** Number of snapshots that are being sent to followers. */
  get transfers(): number {
    return this.#senders.size;
  }

  /** Number of snapshots that followers have received completely since the start. */
  get sent(): number {
    return this.#sentCount;
  }

  /** Progress of the snapshot that `id` receives. Undefined if there is no transfer. */
  transferTo(id: RaftId): Pick<SnapshotSender, 'acknowledged' | 'totalBytes'> | undefined {
    return this.#senders.get(id);
  }

  /** Why the last snapshot of this node has failed. Null if it has succeeded. */
  get failure(): string | null {
    return this.#failure;
  }

  get hasWork(): boolean {
    return this.#maker.hasWork;
  }

  /**
   * Whether the node cannot catch up, because the leader's snapshot did not fit on the disk. Only a new commit index ends this state: the
   * first chunks of each retry may fit, and another leader may send entries instead.
   */
  get lacksSpace(): boolean {
    return this.#fullAtCommit === this.#parts.raft.commitIndex;
  }

  /**
   * Ends the pause after a failed snapshot, if a snapshot fits now. A node that catches up could otherwise fill its disk with entries during
   * that pause, and no snapshot would ever fit again.
   */
  spaceReturned(): void {
    const { environment, machine } = this.#parts;
    if ((environment.freeBytes?.() ?? Number.POSITIVE_INFINITY) >= machine.byteSize) this.#notBeforeTick = 0;
  }

  /** @param keepsLog whether the log stays as usual, also if the option `purgesLog` is set */
  request(done: ControlDone, keepsLog = false): void {
    if (this.#inbox.installing !== null)
      done({ ok: false, code: 'refused', message: 'a snapshot is being installed' });
    else if (!this.#parts.phases.allows('copy')) done({ ok: false, code: 'refused', message: DIFFERS });
    else if (this.#parts.options.purgesLog && !keepsLog) this.#purge.request(done);
    else this.#maker.request(done);
  }

  /** Ends the requests for a snapshot, and touches no file. */
  abandonRequests(): void {
    this.#maker.abandonRequests();
    this.#purge.abandonRequests();
  }

  /** Continues all snapshot work by one slice. Call this in each turn. */
  work(): void {
    // All output of the core was taken. If the core did not pass the snapshot on, it does not need the snapshot.
    const isIgnored = this.#inbox.installing !== null && !this.#isAccepted && !this.#parts.raft.hasReady();
    if (isIgnored) this.#inbox.drop();
    this.#finishReceived();
    if (this.#isDue()) this.#beginUnlessAwaited();
    else this.#dueSinceTick = null;
    this.#maker.work();
  }

  // ── sending ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Sends the newest snapshot to `message.to`, as the core requested. The message itself is not sent. */
  send(message: InstallSnapshot, nowTick: number): void {
    const { raft, options, outbox, environment } = this.#parts;
    // The node may have lost its leadership later in the same turn. Its chunks would then pass for those of the next leader.
    if (raft.role !== 'leader' || raft.term !== message.term) return;
    this.#endSender(message.to);
    if (
      !this.#parts.phases.allows('copy') ||
      !this.#audit.allows(message.to, this.#parts.storage.snapshot()?.index ?? 0)
    ) {
      raft.reportSnapshot(message.to, false);
      return;
    }
    const reader = this.#openNewest();
    if (reader === null || !membersOf(reader.snapshot.confState).has(message.to)) {
      // A member that joined after this snapshot would reject it. The node creates a newer snapshot, and the core requests it again later.
      reader?.close();
      this.#maker.begin();
      raft.reportSnapshot(message.to, false);
      return;
    }
    const { limits, heartbeatTicks, electionTicks } = options;
    const sender = new SnapshotSender(
      {
        from: raft.id,
        to: message.to,
        term: raft.term,
        nextNumber: () => raft.term * CHUNK_NUMBERS_PER_TERM + this.#chunkCount++,
        nowMs: () => pacedMsOf(environment),
        send: chunk => outbox.add(chunk),
      },
      reader,
      {
        chunkBytes: limits.snapshotChunkBytes,
        chunksInFlight: limits.snapshotChunksInFlight,
        probeMs: heartbeatTicks * options.tickMs,
        giveUpTicks: electionTicks * GIVE_UP_ELECTIONS,
      },
      nowTick,
    );
    this.#senders.set(message.to, sender);
    const { index } = reader.snapshot;
    this.#slowFollowers.receives(message.to, index, nowTick);
    environment.event({ code: 'snapshot-sent', index, to: nodeOf(message.to) });
    this.#pump(sender);
  }

  receiveReply(message: SnapshotChunkReply, nowTick: number): void {
    const sender = this.#senders.get(message.from);
    if (sender === undefined) return;
    const result = sender.reply(message, nowTick);
    if (result === 'going') this.#pump(sender);
    else if (result === 'complete') this.#finishSender(message.from, true);
    else {
      this.#endSender(message.from);
      this.#refusals.set(message.from, nowTick + this.#pauseTicks(1, sender.sentBytes));
    }
  }

  /** Call this when a follower has forwarded writes. */
  forwardedBy(id: RaftId): void {
    this.#forwarders.add(id, this.#nowTick);
  }

  leaderChanged(): void {
    if (this.#parts.raft.role === 'leader') return;
    this.#refusals.clear();
    for (const to of [...this.#senders.keys()]) this.#endSender(to);
  }

  tick(nowTick: number): void {
    this.#nowTick = nowTick;
    this.#inbox.tick(nowTick);
    this.#audit.tick(nowTick);
    this.#purge.tick(nowTick);
    for (const [to, sender] of this.#senders) {
      this.#slowFollowers.receives(to, sender.index, nowTick);
      if (this.#parts.phases.allows('copy') && sender.tick(nowTick)) this.#pump(sender);
      else this.#finishSender(to, false);
    }
    for (const [to, dueTick] of this.#refusals) if (nowTick >= dueTick) this.#finishSender(to, false);
    this.#slowFollowers.tick(nowTick, () => this.#parts.raft.status());
  }

  close(): void {
    for (const to of [...this.#senders.keys()]) this.#endSender(to);
    this.#inbox.abandon();
    this.#maker.abandon();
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
      this.#finishSender(sender.to, false);
    }
  }

  /** Handles a snapshot that cannot be read: a new one replaces it. */
  #damaged(error: unknown): void {
    if (!(error instanceof StorageError && error.code === 'snapshot-damaged')) throw error;
    this.#parts.environment.event({ code: 'snapshot-damaged', error: error.message });
    this.#maker.begin();
  }

  #finishSender(to: RaftId, ok: boolean): void {
    if (ok) this.#sentCount++;
    this.#endSender(to);
    this.#parts.raft.reportSnapshot(to, ok);
  }

  #endSender(to: RaftId): void {
    this.#senders.get(to)?.close();
    this.#senders.delete(to);
    this.#refusals.delete(to);
  }

  #pauseTicks(minElections: number, wastedBytes: number): number {
    const { electionTicks, tickMs } = this.#parts.options;
    return Math.max(
      minElections * electionTicks,
      Math.min(RETRY_MAX_MS, wastedBytes / RETRY_BYTES_A_MS) / tickMs,
    );
  }

  // ── receiving ───────────────────────────────────────────────────────────────────────────────────────────────

  get isReceiving(): boolean {
    return !this.#inbox.isEmpty;
  }

  receiveChunk(chunk: SnapshotChunk): void {
    const { raft } = this.#parts;
    if (chunk.term < raft.term || this.#inbox.installing !== null) return;
    if (chunk.snapshot.index <= raft.commitIndex) {
      this.#reply(chunk, chunk.totalBytes, false);
      return;
    }
    try {
      const result = this.#inbox.take(chunk, this.#nowTick);
      if (result.kind === 'offset') this.#reply(chunk, result.offset, false);
      else if (result.kind === 'refused') this.#reply(chunk, 0, true);
    } catch (error) {
      if (!(error instanceof DiskError || error instanceof StorageError)) throw error;
      this.#receivingFailed(chunk, error);
    }
    this.#finishReceived();
  }

  /** Called when the core has accepted the received snapshot and `install` will follow. */
  accepted(): void {
    this.#isAccepted = true;
  }

  /** Installs a snapshot that the core has accepted. Called by the append pipeline. */
  install(snapshot: Snapshot, entries: readonly Entry[], hardState: HardState | null, done: StoreDone): void {
    const received = this.#inbox.installing;
    if (received === null || received.chunk.snapshot.index !== snapshot.index) {
      throw new StorageError('snapshot-missing', `the snapshot at index ${snapshot.index} is not here`);
    }
    const { storage } = this.#parts;
    const error = storage.copyMark.set();
    if (error === null) storage.installSnapshot(received.receiver, entries, hardState, done);
    else done(error);
  }

  /** Called when the snapshot is durable: restores the state machine from it. */
  installed(snapshot: Snapshot): void {
    const { machine, applier, tracer, environment } = this.#parts;
    const state = this.#inbox.installed(snapshot);
    if (state === null) throw new StorageError('snapshot-missing', `no state for index ${snapshot.index}`);
    this.#maker.abandon();
    this.#failure = null;
    machine.restore(state);
    this.#parts.phases.rebuilt();
    applier.installed(snapshot.confState, snapshot.index);
    tracer.install(snapshot.index, snapshot.term, machine.hash());
    environment.event({ code: 'snapshot-installed', index: snapshot.index });
    this.#maker.replaced(snapshot.index);
  }

  #finishReceived(): void {
    const finished = this.#inbox.takeFinished();
    if (finished === 'idle') return;
    if ('refused' in finished) {
      this.#receivingFailed(finished.refused, finished.error);
      return;
    }
    const { raft } = this.#parts;
    const { chunk } = finished;
    const { from, to, term, snapshot } = chunk;
    this.#isAccepted = false;
    raft.step({ type: 'InstallSnapshot', from, to, term, snapshot });
    this.#reply(chunk, chunk.totalBytes, false);
  }

  #receivingFailed(chunk: SnapshotChunk, error: Error): void {
    this.#inbox.abandon();
    if (error instanceof DiskError && error.code === 'disk-full')
      this.#fullAtCommit = this.#parts.raft.commitIndex;
    this.#parts.environment.event({ code: 'snapshot-not-installed', error: error.message });
    this.#reply(chunk, 0, true);
  }

  #reply(chunk: SnapshotChunk, offset: number, wasRefused: boolean): void {
    const { raft, outbox } = this.#parts;
    outbox.add({
      type: 'SnapshotChunkReply',
      from: raft.id,
      to: chunk.from,
      term: raft.term,
      transfer: chunk.transfer,
      offset,
      refused: wasRefused,
    });
  }

  // ── making ──────────────────────────────────────────────────────────────────────────────────────────────────

  #beginUnlessAwaited(): void {
    const { applier, storage, options } = this.#parts;
    this.#dueSinceTick ??= this.#nowTick;
    const mayWait = this.#nowTick - this.#dueSinceTick < options.electionTicks * FORWARDER_ELECTIONS;
    if (
      mayWait &&
      this.#forwarders.awaitTransfer(this.#nowTick) &&
      !this.#room.isUsedUp(applier.bytesSinceSnapshot)
    )
      return;
    this.#dueSinceTick = null;
    // Compaction removes only whole segments, and those of the usual size could fill a small disk.
    if (this.#room.tailBytes < options.limits.logTailBytes) storage.endSegment();
    applier.snapshotTaken();
    this.#writesAtSnapshot = applier.writes;
    this.#maker.begin();
  }

  #isDue(): boolean {
    const { applier, storage, machine, options } = this.#parts;
    if (this.#maker.isBusy || this.#inbox.installing !== null || machine.isWithinEntry) return false;
    // A node that differs keeps its last snapshot and its log, from which a start may restore the right data.
    if (this.#nowTick < this.#notBeforeTick || !this.#parts.phases.allows('copy')) return false;
    if (this.#maker.obstacle !== null) return false;
    if (this.#failure !== null || this.#room.isUsedUp(applier.bytesSinceSnapshot)) return true;
    const steps = applier.stepsSinceSnapshot - options.limits.snapshotSteps;
    if (steps > 0 && steps > REPLAY_STEPS_A_BYTE * machine.byteSize) return true;
    const { snapshotLogBytes, snapshotLogEntries, largeStateBytes } = options.limits;
    const entries = machine.lastApplied - (storage.snapshot()?.index ?? 0);
    const bytes = applier.bytesSinceSnapshot;
    const commandBytes = Math.min(bytes, COMMAND_BYTES * (applier.writes - this.#writesAtSnapshot));
    // On a memory disk, every byte of the log takes memory.
    const share = Number.isFinite(largeStateBytes) ? SHARE_OF_LARGE_COMMANDS : 1;
    const weight = commandBytes + share * (bytes - commandBytes);
    if (weight <= snapshotLogBytes && entries <= snapshotLogEntries) return false;
    return bytes > (machine.byteSize - largeStateBytes) * LOG_SHARE_OF_STATE;
  }

  /** Returns how much of the log stays behind the snapshot at `index`. More log than the state's size would cost more than a new transfer. */
  #tail(index: number): LogTail {
    const { machine, options } = this.#parts;
    const { logTailEntries, logTailBytes } = options.limits;
    const forReceivers = index - this.#slowFollowers.neededAfter;
    const forForwarders = index - this.#forwarders.neededAfter(this.#nowTick);
    const bytes = forReceivers > 0 ? Math.max(machine.byteSize, logTailBytes) : logTailBytes;
    return {
      entries: Math.max(logTailEntries, forReceivers, forForwarders),
      bytes: Math.min(bytes, this.#room.tailBytes),
    };
  }

  #creationFailed(error: Error): void {
    this.#notBeforeTick = this.#nowTick + this.#pauseTicks(RETRY_ELECTIONS, this.#parts.machine.byteSize);
    const isRetry = this.#failure !== null;
    this.#failure = error.message;
    if (!isRetry) this.#parts.environment.event({ code: 'snapshot-not-made', error: error.message });
  }
}

/** Called when the storage has finished a piece of work. */
export type StoreDone = (error: StoreError | null) => void;

export interface StoreError extends Error {
  readonly code: string;
}
