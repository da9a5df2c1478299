/**
 * Sum of the terms of the running hash. Each added or removed entry contributes one term.
 *
 * Terms are mixed in groups. Mixing one term is a long chain of dependent steps, but the steps of different terms are independent, so the processor
 * can overlap them.
 *
 * @module
 */
import { mix } from '../values/content-hash.ts';

export interface HashWords {
  readonly high: number;
  readonly low: number;
}

const TERM_WORDS = 8;
const FIRST_TERMS = 4;
/** Maximum number of terms that wait to be mixed, small enough for the processor cache. */
const TERMS_MAX = 512;

export class HashTerms {
  #waiting = new Int32Array(0);
  /** Number of words that the waiting terms use. */
  #used = 0;
  #high = 0;
  #low = 0;

  /**
   * @param sign -1 if the entry is removed
   * @param kind distinguishes values of different kinds that have equal content
   * @param versionLow low half of the version; `versionHigh` is the high half
   */
  add(
    sign: 1 | -1,
    keyHash: number,
    content: number,
    kind: number,
    deadlineMs: number,
    versionLow: number,
    versionHigh: number,
  ): void {
    if (this.#used === this.#waiting.length) this.#makeRoom();
    const waiting = this.#waiting;
    const at = this.#used;
    waiting[at] = sign;
    waiting[at + 1] = keyHash;
    waiting[at + 2] = content;
    waiting[at + 3] = kind;
    waiting[at + 4] = deadlineMs;
    waiting[at + 5] = deadlineMs / 0x1_0000_0000;
    waiting[at + 6] = versionLow;
    waiting[at + 7] = versionHigh;
    this.#used = at + TERM_WORDS;
  }

  sum(): HashWords {
    this.#mixWaiting();
    return { high: this.#high, low: this.#low };
  }

  #makeRoom(): void {
    const { length } = this.#waiting;
    if (length === TERMS_MAX * TERM_WORDS) {
      this.#mixWaiting();
      return;
    }
    const grown = new Int32Array(Math.min(TERMS_MAX * TERM_WORDS, 4 * length || FIRST_TERMS * TERM_WORDS));
    grown.set(this.#waiting);
    this.#waiting = grown;
  }

  /**
   * Adds the waiting terms to the sum. The high half of a term covers everything that replicas must agree on. The low half covers key and value
   * again, mixed differently.
   */
  #mixWaiting(): void {
    const waiting = this.#waiting;
    let high = this.#high;
    let low = this.#low;
    for (let at = 0; at < this.#used; at += TERM_WORDS) {
      const sign = waiting[at] ?? 0;
      const keyHash = waiting[at + 1] ?? 0;
      const content = waiting[at + 2] ?? 0;
      let first = mix(mix(mix(1, keyHash), content), waiting[at + 3] ?? 0);
      for (let word = at + 4; word < at + TERM_WORDS; word++) first = mix(first, waiting[word] ?? 0);
      high = (high + sign * first) | 0;
      low = (low + sign * mix(mix(2, content), keyHash)) | 0;
    }
    this.#high = high;
    this.#low = low;
    this.#used = 0;
  }
}
