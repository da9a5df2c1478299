/**
 * Runs a closed loop against the gRPC interface of etcd. Every connection is a separate HTTP/2 session with `pipeline` calls
 * in flight.
 *
 * @module
 */
import { createHistogram } from 'node:perf_hooks';
import type { LoadOptions, LoadResult } from '../loads/closed-loop.ts';
import { encodePut, encodeRange, PUT_PATH, RANGE_PATH } from './etcd-protocol.ts';
import { GrpcConnection } from './grpc-connection.ts';

export class EtcdLoad {
  readonly #options: LoadOptions;
  readonly #value: string;
  readonly #histogram = createHistogram();
  readonly #sessions: GrpcConnection[] = [];
  #operations = 0;
  #allOperations = 0;
  #errors = 0;
  #firstError: string | null = null;
  #measuring = false;
  #stopped = false;
  /** Number of keys that a fill has sent, and the function that ends the load before its time. */
  #filled = 0;
  #end: () => void = () => {};

  constructor(options: LoadOptions) {
    this.#options = options;
    this.#value = 'x'.repeat(options.valueBytes);
  }

  async run(): Promise<LoadResult> {
    const { command, connections, ports, host, pipeline, warmupMs, durationMs } = this.#options;
    const path = command === 'get' ? RANGE_PATH : PUT_PATH;
    for (let turn = 0; turn < connections; turn++) {
      const session: GrpcConnection = new GrpcConnection(host, ports[turn % ports.length] ?? 0, path, {
        onReply: elapsedMs => this.#replied(session, elapsedMs),
        onError: message => this.#fail(message),
      });
      this.#sessions.push(session);
      for (let i = 0; i < pipeline; i++) this.#call(session);
      session.flush();
    }
    if (command !== 'fill') await new Promise(resolve => setTimeout(resolve, warmupMs));
    this.#measuring = true;
    const startedAt = performance.now();
    await this.#until(durationMs);
    const seconds = (performance.now() - startedAt) / 1000;
    this.#stopped = true;
    for (const session of this.#sessions) session.close();
    return this.#result(seconds);
  }

  /** Waits for the end of the load. A fill that has not finished by then counts as an error. */
  #until(durationMs: number): Promise<void> {
    return new Promise(resolve => {
      const timer = setTimeout(() => {
        if (this.#options.command === 'fill') this.#fail('the time was too short');
        resolve();
      }, durationMs);
      this.#end = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  #call(session: GrpcConnection): void {
    const { keys, command } = this.#options;
    const key = command === 'fill' ? this.#filled++ : Math.floor(Math.random() * keys);
    if (key >= keys) return;
    session.call(command === 'get' ? encodeRange(`key:${key}`) : encodePut(`key:${key}`, this.#value));
  }

  #replied(session: GrpcConnection, elapsedMs: number): void {
    if (this.#stopped) return;
    this.#allOperations++;
    if (this.#measuring) {
      this.#histogram.record(Math.max(1, Math.round(elapsedMs * 1000)));
      this.#operations++;
    }
    if (this.#options.command === 'fill' && this.#operations === this.#options.keys) this.#end();
    this.#call(session);
  }

  #fail(message: string): void {
    if (this.#stopped) return;
    this.#errors++;
    this.#firstError ??= message;
    // A failed call is not repeated, so the fill cannot finish.
    if (this.#options.command === 'fill') this.#end();
  }

  #result(seconds: number): LoadResult {
    return {
      operations: this.#operations,
      allOperations: this.#allOperations,
      errors: this.#errors,
      firstError: this.#firstError,
      seconds,
      perSecond: this.#operations / seconds,
      p50Ms: this.#histogram.percentile(50) / 1000,
      p99Ms: this.#histogram.percentile(99) / 1000,
      maxMs: this.#histogram.max / 1000,
    };
  }
}
