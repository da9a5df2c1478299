/**
 * Counts the frames that wait for a node, in shared memory.
 *
 * Each link has its own counters, so that the node can clear them when the link ends. A sender that is killed may have
 * counted a frame that it never sent.
 *
 * @module
 */

export interface FrameCount {
  readonly frames: number;
  readonly bytes: number;
}

/** The link from the runtime's thread, which ends only with the node. */
export const RUNTIME_LINK = 0;
/** Returns the link from the thread of another node. */
export const linkFrom = (node: number): number => node + 1;

/** Node numbers are below 255. */
const LINKS_MAX = 256;
/** The first word is the highest link in use. The counters of the links follow. */
const LAST_LINK = 0;
/** Totals of a link, modulo 2^32. Only the sender writes the first two, and only the node writes the others. */
const POSTED_FRAMES = 0;
const POSTED_BYTES = 1;
const CONSUMED_FRAMES = 2;
const CONSUMED_BYTES = 3;
const WORDS_PER_LINK = 4;

const startOf = (link: number): number => 1 + link * WORDS_PER_LINK;

export const MAILBOX_COUNT_WORDS = 1 + LINKS_MAX * WORDS_PER_LINK;

export class MailboxCounts {
  readonly #words: Int32Array;

  constructor(words: Int32Array) {
    this.#words = words;
  }

  /**
   * Called by the runtime before a new sender gets the link.
   * @returns what the earlier senders have posted
   */
  open(link: number): FrameCount {
    if (link > Atomics.load(this.#words, LAST_LINK)) Atomics.store(this.#words, LAST_LINK, link);
    return this.#posted(link);
  }

  /** Called by the node when a sender has ended. Only the frames after `posted` still count as waiting. */
  clear(link: number, posted: FrameCount = this.#posted(link)): void {
    Atomics.store(this.#words, startOf(link) + CONSUMED_FRAMES, posted.frames);
    Atomics.store(this.#words, startOf(link) + CONSUMED_BYTES, posted.bytes);
  }

  countPosted(link: number, bytes: number): void {
    Atomics.add(this.#words, startOf(link) + POSTED_FRAMES, 1);
    Atomics.add(this.#words, startOf(link) + POSTED_BYTES, bytes);
  }

  countConsumed(link: number, bytes: number): void {
    Atomics.add(this.#words, startOf(link) + CONSUMED_FRAMES, 1);
    Atomics.add(this.#words, startOf(link) + CONSUMED_BYTES, bytes);
  }

  /** Returns what waits on all links together. */
  waiting(): FrameCount {
    const last = startOf(Atomics.load(this.#words, LAST_LINK));
    let frames = 0;
    let bytes = 0;
    for (let at = startOf(RUNTIME_LINK); at <= last; at += WORDS_PER_LINK) {
      frames += this.#difference(at + POSTED_FRAMES, at + CONSUMED_FRAMES);
      bytes += this.#difference(at + POSTED_BYTES, at + CONSUMED_BYTES);
    }
    return { frames, bytes };
  }

  /** Uses plain reads, because each post sums all links. The node may consume a frame between the two reads. */
  #difference(posted: number, consumed: number): number {
    return Math.max(0, ((this.#words[posted] ?? 0) - (this.#words[consumed] ?? 0)) | 0);
  }

  #posted(link: number): FrameCount {
    return {
      frames: Atomics.load(this.#words, startOf(link) + POSTED_FRAMES),
      bytes: Atomics.load(this.#words, startOf(link) + POSTED_BYTES),
    };
  }
}
