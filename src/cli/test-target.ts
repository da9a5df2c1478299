/**
 * Opens the target of a test: a new cluster, a running one, or another server with the Redis protocol.
 *
 * @module
 */

import {
  type ClientReply,
  connect,
  controlPortsOf,
  findNode,
  type NodeAddress,
  plain,
} from '../base/client/index.ts';
import { targetAddressOf } from '../base/client/target-address.ts';
import { clientAccess } from '../base/config/client-access.ts';
import { controlEndpointsOf, endpointsOf } from '../base/config/cluster-config.ts';
import { InvalidOperation, OperationFailed } from '../base/console/cli-error.ts';
import { bugError } from '../base/text/bug-log.ts';
import { plainCount } from '../base/text/count.ts';
import { messageOf } from '../base/text/errors.ts';
import { controlsOf } from '../cluster/chaos/harness-controls.ts';
import { AttachedControls } from '../cluster/chaos/remote/attached-controls.ts';
import { holdLease } from '../cluster/chaos/remote/hold-lease.ts';
import { seriesRunnerOf } from '../cluster/chaos/script/series-runner.ts';
import type { ClusterOptions } from '../cluster/library/cluster-options.ts';
import type { ClusterThreads } from '../cluster/library/cluster-threads.ts';
import type { Access } from '../contract/faults/controls.ts';
import type { RuleName } from '../contract/raft-rules.ts';
import type { ClusterStatus } from '../contract/status/status.ts';
import { addressOf, configOf } from '../flags/arguments.ts';
import type { ClusterUnderTest } from '../harness/cluster-under-test.ts';
import { setFaults } from '../harness/series/cell-faults.ts';
import type { CellCluster } from '../harness/series/cell-run.ts';
import type { CellSettings } from '../harness/series/cells.ts';
import { type GuardOptions, TargetGuard } from '../harness/target/target-guard.ts';
import { TargetServer } from '../harness/target/target-server.ts';
import { isClusterStatus, parseStatus } from './remote/gateway-status.ts';

export interface TargetFlags {
  readonly config?: string;
  readonly connect?: string;
  readonly port?: number;
  readonly target?: string;
  readonly trace?: string;
  readonly data?: string;
}

export interface OpenTarget {
  readonly cluster: ClusterUnderTest;
  /** Whether the target keeps running, so that the test must remove its keys. */
  readonly livesOn: boolean;
  /** Only for `--target`. */
  readonly guard?: TargetGuard;
  close(): Promise<void>;
}

const CONNECT_TIMEOUT_MS = 2_000;

const targetsIn = (flags: TargetFlags): number =>
  [flags.config, flags.connect, flags.port, flags.target].filter(value => value !== undefined).length;

/** Whether the flags name a store that already runs. */
export const namesTarget = (flags: TargetFlags): boolean => targetsIn(flags) > 0;

/**
 * Connects to the store that the flags name.
 *
 * @throws InvalidOperation for an invalid address, OperationFailed if no server replies or the guard refuses the server
 */
export const openTarget = async (flags: TargetFlags, load: GuardOptions): Promise<OpenTarget> => {
  if (targetsIn(flags) > 1)
    throw new InvalidOperation('use only one of --config, --connect, --port and --target');
  if (flags.target !== undefined) return openServer(flags.target, load);
  if (flags.config !== undefined) {
    const { config } = configOf(flags.config);
    const access = clientAccess(config, process.env);
    const nodes = endpointsOf(config);
    const { node } = await explained(
      findNode({ ...access, nodes, question: ['PING'], withinMs: CONNECT_TIMEOUT_MS }),
    );
    const status = config.servers.length > 1 ? await statusBehind(node, access).catch(() => null) : null;
    const hosts = status?.hosts?.map(({ name }) => name) ?? config.servers;
    // Hosts were added or removed since the config was written.
    if (status !== null && hosts.join() !== config.servers.join()) {
      return attach(addressesOf(status), status.control ?? [], access);
    }
    return attach(nodes, controlEndpointsOf(config), access);
  }
  const access = clientAccess(null, process.env);
  const status = await statusBehind(addressOf(flags.connect ?? `localhost:${flags.port}`), access);
  return attach(addressesOf(status), await controlPortsOf(status, access), access);
};

type StartOptions = Pick<
  ClusterOptions,
  'seed' | 'signal' | 'traceFile' | 'dataDirectory' | 'threads' | 'breakable'
>;

export interface OwnTarget extends OpenTarget {
  readonly cluster: CellCluster;
}

const loadStart = async (engine: CellSettings['engine'], threads?: ClusterThreads) =>
  engine === 'etcd'
    ? (await import('../cluster/external/etcd/start-etcd-cluster.ts')).startEtcdCluster
    : (threads?.startCluster ?? (await import('../cluster/library/start-cluster.ts')).startCluster);

/**
 * Starts a new cluster with these settings, but without their faults.
 * @param threads threads for the nodes of this store; default: new ones
 */
export const startCellCluster = async (
  { engine, config }: CellSettings,
  options: StartOptions,
  threads?: ClusterThreads,
): Promise<OwnTarget> => {
  // Credentials in the environment may be meant for another cluster, so they count only if this one asks for any.
  const asksForCredentials = [config.passwordFile, config.usersFile, config.tlsCertFile].some(
    file => file !== '',
  );
  const access = asksForCredentials ? clientAccess(config, process.env) : {};
  const start = await loadStart(engine, threads);
  const cluster = await start({ ...options, config, isThrowaway: true });
  const status = await cluster.status();
  // The test would take a bug of the start for an earlier one.
  const [bugs] = status.bugs ?? [];
  if (bugs !== undefined) {
    await cluster.stop();
    throw bugError(bugs.first);
  }
  const where = options.dataDirectory === undefined ? 'in memory' : 'on disk';
  return {
    cluster: {
      label: `${plainCount(status.nodes.length, 'node')} of its own, ${where}`,
      nodes: addressesOf(status),
      controls: controlsOf(cluster),
      runScript: seriesRunnerOf(cluster),
      swap: 'ifeq',
      access,
    },
    livesOn: false,
    close: () => cluster.stop(),
  };
};

/** @param rulesOff need a breakable cluster */
export const startUnderFaults = async (
  settings: CellSettings,
  options: StartOptions,
  rulesOff: readonly RuleName[] = [],
): Promise<OpenTarget> => {
  const target = await startCellCluster(settings, options);
  try {
    const { controls, label } = target.cluster;
    for (const name of rulesOff) {
      const { ok, text } = await controls.execute(`rule ${name} off`);
      if (!ok) throw new OperationFailed(`--without: ${text}`);
    }
    await setFaults(controls, settings);
    if (rulesOff.length === 0) return target;
    return {
      ...target,
      cluster: { ...target.cluster, label: `${label}, without ${rulesOff.join(' and ')}` },
    };
  } catch (error) {
    await target.close();
    throw error;
  }
};

const addressesOf = ({ nodes }: Pick<ClusterStatus, 'nodes'>): readonly NodeAddress[] =>
  nodes.filter(({ state }) => state !== 'removed').map(({ host, port }) => ({ host, port }));

/**
 * Connects to a running cluster. `control` are addresses that accept commands while nodes stop and start. If none of them replies, the nodes
 * are used.
 */
const attach = async (
  nodes: readonly NodeAddress[],
  control: readonly NodeAddress[],
  access: Access,
): Promise<OpenTarget> => {
  const lease = await holdLease(control, nodes, access);
  const controls = new AttachedControls([...control, ...nodes], access);
  return {
    cluster: {
      label: `cluster of ${plainCount(nodes.length, 'node')} at ${nameOf(nodes[0])}`,
      nodes,
      controls,
      swap: 'ifeq',
      access,
      announceLift: lease.announceLift,
      endLease: lease.end,
      abandonLease: lease.abandon,
    },
    livesOn: true,
    close: async () => {
      await lease.end();
      controls.close();
    },
  };
};

const nameOf = (node: NodeAddress | undefined): string =>
  node === undefined ? '?' : `${node.host}:${node.port}`;

/** Returns the status of the cluster to which the node at this address belongs. */
const statusBehind = async (address: NodeAddress, access: Access): Promise<ClusterStatus> => {
  const reply = await askOnce(address, ['RAFT', 'STATUS'], access);
  const status = parseStatus(String(plain(reply)));
  if (isClusterStatus(status)) return status;
  const url = `redis://${nameOf(address)}`;
  throw new OperationFailed(
    `${nameOf(address)} is a gateway in front of ${status.engine}: use --target ${url}`,
  );
};

const askOnce = (node: NodeAddress, args: readonly string[], access: Access): Promise<ClientReply> =>
  explained(
    connect({ ...access, ...node, timeoutMs: CONNECT_TIMEOUT_MS }).then(connection =>
      connection.command(args).finally(() => connection.close()),
    ),
  );

const explained = async <T>(answer: Promise<T>): Promise<T> => {
  try {
    return await answer;
  } catch (error) {
    throw new OperationFailed(messageOf(error));
  }
};

const openServer = async (text: string, load: GuardOptions): Promise<OpenTarget> => {
  const { host, port, ...access } = targetAddressOf(text);
  const node: NodeAddress = { host, port };
  await askOnce(node, ['PING'], access).catch((error: Error) => {
    const isAsked = error.message.startsWith('NOAUTH') && access.password === undefined;
    throw isAsked ? new OperationFailed(`${error.message} Set RAFTKV_TARGET_PASSWORD`) : error;
  });
  const server = new TargetServer({ ...access, ...node });
  try {
    const guard = new TargetGuard(server, load);
    const refusal = await explained(guard.refusal());
    if (refusal !== null) throw new OperationFailed(`${nameOf(node)} ${refusal}`);
    const swap = (await server.hasWatch()) ? 'watch' : 'none';
    return {
      cluster: { label: `server at ${nameOf(node)}`, nodes: [node], controls: null, swap, access },
      livesOn: true,
      guard,
      close: async () => server.close(),
    };
  } catch (error) {
    server.close();
    throw error;
  }
};
