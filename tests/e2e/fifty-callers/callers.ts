/**
 * Fifty concurrent callers of one store.
 *
 * @module
 */
import { Redis } from 'ioredis';

export const CALLERS = 50;
const HOST = '127.0.0.1';

export interface Store {
  readonly ports: readonly number[];
  readonly password?: string;
  /** Number of other nodes that can confirm a write. */
  readonly replicas: number;
  readonly keepsLeader: boolean;
}

let lastRun = 0;

export class Callers implements AsyncDisposable {
  /** A name for keys that no other run uses. */
  readonly name = `run${++lastRun}`;
  readonly store: Store;
  /** In pipelines, several callers share a connection, and each sends its calls without waiting for replies. */
  readonly isPipelined: boolean;
  readonly #clients = new Map<number, Redis>();
  readonly #ends: (() => unknown)[] = [];

  constructor(store: Store, isPipelined: boolean) {
    this.store = store;
    this.isPipelined = isPipelined;
  }

  address(caller: number): { host: string; port: number; password?: string } {
    const { ports, password } = this.store;
    return {
      host: HOST,
      port: ports[caller % ports.length] ?? 0,
      ...(password !== undefined && { password }),
    };
  }

  client(caller: number): Redis {
    return this.#clients.getOrInsertComputed(
      this.isPipelined ? caller % 3 : caller,
      () => new Redis({ ...this.address(caller), maxRetriesPerRequest: null }),
    );
  }

  /** Closes a library's object at the end. */
  own<Item>(item: Item, close: (item: Item) => unknown): Item {
    this.#ends.push(() => close(item));
    return item;
  }

  /** Creates an object for each caller, or in pipelines three that the callers share. */
  each<Item>(create: (caller: number) => Item): (caller: number) => Item {
    const items = Array.from({ length: this.isPipelined ? 3 : CALLERS }, (_, caller) => create(caller));
    return caller => items[caller % items.length] as Item;
  }

  /** Lets each caller make `count` calls, and returns all results. @param call gets a number that is unique among all calls */
  async call<Result>(
    count: number,
    call: (caller: number, number: number) => Promise<Result>,
  ): Promise<Result[]> {
    const calls = async (caller: number): Promise<Result[]> => {
      const results: Promise<Result>[] = [];
      for (let at = 0; at < count; at++) {
        results.push(call(caller, caller * count + at));
        if (!this.isPipelined) await results[at];
      }
      return Promise.all(results);
    };
    return (
      await Promise.all(Array.from({ length: CALLERS }, (_, caller) => calls(caller)))
    ).flat() as Result[];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#ends.map(end => Promise.try(end)));
    for (const client of this.#clients.values()) client.disconnect();
  }
}
