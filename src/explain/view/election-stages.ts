/**
 * Divides a recorded election, and the repairs of logs around it, into the stages of its replay. The words of a stage are those of the steps.
 *
 * @module
 */
import {
  type Ballot,
  type Campaign,
  type Episode,
  hasArrived,
  isWon,
  type NodeRole,
  type RecordedElection,
  type RecordedMessage,
  type Round,
  type StatusExcerpt,
} from '../../cluster/common/actions/recorded-election.ts';
import { voteCount } from '../../cluster/common/history/history.ts';
import { type Fact, isRepair } from '../../cluster/common/reasons/fact.ts';
import { factText } from '../../cluster/common/reasons/step-text.ts';
import { repairMessages } from './repair-stages.ts';

/** What a node has done in the round so far. */
export type Part =
  | { readonly kind: 'timed-out' | 'unreached' | 'vote-lost' }
  /** `votes` includes the node's own vote. It is 0 if the node reports no votes. */
  | { readonly kind: 'pre-candidate' | 'candidate' | 'leader'; readonly votes: number }
  | { readonly kind: 'would-vote' | 'voted' | 'refused'; readonly candidate: number };

export interface ElectionStage {
  readonly facts: readonly Fact[];
  readonly text: string;
  /** The messages that travel during the stage, and those that have arrived before it and still matter. */
  readonly travelling: readonly RecordedMessage[];
  readonly arrived: readonly RecordedMessage[];
  readonly parts: ReadonlyMap<number, Part>;
  /** The role and the term of each node at this stage. A node that has never reported them is absent. */
  readonly nodes: ReadonlyMap<number, NodeRole>;
  /** The logs, the links and the calls at this stage. */
  readonly excerpt: StatusExcerpt | undefined;
  /** The votes that a candidate needs at this stage. */
  readonly quorum: number;
  /** Whether the stage changes only a number or a name in a neighbouring sentence, and so needs little time. */
  readonly isBrief: boolean;
}

type Drawn = Partial<Pick<ElectionStage, 'travelling' | 'arrived' | 'isBrief'>>;

const sendersOf = (messages: readonly RecordedMessage[]): readonly number[] =>
  messages.map(({ from }) => from);

const yesesOf = ({ answers }: Ballot): readonly RecordedMessage[] =>
  answers.filter(({ purpose }) => purpose === 'yes');

const textOf = (facts: readonly Fact[], { voters, isInferred }: RecordedElection): string =>
  `${facts.map(fact => factText(fact, voters)).join(' ')}${isInferred === true ? ' (inferred)' : ''}`;

const byNode = (nodes: readonly NodeRole[]): Map<number, NodeRole> =>
  new Map(nodes.map(one => [one.node, one]));

/** Collects the stages of one round. */
class RoundStages {
  readonly stages: ElectionStage[] = [];
  readonly #round: Round;
  readonly #record: RecordedElection;
  readonly #focus: number;
  readonly #parts = new Map<number, Part>();
  readonly #nodes: Map<number, NodeRole>;
  #excerpt: StatusExcerpt | undefined;

  constructor(
    { campaigns: round, nodes, voters, otherFailures, before }: Episode & { kind: 'round' },
    record: RecordedElection,
  ) {
    this.#round = round;
    // The members may have changed since the round.
    this.#record = voters === null ? record : { ...record, voters, quorum: Math.floor(voters / 2) + 1 };
    this.#nodes = byNode(nodes);
    this.#excerpt = before;
    const [best] = round.toSorted((one, other) => other.vote.votes.length - one.vote.votes.length);
    const main = round.find(({ hasWon }) => hasWon) ?? best;
    this.#focus = main?.candidate ?? 0;
    const phase = round.some(({ hasWon, vote }) => hasWon || vote.requests.length > 0) ? 'vote' : 'preVote';
    this.#askForPreVotes();
    if (phase === 'vote') this.#askForVotes();
    else for (const { candidate, preVote } of round) this.#count(candidate, 'pre-candidate', preVote.votes);
    this.#refuse(phase);
    this.#lose(phase);
    if (main?.hasWon === true) this.#win(main);
    else if (main !== undefined) this.#fail(main, phase);
    if (otherFailures > 0) this.#add([{ kind: 'rounds-failed', count: otherFailures }]);
  }

  #add(facts: readonly Fact[], { travelling = [], arrived = [], isBrief = false }: Drawn = {}): void {
    const text = textOf(facts, this.#record);
    const [parts, nodes] = [new Map(this.#parts), new Map(this.#nodes)];
    const { quorum } = this.#record;
    this.stages.push({
      facts,
      text,
      travelling,
      arrived,
      parts,
      nodes,
      excerpt: this.#excerpt,
      quorum,
      isBrief,
    });
  }

  /** The stages group the answers by their kind and not by time, so a later stage may bring an older term of a node. */
  #setRole(node: number, role: NodeRole['role'], term: number): void {
    const before = this.#nodes.get(node);
    if (term >= (before?.term ?? 0))
      this.#nodes.set(node, { isLearner: false, compacted: 0, ...before, node, role, term, isUp: true });
  }

  /** Gives voters the roles that they had when they answered. The candidates of the round keep theirs. */
  #setVoters(answering: readonly number[], { voters }: Ballot): void {
    for (const { node, role, term } of voters) {
      const isCandidate = this.#round.some(({ candidate }) => candidate === node);
      if (answering.includes(node) && !isCandidate) this.#setRole(node, role, term);
    }
  }

  /** A candidate keeps its own part while it answers another one, and a voter keeps its vote while it refuses another one. */
  #mark(nodes: readonly number[], part: Part): void {
    for (const node of nodes) {
      const isCandidate = this.#round.some(({ candidate }) => candidate === node);
      if (!isCandidate && this.#parts.get(node)?.kind !== 'voted') this.#parts.set(node, part);
    }
  }

  #count(node: number, kind: 'pre-candidate' | 'candidate' | 'leader', votes: readonly number[]): void {
    this.#parts.set(node, { kind, votes: voteCount(node, votes) });
  }

  /** After a transfer of the leadership, there is no pre-vote. */
  #askForPreVotes(): void {
    const asking = this.#round.filter(({ preVote }) => preVote.requests.length > 0);
    if (asking.length === 0) return;
    const nodes = asking.map(({ candidate }) => candidate);
    for (const { candidate, term } of asking) {
      this.#parts.set(candidate, { kind: 'timed-out' });
      this.#setRole(candidate, 'pre-candidate', term - 1);
    }
    // The requests of all candidates at once would cover the picture.
    const { candidate, preVote } = asking.find(one => one.candidate === this.#focus) ?? {};
    this.#add([{ kind: 'timed-out', nodes }], { travelling: preVote?.requests ?? [] });
    const yeses = preVote === undefined ? [] : yesesOf(preVote);
    if (candidate === undefined || preVote === undefined || yeses.length === 0) return;
    this.#setVoters(sendersOf(yeses), preVote);
    this.#mark(sendersOf(yeses), { kind: 'would-vote', candidate });
    this.#add([{ kind: 'pre-vote-granted', nodes: sendersOf(yeses), candidate }], { travelling: yeses });
  }

  #askForVotes(): void {
    for (const [node, { kind }] of this.#parts) if (kind === 'would-vote') this.#parts.delete(node);
    for (const { candidate, term, vote } of this.#round) {
      this.#count(candidate, 'candidate', vote.votes.length === 0 ? [] : [candidate]);
      this.#setRole(candidate, 'candidate', term);
      this.#add([{ kind: 'campaigns', node: candidate, term }], {
        travelling: vote.requests,
        isBrief: candidate !== this.#focus,
      });
    }
    for (const { term, deposed } of this.#round) {
      for (const fact of deposed) {
        const ownTerm = fact.reason.why === 'newer-term' ? term : fact.term;
        for (const node of fact.nodes) this.#setRole(node, 'follower', ownTerm);
        this.#add([fact]);
      }
    }
    for (const { candidate, term, vote, hasWon } of this.#round) {
      const yeses = yesesOf(vote);
      if (yeses.length === 0) continue;
      this.#mark(sendersOf(yeses), { kind: 'voted', candidate });
      this.#setVoters(sendersOf(yeses), vote);
      const facts = [{ kind: 'vote-granted', nodes: sendersOf(yeses), candidate, term }] as const;
      // The votes of the winner arrive in stages of their own, the deciding one last.
      if (hasWon) this.#add(facts, { arrived: vote.requests.filter(hasArrived) });
      else {
        this.#count(candidate, 'candidate', vote.votes);
        this.#add(facts, { travelling: yeses });
      }
    }
  }

  /** Adds one stage for each kind of reason. It words the refusal that most voters have given. */
  #refuse(phase: 'preVote' | 'vote'): void {
    const isPreVote = phase === 'preVote';
    const refusals = this.#round.flatMap(({ candidate, term, [phase]: { refusals } }) =>
      refusals.map(({ reason }) => {
        const nodes = refusals
          .filter(other => JSON.stringify(other.reason) === JSON.stringify(reason))
          .map(({ voter }) => voter);
        return { kind: 'vote-refused', nodes, candidate, term, isPreVote, reason } as const;
      }),
    );
    for (const why of new Set(refusals.map(({ reason }) => reason.why))) {
      const alike = refusals.filter(({ reason }) => reason.why === why);
      for (const { nodes, candidate } of alike) this.#mark(nodes, { kind: 'refused', candidate });
      for (const { [phase]: ballot } of this.#round)
        this.#setVoters(
          alike.flatMap(({ nodes }) => nodes),
          ballot,
        );
      const [worded] = alike.toSorted((one, other) => other.nodes.length - one.nodes.length);
      if (worded === undefined) continue;
      const answers =
        this.#round.find(({ candidate }) => candidate === worded.candidate)?.[phase].answers ?? [];
      this.#add([worded], { travelling: answers.filter(({ from }) => worded.nodes.includes(from)) });
    }
  }

  /** A request to a node that is down needs no sentence, because the node's label gives the reason. */
  #lose(phase: 'preVote' | 'vote'): void {
    const ballot = this.#round.find(({ candidate }) => candidate === this.#focus)?.[phase];
    if (ballot === undefined) return;
    for (const sent of [ballot.requests, yesesOf(ballot)]) {
      const lost = sent.filter(({ fate, cause }) => fate === 'lost' && cause !== 'node-down');
      for (const cause of new Set(lost.flatMap(message => message.cause ?? []))) {
        const messages = lost.filter(message => message.cause === cause);
        for (const { from, to, purpose } of messages) {
          if (purpose === 'yes' && phase === 'vote') this.#parts.set(from, { kind: 'vote-lost' });
          else if (purpose !== 'yes' && !this.#parts.has(to)) this.#mark([to], { kind: 'unreached' });
        }
        this.#add([{ kind: 'lost', messages, stopped: [], cause }], { travelling: messages });
      }
    }
  }

  #win({ candidate, term, vote, announcements, followers, atWin }: Campaign): void {
    const { quorum } = this.#record;
    const { votes } = vote;
    const counted = votes
      .filter(voter => voter !== candidate)
      .map((from): RecordedMessage => ({ from, to: candidate, purpose: 'yes', fate: 'arrived' }));
    // The deciding vote arrives in a stage of its own, before its receiver leads.
    for (const [from, to] of [
      [0, counted.length - 1],
      [counted.length - 1, counted.length],
    ]) {
      const [arrived, travelling] = [counted.slice(0, from), counted.slice(from, to)];
      if (travelling.length === 0) continue;
      const nodes = sendersOf([...arrived, ...travelling]);
      this.#count(candidate, 'candidate', nodes);
      const tally = { count: voteCount(candidate, nodes), quorum };
      this.#add([{ kind: 'votes-arrive', nodes: sendersOf(travelling), candidate, votes: tally }], {
        travelling,
        arrived,
      });
    }
    this.#excerpt = atWin;
    this.#count(candidate, 'leader', votes);
    this.#setRole(candidate, 'leader', term);
    this.#add([{ kind: 'leads', nodes: [candidate], votes, term }], {
      arrived: votes.length === 0 ? yesesOf(vote) : counted,
    });
    for (const node of followers) this.#setRole(node, 'follower', term);
    for (const rival of this.#round)
      if (followers.includes(rival.candidate)) this.#parts.delete(rival.candidate);
    const follows: readonly Fact[] =
      followers.length === 0 ? [] : [{ kind: 'follows', nodes: followers, leader: candidate, term }];
    if (announcements.length > 0)
      this.#add([{ kind: 'announces', leader: candidate }, ...follows], { travelling: announcements });
  }

  #fail(campaign: Campaign, phase: 'preVote' | 'vote'): void {
    const { candidate, [phase]: ballot } = campaign;
    const votes = { count: voteCount(candidate, ballot.votes), quorum: this.#record.quorum };
    // A candidate can give up with a majority, while its own vote is not on its disk. It then lacks no votes.
    if (votes.count === 0 || votes.count >= votes.quorum) return;
    const arrived = yesesOf(ballot).filter(({ from }) => ballot.votes.includes(from));
    const kind = campaign.isRunning === true ? 'votes-counted' : 'round-failed';
    this.#add([{ kind, node: candidate, votes, isPreVote: phase === 'preVote' }], {
      arrived,
    });
  }
}

function momentStage(
  { fact, nodes, before }: Episode & { kind: 'moment' },
  record: RecordedElection,
  previous: ElectionStage | undefined,
): ElectionStage {
  return {
    facts: [fact],
    text: textOf([fact], record),
    travelling: isRepair(fact) ? repairMessages(fact) : [],
    arrived: [],
    parts: new Map(),
    nodes: byNode(nodes),
    excerpt: before,
    quorum: record.quorum,
    isBrief: isRepair(fact) && previous?.facts[0]?.kind === fact.kind,
  };
}

const knownStages = new WeakMap<RecordedElection, readonly ElectionStage[]>();

export function electionStages(record: RecordedElection): readonly ElectionStage[] {
  return knownStages.getOrInsertComputed(record, () => {
    const stages: ElectionStage[] = [];
    for (const episode of record.episodes) {
      if (episode.kind === 'round') stages.push(...new RoundStages(episode, record).stages);
      else stages.push(momentStage(episode, record, stages.at(-1)));
    }
    return stages;
  });
}

/** Returns the position of the stage that decides the election: the vote that makes a majority, or else the last refusal. */
export function decisiveStage(record: RecordedElection): number {
  const stages = electionStages(record);
  const kind = record.episodes.some(isWon) ? 'leads' : 'vote-refused';
  const at = stages.findLastIndex(({ facts }) => facts.some(fact => fact.kind === kind));
  if (at < 0) return stages.length - 1;
  return stages[at - 1]?.facts[0]?.kind === 'votes-arrive' ? at - 1 : at;
}
