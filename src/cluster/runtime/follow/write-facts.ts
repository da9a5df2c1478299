/**
 * Compares two moments of a followed write, and returns what has happened to its entries between them.
 *
 * @module
 */
import type { Observation } from '../../../store/node/status/observation.ts';
import type { EntryPosition } from '../../../store/raft/types/decision.ts';
import type { Fact, Tally } from '../../common/reasons/fact.ts';
import {
  decided,
  type Moment,
  newestLeader,
  receiversOf,
  rejectionsOf,
  sendersOf,
  type Traffic,
  withPurpose,
} from './story.ts';
import { authorOf, doomedCopies, hasEntry, holdersOf, isSame, nodesWhere } from './write-copies.ts';
import type { ObservedWrite } from './write-record.ts';

/** The state of a write at one moment. */
export interface WriteState extends Omit<ObservedWrite, 'isResent'> {
  /** The first entry of a later leader that has the write. That leader commits the write only together with this entry. */
  readonly firstEntry: EntryPosition | null;
}

export interface WriteStep {
  readonly before: WriteState;
  readonly now: WriteState;
  readonly traffic: Traffic;
  /** All entries that have had the write before this step. */
  readonly knownEntries: readonly EntryPosition[];
}

export const tallyOf = (nodes: readonly number[], { voters, quorum }: Moment): Tally => ({
  count: nodes.filter(node => voters.includes(node)).length,
  quorum,
});

export const isMajority = ({ count, quorum }: Tally): boolean => count >= quorum;

/** Whether the newest leader has yet to commit the entry. An earlier leader may have done so. */
export function awaitsCommit({ moment, progress: { entry, isCommitted } }: WriteState): boolean {
  return (
    !isCommitted || (newestLeader(moment)?.report.commit ?? Number.POSITIVE_INFINITY) < (entry?.index ?? 0)
  );
}

/** Returns the nodes that have the first entry of a term. Every log that ends in that term has it. */
export const holdersOfFirst = (moment: Moment, { term }: EntryPosition): readonly number[] =>
  nodesWhere(moment, ({ lastEntry }) => lastEntry.term === term);

const without = (nodes: readonly number[], others: readonly number[]): readonly number[] =>
  nodes.filter(node => !others.includes(node));

/** Says what a new leader means for the entries that were there before it. */
export function successionFacts({ before, now }: WriteStep): readonly Fact[] {
  const { moment, progress, firstEntry } = now;
  const leader = newestLeader(moment)?.node;
  if (leader === undefined || !decided(moment, 'elected').some(({ nodes }) => nodes.includes(leader)))
    return [];
  const { entry, isCommitted } = progress;
  if (entry !== null && firstEntry !== null && awaitsCommit(now))
    return [{ kind: 'inherited', leader, entry, firstEntry, isCommitted }];
  if (before.progress.isCommitted) return [];
  return doomedCopies(progress, moment).map(copy => ({ kind: 'lacked', leader, entry: copy.entry }));
}

/** Says which logs have lost an entry with the write, and why. */
export function removalFacts({ before, now }: WriteStep): readonly Fact[] {
  const truncations = decided(now.moment, 'truncated');
  return before.progress.copies.flatMap(({ entry, storedBy }): readonly Fact[] => {
    let nodes = without(storedBy, holdersOf(now.progress, entry));
    const facts: Fact[] = [];
    for (const decision of truncations.filter(({ own }) => own.index <= entry.index)) {
      const truncated = nodes.filter(node => decision.nodes.includes(node));
      if (truncated.length > 0) facts.push({ kind: 'removed', nodes: truncated, entry, decision });
      nodes = without(nodes, truncated);
    }
    return nodes.length === 0 ? facts : [...facts, { kind: 'removed', nodes, entry, decision: null }];
  });
}

export function appendFacts({ now: { moment, progress }, knownEntries }: WriteStep): readonly Fact[] {
  const added = progress.copies.filter(({ entry }) => !knownEntries.some(known => isSame(known, entry)));
  return added.map(({ entry, storedBy }, at): Fact => {
    const isDecisive = isSame(entry, progress.entry);
    const isDuplicate = !isDecisive && storedBy.some(node => progress.storedBy.includes(node));
    const repeated = isDuplicate ? 'duplicate' : 'retry';
    return {
      kind: 'appended',
      leader: authorOf(moment, entry),
      entry,
      copies: isDecisive && !progress.isCommitted ? tallyOf(storedBy, moment) : null,
      attempt: knownEntries.length + at === 0 ? 'first' : repeated,
    };
  });
}

const rejectionsIn = ({ now, traffic }: WriteStep): ReturnType<typeof rejectionsOf> =>
  rejectionsOf(now.moment, withPurpose(traffic.arrived, 'entry', 'new-entry'));

/** Says how followers catch up: a follower rejects entries, and the leader steps back in its log or sends a snapshot. */
export function catchUpFacts(step: WriteStep): readonly Fact[] {
  const { before, now } = step;
  const { moment } = now;
  const leadersLast = newestLeader(moment)?.report.lastEntry ?? null;
  const isBehind = (node: number): boolean =>
    !before.progress.appliedBy.includes(node) &&
    !isSame(before.moment.nodes.get(node)?.lastEntry ?? null, leadersLast);
  const repairs = [...decided(moment, 'stepped-back'), ...decided(moment, 'snapshot-sent')];
  return [
    ...rejectionsIn(step),
    ...repairs.filter(({ follower }) => isBehind(follower)),
    ...decided(moment, 'snapshot-accepted').filter(({ nodes }) => nodes.some(isBehind)),
  ];
}

/** Returns one fact for each reason why these nodes have not stored the entry. */
export function notStoredFacts(
  receivers: readonly number[],
  entry: EntryPosition,
  { stalls }: Moment,
): readonly Fact[] {
  return [...new Set(receivers.map(node => stalls.get(node)))].map(stall => ({
    kind: 'not-stored',
    nodes: receivers.filter(node => stalls.get(node) === stall),
    entry,
    stall: stall ?? null,
  }));
}

/** Says which nodes have stored the write's entry or the first entry of its new leader, and which receivers have not. */
export function storageFacts(step: WriteStep): readonly Fact[] {
  const { before, now, traffic, knownEntries } = step;
  const { moment, progress, firstEntry } = now;
  const { entry, storedBy, isCommitted } = progress;
  if (entry === null || !knownEntries.some(known => isSame(known, entry))) return [];
  const stored = (
    one: EntryPosition,
    holders: readonly number[],
    earlier: readonly number[],
  ): readonly Fact[] => {
    const nodes = without(holders, earlier);
    const isCounted = !isCommitted && !isMajority(tallyOf(earlier, moment));
    const copies = isCounted ? tallyOf(holders, moment) : null;
    return nodes.length === 0 ? [] : [{ kind: 'stored', nodes, entry: one, copies }];
  };
  const hasFirstEntry = firstEntry !== null && isSame(firstEntry, before.firstEntry) && awaitsCommit(before);
  const unexplained = without(receiversOf(withPurpose(traffic.arrived, 'entry')), [
    ...storedBy,
    ...rejectionsIn(step).flatMap(({ nodes }) => nodes),
  ]);
  return [
    ...stored(entry, storedBy, holdersOf(before.progress, entry)),
    ...(hasFirstEntry
      ? stored(firstEntry, holdersOfFirst(moment, firstEntry), holdersOfFirst(before.moment, firstEntry))
      : []),
    ...notStoredFacts(unexplained, entry, moment),
  ];
}

/** Returns the nodes of which a leader knows that they have an entry. The leader itself is one of them. */
const knownHolders = (report: Observation | undefined, index: number): readonly number[] =>
  report?.progress.filter(({ match }) => match >= index).map(({ node }) => node) ?? [];

/** Says why the newest leader has not committed the entry. Returns no fact if no leader runs. */
export function uncommittedFacts({ moment, firstEntry }: WriteState, entry: EntryPosition): readonly Fact[] {
  const newest = newestLeader(moment);
  if (newest === null || !moment.running.includes(newest.node)) return [];
  const { node: leader, report } = newest;
  if (!hasEntry(report, entry)) return report.term > entry.term ? [{ kind: 'lacked', leader, entry }] : [];
  if (firstEntry !== null) return [{ kind: 'inherited', leader, entry, firstEntry, isCommitted: false }];
  const known = knownHolders(report, entry.index);
  const nodes = without(known, [leader]);
  return [
    { kind: 'acknowledged', nodes, index: entry.index, receiver: leader, tally: tallyOf(known, moment) },
  ];
}

/** Says what the acknowledgements have achieved, if the leader has not committed the entry. */
function acknowledgementFacts({ now, traffic }: WriteStep, entry: EntryPosition): readonly Fact[] {
  const { moment, firstEntry } = now;
  const withheld = decided(moment, 'commit-withheld').filter(
    one => one.entry.index >= entry.index && one.nodes.some(node => hasEntry(moment.nodes.get(node), entry)),
  );
  const acknowledgements = withPurpose(traffic.arrived, 'acknowledgement');
  const facts = [...new Set(receiversOf(acknowledgements))].map((receiver): Fact => {
    const report = moment.nodes.get(receiver);
    const { index } = firstEntry !== null && report?.term === firstEntry.term ? firstEntry : entry;
    const known = knownHolders(report, index);
    const nodes = sendersOf(acknowledgements.filter(({ to }) => to === receiver));
    const tally = report?.role === 'leader' ? tallyOf(known, moment) : null;
    return { kind: 'acknowledged', nodes, index, receiver, tally };
  });
  return [...facts, ...withheld.slice(-1)];
}

export function commitFacts(step: WriteStep): readonly Fact[] {
  const { moment, progress } = step.now;
  const { entry, isCommitted, appliedBy } = progress;
  const told = step.before.progress;
  if (entry === null) return [];
  if (!isCommitted) return acknowledgementFacts(step, entry);
  const decision =
    decided(moment, 'committed').find(
      one => one.previousCommit < entry.index && entry.index <= one.entry.index,
    ) ?? null;
  const isNews = decision !== null || !told.isCommitted;
  const commit = isNews ? [{ kind: 'write-committed', entry, decision } as const] : [];
  const wasInDoubt = step.before.mayBeDeferred && told.isCommitted;
  if (step.now.mayBeDeferred) return wasInDoubt ? commit : [...commit, { kind: 'deferred', entry }];
  const nodes = without(appliedBy, wasInDoubt ? [] : told.appliedBy);
  return nodes.length === 0 ? commit : [...commit, { kind: 'applied', nodes, hasLearned: !isNews }];
}

/** Says where entries remain that the working leader will overwrite, but cannot reach. */
export function strandedFacts({ moment, progress }: WriteState): readonly Fact[] {
  const { leader, reached } = moment;
  if (leader === null) return [];
  return doomedCopies(progress, moment)
    .filter(({ storedBy }) => !storedBy.some(node => reached.includes(node)))
    .map(({ entry, storedBy }) => ({
      kind: 'stranded',
      nodes: storedBy,
      entry,
      leader,
      isStopped: !storedBy.some(node => moment.running.includes(node)),
    }));
}
