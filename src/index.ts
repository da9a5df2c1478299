/**
 * The library: start a cluster inside a program or a test, use it, break it, watch it.
 *
 * @example
 * import { startCluster } from 'raftkv-tui';
 *
 * const cluster = await startCluster({ nodes: 3 });
 * await cluster.put('key', 'value');
 * await cluster.kill(await cluster.waitForLeader());
 * await cluster.waitForLeader();
 * const { value } = await cluster.get('key');
 * await cluster.stop();
 *
 * @module
 */

export type { DiskFault, KvResult, NodeSelector, StepEnd } from './actions/action.js';
export type { LinkFaults } from './actions/link-faults.js';
export { type ClusterConfig, DEFAULT_CONFIG } from './config/cluster-config.js';
export { MESSAGE_KINDS, type MessageKind } from './node/wire/frame.js';
export type { Answer, ClientPort, MessageCounts } from './own-node/client-port.js';
export type { Json, RpcBody } from './own-node/message.js';
export { type OwnNodes, type OwnNodesOptions, startOwnNodes } from './own-node/start-own-nodes.js';
export type { WorkloadOptions, WorkloadResult } from './own-node/workloads/run-workload.js';
export type {
  ClientFaultStatus,
  ClientSelection,
  ClientsStatus,
  CommandSelection,
  ConnectedClient,
} from './runtime/clients/client-api.js';
export type { ErrorCode } from './runtime/clients/client-fault.js';
export type { RecordedCall, RecordedConnection, RecordedEvent } from './runtime/clients/recorded-call.js';
export { Cluster } from './runtime/cluster.js';
export type { ClusterOptions } from './runtime/cluster-options.js';
export { ControlError, type ControlErrorCode } from './runtime/control-error.js';
export { DataDirectoryError } from './runtime/data/data-directory.js';
export { DirectoryLocked } from './runtime/data/directory-lock.js';
export type { Finding, FindingCall, FindingKind } from './runtime/findings/finding.js';
export type { ClusterHandle, CommandResult } from './runtime/handle.js';
export type { LinkCounters } from './runtime/router/link.js';
export type { Matrix } from './runtime/router/matrix.js';
export { NodeGone, RemoteError, RpcOverloaded, RpcTimeout } from './runtime/rpc.js';
export { startCluster } from './runtime/start-cluster.js';
export { isConverged } from './runtime/status/conditions.js';
export type {
  ClusterEvent,
  ClusterEventKind,
  ClusterStatus,
  FollowerProgress,
  LinkStatus,
  NodeState,
  NodeStatus,
  RaftStatus,
} from './runtime/status/status.js';
export type { WaitOptions } from './runtime/status/status-waits.js';
export type { RestartPolicy, RestartType } from './runtime/supervision/restart-policy.js';
export type { TextEncoding } from './runtime/text-encoding.js';
