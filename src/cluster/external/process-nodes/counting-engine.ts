/**
 * An engine that counts commands and measures latency for the status, and forwards everything to another engine.
 *
 * @module
 */
import type { BatchId, Engine, Outcome } from '../../../store/engine/engine.ts';
import { LatencyHistogram } from '../../../store/engine/latency-histogram.ts';

interface Pending {
  readonly isWrite: boolean;
  readonly startedAtMs: number;
}

export class CountingEngine implements Engine {
  readonly #engine: Engine;
  readonly #pending = new Map<BatchId, Pending>();
  #listener: (outcome: Outcome) => void = () => {};
  /** Number of commands executed since the start. */
  writes = 0;
  reads = 0;
  /** Time from submission to outcome, recorded once per command. */
  readonly writeLatency = new LatencyHistogram();
  readonly watchVersions: Engine['watchVersions'];
  readonly messages: Engine['messages'];

  constructor(engine: Engine) {
    this.watchVersions = engine.watchVersions;
    this.messages = engine.messages;
    this.#engine = engine;
    engine.onOutcome(outcome => this.#settle(outcome));
  }

  submit(...[id, batch]: Parameters<Engine['submit']>): void {
    this.#pending.set(id, { isWrite: true, startedAtMs: performance.now() });
    this.#engine.submit(id, batch);
  }

  read(...[id, commands, consistency]: Parameters<Engine['read']>): void {
    this.#pending.set(id, { isWrite: false, startedAtMs: performance.now() });
    this.#engine.read(id, commands, consistency);
  }

  onOutcome(listener: (outcome: Outcome) => void): void {
    this.#listener = listener;
  }

  unixMs(): number {
    return this.#engine.unixMs();
  }

  observe(observer: Parameters<Engine['observe']>[0]): boolean {
    return this.#engine.observe(observer);
  }

  leader(): ReturnType<Engine['leader']> {
    return this.#engine.leader();
  }

  get databases(): number {
    return this.#engine.databases;
  }

  level(): number {
    return this.#engine.level();
  }

  describe(): ReturnType<Engine['describe']> {
    return this.#engine.describe();
  }

  #settle(outcome: Outcome): void {
    const pending = this.#pending.get(outcome.id);
    this.#pending.delete(outcome.id);
    if (pending !== undefined && outcome.kind === 'done') this.#count(pending, outcome.replies.length);
    this.#listener(outcome);
  }

  #count({ isWrite, startedAtMs }: Pending, commands: number): void {
    if (!isWrite) {
      this.reads += commands;
      return;
    }
    this.writes += commands;
    this.writeLatency.record(performance.now() - startedAtMs, commands);
  }
}
