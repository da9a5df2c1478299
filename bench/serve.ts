/**
 * Starts `raftkv serve` as a separate process and waits until it is ready. The process has a limited lifetime and is ended by its process
 * ID.
 *
 * @module
 */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { type Child, startChild } from './child.ts';
import { scratchFolder } from './scratch.ts';

export interface ServeOptions {
  readonly nodes: number;
  readonly durable: boolean;
  readonly portStart: number;
  /** Probability that a message is dropped, on every link. Default: 0. */
  readonly drop?: number;
  /** How the leader confirms reads. Default: ReadIndex. */
  readonly reads?: 'lease';
  /** Runs all nodes in one thread. Default: one thread per node. */
  readonly threads?: 'one';
  /** Additional lines of the config. */
  readonly settings?: Readonly<Record<string, string | number>>;
  /** The process is killed after this time in any case. Default: 15 minutes. */
  readonly lifetimeMs?: number;
  /** Path of `src/cli/main.js` in another build of the program. */
  readonly program?: string;
}

export interface Served extends AsyncDisposable {
  readonly ports: readonly number[];
  readonly pid: number;
  /** Empty if the nodes are in memory. */
  readonly dataDirectory: string;
  /** Runs a line of the command language, such as a fault. */
  execute(line: string): Promise<void>;
  /**
   * Stops the process, by default cleanly, and starts it again with the data that it has stored.
   * @returns `performance.now()` at the start of the new process
   */
  restart(signal?: NodeJS.Signals): Promise<number>;
  stop(): Promise<void>;
}

/** Long enough for three nodes that load ten million keys at the same time. */
const READY_WITHIN_MS = 180_000;
const LIFETIME_MS = 900_000;

/** Parses `key=value` pairs that are separated by commas. */
export const settingsOf = (text: string): Readonly<Record<string, string>> =>
  Object.fromEntries(text.split(',').map(pair => pair.split('=', 2)));

export const THIS_BUILD = fileURLToPath(new URL('../dist/src/cli/main.js', import.meta.url));

export const ELECTION_TIMEOUT_END_MS = 600;

const configText = (options: ServeOptions): string =>
  Object.entries({
    servers: 'localhost',
    num_of_nodes_in_each_aws: options.nodes,
    port_start: options.portStart,
    heartbeat_timeout: 0.05,
    election_timeout_start: 0.3,
    election_timeout_end: ELECTION_TIMEOUT_END_MS / 1000,
    rpc_timeout: 2,
    ...(options.reads === undefined ? {} : { reads: options.reads }),
    ...options.settings,
  })
    .map(([name, value]) => `${name}: ${value}\n`)
    .join('');

const matrixText = ({ nodes, drop = 0 }: ServeOptions): string =>
  Array.from({ length: nodes }, (_, from) =>
    Array.from({ length: nodes }, (_, to) => (from === to ? 0 : drop)).join(' '),
  ).join('\n');

export async function serve(options: ServeOptions): Promise<Served> {
  const scratch = scratchFolder('serve');
  const config = join(scratch.path, 'config.txt');
  const matrix = join(scratch.path, 'matrix');
  writeFileSync(config, configText(options));
  writeFileSync(matrix, `${matrixText(options)}\n`);
  const dataDirectory = join(scratch.path, 'data');
  const place = options.durable ? ['--data', dataDirectory] : ['--memory'];
  if (options.threads !== undefined) place.push('--threads', options.threads);
  const program = options.program ?? THIS_BUILD;
  const start = (): Promise<Child> =>
    startChild({
      command: process.execPath,
      args: [program, 'serve', config, ...place, '--matrix', matrix],
      readyText: /^ready/m,
      readyWithinMs: READY_WITHIN_MS,
      lifetimeMs: options.lifetimeMs ?? LIFETIME_MS,
    });
  try {
    let child = await start();
    return {
      ports: Array.from({ length: options.nodes }, (_, node) => options.portStart + node),
      dataDirectory: options.durable ? dataDirectory : '',
      get pid() {
        return child.pid;
      },
      async execute(line) {
        await promisify(execFile)(process.execPath, [program, 'chaos', config, ...line.split(' ')]);
      },
      async restart(signal) {
        await child.stop(signal);
        const startedAtMs = performance.now();
        child = await start();
        return startedAtMs;
      },
      [Symbol.asyncDispose](this: Served) {
        return this.stop();
      },
      async stop() {
        await child.stop();
        scratch.remove();
      },
    };
  } catch (error) {
    scratch.remove();
    throw error;
  }
}
