/**
 * Writes markers beside a load: keys that nobody overwrites. The load overwrites its own keys, and so can hide that the store has lost them.
 * A lost marker stays missing until the test reads it.
 *
 * @module
 */
import { pause } from '../pause.js';
import { RegisterWorkload } from '../workloads/register.js';
import { ask, type WorkloadCall } from '../workloads/workload.js';
import type { KeyToRead } from './final-reads.js';
import type { LoadClient } from './load-client.js';

/** The phase of the markers' writes in a history. They count in no figure. */
export const MARKER_PHASE = 'marker';
export const MARKER_INTERVAL_MS = 200;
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

  /** Writes markers until the signal is aborted, and then closes the client. */
  async write(client: LoadClient, intervalMs: number, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#retired !== null) await this.#delete(client, this.#retired);
      else if (this.#unread.length >= MAX_MARKERS) await this.#retire(client);
      else if (await this.#add(client)) await pause(intervalMs, signal);
    }
    client.close();
  }

  /** Resolves with false if the store has refused the marker. */
  async #add(client: LoadClient): Promise<boolean> {
    const key = this.#nextKey;
    const write = this.#workload.write(key, { token: `marker${this.#tries++}`, valueBytes: 0 });
    if ((await client.call(() => write)) === 'failed') return false;
    this.#written++;
    this.#unread.push(key);
    return true;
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
