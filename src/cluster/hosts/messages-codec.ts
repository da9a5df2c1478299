/**
 * Encodes frames between nodes for a host link: `from u8, to u8, count u32`, then `kind u8, end u32` per message, then
 * the body.
 *
 * @module
 */

import { nodeIndex } from '../../store/node/peer-id.ts';
import { type Frame, MESSAGE_KINDS, type MessageKind } from '../../store/node/wire/frame.ts';
import { messageAt, messageCount, type PackedMessage, packFrame } from '../router/frame-pack.ts';
import { LinkError } from './link-error.ts';
import { LANES, type Lane } from './wire.ts';

const HEAD_BYTES = 6;
const ENTRY_BYTES = 5;

/** Encodes everything except the body, which follows unchanged. */
export function encodeMessagesHead({ from, to, kinds, ends }: Frame): Buffer {
  const head = Buffer.allocUnsafe(HEAD_BYTES + kinds.length * ENTRY_BYTES);
  head[0] = from;
  head[1] = to;
  head.writeUInt32LE(kinds.length, 2);
  for (const [position, kind] of kinds.entries()) {
    const at = HEAD_BYTES + position * ENTRY_BYTES;
    head[at] = kind;
    head.writeUInt32LE(ends[position] ?? 0, at + 1);
  }
  return head;
}

/** Decodes a frame. The frame gets its own copy of the body. @throws LinkError `garbage` */
export function decodeMessages(payload: Buffer): Frame {
  const count = payload.length < HEAD_BYTES ? 0 : payload.readUInt32LE(2);
  const bodyStart = HEAD_BYTES + count * ENTRY_BYTES;
  if (count === 0 || bodyStart > payload.length) throw damaged();
  const kinds: number[] = [];
  const ends: number[] = [];
  let last = 0;
  for (let at = HEAD_BYTES; at < bodyStart; at += ENTRY_BYTES) {
    const end = payload.readUInt32LE(at + 1);
    if (end < last) throw damaged();
    last = end;
    kinds.push(payload[at] ?? 0);
    ends.push(end);
  }
  if (bodyStart + last !== payload.length) throw damaged();
  const body = new Uint8Array(payload.subarray(bodyStart));
  return { from: nodeIndex(payload[0] ?? 0), to: nodeIndex(payload[1] ?? 0), kinds, ends, body };
}

const damaged = (): LinkError => new LinkError('garbage', 'a frame of messages does not add up');

const LANE_OF_KIND: Readonly<Partial<Record<MessageKind, Lane>>> = {
  AppendEntries: 'log',
  Propose: 'log',
  ProposeRefused: 'log',
  ProposeQuery: 'log',
  InstallSnapshot: 'log',
  StateHash: 'log',
  SnapshotChunk: 'bulk',
};

/** Lane for each type of message. Acknowledgements and the messages for elections and leases are small and urgent. */
const LANES_BY_NUMBER: readonly Lane[] = MESSAGE_KINDS.map(name => LANE_OF_KIND[name] ?? 'urgent');

/** A message of an unknown type comes from a later version and may be large, so it does not use the urgent lane. */
const laneOf = (kind: number): Lane => LANES_BY_NUMBER[kind] ?? 'log';

export const hasBulk = ({ kinds }: Frame): boolean => kinds.some(kind => laneOf(kind) === 'bulk');

/** Passes the frame on unchanged if all its messages belong to the same lane. Otherwise splits it into one frame per lane. */
export function splitByLane(frame: Frame, take: (lane: Lane, frame: Frame) => void): void {
  const first = laneOf(frame.kinds[0] ?? 0);
  if (frame.kinds.every(kind => laneOf(kind) === first)) {
    take(first, frame);
    return;
  }
  for (const lane of LANES) {
    const messages: PackedMessage[] = [];
    for (let position = 0; position < messageCount(frame); position++) {
      const message = messageAt(frame, position);
      if (laneOf(message.kind) === lane) messages.push(message);
    }
    if (messages.length > 0) take(lane, packFrame(frame.from, frame.to, messages));
  }
}
