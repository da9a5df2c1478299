/**
 * Load generator. The load is a closed loop: every connection sends `pipeline` commands, waits for all their replies, and sends again.
 *
 * @module
 */

import type { Socket } from 'node:net';
import { createHistogram } from 'node:perf_hooks';
import { leanSocket } from './lean-socket.ts';
import { LOAD_COMMANDS, type LoadCommand, onTheWire } from './load-commands.ts';
import { ReplyCounter } from './reply-counter.ts';

export interface LoadOptions {
  /** For etcd. Default: RESP. */
  readonly protocol?: 'resp' | 'grpc';
  readonly host: string;
  /** The connections are distributed over these ports. */
  readonly ports: readonly number[];
  /** `fill` sets every key once, in order. `durationMs` is then the timeout. */
  readonly command: LoadCommand | 'fill';
  readonly connections: number;
  readonly pipeline: number;
  /**
   * Whether each connection sends `WAIT 1 0` after every pipeline. The last command of the pipeline counts as done when WAIT is answered.
   */
  readonly waitForReplica?: boolean;
  readonly valueBytes: number;
  readonly keys: number;
  readonly warmupMs: number;
  readonly durationMs: number;
}

export interface LoadResult {
  readonly operations: number;
  /** Number of operations including the warm-up. */
  readonly allOperations: number;
  readonly errors: number;
  readonly firstError: string | null;
  readonly seconds: number;
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

const WAIT = onTheWire(['WAIT', '1', '0']);

/** Encodes one command for the wire. */
function encode({ command, keys }: LoadOptions, value: string): string {
  const wanted = LOAD_COMMANDS[command === 'fill' ? 'set' : command];
  return onTheWire(wanted({ key: Math.floor(Math.random() * keys), value, chance: Math.random() }));
}

export class ClosedLoop {
  readonly #options: LoadOptions;
  readonly #value: string;
  readonly #histogram = createHistogram();
  readonly #sockets: Socket[] = [];
  #operations = 0;
  #allOperations = 0;
  #errors = 0;
  #firstError: string | null = null;
  #measuring = false;
  #stopped = false;
  /** Number of keys that a fill has sent, and the function to call when all are answered. */
  #filled = 0;
  #onFilled: () => void = () => {};

  constructor(options: LoadOptions) {
    this.#options = options;
    this.#value = 'x'.repeat(options.valueBytes);
  }

  async run(): Promise<LoadResult> {
    const { connections, ports, host, warmupMs, durationMs } = this.#options;
    await Promise.all(
      Array.from({ length: connections }, (_, turn) => this.#open(host, ports[turn % ports.length] ?? 0)),
    );
    await new Promise(resolve => setTimeout(resolve, warmupMs));
    this.#measuring = true;
    const startedAt = performance.now();
    await this.#until(durationMs);
    const seconds = (performance.now() - startedAt) / 1000;
    this.#stopped = true;
    for (const socket of this.#sockets) socket.destroy();
    return this.#result(seconds);
  }

  /** Waits for the end of the load. A fill that has not finished by then counts as an error. */
  #until(durationMs: number): Promise<void> {
    return new Promise(resolve => {
      const timer = setTimeout(() => {
        if (this.#options.command === 'fill') this.#fail('the time was too short');
        resolve();
      }, durationMs);
      this.#onFilled = () => {
        clearTimeout(timer);
        resolve();
      };
      if (this.#options.command === 'fill' && this.#operations >= this.#options.keys) this.#onFilled();
    });
  }

  #open(host: string, port: number): Promise<void> {
    return new Promise((resolve, reject) => {
      let receive = (_chunk: Buffer): void => {};
      const socket = leanSocket(host, port, chunk => receive(chunk));
      socket.once('connect', () => {
        receive = this.#drive(socket);
        resolve();
      });
      this.#sockets.push(socket);
      socket.on('error', error => {
        if (!this.#stopped) this.#fail(error.message);
        reject(error);
      });
    });
  }

  /** Sends the first commands. Returns the function that takes the replies. */
  #drive(socket: Socket): (chunk: Buffer) => void {
    const { pipeline, waitForReplica = false } = this.#options;
    const counter = new ReplyCounter(message => this.#fail(message));
    let outstanding = 0;
    let sentAt = 0;
    let sent = pipeline;
    const send = (): void => {
      let text = '';
      if (this.#options.command === 'fill') {
        sent = Math.min(pipeline, this.#options.keys - this.#filled);
        if (sent === 0) return;
        for (let i = 0; i < sent; i += 1) text += onTheWire(['SET', `key:${this.#filled++}`, this.#value]);
      } else for (let i = 0; i < sent; i += 1) text += encode(this.#options, this.#value);
      outstanding = sent;
      if (waitForReplica) {
        text += WAIT;
        outstanding += 1;
      }
      sentAt = performance.now();
      socket.write(text, 'latin1');
    };
    send();
    return chunk => {
      outstanding -= counter.push(chunk);
      if (outstanding > 0 || this.#stopped) return;
      this.#allOperations += sent;
      if (this.#measuring || this.#options.command === 'fill') {
        this.#histogram.record(Math.max(1, Math.round((performance.now() - sentAt) * 1000)));
        this.#operations += sent;
        if (this.#options.command === 'fill' && this.#operations >= this.#options.keys) this.#onFilled();
      }
      send();
    };
  }

  #fail(message: string): void {
    this.#errors += 1;
    this.#firstError ??= message;
  }

  #result(seconds: number): LoadResult {
    const ms = (microseconds: number): number => microseconds / 1000;
    return {
      operations: this.#operations,
      allOperations: this.#allOperations,
      errors: this.#errors,
      firstError: this.#firstError,
      seconds,
      perSecond: this.#operations / seconds,
      p50Ms: ms(this.#histogram.percentile(50)),
      p99Ms: ms(this.#histogram.percentile(99)),
      maxMs: ms(this.#histogram.max),
    };
  }
}
