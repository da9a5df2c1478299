/**
 * The bounds of the searches. Several small configurations reach more than one large one, because each spends its states on one topic.
 *
 * @module
 */
import type { RuleName } from '../../../src/sim/spec/rules.ts';
import type { Bounds } from './moves.ts';

const THREE = { nodes: 3, voters: 3, terms: 2 };
const PAIR = { nodes: 2, voters: 1, terms: 2, changes: 2 };

/** `.ci/run` searches these. */
export const SMALL = {
  votes: { ...THREE, slowElections: true, tornWrites: true },
  logs: { ...THREE, writes: 1, tornWrites: true },
  terms: { ...THREE, terms: 4 },
  members: { ...THREE, voters: 1, changes: 2 },
  reads: { ...THREE, writes: 1, read: 'quorum' },
  leases: { ...THREE, read: 'lease' },
} satisfies Record<string, Bounds>;

export const LARGE: readonly Bounds[] = [
  { ...THREE, writes: 1, slowElections: true, tornWrites: true },
  { ...THREE, terms: 4, writes: 1, tornWrites: true },
  { nodes: 5, voters: 5, terms: 3 },
  { ...THREE, changes: 1, slowElections: true },
  { ...THREE, changes: 2, joint: true, tornWrites: true },
  { ...THREE, terms: 3, changes: 2 },
  { ...THREE, nodes: 4, changes: 1, joint: true },
  { ...PAIR, terms: 3, changes: 3 },
  { ...THREE, terms: 3, read: 'quorum' },
  { nodes: 2, voters: 2, terms: 3, read: 'lease' },
  { ...THREE, changes: 1, read: 'lease' },
  { ...PAIR, joint: true, read: 'quorum' },
  { ...PAIR, read: 'lease' },
];

/** The bounds within which the loss of each rule does harm. */
export const NEEDED_WITHIN: Readonly<Record<RuleName, Bounds>> = {
  'term-rises': SMALL.logs,
  'one-vote': SMALL.votes,
  'up-to-date': SMALL.logs,
  'durable-request': { ...THREE, slowElections: true },
  'durable-vote': SMALL.votes,
  'one-campaign': SMALL.votes,
  'election-quorum': SMALL.votes,
  'in-office': SMALL.reads,
  'append-only': SMALL.logs,
  'follow-leader': SMALL.logs,
  'durable-ack': SMALL.logs,
  'commit-quorum': SMALL.logs,
  'commit-own-term': SMALL.terms,
  'learn-committed': SMALL.logs,
  'committed-members': PAIR,
  'one-change-behind': { ...PAIR, writes: 1 },
  'one-open-change': PAIR,
  'quorums-overlap': PAIR,
  'hear-current': SMALL.reads,
  'read-own-term': SMALL.reads,
  'read-index': SMALL.reads,
  'read-quorum': SMALL.reads,
  'lease-quorum': SMALL.leases,
  'lease-transfer': SMALL.leases,
  'keep-promise': SMALL.leases,
};
