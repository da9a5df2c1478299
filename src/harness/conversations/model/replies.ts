/**
 * Replies as the model expects them, and their comparison with those of a store.
 *
 * @module
 */

/** A reply in the form of RESP2. Simple strings and decimals are strings. */
export type Reply = string | number | null | { readonly error: string } | readonly Reply[];

export type Expected =
  | Reply
  | { readonly from: number; readonly to: number }
  /** Groups of `width` items, in any order. */
  | { readonly unordered: readonly string[]; readonly width: number }
  /** RESP3 nests the members and their scores. */
  | { readonly scored: readonly string[] }
  | readonly Expected[];

/** The model cannot tell what a correct store does from here on. The conversation ends without an accusation. */
export class Unsure extends Error {}

/** The store has sent an error that the data do not explain. `message` is that error. */
export class UnexpectedError extends Unsure {
  readonly command: string | undefined;

  constructor({ error }: { readonly error: string }, command?: string) {
    super(error);
    this.command = command;
  }
}

/** Errors that depend only on the data. Any other error may be a refusal, a limit, or a command that the store lacks. */
const ABOUT_DATA = /WRONGTYPE|not an integer|no such key|index out of range/;

export const isList = (reply: Expected | undefined): reply is readonly Reply[] => Array.isArray(reply);

export const isError = (reply: Expected | undefined): reply is { readonly error: string } =>
  typeof reply === 'object' && reply !== null && 'error' in reply;

/** @throws UnexpectedError if the store has not executed the command of this name */
export function matches(expected: Expected, actual: Reply | undefined, name?: string): boolean {
  if (isError(actual)) {
    if (ABOUT_DATA.test(actual.error)) return isError(expected);
    if (isError(expected) && actual.error.startsWith(expected.error)) return true;
    throw new UnexpectedError(actual, name);
  }
  if (typeof expected !== 'object' || expected === null) return expected === actual;
  if ('from' in expected)
    return typeof actual === 'number' && actual >= expected.from && actual <= expected.to;
  if (!isList(actual) || 'error' in expected) return false;
  if ('scored' in expected) return matches(expected.scored, actual.flat());
  if ('unordered' in expected)
    return matches(groupsOf(expected.unordered, expected.width), groupsOf(actual, expected.width));
  return expected.length === actual.length && expected.every((item, at) => matches(item, actual[at], name));
}

const groupsOf = (items: readonly Reply[], width: number): readonly string[] =>
  items.flatMap((_, at) => (at % width === 0 ? [JSON.stringify(items.slice(at, at + width))] : [])).sort();

export function replyText(reply: Expected | undefined): string {
  if (reply === undefined) return 'no reply';
  if (reply === null) return 'nil';
  if (typeof reply !== 'object') return JSON.stringify(reply);
  if ('error' in reply) return `error ${JSON.stringify(reply.error)}`;
  if ('from' in reply)
    return reply.to === Infinity ? `${reply.from} or more` : `${reply.from} to ${reply.to}`;
  if ('unordered' in reply) return `${replyText(reply.unordered)} in any order`;
  return 'scored' in reply ? replyText(reply.scored) : `[${reply.map(replyText).join(', ')}]`;
}
