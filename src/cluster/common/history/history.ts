/**
 * The one model behind all replays: it turns the reports of the nodes into their roles, terms and votes, and into facts to tell.
 *
 * The model infers nothing. For example, a vote counts only when the candidate reports it, because the network may lose it on its way.
 *
 * @module
 */
import type { Members, RaftReport } from '../../../store/node/trace/reporter.ts';
import type { Role } from '../../../store/raft/types/ready.ts';
import { type Fact, isRepair } from '../reasons/fact.ts';

export interface Standing {
  readonly isUp: boolean;
  readonly role: Role;
  readonly term: number;
  readonly leader: number | null;
  /** The votes or pre-votes that the node has counted in its current round. Empty: none yet, or the node reports none. */
  readonly votes: readonly number[];
  /** The log begins after this entry. */
  readonly compacted: number;
}

interface Known extends Standing {
  readonly members: Members | null;
  /** A node reports why it gives up just before it reports its new role. */
  readonly reason: Fact | null;
  /** The facts about this candidate that were told since its role or term has changed. Requests and pre-votes are repeated. */
  readonly told: readonly string[];
}

type ReportOf<Kind extends RaftReport['kind']> = Extract<RaftReport, { readonly kind: Kind }>;

const MAX_TOLD = 100;
const JOINED: ReadonlySet<Fact['kind']> = new Set([
  'timed-out',
  'pre-vote-granted',
  'vote-granted',
  'vote-refused',
  'follows',
  'compacted',
]);

const FRESH: Known = {
  isUp: true,
  role: 'follower',
  term: 0,
  leader: null,
  votes: [],
  compacted: 0,
  members: null,
  reason: null,
  told: [],
};

/** Returns the votes of a node with its own, which counts only once it is on the disk. Returns 0 if the votes are unknown. */
export const voteCount = (node: number, votes: readonly number[]): number =>
  votes.length === 0 ? 0 : new Set([node, ...votes]).size;

export class History {
  readonly #nodes: Map<number, Known>;
  #members: Members | null;

  constructor(original?: History) {
    this.#nodes = new Map(original === undefined ? [] : original.#nodes);
    this.#members = original?.members ?? null;
  }

  /** The nodes that have reported anything. */
  get standings(): ReadonlyMap<number, Standing> {
    return this.#nodes;
  }

  /** The members as the newest leader knows them, or else as the first node has reported them. */
  get members(): Members | null {
    return this.#members;
  }

  /** Call this when a node stops running. */
  end(node: number): void {
    if (this.#nodes.has(node)) this.#set(node, { isUp: false, role: 'follower', leader: null, votes: [] });
  }

  /** Takes the next report of a node. Returns what is new in it. */
  take(node: number, report: RaftReport): readonly Fact[] {
    const nodes = [node];
    switch (report.kind) {
      case 'started':
        this.#nodes.set(node, { ...FRESH, term: report.term, compacted: report.compacted });
        return [];
      case 'became':
        return this.#became(node, report);
      case 'counted':
        this.#set(node, { votes: report.votes });
        return [];
      case 'granted': {
        const { candidate, term, isPreVote } = report;
        const kind = isPreVote ? 'pre-vote-granted' : 'vote-granted';
        return this.#once(candidate, { kind, nodes, candidate, term });
      }
      case 'vote-refused':
        return this.#once(report.candidate, { ...report, nodes });
      case 'defeated':
      case 'withdrew':
      case 'stepped-down':
        this.#set(node, { reason: { ...report, nodes } });
        return [];
      case 'snapshot-sent':
        return this.#once(node, { ...report, nodes });
      case 'snapshot-accepted':
      case 'compacted':
        this.#set(node, { compacted: report.index });
        return [{ ...report, nodes }];
      case 'members':
        this.#set(node, { members: report });
        return this.#members === null || this.#known(node).role === 'leader' ? this.#adopt(report) : [];
      default:
        return [{ ...report, nodes }];
    }
  }

  #known(node: number): Known {
    return this.#nodes.get(node) ?? FRESH;
  }

  #set(node: number, changes: Partial<Known>): void {
    this.#nodes.set(node, { ...this.#known(node), ...changes });
  }

  #once(node: number, fact: Fact): readonly Fact[] {
    const { told } = this.#known(node);
    const key = JSON.stringify(fact);
    if (told.includes(key)) return [];
    if (this.#nodes.has(node)) this.#set(node, { told: [...told.slice(-MAX_TOLD), key] });
    return [fact];
  }

  #became(node: number, { role, term, leader }: ReportOf<'became'>): readonly Fact[] {
    const before = this.#known(node);
    const isSame = role === before.role && term === before.term;
    this.#set(node, {
      isUp: true,
      role,
      term,
      leader,
      votes: [],
      reason: null,
      told: isSame ? before.told : [],
    });
    const nodes = [node];
    switch (role) {
      case 'pre-candidate':
        return isSame
          ? this.#failure(node, before)
          : [...this.#failure(node, before), { kind: 'timed-out', nodes }];
      case 'candidate':
        return [
          ...(before.role === role ? this.#failure(node, before) : []),
          { kind: 'campaigns', node, term },
        ];
      case 'leader':
        return [{ kind: 'leads', nodes, votes: before.votes, term }, ...this.#adopt(before.members)];
      case 'follower': {
        // A pre-candidate that learns of an election has nothing to give up.
        const isOvertaken = before.role === 'pre-candidate' && before.reason?.kind === 'withdrew';
        const ends = before.reason === null || isOvertaken ? [] : [before.reason];
        if (leader !== null && (leader !== before.leader || !isSame))
          return [...ends, { kind: 'follows', nodes, leader, term }];
        return before.reason !== null || before.role === role ? ends : [{ kind: 'gave-up', node, term }];
      }
    }
  }

  /** A candidate can give up although it has a majority, if its own vote is not on its disk yet. It then lacks no votes. */
  #failure(node: number, { role, votes }: Known): readonly Fact[] {
    const count = voteCount(node, votes);
    const quorum = Math.floor((this.#members?.voters.length ?? 0) / 2) + 1;
    if (count === 0 || count >= quorum) return [];
    return this.#once(node, {
      kind: 'round-failed',
      node,
      votes: { count, quorum },
      isPreVote: role !== 'candidate',
    });
  }

  /** A node that joins knows no members until it has the log. */
  #adopt(members: Members | null): readonly Fact[] {
    if (members === null || members.voters.length === 0) return [];
    const before = this.#members ?? members;
    this.#members = members;
    // A voter that leaves the cluster becomes a learner first.
    const demoted = before.voters.filter(node => !members.voters.includes(node));
    const added = members.learners.filter(node => !before.learners.includes(node) && !demoted.includes(node));
    const promoted = before.learners.filter(
      node => members.voters.includes(node) && !members.learners.includes(node),
    );
    const facts = [
      { kind: 'learner-added', nodes: added },
      { kind: 'promoted', nodes: promoted },
      { kind: 'demoted', nodes: demoted },
    ] as const;
    return facts.filter(({ nodes }) => nodes.length > 0);
  }
}

/** Returns one fact for two nodes that have done the same, such as two votes for one candidate; null if the facts differ. */
export function joinFacts(one: Fact, other: Fact): Fact | null {
  if (!('nodes' in one && 'nodes' in other)) return null;
  const isAlike = JSON.stringify({ ...one, nodes: [] }) === JSON.stringify({ ...other, nodes: [] });
  const isJoined = JOINED.has(one.kind) || (isRepair(one) && one.kind !== 'snapshot-sent');
  return isAlike && isJoined ? { ...one, nodes: [...one.nodes, ...other.nodes] } : null;
}
