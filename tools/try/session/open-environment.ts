/**
 * Opens the cluster for `raftkv try` at an address that the program will find, and reads the script if there is one.
 *
 * @module
 */

import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { choosePorts, startAtPorts } from '../../../src/base/client/index.ts';
import { clientAccess } from '../../../src/base/config/client-access.ts';
import { type ClusterConfig, onLoopback, withNodeCount } from '../../../src/base/config/cluster-config.ts';
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import { printError } from '../../../src/base/console/terminal.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import type { Script } from '../../../src/cluster/chaos/script/script.ts';
import type { ScriptFile } from '../../../src/cluster/chaos/script/script-files.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import type { Cluster } from '../../../src/cluster/library/cluster.ts';
import type { StoreAccess, StoreAddress } from '../program-environment.ts';
import type { TargetServer } from '../proxy/open-server.ts';
import type { SourceData } from '../proxy/source/source-data.ts';
import { REDIS_PORT, type SourceGuard } from '../proxy/source/source-guard.ts';
import type { RunningTarget } from '../proxy/start-target.ts';
import { lockFor } from '../proxy/store-lock.ts';
import { type SpawnFlags, type TargetFlags, targetOptionsOf } from '../proxy/target-options.ts';
import type { SharedData } from '../proxy/target-spec.ts';
import { mayAffectNodes } from '../store-reset.ts';
import { SCRIPT_SENDER } from '../trial.ts';

export interface TestEnvironment {
  readonly cluster: Cluster;
  /** Addresses of the nodes. The program gets the first one. */
  readonly nodes: readonly StoreAddress[];
  readonly access: StoreAccess;
  /** Null if the faults are random. */
  readonly script: Script | null;
  /** Runs a line of the script. Paths in it are relative to the script. */
  readonly execute: (line: string) => Promise<CommandResult>;
  /** Brings back the data of the start, for a store that is not this project's own or does not start empty. */
  readonly empty?: () => Promise<void>;
  /** Only for a server with data of its own. Aborted by the user's signal, or when the proxy refuses a command. `empty` then throws the reason. */
  readonly halt?: AbortSignal;
  /** Protects the server of `--from`, while it runs. */
  readonly guard?: SourceGuard | undefined;
}

export interface EnvironmentFlags extends TargetFlags, SpawnFlags {
  /** The data with which each run begins. */
  readonly source?: SourceData | undefined;
  readonly faults?: readonly string[];
  readonly flush?: true;
  readonly script?: string;
  readonly nodes?: number;
  /** `spare`: any free port, because the program reads the address from its environment. */
  readonly port?: number | 'spare';
}

const DEFAULT_NODES = 3;
const LEADER_LIMIT_MS = 5_000;
/** These ports lie below those that systems give to outgoing connections. */
const SPARE_PORTS = [20_000, 30_000] as const;

/** @throws OperationFailed, and errors of the script */
export async function openEnvironment(
  flags: EnvironmentFlags,
  config: ClusterConfig,
  signal: AbortSignal,
): Promise<TestEnvironment> {
  const file = flags.script === undefined ? null : await scriptAt(flags.script, flags, config);
  if (flags.target !== undefined || flags.spawn !== undefined)
    return openTargetEnvironment(flags, config, file, signal);
  const nodes = file?.nodes ?? flags.nodes ?? DEFAULT_NODES;
  const placed = withNodeCount(onLoopback(file?.config ?? config), nodes);
  // Only faults of links and disks need a thread for each node. In one thread, a saved script gets its replies as fast as the search did.
  const threads = file?.script.statements.some(mayAffectNodes) === true ? 'many' : 'one';
  // Loaded only here, so that errors in options are reported at once.
  const { startCluster } = await import('../../../src/cluster/library/start-cluster.ts');
  const hasUsers = placed.passwordFile !== '' || placed.usersFile !== '';
  const lock = hasUsers ? null : (flags.source?.lock ?? null);
  // The seed of a script with faults of nodes chooses its first leader.
  const options = {
    seed: file?.script.seed ?? 1,
    threads,
    signal,
    waitForLeader: threads === 'many',
    firstDatabase: flags.source?.firstDatabase ?? 0,
    isThrowaway: true,
    ...(lock === null ? {} : { users: lock.users }),
  } as const;
  const cluster = await startAt(flags.port, placed, at => startCluster({ ...options, config: at }));
  if (!options.waitForLeader) await electFirstNode(cluster, placed);
  const status = await cluster.status();
  const addresses = status.nodes.map(({ host, port }) => ({ host, port }));
  const variables = lock === null ? {} : { RAFTKV_USER: '', RAFTKV_PASSWORD: lock.password };
  const access = clientAccess(placed, { ...process.env, ...variables });
  const store = { host: '127.0.0.1', port: addresses[0]?.port ?? 0, ...access };
  return {
    cluster,
    nodes: addresses,
    ...(flags.source === undefined ? {} : { empty: await refillWith(flags.source, store) }),
    access: {
      ...access,
      ...(placed.tlsCaFile === '' ? {} : { authorityFile: resolve(placed.tlsCaFile) }),
    },
    script: file?.script ?? null,
    execute: await executorOf(cluster, file),
  };
}

/** Returns a function that replaces the data of the store with the copy. */
async function refillWith(source: SourceData, store: TargetServer): Promise<() => Promise<void>> {
  const { PrivateCopy } = await import('../proxy/source/private-copy.ts');
  const copy = new PrivateCopy(source, printError);
  return () => copy.writeTo(store);
}

/** Saves the election timeout. The program is connected to node 0, whose calls then need no forwarding. Stops the cluster if this fails. */
async function electFirstNode(cluster: Cluster, { electionTimeoutMaxMs }: ClusterConfig): Promise<void> {
  try {
    // The node refuses if it leads already. If it loses, a normal election follows.
    await cluster.execute('timeout 0');
    await cluster.waitForLeader({ timeoutMs: 20 * electionTimeoutMaxMs + LEADER_LIMIT_MS });
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** The command language is loaded late, so that the store's thread can start first. */
async function executorOf(cluster: Cluster, file: ScriptFile | null): Promise<TestEnvironment['execute']> {
  const { scriptExecutor } = await import('../../../src/cluster/chaos/script/script-executor.ts');
  return scriptExecutor(cluster, file?.path, SCRIPT_SENDER);
}

/** Opens a proxy in front of a real server: one that already runs, or a private one. */
async function openTargetEnvironment(
  flags: EnvironmentFlags,
  config: ClusterConfig,
  file: ScriptFile | null,
  signal: AbortSignal,
): Promise<TestEnvironment> {
  const { startTarget } = await import('../proxy/start-target.ts');
  const { spawn, rdb, source, database = source?.firstDatabase ?? 0, flush = false } = flags;
  const { restartCommand: _, ...withoutRestart } = flags;
  const mayRestart = file !== null || flags.faults?.includes('node') !== false;
  const server =
    spawn === undefined
      ? targetOptionsOf(mayRestart ? flags : withoutRestart)
      : {
          spawn: { command: spawn, ...(rdb === undefined ? {} : { dump: resolve(rdb) }) },
          database,
          ...(source === undefined ? {} : { source }),
        };
  const placed = withNodeCount({ ...onLoopback(config), tlsCertFile: '' }, 1);
  const lock = 'target' in server ? lockFor(server.target) : (source?.lock ?? null);
  const options = {
    ...server,
    seed: file?.script.seed ?? 1,
    takesBack: !flush,
    users: lock?.users ?? [],
    onNotice: printError,
    signal,
  };
  const running = await startAt(flags.port, placed, at => startTarget({ ...options, config: at }));
  const { cluster, sharedData } = running;
  if (flush) printError('--flush: all databases of the server are emptied before each run and at the end');
  const { nodes } = await cluster.status();
  return {
    cluster,
    nodes: nodes.map(({ host, port }) => ({ host, port })),
    access: lock === null ? {} : { password: lock.password },
    script: file?.script ?? null,
    execute: await executorOf(cluster, file),
    ...(sharedData === null ? { empty: () => running.reset(flush) } : protect(running, sharedData, signal)),
  };
}

/** Tells what happens to the data of a shared server, however the process ends. */
function protect(
  { cluster, reset, onRefusal }: RunningTarget,
  { plan, path, hint }: SharedData,
  signal: AbortSignal,
): Pick<TestEnvironment, 'empty' | 'halt'> {
  printError(plan);
  const halting = new AbortController();
  onRefusal(reason => halting.abort(reason));
  signal.addEventListener('abort', () => halting.abort(signal.reason), { once: true });
  let lastFailure = '';
  // The last restore comes before the proxy stops, and says itself what it has left in the file.
  const warn = (): void => {
    if (existsSync(path)) printError(hint);
  };
  process.once('exit', warn);
  void cluster.ended.then(gone => gone === null && process.off('exit', warn));
  const empty = async (): Promise<void> => {
    try {
      await reset(false);
    } catch (error) {
      const isNew = !lastFailure.includes(messageOf(error));
      lastFailure = messageOf(error);
      // After a signal, nobody reports an error that is thrown.
      if (isNew && signal.aborted) printError(lastFailure);
      else if (isNew) throw new OperationFailed(lastFailure);
    }
  };
  return { empty, halt: halting.signal };
}

/** Starts a cluster at free ports. */
async function startAt<Started>(
  wanted: EnvironmentFlags['port'],
  config: ClusterConfig,
  start: (config: ClusterConfig) => Promise<Started>,
): Promise<Started> {
  const count = config.nodesPerServer;
  // Stores that start at the same time would race for the next free port again and again.
  const chooseAgain = (): Promise<number> =>
    typeof wanted === 'number' ? portFor(count, wanted) : freePortFrom(randomInt(...SPARE_PORTS), count);
  const first = await (wanted === undefined ? portFor(count, wanted) : chooseAgain());
  return startAtPorts(first, chooseAgain, async portStart => {
    const started = await start({ ...config, portStart });
    if (wanted === undefined && portStart !== REDIS_PORT) {
      printError(
        `port ${REDIS_PORT} is in use: a program that ignores REDIS_URL connects to the wrong server`,
      );
    }
    return started;
  });
}

async function scriptAt(
  path: string,
  { nodes = DEFAULT_NODES }: EnvironmentFlags,
  config: ClusterConfig,
): Promise<ScriptFile> {
  const { readScripts } = await import('../../../src/cluster/chaos/script/script-files.ts');
  const [file, another] = readScripts([path], { config, nodes });
  if (file === undefined || another !== undefined) throw new OperationFailed(`${path}: expected one script`);
  return file;
}

/** Whether another server than this store listens where clients connect by default. */
export const hasOtherRedis = async ({ nodes }: TestEnvironment): Promise<boolean> =>
  nodes.every(({ port }) => port !== REDIS_PORT) && (await freePortFrom(REDIS_PORT, 1)) !== REDIS_PORT;

const freePortFrom = (first: number, count: number): Promise<number> =>
  choosePorts({ first, count }, 'auto', { free: () => '', cluster: () => '' });

async function portFor(count: number, wanted: number | undefined): Promise<number> {
  const free = await freePortFrom(wanted ?? REDIS_PORT, count);
  if (wanted === undefined || free === wanted) return free;
  throw new OperationFailed(`ports ${wanted}–${wanted + count - 1} are not all free; use --port ${free}`);
}
