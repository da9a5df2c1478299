/**
 * Runs optimistic transactions at every node while the hosts are upgraded.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import * as assert from 'uvu/assert';
import type { NodeAddress } from '../../src/base/client/index.ts';
import { eventually } from '../helpers/serve.ts';

const PAUSE_MS = 20;

/** The client does not reconnect, because a new connection would have lost its WATCH. */
const open = ({ host, port }: NodeAddress): Redis =>
  new Redis({ host, port, retryStrategy: () => null }).on('error', () => {});

/** One worker at each node takes numbers from a counter. It also watches a missing key, which each transaction creates and deletes. */
export class WatchingWorkers {
  /** The numbers that each worker has got. */
  readonly #taken: number[][];
  readonly #running: Promise<void>[];
  readonly #clients = new Set<Redis>();
  #isStopped = false;

  constructor(nodes: readonly NodeAddress[]) {
    this.#taken = nodes.map(() => []);
    this.#running = nodes.map((node, at) => this.#work(node, this.#taken[at] ?? []));
  }

  /** Waits until each worker has committed again. */
  async commitAtEachNode(): Promise<void> {
    const before = this.#taken.map(({ length }) => length);
    await eventually('a transaction at each node', async () =>
      this.#taken.every(({ length }, at) => length > (before[at] ?? 0)) ? true : undefined,
    );
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const client of this.#clients) client.disconnect();
    await Promise.all(this.#running);
  }

  assertNoLostUpdate(): void {
    const all = this.#taken.flat();
    assert.is(new Set(all).size, all.length, 'no number was taken twice');
  }

  async #work(node: NodeAddress, taken: number[]): Promise<void> {
    while (!this.#isStopped) {
      const client = open(node);
      this.#clients.add(client);
      try {
        for (;;) {
          await client.watch('ticket', 'scratch');
          const next = Number(await client.get('ticket')) + 1;
          const replies = await client.multi().set('ticket', next).set('scratch', 1).del('scratch').exec();
          if (replies !== null) taken.push(next);
          await sleep(Math.random() * 2 * PAUSE_MS);
        }
      } catch {
        client.disconnect();
        this.#clients.delete(client);
        await sleep(5 * PAUSE_MS);
      }
    }
  }
}

/** Watches two missing keys at a node. Returns a function that creates and deletes one of them, and checks both transactions. */
export async function watchMissingKeys(
  node: NodeAddress,
  writeAt: NodeAddress,
  opened: Redis[],
): Promise<() => Promise<void>> {
  const [changed, unchanged] = [open(node), open(node)];
  opened.push(changed, unchanged);
  await changed.watch('coupon');
  await unchanged.watch('voucher');
  return async () => {
    const writer = open(writeAt);
    opened.push(writer);
    await writer.set('coupon', 50);
    await writer.del('coupon');
    assert.is(await changed.multi().incr('paid').exec(), null);
    assert.ok(await unchanged.multi().incr('paid').exec());
  };
}
