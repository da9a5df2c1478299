/**
 * Controls the worker thread of the page. It requests the simulated time for one frame, and requests the next frame after the page has drawn this
 * one.
 *
 * @module
 */
import type { Request, StageReply } from '../session/stage.ts';
import { startThread } from './thread.ts';

/** Maximum time step per frame. Time lost in a background tab or a slow moment is not made up for. */
const LONGEST_STEP_MS = 100;

/** Requests whose reply contains no new frame. */
const ASIDE: ReadonlySet<Request['kind']> = new Set([
  'explain-message',
  'explain-node',
  'complete',
  'read-script',
  'script',
  'mutants',
  'scenes',
] as const);

export class SimulationClient {
  /** Starts with the first request, so that it does not delay the figures of the essay. */
  #worker: Promise<Worker> | null = null;
  readonly #onAnswer: (answer: StageReply) => void;
  /** Number of requests whose final frame has not arrived. Time passes only when it is 0, so no request runs past a stop that the page does not know yet. */
  #open = 0;
  readonly #waiting: (() => void)[] = [];
  #lastMs = 0;
  isPlaying = false;
  /** Virtual milliseconds per real millisecond. */
  speed = 0.1;

  constructor(onAnswer: (answer: StageReply) => void) {
    this.#onAnswer = onAnswer;
  }

  async #start(): Promise<Worker> {
    const worker = await startThread();
    worker.onmessage = ({ data }: MessageEvent<StageReply>) => {
      if (data.kind === 'frame' && data.progress === 1) this.#open = Math.max(0, this.#open - 1);
      if (data.kind === 'failed') this.#open = 0;
      this.#onAnswer(data);
      if (this.isIdle) for (const resolve of this.#waiting.splice(0)) resolve();
    };
    worker.onerror = event =>
      this.#onAnswer({ kind: 'failed', message: event.message || 'the thread ended' });
    return worker;
  }

  /** Whether every request has got its last frame. */
  get isIdle(): boolean {
    return this.#open === 0;
  }

  whenIdle(): Promise<void> {
    return this.isIdle ? Promise.resolve() : new Promise(resolve => this.#waiting.push(resolve));
  }

  ask(request: Request): void {
    if (!ASIDE.has(request.kind)) this.#open += 1;
    if (this.#worker === null) {
      this.#worker = this.#start();
      this.#worker.catch(error => this.#onAnswer({ kind: 'failed', message: String(error) }));
    }
    this.#worker.then(
      worker => worker.postMessage(request),
      // A thread that could not start has already been reported.
      () => undefined,
    );
  }

  /** Must be called for every animation frame. */
  tick(nowMs: number): void {
    const passedMs = Math.min(LONGEST_STEP_MS, nowMs - this.#lastMs);
    if (!this.isPlaying) {
      this.#lastMs = nowMs;
      return;
    }
    if (this.#open > 0) return;
    this.#lastMs = nowMs;
    this.ask({ kind: 'advance', byMs: passedMs * this.speed });
  }
}
