/**
 * Errors that a limit of this store causes, as opposed to those that Redis would reply too. From level 6 on, such an error stops its transaction or
 * script, the store undoes the writes, and no session keeps the error as a result.
 *
 * The mark belongs to the object, not to the text, so a script cannot make such an error up.
 *
 * @module
 */
import { type ErrorReply, error, type Reply } from './reply.ts';

type Limit = 'time' | 'size';

const limits = new WeakMap<object, Limit>();

export function limitError(text: string, limit: Limit = 'size'): ErrorReply {
  const reply = error(text);
  limits.set(reply, limit);
  return reply;
}

/** Returns the kind of limit that has caused the reply, or undefined for any other reply. */
export const limitOf = (reply: Reply): Limit | undefined =>
  typeof reply === 'object' && reply !== null && 'kind' in reply && reply.kind === 'error'
    ? limits.get(reply)
    : undefined;

export const isLimitError = (reply: Reply): reply is ErrorReply => limitOf(reply) !== undefined;
