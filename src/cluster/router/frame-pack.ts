/**
 * Splits frames into messages and packs messages into frames.
 *
 * @module
 */

import type { NodeIndex } from '../../store/node/peer-id.ts';
import type { Frame } from '../../store/node/wire/frame.ts';

/** One encoded message of a frame. */
export interface PackedMessage {
  readonly kind: number;
  readonly bytes: Uint8Array;
  /** Id of the message in the trace, as in `Frame.ids`. */
  readonly id?: number | undefined;
}

export const messageCount = (frame: Frame): number => frame.kinds.length;

/** Returns the message at `position` in the frame. Its bytes are a view of the frame's body. */
export function messageAt(frame: Frame, position: number): PackedMessage {
  const start = position === 0 ? 0 : (frame.ends[position - 1] ?? 0);
  const end = frame.ends[position] ?? start;
  const bytes = frame.body.subarray(start, end);
  return { kind: frame.kinds[position] ?? 0, bytes, id: frame.ids?.[position] };
}

/** Creates a frame with its own body, into which the bytes of all messages are copied. */
export function packFrame(from: NodeIndex, to: NodeIndex, messages: readonly PackedMessage[]): Frame {
  const kinds: number[] = [];
  const ends: number[] = [];
  let size = 0;
  for (const { kind, bytes } of messages) {
    size += bytes.length;
    kinds.push(kind);
    ends.push(size);
  }
  const body = new Uint8Array(size);
  for (const [position, message] of messages.entries()) {
    body.set(message.bytes, (ends[position] ?? 0) - message.bytes.length);
  }
  const isTraced = messages.some(({ id }) => id !== undefined);
  return { from, to, kinds, ends, body, ...(isTraced ? { ids: messages.map(({ id = 0 }) => id) } : {}) };
}

/** Compact form of a frame between two connected threads: the body, followed by the kind and end of each message. */
export type DirectFrame = readonly [body: ArrayBuffer, ...kindsAndEnds: number[]];

/**
 * Converts a frame to its compact form, because an array passes between threads a few microseconds faster than an
 * object. A frame with additional fields is returned unchanged.
 */
export function directFrame(frame: Frame): Frame | DirectFrame {
  const { kinds, ends, body, quiet, ids } = frame;
  if (quiet !== undefined || ids !== undefined) return frame;
  const direct: [ArrayBuffer, ...number[]] = [body.buffer as ArrayBuffer];
  for (let at = 0; at < kinds.length; at++) direct.push(kinds[at] ?? 0, ends[at] ?? 0);
  return direct;
}

export function receivedFrame(direct: Frame | DirectFrame, from: NodeIndex, to: NodeIndex): Frame {
  if (!isDirect(direct)) return direct;
  const kinds: number[] = [];
  const ends: number[] = [];
  for (let at = 1; at < direct.length; at += 2) {
    kinds.push(direct[at] as number);
    ends.push(direct[at + 1] as number);
  }
  return { from, to, kinds, ends, body: new Uint8Array(direct[0]) };
}

const isDirect = (frame: Frame | DirectFrame): frame is DirectFrame => Array.isArray(frame);
