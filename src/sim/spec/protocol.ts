/**
 * The specification, part 1: the state of a cluster, the steps that change it, and the harm that must never happen. `rules.ts` says when a
 * step is allowed.
 *
 * The state has only what is on a disk or has been sent. A crash loses neither, so it needs no step: the node merely does nothing for a
 * while. A message stays in the state for ever, so it may take effect late, twice or never.
 *
 * @module
 */
import type { Log } from './log.ts';

export interface Node {
  /** The term and the log on the disk. */
  term: number;
  log: Log;
  /** Term of the leader to which the node has promised to elect nobody else for a while, or 0. */
  promise: number;
}

/** The messages of one election. Both lists are by sender. */
export interface Election {
  /** The log that each candidate has claimed. */
  readonly requests: (Log | undefined)[];
  readonly votes: (number | undefined)[];
}

/** The messages from and to the leader of one term. */
export interface Leader {
  readonly node: number;
  readonly term: number;
  /** Length of the log at the election. */
  readonly inherited: number;
  /** The entries that the leader may have sent. Its own disk stores them later, like that of any follower. */
  log: Log;
  /** What this leader has committed by counting acknowledgements. */
  commit: Log;
  /** By node: the highest acknowledged index. */
  readonly acks: number[];
  /** By node: the number of reads that had begun when it last heard this leader. */
  readonly heard: number[];
  /** Whether it has told another node to campaign at once. */
  hasTransferred: boolean;
}

export interface Read {
  /** Reads are numbered from 1, in the order in which they begin. */
  readonly number: number;
  /** What was committed when the read began. */
  readonly committed: Log;
}

export interface World {
  readonly nodes: Node[];
  /** Both lists are by term. */
  readonly elections: (Election | undefined)[];
  readonly leaders: (Leader | undefined)[];
  /** The committed log with which the cluster began. */
  readonly first: Log;
  /** The longest log that any node has taken for committed. */
  committed: Log;
  lastRead: Read;
}

/** A change of the members takes effect when it is applied. So a node counts the members of `applied`, a prefix of its log. */
type Counting = { readonly applied: Log };

interface StepDetails {
  /** A vote becomes durable. A vote for the node itself begins its campaign. */
  vote: { readonly candidate: number };
  /** A term and a log become durable. After a torn write, the term may be below that of the leader which has sent the entries. */
  store: { readonly log: Log };
  /** A message leaves. `vote` and `store` already count the messages that they justify as sent, so these three steps only repeat one. */
  request: { readonly log: Log };
  grant: { readonly candidate: number };
  acknowledge: { readonly index: number };
  lead: Counting & { readonly log: Log };
  /** The leader extends its log by one entry, in memory. */
  append: { readonly log: Log };
  commit: Counting & { readonly index: number };
  /** A node with this `log` takes a prefix for committed: by a message, a snapshot or its stored commit index. */
  learn: { readonly log: Log; readonly prefix: Log };
  /** A starting node takes each change of the members in its log for committed, except the last one. */
  recover: unknown;
  /** The node accepts a message of the leader. Its reply confirms reads, and is a promise. This needs no disk. */
  hear: unknown;
  /** The time of the node's promise is over. */
  expire: unknown;
  transfer: unknown;
  /** A client begins a read. */
  begin: unknown;
  /** The leader allows any node to answer the read from a state of at least `index`. */
  confirm: Counting & { readonly read: Read; readonly index: number; readonly by: 'quorum' | 'lease' };
}

export type StepKind = keyof StepDetails;

/** What `node` does in `term`. */
export type Step<Kind extends StepKind = StepKind> = {
  [Each in Kind]: { readonly kind: Each; readonly node: number; readonly term: number } & StepDetails[Each];
}[Kind];

export const HARMS = {
  'election-safety': 'A term is won twice.',
  'leader-completeness': 'A leader lacks an entry that was committed in an earlier term.',
  'state-machine-safety': 'Two different entries are committed at one index.',
  'stale-read': 'A read misses an entry that was committed before it began.',
} as const;

export type Harm = keyof typeof HARMS;

export function newWorld(log: Log): World {
  return {
    nodes: [],
    elections: [],
    leaders: [],
    first: log,
    committed: log,
    lastRead: { number: 0, committed: log },
  };
}

export function nodeIn({ nodes, committed }: World, node: number): Node {
  nodes[node] ??= { term: 0, log: committed.upTo(0), promise: 0 };
  return nodes[node];
}

function electionIn({ elections }: World, term: number): Election {
  elections[term] ??= { requests: [], votes: [] };
  return elections[term];
}

/** Changes the world by one step, whether the rules allow it or not. */
export function take(world: World, step: Step): Harm | null {
  const { node, term } = step;
  const self = nodeIn(world, node);
  switch (step.kind) {
    case 'vote':
      self.term = term;
      electionIn(world, term).votes[node] = step.candidate;
      if (step.candidate === node) electionIn(world, term).requests[node] = self.log;
      acknowledgeDisk(world, node);
      return null;
    case 'store':
      self.term = term;
      self.log = step.log;
      acknowledgeDisk(world, node);
      return null;
    case 'request':
      electionIn(world, term).requests[node] = step.log;
      return null;
    case 'grant':
      electionIn(world, term).votes[node] = step.candidate;
      return null;
    case 'lead':
      return lead(world, step);
    case 'learn':
      return commit(world, step.prefix);
    case 'recover':
      return commit(world, self.log.previousChange);
    case 'expire':
      self.promise = 0;
      return null;
    case 'begin':
      world.lastRead = { number: world.lastRead.number + 1, committed: world.committed };
      return null;
    case 'confirm':
      return step.index < step.read.committed.index ? 'stale-read' : null;
    default:
      return takeWithLeader(world, step);
  }
}

function takeWithLeader(
  world: World,
  step: Step<'acknowledge' | 'append' | 'commit' | 'hear' | 'transfer'>,
): Harm | null {
  const { node, term } = step;
  const self = nodeIn(world, node);
  const leader = world.leaders[term];
  if (leader === undefined) return null;
  switch (step.kind) {
    case 'acknowledge':
      leader.acks[node] = Math.max(leader.acks[node] ?? 0, step.index);
      return null;
    case 'append':
      leader.log = step.log;
      return null;
    case 'commit':
      leader.commit = leader.log.upTo(step.index);
      if (world.leaders.slice(term).some(later => later?.log.startsWith(leader.commit) === false))
        return 'leader-completeness';
      return commit(world, leader.commit);
    case 'hear':
      leader.heard[node] = world.lastRead.number;
      self.promise = Math.max(self.promise, term);
      return null;
    case 'transfer':
      leader.hasTransferred = true;
      return null;
  }
}

/** A node acknowledges to the leader of its stored term what its disk has of that leader's log. */
function acknowledgeDisk(world: World, node: number): void {
  const { term, log } = nodeIn(world, node);
  const index = world.leaders[term]?.log.commonPrefix(log).index ?? 0;
  takeWithLeader(world, { kind: 'acknowledge', node, term, index });
}

function lead(world: World, { node, term, log }: Step<'lead'>): Harm | null {
  const { leaders, nodes } = world;
  if (leaders[term] !== undefined) return 'election-safety';
  leaders[term] = {
    node,
    term,
    inherited: log.index,
    log,
    commit: log.upTo(0),
    acks: [],
    heard: [],
    hasTransferred: false,
  };
  nodes.forEach((_, each) => {
    acknowledgeDisk(world, each);
  });
  const lacksEntry = leaders.some(other => other && other.term < term && !log.startsWith(other.commit));
  return lacksEntry ? 'leader-completeness' : null;
}

function commit(world: World, log: Log): Harm | null {
  if (log.startsWith(world.committed)) world.committed = log;
  return world.committed.startsWith(log) ? null : 'state-machine-safety';
}
