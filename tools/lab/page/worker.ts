/**
 * The worker thread of the page. It connects a stage with the messages from and to the page.
 *
 * @module
 */
import '../browser/process.ts';
import '../browser/buffer.ts';
import { type Request, Stage } from '../session/stage.ts';

const { port1, port2 } = new MessageChannel();
const waiting: (() => void)[] = [];
port1.onmessage = () => waiting.shift()?.();

/** A timer would add milliseconds of delay. */
const nextRound = (): Promise<void> =>
  new Promise(resolve => {
    waiting.push(resolve);
    port2.postMessage(null);
  });

Object.assign(globalThis, {
  // No memory is shared in this thread. Some browsers do not provide SharedArrayBuffer to pages that were opened from a file.
  SharedArrayBuffer: globalThis.SharedArrayBuffer ?? ArrayBuffer,
});

const stage = new Stage(answer => postMessage(answer), nextRound);
addEventListener('message', ({ data }: MessageEvent<Request>) => void stage.receive(data));
