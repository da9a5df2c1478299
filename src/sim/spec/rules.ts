/**
 * The specification, part 2: the rules. A node may take any step at any time, unless a rule forbids it.
 *
 * `npm run search -- specification` shows that these rules prevent all harm within its bounds, and `../judge/` holds the store to them. Loosen a
 * rule only if that search stays safe.
 *
 * @module
 */
import { difference, isQuorum, type Log, type Members } from './log.ts';
import { type Leader, nodeIn, type Step, type StepKind, type World } from './protocol.ts';

/** A rule has a condition for each kind of step that it restricts. */
type Rule = { readonly says: string } & {
  readonly [Kind in StepKind]?: (world: World, step: Step<Kind>) => boolean;
};

export const RULES = {
  // ── elections ──
  'term-rises': {
    says: 'The stored term never falls, and is at least that of the last entry.',
    vote: (world, { node, term }) => term >= nodeIn(world, node).term,
    store: (world, { node, term, log }) => term >= nodeIn(world, node).term && term >= log.term,
  },
  'one-vote': {
    says: 'A node votes once in a term.',
    vote: ({ elections }, { node, term }) => elections[term]?.votes[node] === undefined,
  },
  'up-to-date': {
    says: 'A node votes only for a candidate that has claimed a log as up to date as its own.',
    vote: (world, { node, term, candidate }) =>
      candidate === node ||
      world.elections[term]?.requests[candidate]?.isAsUpToDateAs(nodeIn(world, node).log) === true,
  },
  'durable-request': {
    says: 'A vote request leaves only when the term, the own vote and the claimed log are durable.',
    request: ({ elections }, { node, term, log }) => elections[term]?.requests[node] === log,
  },
  'durable-vote': {
    says: 'A vote leaves only when it is durable.',
    grant: ({ elections }, { node, term, candidate }) => elections[term]?.votes[node] === candidate,
  },
  'one-campaign': {
    says: 'A candidate wins only once, in its stored term, and with the log that it has claimed.',
    lead: (world, { node, term, log }) =>
      world.leaders[term]?.node !== node &&
      nodeIn(world, node).term === term &&
      world.elections[term]?.requests[node] === log,
  },
  'election-quorum': {
    says: 'A leader has the votes of a quorum.',
    lead: ({ elections }, { node, term, applied }) =>
      isQuorum(applied.members, voter => elections[term]?.votes[voter] === node),
  },
  'in-office': {
    says: 'Only the winner of a term acts as its leader, and only until it stores a later term.',
    append: isInOffice,
    commit: isInOffice,
    transfer: isInOffice,
    confirm: isInOffice,
  },

  // ── replication ──
  'append-only': {
    says: 'A leader only appends to its log, and only entries of its term.',
    append: ({ leaders }, { term, log }) =>
      log.term === term && log.upTo(log.index - 1) === leaders[term]?.log,
  },
  'follow-leader': {
    says: 'A node adds only entries that a leader of at least its term has, and drops only entries that such a leader lacks.',
    store: (world, { node, log }) => {
      const disk = nodeIn(world, node);
      const kept = disk.log.commonPrefix(log);
      const firstDropped = disk.log.upTo(kept.index + 1);
      return (
        (kept === log || someLeaderFrom(world, disk.term, leader => leader.log.startsWith(log))) &&
        (kept === disk.log ||
          someLeaderFrom(world, disk.term, leader => !leader.log.startsWith(firstDropped)))
      );
    },
  },
  'durable-ack': {
    says: "An acknowledgement leaves only when the leader's term and entries are durable.",
    acknowledge: ({ leaders }, { node, term, index }) => index <= (leaders[term]?.acks[node] ?? 0),
  },
  'commit-quorum': {
    says: 'A leader commits only what a quorum has acknowledged in its term. Its own disk counts like any other.',
    commit: ({ leaders }, { term, index, applied }) =>
      isQuorum(applied.members, voter => (leaders[term]?.acks[voter] ?? 0) >= index),
  },
  'commit-own-term': {
    says: 'A leader counts acknowledgements only for an entry of its own term.',
    commit: ({ leaders }, { term, index }) => leaders[term]?.log.upTo(index).term === term,
  },
  'learn-committed': {
    says: 'A node takes for committed only what a leader of at most its own term has committed.',
    learn: ({ committed, leaders, first }, { term, prefix }) =>
      committed.startsWith(prefix) &&
      (first.startsWith(prefix) ||
        leaders.findLast(each => each && each.term <= term && each.commit.index >= prefix.index) !==
          undefined),
  },

  // ── members ──
  'committed-members': {
    says: 'A change of the members takes effect only after its commit.',
    lead: ({ committed }, { applied }) => committed.startsWith(applied),
    commit: ({ committed }, { applied }) => committed.startsWith(applied),
    confirm: ({ committed }, { applied }) => committed.startsWith(applied),
  },
  'one-change-behind': {
    says: 'The members that a node counts are at most one change behind its log.',
    learn: (_, { log, prefix }) => isOneChangeBehind(prefix, log),
    lead: (_, { log, applied }) => isOneChangeBehind(applied, log),
    commit: ({ leaders }, { term, applied }) => isOneChangeBehind(applied, leaders[term]?.log),
    // A lease outlasts the members that have given it. Only committed changes can help another candidate.
    confirm: ({ leaders }, { term, applied }) => isOneChangeBehind(applied, leaders[term]?.commit),
  },
  'one-open-change': {
    says: 'A leader appends a change of the members only when the previous one is committed.',
    append: ({ committed }, { log }) => committed.startsWith(log.previousChange),
  },
  'quorums-overlap': {
    says: 'A change adds or removes at most one voter, enters joint consensus, or leaves it.',
    append: (_, { log }) => log.lastChange !== log || mayFollow(log.previousChange.members, log.members),
  },

  // ── reads ──
  'hear-current': {
    says: 'A node accepts no message of a leader whose term is below its stored term.',
    hear: (world, { node, term }) => term >= nodeIn(world, node).term,
  },
  'read-own-term': {
    says: 'A leader confirms a read only after a commit in its term, and at an index of its term.',
    confirm: ({ leaders }, { term, index }) =>
      leaders[term]?.commit.term === term && index > leaders[term].inherited,
  },
  'read-index': {
    says: 'The index of a read includes all that the leader had committed when the read began.',
    confirm: (_, { term, index, read }) => read.committed.term !== term || index >= read.committed.index,
  },
  'read-quorum': {
    says: 'Without a lease, a quorum has heard the leader after the read began.',
    confirm: ({ leaders }, { node, term, by, read, applied }) =>
      by === 'lease' ||
      isQuorum(applied.members, voter => voter === node || (leaders[term]?.heard[voter] ?? 0) >= read.number),
  },

  // ── leases ──
  'lease-quorum': {
    says: 'A lease ends before the promises of its quorum do.',
    confirm: (world, { node, term, by, applied }) =>
      by === 'quorum' ||
      isQuorum(applied.members, voter => voter === node || nodeIn(world, voter).promise === term),
  },
  'lease-transfer': {
    says: 'A leader that has told another node to campaign has no lease for the rest of its term.',
    confirm: ({ leaders }, { term, by }) => by === 'quorum' || leaders[term]?.hasTransferred === false,
  },
  'keep-promise': {
    says: 'During its promise, a node neither votes nor campaigns in a later term, unless the leadership was transferred.',
    vote: (world, { node, term }) => {
      const { promise } = nodeIn(world, node);
      return (
        promise === 0 || term <= promise || someLeaderFrom(world, promise, leader => leader.hasTransferred)
      );
    },
  },
} satisfies Record<string, Rule>;

export type RuleName = keyof typeof RULES;

export const RULE_NAMES = Object.keys(RULES) as readonly RuleName[];

function isInOffice(world: World, { node, term }: Step): boolean {
  return world.leaders[term]?.node === node && nodeIn(world, node).term === term;
}

function someLeaderFrom({ leaders }: World, term: number, holds: (leader: Leader) => boolean): boolean {
  return leaders.slice(term).some(leader => leader !== undefined && holds(leader));
}

function isOneChangeBehind(applied: Log, log: Log | undefined): boolean {
  return log !== undefined && log.changes - applied.changes <= 1;
}

function mayFollow(before: Members, after: Members): boolean {
  if (before.outgoing.length > 0)
    return after.outgoing.length === 0 && difference(before.voters, after.voters) === 0;
  if (after.outgoing.length > 0) return difference(before.voters, after.outgoing) === 0;
  return difference(before.voters, after.voters) <= 1;
}

type Condition = (world: World, step: Step) => boolean;

/** Returns a function that finds the first of these rules that forbids a step. */
export function checkerOf(names: readonly RuleName[]): (world: World, step: Step) => RuleName | null {
  const byKind = new Map<string, { name: RuleName; allows: Condition }[]>();
  for (const name of names) {
    const { says: _, ...conditions } = RULES[name];
    for (const [kind, allows] of Object.entries(conditions))
      byKind.getOrInsert(kind, []).push({ name, allows: allows as Condition });
  }
  return (world, step) => byKind.get(step.kind)?.find(({ allows }) => !allows(world, step))?.name ?? null;
}
