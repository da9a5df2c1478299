/**
 * Plans the start of the cluster that the arguments describe, or the connection to a running cluster.
 *
 * @module
 */

import { basename } from 'node:path';
import { parseHostPort } from '../../src/base/addresses/host-port.ts';
import { listenHost } from '../../src/base/addresses/listen-addresses.ts';
import { choosePorts, startAtPorts } from '../../src/base/client/index.ts';
import { clientAccess } from '../../src/base/config/client-access.ts';
import { type ClusterConfig, nodeCountOf } from '../../src/base/config/cluster-config.ts';
import { loadConfig, loadMatrix } from '../../src/base/config/load-config.ts';
import { unusedMatrixNotice } from '../../src/base/config/matrix-beside.ts';
import { loadUsers } from '../../src/base/config/users.ts';
import { withSettings } from '../../src/base/config/with-settings.ts';
import { InvalidValue } from '../../src/base/text/invalid-value.ts';
import { print } from '../../src/cluster/chaos/language/print.ts';
import type { Script } from '../../src/cluster/chaos/script/script.ts';
import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import type { ClusterOptions } from '../../src/cluster/library/cluster-options.ts';
import { readTrace } from '../../src/explain/replay/trace-events.ts';
import { Replay } from '../activities/replay/trace-replay.ts';
import { changeOf } from '../state/command-changes.ts';
import { READ_ONLY } from '../state/send.ts';
import type { Arguments } from './arguments.ts';

/** Opens a cluster. `signal` cancels the start. `onLaunch` is called when the rest of the start needs nothing from this thread. */
type Open = (signal: AbortSignal, onLaunch?: () => void) => Promise<ClusterHandle>;

/** Source of the data on the screen. */
export type SessionSource =
  /** Starts a cluster or connects to one. The screen is shown before the start has finished. */
  | { readonly kind: 'cluster'; readonly open: Open }
  | { readonly kind: 'replay'; readonly path: string; readonly open: () => Replay };

export interface ClusterPlan {
  readonly nodes: number;
  /** Location of the data, for the header and the summary. */
  readonly store: string;
  readonly source: SessionSource;
  /** Warning about a file that is ignored, wholly or in part. */
  readonly note?: string;
}

function cluster(open: Open): SessionSource {
  return { kind: 'cluster', open };
}

/** @throws TraceError, or the error of reading the file */
function planReplay(path: string): ClusterPlan {
  const notes: string[] = [];
  const events = readTrace(path, {
    onCut: () => notes.push('the last line is incomplete and was ignored'),
    onUnknown: kinds => notes.push(`ignored events of a newer version: ${kinds.join(', ')}`),
  });
  const replay = new Replay(events);
  return {
    nodes: replay.nodes,
    store: basename(path),
    source: { kind: 'replay', path, open: () => replay },
    ...(notes.length > 0 ? { note: `${path}: ${notes.join('; ')}` } : {}),
  };
}

/** Plans the connection to the cluster at `target`, `HOST:PORT`. @param holdsSpeed whether stopped time ends with this program */
export function planConnect(target: string, holdsSpeed: boolean): ClusterPlan {
  return {
    nodes: 0,
    store: target,
    source: cluster(async () => {
      const { attach } = await import('./attach.ts');
      const address = parseHostPort(target);
      if (address === null) throw new InvalidValue(`expected HOST:PORT, found ${target}`);
      return attach(address, clientAccess(null, process.env), holdsSpeed);
    }),
  };
}

function storeOf({ data, spawn, node }: Arguments): string {
  const where = data === null ? 'in memory' : `data in ${data}`;
  if (node !== null) return data === null ? node : `${node}, ${where}`;
  if (spawn === null) return where;
  return data === null ? 'etcd' : `etcd, ${where}`;
}

async function loadStart({
  spawn,
  node,
  startTimeout,
  etcdPort,
}: Arguments): Promise<(options: ClusterOptions) => Promise<ClusterHandle>> {
  if (node !== null) {
    const { startOwnNodes } = await import('../../tools/challenge/start-own-nodes.ts');
    const timeout = startTimeout === null ? {} : { startTimeoutMs: 1_000 * startTimeout };
    return async options => (await startOwnNodes({ ...options, ...timeout, program: node })).cluster;
  }
  if (spawn === null) return (await import('../../src/index.ts')).startCluster;
  const { startEtcdCluster } = await import('../../src/cluster/external/etcd/start-etcd-cluster.ts');
  return options => startEtcdCluster(etcdPort === null ? options : { ...options, etcdPort });
}

/** @throws Error that names the process or cluster on the port, and a solution */
async function withPorts(config: ClusterConfig, port: Arguments['port']): Promise<ClusterConfig> {
  const range = {
    first: config.portStart,
    count: config.nodesPerServer,
    host: listenHost(config, config.servers[0] ?? 'localhost'),
  };
  const portStart = await choosePorts(range, port, {
    free: free => `--port ${free} and --port auto take free ones`,
    cluster: taken => `raftkv-tui --connect localhost:${taken} shows it`,
  });
  return { ...config, portStart };
}

/** A user who sets an election timeout of this length wants to watch the first one run out. */
const WATCHABLE_TIMEOUT_MS = 1_000;

function planStart(args: Arguments, config: ClusterConfig, configFile: string): ClusterPlan {
  const matrix = args.matrix === null ? null : loadMatrix(args.matrix, config);
  const upload = (path: string): string => `type :${print({ kind: 'upload', path })}`;
  const note = matrix === null ? unusedMatrixNotice(configFile, nodeCountOf(config), upload) : null;
  return {
    ...(note === null ? {} : { note }),
    nodes: nodeCountOf(config),
    store: storeOf(args),
    source: cluster(async (signal, onLaunch) => {
      const start = await loadStart(args);
      const choose = (): Promise<ClusterConfig> => withPorts(config, args.port);
      const placed = args.spawn === null && args.gateway ? await choose() : config;
      onLaunch?.();
      return startAtPorts(placed, args.port === 'auto' ? choose : null, place =>
        start({
          config: place,
          users: loadUsers(config, process.env),
          waitForLeader: false,
          breakable: true,
          campaignsAtStart: args.data === null && config.electionTimeoutMinMs < WATCHABLE_TIMEOUT_MS,
          gateway: args.gateway,
          signal,
          ...(matrix === null ? {} : { matrix }),
          ...(args.data === null ? {} : { dataDirectory: args.data }),
          ...(args.seed === null ? {} : { seed: args.seed }),
          ...(args.trace === null ? {} : { traceFile: args.trace }),
        }),
      );
    }),
  };
}

/** Rejects every command that changes something, from any source. */
function onlyLooking(open: Open): Open {
  return async (signal, onLaunch) => {
    const handle = await open(signal, onLaunch);
    const execute: ClusterHandle['execute'] = async (line, source) =>
      changeOf(line) === 'nothing'
        ? handle.execute(line, source)
        : { kind: 'failed', text: READ_ONLY, code: 'read-only' };
    return {
      execute,
      status: () => handle.status(),
      subscribe: (listener, intervalMs) => handle.subscribe(listener, intervalMs),
      stop: () => handle.stop(),
    };
  };
}

/** @throws ConfigError if the config or the matrix is missing or invalid */
export function planCluster(args: Arguments, script: Script | null): ClusterPlan {
  const plan = planWritable(args, script);
  const { source } = plan;
  return args.readonly && source.kind === 'cluster'
    ? { ...plan, source: cluster(onlyLooking(source.open)) }
    : plan;
}

/** Uses the settings of the script. Arguments override its number of nodes and its seed. */
function planWritable(args: Arguments, script: Script | null): ClusterPlan {
  if (args.replay !== null) return planReplay(args.replay);
  // Like `raftkv chaos`, `--exec` leaves behind what its commands have set.
  if (args.connect !== null) return planConnect(args.connect, args.exec === null);
  const loaded = loadConfig({
    path: args.config ?? undefined,
    nodes: args.spawn ?? args.nodes ?? script?.nodes ?? undefined,
  });
  const config = withSettings(script?.settings ?? [], args.script ?? '--exec', loaded.config);
  return planStart({ ...args, seed: args.seed ?? script?.seed ?? null }, config, loaded.file);
}
