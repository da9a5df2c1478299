/** @module Measures the heap and the buffers of all worker threads of this process, through the inspector. */
import { Session } from 'node:inspector';

export interface ThreadMemory {
  readonly thread: string;
  readonly heapBytes: number;
  readonly bufferBytes: number;
}

interface Answer {
  readonly id?: number;
  readonly result?: { readonly result?: { readonly value?: NodeJS.MemoryUsage } };
}

export class Threads {
  readonly #session = new Session();
  /** The title of each thread, by the id of its session. */
  readonly #titles = new Map<string, string>();
  readonly #waiting = new Map<number, (answer: Answer) => void>();
  #lastId = 0;

  constructor() {
    const session = this.#session;
    session.connect();
    session.on('NodeWorker.attachedToWorker', ({ params }) =>
      this.#titles.set(params.sessionId, params.workerInfo.title),
    );
    session.on('NodeWorker.detachedFromWorker', ({ params }) => this.#titles.delete(params.sessionId));
    session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
      const answer = JSON.parse(params.message) as Answer;
      this.#waiting.get(answer.id ?? 0)?.(answer);
    });
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  }

  /** Collects the garbage of each thread, and returns what remains. */
  async measure(): Promise<readonly ThreadMemory[]> {
    const measured: ThreadMemory[] = [];
    for (const [sessionId, thread] of [...this.#titles]) {
      // V8 frees the memory of buffers in the background, and the second collection waits for that.
      await this.#ask(sessionId, 'HeapProfiler.collectGarbage');
      await this.#ask(sessionId, 'HeapProfiler.collectGarbage');
      const usage = { expression: 'process.memoryUsage()', returnByValue: true };
      const value = (await this.#ask(sessionId, 'Runtime.evaluate', usage)).result?.result?.value;
      if (value === undefined) throw new Error(`${thread} does not report its memory`);
      measured.push({ thread, heapBytes: value.heapUsed, bufferBytes: value.external });
    }
    return measured;
  }

  close(): void {
    this.#session.disconnect();
  }

  #ask(sessionId: string, method: string, params = {}): Promise<Answer> {
    const id = ++this.#lastId;
    const message = JSON.stringify({ id, method, params });
    return new Promise<Answer>(resolve => {
      this.#waiting.set(id, resolve);
      this.#session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    }).finally(() => this.#waiting.delete(id));
  }
}
