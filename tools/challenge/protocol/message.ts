/**
 * Messages of Maelstrom's node protocol, which tested programs read and write. Each line is one JSON object.
 *
 * https://github.com/jepsen-io/maelstrom/blob/v0.2.3/doc/protocol.md
 *
 * @module
 */

export type Json =
  null | boolean | number | string | readonly Json[] | { readonly [field: string]: Json | undefined };

export interface Message {
  readonly src: string;
  readonly dest: string;
  /** Any value between servers. A sender that expects a reply uses an `RpcBody`. */
  readonly body: Json;
}

/** A request or the reply to one. */
export interface RpcBody {
  readonly type: string;
  readonly msg_id?: number;
  readonly in_reply_to?: number;
  readonly [field: string]: Json | undefined;
}

export interface ErrorCode {
  readonly name: string;
  /** The operation was not executed and never will be. If false, it may have been executed, or may still be. */
  readonly isDefinite: boolean;
}

/** Published error codes. Programs may define their own codes from 1000 on. */
const ERROR_CODES: ReadonlyMap<number, ErrorCode> = new Map([
  [0, { name: 'timeout', isDefinite: false }],
  [1, { name: 'node-not-found', isDefinite: true }],
  [10, { name: 'not-supported', isDefinite: true }],
  [11, { name: 'temporarily-unavailable', isDefinite: true }],
  [12, { name: 'malformed-request', isDefinite: true }],
  [13, { name: 'crash', isDefinite: false }],
  [14, { name: 'abort', isDefinite: true }],
  [20, { name: 'key-does-not-exist', isDefinite: true }],
  [21, { name: 'key-already-exists', isDefinite: true }],
  [22, { name: 'precondition-failed', isDefinite: true }],
  [30, { name: 'txn-conflict', isDefinite: true }],
]);

/** Returns whether the operation was certainly not executed. An unpublished code guarantees nothing. */
export const isDefinite = (code: number): boolean => ERROR_CODES.get(code)?.isDefinite ?? false;

/** `n0`, `n1` … */
export const idOf = (node: number): string => `n${node}`;

/** A node that belongs to the test environment and is not under test, such as `lin-kv`. Other nodes send requests to its name. */
export interface Service {
  /** Name of the service in `dest`. */
  readonly id: string;
  /** Returns the reply, or null for none. The caller adds `in_reply_to`. */
  handle(request: Message & { readonly body: RpcBody }): RpcBody | null;
}
