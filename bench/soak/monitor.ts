/**
 * Watches a cluster during a soak test: it collects the alarms, and keeps a counter that shows lost or repeated writes.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import { type ClientConnection, connect, plain } from '../../src/base/client/index.ts';
import type { EventCode } from '../../src/contract/status/event-detail.ts';
import type { ClusterEvent, ClusterStatus } from '../../src/contract/status/status.ts';

const HOST = '127.0.0.1';
const ANSWER_WITHIN_MS = 900_000;
const LOOK_EVERY_MS = 250;
const COUNTER = 'soak:ledger';
/** Events that are no alarms, but that a sound disk never causes. */
const DISK_TROUBLE: ReadonlySet<EventCode | undefined> = new Set([
  'snapshot-not-made',
  'snapshot-not-installed',
  'disk-full',
]);

export class Monitor {
  /** Everything that went wrong so far. */
  readonly problems: string[] = [];
  /** Number of snapshots that followers have installed. */
  installed = 0;
  readonly #controlPort: number;
  readonly #ports: readonly number[];
  #sequence = 0;
  #acknowledged = 0;
  #unknown = 0;
  #running: Promise<void> | null = null;

  constructor(controlPort: number, ports: readonly number[]) {
    this.#controlPort = controlPort;
    this.#ports = ports;
  }

  /** Call this after each start of the server. */
  start(): void {
    this.#sequence = 0;
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = null;
    await running;
    await this.status();
  }

  /** Runs a line of the command language. */
  async chaos(line: string): Promise<void> {
    await ask(this.#controlPort, client => client.command(['CHAOS', line]));
  }

  /** Returns the status, and examines its new events. */
  async status(): Promise<ClusterStatus> {
    const reply = await ask(this.#controlPort, client => client.command(['RAFT', 'STATUS']));
    const status = JSON.parse(String(plain(reply))) as ClusterStatus;
    for (const event of status.events) if (event.sequence > this.#sequence) this.#examine(event);
    return status;
  }

  /** Resolves with the first status that meets the condition. @throws Error after `withinMs` */
  async until(
    what: string,
    isMet: (status: ClusterStatus) => boolean,
    withinMs: number,
  ): Promise<ClusterStatus> {
    for (const endMs = performance.now() + withinMs; performance.now() < endMs; await delay(LOOK_EVERY_MS)) {
      const status = await this.status();
      if (isMet(status)) return status;
    }
    throw new Error(`waited ${withinMs / 1000} s for ${what}`);
  }

  /** Increments the counter at a node. The result must count each acknowledged increment once. */
  async count(node: number): Promise<boolean> {
    const port = this.#ports[node] ?? 0;
    const outcome = await ask(port, client => client.execute(['INCR', COUNTER])).catch(() => null);
    if (outcome?.kind === 'unknown') this.#unknown++;
    if (outcome?.kind !== 'ok') return false;
    const value = Number(plain(outcome.reply));
    const least = ++this.#acknowledged;
    if (value < least || value > least + this.#unknown) {
      this.problems.push(
        `the counter is ${value} after ${least} acknowledged and ${this.#unknown} unknown increments`,
      );
      this.#acknowledged = value;
    }
    return true;
  }

  async #run(): Promise<void> {
    do {
      const { leader } = await this.status();
      if (leader !== null) await this.count(leader);
      await delay(LOOK_EVERY_MS);
    } while (this.#running !== null);
  }

  #examine({ sequence, kind, node, text, detail }: ClusterEvent): void {
    if (sequence > this.#sequence + 1)
      this.problems.push(`${sequence - this.#sequence - 1} events were missed`);
    this.#sequence = sequence;
    if (detail?.code === 'snapshot-installed') this.installed++;
    if (kind === 'alarm' || kind === 'crash' || DISK_TROUBLE.has(detail?.code))
      this.problems.push(`node ${node}: ${text}`);
  }
}

async function ask<T>(port: number, use: (client: ClientConnection) => Promise<T>): Promise<T> {
  using client = await connect({ host: HOST, port, timeoutMs: ANSWER_WITHIN_MS });
  return await use(client);
}
