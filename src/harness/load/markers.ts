/**
 * Writes markers beside a load: keys that nobody overwrites. The load overwrites its own keys, and so can hide that the store has lost them.
 * A lost marker stays missing until the test reads it.
 *
 * @module
 */
import { pause } from '../pause.ts';
import { RegisterWorkload } from '../workloads/register.ts';
import { ask, type WorkloadCall } from '../workloads/workload.ts';
import type { KeyToRead } from './final-reads.ts';
import type { LoadClient } from './load-client.ts';

/** The phase of the markers' writes in a history. They count in no figure. */
export const MARKER_PHASE = 'marker';
const MIN_INTERVAL_MS = 200;
/** A load with a fixed rate makes at least this many calls for each marker. */
const CALLS_PER_MARKER = 10;
/** Beyond this number, the client reads and deletes one marker before it writes the next. */
export const MAX_MARKERS = 200;
/** The first markers stay until the end, because a store may lose only old data. */
const LASTING_MARKERS = 100;

export class Markers {
  readonly #prefix: string;
  readonly #workload = new RegisterWorkload();
  /** The markers that still need their final read, the oldest first. */
  readonly #unread: string[] = [];
  /** A marker that has had its final read, and may still be in the store. */
  #retired: string | null = null;
  #written = 0;
  #tries = 0;

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  get toRead(): readonly KeyToRead[] {
    return this.#unread.map(key => ({ key, workload: this.#workload }));
  }

  get storeKeys(): readonly string[] {
    return [...this.#unread, this.#nextKey].concat(this.#retired ?? []);
  }

  get #nextKey(): string {
    return `${this.#prefix}${this.#written}`;
  }

  /** Writes markers until the signal is aborted, and then closes the client. @param rate the load's calls per second */
  async write(client: LoadClient, rate: number, signal: AbortSignal): Promise<void> {
    const intervalMs = Math.max(MIN_INTERVAL_MS, (CALLS_PER_MARKER * 1_000) / rate);
    while (!signal.aborted) {
      if (this.#unread.length >= MAX_MARKERS) await this.#retire(client);
      if (this.#retired !== null) await this.#delete(client, this.#retired);
      if (this.#retired === null && this.#unread.length < MAX_MARKERS) await this.#add(client);
      await pause(intervalMs, signal);
    }
    client.close();
  }

  async #add(client: LoadClient): Promise<void> {
    const key = this.#nextKey;
    const write = this.#workload.write(key, { token: `marker${this.#tries++}`, valueBytes: 0 });
    if ((await client.call(() => write)) === 'failed') return;
    this.#written++;
    this.#unread.push(key);
  }

  async #retire(client: LoadClient): Promise<void> {
    const key = this.#unread[LASTING_MARKERS] ?? '';
    if ((await client.call(() => this.#workload.finalRead(key))) !== 'ok') return;
    this.#unread.splice(LASTING_MARKERS, 1);
    this.#retired = key;
  }

  async #delete(client: LoadClient, key: string): Promise<void> {
    const call: WorkloadCall = {
      op: 'del',
      key,
      perform: connection => ask(connection, ['DEL', key], Number),
    };
    if ((await client.call(() => call)) === 'ok') this.#retired = null;
  }
}
