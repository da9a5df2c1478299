/**
 * Limits the bytes in flight to a member that is behind. Its entries and the chunks of its snapshot then arrive as fast as the link allows,
 * but hardly queue on the link.
 *
 * The speed of the link is unknown, and heartbeats may wait in the same queue. So the window begins with one small message. Each reply shows
 * a rate that the link has reached. The window is what the link carries at the best recent rate in its shortest round trip, plus a short wait.
 *
 * A link that has become longer looks like a queue, and would shrink the window for good. So after the window has shrunk much, the leader
 * lets the link drain, and measures the round trip of a single message. BBR (draft-ietf-ccwg-bbr) has both ideas.
 *
 * All times are in ticks.
 *
 * @module
 */
import type { Acknowledged } from '../tracker/inflights.ts';

/** The smallest window and the smallest message. A link of 10 kB/s carries it in 51 ms. */
const MIN_BYTES = 512;
/** A window leaves in this many messages, so that replies keep the link busy and heartbeats fit between the messages. */
const MESSAGES = 4;
/** A link that has lost a message gets fewer and larger messages, because each loss costs a round trip. */
const AFTER_LOSS = { messages: 2, minBytes: 2 * MIN_BYTES };
/** The window is at most so many times the bytes that the link has had in flight. One reply may overstate the rate, and a loss wastes a whole window. */
const MAX_GROWTH = { usual: 8, lossy: 2 };
/** The best of so many replies sets the window. One stall of a machine delays a whole window. */
const RECENT_REPLIES = 2 * MESSAGES;
/** A message may wait for this share of the election timeout, and longer on a long link. */
const WAIT_SHARE = 1 / 6;
/** The link drains when the window is below this share of its peak. */
const DRAIN_SHARE = 0.6;
/** A measured time may be too short, because the clock counts whole ticks. */
const CLOCK_ERROR_TICKS = 0.5;

export interface Delivery extends Acknowledged {
  /** Whether the reply has waited for a sync, and perhaps for the sync before that one. */
  readonly awaitsDisk: boolean;
}

interface Leader {
  /** Returns the windows of all members, which may share one link. */
  windows(): readonly SendWindow[];
  /** The time that all windows have in common. The times of chunks come from another clock. */
  now(): number;
}

const wasAlone = ({ bytes, messages, inflightBytes }: Delivery): boolean =>
  messages === 1 && inflightBytes <= bytes;
const rateOf = (bytes: number, ticks: number): number => bytes / (ticks + CLOCK_ERROR_TICKS);

export class SendWindow {
  readonly #waitTicks: number;
  readonly #leader: Leader;
  /** The size that each recent reply allows. */
  #sizes: readonly number[];
  #peakBytes = 0;
  #hasEverQueued = false;
  /** A link that loses messages lets the window grow only slowly beyond this size. Infinite until a loss. */
  #lossyBytes = Number.POSITIVE_INFINITY;
  #shortestTicks = Number.POSITIVE_INFINITY;
  #smallestBytes = Number.POSITIVE_INFINITY;
  #roundTripTicks: number;
  /** The replies of the last round trip. */
  #replies: readonly { readonly bytes: number; readonly at: number }[] = [];
  /** While the link drains: the leader's time from which on it has no queue. */
  #drainedAt: number | null = null;

  /** @param deliveredBytes what the link has delivered in the last election timeout */
  constructor(electionTicks: number, deliveredBytes: number, leader: Leader) {
    this.#waitTicks = WAIT_SHARE * electionTicks;
    this.#roundTripTicks = this.#waitTicks;
    this.#sizes = [WAIT_SHARE * deliveredBytes];
    this.#leader = leader;
  }

  /** A further message leaves while fewer bytes are in flight. */
  get bytes(): number {
    return this.#drainedAt === null ? this.#fullBytes : 1;
  }

  get #fullBytes(): number {
    return Math.max(MIN_BYTES, ...this.#sizes);
  }

  get #hasQueue(): boolean {
    return 2 * (this.#roundTripTicks - this.#shortestTicks) > this.#waitTicks;
  }

  get #isLossy(): boolean {
    return Number.isFinite(this.#lossyBytes);
  }

  /** What the link has carried in its target time, at the best recent rate. Infinite if no message has had to wait. */
  get linkBytes(): number {
    return this.#hasEverQueued ? this.#fullBytes : Number.POSITIVE_INFINITY;
  }

  /** Size of the next message. */
  get messageBytes(): number {
    const { bytes } = this;
    const share = this.#isLossy
      ? Math.max(Math.min(bytes, AFTER_LOSS.minBytes), bytes / AFTER_LOSS.messages)
      : bytes / MESSAGES;
    return Math.max(MIN_BYTES, Math.floor(share));
  }

  /** The last round trip. A shorter silence is no sign of loss. */
  get roundTripTicks(): number {
    return this.#roundTripTicks;
  }

  acknowledged(delivery: Delivery, now: number): void {
    const { bytes, sentAt, inflightBytes } = delivery;
    this.#roundTripTicks = now - sentAt;
    if (this.#drainedAt !== null) {
      if (this.#leader.now() - this.#roundTripTicks < this.#drainedAt || !wasAlone(delivery)) return;
      this.forgetRoundTrips();
    }
    this.#shortestTicks = Math.min(this.#shortestTicks, this.#roundTripTicks);
    this.#smallestBytes = Math.min(this.#smallestBytes, bytes);
    this.#hasEverQueued ||= this.#hasQueue;
    const targetTicks = this.#targetTicks(delivery);
    const rate = Math.max(rateOf(inflightBytes, this.#roundTripTicks), this.#burstRate(delivery, now));
    const growth = this.#fullBytes >= this.#lossyBytes ? MAX_GROWTH.lossy : MAX_GROWTH.usual;
    const size = Math.min(rate * targetTicks, Math.max(this.#fullBytes, growth * inflightBytes));
    this.#sizes = [...this.#sizes, size].slice(-RECENT_REPLIES);
    this.#peakBytes = Math.max(this.#peakBytes, this.#fullBytes);

    const hasShrunk = Math.max(...this.#sizes) < DRAIN_SHARE * this.#peakBytes;
    if (!hasShrunk || this.#roundTripTicks <= targetTicks) return;
    // All windows drain together. Otherwise each would take the queue of the others for distance.
    const windows = this.#leader.windows();
    const drainedAt =
      windows.length > 1 ? this.#leader.now() + this.#roundTripTicks : Number.NEGATIVE_INFINITY;
    for (const window of windows) window.#drainedAt = drainedAt;
  }

  /** Returns the round trip at which the window neither grows nor shrinks. */
  #targetTicks(delivery: Delivery): number {
    // A long link gets a longer wait, because a window that is too small costs it most.
    // The shortest round trip may be one sync, and a message behind another may wait for two. It may also be the time of the smallest
    // message on a narrow link, where a loss would waste the further messages.
    const mayWaste = this.#isLossy && delivery.bytes <= 2 * this.#smallestBytes;
    const allowsSync = delivery.awaitsDisk && !wasAlone(delivery) && !mayWaste;
    const extraTicks = allowsSync ? this.#shortestTicks : Math.min(this.#shortestTicks, this.#waitTicks);
    return this.#shortestTicks + this.#waitTicks + extraTicks;
  }

  /**
   * Returns the rate of the link itself, as far as this reply shows it. The bytes of a whole round trip understate that rate, because the
   * link is idle while a small window travels or waits for a sync. The window would then need many round trips to grow.
   */
  #burstRate({ bytes, messages, sentAt, awaitsDisk }: Delivery, now: number): number {
    const earlier = this.#replies.filter(({ at }) => at > sentAt);
    this.#replies = [...earlier, { bytes, at: now }];
    const followingBytes = this.#replies.slice(1).reduce((sum, reply) => sum + reply.bytes, 0);
    // Messages that leave together arrive at the rate of the link. Jitter may push their replies closer together.
    const bySpacing = rateOf(followingBytes, now - (earlier[0]?.at ?? now)) / 2;
    // A larger message takes longer than the smallest one by the time of its further bytes.
    const bySize = rateOf(bytes - this.#smallestBytes, this.#roundTripTicks - this.#shortestTicks);
    // If one sync covers several messages, the disk holds them up and the link has room. A lost reply looks the same.
    const isBatched = awaitsDisk && messages > 1 && !this.#isLossy;
    const byBatch = isBatched ? 2 * rateOf(bytes, now - (earlier.at(-1)?.at ?? sentAt)) : 0;
    return Math.max(bySpacing, bySize, byBatch);
  }

  /**
   * The member discards all messages behind a lost one, so fewer messages waste fewer bytes. A small message is lost as often as a large
   * one, so the messages shrink only if they queue.
   */
  lost(maxMessageBytes: number): void {
    this.#lossyBytes = MESSAGES * maxMessageBytes;
    this.limit(Math.max(this.#hasQueue ? MIN_BYTES : this.#lossyBytes, this.#fullBytes / 2));
  }

  /** Call this when the member returns from an absence, because its link may have changed. */
  restart(): void {
    this.limit(MIN_BYTES);
    this.forgetRoundTrips();
  }

  /** Call this between entries and chunks. Only the reply to an entry waits for the disk. */
  forgetRoundTrips(): void {
    this.#shortestTicks = Number.POSITIVE_INFINITY;
    this.#smallestBytes = Number.POSITIVE_INFINITY;
    this.#replies = [];
    this.#peakBytes = 0;
    this.#drainedAt = null;
  }

  limit(maxBytes: number): void {
    this.#sizes = this.#sizes.map(size => Math.min(size, maxBytes));
    this.#peakBytes = Math.min(this.#peakBytes, maxBytes);
  }
}
