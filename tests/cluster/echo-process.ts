/**
 * Starts echo workers for tests and waits for their results.
 *
 * @module
 */

import { NodeGone } from '../../src/cluster/common/rpc/rpc.ts';
import { createForwardingTable } from '../../src/cluster/router/forwarding-table.ts';
import { type NodeExit, NodeWorker } from '../../src/cluster/supervisor/node-worker.ts';
import type { Frame } from '../../src/store/node/wire/frame.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import type { EchoApi, EchoSignal, EchoSpec } from './echo-worker.ts';

export interface EchoNode {
  readonly process: NodeWorker<EchoApi, EchoSignal>;
  readonly frames: Frame[];
  readonly lines: string[];
  readonly signals: EchoSignal[];
  readonly exits: NodeExit[];
}

export function startEcho(spec: EchoSpec = {}, maxHeapMb = 64, onReady = (): void => {}): EchoNode {
  const frames: Frame[] = [];
  const lines: string[] = [];
  const signals: EchoSignal[] = [];
  const exits: NodeExit[] = [];
  const process = new NodeWorker<EchoApi, EchoSignal>(
    {
      name: 'echo',
      entry: new URL('./echo-worker.ts', import.meta.url),
      identity: { node: 0, generation: 1 },
      forwarding: createForwardingTable(),
      spec,
      exposeCluster: () => {},
      resourceLimits: { maxOldGenerationSizeMb: maxHeapMb, maxYoungGenerationSizeMb: 4 },
      callTimeoutMs: 60_000,
    },
    {
      onFrame: frame => frames.push(frame),
      onReady,
      onSignal: signal => signals.push(signal),
      onOutput: line => lines.push(line),
      onExit: exit => exits.push(exit),
    },
  );
  return { process, frames, lines, signals, exits };
}

/** Waits for the reply to a call that ends the thread. On a busy machine the thread ends before its reply arrives. */
async function end(call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!(error instanceof NodeGone)) throw error;
  }
}

export const crash = ({ rpc }: EchoNode['process'], reason: string): Promise<void> =>
  end(rpc.call('crash', [reason]));

export const exhaustHeap = ({ rpc }: EchoNode['process']): Promise<void> => end(rpc.call('exhaustHeap', []));

/** Waits until the condition holds. Fails with `what` after `limitMs`. */
export async function until(what: string, condition: () => boolean, limitMs = HANG_MS): Promise<void> {
  const endMs = performance.now() + limitMs;
  while (!condition()) {
    if (performance.now() > endMs) throw new Error(`waited ${limitMs} ms for: ${what}`);
    await new Promise(resolve => setTimeout(resolve, 2));
  }
}
