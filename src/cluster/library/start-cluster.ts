/**
 * Starts a cluster and returns the object that controls it.
 *
 * @module
 */

import { accessSync, constants, existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MessagePort } from 'node:worker_threads';
import { listenHost, unreachableName } from '../../base/addresses/listen-addresses.ts';
import { demandAddresses } from '../../base/system/address-space.ts';
import { codeOf, messageOf } from '../../base/text/errors.ts';
import type { Notice } from '../../contract/status/event-detail.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { noticeOf } from '../common/events/event-text.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { demandRoom } from '../common/threads/memory-plan.ts';
import { inNewThread, type StartTask } from '../common/threads/thread-task.ts';
import { LONGEST_TIMER_MS } from '../common/time/real-time.ts';
import { missingMajorityText } from '../control/status/majority-text.ts';
import { Subscriptions } from '../control/status/subscriptions.ts';
import { isRefused } from '../control/status/votes.ts';
import { demandNoCopy } from '../data/copied-directory.ts';
import { DataDirectory } from '../data/data-directory.ts';
import { DataDirectoryError } from '../data/data-directory-error.ts';
import { RealFiles } from '../data/directory-files.ts';
import { DirectoryLock, DirectoryUnusable } from '../data/directory-lock.ts';
import { formerClusterOf, removeEmptyMarks, START_EMPTY } from '../data/empty-directory.ts';
import { clusterFileFault } from '../data/rebuild-cluster-file.ts';
import { restrictPermissions } from '../data/restrict-permissions.ts';
import { storedBytes } from '../data/stored-size.ts';
import { linksToMembers } from '../hosts/single-host.ts';
import type { RuntimeSpec } from '../runtime/runtime-protocol.ts';
import { awaitLoaded, awaitServing, awaitVote } from './await-loaded.ts';
import { Cluster } from './cluster.ts';
import { type ClusterOptions, notify, resolveOptions } from './cluster-options.ts';
import { rejectUnknownOptions } from './option-names.ts';
import { RuntimeProcess } from './runtime-process.ts';

type OpenOptions = Pick<
  ClusterOptions,
  'waitForLeader' | 'onNotice' | 'onNoticeData' | 'onChange' | 'onRunning' | 'signal' | 'encoding'
>;

/**
 * Starts a cluster, by default with one thread per node. Resolves when every node's port is open and, unless
 * `waitForLeader` is false, a leader is elected.
 *
 * @example
 * const cluster = await startCluster({ nodes: 3 });
 * await cluster.put('key', 'value');
 * await cluster.kill(0);
 * await cluster.waitForLeader();
 * await cluster.stop();
 *
 * @throws RangeError for an invalid number of nodes, seed, port or choice; ControlError `bad-matrix`; DirectoryLocked; DataDirectoryError;
 *   the reason of an aborted `signal`; RemoteError if `traceFile` cannot be written; an error with the `code` `port-in-use`,
 *   `directory-unusable` or `file-unreadable`, or with that of a node's disk error. All nodes are stopped by then. Unlike a config file,
 *   most numbers in the options have no check of their range
 */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  rejectUnknownOptions('startCluster', options);
  return startClusterIn(inNewThread, options);
}

/** @param startTask provides the runtime's thread */
export async function startClusterIn(startTask: StartTask, options: ClusterOptions): Promise<Cluster> {
  const spec = await withMembers(resolveOptions(options), options);
  const { dataDirectory } = spec;
  const nodesHere = spec.hosts === null ? spec.nodes : spec.config.nodesPerServer;
  demandAddresses(spec.threads === 'one' ? 1 : 1 + nodesHere);
  if (dataDirectory !== null) {
    demandReadable(dataDirectory);
    const needsRepair = spec.hosts !== null && clusterFileFault(new RealFiles(dataDirectory)) !== null;
    if (needsRepair || DataDirectory.exists(dataDirectory)) {
      demandRoom(nodesHere, storedBytes(dataDirectory));
      if (spec.hosts !== null && !needsRepair) await demandNoCopy(dataDirectory, spec.config);
    } else if (spec.hosts === null) {
      demandNoFormerCluster(dataDirectory);
      const hasRun = options.existsFile !== undefined && existsSync(options.existsFile);
      noticeNoData(dataDirectory, hasRun ? { ...options, mustExist: true } : options);
    } else noticeNoData(dataDirectory, { ...options, host: spec.hosts.self });
  }
  const name = spec.hosts?.self ?? spec.config.servers[0] ?? 'localhost';
  const hasListener = (options.onNotice ?? options.onNoticeData) !== undefined;
  const message = hasListener ? await unreachableName(listenHost(spec.config, name)) : null;
  if (message !== null) notify(options, noticeOf(null, { code: 'name-unreachable', message }));
  const cluster = await openCluster(spec, options, undefined, [], startTask);
  if (dataDirectory !== null) createExistsFile(options);
  return cluster;
}

function createExistsFile(options: ClusterOptions): void {
  const { existsFile } = options;
  if (existsFile === undefined || existsSync(existsFile)) return;
  try {
    writeFileSync(existsFile, '', { flush: true });
  } catch (error) {
    const message = `cannot create ${existsFile}: ${messageOf(error)}. Without its data, this host could found a second cluster`;
    notify(options, noticeOf(null, { code: 'host-problem', message }));
  }
}

/** A host without data joins a cluster that is known to exist. That includes a single host, which may have added others. */
async function withMembers(spec: RuntimeSpec, { existsFile }: ClusterOptions): Promise<RuntimeSpec> {
  if (spec.dataDirectory === null || DataDirectory.exists(spec.dataDirectory)) return spec;
  const statedBy = [join(spec.dataDirectory, START_EMPTY), existsFile ?? ''].filter(file => existsSync(file));
  const hosts = spec.hosts ?? (await linksToMembers(spec, statedBy.length > 0));
  return hosts === null ? spec : { ...spec, hosts: { ...hosts, statedBy } };
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** A directory that this user may not enter looks empty. @throws DirectoryUnusable */
function demandReadable(directory: string): void {
  try {
    accessSync(directory, constants.R_OK | constants.X_OK);
  } catch (error) {
    // A plain file fails this check too, and the later attempt to use it names that cause.
    if (codeOf(error) !== 'EACCES' || isFile(directory)) return;
    throw new DirectoryUnusable(
      directory,
      error,
      '. If another user created or restored it, change its owner with chown -R',
    );
  }
}

/** A single host that has left its cluster has no other host to get data from, so it needs a restore. @throws DataDirectoryError */
function demandNoFormerCluster(directory: string): void {
  if (formerClusterOf(directory) === null) return;
  const message = `there is no cluster in ${directory}, and ${START_EMPTY} names a former one, so a restore has failed or is still to come: run raftkv restore. To start without data, empty the file ${START_EMPTY}`;
  throw new DataDirectoryError('no-cluster', message);
}

/**
 * Reports that the directory contains no data. This may be a new cluster, or a volume that is not mounted.
 * @throws DataDirectoryError
 */
function noticeNoData(directory: string, options: ClusterOptions): void {
  const { mustExist, host } = options;
  if (mustExist === true && !existsSync(join(directory, START_EMPTY))) {
    const message = `there is no cluster in ${directory}, and it must exist: is its volume mounted? To start without data once, create the file ${START_EMPTY} in it`;
    throw new DataDirectoryError('no-cluster', message);
  }
  // With several hosts, only the other hosts know whether the cluster is new.
  const hasNodes = existsSync(join(directory, 'node-0'));
  if (host === undefined && !hasNodes)
    notify(options, noticeOf(null, { code: 'directory-empty', directory }));
}

/**
 * @param entry module for the thread that runs the cluster; default: a cluster of this project's own nodes
 * @param ports ports inside `spec` that are transferred to this thread
 */
export async function openCluster(
  spec: RuntimeSpec,
  options: OpenOptions,
  entry?: URL,
  ports: readonly MessagePort[] = [],
  startTask?: StartTask,
): Promise<Cluster> {
  const lock = spec.dataDirectory === null ? null : await DirectoryLock.acquire(spec.dataDirectory);
  try {
    return await openLocked(
      spec,
      options,
      lock,
      (publish, onNotice) => new RuntimeProcess(spec, publish, onNotice, entry, ports, startTask),
    );
  } catch (error) {
    lock?.release();
    throw error;
  }
}

async function openLocked(
  spec: RuntimeSpec,
  options: OpenOptions,
  lock: DirectoryLock | null,
  startRuntime: (
    publish: (status: ClusterStatus) => void,
    onNotice: (notice: Notice) => void,
  ) => RuntimeProcess,
): Promise<Cluster> {
  for (const [path, kind] of [
    [spec.dataDirectory, 'directory'],
    [spec.traceFile, 'file'],
  ] as const) {
    const message = path === null ? null : restrictPermissions(path, kind);
    if (message !== null) notify(options, noticeOf(null, { code: 'file-permissions', message }));
  }
  const subscriptions = new Subscriptions();
  const publish = (status: ClusterStatus): void => subscriptions.publish(status);
  let isStarted = false;
  let removal: DataDirectoryError | null = null;
  const onNotice = (notice: Notice): void => {
    if (notice.code === 'host-removed') {
      removal = new DataDirectoryError('host-removed', notice.text);
      void cluster.stop();
    }
    // During the start, the error has the same text.
    if (isStarted || notice.code !== 'host-removed') notify(options, notice);
  };
  const runtime = startRuntime(publish, onNotice);
  if (options.onChange !== undefined) runtime.onChange = options.onChange;
  const cluster = new Cluster(runtime, subscriptions, lock, options.encoding);
  const abort = (): void => void cluster.stop();
  options.signal?.addEventListener('abort', abort, { once: true });
  try {
    // If the signal was already aborted, its event will not be sent again.
    options.signal?.throwIfAborted();
    // The other hosts may start at any later time, and loading the data takes as long as it is large.
    const isAlone = spec.hosts === null;
    await runtime.rpc.call(
      'start',
      [],
      isAlone && spec.dataDirectory === null ? undefined : LONGEST_TIMER_MS,
    );
    if (spec.dataDirectory !== null) removeEmptyMarks(spec.dataDirectory);
    lock?.keepOwner();
    options.onRunning?.(() => cluster.status());
    if (options.waitForLeader ?? true) {
      const leaderLimitMs = 20 * spec.config.electionTimeoutMaxMs + 5_000;
      await awaitFirstLeader(cluster, runtime, isAlone ? leaderLimitMs : LONGEST_TIMER_MS);
      if (spec.hosts !== null) await awaitLoaded(cluster, spec.hosts.self);
      // A new cluster in memory has nothing to load.
      if (!isAlone || spec.dataDirectory !== null) {
        await awaitServing(cluster, spec.hosts?.self ?? null);
        await awaitVote(cluster, spec.hosts?.self ?? null);
      }
    }
    // The nodes go on for a while after `stop`, so the waits above may have succeeded.
    options.signal?.throwIfAborted();
    isStarted = true;
    return cluster;
  } catch (error) {
    await cluster.stop();
    // If the start was aborted, throw this reason instead of an error from the stopped threads.
    options.signal?.throwIfAborted();
    throw removal ?? error;
  } finally {
    options.signal?.removeEventListener('abort', abort);
  }
}

/**
 * Waits as long as the nodes replay their logs, and then for `timeoutMs`.
 * @param replayed progress of the replay when the wait began
 * @throws ControlError `timeout`, with the errors of the nodes that crashed meanwhile
 */
async function awaitFirstLeader(
  cluster: Cluster,
  runtime: RuntimeProcess,
  timeoutMs: number,
  replayed = 0,
): Promise<void> {
  try {
    await cluster.waitForLeader({ timeoutMs });
  } catch (error) {
    if (!(error instanceof ControlError) || error.code !== 'timeout') throw error;
    // A node reports nothing while it executes a script. It answers this call when the script has ended.
    const newest = await runtime.rpc.call('appliedIndex', [LONGEST_TIMER_MS], LONGEST_TIMER_MS);
    const status = await runtime.rpc.call('status', [], LONGEST_TIMER_MS);
    const { nodes } = status;
    const applied = nodes.reduce((sum, { raft }) => sum + (raft?.applied ?? 0), newest);
    const isReplaying = nodes.some(
      ({ state, raft }) => state === 'up' && raft !== null && raft.applied < raft.commit,
    );
    const hasCrashed = nodes.every(({ lastError }) => lastError !== null);
    if ((applied > replayed || isReplaying) && !hasCrashed)
      return awaitFirstLeader(cluster, runtime, timeoutMs, applied);
    const crashes = nodes.flatMap(({ node, lastError }) =>
      lastError === null ? [] : [`node ${node} crashed: ${lastError}`],
    );
    if (crashes.length === 0) throw error;
    const remedy = (nodes.some(isRefused) ? missingMajorityText(status) : null) ?? 'see raftkv repair';
    throw new ControlError('timeout', [error.message, ...crashes, remedy].join('; '));
  }
}
