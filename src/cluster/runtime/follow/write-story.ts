/**
 * The way of one write: forwarded, appended, stored by a majority, committed, applied, answered. The story is about the write's entry, so
 * it outlasts the request. It ends when the reachable nodes have applied the entry, or when no log has it any more.
 *
 * @module
 */
import type { BatchIdentity } from '../../../store/node/apply/executed-batches.ts';
import { isBatch, type ObservationQuery } from '../../../store/node/status/observation.ts';
import type { EntryPosition } from '../../../store/raft/types/decision.ts';
import type { Milestone, WriteProgress } from '../../common/actions/followed.ts';
import type { Decided, Fact, FollowedMessage, MessagePurpose } from '../../common/reasons/fact.ts';
import {
  answerFacts,
  decided,
  firstGroup,
  heldFacts,
  type Moment,
  newestLeader,
  type Passage,
  type Story,
  type Traffic,
  withPurpose,
} from './story.ts';
import { doomedCopies, hasEntry, IN_NO_LOG, isSame, withoutCopy } from './write-copies.ts';
import {
  appendFacts,
  awaitsCommit,
  catchUpFacts,
  commitFacts,
  holdersOfFirst,
  isMajority,
  notStoredFacts,
  removalFacts,
  storageFacts,
  strandedFacts,
  successionFacts,
  tallyOf,
  uncommittedFacts,
  type WriteState,
} from './write-facts.ts';
import type { WriteRecord } from './write-record.ts';

export class WriteStory implements Story {
  readonly #origin: number;
  readonly #batch: BatchIdentity;
  readonly #record: WriteRecord;
  #now: WriteState;
  /** The state at the end of the previous step. */
  #told: WriteState;
  #isFirstStep = true;
  #passages: readonly Passage[] = [];
  /** All entries that have had the write, as of the previous step. */
  readonly #knownEntries: EntryPosition[] = [];
  /** The first entry of each leader that was elected during the story, by term. */
  readonly #firstEntries = new Map<number, EntryPosition>();
  /** The links on which an acknowledgement of the awaited entry has arrived, as of the previous step. */
  readonly #acknowledged = new Set<string>();
  /** A candidate asks again after each timeout, and gets the same refusal. */
  readonly #toldRefusals = new Set<string>();
  /** The nodes whose pause or full disk a step has named. The leader repeats the entry to them, which is no news. */
  readonly #toldStalls = new Set<number>();
  /** The first decision that has committed the write, and the newest one by which a leader has stepped down. */
  #commit: Decided<'committed'> | null = null;
  #stepDown: Fact | null = null;
  #toldSkips = 0;
  #wasForwarded = false;

  constructor(origin: number, batch: BatchIdentity, record: WriteRecord, moment: Moment) {
    this.#origin = origin;
    this.#batch = batch;
    this.#record = record;
    this.#now = { moment, progress: IN_NO_LOG, mayBeDeferred: false, firstEntry: null };
    this.#told = this.#now;
  }

  get write(): WriteProgress {
    const { progress, mayBeDeferred } = this.#now;
    return mayBeDeferred ? { ...progress, appliedBy: [] } : progress;
  }

  get milestones(): readonly Milestone[] {
    const { moment } = this.#now;
    const { entry, storedBy, isCommitted, appliedBy } = this.write;
    const { answer } = moment;
    const wasAppended = this.#knownEntries.length > 0;
    if (wasAppended && entry === null && answer !== null && answer.outcome !== 'done')
      return ['appended', this.#record.skipped.length > 0 ? 'skipped' : 'removed from all logs'].map(
        name => ({
          name,
          isReached: true,
        }),
      );
    const forwards = this.#passages.filter(passage => this.purposeOf(passage) === 'forward');
    const hasReachedLeader = forwards.some(({ fate }) => fate === 'arrived');
    return [
      ...(forwards.length === 0 ? [] : [{ name: 'forwarded', isReached: hasReachedLeader }]),
      { name: 'appended', isReached: entry !== null },
      { name: 'stored by a majority', isReached: isCommitted || isMajority(tallyOf(storedBy, moment)) },
      { name: 'committed', isReached: isCommitted },
      { name: 'applied', isReached: appliedBy.length > 0 },
      { name: 'answered', isReached: answer !== null && answer.outcome !== 'unknown' },
    ];
  }

  get standing(): readonly Fact[] {
    const { moment, progress } = this.#now;
    const { entry, isCommitted } = progress;
    if (entry === null && this.#knownEntries.length > 0)
      return [{ kind: 'gone', waitingNode: moment.answer === null ? this.#origin : null }];
    if (entry === null) return heldFacts(this.#origin, 'write', moment);
    if (isCommitted) return [{ kind: 'write-committed', entry, decision: this.#commit }];
    const waiting = uncommittedFacts(this.#now, entry);
    if (waiting.length > 0) return waiting;
    return [this.#stepDown ?? { kind: 'nothing', subject: 'write', hasLeader: moment.leader !== null }];
  }

  get isComplete(): boolean {
    const { entry, isCommitted, appliedBy } = this.#now.progress;
    const { answer, reached, leader } = this.#now.moment;
    if (answer === null) return false;
    if (entry === null) return true;
    // The next reports show the entry that the reply has named.
    if (this.#now.mayBeDeferred && this.#record.isExecuted) return false;
    return isCommitted && leader !== null && reached.every(node => appliedBy.includes(node));
  }

  get obstacles(): readonly Fact[] {
    const { moment, progress } = this.#now;
    const { entry, isCommitted, appliedBy } = progress;
    if (moment.answer === null) return [];
    const awaited = moment.reached.filter(node => !appliedBy.includes(node));
    if (entry !== null && isCommitted && awaited.every(node => this.#toldStalls.has(node)))
      return notStoredFacts(awaited, entry, moment);
    const stranded = strandedFacts(this.#now);
    return stranded.length === progress.copies.length ? stranded : [];
  }

  queryFor(): ObservationQuery {
    return { write: { batch: this.#batch, fromIndex: this.#record.fromIndex } };
  }

  learn(observed: Moment, passages: readonly Passage[]): void {
    const { moment, progress, mayBeDeferred, isResent } = this.#record.takeMoment(observed);
    // An entry that has skipped or deferred the write stays in the logs, so no step may report its removal.
    const told = this.#record.skipped.reduce(withoutCopy, this.#told.progress);
    const wasResent = isResent && !isSame(told.entry, progress.entry);
    this.#told = { ...this.#told, progress: wasResent ? IN_NO_LOG : told };
    this.#passages = passages;
    for (const { firstEntry } of decided(moment, 'elected'))
      this.#firstEntries.set(firstEntry.term, firstEntry);
    const { entry } = progress;
    const leader = newestLeader(moment)?.report;
    const isInherited =
      entry !== null && leader !== undefined && leader.term > entry.term && hasEntry(leader, entry);
    const firstEntry = isInherited ? (this.#firstEntries.get(leader.term) ?? null) : null;
    if (!isSame(entry, this.#now.progress.entry) || !isSame(firstEntry, this.#now.firstEntry))
      this.#acknowledged.clear();
    if (!isSame(entry, this.#now.progress.entry)) this.#toldStalls.clear();
    for (const node of this.#toldStalls) if (!moment.stalls.has(node)) this.#toldStalls.delete(node);
    this.#now = { moment, progress, mayBeDeferred, firstEntry };
  }

  purposeOf({ from, to, message }: Passage): MessagePurpose | null {
    if (message.type === 'Propose')
      return message.entries.some(({ data }) => isBatch(data, this.#batch)) ? 'forward' : null;
    const { progress, firstEntry } = this.#now;
    const { entry, storedBy, isCommitted } = progress;
    if (message.type === 'AppendEntries') {
      const { entries, prevLogIndex, commit } = message;
      if (entries.some(carried => isSame(carried, entry))) return 'entry';
      if (entries.some(carried => this.#overwrites(carried, to))) return 'new-entry';
      if (isCommitted && entry !== null && Math.min(commit, prevLogIndex + entries.length) >= entry.index)
        return 'commit';
      return entries.some(carried => isSame(carried, firstEntry)) ? 'new-entry' : null;
    }
    if (entry === null || message.term < entry.term) return null;
    if (message.type === 'Heartbeat') return isCommitted && message.commit >= entry.index ? 'commit' : null;
    if (message.type !== 'AppendEntriesReply' || message.reject) return null;
    const awaited = firstEntry?.term === message.term ? firstEntry : entry;
    const haveBothEntry = storedBy.includes(from) && storedBy.includes(to);
    return haveBothEntry && message.term === awaited.term && message.index >= awaited.index
      ? 'acknowledgement'
      : null;
  }

  isNews({ from, to, purpose }: FollowedMessage): boolean {
    const { entry, storedBy, appliedBy } = this.#told.progress;
    const isToldEntry = isSame(entry, this.#now.progress.entry);
    if (this.#toldStalls.has(to)) return false;
    switch (purpose) {
      case 'forward':
        return !storedBy.includes(to);
      case 'entry':
        return !isToldEntry || !storedBy.includes(to) || this.#needsNewEntry(to);
      case 'new-entry':
        return this.#needsNewEntry(to);
      case 'acknowledgement':
        return awaitsCommit(this.#told) && !this.#acknowledged.has(`${from} ${to}`);
      default:
        return !appliedBy.includes(to);
    }
  }

  mayConcern({ from, message }: Passage): boolean {
    if (message.type === 'AppendEntriesReply') return message.reject;
    if (message.type !== 'AppendEntries' || message.entries.length === 0) return false;
    const { moment, progress } = this.#now;
    return !progress.storedBy.includes(from) || message.term > (newestLeader(moment)?.report.term ?? 0);
  }

  /** The copies arrive one by one until a majority has the entry, so that the user can interfere between any two of them. */
  nextOf<Message extends FollowedMessage>(inFlight: readonly Message[]): readonly Message[] {
    const { moment, progress, firstEntry } = this.#now;
    const holders = firstEntry === null ? progress.storedBy : holdersOfFirst(moment, firstEntry);
    const needsCopies = awaitsCommit(this.#now) && !isMajority(tallyOf(holders, moment));
    const toWaitingOrigin = inFlight.filter(({ to }) => to === this.#origin && moment.answer === null);
    return firstGroup(
      withPurpose(inFlight, 'forward').slice(0, 1),
      needsCopies ? withPurpose(inFlight, 'entry', 'new-entry').slice(0, 1) : [],
      withPurpose(inFlight, 'acknowledgement'),
      toWaitingOrigin,
      inFlight,
    );
  }

  tell(traffic: Traffic): readonly Fact[] {
    const { moment, progress } = this.#now;
    const step = { before: this.#told, now: this.#now, traffic, knownEntries: this.#knownEntries };
    const isAnswerNew = this.#told.moment.answer === null;
    const isGone =
      progress.entry === null && this.#told.progress.entry !== null && moment.answer?.outcome !== 'done';
    // A follower catches up after the leader has appended the write, but before an older copy of the write is overwritten.
    const catchUp = catchUpFacts(step);
    const wasAppended = this.#told.progress.entry !== null;
    const facts: Fact[] = [
      ...decided(moment, 'stepped-down'),
      ...this.#refusalFacts(),
      ...decided(moment, 'elected'),
      ...successionFacts(step),
      ...(wasAppended ? catchUp : []),
      ...removalFacts(step),
      ...this.#record.skipped.slice(this.#toldSkips).map((entry): Fact => ({ kind: 'skipped', entry })),
      ...(isGone
        ? [{ kind: 'gone', waitingNode: moment.answer === null ? this.#origin : null } as const]
        : []),
      ...this.#forwardFacts(traffic),
      ...appendFacts(step),
      ...(wasAppended ? [] : catchUp),
      ...storageFacts(step),
      ...commitFacts(step),
      ...(isAnswerNew
        ? answerFacts(this.#origin, moment, progress.entry !== null && !progress.isCommitted)
        : []),
    ];
    if (facts.length === 0) facts.push(...this.#waitingFacts(traffic));
    else if (this.isComplete) facts.push(...strandedFacts(this.#now));
    const { leader } = moment;
    if (facts.length === 0 && this.isComplete && leader !== null && leader !== this.#told.moment.leader)
      facts.push({ kind: 'majority-follows', leader });
    for (const { from, to } of withPurpose(traffic.arrived, 'acknowledgement'))
      this.#acknowledged.add(`${from} ${to}`);
    for (const fact of facts) this.#remember(fact);
    this.#told = this.#now;
    this.#toldSkips = this.#record.skipped.length;
    this.#isFirstStep = false;
    return facts;
  }

  #remember(fact: Fact): void {
    if (fact.kind === 'appended') this.#knownEntries.push(fact.entry);
    if (fact.kind === 'write-committed') this.#commit ??= fact.decision;
    if (fact.kind === 'stepped-down') this.#stepDown = fact;
    if (fact.kind === 'not-stored' && fact.stall !== null)
      for (const node of fact.nodes) this.#toldStalls.add(node);
  }

  /** An entry of a later term at the same or a lower index contradicts an entry with the write. */
  #overwrites({ index, term }: EntryPosition, node: number): boolean {
    return this.#told.progress.copies.some(
      ({ entry, storedBy }) => storedBy.includes(node) && index <= entry.index && term > entry.term,
    );
  }

  /** Whether an entry of the newest leader would overwrite the write on a running node, or help to commit the write. */
  #needsNewEntry(node: number): boolean {
    const { moment, firstEntry } = this.#now;
    if (!moment.running.includes(node)) return false;
    if (doomedCopies(this.#told.progress, moment).some(({ storedBy }) => storedBy.includes(node)))
      return true;
    if (firstEntry === null || !(awaitsCommit(this.#told) || awaitsCommit(this.#now))) return false;
    return !holdersOfFirst(this.#told.moment, firstEntry).includes(node);
  }

  /** Returns the new votes that were refused because the candidate's log is behind. No other part of an election affects the write. */
  #refusalFacts(): readonly Fact[] {
    return decided(this.#now.moment, 'vote-refused').filter(refusal => {
      const key = `${refusal.candidate} ${refusal.term}`;
      if (refusal.reason.why !== 'log-behind' || this.#toldRefusals.has(key)) return false;
      this.#toldRefusals.add(key);
      return true;
    });
  }

  #forwardFacts({ sent, lost, arrived }: Traffic): readonly Fact[] {
    const [taken] = withPurpose(arrived, 'forward');
    const { copies } = this.#now.progress;
    if (taken !== undefined && !copies.some(({ storedBy }) => storedBy.includes(taken.to)))
      return [{ kind: 'not-appended', node: taken.to, stall: this.#now.moment.stalls.get(taken.to) ?? null }];
    const [forward] = withPurpose([...sent, ...lost], 'forward');
    // A retry that was lost is reported as a lost message, and not as another forward.
    if (forward === undefined || (forward.fate === 'lost' && this.#wasForwarded)) return [];
    const isRetry = this.#wasForwarded || this.#knownEntries.length > 0;
    this.#wasForwarded = true;
    return [{ kind: 'forwarded', from: forward.from, to: forward.to, isRetry }];
  }

  /** Says what the write waits for, if no log has changed. */
  #waitingFacts({ sent }: Traffic): readonly Fact[] {
    const { moment, progress, firstEntry } = this.#now;
    const [first, ...others] = sent.filter(({ to }) => moment.running.includes(to));
    if (first === undefined) return this.#isFirstStep ? heldFacts(this.#origin, 'write', moment) : [];
    const { purpose } = first;
    const messages = [first, ...withPurpose(others, purpose)];
    const wasLost = ({ to }: FollowedMessage): boolean =>
      this.#passages.some(old => old.fate === 'lost' && old.to === to && this.purposeOf(old) === purpose);
    const entry = purpose === 'acknowledgement' ? (firstEntry ?? progress.entry) : progress.entry;
    return [{ kind: 'sent', messages, index: entry?.index ?? 0, isRepeated: messages.every(wasLost) }];
  }
}
