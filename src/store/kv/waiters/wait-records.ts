/**
 * The records with which a node tells the state machine about its blocked clients, and their replies.
 *
 * ```
 * log.wait     floor released id mayTake timeoutMs opcode args…   executes the command, or lets the client wait
 * log.claim    floor released id                                  confirms that the client is there, and returns its result
 * log.accept   floor released id                                  like log.claim, but only for an element that this batch has pushed
 * log.timeout  floor released id                                  removes the client unless it has a result
 * log.leave    floor released id                                  removes the client, and returns its elements to their key
 * log.release  floor released
 * log.return   epoch ids                                          like log.leave for these waits of an earlier start; from level 9 on
 * ```
 *
 * A node numbers its waits from 1. No wait with an id up to `floor` may begin any more. `released` lists the ids whose results have reached their
 * clients, separated by spaces. Each record may be executed twice, because a node retries it after an unknown outcome.
 *
 * @module
 */
import { isArrayReply, type Reply } from '../replies/reply.ts';

/**
 * - `waiting`: the client waits.
 * - `reserved`: the command has run, but the result returns to its key unless the node claims it.
 * - `postponed`: like `reserved`, but the node cannot claim the result until the state wakes the wait.
 * - `taken`: the result belongs to the client.
 * - `gone`: the state has no such wait, and holds no element for it.
 */
export type WaitStatus =
  | { readonly kind: 'waiting' | 'reserved' | 'postponed' | 'gone' }
  | { readonly kind: 'taken'; readonly reply: Reply };

export const statusReply = (status: WaitStatus): Reply =>
  status.kind === 'taken' ? [status.kind, status.reply] : status.kind;

export function statusOf(reply: Reply): WaitStatus {
  if (isArrayReply(reply)) return { kind: 'taken', reply: reply[1] ?? null };
  return { kind: reply === 'waiting' || reply === 'reserved' || reply === 'postponed' ? reply : 'gone' };
}

/** Tells a node about its own waits while its replica applies the log. The listener must not use the replica before the call has returned. */
export interface WaitListener {
  /** The wait has a reserved result, or is gone. */
  woken(id: number): void;
  /** Any wait may have changed, for example because a snapshot has replaced the state. */
  allWoken(): void;
}
