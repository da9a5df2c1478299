/**
 * Another store for comparison with this one.
 *
 * @module
 */
import { execFileSync } from 'node:child_process';
import { say } from '../results.ts';

/** `replicated` is a Redis with two replicas. */
export const PEER_NAMES = ['replicated', 'redis', 'etcd'] as const;

export type PeerName = (typeof PEER_NAMES)[number];

export interface Peer {
  readonly name: PeerName;
  /** Process IDs of all servers of the store. */
  readonly pids: readonly number[];
  /** Port that receives the load: that of the leader, if the store has one. */
  readonly port: number;
  readonly protocol: 'resp' | 'grpc';
  stop(): Promise<void>;
}

/** Returns the version of a program, or null if it is not installed. */
export function versionOf(program: string): string | null {
  try {
    return (
      execFileSync(program, ['--version'], { encoding: 'utf8', timeout: 5_000 }).split('\n')[0] ?? program
    );
  } catch {
    return null;
  }
}

export const versionNumberOf = (program: string): string | undefined =>
  versionOf(program)?.match(/\d+\.\d+\.\d+/)?.[0];

/** Returns the ID of a process that has ended, or undefined if all are running. */
export const endedProcess = ({ pids }: Pick<Peer, 'pids'>): number | undefined =>
  pids.find(pid => {
    try {
      return !process.kill(pid, 0);
    } catch {
      return true;
    }
  });

/** Returns null if a process of the other store has ended, and reports that. */
export async function whileItRuns<T>(
  peer: Pick<Peer, 'name' | 'pids'>,
  work: () => Promise<T>,
): Promise<T | null> {
  const outcome = await work().then(
    result => ({ result }),
    (error: unknown) => ({ error }),
  );
  const ended = endedProcess(peer);
  if (ended !== undefined) {
    say(`${peer.name}: process ${ended} has ended, the others are measured without it`);
    return null;
  }
  if ('error' in outcome) throw outcome.error;
  return outcome.result;
}
