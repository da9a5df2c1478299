/**
 * Limits the bytes of several connections together. The connections take turns, a packet at a time.
 *
 * @module
 */
import { Transform } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

const PACKET_BYTES = 1460;
/** The link may make up for this much idle time, as a token bucket does. */
const BURST_MS = 50;

export class Throttle {
  bytesPerSecond = Number.POSITIVE_INFINITY;
  /** Bytes that have passed. */
  bytes = 0;
  #freeAtMs = 0;

  /** Returns the stream for one direction of a connection. */
  stream(): Transform {
    const stream: Transform = new Transform({
      transform: (chunk: Buffer, _encoding, done) => void this.#pass(chunk, stream).then(() => done(), done),
    });
    return stream;
  }

  /** A timer that fires late within a chunk costs no bandwidth, because the next packets make up for it. */
  async #pass(chunk: Buffer, stream: Transform): Promise<void> {
    this.#freeAtMs = Math.max(this.#freeAtMs, performance.now() - BURST_MS);
    for (let at = 0; at < chunk.length; at += PACKET_BYTES) {
      const packet = chunk.subarray(at, at + PACKET_BYTES);
      this.#freeAtMs += (1000 * packet.length) / this.bytesPerSecond;
      const waitMs = this.#freeAtMs - performance.now();
      if (waitMs > 0) await sleep(waitMs);
      this.bytes += packet.length;
      stream.push(packet);
    }
  }
}
