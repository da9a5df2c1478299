/**
 * Records the election or the repair of logs that a fault may cause, or what happens between two captions of a lesson. The recorder only listens: it holds no
 * message back, and asks no node.
 *
 * All frames pass the router during a recording, so a recording ends as soon as the election is decided or is no longer expected.
 *
 * @module
 */

import { isPerfect } from '../../../contract/link-faults.ts';
import type { ClusterStatus, RaftStatus } from '../../../contract/status/status.ts';
import type { LogStatus } from '../../../store/node/trace/log-status.ts';
import type { RaftReport } from '../../../store/node/trace/reporter.ts';
import { decodeMessage } from '../../../store/node/wire/codec.ts';
import { MESSAGE_KINDS } from '../../../store/node/wire/frame.ts';
import {
  type Campaign,
  type Episode,
  isRepairStep,
  isWon,
  type RecordedElection,
  type RecordedMessage,
  type RecordingKind,
  type StatusExcerpt,
  withLog,
} from '../../common/actions/recorded-election.ts';
import { Episodes } from '../../common/history/episodes.ts';
import { History } from '../../common/history/history.ts';
import { isRepair, repairedBy } from '../../common/reasons/fact.ts';
import type { PackedMessage } from '../../router/frame-pack.ts';
import type { MessageFate, MessageTap } from '../../router/message-tap.ts';
import { canElect, majorityOf, type ObservedCluster } from './cluster-observer.ts';

const POLL_MS = 50;
/** A leader notices within this number of the longest election timeouts that it has lost its majority, and is then replaced. */
const AWAITED_TIMEOUTS = 3;
/** Under random loss, a leader can last for some seconds, and its successor can need many rounds. */
const MIN_AWAITED_MS = 5_000;
const LEADERLESS_LIMIT_MS = 20_000;
const REPAIR_LIMIT_MS = 30_000;
const LESSON_LIMIT_MS = 120_000;
/** A record keeps only its last episodes, because each takes some seconds to play. */
const MAX_EPISODES = 12;
const MAX_REPAIR_STEPS = 16;
/** A leader finds each returning node with its next heartbeat, so their repairs begin at different times. */
const REPAIRS_APART_MS = 200;

/** What a message does in an election. `term` is that of the election; null: the message does not tell it. */
export type Meaning = Pick<RecordedMessage, 'purpose' | 'isPreVote'> & { readonly term: number | null };

export interface ElectionRecorderParts extends Pick<ObservedCluster, 'status' | 'later'> {
  readonly tap: MessageTap;
  /** The time between the nodes. */
  readonly passedMs: () => number;
  /** The clock by which the nodes date their reports. */
  readonly sharedMs: () => number;
  readonly timeouts: { readonly electionTimeoutMinMs: number; readonly electionTimeoutMaxMs: number };
  /** Reads the messages of another program. Returns null for a message that belongs to no election. */
  readonly meaningOf?: (message: PackedMessage, from: number, to: number) => Meaning | null;
}

function fateOf(fate: MessageFate): Pick<RecordedMessage, 'fate' | 'cause'> {
  if (fate === 'delivered') return { fate: 'arrived' };
  if (fate === 'held') return { fate: 'in-flight' };
  const isFull = fate === 'overflow' || fate === 'mailbox-full';
  return { fate: 'lost', cause: isFull ? 'overflow' : fate };
}

/** A lesson chooses its candidates by dropping the pre-votes of all other nodes. That is no part of what it tells. */
const isFiltered = ({ preVote }: Campaign): boolean =>
  preVote.requests.length > 0 && preVote.requests.every(({ cause }) => cause === 'filter');

/** Without a lesson, a record ends with its winner, and says nothing about logs and members. */
function ofElection(episodes: readonly Episode[]): readonly Episode[] {
  const end = episodes.findLastIndex(isWon) + 1 || episodes.length;
  return episodes.slice(0, end).filter(one => one.kind === 'round' || one.fact.kind === 'stepped-down');
}

/** Adds the finished repairs. The failed rounds of returning nodes do not belong to a repair, but the end of a former leader does. */
function ofFault(episodes: readonly Episode[], unrepaired: readonly number[]): readonly Episode[] {
  const isFinished = (one: Episode): boolean =>
    one.kind === 'moment' &&
    isRepair(one.fact) &&
    repairedBy(one.fact).some(node => !unrepaired.includes(node));
  const hasRounds = episodes.some(isWon) || !episodes.some(isFinished);
  const election = ofElection(episodes).filter(({ kind }) => hasRounds || kind === 'moment');
  return episodes.filter(one => election.includes(one) || isFinished(one));
}

/** A repair is told from its beginning. */
function shortened(episodes: readonly Episode[]): readonly Episode[] {
  const kept = [
    ...episodes.filter(one => !isRepairStep(one)).slice(-MAX_EPISODES),
    ...episodes.filter(isRepairStep).slice(0, MAX_REPAIR_STEPS),
  ];
  return episodes.filter(one => kept.includes(one));
}

/** These reports begin no episode, and win no election. */
const ANSWERS: ReadonlySet<RaftReport['kind']> = new Set(['granted', 'vote-refused', 'counted']);

const excerptOf = ({ atMs, nodes, links, calls = [] }: ClusterStatus): StatusExcerpt => ({
  atMs,
  nodes: nodes.map(({ durations: _durations, ...node }) => node),
  links: links.filter(({ faults }) => !isPerfect(faults)),
  calls,
});

export class ElectionRecorder {
  readonly #parts: ElectionRecorderParts;
  readonly #history = new History();
  /** The log in the newest report of each node, and the status of that node which is older than this log. */
  readonly #logs = new Map<
    number,
    { readonly log: LogStatus; readonly older: RaftStatus | null | undefined }
  >();
  #id = 0;
  #kind: RecordingKind = 'election';
  #episodes = new Episodes(this.#history);
  /** Reports and messages take different ways, so they wait here until they can be sorted by time. */
  #waiting: { readonly atMs: number; readonly add: () => void }[] = [];
  /** Until a node is a candidate, the messages of leaders need no look. */
  #hasCandidate = false;
  #startMs = 0;
  #repairedMs = 0;
  /** When the recorder first saw this winner. */
  #won: { readonly winner: Campaign; readonly atMs: number } | null = null;
  /** Null while nothing is recorded. */
  #stopListening: (() => void) | null = null;
  #cancelPoll = (): void => {};

  constructor(parts: ElectionRecorderParts) {
    this.#parts = parts;
  }

  get isRecording(): boolean {
    return this.#stopListening !== null;
  }

  /** Call this for each report of a node, also while nothing is recorded. Another program reports no log. */
  report(node: number, report: RaftReport, atMs: number, log?: LogStatus): void {
    this.#hasCandidate ||= report.kind === 'became' && report.role === 'candidate';
    if (isRepair(report)) this.#repairedMs = this.#parts.passedMs();
    if (this.#stopListening === null) this.#history.take(node, report);
    else {
      const status = this.#parts.status();
      if (log !== undefined) this.#logs.set(node, { log, older: status.nodes[node]?.raft });
      const before = ANSWERS.has(report.kind) ? undefined : this.#excerptOf(status);
      const add = (): void =>
        this.#episodes.take(node, report, before && this.#withSender(before, report), log);
      this.#waiting.push({ atMs, add });
    }
  }

  #excerptOf(status: ClusterStatus): StatusExcerpt {
    let excerpt = excerptOf(status);
    for (const [node, { log, older }] of this.#logs)
      if (status.nodes[node]?.raft?.tailTerms === older?.tailTerms) excerpt = withLog(excerpt, node, log);
    return excerpt;
  }

  /** The status of a leader may be older than the entries that it has sent. Its next status has them. */
  #withSender(excerpt: StatusExcerpt, report: RaftReport): StatusExcerpt {
    if (report.kind !== 'caught-up' && report.kind !== 'offered' && report.kind !== 'append-rejected')
      return excerpt;
    const sent = report.kind === 'caught-up' ? report.index : report.previous.index;
    const known = excerpt.nodes[report.leader]?.raft;
    if (known == null || known.lastIndex >= sent) return excerpt;
    const later = this.#parts.status().nodes[report.leader]?.raft;
    return later?.term === known.term ? withLog(excerpt, report.leader, later) : excerpt;
  }

  /** Call this when a node stops running. */
  nodeEnded(node: number): void {
    if (this.#stopListening === null) this.#history.end(node);
    else this.#waiting.push({ atMs: this.#parts.sharedMs(), add: () => this.#history.end(node) });
  }

  /** Replaces the previous recording. Returns the id of the new one. */
  begin(kind: RecordingKind): number {
    const { tap, passedMs } = this.#parts;
    this.end();
    this.#kind = kind;
    this.#episodes = new Episodes(this.#history);
    this.#startMs = passedMs();
    this.#won = null;
    this.#hasCandidate = false;
    this.#stopListening = tap.listen((from, to, message, fate) => this.#hear(from, to, message, fate));
    this.#pollLater();
    return ++this.#id;
  }

  end(): void {
    this.#cancelPoll();
    this.#stopListening?.();
    this.#stopListening = null;
    this.#addUntil(Number.POSITIVE_INFINITY);
  }

  /** Returns what the newest recording has so far. */
  read(): RecordedElection {
    this.#addUntil(Number.POSITIVE_INFINITY);
    const { voters, quorum, leader } = majorityOf(this.#parts.status());
    const episodes = this.#episodes.list(campaign => this.#kind === 'lesson' && isFiltered(campaign));
    const ofKind = {
      lesson: episodes,
      election: ofElection(episodes),
      fault: ofFault(episodes, this.#episodes.unrepaired ?? []),
    };
    return {
      id: this.#id,
      voters: voters.length,
      quorum,
      episodes: shortened(ofKind[this.#kind]),
      hasLeader: leader !== null,
      isOver: this.#stopListening === null,
    };
  }

  #hear(from: number, to: number, packed: PackedMessage, fate: MessageFate): void {
    const { meaningOf, sharedMs } = this.#parts;
    const meaning =
      meaningOf === undefined ? raftMeaningOf(packed, this.#hasCandidate) : meaningOf(packed, from, to);
    if (meaning === null) return;
    const { term, ...purpose } = meaning;
    const message = { from, to, ...purpose, ...fateOf(fate) };
    this.#waiting.push({ atMs: sharedMs(), add: () => this.#episodes.hear({ message, term }) });
  }

  #addUntil(atMs: number): void {
    const sorted = this.#waiting.sort((one, other) => one.atMs - other.atMs);
    this.#waiting = sorted.filter(item => item.atMs > atMs);
    for (const item of sorted) if (item.atMs <= atMs) item.add();
  }

  #pollLater(): void {
    const { later, sharedMs } = this.#parts;
    const sinceMs = sharedMs();
    this.#cancelPoll = later(() => {
      this.#addUntil(sinceMs);
      if (this.#kind === 'lesson') this.#followLesson();
      if (this.#isDone()) this.end();
      else this.#pollLater();
    }, POLL_MS);
  }

  /** A lesson may repair its fault before the replay, so the record must keep the times before and after the repair apart. */
  #followLesson(): void {
    const { passedMs, timeouts } = this.#parts;
    const { winner } = this.#episodes;
    if (winner === undefined) return;
    if (this.#won?.winner !== winner) this.#won = { winner, atMs: passedMs() };
    if (passedMs() - this.#won.atMs >= timeouts.electionTimeoutMinMs) this.#episodes.closeRound();
  }

  #isDone(): boolean {
    const { passedMs, timeouts, status } = this.#parts;
    const nowMs = passedMs();
    const waitedMs = nowMs - this.#startMs;
    if (this.#kind === 'lesson') return waitedMs >= LESSON_LIMIT_MS;
    const { winner } = this.#episodes;
    const unrepaired = this.#kind === 'fault' ? this.#episodes.unrepaired : null;
    const isRepairing =
      unrepaired !== null && (unrepaired.length > 0 || nowMs - this.#repairedMs < REPAIRS_APART_MS);
    if (winner !== undefined) {
      this.#won ??= { winner, atMs: nowMs };
      const { vote, followers } = winner;
      const isSettled = (voter: number): boolean =>
        vote.answers.some(({ from, fate }) => from === voter && fate !== 'in-flight') &&
        followers.includes(voter);
      const areAllSettled = vote.requests.every(({ to, fate }) => fate === 'lost' || isSettled(to));
      return (areAllSettled && !isRepairing) || nowMs - this.#won.atMs >= timeouts.electionTimeoutMinMs;
    }
    if (isRepairing) return waitedMs >= REPAIR_LIMIT_MS;
    if (unrepaired !== null && majorityOf(status()).leader !== null) return true;
    const awaitedMs = AWAITED_TIMEOUTS * timeouts.electionTimeoutMaxMs;
    if (waitedMs < awaitedMs) return false;
    const now = status();
    if (majorityOf(now).leader !== null) return waitedMs >= MIN_AWAITED_MS;
    return !canElect(now) || waitedMs >= awaitedMs + LEADERLESS_LIMIT_MS;
  }
}

function raftMeaningOf({ kind, bytes }: PackedMessage, hasCandidate: boolean): Meaning | null {
  const name = MESSAGE_KINDS[kind] ?? '';
  const mayAnnounce = hasCandidate && (name === 'AppendEntries' || name === 'Heartbeat');
  if (!mayAnnounce && !name.includes('Vote')) return null;
  const message = decodeMessage(kind, bytes);
  const { type, term } = message;
  if (type === 'PreVote' || type === 'RequestVote')
    return { purpose: type === 'PreVote' ? 'pre-vote-request' : 'vote-request', term };
  if (type !== 'PreVoteReply' && type !== 'RequestVoteReply') return { purpose: 'announcement', term };
  const phase = type === 'PreVoteReply' ? ({ isPreVote: true } as const) : {};
  // A yes has the term of its request, but a no has the term of the voter.
  return message.reject ? { purpose: 'no', term: null, ...phase } : { purpose: 'yes', term, ...phase };
}
