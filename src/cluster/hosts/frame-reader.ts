/**
 * Splits a byte stream into frames. Memory use depends only on the bytes that have arrived, never on the length in a
 * header.
 *
 * @module
 */
import { LinkError } from './link-error.ts';
import { FRAME_TYPES, type FrameType, HEADER_BYTES } from './wire.ts';

export interface LinkFrame {
  readonly type: FrameType;
  readonly flags: number;
  /** May be a view of a larger buffer. */
  readonly payload: Buffer;
}

export class FrameReader {
  /** Maximum payload size. A longer payload is an error. The limit may be raised once the peer has identified itself. */
  maxPayloadBytes: number;
  readonly #onFrame: (frame: LinkFrame) => void;
  #chunks: Buffer[] = [];
  #bytes = 0;
  /** Number of bytes that must have arrived before the next frame can be processed. */
  #neededBytes = HEADER_BYTES;

  constructor(maxPayloadBytes: number, onFrame: (frame: LinkFrame) => void) {
    this.maxPayloadBytes = maxPayloadBytes;
    this.#onFrame = onFrame;
  }

  /** @throws LinkError `garbage`, `frame-too-long`; the stream cannot be read any further then */
  push(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    if (this.#bytes < this.#neededBytes) return;
    const [only] = this.#chunks;
    let bytes = this.#chunks.length === 1 && only !== undefined ? only : Buffer.concat(this.#chunks);
    this.#neededBytes = HEADER_BYTES;
    while (bytes.length >= HEADER_BYTES) {
      const end = HEADER_BYTES + this.#payloadBytes(bytes);
      if (bytes.length < end) {
        this.#neededBytes = end;
        break;
      }
      this.#onFrame({
        type: typeOf(bytes),
        flags: bytes[5] ?? 0,
        payload: bytes.subarray(HEADER_BYTES, end),
      });
      bytes = bytes.subarray(end);
    }
    this.#chunks = bytes.length === 0 ? [] : [bytes];
    this.#bytes = bytes.length;
  }

  #payloadBytes(bytes: Buffer): number {
    // Check the type before the length, because random data usually has both wrong.
    typeOf(bytes);
    const length = bytes.readUInt32LE(0);
    if (length > this.maxPayloadBytes) {
      const text = `it announces a frame of ${length} bytes; ${this.maxPayloadBytes} are allowed`;
      throw new LinkError('frame-too-long', text);
    }
    return length;
  }
}

function typeOf(bytes: Buffer): FrameType {
  const type = FRAME_TYPES[bytes[4] ?? 0];
  if (type === undefined) throw new LinkError('garbage', `there is no type of frame ${bytes[4]}`);
  return type;
}
