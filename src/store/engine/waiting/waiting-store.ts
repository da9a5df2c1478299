/**
 * Interface that blocking commands need from a node: its replica, access to the log, and timers. All of them come from outside, so the same
 * code runs behind a gateway and in the simulator.
 *
 * @module
 */
import type { BatchBuilder } from '../../kv/batch/batch-builder.js';
import type { Reply } from '../../kv/replies/reply.js';
import type { Supply } from '../../kv/state-machine.js';
import type { CommandArguments } from '../engine.js';

/** `ended` means that the node has stopped and sends no more replies. */
export type SubmitResult =
  | { readonly kind: 'reply'; readonly reply: Reply }
  | { readonly kind: 'refused' | 'unknown' | 'ended' };

export interface WaitingStore {
  /** Returns the content at `key` in this replica, or null if there is none. */
  supply(key: string): Supply | null;
  /** Executes a read-only command on the current state of this replica. `words` begins with the command name. */
  look(words: readonly string[]): Reply;
  /** Appends one record to the log. `words` begins with the command name and is used to report slow commands. `done` is called once, later. */
  submit(
    encode: (builder: BatchBuilder) => void,
    words: CommandArguments,
    done: (result: SubmitResult) => void,
  ): void;
  /** Calls `done` with true when this replica has applied everything that any node acknowledged before the call, or with false if that fails. */
  catchUp(done: (isCaughtUp: boolean) => void): void;
  /** Level that the cluster has reached. */
  level(): number;
  /** Time for which the store tries to execute a request. */
  readonly requestTimeoutMs: number;
  /** Runs the action after the changes that are being applied at present. */
  soon(action: () => void): void;
  /** @returns a function that cancels the timer */
  later(delayMs: number, action: () => void): () => void;
}
