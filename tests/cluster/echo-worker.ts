/**
 * A minimal node that echoes frames and calls, and can fail in every way in which a node can fail.
 *
 * @module
 */
import { parentPort, workerData } from 'node:worker_threads';
import { exposeRpc } from '../../src/cluster/common/rpc/rpc.ts';
import type { NodeLifecycle } from '../../src/cluster/control/node-protocol.ts';
import { RUNTIME_LINK } from '../../src/cluster/router/mailbox-counts.ts';
import { NodeFlags } from '../../src/cluster/router/node-flags.ts';
import type { NodeWorkerData } from '../../src/cluster/supervisor/node-worker.ts';
import type { Frame } from '../../src/store/node/wire/frame.ts';

export interface EchoSpec {
  readonly failAtStart?: string;
  readonly failAfterMs?: number;
}

export interface EchoApi extends NodeLifecycle {
  echo(value: unknown): unknown;
  hang(): Promise<void>;
  refuse(code: string, message: string): void;
  crash(message: string): void;
  exhaustHeap(): void;
  exit(code: number): void;
  print(text: string): void;
  /** Number of turns of the event loop. It does not change during a pause. */
  turns(): number;
}

export type EchoSignal = { readonly kind: 'hello'; readonly text: string };

const { spec, flags, dataPort, controlPort } = workerData as NodeWorkerData<EchoSpec>;
const nodeFlags = new NodeFlags(flags);
let turns = 0;

setInterval(() => turns++, 1);
parentPort?.on('message', () => {
  nodeFlags.sleepWhilePaused(() => parentPort?.postMessage({ kind: 'paused' }));
});
dataPort.on('message', (frame: Frame) => {
  nodeFlags.mailbox.countConsumed(RUNTIME_LINK, frame.body.length);
  dataPort.postMessage([{ ...frame, from: frame.to, to: frame.from }]);
});

function throwLater(error: Error): void {
  setTimeout(() => {
    throw error;
  }, 1);
}

exposeRpc<EchoApi>(
  {
    echo: value => value,
    hang: () => new Promise<void>(() => {}),
    refuse(code, message) {
      throw Object.assign(new Error(message), { code });
    },
    crash: message => throwLater(new Error(message)),
    exhaustHeap() {
      // The heap grows in turns, as that of a node does. Node.js 24 and 26 cannot end a thread that fills its heap in one tight loop.
      const hoard: unknown[] = [];
      setInterval(() => hoard.push(new Array(50_000).fill(hoard.length)), 1);
    },
    exit: code => process.exit(code),
    print: text => void process.stdout.write(text),
    turns: () => turns,
    stop: async () => {},
  },
  controlPort,
);

if (spec.failAtStart !== undefined) {
  throw Object.assign(new Error('cannot start'), { code: spec.failAtStart });
}
if (spec.failAfterMs !== undefined) {
  setTimeout(() => {
    throw new Error('keeps failing');
  }, spec.failAfterMs);
}
parentPort?.postMessage({ kind: 'hello', text: 'echo' });
parentPort?.postMessage({ kind: 'ready' });
