/**
 * Opens the stores of `raftkv try`, one for each job.
 *
 * @module
 */

import { printHostPort } from '../../../src/base/addresses/host-port.ts';
import type { ClusterConfig } from '../../../src/base/config/cluster-config.ts';
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import { progressLine } from '../../../src/base/console/progress-line.ts';
import { printError } from '../../../src/base/console/terminal.ts';
import type { TargetServer } from '../proxy/open-server.ts';
import type { SourceData } from '../proxy/source/source-data.ts';
import type { FenceSupport } from '../proxy/source/source-fence.ts';
import { isThisMachine, REDIS_PORT, type SourceGuard, untilStopped } from '../proxy/source/source-guard.ts';
import { sourceOptionsOf } from '../proxy/target-options.ts';
import type { TryFlags } from './flags.ts';
import { type EnvironmentFlags, openEnvironment, type TestEnvironment } from './open-environment.ts';

/** Opens all stores at the same time. If one fails, stops the others. @throws errors of `openEnvironment` */
export async function openJobs(
  flags: TryFlags,
  config: ClusterConfig,
  signal: AbortSignal,
): Promise<readonly [TestEnvironment, ...TestEnvironment[]]> {
  const { data: source, guard } = flags.from === undefined ? {} : await sourceOf(flags, signal);
  const open = async (port: Pick<EnvironmentFlags, 'port'>): Promise<TestEnvironment> => ({
    ...(await openEnvironment({ ...flags, source, ...port }, config, signal)),
    guard,
  });
  const first = open({});
  const others = Array.from({ length: flags.jobs - 1 }, () => open({ port: 'spare' }));
  try {
    return await Promise.all([first, ...others]);
  } catch (error) {
    await Promise.allSettled([first, ...others].map(async each => (await each).cluster.stop()));
    throw error;
  }
}

/**
 * Reads the server of `--from`, once for all jobs, and chooses its guard.
 * @throws errors of `refuseUnprotected`
 */
async function sourceOf(
  flags: TryFlags,
  signal: AbortSignal,
): Promise<{ readonly data?: SourceData; readonly guard?: SourceGuard | undefined }> {
  const options = sourceOptionsOf(flags);
  const { server } = options;
  const { createFence, fenceSupport } = await import('../proxy/source/source-fence.ts');
  const fence = await fenceSupport();
  const isTrusted = flags.programUsesUrl === true;
  const isLocal = await isThisMachine(server.host);
  const hasStorePort = isLocal && server.port === (flags.port ?? REDIS_PORT);
  const awaitsStop = hasStorePort && !isTrusted && process.stdin.isTTY && process.stderr.isTTY;
  if (!isTrusted && !awaitsStop) await refuseUnprotected(server, isLocal, fence);
  const { readSource } = await import('../proxy/source/read-source.ts');
  const line = progressLine(process.stderr);
  const data = await readSource(options, { onProgress: line.update, signal }).finally(line.end);
  for (const note of data.notes) printError(note);
  if (awaitsStop) {
    printError(
      `The copy is complete, but ${printHostPort(server)}, the server of --from, has the port of the private store.\nStop that server now, after SAVE if you need its data: try goes on when it is gone.\n${PROMISE}.`,
    );
    await untilStopped(server, signal);
    return { data };
  }
  if (fence.kind === 'works') return { data, guard: await createFence(fence.perl, server) };
  return { data, guard: isTrusted ? undefined : await watchOf(server, fence.reason) };
}

const PROMISE = 'If the program takes its address only from REDIS_URL or --env, add --program-uses-url';

/** @throws OperationFailed if the fence does not work, and the user expects it to, or the program would reach the server by default */
async function refuseUnprotected(server: TargetServer, isLocal: boolean, fence: FenceSupport): Promise<void> {
  if (fence.kind === 'works') return;
  if (isLocal && server.port === REDIS_PORT) {
    throw new OperationFailed(
      `the program could write to ${printHostPort(server)}, the server of --from, because Redis clients connect to port ${REDIS_PORT} by default; nothing was started. try cannot keep the program away, because ${fence.reason}. ${PROMISE}. Otherwise move that server to another port, or run try in a terminal: it then copies the data, and waits until you stop the server`,
    );
  }
  const { isReadOnlyReplica } = await import('../proxy/source/source-watch.ts');
  if (fence.kind === 'unsupported' || (await isReadOnlyReplica(server))) return;
  throw new OperationFailed(
    `try cannot keep the program from writing to ${printHostPort(server)}, the server of --from, because ${fence.reason}; nothing was started. ${PROMISE}. Otherwise copy from a read-only replica`,
  );
}

async function watchOf(server: TargetServer, reason: string): Promise<SourceGuard | undefined> {
  const { createWatch } = await import('../proxy/source/source-watch.ts');
  const watch = await createWatch(server);
  const remedy =
    watch === null
      ? 'The server refuses INFO, so try cannot even notice a write'
      : 'try stops after a run in which that server has changed';
  printError(
    `warning: try cannot keep the program from connecting to ${printHostPort(server)}, because ${reason}. ${remedy}`,
  );
  return watch ?? undefined;
}
