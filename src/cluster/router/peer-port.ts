/**
 * Direct connection between two nodes that each have their own thread: a port that carries frames from thread to
 * thread.
 *
 * @module
 */
import type { MessagePort } from 'node:worker_threads';
import type { Frame } from '../../store/node/wire/frame.js';
import type { Peer } from './forwarder.js';
import type { Generation } from './forwarding-table.js';
import { directFrame } from './frame-pack.js';
import { Mailbox } from './mailbox.js';
import { NodeFlags } from './node-flags.js';

/** Connection to another node's mailbox. It is valid until that node's thread ends. */
export interface PeerPort {
  readonly node: number;
  readonly generation: Generation;
  readonly port: MessagePort;
  readonly flags: SharedArrayBuffer;
}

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
export const peerBehind = ({ generation, port, flags }: PeerPort): Peer => ({
  generation,
  mailbox: new Mailbox(postTo(port, directFrame), new NodeFlags(flags)),
  close: () => port.close(),
});
