/**
 * Options for the thread of the proxy in front of an existing server, in addition to those of every cluster.
 *
 * @module
 */
import type { MessagePort } from 'node:worker_threads';
import type { RuntimeSpec, RuntimeWorkerData } from '../../../src/cluster/runtime/runtime-protocol.ts';
import type { TargetServer } from './open-server.ts';
import type { SpawnOptions } from './private-server.ts';
import type { SourceData } from './source/source-data.ts';

/** A server that runs on its own, or one that the proxy starts. Each reset writes `source` to that one. */
export type ServerChoice =
  | { readonly target: TargetServer }
  | { readonly spawn: SpawnOptions; readonly database?: number; readonly source?: SourceData };

/** How the proxy protects the data of a server that has other users. */
export interface SharedData {
  /** One line that says what is there and what will happen. */
  readonly plan: string;
  /** The file with the copies. It exists only while there is something to restore. */
  readonly path: string;
  /** One line for a process that ends while the file exists. */
  readonly hint: string;
}

export interface TargetSpec extends RuntimeSpec {
  readonly server: ServerChoice;
  /** Line of the shell that restarts the server; null: the server cannot be restarted from here. */
  readonly restartCommand: string | null;
  /** Whether `reset` can take back what clients have written. */
  readonly takesBack: boolean;
  /** Port for the calls that only this kind of cluster has. */
  readonly storePort: MessagePort;
}

/** The calls that only this kind of cluster has. */
export interface StoreCalls {
  /** Removes what clients have written since the start. `flush` empties the whole server instead. */
  reset(flush: boolean): Promise<void>;
  sharedData(): SharedData | null;
  /** Resolves with the reason when the proxy refuses a command, because it could not be taken back. */
  refusal(): Promise<string>;
}

export interface TargetData extends RuntimeWorkerData {
  readonly spec: TargetSpec;
}
