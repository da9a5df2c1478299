/**
 * Options for the thread of own nodes, in addition to those of every cluster.
 *
 * @module
 */
import type { MessagePort } from 'node:worker_threads';
import type { RuntimeSpec } from '../../../src/cluster/runtime/runtime-protocol.ts';
import type { Program } from '../program/program.ts';
import type { Latency } from './latency.ts';

export interface OwnNodesSpec extends RuntimeSpec {
  readonly program: Program;
  /** If false, the cluster counts as started when the first node is ready. */
  readonly waitsForAll: boolean;
  /** Maximum time until a node must reply to `init`. */
  readonly startTimeoutMs: number;
  readonly latency: Latency | null;
  /** Directory for the log files of the nodes. Null: the data directory, if there is one. */
  readonly logDirectory: string | null;
  /** Port for requests from the main thread, which are calls of `ClientPort`. */
  readonly clientPort: MessagePort;
}
