/**
 * The guarantees that a client can observe, and the verdict on each. docs/reference/guarantee-details.md states them.
 *
 * @module
 */
import type { Violation } from '../check.ts';

interface Guarantee {
  /** The situations that could expose a bug, in the plural. */
  readonly evidence: string;
  /** The workload that creates these situations on purpose. Absent if every workload does. */
  readonly workload?: string;
  /** What the test must also see once, because a store that refuses its work would pass those situations. */
  readonly success?: string;
}

const TABLE = {
  linearizability: { evidence: 'reads after a write' },
  durability: { evidence: 'writes before a final read' },
  'no-stale-reads': { evidence: 'reads after a write' },
  'at-most-once': { evidence: 'appends that were read back', workload: 'shared-connection' },
  refusals: { evidence: 'refused writes before a read', success: 'write was acknowledged' },
  isolation: {
    evidence: 'transactions that met another call',
    workload: 'transactions',
    success: 'watched transaction committed',
  },
  atomicity: {
    evidence: 'transactions that a limit stopped',
    workload: 'transactions',
    success: 'transaction committed',
  },
  'connection-order': { evidence: 'calls behind a call in flight', workload: 'shared-connection' },
  'exactly-once': { evidence: 'answered retries', workload: 'exactly-once' },
  expiry: { evidence: 'keys seen before and after their end', workload: 'expiry' },
  locks: { evidence: 'attempts to take a held lock', workload: 'locks', success: 'client got a lock' },
  'blocked-order': { evidence: 'choices between keys or clients', workload: 'blocked-clients' },
  'blocked-delivery': { evidence: 'pushes to a waiting client', workload: 'blocked-clients' },
  'blocked-return': { evidence: 'pushes after a waiting client has left', workload: 'blocked-clients' },
  'no-message-gap': { evidence: 'messages owed to a subscriber', workload: 'messages' },
  'message-order': { evidence: 'messages behind another one', workload: 'messages' },
  'no-message-twice': { evidence: 'delivered messages', workload: 'messages' },
  'subscribe-then-read': { evidence: 'empty reads after a subscription', workload: 'messages' },
  invalidation: { evidence: 'changes of a tracked key', workload: 'client-cache' },
} satisfies Readonly<Record<string, Guarantee>>;

export type GuaranteeName = keyof typeof TABLE;

export const GUARANTEES: Readonly<Record<GuaranteeName, Guarantee>> = TABLE;
export const GUARANTEE_NAMES = Object.keys(TABLE) as readonly GuaranteeName[];

/** The reason for `not-tested` if the user has left the guarantee's workload out. */
export const needsWorkload = (workload: string): string => `needs --workload ${workload}`;

export type GuaranteeVerdict = { readonly guarantee: GuaranteeName } & (
  | { readonly status: 'held'; readonly evidence: number }
  /** `proofs` has the earliest of the violations, and the shortest. */
  | { readonly status: 'broken'; readonly violations: number; readonly proofs: readonly Violation[] }
  | { readonly status: 'not-tested'; readonly reason: string }
);
