/**
 * Finds the entries that contain one write in the reports of the nodes. A write that was sent again can be in several entries.
 *
 * @module
 */
import type { Observation } from '../../../store/node/status/observation.ts';
import type { EntryPosition } from '../../../store/raft/types/decision.ts';
import type { WriteCopy, WriteProgress } from '../../common/actions/followed.ts';
import { type Moment, newestLeader } from './story.ts';

export const IN_NO_LOG: WriteProgress = {
  entry: null,
  appendedBy: null,
  storedBy: [],
  isCommitted: false,
  appliedBy: [],
  copies: [],
};

export const isSame = (one: EntryPosition | null, other: EntryPosition | null): boolean =>
  one?.index === other?.index && one?.term === other?.term;

export const hasEntry = (report: Observation | undefined, entry: EntryPosition): boolean =>
  report?.entries.some(own => isSame(own, entry)) === true;

export const holdersOf = ({ copies }: WriteProgress, entry: EntryPosition): readonly number[] =>
  copies.find(copy => isSame(copy.entry, entry))?.storedBy ?? [];

export const nodesWhere = ({ nodes }: Moment, holds: (report: Observation) => boolean): readonly number[] =>
  [...nodes].flatMap(([node, report]) => (holds(report) ? [node] : [])).sort((a, b) => a - b);

/** Returns the node that has appended the entry, if that node still leads in the entry's term. */
export const authorOf = (moment: Moment, { term }: EntryPosition): number | null =>
  nodesWhere(moment, report => report.role === 'leader' && report.term === term)[0] ?? null;

/**
 * The first committed entry takes effect. Before a commit, the first one in the log of the newest leader counts, or else the one of the
 * newest term.
 */
function decisiveEntry(moment: Moment): EntryPosition | null {
  const reports = [...moment.nodes.values()];
  const committed = reports.flatMap(({ entries, commit }) => entries.filter(({ index }) => index <= commit));
  const [first] = committed.sort((one, other) => one.index - other.index);
  const all = reports.flatMap(({ entries }) => entries);
  const [newest] = all.sort((one, other) => other.term - one.term || one.index - other.index);
  return first ?? newestLeader(moment)?.report.entries[0] ?? newest ?? null;
}

function allEntries({ nodes }: Moment): readonly EntryPosition[] {
  const all = [...nodes.values()].flatMap(({ entries }) => entries);
  return all
    .filter((entry, at) => all.findIndex(other => isSame(other, entry)) === at)
    .sort((one, other) => one.term - other.term || one.index - other.index);
}

/** @param known the progress at the previous moment */
export function progressAt(moment: Moment, known: WriteProgress): WriteProgress {
  const entry = known.isCommitted ? known.entry : decisiveEntry(moment);
  if (entry === null) return IN_NO_LOG;
  const isCommitted =
    known.isCommitted ||
    nodesWhere(moment, report => hasEntry(report, entry) && report.commit >= entry.index).length > 0;
  const hasApplied = (report: Observation): boolean => isCommitted && report.applied >= entry.index;
  // A snapshot may have replaced an entry that the node has applied.
  const storedBy = nodesWhere(moment, report => hasEntry(report, entry) || hasApplied(report));
  const others = allEntries(moment)
    .filter(other => !isSame(other, entry))
    .map(
      (other): WriteCopy => ({
        entry: other,
        storedBy: nodesWhere(moment, report => hasEntry(report, other)),
      }),
    );
  return {
    entry,
    appendedBy: authorOf(moment, entry) ?? (isSame(known.entry, entry) ? known.appendedBy : null),
    storedBy,
    isCommitted,
    appliedBy: nodesWhere(moment, hasApplied),
    copies: [{ entry, storedBy }, ...others],
  };
}

/** Returns the moment with other `entries` in each report. */
export function withEntries(
  moment: Moment,
  entriesOf: (report: Observation) => readonly EntryPosition[],
): Moment {
  const nodes = [...moment.nodes].map(
    ([node, report]) => [node, { ...report, entries: entriesOf(report) }] as const,
  );
  return { ...moment, nodes: new Map(nodes) };
}

/** Returns the progress as if that entry had never held the write. */
export function withoutCopy(progress: WriteProgress, entry: EntryPosition): WriteProgress {
  const copies = progress.copies.filter(copy => !isSame(copy.entry, entry));
  return { ...(isSame(progress.entry, entry) ? IN_NO_LOG : progress), copies };
}

/** Returns the copies that the newest leader lacks, and so overwrites. */
export function doomedCopies(
  { copies, entry, isCommitted }: WriteProgress,
  moment: Moment,
): readonly WriteCopy[] {
  const leader = newestLeader(moment)?.report;
  if (leader === undefined) return [];
  return copies.filter(copy => {
    const isSafe = (isCommitted && isSame(copy.entry, entry)) || hasEntry(leader, copy.entry);
    return !isSafe && leader.term > copy.entry.term;
  });
}
