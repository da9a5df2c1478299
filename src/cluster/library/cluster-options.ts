/**
 * The options of `startCluster` and their default values.
 *
 * @module
 */

import {
  type ClusterConfig,
  MAX_LOCAL_NODES,
  nodeCountOf,
  withNodeCount,
} from '../../base/config/cluster-config.ts';
import { Expected } from '../../base/config/config-values.ts';
import { choiceProblem } from '../../base/config/given-options.ts';
import { loadAcceptedLinkSecrets, loadLinkSecret } from '../../base/config/link-secret.ts';
import { readSetting } from '../../base/config/parse-config.ts';
import { loadSentinelUsers, loadUsers, type UserAccount } from '../../base/config/users.ts';
import { threadEntry } from '../../base/system/entries.ts';
import { InvalidValue } from '../../base/text/invalid-value.ts';
import type { Notice } from '../../contract/status/event-detail.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { noticeOf } from '../common/events/event-text.ts';
import { demandType } from '../common/rpc/control-error.ts';
import { planMemory } from '../common/threads/memory-plan.ts';
import { THREADS, type Threads } from '../common/threads/threads.ts';
import { grownHostOf, storedHostsOf } from '../data/host-names.ts';
import { checkAwakeCores } from '../node-worker/awake-cores.ts';
import { type Matrix, validateMatrix } from '../router/matrix.ts';
import { type GrowthSpec, type HostsSpec, linkTlsOf } from '../runtime/hosts-spec.ts';
import type { RuntimeSpec } from '../runtime/runtime-protocol.ts';
import { DEFAULT_RESTART_POLICY, type RestartPolicy } from '../supervisor/restart-policy.ts';
import { LOCAL_CONFIG } from './local-config.ts';
import { encodingNamed, type TextEncoding } from './text-encoding.ts';

export interface ClusterOptions {
  /** Default: the number in the config, or 3 without a config. */
  readonly nodes?: number;
  /** Default: all nodes run as threads on this machine, with short election timeouts and free ports. */
  readonly config?: Partial<ClusterConfig>;
  /** Directory for the data of the nodes. Default: all data stays in memory and is lost when the cluster stops. */
  readonly dataDirectory?: string;
  /**
   * If true, the start fails if there is no cluster in `dataDirectory`, because its volume may not be mounted. Default:
   * create a new cluster.
   */
  readonly mustExist?: boolean;
  /**
   * A file outside `dataDirectory`, which the first start creates. While it exists, a host without data founds no new cluster: it waits
   * for the other hosts, or fails as with `mustExist` if it can have none.
   */
  readonly existsFile?: string;
  /**
   * Seed for the random decisions of the router and the nodes. The same seed leads to the same decisions. Default: a
   * new seed each time.
   */
  readonly seed?: number;
  /** File to which a trace of all node activity is appended, as one JSON object per line. */
  readonly traceFile?: string;
  /** Drop probabilities, with one row per sender and one column per receiver. Default: 0. */
  readonly matrix?: Matrix;
  /**
   * Encoding of the strings in `put`, `get` and `command` and in their replies. `utf8` supports any text, `latin1` uses
   * one character per byte. Default: `utf8`.
   */
  readonly encoding?: TextEncoding;
  /** Default: the supervisor restarts a crashed node. */
  readonly restartPolicy?: Partial<RestartPolicy>;
  /**
   * `one`: all nodes share one thread. Replies are faster for a few clients but slower for many, and a long command or
   * a full heap affects all nodes. `many`: each node has its own thread. Default: `many`.
   */
  readonly threads?: Threads;
  /**
   * If false, the cluster opens no TCP port, neither for clients nor for control commands, and the status shows port 0.
   * All methods of the cluster still work. Cannot be combined with `host`. Default: true.
   */
  readonly gateway?: boolean;
  /**
   * User accounts for the gateways. Default: the accounts in the files of the config. If there are none, clients need
   * no password.
   */
  readonly users?: readonly UserAccount[];
  /** The database in which clients of the gateways begin. Default: 0. */
  readonly firstDatabase?: number;
  /** @internal If true, the store serves only a test, and accepts SAVE although it keeps nothing. */
  readonly isThrowaway?: boolean;
  /**
   * If true, `cluster.execute('rule NAME off')` turns a rule of Raft off, and `kill` loses the writes that a node has not synced. Has no
   * effect with `dataDirectory`, with several hosts, or with `threads: 'one'`. Default: false.
   */
  readonly breakable?: boolean;
  /** Maximum heap size of each node. A node that exceeds it crashes and is restarted. Default: its share of the machine's memory. */
  readonly maxHeapMb?: number;
  /**
   * The config's server on which this process runs. Only the nodes of this server are started. Default: start all nodes
   * in this process.
   */
  readonly host?: string;
  /**
   * With `host`: the address of a member of a running cluster. The host learns the list of hosts from it, and need not be one of the
   * config's servers. It waits until `addHost` has added it.
   */
  readonly join?: string;
  /**
   * Shared secret with which the servers of the config authenticate each other. Default: the secret from the file in
   * the config.
   */
  readonly linkSecret?: string | null;
  /** Other secrets that this host accepts while `linkSecret` is being changed. Without `linkSecret`, the default comes from the same file. */
  readonly acceptedLinkSecrets?: readonly string[];
  /** Receives messages for the user, such as which servers are missing and which are rejected and why. */
  readonly onNotice?: (text: string) => void;
  /** Receives the same notices as `onNotice`, each with a `code` that stays when the text is reworded. */
  readonly onNoticeData?: (notice: Notice) => void;
  /** @internal Receives the status after each change of a node's state or role, of the leader or of the membership. */
  readonly onChange?: (status: ClusterStatus) => void;
  /** @internal Called when the nodes run, before they have a leader and have caught up. Receives a function that returns the status. */
  readonly onRunning?: (status: () => Promise<ClusterStatus>) => void;
  /** @internal If true, one node of a new cluster campaigns as soon as all nodes are up, and not after its election timeout. */
  readonly campaignsAtStart?: boolean;
  /** @internal The file of `config`. A cluster of one host reads its link settings again when it adds the first host. */
  readonly configFile?: string;
  /** Aborts the start at any stage. */
  readonly signal?: AbortSignal;
  /** If true, `startCluster` only resolves once a leader is elected. Default: true. */
  readonly waitForLeader?: boolean;
  /** @internal Module that runs in each node's thread instead of `workers/node.js`. Tests use it to inject faults. */
  readonly testNodeEntry?: URL;
}

const NO_PORTS: Partial<ClusterConfig> = { portStart: 0, controlPort: null };

const LAST_PORT = 65_535;
/** @throws RangeError for an invalid number of nodes, ControlError `bad-matrix`, `unsupported`, ConfigError */
export function resolveOptions(options: ClusterOptions): RuntimeSpec {
  checkValues(options);
  checkChoices(options);
  demandType('users', options.users ?? [], 'array');
  for (const user of options.users ?? []) demandType('name of a user', user?.name, 'string');
  const hasGateway = options.gateway ?? true;
  const given = {
    ...LOCAL_CONFIG,
    ...options.config,
    ...fittingTimes(options.config ?? {}, LOCAL_CONFIG),
    ...(hasGateway ? {} : NO_PORTS),
  };
  const config = options.nodes === undefined ? given : withNodeCount(given, options.nodes);
  const nodes = nodeCountOf(config);
  const localNodes = options.host === undefined ? nodes : config.nodesPerServer;
  if (localNodes > MAX_LOCAL_NODES) {
    throw new InvalidValue(`expected at most ${MAX_LOCAL_NODES} nodes on one machine, found ${localNodes}`);
  }
  // The runtime reads the file again. A mistake must show before a node starts.
  if (hasGateway) loadSentinelUsers(config);
  if (config.idleCores === 'awake') checkAwakeCores();
  const threads = options.threads ?? 'many';
  // Nodes in the same thread share its heap, and each of them measures the memory of all.
  const memory = planMemory(threads === 'one' ? 1 : localNodes);
  const nodesOfHeap = threads === 'one' ? localNodes : 1;
  const host = options.host ?? grownHostOf(options.dataDirectory, config);
  const hosts = host === undefined ? null : hostsOf(host, config, options);
  const canGrow = hosts === null && config.servers.length === 1 && config.portStart !== 0;
  const isBreakable =
    options.breakable === true && options.dataDirectory === undefined && hosts === null && threads === 'many';
  return {
    nodes,
    config,
    dataDirectory: options.dataDirectory ?? null,
    seed: options.seed ?? Math.floor(Math.random() * 0x1_0000_0000),
    traceFile: options.traceFile ?? null,
    matrix: options.matrix === undefined ? null : validateMatrix(options.matrix, nodes),
    restartPolicy: {
      ...DEFAULT_RESTART_POLICY,
      afterDiskError: config.afterDiskError === 'restart',
      ...options.restartPolicy,
    },
    hasGateway,
    users:
      options.users ??
      loadUsers(config, {}, message => notify(options, noticeOf(null, { code: 'users-file', message }))),
    firstDatabase: options.firstDatabase ?? 0,
    isThrowaway: options.isThrowaway ?? false,
    memory:
      options.maxHeapMb === undefined
        ? memory
        : { ...memory, heapMb: options.maxHeapMb * nodesOfHeap, spareHeapMb: 0 },
    nodeEntry: (options.testNodeEntry ?? threadEntry(isBreakable ? 'breakable-node' : 'node')).href,
    isBreakable,
    threads,
    hosts,
    ...(canGrow ? { growth: growthOf(options) } : {}),
    sendsChanges: options.onChange !== undefined,
    campaignsAtStart: options.campaignsAtStart === true,
  };
}

/** @throws RangeError */
function checkChoices({ threads, encoding, restartPolicy }: ClusterOptions): void {
  const demand = (name: string, value: unknown, choices: readonly string[]): void => {
    const problem = value === undefined ? null : choiceProblem(name, value, choices);
    if (problem !== null) throw new InvalidValue(problem);
  };
  encodingNamed(encoding);
  demand('threads', threads, THREADS);
  demand('restartPolicy.type', restartPolicy?.type, ['permanent', 'transient', 'temporary']);
}

/** @throws RangeError */
function checkValues({ nodes, seed, config, gateway, host, join }: ClusterOptions): void {
  if (join !== undefined && host === undefined)
    throw new InvalidValue('join needs host, the address of this host');
  if (gateway === false && host !== undefined) {
    throw new InvalidValue('gateway: false cannot be combined with host, because hosts need ports');
  }
  if (nodes !== undefined && !(Number.isInteger(nodes) && nodes >= 1)) {
    throw new InvalidValue(`nodes: expected a whole number from 1 on, found ${nodes}`);
  }
  if (seed !== undefined && !Number.isFinite(seed))
    throw new InvalidValue(`seed: expected a number, found ${seed}`);
  const { portStart = 0, maxLevel = 0 } = config ?? {};
  const level = maxLevel === 0 ? null : readSetting('max_level', String(maxLevel));
  if (level instanceof Expected)
    throw new InvalidValue(`config.maxLevel: expected ${level.what}, found ${maxLevel}`);
  const lastPort = portStart + (nodes ?? 1) - 1;
  if (!(Number.isInteger(portStart) && portStart >= 0) || (portStart > 0 && lastPort > LAST_PORT)) {
    throw new InvalidValue(
      `config.portStart: expected ports up to ${LAST_PORT}, found ${portStart} to ${lastPort}`,
    );
  }
}

/** Returns null if the config has only one server, so that there are no links to other hosts. @throws RangeError, ConfigError */
function hostsOf(
  self: string,
  config: ClusterConfig,
  { linkSecret: secret, acceptedLinkSecrets, join, dataDirectory }: ClusterOptions,
): HostsSpec | null {
  const { servers, portStart } = config;
  // A host that the config names among several can rebuild a damaged cluster file.
  const isNamed = servers.length > 1 && servers.includes(self);
  const followsConfig = join === undefined && !isNamed && storedHostsOf(dataDirectory) === null;
  if (followsConfig && !servers.includes(self))
    throw new InvalidValue(`expected one of ${servers.join(', ')}, found ${self}`);
  if (followsConfig && servers.length === 1) return null;
  if (portStart === 0) throw new InvalidValue('nodes on several hosts need ports that the others know');
  return {
    self,
    ...(join === undefined ? {} : { join }),
    secret: secret === undefined ? loadLinkSecret(config, {}) : secret,
    acceptedSecrets: acceptedLinkSecrets ?? (secret === undefined ? loadAcceptedLinkSecrets(config, {}) : []),
    tls: linkTlsOf(config),
  };
}

const growthOf = ({ host, configFile, linkSecret }: ClusterOptions): GrowthSpec => ({
  isExpected: host !== undefined,
  configFile: configFile ?? null,
  ...(linkSecret === undefined ? {} : { secret: linkSecret }),
});

type Times = Pick<ClusterConfig, 'heartbeatMs' | 'electionTimeoutMinMs' | 'electionTimeoutMaxMs'>;

/** Number of heartbeats that fit into the shortest election timeout. Single lost heartbeats then do not start an election. */
const TIMEOUT_HEARTBEATS = 3;
/** Ratio of the longest to the shortest election timeout. The difference makes it likely that one candidate starts first. */
const SPREAD = 2;

/**
 * Chooses heartbeat intervals and election timeouts that fit together, if a program has only set some of them.
 *
 * Returns a complete set of times. Given times stay unchanged, and the default times are adapted to them.
 * @throws RangeError with the names of two given times that contradict each other
 */
export function fittingTimes(given: Partial<Times>, usual: Times): Times {
  const { heartbeatMs, electionTimeoutMinMs: min, electionTimeoutMaxMs: max } = given;
  const shortest =
    min ??
    Math.min(
      Math.max(usual.electionTimeoutMinMs, TIMEOUT_HEARTBEATS * (heartbeatMs ?? 0)),
      max === undefined ? Number.POSITIVE_INFINITY : Math.max(max / SPREAD, (heartbeatMs ?? 0) + 1),
    );
  const times = {
    heartbeatMs: heartbeatMs ?? Math.min(usual.heartbeatMs, shortest / TIMEOUT_HEARTBEATS),
    electionTimeoutMinMs: shortest,
    electionTimeoutMaxMs: max ?? Math.max(usual.electionTimeoutMaxMs, SPREAD * shortest),
  };
  check(times, 'heartbeatMs', 'electionTimeoutMinMs', times.heartbeatMs < times.electionTimeoutMinMs);
  check(
    times,
    'electionTimeoutMinMs',
    'electionTimeoutMaxMs',
    times.electionTimeoutMinMs <= times.electionTimeoutMaxMs,
  );
  return times;
}

function check(times: Times, smaller: keyof Times, larger: keyof Times, isRight: boolean): void {
  if (isRight) return;
  throw new InvalidValue(
    `expected ${smaller} below ${larger}, found ${times[smaller]} and ${times[larger]} (config)`,
  );
}

/** Passes a notice to both of its listeners. */
export function notify(listeners: Pick<ClusterOptions, 'onNotice' | 'onNoticeData'>, notice: Notice): void {
  listeners.onNotice?.(notice.text);
  listeners.onNoticeData?.(notice);
}
