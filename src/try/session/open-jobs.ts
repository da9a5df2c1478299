/**
 * Opens the further stores of `--jobs`, one for each run that goes on beside the first.
 *
 * @module
 */
import { randomInt } from 'node:crypto';
import { choosePorts } from '../../base/client/index.js';
import type { ClusterConfig } from '../../base/config/cluster-config.js';
import type { TryFlags } from './flags.js';
import { openEnvironment, type TestEnvironment } from './open-environment.js';

/** These ports lie below those that systems give to outgoing connections. */
const PORTS = [20_000, 30_000] as const;

/** Calls `use` with the stores, and stops them afterwards. */
export async function withJobs<Result>(
  {
    flags,
    config,
    nodes,
    signal,
  }: { flags: TryFlags; config: ClusterConfig; nodes: number; signal: AbortSignal },
  use: (others: readonly TestEnvironment[]) => Promise<Result>,
): Promise<Result> {
  const others: TestEnvironment[] = [];
  try {
    while (others.length + 1 < flags.jobs) {
      const wanted = { first: randomInt(...PORTS), count: nodes };
      const port = await choosePorts(wanted, 'auto', { free: () => '', cluster: () => '' });
      others.push(await openEnvironment({ ...flags, port }, config, signal));
    }
    return await use(others);
  } finally {
    await Promise.all(others.map(({ cluster }) => cluster.stop()));
  }
}
