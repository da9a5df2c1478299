/**
 * Child processes of a benchmark. The benchmark waits for their start with a timeout, and ends them by their process ID.
 *
 * @module
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';

const STOP_WITHIN_MS = 5_000;

export interface ChildOptions {
  readonly command: string;
  readonly args: readonly string[];
  /** Matches the child's output once the child is ready to serve. */
  readonly readyText: RegExp;
  readonly readyWithinMs: number;
  /** The child is killed after this time in any case. */
  readonly lifetimeMs: number;
  /** Time from SIGTERM to SIGKILL. Default: 5 s. */
  readonly stopWithinMs?: number;
  /** Starts a session of its own. Linux shares the processors between sessions first, and then within each. */
  readonly detached?: boolean;
}

export interface Child {
  readonly pid: number;
  /** @param signal default: SIGTERM */
  stop(signal?: NodeJS.Signals): Promise<void>;
}

const running = new Set<Child>();

/** Ends all child processes when this program receives SIGINT or SIGTERM. */
export function endChildrenWithProgram(): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => void endBy(signal));
}

async function endBy(signal: 'SIGINT' | 'SIGTERM'): Promise<never> {
  // Errors from this point on only result from the ended child processes.
  process.on('uncaughtException', () => {});
  await Promise.allSettled([...running].map(child => child.stop()));
  process.exit(128 + constants.signals[signal]);
}

/**
 * Starts a child process. The promise resolves when the child is ready to serve.
 *
 * @throws Error with the child's output if the child is not ready before the timeout
 */
export async function startChild(options: ChildOptions): Promise<Child> {
  const child = spawn(options.command, options.args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: options.detached ?? false,
    timeout: options.lifetimeMs,
    killSignal: 'SIGKILL',
  });
  const exited = new Promise<void>(resolve => child.once('close', () => resolve()));
  const started: Child = { pid: child.pid ?? 0, stop };
  running.add(started);
  void exited.then(() => running.delete(started));
  async function stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    child.kill(signal);
    const timer = setTimeout(() => child.kill('SIGKILL'), options.stopWithinMs ?? STOP_WITHIN_MS);
    await exited;
    clearTimeout(timer);
  }
  try {
    await untilReady(child, options);
  } catch (error) {
    await stop();
    throw error;
  }
  return started;
}

/** Starts several child processes at once. If one fails to start, the others are stopped. */
export async function startChildren(options: readonly ChildOptions[]): Promise<readonly Child[]> {
  const started = await Promise.allSettled(options.map(startChild));
  const children = started.flatMap(result => (result.status === 'fulfilled' ? [result.value] : []));
  const failed = started.find(result => result.status === 'rejected');
  if (failed === undefined) return children;
  await Promise.all(children.map(child => child.stop()));
  throw failed.reason;
}

function untilReady(child: ChildProcess, options: ChildOptions): Promise<void> {
  const { command, readyText, readyWithinMs } = options;
  return new Promise((resolve, reject) => {
    let output = '';
    const fail = (what: string): void => reject(new Error(`${command} ${what}:\n${output}`));
    const timer = setTimeout(() => fail('was not ready in time'), readyWithinMs);
    const look = (chunk: Buffer): void => {
      output = (output + chunk.toString()).slice(-10_000);
      if (!readyText.test(output)) return;
      clearTimeout(timer);
      resolve();
    };
    child.stdout?.on('data', look);
    child.stderr?.on('data', look);
    child.on('error', error => {
      clearTimeout(timer);
      fail(error.message);
    });
    child.on('exit', code => {
      clearTimeout(timer);
      fail(`ended with ${code}`);
    });
  });
}
