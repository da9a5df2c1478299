/// <reference types="node" preserve="true" />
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

import type { ScriptJson, ScriptOptions } from './cli/run/script-json.ts';
import { provideFinder } from './cluster/library/finder.ts';

export type { Answer, ClientPort, MessageCounts } from '../tools/challenge/protocol/client-port.ts';
export type { Json, RpcBody } from '../tools/challenge/protocol/message.ts';
export { type OwnNodes, type OwnNodesOptions, startOwnNodes } from '../tools/challenge/start-own-nodes.ts';
export type { WorkloadOptions, WorkloadResult } from '../tools/challenge/workloads/run-workload.ts';
export { type ClusterConfig, DEFAULT_CONFIG } from './base/config/cluster-config.ts';
export type { ScriptJson, ScriptOptions } from './cli/run/script-json.ts';
export type { DiskFault, KvResult, NodeSelector, StepEnd } from './cluster/common/actions/action.ts';
export { ControlError, type ControlErrorCode } from './cluster/common/rpc/control-error.ts';
export { NodeGone, RemoteError, RpcOverloaded, RpcTimeout } from './cluster/common/rpc/rpc.ts';
export type {
  ClientFaultStatus,
  ClientSelection,
  ClientsStatus,
  CommandSelection,
  ConnectedClient,
} from './cluster/control/clients/client-api.ts';
export type { ClusterHandle, CommandResult, FaultTargets } from './cluster/control/handle.ts';
export { isConverged } from './cluster/control/status/conditions.ts';
export type { WaitOptions } from './cluster/control/status/status-waits.ts';
export { DataDirectoryError } from './cluster/data/data-directory-error.ts';
export { DirectoryLocked } from './cluster/data/directory-lock.ts';
export { Cluster } from './cluster/library/cluster.ts';
export type { Nodes } from './cluster/library/cluster-actions.ts';
export type { ClusterOptions } from './cluster/library/cluster-options.ts';
export { startCluster } from './cluster/library/start-cluster.ts';
export type { TextEncoding } from './cluster/library/text-encoding.ts';
export type { Matrix } from './cluster/router/matrix.ts';
export type { RestartPolicy, RestartType } from './cluster/supervisor/restart-policy.ts';
export type { ErrorCode } from './contract/calls/client-fault.ts';
export type { Finding, FindingCall, FindingKind } from './contract/calls/finding.ts';
export type { RecordedCall, RecordedConnection, RecordedEvent } from './contract/calls/recorded-call.ts';
export type { RecordedReply } from './contract/calls/recorded-reply.ts';
export type { LinkFaults } from './contract/link-faults.ts';
export type { EventCode, EventDetail, Notice } from './contract/status/event-detail.ts';
export type {
  ClusterEvent,
  ClusterEventKind,
  ClusterStatus,
  FollowerProgress,
  LinkCounters,
  LinkStatus,
  NodeState,
  NodeStatus,
  RaftStatus,
} from './contract/status/status.ts';
export { MESSAGE_KINDS, type MessageKind } from './store/node/wire/frame.ts';

/**
 * Runs a chaos script on a new cluster, and returns what `raftkv run --json` prints. A failed expectation is a verdict, and no error.
 *
 * @example
 * const { verdict } = await runScript('kill leader\nexpect leader within 5s', { simulated: true, seed: 7 });
 *
 * @throws an error with the line of each mistake in the script, or with the name of a wrong option
 */
export async function runScript(text: string, options: ScriptOptions = {}): Promise<ScriptJson> {
  const { runText } = await import('./cli/run/run-text.ts');
  return runText(text, options);
}

// Loaded only when needed, because it includes the nodes' code for executing commands.
provideFinder(async () => (await import('../tools/try/verdict/findings/find.ts')).findingsIn);
