/**
 * A frame whose receiver shares the sender's memory. It carries the messages themselves. The router may still need their bytes, for example
 * for a link with faults, so the frame encodes its messages when something reads the bytes.
 *
 * @module
 */
import type { Entry } from '../../raft/types/entry.ts';
import type { NodeIndex } from '../peer-id.ts';
import { ByteWriter } from './byte-writer.ts';
import { ENTRY_HEAD_BYTES, encodeMessage, kindNumber } from './codec.ts';
import type { Frame } from './frame.ts';
import type { NodeMessage } from './messages.ts';

const HEAD_BYTES = 16;
const COUNT_BYTES = 4;
const NUMBER_BYTES = 8;

interface Encoded {
  readonly ends: readonly number[];
  readonly body: Uint8Array;
}

export class MessageFrame implements Frame {
  readonly from: NodeIndex;
  readonly to: NodeIndex;
  readonly messages: NodeMessage[] = [];
  readonly kinds: number[] = [];
  bytes = 0;
  #encoded: Encoded | null = null;

  constructor(from: NodeIndex, to: NodeIndex) {
    this.from = from;
    this.to = to;
  }

  /** Adds a message. It must not be changed afterwards. `bytes` is its `plainBytes`. */
  add(message: NodeMessage, bytes: number): void {
    this.messages.push(message);
    this.kinds.push(kindNumber(message.type));
    this.bytes += bytes;
  }

  get ends(): readonly number[] {
    return this.#encode().ends;
  }

  get body(): Uint8Array {
    return this.#encode().body;
  }

  #encode(): Encoded {
    if (this.#encoded !== null) return this.#encoded;
    const out = new ByteWriter();
    const ends = this.messages.map(message => {
      encodeMessage(out, message);
      return out.length;
    });
    this.#encoded = { ends, body: out.take() };
    return this.#encoded;
  }
}

/**
 * Returns the encoded size of a message that a `MessageFrame` can carry, or null for any other message. These are the messages of reads and
 * writes. The others are rare, or are handled by the transport, such as quiet heartbeats.
 */
export function plainBytes(message: NodeMessage): number | null {
  switch (message.type) {
    case 'AppendEntries':
      return HEAD_BYTES + 3 * NUMBER_BYTES + entriesBytes(message.entries);
    case 'AppendEntriesReply':
      return HEAD_BYTES + 3 * NUMBER_BYTES + 1;
    case 'Propose':
      return HEAD_BYTES + entriesBytes(message.entries);
    case 'Heartbeat':
      return message.quiet === true ? null : HEAD_BYTES + 2 * NUMBER_BYTES;
    case 'HeartbeatReply':
      return HEAD_BYTES + NUMBER_BYTES;
    case 'ReadIndex':
      return HEAD_BYTES + COUNT_BYTES + message.context.length;
    case 'ReadIndexReply':
      return HEAD_BYTES + NUMBER_BYTES + COUNT_BYTES + message.context.length;
    default:
      return null;
  }
}

function entriesBytes(entries: readonly Entry[]): number {
  let bytes = COUNT_BYTES;
  for (const { data } of entries) bytes += ENTRY_HEAD_BYTES + data.length;
  return bytes;
}
