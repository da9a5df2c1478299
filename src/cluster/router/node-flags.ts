/**
 * Memory that a node's thread shares with the runtime and its peers. It contains the pause switch, counters for the
 * mailbox, whether a client watches the cluster, the last quiet heartbeat of the leader, and the time at which a
 * sleeping node wants to be woken.
 *
 * The flags work even while the node's event loop does not run: a paused node sleeps on the pause switch itself.
 *
 * @module
 */
import type { QuietHeartbeat } from '../../store/node/wire/frame.ts';
import { raftId } from '../../store/raft/types/ids.ts';
import { MACHINE_TIME } from '../common/time/cluster-time.ts';
import { MAILBOX_COUNT_WORDS, MailboxCounts } from './mailbox-counts.ts';
import { ACTIVITY_WORDS, NodeActivity } from './node-activity.ts';

/** Counts pauses and resumes. An odd value means paused. */
const PAUSED = 0;
const WATCHED = 1;
/** Leader that the node follows, and the low 32 bits of its term. The leader is 0 if there is none. */
const LEADER = 2;
const LEADER_TERM = 3;
/** Number of quiet heartbeats so far, and the sender, term and arrival time of the last one. */
const HEARD_COUNT = 4;
const HEARD_LEADER = 5;
const HEARD_TERM = 6;
const HEARD_AT = 7;
/** Minimum length of a sleep, in milliseconds, from which a `SleepWatch` wakes the node. 0: no watch wakes the node. */
const WAKE_PROMISE = 8;
/** Time at which the sleeping node wants to be woken. 0: no wake-up needed. */
const WAKE_AT = 9;
/** Two doubles, which take four words. */
const PROGRESS = 10;
/** Whether frames wait in the node's rings, as one of the three values below. */
const RINGS = 14;
const ACTIVITY = 15;
const MAILBOX = ACTIVITY + ACTIVITY_WORDS;
const WORDS = MAILBOX + MAILBOX_COUNT_WORDS;

/** The node has read its rings, and must be woken for the next frame. */
const RINGS_IDLE = 0;
/** The node has read its rings, and checks again at the end of its turn. */
const RINGS_WATCHED = 1;
const RINGS_FILLED = 2;

interface ReceivedHeartbeat extends QuietHeartbeat {
  readonly agoMs: number;
}

export const createNodeFlags = (): SharedArrayBuffer =>
  new SharedArrayBuffer(WORDS * Int32Array.BYTES_PER_ELEMENT);

export class NodeFlags {
  readonly #words: Int32Array;
  /** Memory for the `Progress` of the node's state machine. */
  readonly progress: Float64Array;
  readonly mailbox: MailboxCounts;
  readonly activity: NodeActivity;
  readonly #clockMs: () => number;
  #heardCount = 0;

  /** @param clockMs milliseconds of a clock that all users of this memory share */
  constructor(shared: SharedArrayBuffer, clockMs: () => number = MACHINE_TIME.sharedMs) {
    this.#words = new Int32Array(shared);
    this.progress = new Float64Array(shared, PROGRESS * Int32Array.BYTES_PER_ELEMENT, 2);
    this.mailbox = new MailboxCounts(this.#words.subarray(MAILBOX));
    this.activity = new NodeActivity(this.#words.subarray(ACTIVITY, MAILBOX));
    this.#clockMs = clockMs;
  }

  /** Current time modulo 2^32. */
  #nowMs(): number {
    return Math.floor(this.#clockMs()) | 0;
  }

  get isPaused(): boolean {
    return isOdd(Atomics.load(this.#words, PAUSED));
  }

  pause(): void {
    if (!this.isPaused) Atomics.add(this.#words, PAUSED, 1);
  }

  resume(): void {
    if (this.isPaused) Atomics.add(this.#words, PAUSED, 1);
    Atomics.notify(this.#words, PAUSED);
  }

  /**
   * Blocks the calling thread until `resume`. Returns immediately if the node is not paused. `onPaused` is called once
   * per pause, before the thread sleeps. This includes a new pause that follows a resume so quickly that the thread has
   * not woken up in between.
   */
  sleepWhilePaused(onPaused: () => void): void {
    for (;;) {
      const pause = Atomics.load(this.#words, PAUSED);
      if (!isOdd(pause)) return;
      onPaused();
      Atomics.wait(this.#words, PAUSED, pause);
    }
  }

  /** True if a client watches the status at an interval. */
  get isWatched(): boolean {
    return Atomics.load(this.#words, WATCHED) === 1;
  }

  setWatched(isWatched: boolean): void {
    Atomics.store(this.#words, WATCHED, isWatched ? 1 : 0);
  }

  /**
   * Called by the node when its leader or term changes. Quiet heartbeats of this leader in this term do not wake the
   * node. `leader` is 0 if the node follows no leader.
   */
  follow(leader: number, term: number): void {
    Atomics.store(this.#words, LEADER, 0);
    Atomics.store(this.#words, LEADER_TERM, term | 0);
    Atomics.store(this.#words, LEADER, leader);
  }

  /** Stores a quiet heartbeat. @returns false if the node follows a different leader or term; nothing was stored then */
  publishHeartbeat({ leader, term }: QuietHeartbeat): boolean {
    const words = this.#words;
    if (Atomics.load(words, LEADER) !== leader || Atomics.load(words, LEADER_TERM) !== (term | 0))
      return false;
    Atomics.store(words, HEARD_LEADER, leader);
    Atomics.store(words, HEARD_TERM, term | 0);
    Atomics.store(words, HEARD_AT, this.#nowMs());
    Atomics.add(words, HEARD_COUNT, 1);
    return true;
  }

  /** Returns the last quiet heartbeat once, or null if there was none since the last call. `term` is modulo 2^32. */
  takeHeartbeat(): ReceivedHeartbeat | null {
    const words = this.#words;
    const count = Atomics.load(words, HEARD_COUNT);
    if (count === this.#heardCount) return null;
    this.#heardCount = count;
    const leader = raftId(Atomics.load(words, HEARD_LEADER));
    const agoMs = Math.max(0, (this.#nowMs() - Atomics.load(words, HEARD_AT)) | 0);
    return { leader, term: Atomics.load(words, HEARD_TERM), agoMs };
  }

  /** Promises that a `SleepWatch` checks the wake-up time at least every `intervalMs`. */
  promiseWake(intervalMs: number): void {
    Atomics.store(this.#words, WAKE_PROMISE, Math.ceil(intervalMs));
  }

  /**
   * Called by the node when it has nothing to do for `delayMs`.
   * @returns true if the watch will wake the node; otherwise the node needs its own timer
   */
  sleep(delayMs: number): boolean {
    const words = this.#words;
    const promiseMs = Atomics.load(words, WAKE_PROMISE);
    const isWoken = promiseMs > 0 && delayMs >= promiseMs;
    Atomics.store(words, WAKE_AT, isWoken ? (this.#nowMs() + Math.ceil(delayMs)) | 0 || 1 : 0);
    return isWoken;
  }

  /**
   * Returns the time in milliseconds until the node must be woken, 0 or less if it is due, and null if the node does
   * not sleep. After a quiet heartbeat, the node can sleep for at least `timeoutMs`, because an earlier wake-up would
   * only show that the leader is alive.
   */
  wakeDueInMs(timeoutMs: number): number | null {
    const words = this.#words;
    const wakeAt = Atomics.load(words, WAKE_AT);
    if (wakeAt === 0) return null;
    const nowMs = this.#nowMs();
    const asNotedMs = (wakeAt - nowMs) | 0;
    if (Atomics.load(words, HEARD_COUNT) === 0) return asNotedMs;
    const sinceHeardMs = (nowMs - Atomics.load(words, HEARD_AT)) | 0;
    // A negative time means that the clock has wrapped around, so the age of the heartbeat is unknown.
    return sinceHeardMs < 0 ? asNotedMs : Math.max(asNotedMs, timeoutMs - sinceHeardMs);
  }

  /** Clears the wake-up time. @returns false if it was already cleared or has just been replaced */
  takeWake(): boolean {
    const wakeAt = Atomics.load(this.#words, WAKE_AT);
    return wakeAt !== 0 && Atomics.compareExchange(this.#words, WAKE_AT, wakeAt, 0) === wakeAt;
  }

  /** Called after a frame was written to one of the node's rings. @returns true if the caller must wake the node */
  fillRings(): boolean {
    return Atomics.exchange(this.#words, RINGS, RINGS_FILLED) === RINGS_IDLE;
  }

  /** Called by the node before a turn. Until `leaveRings`, senders do not wake it. @returns true if it must read its rings */
  watchRings(): boolean {
    return Atomics.exchange(this.#words, RINGS, RINGS_WATCHED) === RINGS_FILLED;
  }

  /** Called by the node after a turn. @returns false if frames have arrived meanwhile, so that it needs another turn */
  leaveRings(): boolean {
    return Atomics.compareExchange(this.#words, RINGS, RINGS_WATCHED, RINGS_IDLE) !== RINGS_FILLED;
  }
}

const isOdd = (count: number): boolean => (count & 1) === 1;
