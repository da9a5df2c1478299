/**
 * Redis 7.0, Redis 8 and Valkey beside a node of this project, for the tests of the formats that all of them must read.
 *
 * @module
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { startCluster } from '../../../src/index.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { eventually } from '../../helpers/serve.ts';
import { isRedisInstalled, RedisProcess } from '../../store/kv/redis-process.ts';
import { Terminal } from './command.ts';
import { Reader } from './reader.ts';

export const GENERATIONS = [7, 8, 'valkey'] as const;
export type Generation = (typeof GENERATIONS)[number];
export const hasAllGenerations = (): boolean => GENERATIONS.every(isRedisInstalled);

export interface Server {
  readonly port: number;
  readonly url: string;
  readonly reader: Reader;
}

/** The servers and files of one test. */
export class Servers {
  readonly folder = mkdtempSync(join(tmpdir(), 'raftkv-generations-'));
  readonly terminal = new Terminal(this.folder);
  readonly #stops: (() => unknown)[] = [];

  /** @param data name of a data directory in the folder; default: the node keeps its data in memory */
  async raftkv(data?: string): Promise<Server & { stop(): Promise<void> }> {
    const cluster = await startCluster({
      nodes: 1,
      ...(data === undefined ? {} : { dataDirectory: join(this.folder, data) }),
    });
    const stop = () => cluster.stop();
    this.#stops.push(stop);
    await cluster.waitForLeader();
    return { ...this.#serverAt((await cluster.status()).nodes[0]?.port ?? 0), stop };
  }

  /** Starts a server that loads and saves `file` in the folder. It checks each listpack that it loads. */
  async redis(generation: Generation, file = 'none.rdb', ...flags: readonly string[]): Promise<Server> {
    const port = await freePorts(1);
    const files = ['--dir', this.folder, '--dbfilename', file];
    const server = await RedisProcess.start(port, generation, [
      '--bind',
      '127.0.0.1',
      ...files,
      '--sanitize-dump-payload',
      'yes',
      ...flags,
    ]);
    this.#stops.push(() => server.stop());
    await eventually('the end of the loading', async () =>
      (await server.callRaw(['PING'])).startsWith('+') ? true : undefined,
    );
    return this.#serverAt(port);
  }

  /** Runs a command that must exit with 0. Returns its output. */
  async run(...args: readonly string[]): Promise<string> {
    const { code, said } = await this.terminal.run(args);
    assert.is(code, 0, said);
    return said;
  }

  async close(): Promise<void> {
    for (const stop of this.#stops.reverse()) await stop();
    rmSync(this.folder, { recursive: true, force: true });
  }

  #serverAt(port: number): Server {
    const reader = new Reader(port);
    this.#stops.push(() => reader.close());
    return { port, url: `redis://127.0.0.1:${port}`, reader };
  }
}
