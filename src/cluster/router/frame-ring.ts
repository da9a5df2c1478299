/**
 * A queue of small frames in shared memory, from one node's thread to another's. A frame on a `MessagePort` costs both
 * threads a serialization, a new `ArrayBuffer` and an event. A frame in the ring costs two short copies.
 *
 * The sender publishes a frame only after it has written all of it, so a sender that is killed leaves no partial frame.
 * A frame that does not fit takes the port. Later frames follow it there until the receiver has caught up, so the link
 * keeps its order.
 *
 * @module
 */
import type { NodeIndex } from '../../store/node/peer-id.ts';
import type { Frame } from '../../store/node/wire/frame.ts';

/** Number of words written and read so far, and of frames that the receiver has taken from the port. All are modulo 2^32. */
const WRITTEN = 0;
const READ = 1;
const TAKEN_FROM_PORT = 2;
/** A record consists of the number of messages, the kind and end of each, and the body. */
const FIRST_RECORD = 3;
/** In place of a record: the next record is at the start of the ring. */
const WRAPPED = -1;

/** A power of two, so that positions survive the overflow of the counters. */
const RING_WORDS = 4_096;
/** Above this size, transferring the buffer is cheaper than copying it twice. */
const RECORD_WORDS_MAX = 1_024;
/** Received bodies share buffers of this size. A log entry keeps its whole buffer in memory, so the size is small. */
const SLAB_BYTES = 2_048;

const wordsOf = (messages: number, bodyBytes: number): number => 1 + 2 * messages + ((bodyBytes + 3) >> 2);

export const createFrameRing = (): SharedArrayBuffer =>
  new SharedArrayBuffer(4 * (FIRST_RECORD + RING_WORDS));

export class RingWriter {
  readonly #words: Int32Array;
  readonly #bytes: Uint8Array;
  #written = 0;
  #leftToPort = 0;

  constructor(ring: SharedArrayBuffer) {
    this.#words = new Int32Array(ring);
    this.#bytes = new Uint8Array(ring);
  }

  /** @returns false if the ring does not take the frame. The caller must then send it through the port. */
  write(frame: Frame): boolean {
    const words = this.#words;
    const { kinds, ends, body } = frame;
    const size = wordsOf(kinds.length, body.length);
    const position = this.#written & (RING_WORDS - 1);
    const skipped = position + size > RING_WORDS ? RING_WORDS - position : 0;
    const written = (this.#written + skipped + size) | 0;
    const isPlain = frame.ids === undefined && frame.quiet === undefined;
    const fits = size <= RECORD_WORDS_MAX && ((written - Atomics.load(words, READ)) | 0) <= RING_WORDS;
    if (!isPlain || !fits || Atomics.load(words, TAKEN_FROM_PORT) !== this.#leftToPort) {
      this.#leftToPort = (this.#leftToPort + 1) | 0;
      return false;
    }
    if (skipped > 0) words[FIRST_RECORD + position] = WRAPPED;
    let at = FIRST_RECORD + (skipped > 0 ? 0 : position);
    words[at++] = kinds.length;
    for (let message = 0; message < kinds.length; message++) {
      words[at++] = kinds[message] ?? 0;
      words[at++] = ends[message] ?? 0;
    }
    this.#bytes.set(body, 4 * at);
    this.#written = written;
    Atomics.store(words, WRITTEN, written);
    return true;
  }
}

export class RingReader {
  readonly #words: Int32Array;
  readonly #bytes: Uint8Array;
  readonly #from: NodeIndex;
  readonly #to: NodeIndex;
  #read = 0;
  #slab = new Uint8Array(0);
  #slabUsed = 0;

  constructor(ring: SharedArrayBuffer, from: NodeIndex, to: NodeIndex) {
    this.#words = new Int32Array(ring);
    this.#bytes = new Uint8Array(ring);
    this.#from = from;
    this.#to = to;
  }

  /** Passes all waiting frames to `take`. Their bodies share buffers, so they must not be transferred. */
  readAll(take: (frame: Frame) => void): void {
    const written = Atomics.load(this.#words, WRITTEN);
    if (written === this.#read) return;
    while (this.#read !== written) take(this.#next());
    Atomics.store(this.#words, READ, written);
  }

  /** Passes a frame that came through the port to `take`, after the earlier frames in the ring. */
  readWith(frame: Frame, take: (frame: Frame) => void): void {
    this.readAll(take);
    take(frame);
    Atomics.add(this.#words, TAKEN_FROM_PORT, 1);
  }

  #next(): Frame {
    const words = this.#words;
    const position = this.#read & (RING_WORDS - 1);
    const skipped = words[FIRST_RECORD + position] === WRAPPED ? RING_WORDS - position : 0;
    let at = FIRST_RECORD + (skipped > 0 ? 0 : position);
    const messages = words[at++] ?? 0;
    const kinds: number[] = [];
    const ends: number[] = [];
    for (let message = 0; message < messages; message++) {
      kinds.push(words[at++] ?? 0);
      ends.push(words[at++] ?? 0);
    }
    const length = ends[messages - 1] ?? 0;
    this.#read = (this.#read + skipped + wordsOf(messages, length)) | 0;
    return { from: this.#from, to: this.#to, kinds, ends, body: this.#copy(4 * at, length) };
  }

  #copy(start: number, length: number): Uint8Array {
    if (this.#slabUsed + length > this.#slab.length) {
      this.#slab = new Uint8Array(Math.max(SLAB_BYTES, length));
      this.#slabUsed = 0;
    }
    const body = this.#slab.subarray(this.#slabUsed, this.#slabUsed + length);
    body.set(this.#bytes.subarray(start, start + length));
    this.#slabUsed += length;
    return body;
  }
}
