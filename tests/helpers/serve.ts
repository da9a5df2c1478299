/**
 * Starts the real program (`raftkv serve`) as a separate process and uses it like a user.
 *
 * @module
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { programPath } from '../../src/base/system/entries.ts';
import { HANG_MS } from './hang-limit.ts';

export const RAFTKV = programPath('raftkv');

/** Maximum lifetime of a test server, whatever happens to the test. */
const LIFETIME_MS = 600_000;

/** Config line for programs that do not retry. Their requests must outlast an election, which can take several rounds on a busy machine. */
export const PATIENT_REQUESTS = 'rpc_timeout: 20';

/** Config lines for tests that need a leader that stays, although a busy machine pauses the nodes. */
export const LASTING_LEADER = ['election_timeout_start: 2', 'election_timeout_end: 3'] as const;

export interface Workspace extends Disposable {
  readonly folder: string;
  readonly config: string;
  readonly data: string;
  remove(): void;
}

/**
 * Creates a folder with a config of `nodes` nodes from `portStart` on, with the timeouts of the shipped config. `more` contains additional
 * config lines, or replaces the line with the same key.
 */
export function workspace(nodes: number, portStart: number, more: readonly string[] = []): Workspace {
  const { path: folder, remove } = mkdtempDisposableSync(join(tmpdir(), 'raftkv-test-'));
  const config = join(folder, 'config.txt');
  const lines = [
    'servers: localhost',
    `num_of_nodes_in_each_aws: ${nodes}`,
    `port_start: ${portStart}`,
    'heartbeat_timeout: 0.05',
    'election_timeout_start: 0.3',
    'election_timeout_end: 0.6',
    'rpc_timeout: 2',
  ];
  const byKey = new Map([...lines, ...more].map(line => [line.split(':')[0], line]));
  writeFileSync(config, `${[...byKey.values()].join('\n')}\n`);
  return { folder, config, data: join(folder, 'data'), remove, [Symbol.dispose]: remove };
}

/** The end of an `await using` block stops the server with SIGTERM. */
export interface Server extends AsyncDisposable {
  readonly child: ChildProcess;
  output(): string;
  /** Resolves with the exit code. */
  readonly exited: Promise<number | null>;
  /** Sends `signal` to the server and waits for its end and all its output. Returns the exit code. */
  end(signal: NodeJS.Signals): Promise<number | null>;
}

export interface StartOptions {
  /** Prefix of the command, for example `ip netns exec NAME`. */
  readonly prefix?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Working directory. */
  readonly folder?: string;
  /** Path of `main.js` in another build. */
  readonly build?: string;
  /** Receives the server before it is ready. */
  readonly onSpawn?: (server: Server) => void;
}

/**
 * Starts a server. The promise resolves when the server prints `ready`. It rejects with the complete output if the server ends or takes too
 * long.
 */
export function startServer(args: readonly string[], options: StartOptions = {}): Promise<Server> {
  const { prefix = [], environment = {}, build = RAFTKV, folder } = options;
  const [program = process.execPath, ...rest] = [...prefix, process.execPath, build, 'serve', ...args];
  const child = spawn(program, rest, {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: LIFETIME_MS,
    killSignal: 'SIGKILL',
    env: { ...process.env, ...environment },
  });
  let output = '';
  const exited = new Promise<number | null>(resolve => child.once('close', code => resolve(code)));
  const server: Server = {
    child,
    output: () => output,
    exited,
    end: signal => {
      child.kill(signal);
      return exited;
    },
    [Symbol.asyncDispose]: async () => void (await server.end('SIGTERM')),
  };
  options.onSpawn?.(server);
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      child.kill('SIGKILL');
      reject(new Error(`not ready within ${HANG_MS} ms:\n${output}`));
    }, HANG_MS);
    const look = (chunk: Buffer): void => {
      output += chunk.toString();
      if (/^ready/m.test(output)) {
        clearTimeout(timer);
        // Earlier lines of the other stream are read in this same turn of the event loop.
        setImmediate(resolve, server);
      }
    };
    child.stdout.on('data', look);
    child.stderr.on('data', look);
    void exited.then(code => {
      clearTimeout(timer);
      reject(new Error(`ended with ${code}:\n${output}`));
    });
  });
}

export interface Ran {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs `raftkv ARGS…` and waits for its end. */
export function raftkv(...args: readonly string[]): Ran {
  const { status, stdout, stderr } = spawnSync(process.execPath, [RAFTKV, ...args], {
    encoding: 'utf8',
    timeout: HANG_MS,
  });
  return { code: status, stdout, stderr };
}

/** Returns whether the program is installed, and prints a message if not. */
export function hasProgram(name: string): boolean {
  const found = spawnSync(name, ['--version'], { stdio: 'ignore' }).error === undefined;
  if (!found) process.stdout.write(`skipped: needs ${name}, which is not installed\n`);
  return found;
}

/** Retries until `probe` returns a value other than undefined. Tests use this instead of fixed delays. */
export async function eventually<T>(what: string, probe: () => Promise<T | undefined>): Promise<T> {
  const deadline = performance.now() + HANG_MS;
  for (;;) {
    const found = await probe();
    if (found !== undefined) return found;
    if (performance.now() > deadline) throw new Error(`${what}: not within ${HANG_MS} ms`);
    await new Promise(resolve => setTimeout(resolve, 20));
  }
}
