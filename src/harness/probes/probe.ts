/**
 * A probe is a short scene in which a few clients create one situation on purpose. It has keys of its own, so its calls alone decide its verdict.
 *
 * @module
 */
import type { LoadRandom } from '../../base/load-random.ts';
import type { Operation } from '../history/history.ts';
import type { AnyWorkloadName } from '../workloads/workload-names.ts';
import type { ConnectionPool } from './connection-pool.ts';
import { ProbeClient } from './probe-client.ts';
import type { StoreTraits } from './store-traits.ts';

/** What probes take from outside. */
export interface ProbeSite {
  readonly nodes: number;
  readonly store: StoreTraits;
  /** The workloads of the test that the store can run. */
  readonly workloads: readonly AnyWorkloadName[];
  readonly pool: ConnectionPool;
  readonly sleep: (ms: number) => Promise<unknown>;
  readonly nowNs: () => number;
  /** Whether the load has ended. A probe then skips what it can. */
  readonly isStopping: () => boolean;
}

const POLL_MS = 5;
const RETRY_MS = 50;
const MAX_TRIES = 10;

export class Probe {
  readonly site: ProbeSite;
  readonly random: LoadRandom;
  readonly operations: Operation[] = [];
  readonly storeKeys = new Set<string>();
  /** The key of all its operations in the history. */
  readonly name: string;
  /** Whether a write that is not among the operations may still take effect. */
  mayWriteLate = false;
  /** Whether a command of a race or drill has failed for a cause that may pass, such as a timeout. */
  hasMetFault = false;
  readonly #scene: string;
  readonly #clients: ProbeClient[] = [];
  #lastNs = 0;

  constructor(scene: string, name: string, site: ProbeSite, random: LoadRandom) {
    this.#scene = scene;
    this.name = name;
    this.site = site;
    this.random = random;
  }

  /** Whether two connections to one address reach the same node. A single address of raftkv may be a load balancer. */
  get knowsNodes(): boolean {
    return this.site.nodes > 1 || this.site.store.kind === 'other';
  }

  /** All keys of a probe have one hash tag. */
  get keyPrefix(): string {
    return `{${this.name}}:`;
  }

  /** Returns the name of a key or a channel. */
  key(name: string): string {
    const key = this.keyPrefix + name;
    this.storeKeys.add(key);
    return key;
  }

  chance(share: number): boolean {
    return this.random.next() < share;
  }

  /** Sleeps for a random time of up to `maxMs`. */
  async dawdle(maxMs: number): Promise<void> {
    await this.site.sleep(this.random.next() * maxMs);
  }

  /** No two events of a probe have the same time, so the history keeps their order in virtual time too. */
  nowNs(): number {
    this.#lastNs = Math.max(this.#lastNs + 1, this.site.nowNs());
    return this.#lastNs;
  }

  /** Connects to `node`, or to a random node that is up. Without a connection, every call of the client fails. */
  async open(node?: number): Promise<ProbeClient> {
    const { nodes, pool } = this.site;
    let at = node ?? this.random.below(nodes);
    let connection = await pool.take(at);
    for (let left = node === undefined ? nodes - 1 : 0; left > 0 && connection === null; left--) {
      at = (at + 1) % nodes;
      connection = await pool.take(at);
    }
    const number = this.#clients.length;
    const client = new ProbeClient(connection, at, {
      nowNs: () => this.nowNs(),
      record: (step, call) => {
        const operation = { client: number, op: `probe/${this.#scene}/${step}`, key: this.name, ...call };
        if (connection !== null && step !== null) this.operations.push(operation);
        return operation;
      },
    });
    if (connection !== null) this.#clients.push(client);
    return client;
  }

  /** Makes a call at random nodes until one answers. Returns null if none does. */
  async insist(call: (client: ProbeClient) => Promise<Operation>): Promise<Operation | null> {
    for (let tries = 0; tries < MAX_TRIES && !this.site.pool.isClosed; tries++) {
      const client = await this.open();
      const operation = await call(client);
      this.#release(client);
      if (operation.ok === true) return operation;
      await this.site.sleep(RETRY_MS);
    }
    return null;
  }

  /** Waits until `isDone`, or for `maxMs`. It counts pauses instead of time, so a starved process waits longer. */
  async until(isDone: () => boolean, maxMs: number): Promise<void> {
    for (let ms = 0; ms < maxMs && !isDone() && !this.site.pool.isClosed; ms += POLL_MS)
      await this.site.sleep(POLL_MS);
  }

  /** Deletes the keys, and gives up the connections. Returns false if a key may remain. */
  async end(): Promise<boolean> {
    for (const client of this.#clients) this.#release(client);
    const cleaner = await this.open();
    const { ok } = await cleaner.call(null, ['DEL', ...this.storeKeys]);
    this.#release(cleaner);
    return (
      ok === true && !this.mayWriteLate && this.operations.every(operation => operation.ok !== 'unknown')
    );
  }

  #release(client: ProbeClient): void {
    const connection = client.release();
    if (connection !== null) this.site.pool.give(client.node, connection);
  }
}
