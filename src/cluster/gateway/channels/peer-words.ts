/**
 * The format of the messages between gateways: one byte for the type, and then texts.
 *
 * @module
 */
import { ByteReader } from '../../../store/kv/bytes/byte-reader.ts';
import { ByteWriter } from '../../../store/kv/bytes/byte-writer.ts';

/** Never change the meaning of a number, because nodes of different versions can be in one cluster. */
export const PEER_MESSAGE = {
  /** An answer without texts means that the node has not executed the request, or does not know its type. */
  answer: 0,
  publish: 1,
  publishShard: 2,
  /** These types ask which channels, patterns or shard channels have subscribers. */
  channelNames: 3,
  patternNames: 4,
  shardNames: 5,
  /** These types ask how many subscribers each of the given channels has. */
  channelCounts: 6,
  shardCounts: 7,
  /** Asks how many clients a message to a channel would reach. */
  receivers: 8,
  /** Says that the given node has subscribers. It gets no answer. */
  heartbeat: 9,
  /** A subcommand of CLIENT: `subcommand id user role argument…`. The answer has one text. */
  client: 10,
  /** The same request again: the number of its first message, the nodes that owe an answer, and then the texts of `client`. */
  clientAgain: 11,
  /** Answers `clientAgain` while the node still executes the request. */
  working: 12,
} as const;

export type PeerMessageType = (typeof PEER_MESSAGE)[keyof typeof PEER_MESSAGE];

const INITIAL_BYTES = 1024;
const RETAINED_BYTES = 64 * 1024;
const out = new ByteWriter(INITIAL_BYTES, RETAINED_BYTES);

export function peerMessage(type: PeerMessageType, words: readonly string[]): Uint8Array {
  out.u8(type);
  out.u32(words.length);
  for (const word of words) out.text(word);
  const bytes = out.copy();
  out.truncate(0);
  return bytes;
}

/** Decodes the texts after the type. */
export const wordsOf = (bytes: Uint8Array): string[] => new ByteReader(bytes, 1).texts();
