/**
 * Kills the real process at random moments under load, repeatedly with one data directory, and records the replies of its clients.
 *
 * Each round uses new keys, so that the unknown outcomes of the crashes do not accumulate in one object. The keys are read again after the
 * next start and at the end.
 *
 * @module
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterClient, plain } from '../../src/base/client/index.ts';
import { Random } from '../../src/base/random.ts';
import type { Operation } from '../../src/harness/history/history.ts';
import { HANG_MS } from './hang-limit.ts';
import { eventually, RAFTKV, type Workspace } from './serve.ts';

const LANES = 6;
const KEYS_PER_ROUND = 3;
/** Number of earlier rounds whose keys are read again after each start, in addition to the previous round. */
const OLD_ROUNDS_READ = 3;
const REQUEST_TIMEOUT_MS = 2_000;
const KILL_WITHIN_MS = 600;
/** Number of acknowledged operations before a kill that is not early, however slow the machine is. */
const ACKNOWLEDGED_MIN = 15;
/** Share of the kills that happen at any time after the start of the process, including its recovery. */
const EARLY_SHARE = 0.3;

export interface CrashRoundsOptions {
  readonly place: Workspace;
  readonly portStart: number;
  readonly nodes: number;
  readonly rounds: number;
  readonly seed: number;
  /** Every kill waits for acknowledged operations, so none happens during a recovery. */
  readonly isAlwaysUnderLoad?: boolean;
  readonly onRound?: (round: number, operations: number) => void;
}

export interface CrashRoundsResult {
  readonly history: readonly Operation[];
  readonly kills: number;
  /** Number of operations that were executed, certainly not executed, or have an unknown outcome. */
  readonly outcomes: { readonly done: number; readonly refused: number; readonly unknown: number };
}

export async function runCrashRounds(options: CrashRoundsOptions): Promise<CrashRoundsResult> {
  const run = new CrashRun(options);
  for (let round = 0; round < options.rounds; round += 1) {
    await run.round(round);
    options.onRound?.(round, run.history.length);
  }
  await run.readEverything(options.rounds);
  const count = (ok: Operation['ok']): number => run.history.filter(operation => operation.ok === ok).length;
  return {
    history: run.history,
    kills: options.rounds,
    outcomes: { done: count(true), refused: count(false), unknown: count('unknown') },
  };
}

const keysOf = (round: number): readonly string[] =>
  Array.from({ length: KEYS_PER_ROUND }, (_, key) => `r${round}k${key}`);

const nowNs = (): number => Math.round(performance.now() * 1e6);

class CrashRun {
  readonly history: Operation[] = [];
  readonly #options: CrashRoundsOptions;
  readonly #random: Random;
  #clients = 0;
  #values = 0;

  constructor(options: CrashRoundsOptions) {
    this.#options = options;
    this.#random = new Random(options.seed);
  }

  /** Starts the process, runs a load, and kills the process. */
  async round(round: number): Promise<void> {
    const child = this.#start();
    const exited = new Promise(resolve => child.once('exit', resolve));
    const client = this.#client(REQUEST_TIMEOUT_MS);
    let isOver = false;
    const mayBeEarly = round > 0 && this.#options.isAlwaysUnderLoad !== true;
    const isEarly = mayBeEarly && this.#random.unit() < EARLY_SHARE;
    const delayMs = this.#random.unit() * (isEarly ? 2 : 1) * KILL_WITHIN_MS;
    const before = this.history.length;
    const lanes = [
      this.#readBack(client, round, () => isOver),
      ...Array.from({ length: LANES }, () => this.#load(client, keysOf(round), () => isOver)),
    ];
    if (!isEarly) {
      await eventually('acknowledged operations', async () => {
        const done = this.history.slice(before).filter(({ ok }) => ok === true);
        return done.length >= ACKNOWLEDGED_MIN ? true : undefined;
      });
    }
    await sleep(delayMs);
    child.kill('SIGKILL');
    isOver = true;
    await exited;
    client.close();
    await Promise.all(lanes);
  }

  /** Starts the process without a fault, and retries the read of every key until the outcome is certain. */
  async readEverything(rounds: number): Promise<void> {
    const child = this.#start();
    const exited = new Promise(resolve => child.once('exit', resolve));
    const client = this.#client(HANG_MS);
    try {
      for (let round = 0; round < rounds; round += 1) {
        for (const key of keysOf(round)) {
          await eventually(`a read of ${key}`, async () =>
            (await this.#operate(client, this.#nextClient(), 'get', key)) === 'ok' ? true : undefined,
          );
        }
      }
    } finally {
      client.close();
      child.kill('SIGINT');
      await exited;
    }
  }

  async #load(client: ClusterClient, keys: readonly string[], isOver: () => boolean): Promise<void> {
    let id = this.#nextClient();
    while (!isOver()) {
      const key = keys[Math.floor(this.#random.unit() * keys.length)] ?? '';
      const draw = this.#random.unit();
      // Clients only append to the first key of a round. Each appended value must therefore stay there, exactly once.
      const isGrowing = key === keys[0];
      const op =
        draw < 0.4 && !isGrowing ? 'put' : draw < 0.6 ? 'append' : draw < 0.65 && !isGrowing ? 'del' : 'get';
      const outcome = await this.#operate(client, id, op, key);
      // An operation with an unknown outcome can still take effect during the client's next operations, so a new client continues.
      if (outcome === 'unknown') id = this.#nextClient();
      if (outcome === 'failed') await sleep(10);
    }
  }

  async #readBack(client: ClusterClient, round: number, isOver: () => boolean): Promise<void> {
    const old = Array.from({ length: OLD_ROUNDS_READ }, () => Math.floor(this.#random.unit() * round));
    const keys = round === 0 ? [] : [round - 1, ...old].flatMap(keysOf);
    for (const key of keys) {
      while (!isOver() && (await this.#operate(client, this.#nextClient(), 'get', key)) !== 'ok')
        await sleep(20);
    }
  }

  async #operate(
    client: ClusterClient,
    id: number,
    op: string,
    key: string,
  ): Promise<'ok' | 'failed' | 'unknown'> {
    const isWrite = op === 'put' || op === 'append';
    if (isWrite) this.#values += 1;
    const value = isWrite ? `v${this.#values};` : undefined;
    const name = { put: 'SET', append: 'APPEND', del: 'DEL' }[op] ?? 'GET';
    const callNs = nowNs();
    const outcome = await client.execute(value === undefined ? [name, key] : [name, key, value]);
    const common = { client: id, op, key, ...(value === undefined ? {} : { value }), callNs };
    if (outcome.kind === 'ok') {
      const output = plain(outcome.reply) as Exclude<Operation['output'], undefined>;
      this.history.push({ ...common, output, ok: true, returnNs: nowNs() });
    } else if (outcome.kind === 'failed') {
      this.history.push({ ...common, ok: false, returnNs: nowNs() });
    } else {
      this.history.push({ ...common, ok: 'unknown', returnNs: null });
    }
    return outcome.kind;
  }

  #start(): ChildProcess {
    const { place } = this.#options;
    return spawn(process.execPath, [RAFTKV, 'serve', place.config, '--data', place.data], {
      stdio: 'ignore',
    });
  }

  #client(timeoutMs: number): ClusterClient {
    const { portStart, nodes } = this.#options;
    const addresses = Array.from({ length: nodes }, (_, node) => ({
      host: '127.0.0.1',
      port: portStart + node,
    }));
    return new ClusterClient({ nodes: addresses, timeoutMs, deadlineMs: 200, retryDelayMs: 20 });
  }

  #nextClient(): number {
    this.#clients += 1;
    return this.#clients;
  }
}
