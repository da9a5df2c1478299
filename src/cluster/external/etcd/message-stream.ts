/**
 * The stream of messages from one member to another. Each message follows its length, which is an 8-byte big-endian number.
 *
 * @module
 */
import { InvalidValue } from '../../../base/text/invalid-value.ts';

const HEADER_BYTES = 8;
/** Maximum size of a message. etcd's own limit is larger, but test clusters do not need such messages. */
export const MAX_MESSAGE_BYTES = 64 * 1024 * 1024;

/** Divides a stream into messages. */
export class MessageReader {
  #chunks: Uint8Array[] = [];
  #bytes = 0;
  /** Length of the next message. Null until its header is read. */
  #needed: number | null = null;

  /** Returns the messages that this chunk completes. @throws RangeError if a message is too long */
  push(chunk: Uint8Array): readonly Uint8Array[] {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    const messages: Uint8Array[] = [];
    for (;;) {
      if (this.#needed === null) {
        if (this.#bytes < HEADER_BYTES) return messages;
        this.#needed = lengthIn(this.#take(HEADER_BYTES));
      }
      if (this.#bytes < this.#needed) return messages;
      messages.push(this.#take(this.#needed));
      this.#needed = null;
    }
  }

  #take(count: number): Uint8Array {
    const [first] = this.#chunks;
    const all = first !== undefined && this.#chunks.length === 1 ? first : Buffer.concat(this.#chunks);
    this.#bytes -= count;
    this.#chunks = this.#bytes === 0 ? [] : [all.subarray(count)];
    return all.subarray(0, count);
  }
}

function lengthIn(header: Uint8Array): number {
  const view = new DataView(header.buffer, header.byteOffset, HEADER_BYTES);
  const length = view.getUint32(0) * 2 ** 32 + view.getUint32(4);
  if (length > MAX_MESSAGE_BYTES) throw new InvalidValue(`a message of ${length} bytes`);
  return length;
}

/** Returns a message in the format of the stream. */
export function withHeader(message: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + message.length);
  new DataView(bytes.buffer).setUint32(4, message.length);
  bytes.set(message, HEADER_BYTES);
  return bytes;
}
