/**
 * Interface of the runtime to one running node. The node has its own thread, or shares the runtime's thread with other
 * nodes.
 *
 * @module
 */

import type { RpcClient } from '../common/rpc/rpc.ts';
import type { NodeApi, NodeClusterApi, NodeSignal, NodeSpec } from '../control/node-protocol.ts';
import type { Mailbox } from '../router/mailbox.ts';
import type { NodeIdentity, NodeWorkerHooks } from './node-worker.ts';
import type { Sleeper } from './sleep-watch.ts';
import type { SupervisedProcess } from './supervisor.ts';

export interface RunningNode extends SupervisedProcess {
  /** Accepts frames for the node. */
  readonly mailbox: Pick<Mailbox, 'depth' | 'post'>;
  readonly rpc: Pick<RpcClient<NodeApi>, 'call'>;
  /** Handle that a `SleepWatch` uses to wake the node from long sleeps. */
  readonly sleeper: Sleeper;
  readonly isPaused: boolean;
  /** Sets whether a client currently watches the status at an interval. A watched node reports more often. */
  setWatched(isWatched: boolean): void;
  /** Connects the two nodes, so that each can post directly to the other's mailbox while both run. */
  connect(other: RunningNode): void;
}

export interface NodeLaunch {
  readonly identity: NodeIdentity;
  readonly name: string;
  readonly spec: NodeSpec;
  /** Memory of the process's `ForwardingTable`. */
  readonly forwarding: SharedArrayBuffer;
  /** Methods of the runtime that the node may call. */
  readonly cluster: NodeClusterApi;
  readonly callTimeoutMs: number;
}

/** Starts a node. A runtime starts all its nodes with the same function. */
export type LaunchNode = (launch: NodeLaunch, hooks: NodeWorkerHooks<NodeSignal>) => RunningNode;
