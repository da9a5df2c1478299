/**
 * A blocking command of a client, and what its node may answer besides the command's own replies.
 *
 * @module
 */
import type { Command, Waiting } from '../../kv/execution/command.ts';
import { WRONG_TYPE } from '../../kv/replies/error-replies.ts';
import { type ErrorReply, error, isErrorReply, type Reply } from '../../kv/replies/reply.ts';
import type { WaitingStore } from './waiting-store.ts';

export interface BlockedRequest {
  readonly command: Command;
  readonly waiting: Waiting;
  /** Arguments without the command name. */
  readonly args: readonly string[];
  /** 0 means no timeout. */
  readonly timeoutMs: number;
}

/** Handle of a waiting client. */
export interface Place {
  /** Whether the client misses no element from now on. Also true if the node has failed to reach that state at its first attempt. */
  readonly isSettled: () => boolean;
  /** Removes the client. It takes no more elements. */
  leave(): void;
  /** Executes CLIENT UNBLOCK. Returns false if the client no longer waits. */
  unblock(withError: boolean): boolean;
}

export type Answer = (reply: Reply) => void;

/** Given instead of a reply to a client that has taken nothing when its node drains. The node closes its connection. */
export const DISMISSED = error('CLUSTERDOWN the node stops');
/** Given instead of a reply to a client that has taken nothing, and must begin to wait anew. Clients never see it. */
export const WAIT_AGAIN = error('TRYAGAIN the wait has lost its place');
export const UNBLOCKED = error('UNBLOCKED client unblocked via CLIENT UNBLOCK');
export const MAY_HAVE_TAKEN = error('TIMEOUT outcome unknown: the command may have taken an element');
export const ENDED = error('CLUSTERDOWN the node has stopped');
export const ENDED_EXPOSED = error('TIMEOUT outcome unknown: the node has stopped while it was retried');

const SHORTEST_GRACE_MS = 1000;
const RETRY_MS = 100;
const LONGEST_RETRY_MS = 2000;

/** Time for which a client is kept after its timeout while its outcome is open. It outlasts an election. */
export const graceMs = (store: WaitingStore): number => Math.max(SHORTEST_GRACE_MS, store.requestTimeoutMs);

/** Pause before the next attempt, after this number of failed attempts. */
export const retryDelayMs = (failures: number): number =>
  Math.min(RETRY_MS * 2 ** (failures - 1), LONGEST_RETRY_MS);

export const isWrongType = (reply: Reply): boolean => isErrorReply(reply) && reply.text === WRONG_TYPE.text;

/** Returns the number of elements that this replica has for a client. Null if the key is missing; an error if the command would fail. */
export function supplyFor(
  store: WaitingStore,
  { waiting, args }: BlockedRequest,
  key: string,
): number | null | ErrorReply {
  if (waiting.look !== undefined) {
    const found = store.look(waiting.look(args, key));
    return typeof found === 'number' || isErrorReply(found) ? found : null;
  }
  const supply = store.supply(key);
  if (supply === null) return null;
  return supply.type === waiting.type ? supply.count : WRONG_TYPE;
}

/** Names a command and its keys, without its values. */
export const popText = ({ command, waiting, args }: Omit<BlockedRequest, 'timeoutMs'>): string =>
  [command.name.toUpperCase(), ...waiting.keys(args)].join(' ');
