/**
 * Types for the environment of a node. The environment is either the node's own thread or a thread that it shares with
 * other nodes.
 *
 * @module
 */

import type { ProcessorLoad } from '../../base/system/processor-load.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import type { NodeDriver } from '../../store/node/driver.ts';
import type { DriverOptions } from '../../store/node/driver-options.ts';
import type { TraceEvent } from '../../store/node/trace/trace.ts';
import type { Disk } from '../../store/storage/disk/disk.ts';
import type { SharedMemoryDisk } from '../../store/storage/disk/shared-memory-disk.ts';
import type { NodeStorage } from '../../store/storage/node-storage.ts';
import type { ClusterTime } from '../common/time/cluster-time.ts';
import type { ClusterHandle } from '../control/handle.ts';
import type { NodeApi, NodeSignal, NodeSpec } from '../control/node-protocol.ts';
import type { NodeFlags } from '../router/node-flags.ts';
import type { OpenNodeSockets } from '../router/node-sockets.ts';
import type { LifecycleSignal } from '../supervisor/node-worker.ts';
import type { Computer } from './computer.ts';
import type { NodeLinks } from './node-links.ts';
import type { NodeLoop } from './node-loop.ts';

/** What the simulator gives a node beside time and links, and how its checks look inside the node. */
export interface NodeRig {
  /** Replaces the files of the spec. */
  readonly disk: Disk;
  readonly segmentBytes: number;
  /** The random part of the epoch, from 0 to 1. Only a disk that can be reverted needs it. */
  readonly chance?: number;
  /** Whether the node behaves as with `--threads one`. */
  readonly isShared: boolean;
  /** Replaces the decision of `RoundSharing`, so that writes also wait during faults. */
  readonly sharesRounds: (nowMs: number) => boolean;
  /** Gives the node direct links to the nodes of other hosts. */
  readonly openSockets?: OpenNodeSockets | undefined;
  /** Changes settings that no config has. Small limits make rare paths frequent. */
  readonly tune: (options: DriverOptions) => DriverOptions;
  readonly recovered: (storage: NodeStorage, machine: StateMachine) => void;
  readonly started: (driver: NodeDriver, loop: NodeLoop) => void;
  readonly trace: ((event: TraceEvent) => void) | null;
  readonly verifiesEntry: (index: number) => boolean;
  readonly turned: (hasMore: boolean) => void;
}

export interface NodePlace {
  readonly spec: NodeSpec;
  readonly flags: NodeFlags;
  readonly links: NodeLinks;
  readonly time: ClusterTime;
  /** True if other nodes run in the same thread, so the node must not block it. */
  readonly isShared: boolean;
  /** Present only if the node has its own thread. */
  readonly load?: Pick<ProcessorLoad, 'wasLimit'>;
  /** Memory for the `Progress` of the state machine. Default: that of `flags`. */
  readonly progress?: Float64Array;
  /** Gives the node's new disk the memory that an earlier node has left here. */
  readonly reuseMemory?: (disk: SharedMemoryDisk) => void;
  /** Present only in the simulator. */
  readonly rig?: NodeRig | undefined;
  /** Absent in the simulator. */
  readonly computer?: Computer | undefined;
  /** Access to the whole cluster, for operator commands. */
  readonly cluster: Pick<ClusterHandle, 'execute' | 'status'>;
  /** Sends a signal to the runtime. */
  emit(signal: NodeSignal | LifecycleSignal): void;
  /** Makes the node's methods available to the runtime. */
  serve(api: NodeApi): void;
  /** Ends only this node because of an error, and reports the error to the runtime. */
  fail(error: unknown): void;
}
