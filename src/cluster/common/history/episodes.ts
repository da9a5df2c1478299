/**
 * Sorts the reports of the nodes and the messages of elections into the episodes of a replay.
 *
 * The reports say where a round begins, which votes have counted, and who has won. The messages add only what the network has done.
 *
 * @module
 */
import type { LogStatus } from '../../../store/node/trace/log-status.ts';
import type { RaftReport } from '../../../store/node/trace/reporter.ts';
import {
  type Ballot,
  type Campaign,
  type Episode,
  hasArrived,
  type NodeRole,
  type RecordedMessage,
  type Round,
  type StatusExcerpt,
  withLog,
} from '../actions/recorded-election.ts';
import { type Fact, isRepair, repairedBy } from '../reasons/fact.ts';
import { type History, joinFacts } from './history.ts';

/** A message of an election. `term` is null if the message does not say to which term it belongs. */
export interface Heard {
  readonly message: RecordedMessage;
  readonly term: number | null;
}

type Open<Closed> = { -readonly [Field in keyof Closed]: Closed[Field] };

interface OpenCampaign extends Open<Campaign> {
  readonly preVote: Open<Ballot>;
  readonly vote: Open<Ballot>;
}

interface Begun {
  readonly campaign: OpenCampaign;
  /** The roles just before the campaign. */
  readonly nodes: readonly NodeRole[];
  readonly voters: number | null;
  /** Each voter has the log with which it has answered. */
  before: StatusExcerpt | undefined;
  /** Whether the node has left the pre-vote behind. */
  isCandidate: boolean;
  isOver: boolean;
}

type Moment = Extract<Episode, { readonly kind: 'moment' }>;

/** The other facts belong to a round or to a repair. */
const MOMENTS: ReadonlySet<Fact['kind']> = new Set([
  'stepped-down',
  'compacted',
  'learner-added',
  'promoted',
  'demoted',
]);

const MAX_JOINED_DISTANCE = 20;

const newBallot = (): Ballot => ({ requests: [], answers: [], refusals: [], votes: [], voters: [] });

/** Adds a message, or replaces an earlier copy that has not arrived. */
function withMessage(
  messages: readonly RecordedMessage[],
  message: RecordedMessage,
): readonly RecordedMessage[] {
  const earlier = messages.find(({ from, to }) => from === message.from && to === message.to);
  if (earlier !== undefined && hasArrived(earlier)) return messages;
  return [...messages.filter(other => other !== earlier), message];
}

/**
 * Returns the failed round that teaches most: one with candidates, or else a pre-vote that somebody has received. Among those, it takes
 * the last one with most votes, and prefers one in which a voter has given a reason. A round that still runs may lack messages, so it comes last.
 */
function furthestOf(rounds: readonly (readonly Begun[])[]): readonly Begun[] | undefined {
  const rankOf = (round: readonly Begun[]): readonly number[] => [
    Number(round.some(({ isCandidate }) => isCandidate)),
    Number(round.some(({ campaign }) => campaign.preVote.requests.some(hasArrived))),
    Number(round.every(({ isOver }) => isOver)),
    round.length,
    Math.max(
      ...round.map(({ campaign, isCandidate }) => campaign[isCandidate ? 'vote' : 'preVote'].votes.length),
    ),
    Number(
      round.some(({ campaign }) => campaign.preVote.refusals.length + campaign.vote.refusals.length > 0),
    ),
  ];
  const compare = (one: readonly number[], other: readonly number[]): number =>
    one.map((value, at) => value - (other[at] ?? 0)).find(difference => difference !== 0) ?? 0;
  return rounds.toSorted((one, other) => compare(rankOf(one), rankOf(other))).at(-1);
}

export class Episodes {
  readonly #history: History;
  /** In the order in which they have begun. */
  readonly #items: (Begun | Moment)[] = [];
  /** The campaigns of each node, oldest first. */
  readonly #campaigns = new Map<number, Begun[]>();
  #winner: Campaign | undefined;
  /** The newest moment in the repair of each node. */
  readonly #repairs = new Map<number, Moment>();

  constructor(history: History) {
    this.#history = history;
  }

  /** The newest campaign that has won. */
  get winner(): Campaign | undefined {
    return this.#winner;
  }

  /** The nodes whose logs are still being repaired; null: no repair has begun. */
  get unrepaired(): readonly number[] | null {
    if (this.#repairs.size === 0) return null;
    return [...this.#repairs].flatMap(([node, { fact }]) => (fact.kind === 'caught-up' ? [] : node));
  }

  /** Ends the round of the winner. A node that hears of it later, for example after a partition, has had no part in the election. */
  closeRound(): void {
    const term = this.#winner?.term ?? -1;
    for (const [node, own] of this.#campaigns)
      this.#campaigns.set(
        node,
        own.filter(({ campaign, isOver }) => !isOver || campaign.term > term),
      );
  }

  /** Returns the rounds with a winner, the furthest of the failed rounds between them, and the other moments. */
  list(isHidden: (campaign: Campaign) => boolean): readonly Episode[] {
    const byTerm = new Map<number, Begun[]>();
    const rounds: Begun[][] = [];
    for (const item of this.#items) {
      if ('kind' in item) continue;
      const rivals = item.isCandidate ? byTerm.get(item.campaign.term) : undefined;
      if (rivals !== undefined) rivals.push(item);
      else rounds.push([item]);
      if (item.isCandidate) byTerm.set(item.campaign.term, rivals ?? rounds.at(-1) ?? []);
    }
    const shown = new Map<Begun | undefined, Episode>();
    const show = (round: readonly Begun[], otherFailures: number): void => {
      const campaigns: Round = structuredClone(
        round.map(({ campaign, isOver }) => (isOver ? campaign : { ...campaign, isRunning: true as const })),
      );
      const { nodes = [], voters = null, before } = round[0] ?? {};
      shown.set(round[0], { kind: 'round', before, nodes, voters, campaigns, otherFailures });
    };
    let failed: Begun[][] = [];
    for (const round of [...rounds, null]) {
      if (round !== null && !round.some(({ campaign }) => campaign.hasWon)) {
        if (!round.every(({ campaign }) => isHidden(campaign))) failed.push(round);
        continue;
      }
      const furthest = furthestOf(failed);
      const others = failed.filter(other => other !== furthest && other.every(({ isOver }) => isOver));
      if (furthest !== undefined) show(furthest, others.length);
      if (round !== null) show(round, 0);
      failed = [];
    }
    return this.#items.flatMap(item => ('kind' in item ? { ...item } : (shown.get(item) ?? [])));
  }

  /** Passes the report on to the history. Reports and messages must come in the order of time. */
  take(node: number, report: RaftReport, before?: StatusExcerpt, log?: LogStatus): void {
    if (report.kind === 'became') this.#became(node, report, before);
    const facts = this.#history.take(node, report);
    const own = this.#campaigns.get(node)?.at(-1);
    if (report.kind === 'started' && own !== undefined) own.isOver = true;
    if (report.kind === 'counted' && own?.isOver === false) {
      const ballot = own.campaign[own.isCandidate ? 'vote' : 'preVote'];
      ballot.votes = [...new Set([...ballot.votes, ...report.votes])];
    }
    if (report.kind === 'granted' || report.kind === 'vote-refused') {
      this.#answered(node, report);
      const asking = this.#campaigns.get(report.candidate)?.at(-1);
      if (asking?.isOver === false && asking.before && log) asking.before = withLog(asking.before, node, log);
    }
    for (const fact of facts) this.#tell(fact, before);
  }

  hear({ message, term }: Heard): void {
    const { from, to, purpose, isPreVote } = message;
    if (purpose === 'yes' || purpose === 'no') {
      const phase = isPreVote === true ? 'preVote' : 'vote';
      const isAsked = ({ campaign }: Begun): boolean =>
        campaign[phase].requests.some(request => request.to === from && request.fate !== 'lost');
      const ballot = this.#newest(to, term, isAsked)?.[phase];
      if (ballot !== undefined) ballot.answers = withMessage(ballot.answers, message);
      return;
    }
    const campaign = this.#newest(from, term);
    if (campaign === undefined) return;
    const ballot = purpose === 'pre-vote-request' ? campaign.preVote : campaign.vote;
    if (purpose !== 'announcement') ballot.requests = withMessage(ballot.requests, message);
    else if (campaign.hasWon) campaign.announcements = withMessage(campaign.announcements, message);
  }

  #newest(node: number, term: number | null, fits = (_: Begun): boolean => true): OpenCampaign | undefined {
    return this.#campaigns
      .get(node)
      ?.findLast(one => one.campaign.term === (term ?? one.campaign.term) && fits(one))?.campaign;
  }

  #roles(): readonly NodeRole[] {
    const { standings, members } = this.#history;
    return [...standings].map(([node, { role, term, isUp, compacted }]) => {
      const isLearner = members?.learners.includes(node) === true;
      return { node, role, term, isUp, isLearner, compacted };
    });
  }

  #became(
    node: number,
    { role, term }: Extract<RaftReport, { readonly kind: 'became' }>,
    before: StatusExcerpt | undefined,
  ): void {
    const earlier = this.#campaigns.get(node) ?? [];
    const running = earlier.at(-1)?.isOver === false ? earlier.at(-1) : undefined;
    if (role === 'candidate' && running?.isCandidate === false && running.campaign.term === term) {
      running.isCandidate = true;
      // A pre-vote that seemed overtaken has succeeded after all.
      if (!this.#items.includes(running)) this.#items.push(running);
      return;
    }
    if (running !== undefined) running.isOver = true;
    if (role === 'leader' && running?.campaign.term === term) this.#won(running, before);
    if (role === 'leader' || role === 'follower') return;
    const isCandidate = role === 'candidate';
    const campaign = {
      candidate: node,
      term: isCandidate ? term : term + 1,
      preVote: newBallot(),
      vote: newBallot(),
      hasWon: false,
      deposed: [],
      announcements: [],
      followers: [],
    };
    const voters = this.#history.members?.voters.length || null;
    const begun = { campaign, nodes: this.#roles(), voters, before, isCandidate, isOver: false };
    this.#items.push(begun);
    earlier.push(begun);
    this.#campaigns.set(node, earlier);
  }

  #won(begun: Begun, before: StatusExcerpt | undefined): void {
    const { campaign } = begun;
    campaign.hasWon = true;
    campaign.atWin = before;
    this.#winner = campaign;
    for (const later of this.#items.splice(this.#items.indexOf(begun) + 1)) {
      const fact = 'kind' in later && later.fact.kind === 'stepped-down' ? later.fact : null;
      if (fact !== null && (fact.reason.why !== 'newer-term' || fact.reason.term === campaign.term))
        campaign.deposed = [...campaign.deposed, fact];
      // A pre-vote that has begun after that of the winner has not delayed the election.
      else if ('kind' in later || later.isCandidate) this.#items.push(later);
    }
  }

  /** The last answer of a voter counts, because a candidate repeats a request that the voter has ignored. */
  #answered(voter: number, report: Extract<RaftReport, { readonly kind: 'granted' | 'vote-refused' }>): void {
    const ballot = this.#newest(report.candidate, report.term)?.[report.isPreVote ? 'preVote' : 'vote'];
    const hasAgreed = ballot?.answers.some(({ from, purpose }) => from === voter && purpose === 'yes');
    if (ballot === undefined || hasAgreed === true) return;
    const refusal = report.kind === 'granted' ? [] : [{ voter, reason: report.reason }];
    ballot.refusals = [...ballot.refusals.filter(other => other.voter !== voter), ...refusal];
    const own = this.#roles().filter(({ node }) => node === voter);
    ballot.voters = [...ballot.voters.filter(({ node }) => node !== voter), ...own];
  }

  /** Nodes that take the same step share one moment. The steps of each node keep their order. */
  #repair(node: number, moment: Moment): void {
    const own = this.#repairs.get(node);
    const from = own === undefined ? 0 : this.#items.indexOf(own) + 1;
    for (const item of this.#items.slice(Math.max(from, this.#items.length - MAX_JOINED_DISTANCE))) {
      const fact = 'kind' in item ? joinFacts(item.fact, moment.fact) : null;
      if (fact === null || !('kind' in item)) continue;
      // The node's own report decides how the moment shows it. The report of another node may find it some steps further.
      const withOwn = <Of extends { readonly node: number }>(
        all: readonly Of[],
        own: readonly Of[] = [],
      ): readonly Of[] =>
        all.map(one => (one.node === node ? own.find(other => other.node === node) : undefined) ?? one);
      const before = item.before && {
        ...item.before,
        nodes: withOwn(item.before.nodes, moment.before?.nodes),
      };
      this.#repairs.set(
        node,
        Object.assign(item, { fact, before, nodes: withOwn(item.nodes, moment.nodes) }),
      );
      // The later moments were recorded before this step of the node, but must not take it back.
      for (const later of this.#items.slice(this.#items.indexOf(item) + 1))
        if ('kind' in later && later.before !== undefined)
          Object.assign(later, {
            before: { ...later.before, nodes: withOwn(later.before.nodes, moment.before?.nodes) },
          });
      return;
    }
    this.#items.push(moment);
    this.#repairs.set(node, moment);
  }

  #tell(fact: Fact, before: StatusExcerpt | undefined): void {
    const followed = fact.kind === 'follows' ? this.#newest(fact.leader, fact.term) : undefined;
    if (followed !== undefined && fact.kind === 'follows')
      followed.followers = [...new Set([...followed.followers, ...fact.nodes])];
    if (isRepair(fact))
      this.#repair(repairedBy(fact)[0] ?? 0, { kind: 'moment', before, nodes: this.#roles(), fact });
    if (!MOMENTS.has(fact.kind)) return;
    // Of several compactions in a row, only the last one is told.
    const last = this.#items.at(-1);
    const earlier = last !== undefined && 'kind' in last && last.fact.kind === 'compacted' ? last.fact : null;
    if (earlier !== null && fact.kind === 'compacted') this.#items.pop();
    this.#items.push({
      kind: 'moment',
      before,
      nodes: this.#roles(),
      fact: (earlier && joinFacts(earlier, fact)) ?? fact,
    });
  }
}
