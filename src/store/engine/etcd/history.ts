/**
 * Streams the writes since a past revision from etcd.
 *
 * etcd 3.4 does not tell reliably when a watch has delivered the past. But it delivers whole revisions in order, and each revision changes a
 * key. So a watch of all keys shows its own progress. A user who may read only the prefix watches that, and may not see the last revisions.
 *
 * @module
 */
import type { IWatchResponse } from 'etcd3';
import type { EtcdClient } from './etcd-client.ts';
import type { KeyRange } from './key-range.ts';

const ALL_KEYS = { key: Buffer.of(0), range_end: Buffer.of(0) };
/** etcd serves the watches of past revisions every 100 ms. */
const SILENCE_MS = 500;

export class History {
  readonly #client: EtcdClient;
  readonly #range: KeyRange;
  #revision = 0;
  #hasEnded = false;
  #cancel = (): void => {};
  #onNews = (): void => {};

  constructor(client: EtcdClient, range: KeyRange) {
    this.#client = client;
    this.#range = range;
  }

  /** All writes up to this revision were reported. 0 until `follow` is called. */
  get revision(): number {
    return this.#revision;
  }

  /** Reports each write after `revision` to a key of the prefix, without deletions. After a failure, `revision` no longer rises. */
  async follow(
    revision: number,
    untilMs: number,
    onWrite: (key: string, revision: number) => void,
  ): Promise<void> {
    this.#revision = revision;
    const stream = (await this.#client.watch(untilMs))?.stream ?? null;
    if (stream === null) return this.#end();
    const ranges = [ALL_KEYS, this.#range.beginningWith('')];
    const watchNextRange = (): void => {
      const range = ranges.shift();
      if (range === undefined || this.#hasEnded) this.#end();
      else stream.write({ create_request: { ...range, start_revision: this.#revision + 1 } });
    };
    this.#cancel = () => stream.cancel();
    stream.on('error', () => this.#end());
    stream.on('data', ({ canceled, events }: IWatchResponse) => {
      for (const { type, kv } of events) {
        const key = this.#range.fromEtcd(kv.key);
        this.#revision = Number(kv.mod_revision);
        if (type !== 'Delete' && this.#range.toEtcd(key).equals(kv.key)) onWrite(key, this.#revision);
      }
      if (canceled) watchNextRange();
      this.#onNews();
    });
    watchNextRange();
  }

  /** Waits until `revision` is reported, or until the stream ends or falls silent. */
  async reach(revision: number, untilMs: number): Promise<void> {
    while (!this.#hasEnded && this.#revision < revision && performance.now() < untilMs) {
      const hasNews = await new Promise<boolean>(resolve => {
        const timer = setTimeout(resolve, SILENCE_MS, false);
        this.#onNews = () => {
          clearTimeout(timer);
          resolve(true);
        };
      });
      if (!hasNews) this.close();
    }
  }

  close(): void {
    this.#end();
    this.#cancel();
  }

  #end(): void {
    this.#hasEnded = true;
    this.#onNews();
  }
}
