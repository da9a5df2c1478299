/**
 * Opens the stores of `raftkv try`, one for each job.
 *
 * @module
 */
import type { ClusterConfig } from '../../base/config/cluster-config.js';
import type { TryFlags } from './flags.js';
import { openEnvironment, type TestEnvironment } from './open-environment.js';

/** Opens all stores at the same time. If one fails, stops the others. @throws errors of `openEnvironment` */
export async function openJobs(
  flags: TryFlags,
  config: ClusterConfig,
  signal: AbortSignal,
): Promise<readonly [TestEnvironment, ...TestEnvironment[]]> {
  const first = openEnvironment(flags, config, signal);
  const others = Array.from({ length: flags.jobs - 1 }, () =>
    openEnvironment({ ...flags, port: 'spare' }, config, signal),
  );
  try {
    return await Promise.all([first, ...others]);
  } catch (error) {
    await Promise.allSettled([first, ...others].map(async each => (await each).cluster.stop()));
    throw error;
  }
}
