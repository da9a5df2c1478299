/**
 * Protects the server of `--from` from the program. One of two guards does so:
 *
 * - `source-fence.ts`, on Linux: the kernel stops each connection to the server, whatever language or library makes it.
 * - `source-watch.ts`, elsewhere: the server's own counters show after a run whether the program may have written to it.
 *
 * @module
 */

import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { HostPort } from '../../../../src/base/addresses/host-port.ts';
import { isLoopback, isWildcard, listenAddresses } from '../../../../src/base/addresses/listen-addresses.ts';

/** Default port of Redis clients. */
export const REDIS_PORT = 6379;
const LOOK_EVERY_MS = 300;

/** A program that starts the user's program. */
export interface Launcher {
  /** These words come before the user's command. */
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Receives what the launcher writes to descriptor 3. */
  readonly onReport: (chunk: Buffer) => void;
}

export interface GuardedRun {
  readonly launcher?: Launcher;
  /**
   * Call this after the program has ended. Resolves with the error number if the launcher could not start the program.
   * @throws OperationFailed if the program has tried to connect to the server, or may have changed it
   */
  end(): Promise<number | undefined>;
}

export interface SourceGuard {
  readonly kind: 'fence' | 'watch';
  beginRun(): GuardedRun;
}

export const READ_THE_URL = 'make the program read its address from REDIS_URL, or from a variable of --env';

export const ownAddresses = (): readonly string[] =>
  Object.values(networkInterfaces()).flatMap(all => (all ?? []).map(({ address }) => address));

export async function isThisMachine(host: string): Promise<boolean> {
  return (await listenAddresses(host))
    .map(address => address.replace(/^::ffff:(?:7f[\da-f]{2}:.*)$/, '127.0.0.1'))
    .some(address => isLoopback(address) || isWildcard(address) || ownAddresses().includes(address));
}

/** Resolves when the server refuses connections. @throws the signal's reason */
export async function untilStopped({ host, port }: HostPort, signal: AbortSignal): Promise<void> {
  const isGone = (): Promise<boolean> =>
    new Promise(resolve => {
      const socket = connect({ host, port }, () => socket.destroy());
      socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNREFUSED'));
      socket.once('close', () => resolve(false));
    });
  while (!(await isGone())) await sleep(LOOK_EVERY_MS, undefined, { signal });
}
