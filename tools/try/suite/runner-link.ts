/**
 * Listens for the test runners of a program, and hands their tests over one at a time.
 *
 * @module
 */
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { ABANDON, PROBE, RunnerMessage, TestBegin, TestOrder } from './protocol.ts';

/** One process or thread of a test runner. */
export class Worker {
  readonly #socket: Socket;
  readonly #lines: AsyncIterator<string>;

  constructor(socket: Socket) {
    this.#socket = socket.on('error', () => socket.destroy());
    const lines = createInterface({ input: socket });
    socket.once('close', () => lines.close());
    this.#lines = lines.on('error', () => {})[Symbol.asyncIterator]();
  }

  get isConnected(): boolean {
    return !this.#socket.destroyed && !this.#socket.readableEnded;
  }

  /** Resolves with null if the worker has ended. */
  async next(): Promise<RunnerMessage | null> {
    try {
      const { done, value } = await this.#lines.next();
      return done === true ? null : (JSON.parse(value) as RunnerMessage);
    } catch {
      return null;
    }
  }

  reply(order: TestOrder | typeof ABANDON | typeof PROBE | null): void {
    this.#socket.write(`${JSON.stringify(order)}\n`);
  }
}

/** Must reply to the worker, and take its messages up to the end of this run of the test. */
export type TestListener = (test: TestBegin, worker: Worker) => Promise<void>;

export class RunnerLink {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #last: Promise<void> = Promise.resolve();

  /** @param folder that of the hooks */
  static async open(
    folder: string,
    listener: TestListener,
    onError: (error: unknown) => void,
  ): Promise<RunnerLink> {
    const link = new RunnerLink(listener, onError);
    const path = join(folder, 'socket');
    rmSync(path, { force: true });
    await once(link.#server.listen(path), 'listening');
    return link;
  }

  private constructor(listener: TestListener, onError: (error: unknown) => void) {
    const serve = async (worker: Worker): Promise<void> => {
      for (let message = await worker.next(); message !== null; message = await worker.next()) {
        const test = message;
        if (test.kind === 'begin') this.#last = this.#last.then(() => listener(test, worker)).catch(onError);
        else worker.reply(null);
        await this.#last;
      }
    };
    this.#server = createServer(socket => {
      this.#sockets.add(socket);
      void serve(new Worker(socket));
    });
  }

  /** Resolves when the listener has finished its last test. */
  async close(): Promise<void> {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await this.#last;
  }
}
