/**
 * The table of operations: each thing that an operator does to a running cluster (`rows.ts`), under each kind of stress.
 *
 * 1. The result is right. Only a fault of the column excuses an error, and the error must say what has happened.
 * 2. No writer gets an error, and each write counts once.
 * 3. No node crashes.
 *
 * A new operation adds a row. `virtual.test.ts` runs the cells that virtual time can show, and `real.test.ts` the others.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { eventually } from '../../helpers/serve.ts';

export interface Column {
  readonly name: string;
  readonly writers: number;
  readonly stress?: 'loss' | 'kill' | 'memory';
}

export const COLUMNS: readonly Column[] = [
  { name: 'beside twenty writers', writers: 20 },
  { name: 'with 20 % loss on every link', writers: 2, stress: 'loss' },
  { name: 'while the leader is killed', writers: 2, stress: 'kill' },
  { name: 'with data at 85 % of the limit', writers: 2, stress: 'memory' },
];

export interface Row {
  readonly name: string;
  /** `programs`: the operation needs other processes. `virtual`: it waits for too long in real time. */
  readonly needs?: 'programs' | 'virtual';
  /** Runs only once, because it takes long. */
  readonly isLong?: true;
  /** The errors that say what a stress has done to the operation. */
  readonly excused?: Partial<Record<'loss' | 'kill', RegExp>>;
  /** Returns the operation, which throws unless its result is right. */
  prepare(cell: Cell, id: string): Promise<() => Promise<void>>;
}

/** A running cluster of three nodes. */
export interface Site {
  readonly ports: readonly number[];
  /** Has `config.txt` and `data`. Empty in virtual time. */
  readonly folder: string;
}

const NODES = [0, 1, 2];
const WRITE_PAUSE_MS = 10;

export class Cell {
  readonly site: Site;
  /** The operator's node. It does not lead at first, and no cell kills it. */
  home = 0;
  /** The node that neither leads at first nor has the operator. It has no writer. */
  spare = 0;
  /** The node that the column has killed. */
  killed: number | null = null;
  /** The number of acknowledged writes of each writer, by its key. */
  readonly counts = new Map<string, number>();
  readonly #clients: Redis[] = [];
  #admin: Redis | undefined;

  constructor(site: Site) {
    this.site = site;
  }

  get admin(): Redis {
    return this.#admin ?? assert.fail('the cell is not open');
  }

  /** Returns the leader. */
  async open(): Promise<number> {
    this.#admin = await this.connect(0);
    const leader = await this.leader();
    [this.home, this.spare] = [(leader + 1) % NODES.length, (leader + 2) % NODES.length];
    this.#admin = await this.connect(this.home);
    return leader;
  }

  async connect(node: number, connectionName = ''): Promise<Redis> {
    const client = new Redis(this.site.ports[node] ?? 0, '127.0.0.1', {
      retryStrategy: () => null,
      connectionName,
    });
    this.#clients.push(client.on('error', () => {}));
    await client.ping();
    return client;
  }

  /** Returns a client at each node. */
  connectAll(name = ''): Promise<readonly Redis[]> {
    return Promise.all(NODES.map(node => this.connect(node, name && `${name}-${node}`)));
  }

  chaos(line: string): Promise<unknown> {
    return this.admin.call('chaos', ...line.split(' '));
  }

  async status(): Promise<ClusterStatus> {
    return JSON.parse(String(await this.admin.call('raft', 'status')));
  }

  leader(): Promise<number> {
    return eventually('a leader', async () => (await this.status()).leader ?? undefined);
  }

  close(): void {
    for (const client of this.#clients) client.disconnect();
  }
}

let lastId = 0;

/** @param rounds number of times that the operation runs, because a loss hits only some */
export async function runCell(site: Site, row: Row, column: Column, rounds: number): Promise<void> {
  const cell = new Cell(site);
  const leader = await cell.open();
  const stopWriters = await startWriters(cell, column, leader);
  try {
    if (column.stress === 'loss')
      for (const from of NODES)
        for (const to of NODES) if (from !== to) await cell.chaos(`loss ${from} ${to} 0.2`);
    if (column.stress === 'kill') await runWithKill(cell, row);
    else
      for (let round = 0; round < (row.isLong ? 1 : rounds); round++)
        await excusing(
          column.stress === 'loss' ? row.excused?.loss : undefined,
          await row.prepare(cell, `op${++lastId}`),
        );
    assert.deepEqual(await stopWriters(), []);
    assert.deepEqual((await cell.admin.mget(...cell.counts.keys())).map(Number), [...cell.counts.values()]);
    const { events, bugs = [] } = await cell.status();
    assert.deepEqual([events.filter(({ detail }) => detail?.code === 'crashed'), bugs], [[], []]);
  } finally {
    await stopWriters();
    await cell.chaos('reset');
    if (cell.killed !== null) await cell.chaos(`revive ${cell.killed}`);
    await cell.chaos('wait until converged within 60s').finally(() => cell.close());
  }
}

async function excusing(excused: RegExp | undefined, operation: () => Promise<void>): Promise<void> {
  try {
    await operation();
  } catch (error) {
    if (error instanceof assert.AssertionError || excused?.test(String(error)) !== true) throw error;
  }
}

/** A first run shows how long the operation takes. In the second, the leader dies after half of that time. */
async function runWithKill(cell: Cell, row: Row): Promise<void> {
  const first = await row.prepare(cell, `op${++lastId}`);
  const startMs = performance.now();
  await first();
  const halfMs = (performance.now() - startMs) / 2;
  const second = await row.prepare(cell, `op${++lastId}`);
  const [leader, killer] = [await cell.leader(), await cell.connect(cell.home)];
  assert.notEqual(leader, cell.home);
  cell.killed = leader;
  await Promise.all([
    sleep(halfMs).then(() => killer.call('chaos', 'kill', leader)),
    excusing(row.excused?.kill, second),
  ]);
}

/** Returns a function that stops the writers, and resolves with their errors. */
async function startWriters(
  cell: Cell,
  { writers, stress }: Column,
  leader: number,
): Promise<() => Promise<readonly string[]>> {
  const errors: string[] = [];
  let isOver = false;
  const write = async (client: Redis, key: string): Promise<void> => {
    for (cell.counts.set(key, 0); !isOver; await sleep(WRITE_PAUSE_MS))
      await client.incr(key).then(
        () => cell.counts.set(key, (cell.counts.get(key) ?? 0) + 1),
        error => errors.push(String(error)),
      );
  };
  const nodeOf = (writer: number): number => (writer % 2 === 0 || stress === 'kill' ? cell.home : leader);
  const clients = await Promise.all(
    Array.from({ length: writers }, (_, writer) => cell.connect(nodeOf(writer))),
  );
  const running = Promise.all(clients.map(client => write(client, `writer${++lastId}`)));
  return async () => {
    isOver = true;
    await running;
    return [...new Set(errors)];
  };
}
