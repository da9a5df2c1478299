/**
 * Treats a Redis Cluster as one store. Each master has the keys of some slots.
 *
 * @module
 */

import { OperationFailed } from '../../base/console/cli-error.ts';
import { keySlot, SLOT_COUNT } from '../../cluster/gateway/key-slot.ts';
import { select } from './databases.ts';
import type { Census, CommandWords, Libraries, PlainReply, StoreEnd, StoreSettings } from './store-end.ts';

export interface SlotRange {
  readonly first: number;
  readonly last: number;
  readonly host: string;
  readonly port: number;
}

/** Reads the reply to CLUSTER SLOTS. @param host host that sent the reply; a master may omit its own address */
export function slotRangesOf(reply: PlainReply, host: string): SlotRange[] {
  if (!Array.isArray(reply)) return [];
  return reply.flatMap((range: PlainReply) => {
    const [first, last, master] = Array.isArray(range) ? range : [];
    const [address, port] = Array.isArray(master) ? master : [];
    if (port === undefined) return [];
    return [{ first: Number(first), last: Number(last), host: String(address || host), port: Number(port) }];
  });
}

interface Master {
  readonly ranges: readonly SlotRange[];
  readonly store: StoreEnd;
}

/** Matches cursors of SCAN, which contain the number of the master and its own cursor. */
const CURSOR = /^(\d+):(\d+)$/;

export class ClusterEnd implements StoreEnd {
  readonly name: string;
  readonly runId: string | undefined;
  readonly hasFieldDeadlines: boolean;
  readonly lacksExpireTime: boolean;
  readonly clockAheadMs: number;
  readonly #masters: readonly Master[];

  /** @throws OperationFailed if no master serves some of the slots */
  constructor(name: string, masters: readonly Master[]) {
    const served = masters
      .flatMap(({ ranges }) => ranges)
      .reduce((sum, { first, last }) => sum + last - first + 1, 0);
    if (served !== SLOT_COUNT) {
      throw new OperationFailed(
        `${name}: only ${served} of ${SLOT_COUNT} slots of this Redis Cluster are available`,
      );
    }
    this.name = name;
    const runIds = masters.flatMap(({ store }) => store.runId ?? []);
    this.runId = runIds.length === masters.length ? runIds.sort().join() : undefined;
    this.hasFieldDeadlines = masters.some(({ store }) => store.hasFieldDeadlines === true);
    this.lacksExpireTime = masters.some(({ store }) => store.lacksExpireTime === true);
    this.clockAheadMs = Math.max(...masters.map(({ store }) => store.clockAheadMs ?? 0));
    this.#masters = masters;
  }

  async settings(): Promise<StoreSettings | null> {
    return (await this.#masters[0]?.store.settings?.()) ?? null;
  }

  /** Sends the commands to all masters in parallel. Each master gets its commands in order. */
  async read(commands: readonly CommandWords[]): Promise<readonly PlainReply[]> {
    const replies = new Array<PlainReply>(commands.length).fill(null);
    const parts = this.#masters.map(() => [] as { readonly at: number; readonly words: CommandWords }[]);
    for (const [at, words] of commands.entries()) {
      const name = (words[0] ?? '').toUpperCase();
      if (name === 'DBSIZE') replies[at] = await this.#size();
      else if (name === 'SCAN') replies[at] = await this.#scan(words);
      else parts[this.#masterOf(words[1] ?? '')]?.push({ at, words });
    }
    await Promise.all(
      parts.map(async (part, master) => {
        if (part.length === 0) return;
        const answers = await this.#masters[master]?.store.read(part.map(({ words }) => words));
        for (const [place, { at }] of part.entries()) replies[at] = answers?.[place] ?? null;
      }),
    );
    return replies;
  }

  /** FUNCTION LOAD reaches only one master, so a library may be on `any` of them, and a client needs it on `all`. */
  async libraries(on: 'any' | 'all' = 'any'): Promise<Libraries> {
    const all = await Promise.all(
      this.#masters.map(async ({ store }) => [...((await store.libraries?.()) ?? [])]),
    );
    const isOnAll = ([name, code]: readonly [string, string]): boolean =>
      all.every(some => some.some(one => one[0] === name && one[1] === code));
    return new Map(all.flat().filter(library => on === 'any' || isOnAll(library)));
  }

  async databases(): Promise<readonly number[]> {
    return (
      await Promise.all(this.#masters.map(async ({ store }) => (await store.databases?.()) ?? []))
    ).flat();
  }

  /** A cluster of Valkey 9 can have several databases. */
  async select(database: number): Promise<boolean> {
    return (await Promise.all(this.#masters.map(({ store }) => select(store, database)))).every(Boolean);
  }

  async census(): Promise<Census> {
    const all = (
      await Promise.all(this.#masters.map(async ({ store }) => (await store.census?.()) ?? []))
    ).flat();
    return {
      lastingKeys: all.some(one => one.lastingKeys === null)
        ? null
        : all.reduce((sum, one) => sum + (one.lastingKeys ?? 0), 0),
      hasExpiringFields: all.some(one => one.hasExpiringFields),
    };
  }

  async write(commands: readonly CommandWords[]): Promise<void> {
    const isForAll = commands[0]?.[0] === 'FUNCTION';
    if (isForAll) await Promise.all(this.#masters.map(({ store }) => store.write(commands)));
    else await this.read(commands);
  }

  close(): void {
    for (const { store } of this.#masters) store.close();
  }

  #masterOf(key: string): number {
    const slot = keySlot(key);
    return this.#masters.findIndex(({ ranges }) =>
      ranges.some(({ first, last }) => slot >= first && slot <= last),
    );
  }

  async #size(): Promise<number> {
    const sizes = await Promise.all(this.#masters.map(({ store }) => store.read([['DBSIZE']])));
    return sizes.reduce((sum, [size]) => sum + Number(size), 0);
  }

  /** Scans one master after the other. */
  async #scan([name = '', cursor = '0', ...options]: CommandWords): Promise<PlainReply> {
    const [, from = '0', there = '0'] = CURSOR.exec(cursor) ?? [];
    const master = Number(from);
    const [page] = (await this.#masters[master]?.store.read([[name, there, ...options]])) ?? [];
    const [next, keys] = Array.isArray(page) ? page : [];
    const isLast = String(next) === '0' && master + 1 === this.#masters.length;
    const goOn = String(next) === '0' ? `${master + 1}:0` : `${master}:${next}`;
    return [isLast ? '0' : goOn, keys ?? []];
  }
}
