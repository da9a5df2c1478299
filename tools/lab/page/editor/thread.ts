/**
 * The worker thread that runs a program of the editor. The page starts a new thread for each run, and ends it when the program hangs.
 *
 * @module
 */
import '../../browser/process.ts';
import '../../browser/buffer.ts';
import { messageOf } from '../../../../src/base/text/errors.ts';
import { type Prepared, prepareProgram } from '../../editor/prepare-program.ts';
import { StillRunning } from '../../editor/still-running.ts';
import { currentNode, type StartNode } from '../../editor/tab-node.ts';
import { Trial, type TrialOptions } from '../../editor/trial.ts';
import type { TrialResult } from '../../editor/trial-facts.ts';

export interface TrialRequest extends Pick<TrialOptions, 'workload' | 'rate' | 'cuts'> {
  readonly text: string;
}

export type TrialAnswer =
  | { readonly kind: 'progress'; readonly atMs: number }
  /** The text is no valid program. */
  | Exclude<Prepared, { readonly kind: 'ready' }>
  /** An event of the program does not end. The page has to end this thread. */
  | { readonly kind: 'stuck'; readonly line: number }
  | { readonly kind: 'done'; readonly result: TrialResult }
  | { readonly kind: 'failed'; readonly message: string };

declare function importScripts(url: string): void;

const { port1, port2 } = new MessageChannel();
const waiting: (() => void)[] = [];
port1.onmessage = () => waiting.shift()?.();
const nextRound = (): Promise<void> =>
  new Promise(resolve => {
    waiting.push(resolve);
    port2.postMessage(null);
  });

/** Interval of the signs of life. */
const REPORT_MS = 300;

const answer = (given: TrialAnswer): void => postMessage(given);
/** The clock of the browser. During a run, `performance.now` returns the virtual time. */
const realNow = performance.now.bind(performance);

addEventListener('unhandledrejection', event => {
  event.preventDefault();
  currentNode()?.fail(event.reason);
});

addEventListener('message', ({ data }: MessageEvent<TrialRequest>) => void run(data));

async function run({ text, workload, rate, cuts }: TrialRequest): Promise<void> {
  const prepared = prepareProgram(text);
  if (prepared.kind === 'invalid') return answer(prepared);
  const url = URL.createObjectURL(new Blob([prepared.text], { type: 'text/javascript' }));
  try {
    // The security policy of the page forbids to evaluate text, but allows scripts that the page has made.
    importScripts(url);
    const { startNode } = globalThis as unknown as { readonly startNode: StartNode };
    const stillRunning = new StillRunning(realNow, line => answer({ kind: 'stuck', line }));
    let reportedMs = 0;
    const onProgress = (atMs: number): void => {
      if (realNow() - reportedMs < REPORT_MS) return;
      reportedMs = realNow();
      answer({ kind: 'progress', atMs });
    };
    const trial = new Trial({
      ...{ workload, rate, cuts, stillRunning, nextRound, onProgress },
      start: startNode,
      usesPromises: prepared.usesPromises,
    });
    answer({ kind: 'done', result: await trial.run() });
  } catch (error) {
    answer({ kind: 'failed', message: messageOf(error) });
  }
}
