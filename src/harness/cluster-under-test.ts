/**
 * The interface between the harness and the store that it tests: addresses for the clients and, if the store supports them, faults and a status.
 *
 * @module
 */
import type { ClientConnection, NodeAddress } from '../base/client/index.ts';
import type { Access, TestControls } from '../contract/faults/controls.ts';
import type { Draw } from './workloads/workload.ts';

/** Opens a connection in this thread. Resolves with null if the node accepts none. */
export type ConnectInThread = (
  node: NodeAddress,
  timeoutMs: number,
) => ClientConnection | Promise<ClientConnection | null>;

export interface ClusterUnderTest {
  /** Name of the store, for reports. */
  readonly label: string;
  readonly nodes: readonly NodeAddress[];
  /** Commands and status of the cluster. Null for a third-party store: the harness can only send load to it. */
  readonly controls: TestControls | null;
  readonly swap: Draw['swap'];
  readonly access: Access;
  /** Present if the nodes are simulated. The clients then run in the thread of the test. */
  readonly connect?: ConnectInThread;
  /** Called before the test lifts the user's faults, so that the cluster can restore them if the test dies. */
  readonly announceLift?: () => Promise<void>;
  /** Called when the user's faults are back, so that the cluster changes no fault if the test dies or stalls in its check. */
  readonly endLease?: () => Promise<void>;
  /** Called if the deadline has cut the clean-up short, so that the cluster removes the test's faults. */
  readonly abandonLease?: () => void;
}
