/**
 * The results of commands without a reply.
 *
 * @module
 */
import type { KvResult } from './action.ts';

/** The command was sent, so it may be in the log. */
export const unanswered = (text: string, startedAtMs: number): KvResult => ({
  ok: false,
  unknown: true,
  text,
  value: null,
  index: null,
  term: null,
  elapsedMs: performance.now() - startedAtMs,
});

export const unsent = (text: string): KvResult => ({ ...unanswered(text, 0), unknown: false, elapsedMs: 0 });
