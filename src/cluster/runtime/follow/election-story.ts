/**
 * The way of one election: a timeout, the pre-votes, the votes, and the first messages of the new leader.
 *
 * @module
 */
import type { Observation, ObservationQuery } from '../../../store/node/status/observation.ts';
import type { Milestone } from '../../common/actions/followed.ts';
import type { Fact, FollowedMessage, MessagePurpose } from '../../common/reasons/fact.ts';
import {
  decided,
  type Moment,
  type Passage,
  receiversOf,
  type Story,
  sendersOf,
  type Traffic,
  withPurpose,
} from './story.ts';

const MILESTONES = ['timed out', 'pre-votes', 'votes', 'elected', 'followed'] as const;

const isReply = ({ purpose }: FollowedMessage): boolean => purpose === 'yes' || purpose === 'no';

const candidateOf = (message: FollowedMessage): number => (isReply(message) ? message.to : message.from);

const isCampaigning = (report: Observation | undefined): boolean =>
  report?.role === 'candidate' || report?.role === 'pre-candidate';

export class ElectionStory implements Story {
  readonly write = null;
  readonly obstacles = [];
  #moment: Moment;
  #told: Moment;
  /** Number of milestones that any node has reached. */
  #reached = 0;
  /** The newest term whose leader a node knew at the start. */
  readonly #oldTerm: number;

  constructor(moment: Moment) {
    this.#moment = moment;
    this.#told = moment;
    const followers = [...moment.nodes.values()].filter(({ leader }) => leader !== null);
    this.#oldTerm = Math.max(0, ...followers.map(({ term }) => term));
  }

  get milestones(): readonly Milestone[] {
    return MILESTONES.map((name, at) => ({ name, isReached: at < this.#reached }));
  }

  get isComplete(): boolean {
    return this.#moment.leader !== null;
  }

  queryFor(): ObservationQuery {
    return {};
  }

  learn(moment: Moment): void {
    this.#moment = moment;
    const reports = moment.running.flatMap(node => moment.nodes.get(node) ?? []);
    const isElected = reports.some(({ role, term }) => role === 'leader' && term > this.#oldTerm);
    const holds = [
      reports.some(isCampaigning),
      reports.some(({ role }) => role === 'candidate'),
      isElected,
      isElected,
      isElected && moment.leader !== null,
    ];
    this.#reached = Math.max(this.#reached, holds.lastIndexOf(true) + 1);
  }

  purposeOf({ message }: Passage): MessagePurpose | null {
    switch (message.type) {
      case 'PreVote':
        return 'pre-vote-request';
      case 'RequestVote':
        return 'vote-request';
      case 'PreVoteReply':
      case 'RequestVoteReply':
        return message.reject ? 'no' : 'yes';
      case 'AppendEntries':
      case 'Heartbeat':
        return message.term > this.#oldTerm ? 'announcement' : null;
      default:
        return null;
    }
  }

  isNews(message: FollowedMessage): boolean {
    if (message.purpose === 'announcement') return this.#told.nodes.get(message.to)?.leader !== message.from;
    const candidate = candidateOf(message);
    return isCampaigning(this.#told.nodes.get(candidate)) || isCampaigning(this.#moment.nodes.get(candidate));
  }

  mayConcern({ message }: Passage): boolean {
    return message.type === 'PreVote' || message.type === 'RequestVote';
  }

  /** All requests of one candidate arrive together, and so do all replies to it. */
  nextOf<Message extends FollowedMessage>(inFlight: readonly Message[]): readonly Message[] {
    const [first] = inFlight;
    if (first === undefined) return [];
    const isAlike = (other: Message): boolean =>
      isReply(first) ? isReply(other) : other.purpose === first.purpose;
    const wave = inFlight.filter(other => isAlike(other) && candidateOf(other) === candidateOf(first));
    // Put messages to running nodes first, because the screen describes the step by its first message.
    const isRunning = ({ to }: Message): number => Number(this.#moment.running.includes(to));
    return wave.sort((one, other) => isRunning(other) - isRunning(one));
  }

  tell(traffic: Traffic): readonly Fact[] {
    const moment = this.#moment;
    const facts = [
      ...decided(moment, 'stepped-down'),
      ...decided(moment, 'withdrew'),
      ...this.#timeoutFacts(traffic),
      ...decided(moment, 'pre-vote-won'),
      ...moment.running.flatMap(node => this.#candidateFacts(node, traffic)),
      ...moment.running.flatMap(node => this.#grantFacts(node, traffic)),
      ...decided(moment, 'vote-refused'),
      ...decided(moment, 'defeated'),
      ...decided(moment, 'elected'),
      ...this.#followerFacts(),
    ];
    this.#told = moment;
    return facts;
  }

  /** Says which voters have agreed to the requests of a candidate that have arrived. */
  #grantFacts(candidate: number, { arrived, sent, lost }: Traffic): readonly Fact[] {
    const agreeing = sendersOf(
      withPurpose([...sent, ...lost, ...arrived], 'yes').filter(({ to }) => to === candidate),
    );
    const granting = (purpose: MessagePurpose): readonly number[] =>
      receiversOf(
        withPurpose(arrived, purpose).filter(({ from, to }) => from === candidate && agreeing.includes(to)),
      );
    const term = this.#moment.nodes.get(candidate)?.term ?? 0;
    const preVoters = granting('pre-vote-request');
    const voters = granting('vote-request').filter(node => {
      const report = this.#moment.nodes.get(node);
      return report?.term === term && report.vote === candidate;
    });
    return [
      ...(preVoters.length === 0 ? [] : [{ kind: 'pre-vote-granted', nodes: preVoters, candidate } as const]),
      ...(voters.length === 0 ? [] : [{ kind: 'vote-granted', nodes: voters, candidate, term } as const]),
    ];
  }

  #timeoutFacts({ sent, lost }: Traffic): readonly Fact[] {
    const askers = sendersOf(withPurpose([...sent, ...lost], 'pre-vote-request'));
    const isNew = (node: number): boolean =>
      sendersOf(sent).includes(node) || this.#told.nodes.get(node)?.role !== 'pre-candidate';
    const nodes = [...new Set(askers)].filter(isNew);
    return nodes.length === 0 ? [] : [{ kind: 'timed-out', nodes }];
  }

  #candidateFacts(node: number, { arrived }: Traffic): readonly Fact[] {
    const { nodes, quorum } = this.#moment;
    const now = nodes.get(node);
    const before = this.#told.nodes.get(node);
    if (now === undefined || now.role === 'leader') return [];
    if (now.role === 'candidate' && (before?.role !== 'candidate' || before.term !== now.term))
      return [{ kind: 'campaigns', node, term: now.term }];
    if (!arrived.some(message => isReply(message) && message.to === node)) return [];
    if (isCampaigning(now)) {
      const votes = { count: new Set([node, ...now.votes]).size, quorum };
      return [{ kind: 'votes-counted', node, votes, isPreVote: now.role === 'pre-candidate' }];
    }
    const ends = [...decided(this.#moment, 'defeated'), ...decided(this.#moment, 'withdrew')];
    const hasReason = ends.some(end => end.nodes.includes(node));
    return hasReason || !isCampaigning(before) ? [] : [{ kind: 'gave-up', node, term: now.term }];
  }

  #followerFacts(): readonly Fact[] {
    const { nodes, running, leader } = this.#moment;
    const leaderOf = (node: number): number => nodes.get(node)?.leader ?? node;
    const followers = running.filter(
      node => leaderOf(node) !== node && leaderOf(node) !== this.#told.nodes.get(node)?.leader,
    );
    const isLeaderNew = leader !== null && leader !== this.#told.leader;
    if (followers.length === 0) return isLeaderNew ? [{ kind: 'majority-follows', leader }] : [];
    return [...new Set(followers.map(leaderOf))].map(followed => {
      const own = followers.filter(node => leaderOf(node) === followed);
      const term = Math.max(...own.map(node => nodes.get(node)?.term ?? 0));
      return { kind: 'follows', nodes: own, leader: followed, term };
    });
  }
}
