/**
 * The error for a violated invariant.
 *
 * @module
 */

import { noteBug } from '../../base/text/bug-log.ts';
import { bugTextWithStack } from '../../base/text/bug-text.ts';
import type { Harm } from '../spec/protocol.ts';
import type { RuleName } from '../spec/rules.ts';

/** What the lab shows after it has turned a rule off. */
type Damage =
  | 'election-not-durable'
  | 'leader-append-only'
  | 'log-matching'
  | 'commit-not-durable'
  | 'committed-entry-truncated'
  | 'vote-changed'
  | 'term-went-back'
  | 'acknowledged-entry-lost';

export type ViolationKind =
  | RuleName
  | Harm
  | Damage
  | 'commit-went-back'
  /** A node has refused a write that is executed, or acknowledged one that is not. */
  | 'wrong-outcome'
  | 'applied-twice'
  | 'applied-out-of-order'
  | 'state-differs'
  | 'not-linearizable'
  | 'token-twice'
  /** `taken-twice`: two waiting clients received the same element. `item-lost`: no client received it. */
  | 'taken-twice'
  | 'item-lost'
  /** A blocked client got an element of a later key, or a subscriber got a message twice or out of order. */
  | 'wrong-order'
  /** A subscriber has missed a message, and is still connected. */
  | 'message-missed'
  /** The harness has found another guarantee broken. The message names it. */
  | 'guarantee-broken'
  | 'signal-missed'
  | 'log-time'
  | 'lock-too-short'
  /** A subscriber or `XREAD $` got something from before it asked. */
  | 'old-news'
  | 'slow-start'
  /** A follower behind a slow link has needed too much time or too many bytes, or has caused an election. */
  | 'slow-catch-up'
  /** A leader removed a voter although no majority of the remaining voters was running. */
  | 'majority-removed'
  | 'no-progress'
  | 'not-converged'
  | 'crashed'
  /** The simulation itself did not end. */
  | 'endless'
  | 'alarm';

/** Index and term identify a log entry on all nodes. */
export interface EntryId {
  readonly index: number;
  readonly term: number;
}

export class Violation extends Error {
  override readonly name = 'Violation';
  readonly kind: ViolationKind;
  readonly atMs: number;
  /** The log entries that the violation is about, if it names any. */
  readonly entries: readonly EntryId[];
  constructor(kind: ViolationKind, atMs: number, message: string, entries: readonly EntryId[] = []) {
    super(message);
    this.kind = kind;
    this.atMs = atMs;
    this.entries = entries;
  }

  /** For reports and other threads. */
  get data(): Pick<Violation, 'kind' | 'atMs' | 'message'> {
    return { kind: this.kind, atMs: this.atMs, message: this.message };
  }
}

/** Any other error counts as a crash. */
export function asViolation(error: unknown, atMs: number): Violation {
  if (error instanceof Violation) return error;
  return new Violation('crashed', atMs, crashText(error));
}

/** Returns the error with its stack trace. Under a mutant, a crash is no bug. */
export function crashText(error: unknown): string {
  const bug = noteBug(error, 'uncaught');
  if (bug !== null) return bugTextWithStack(bug);
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}
