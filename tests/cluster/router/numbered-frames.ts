/**
 * Frames whose size and bytes follow from their number. As a worker thread, this module sends them until it is terminated.
 *
 * @module
 */
import { isMainThread, workerData } from 'node:worker_threads';
import { Random } from '../../../src/base/random.ts';
import { type PeerPort, peerBehind } from '../../../src/cluster/router/peer-port.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import type { Frame } from '../../../src/store/node/wire/frame.ts';

export const SENDER = nodeIndex(1);
export const RECEIVER = nodeIndex(0);
/** With more waiting frames, the ring would be full, and nearly all frames would take the port. */
const WAITING_MAX = 40;

/** Each 500th frame is too large for the ring. */
export function numberedFrame(number: number): Frame {
  const bytes = number % 500 === 499 ? 9_000 : 2 + new Random(number).below(500);
  const body = new Uint8Array(bytes).fill(1 + (number % 251));
  return { from: SENDER, to: RECEIVER, kinds: [number, 1], ends: [1, bytes], body };
}

if (!isMainThread) {
  const { mailbox } = peerBehind(workerData as PeerPort, SENDER);
  const neverChanged = new Int32Array(new SharedArrayBuffer(4));
  for (let number = 0; ; number++) {
    if (mailbox.depth >= WAITING_MAX) while (mailbox.depth > 0) Atomics.wait(neverChanged, 0, 0, 0.1);
    mailbox.post(numberedFrame(number));
  }
}
