/**
 * Client access to a cluster of own nodes: requests and their replies. Workloads use this interface.
 *
 * @module
 */

import type { RpcBody } from './message.ts';
import type { ProtocolError } from './protocol-errors.ts';

/** Result of a request, as its client sees it. */
export type Answer =
  | { readonly kind: 'reply'; readonly body: RpcBody }
  | {
      readonly kind: 'error';
      readonly code: number;
      readonly text: string;
      /** The operation was not executed and never will be. */
      readonly isDefinite: boolean;
    }
  /** No reply arrived before the timeout. The operation may have been executed, or may still be. */
  | { readonly kind: 'nothing' };

/** Numbers of messages sent since the start, including lost ones. */
export interface MessageCounts {
  readonly betweenServers: number;
  /** Requests from clients and the replies to them. */
  readonly withClients: number;
  /** Messages to and from `lin-kv`, `seq-kv`, `lww-kv` and `lin-tso`. */
  readonly withServices: number;
}

/** Earlier requests to the nodes by any client. The nodes' files may contain their results. */
export interface Past {
  /** First number whose keys and elements are new to the nodes. 0 if no requests were ever sent, including earlier runs with the same files. */
  readonly firstNew: number;
  /** Keys written by commands and by clients of the nodes' ports, as canonical JSON. */
  readonly keysOfOthers: readonly string[];
}

/** The `clients` of `startOwnNodes`. After the cluster has stopped, each method rejects with the `code` `node-ended`. */
export interface ClientPort {
  /** `n0`, `n1` … */
  readonly nodeIds: readonly string[];

  /**
   * Sends `body` with a new `msg_id` and waits for the reply. The promise does not reject if a node is down or silent; the result is then an
   * answer without a reply.
   *
   * @param clientId `c1`, `c2` …; one client may have several requests in flight
   */
  request(clientId: string, nodeId: string, body: RpcBody, timeoutMs: number): Promise<Answer>;

  /** Sends `body` to every node, and later to each restarted node right after its `init`. */
  greet(body: RpcBody, timeoutMs: number): Promise<void>;

  /** Counts the messages since the start. */
  counts(): Promise<MessageCounts>;

  /** Tells which keys earlier requests may have written. */
  past(): Promise<Past>;

  /** Rules of consensus that nodes broke, according to their own reports. Empty if they report nothing. */
  brokenRules(): Promise<readonly string[]>;
}

/** Methods that another thread can call. */
export type ClientCalls = Omit<ClientPort, 'nodeIds'> & { mistakes(): Promise<readonly ProtocolError[]> };
