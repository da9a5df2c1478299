/**
 * Limits the bytes of several connections together. The connections take turns, a packet at a time.
 *
 * @module
 */
import { Transform } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

const PACKET_BYTES = 1460;
/** Timers fire late, so the link may make up for this much idle time. */
const BURST_MS = 20;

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

  async #pass(chunk: Buffer, stream: Transform): Promise<void> {
    for (let at = 0; at < chunk.length; at += PACKET_BYTES) {
      const packet = chunk.subarray(at, at + PACKET_BYTES);
      await this.#turn(packet.length);
      stream.push(packet);
    }
  }

  async #turn(bytes: number): Promise<void> {
    const nowMs = performance.now();
    this.#freeAtMs = Math.max(this.#freeAtMs, nowMs - BURST_MS) + (1000 * bytes) / this.bytesPerSecond;
    if (this.#freeAtMs > nowMs) await sleep(this.#freeAtMs - nowMs);
    this.bytes += bytes;
  }
}
