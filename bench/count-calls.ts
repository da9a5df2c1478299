/**
 * Counts the calls of JavaScript functions in all worker threads of this process, with V8's precise coverage.
 *
 * @module
 */
import type { Profiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';

/** The calls of one function, in all threads together. */
export interface FunctionCalls {
  readonly name: string;
  readonly url: string;
  /** Position of the function in its file, in characters. */
  readonly offset: number;
  readonly calls: number;
}

interface Response {
  readonly id?: number;
  readonly result?: unknown;
  readonly error?: { readonly message: string };
}

class WorkerInspector {
  readonly #session = new Session();
  readonly #workers: string[] = [];
  readonly #waiting = new Map<number, (response: Response) => void>();
  #nextId = 0;

  async open(): Promise<void> {
    this.#session.connect();
    this.#session.on('NodeWorker.attachedToWorker', ({ params }) => this.#workers.push(params.sessionId));
    this.#session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
      const response = JSON.parse(params.message) as Response;
      if (response.id !== undefined) this.#waiting.get(response.id)?.(response);
    });
    await this.#session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  }

  close(): void {
    this.#session.disconnect();
  }

  /** Calls a method of the inspector protocol in each worker thread. */
  ask(method: string, params: object = {}): Promise<readonly unknown[]> {
    return Promise.all(this.#workers.map(sessionId => this.#askOne(sessionId, method, params)));
  }

  async #askOne(sessionId: string, method: string, params: object): Promise<unknown> {
    const id = this.#nextId++;
    const answered = new Promise<Response>(resolve => this.#waiting.set(id, resolve));
    const message = JSON.stringify({ id, method, params });
    await this.#session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    const { result, error } = await answered;
    if (error !== undefined) throw new Error(`${method}: ${error.message}`);
    return result;
  }
}

function sumOfThreads(coverages: readonly Profiler.TakePreciseCoverageReturnType[]): FunctionCalls[] {
  const sums = new Map<string, FunctionCalls>();
  for (const { url, functions } of coverages.flatMap(({ result }) => result)) {
    for (const { functionName: name, ranges } of functions) {
      const [whole] = ranges;
      if (whole === undefined || whole.count === 0) continue;
      const key = `${url} ${whole.startOffset}`;
      const calls = whole.count + (sums.get(key)?.calls ?? 0);
      sums.set(key, { name, url, offset: whole.startOffset, calls });
    }
  }
  return [...sums.values()].sort((a, b) => b.calls - a.calls);
}

/** Returns the functions that the running threads call during `work`, the most frequent first. V8 optimizes no code meanwhile. */
export async function countCalls(work: () => Promise<unknown>): Promise<readonly FunctionCalls[]> {
  const inspector = new WorkerInspector();
  try {
    await inspector.open();
    await inspector.ask('Profiler.enable');
    await inspector.ask('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
    await inspector.ask('Profiler.takePreciseCoverage');
    await work();
    const coverages = await inspector.ask('Profiler.takePreciseCoverage');
    return sumOfThreads(coverages as Profiler.TakePreciseCoverageReturnType[]);
  } finally {
    inspector.close();
  }
}
