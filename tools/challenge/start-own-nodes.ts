/**
 * Starts a cluster whose nodes run a program of the user.
 *
 * @module
 */

import { MessageChannel } from 'node:worker_threads';
import { type OptionNames, rejectUnknown } from '../../src/base/config/given-options.ts';
import { threadEntry } from '../../src/base/system/entries.ts';
import { InvalidValue } from '../../src/base/text/invalid-value.ts';
import { RpcClient } from '../../src/cluster/common/rpc/rpc.ts';
import type { Cluster } from '../../src/cluster/library/cluster.ts';
import { type ClusterOptions, resolveOptions } from '../../src/cluster/library/cluster-options.ts';
import { rejectUnknownOptions } from '../../src/cluster/library/option-names.ts';
import { openCluster } from '../../src/cluster/library/start-cluster.ts';
import { WORKLOAD_NAMES } from '../../src/harness/workloads/node-workload-names.ts';
import { findLab } from './course/lab.ts';
import type { Latency } from './nodes/latency.ts';
import type { OwnNodesSpec } from './nodes/own-nodes-spec.ts';
import { OwnNodeError } from './own-node-error.ts';
import { findProgram, type Program } from './program/program.ts';
import type { ClientCalls, ClientPort } from './protocol/client-port.ts';
import { idOf } from './protocol/message.ts';
import type { ProtocolError } from './protocol/protocol-errors.ts';
import type { WorkloadOptions, WorkloadResult } from './workloads/run-workload.ts';

/** The cluster options that apply to own nodes. Without a data directory, the nodes' files are removed at the end. */
export interface OwnNodesOptions
  extends Pick<
    ClusterOptions,
    | 'nodes'
    | 'config'
    | 'dataDirectory'
    | 'seed'
    | 'traceFile'
    | 'matrix'
    | 'users'
    | 'restartPolicy'
    | 'waitForLeader'
    | 'onNotice'
    | 'onNoticeData'
    | 'signal'
  > {
  /** Program file, or a command with arguments: `./my-raft.py`, `node my-raft.js --verbose`. Or a folder of MIT's course 6.5840. */
  readonly program: string;
  /** Maximum time until a node must reply to `init`. Default 10 s, as in Maelstrom. */
  readonly startTimeoutMs?: number;
  /** Latency of messages between nodes and services. */
  readonly latency?: Latency;
  /** Directory for the standard error output of the nodes: `n0.log`, `n1.log` … Default: the data directory, if there is one. */
  readonly logDirectory?: string;
}

const OWN_OPTIONS: OptionNames<Omit<OwnNodesOptions, keyof ClusterOptions>> = {
  program: true,
  startTimeoutMs: true,
  latency: true,
  logDirectory: true,
};

const WORKLOAD_OPTIONS: OptionNames<WorkloadOptions> = {
  workload: true,
  durationMs: true,
  seed: true,
  clients: true,
  rate: true,
  highestRate: true,
  timeoutMs: true,
  latencyMs: true,
  zeroNs: true,
  level: true,
  availability: true,
  heal: true,
  settleMs: true,
  convergeMs: true,
  readsOnce: true,
  signal: true,
  onCall: true,
  topology: true,
  keyCount: true,
  maxWritesPerKey: true,
  maxTxnLength: true,
};

const START_TIMEOUT_MS = 10_000;

export interface OwnNodes {
  /**
   * Faults, commands and status, as for any cluster. Methods that only the nodes of raftkv support reject with `unsupported`, such as `snapshot`,
   * `debug`, `transferLeadership`, `addNode`, `setDisk` and `setClock`.
   */
  readonly cluster: Cluster;
  /** Sends requests to the nodes, like Maelstrom's clients. */
  readonly clients: ClientPort;
  /**
   * Runs a workload on the nodes and checks their replies against its rules. The result lists the faults of the nodes.
   *
   * @example
   * const { ok, faults } = await nodes.judge({ workload: 'lin-kv', durationMs: 5_000, seed: 1 });
   *
   * @throws RangeError for an unknown workload; an error with the `code` `node-ended` after the cluster has stopped
   */
  judge(options: WorkloadOptions): Promise<WorkloadResult>;
  /**
   * Returns the first violations of the protocol. `onNotice` gets their texts when they happen.
   *
   * @throws an error with the `code` `node-ended` after the cluster has stopped
   */
  mistakes(): Promise<readonly ProtocolError[]>;
}

/**
 * Starts `nodes` processes of a program that uses Maelstrom's node protocol. Resolves when each of them has replied to `init` or has
 * failed. Failed nodes stay down, and `onNotice` gets the reason. With `waitForLeader: false`, resolves when the first node has replied.
 *
 * @example
 * const { cluster, clients } = await startOwnNodes({ program: './echo.py', nodes: 3 });
 * await clients.request('c1', 'n0', { type: 'echo', echo: 'hello' }, 1_000);
 * await cluster.partition([[0, 1], [2]]);
 * await cluster.stop();
 *
 * @throws RangeError for an invalid option of the cluster; an error with one of these in `code`:
 *   `bad-program`, `bad-options`, `no-toolchain`, `does-not-compile`, `node-ended` if no node is ready, `directory-locked`
 */
export async function startOwnNodes(options: OwnNodesOptions): Promise<OwnNodes> {
  rejectUnknownOptions('startOwnNodes', options, OWN_OPTIONS);
  const resolved = resolveOptions(options);
  const { length: servers } = resolved.config.servers;
  if (servers > 1) {
    const text = `own nodes all run on this machine: expected one server in the config, found ${servers}`;
    throw new OwnNodeError('bad-options', text);
  }
  const lab = findLab(options.program);
  if (lab === null) return startProgram(findProgram(options.program, process.cwd()), options, resolved);
  const { buildLiveLab } = await import('./course/live-lab.ts');
  const { program, remove } = await buildLiveLab(lab, options.signal);
  try {
    const nodes = await startProgram({ ...program, text: options.program }, options, resolved);
    void nodes.cluster.ended.then(remove);
    return nodes;
  } catch (error) {
    await remove();
    throw error;
  }
}

async function startProgram(
  program: Program,
  options: OwnNodesOptions,
  resolved: ReturnType<typeof resolveOptions>,
): Promise<OwnNodes> {
  const { port1, port2 } = new MessageChannel();
  const spec: OwnNodesSpec = {
    ...resolved,
    // Nodes are not restarted after a crash, because a restart could hide a bug in the program.
    restartPolicy: { ...resolved.restartPolicy, type: 'temporary', ...options.restartPolicy },
    program,
    waitsForAll: options.waitForLeader ?? true,
    startTimeoutMs: options.startTimeoutMs ?? START_TIMEOUT_MS,
    latency: options.latency ?? null,
    logDirectory: options.logDirectory ?? null,
    clientPort: port2,
  };
  const cluster = await openCluster(spec, { ...options, waitForLeader: false }, threadEntry('own-nodes'), [
    port2,
  ]);
  const calls = new RpcClient<ClientCalls>(port1, 'the nodes', CALL_LIMIT_MS);
  void cluster.ended.then(gone =>
    calls.end(gone ?? new OwnNodeError('node-ended', 'the cluster was stopped')),
  );
  const clients: ClientPort = {
    nodeIds: Array.from({ length: spec.nodes }, (_, node) => idOf(node)),
    request: (clientId, nodeId, body, timeoutMs) =>
      calls.call('request', [clientId, nodeId, body, timeoutMs], timeoutMs + CALL_LIMIT_MS),
    greet: (body, timeoutMs) => calls.call('greet', [body, timeoutMs], timeoutMs + CALL_LIMIT_MS),
    counts: () => calls.call('counts', []),
    past: () => calls.call('past', []),
    brokenRules: () => calls.call('brokenRules', []),
  };
  return {
    cluster,
    clients,
    mistakes: () => calls.call('mistakes', []),
    async judge(workload) {
      rejectUnknown('judge', workload, WORKLOAD_OPTIONS);
      if (!WORKLOAD_NAMES.includes(workload.workload))
        throw new InvalidValue(
          `workload: expected one of ${WORKLOAD_NAMES.join(', ')}, found ${workload.workload}`,
        );
      // Loaded only when needed, because many users check their nodes in other ways.
      const { runWorkload } = await import('./workloads/run-workload.ts');
      return runWorkload(clients, { latencyMs: spec.latency?.meanMs ?? 0, ...workload });
    },
  };
}

/** Time added to the timeout that the nodes get. */
const CALL_LIMIT_MS = 30_000;
