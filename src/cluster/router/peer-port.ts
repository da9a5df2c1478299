/**
 * Direct connection between two nodes that each have their own thread: a ring for the small frames of each
 * direction, and a port for the other frames and for wake-ups.
 *
 * @module
 */

import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { Frame } from '../../store/node/wire/frame.ts';
import type { Peer } from './forwarder.ts';
import type { Generation } from './forwarding-table.ts';
import { directFrame } from './frame-pack.ts';
import { createFrameRing, RingWriter } from './frame-ring.ts';
import { Mailbox } from './mailbox.ts';
import { type FrameCount, linkFrom } from './mailbox-counts.ts';
import { NodeFlags } from './node-flags.ts';

/** One run of a node, as its peers know it. */
export interface LinkEnd {
  readonly node: number;
  readonly generation: Generation;
  readonly flags: SharedArrayBuffer;
}

/** Connection to another node's mailbox. It is valid until that node's thread ends. */
export interface PeerPort extends LinkEnd {
  readonly port: MessagePort;
  /** The rings to and from the other node. */
  readonly outgoing: SharedArrayBuffer;
  readonly incoming: SharedArrayBuffer;
  /** What the earlier runs of the other node have posted to this node. */
  readonly postedBefore: FrameCount;
}

/** Creates a link, and returns the port for each of the two nodes. Their earlier runs must have ended. */
export function createPeerPorts(one: LinkEnd, other: LinkEnd): readonly [PeerPort, PeerPort] {
  const { port1, port2 } = new MessageChannel();
  const [there, back] = [createFrameRing(), createFrameRing()];
  const open = (from: LinkEnd, to: LinkEnd): FrameCount =>
    new NodeFlags(to.flags).mailbox.open(linkFrom(from.node));
  return [
    { ...other, port: port1, outgoing: there, incoming: back, postedBefore: open(other, one) },
    { ...one, port: port2, outgoing: back, incoming: there, postedBefore: open(one, other) },
  ];
}

/** Message on a peer's port that only wakes the receiver, because frames wait in its rings. */
export const WAKE_UP = 0;

/**
 * Returns a function that transfers frames to another thread.
 * @param posted converts a frame to the form that the receiver expects on this port
 */
export const postTo =
  (port: MessagePort, posted: (frame: Frame) => unknown = frame => frame) =>
  (frame: Frame): void =>
    port.postMessage(posted(frame), [frame.body.buffer as ArrayBuffer]);

/**
 * Creates the peer for a port. Frames from the peer also arrive on this port, and the caller must decode them with
 * `receivedFrame`.
 */
export function peerBehind({ generation, port, outgoing, flags: shared }: PeerPort, sender: number): Peer {
  const flags = new NodeFlags(shared);
  const ring = new RingWriter(outgoing);
  const post = postTo(port, directFrame);
  const passOn = (frame: Frame): void => {
    if (!ring.write(frame)) post(frame);
    else if (flags.fillRings()) port.postMessage(WAKE_UP);
  };
  return { generation, mailbox: new Mailbox(passOn, flags, linkFrom(sender)), close: () => port.close() };
}
