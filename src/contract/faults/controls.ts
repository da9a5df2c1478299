/**
 * How a test injects faults into a cluster and reads its status, in this thread or over the network.
 *
 * @module
 */

import type { connect } from '../../base/client/index.ts';
import type { ClusterStatus } from '../status/status.ts';

/** Credentials, TLS settings and database of the clients: a subset of the options of `connect`. Plain data, so it can be sent to threads. */
export type Access = Pick<Parameters<typeof connect>[0], 'username' | 'password' | 'tls' | 'database'>;

export interface ControlAnswer {
  readonly ok: boolean;
  readonly text: string;
  /** Line that repeats a fault on the same nodes, if the cluster has chosen them. */
  readonly resolvedLine?: string;
}

export interface ClusterControls {
  /** Runs a line of the command language. Never rejects. */
  execute(line: string): Promise<ControlAnswer>;
  /** Returns the status of the cluster, or null while no node replies. */
  status(): Promise<ClusterStatus | null>;
}

/** The faults that a command changes. */
export type FaultChange =
  | { readonly of: 'nothing' | 'links' | 'speed' }
  | {
      readonly of: 'device';
      readonly fault: 'disk' | 'clock';
      readonly nodes: readonly number[];
      readonly isSet: boolean;
      /** Whether the fault makes the node stop. */
      readonly isFatal: boolean;
    }
  | {
      readonly of: 'nodes';
      readonly fault: 'kill' | 'pause';
      /** False if the command removes the fault. */
      readonly isSet: boolean;
      /** Null if the cluster chooses the nodes. */
      readonly nodes: readonly number[] | null;
    };

export interface TestControls extends ClusterControls {
  /** Says what a line would change, so that a test can tell its own faults from those of the user. */
  changeOf(line: string): FaultChange;
}
