/**
 * Runs the `Ready` loop of asynchronous storage: takes work from the core, writes it to the disk, sends its messages and applies its entries,
 * and reports the results to the core.
 *
 * @module
 */
import { levelOf } from '../../kv/batch/batch.js';
import { FIRST_LEVEL } from '../../kv/level.js';
import type { StateMachine } from '../../kv/state-machine.js';
import type { Raft } from '../../raft/raft.js';
import type { Entry } from '../../raft/types/entry.js';
import { RaftError } from '../../raft/types/errors.js';
import type { HardState, Message, PeerMessage, StorageAppend } from '../../raft/types/message.js';
import type { Ready } from '../../raft/types/ready.js';
import type { Snapshot } from '../../raft/types/snapshot.js';
import type { NodeStorage } from '../../storage/node-storage.js';
import type { Applier } from '../apply/applier.js';
import type { ResolvedOptions } from '../driver-options.js';
import type { Environment } from '../environment.js';
import type { Membership } from '../membership/membership.js';
import type { Outbox } from '../messages/outbox.js';
import { NodeError } from '../node-error.js';
import type { ReadService } from '../reads/read-service.js';
import type { Snapshots, StoreDone, StoreError } from '../snapshots/snapshots.js';
import type { Tracer } from '../trace/tracer.js';
import { MESSAGE_KINDS } from '../wire/frame.js';
import type { Proposals } from '../writes/proposals.js';

/** Maximum number of rounds (core, disk, apply) in one turn before the node handles new messages. */
const ROUNDS_PER_TURN = 8;

const PEER_KINDS: ReadonlySet<string> = new Set(MESSAGE_KINDS);

interface Parts {
  readonly environment: Environment;
  readonly machine: StateMachine;
  readonly options: ResolvedOptions;
  readonly clock: { readonly tick: number };
  readonly raft: Raft;
  readonly outbox: Outbox;
  readonly tracer: Tracer;
  readonly proposals: Proposals;
  readonly reads: ReadService;
  readonly applier: Applier;
  readonly snapshots: Snapshots;
  readonly pipeline: AppendPipeline;
  readonly membership: Membership;
}

interface RoleChanges {
  /** Reacts if the leader or the term has changed. */
  notice(): void;
}

export class CoreLoop {
  readonly #parts: Parts;
  readonly #roleChanges: RoleChanges;
  /** Whether the last turn left committed entries to this one. */
  #hasPostponed = false;

  constructor(parts: Parts, roleChanges: RoleChanges) {
    this.#parts = parts;
    this.#roleChanges = roleChanges;
  }

  /** Runs until the core has no more work or the turn has lasted long enough. */
  run(): void {
    const { raft, machine, outbox, pipeline, options } = this.#parts;
    const mayPostpone = this.#mayPostpone();
    this.#hasPostponed = false;
    for (let round = 0; round < ROUNDS_PER_TURN; round++) {
      while (raft.hasReady()) this.#take(raft.ready());
      outbox.flush();
      pipeline.pump();
      this.storageDone();
      // Messages that other nodes wait for leave before this node applies committed entries.
      outbox.flush();
      if (mayPostpone && this.#parts.applier.hasWork) {
        this.#hasPostponed = true;
        if (raft.hasReady()) continue;
        return;
      }
      this.#apply(options.limits.applyCommandsPerTurn);
      if (!raft.hasReady() || machine.isWithinEntry) return;
    }
  }

  /**
   * Whether this turn may leave committed entries to the next turn. In a shared thread, the leader and its client would wait while a follower
   * applies entries for which nobody waits.
   */
  #mayPostpone(): boolean {
    const { environment, raft, proposals, reads } = this.#parts;
    if (environment.sharesThread !== true || this.#hasPostponed || raft.role === 'leader') return false;
    return proposals.count === 0 && reads.waiting === 0;
  }

  /**
   * Delivers the messages that waited until storage work was durable.
   * @throws NodeError `disk-io` if the disk has failed
   */
  storageDone(): void {
    const { pipeline, tracer, clock, raft, snapshots, options } = this.#parts;
    raft.syncTicks = Math.floor(pipeline.syncMs / options.tickMs);
    for (const work of pipeline.takeDurable(clock.tick)) {
      tracer.durable(work);
      if (work.snapshot !== null) this.#installed(work.snapshot);
      for (const response of work.responses) {
        tracer.told(response);
        this.#deliver(response);
      }
    }
    if (raft.term <= pipeline.durableTerm) snapshots.allowUpTo(raft.commitIndex);
    const { failure } = pipeline;
    if (failure !== null) throw new NodeError('disk-io', failure.message, { cause: failure });
  }

  /** Passes a message to the core. If the core rejects the message, this node has not failed. */
  step(message: Message): void {
    try {
      this.#parts.raft.step(message);
    } catch (error) {
      // Examples are a reply from a former member and a proposal at an unsuitable moment. The protocol continues without them.
      if (error instanceof RaftError && error.code !== 'invariant-violated') return;
      throw error;
    }
  }

  #take(ready: Ready): void {
    this.#roleChanges.notice();
    for (const { index, context, timeMs } of ready.readStates)
      this.#parts.reads.confirmed(context, index, timeMs);
    for (const message of ready.messages) this.#route(message);
    this.#parts.tracer.commit(this.#parts.raft.commitIndex);
  }

  #route(message: Message): void {
    const { tracer, pipeline, snapshots, applier, clock } = this.#parts;
    switch (message.type) {
      case 'StorageAppend':
        if (message.snapshot !== null) {
          snapshots.accepted();
          tracer.snapshotAccepted(message.snapshot.index);
        }
        tracer.append(message.entries);
        pipeline.push(message);
        return;
      case 'StorageApply':
        applier.push(message);
        return;
      case 'InstallSnapshot':
        snapshots.send(message, clock.tick);
        return;
      case 'ReadIndexReply':
        this.#deliver(this.#parts.reads.withTime(message));
        return;
      default:
        this.#deliver(message);
    }
  }

  /** Sends a message to a peer or passes it to this node's own core. */
  #deliver(message: Message): void {
    if (message.to === this.#parts.raft.id) this.step(message);
    else if (isPeerMessage(message)) this.#parts.outbox.add(message);
    else throw new NodeError('core-failed', `the core sent ${message.type} to ${message.to}`);
  }

  /** Earlier committed entries belong to the state that the snapshot replaces. They are applied and reported first. */
  #installed(snapshot: Snapshot): void {
    const { snapshots, membership, proposals, reads, machine } = this.#parts;
    const { raftId, epoch } = this.#parts.options;
    this.#apply(Number.POSITIVE_INFINITY);
    snapshots.installed(snapshot);
    proposals.superseded(sequence => machine.hasApplied(raftId, epoch, sequence));
    reads.superseded(machine.highestApplied(raftId, epoch));
    membership.changed(snapshot.confState, snapshot.index);
  }

  #apply(commandBudget: number): void {
    const replies = this.#parts.applier.run(commandBudget);
    for (const reply of replies) this.step(reply);
    if (replies.length > 0) this.#roleChanges.notice();
  }
}

function isPeerMessage(message: Message): message is PeerMessage {
  return message.to > 0 && message.from > 0 && PEER_KINDS.has(message.type);
}

interface AppendObserver {
  readonly nowMs: () => number;
  /** Called when work became durable, or failed, outside `pump`. */
  readonly wake: () => void;
  /** Returns false if nothing depends on more work becoming durable. The driver may then notice it with the next event. */
  readonly isAwaited: () => boolean;
  /** Called with `true` when the disk is full, and with `false` when it has space again. */
  readonly full: (full: boolean) => void;
}

/**
 * Writes the core's storage work to the disk in order, and returns each piece of work once it is durable.
 *
 * A full disk is a state, not a failure. The work that found the disk full stays first in the queue, all later work waits behind it, and the
 * node retries until there is space. Any other error ends the node.
 */
export class AppendPipeline {
  readonly #storage: NodeStorage;
  readonly #snapshots: Snapshots;
  readonly #observer: AppendObserver;
  readonly #bytesMax: number;
  /**
   * Work that contains only a new commit index. No reply depends on it, and no client should wait while it is written. It is therefore
   * written together with the next work, or within a heartbeat interval.
   */
  #commit: StorageAppend | null = null;
  /** Term and vote of the last work that was pushed. */
  #hard: HardState | null = null;
  /** Work that was not passed to the disk yet. */
  #waiting: StorageAppend[] = [];
  /** Work that was passed to the disk, oldest first. */
  #writing: StorageAppend[] = [];
  #durable: StorageAppend[] = [];
  #failure: StoreError | null = null;
  #isFull = false;
  /** Value that the observer received last. */
  #saidFull = false;
  #isPumping = false;
  #unstoredBytes = 0;
  #progressTick = 0;
  /** Time that the last entries or the last term have taken to become durable. */
  syncMs = 0;
  #writtenTerm = 0;
  #durableTerm: number;

  /** The disk counts as behind when more than `bytesMax` bytes are not durable. */
  constructor(storage: NodeStorage, snapshots: Snapshots, bytesMax: number, observer: AppendObserver) {
    this.#storage = storage;
    this.#snapshots = snapshots;
    this.#bytesMax = bytesMax;
    this.#observer = observer;
    this.#durableTerm = storage.recovery.hardState?.term ?? 0;
  }

  /** After any crash, the node starts in this term or a later one. */
  get durableTerm(): number {
    return this.#durableTerm;
  }

  /** The first error other than a full disk. */
  get failure(): StoreError | null {
    return this.#failure;
  }

  /** A follower that needs a snapshot gets no entries, so only the snapshot can find its disk full. */
  get isFull(): boolean {
    return this.#isFull || this.#snapshots.lacksSpace;
  }

  /** Size of the entries that are not durable yet, in bytes. */
  get unstoredBytes(): number {
    return this.#unstoredBytes;
  }

  /** Whether so much work waits for the disk that the node should accept no more. */
  get isBehind(): boolean {
    return this.#unstoredBytes > this.#bytesMax;
  }

  get isWriting(): boolean {
    return this.#writing.length > 0;
  }

  get hasDurable(): boolean {
    return this.#durable.length > 0;
  }

  /** Number of ticks during which work has been waiting without any of it becoming durable. */
  stalledTicks(nowTick: number): number {
    return nowTick - this.#progressTick;
  }

  /** Called once per heartbeat interval. */
  beat(nowTick: number): void {
    this.#retry();
    this.#writeCommit();
    if (this.#waiting.length + this.#writing.length === 0) this.#progressTick = nowTick;
  }

  push(work: StorageAppend): void {
    if (this.#isOnlyCommit(work)) {
      this.#commit = work;
      return;
    }
    for (const entry of work.entries) this.#unstoredBytes += entry.data.length;
    const { hardState } = work;
    const commit = this.#commit?.hardState ?? null;
    this.#waiting.push(hardState === null && commit !== null ? { ...work, hardState: commit } : work);
    this.#commit = null;
    if (hardState !== null) this.#hard = hardState;
  }

  #isOnlyCommit({ entries, hardState, snapshot, responses }: StorageAppend): boolean {
    const isKnown = hardState?.term === this.#hard?.term && hardState?.vote === this.#hard?.vote;
    return (
      isKnown && hardState !== null && entries.length === 0 && snapshot === null && responses.length === 0
    );
  }

  /** Writes a waiting commit index when no other work came that could include it. */
  #writeCommit(): void {
    if (this.#commit === null) return;
    this.#waiting.push(this.#commit);
    this.#commit = null;
    this.pump();
  }

  /** Passes waiting work to the disk. This may block. */
  pump(): void {
    this.#isPumping = true;
    while (this.#failure === null && !this.#isFull) {
      const work = this.#waiting.shift();
      if (work === undefined) break;
      this.#write(work);
    }
    this.#isPumping = false;
    if (this.isFull === this.#saidFull) return;
    this.#saidFull = this.isFull;
    this.#observer.full(this.isFull);
  }

  /** Retries after the disk was full. */
  #retry(): void {
    if (!this.#isFull) return;
    this.#isFull = false;
    this.pump();
  }

  /** Returns the work that became durable since the last call, in order. */
  takeDurable(nowTick: number): readonly StorageAppend[] {
    const durable = this.#durable;
    if (durable.length > 0) {
      this.#durable = [];
      this.#progressTick = nowTick;
    }
    return durable;
  }

  #write(work: StorageAppend): void {
    this.#writing.push(work);
    const { snapshot, entries, hardState } = work;
    const needsSync = entries.length > 0 || work.term > this.#writtenTerm;
    this.#writtenTerm = Math.max(this.#writtenTerm, work.term);
    const startMs = this.#observer.nowMs();
    const done: StoreDone = error => {
      if (needsSync) this.syncMs = this.#observer.nowMs() - startMs;
      this.#done(work, error);
    };
    this.#storage.demandFormat(levelOfEntries(entries));
    if (snapshot === null) this.#storage.append(entries, hardState, done);
    else this.#snapshots.install(snapshot, entries, hardState, done);
  }

  #done(work: StorageAppend, error: StoreError | null): void {
    if (error === null) {
      this.#writing.shift();
      for (const entry of work.entries) this.#unstoredBytes -= entry.data.length;
      this.#durableTerm = Math.max(this.#durableTerm, work.term);
      this.#durable.push(work);
    } else if (error.code === 'disk-full' && this.#writing.at(-1) === work) {
      this.#writing.pop();
      this.#waiting.unshift(work);
      this.#isFull = true;
    } else {
      this.#failure ??= error;
    }
    if (this.#isPumping) return;
    if (error !== null || this.#observer.isAwaited()) this.#observer.wake();
  }
}

/** Returns the highest level of the entries. Membership changes are the same at every level. */
function levelOfEntries(entries: readonly Entry[]): number {
  let level = FIRST_LEVEL;
  for (const { type, data } of entries) if (type === 'normal') level = Math.max(level, levelOf(data));
  return level;
}
