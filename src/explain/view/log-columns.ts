/**
 * Chooses the entries that a picture of several logs shows. The places where the logs differ stay in view, and the
 * stretches between them are folded. The terminal UI, the lab and the replay page share this choice.
 *
 * @module
 */

export interface LogOutline {
  /** Oldest index whose term is known. */
  readonly first: number;
  readonly last: number;
  readonly commit: number;
  /** The terms in the log, as alternating first index and term. */
  readonly shape: readonly number[];
}

export type LogColumn =
  | { readonly kind: 'entry'; readonly index: number }
  /** Stands for the entries `from` to `to`, both included. */
  | { readonly kind: 'fold'; readonly from: number; readonly to: number };

/** All widths have the same unit, for example cells or em. */
export interface LogRoom {
  readonly width: number;
  readonly foldWidth: number;
  /** Width of the column of an entry. Default: 1. */
  readonly widthOf?: (index: number) => number;
  /** Indexes that get a column before all others. They may lie after the end of all logs. */
  readonly pinned?: readonly number[];
  /** Set while a background load fills the log. Older entries than this many then get a column only for a reason, such as a difference. */
  readonly maxNewest?: number;
}

/** Number of entries on each side of a difference that are shown before older history. */
const CONTEXT = 2;
/** Number of newest entries that are shown before a long stretch of differing entries. */
const NEWEST = 6;

/** Returns the term of an entry. Null if the node does not have the entry, or if a snapshot has replaced it. */
export function termIn({ first, last, shape }: LogOutline, index: number): number | null {
  if (index < first || index > last) return null;
  for (let at = shape.length - 2; at >= 0; at -= 2) {
    if ((shape[at] ?? 0) <= index) return shape[at + 1] ?? null;
  }
  return null;
}

/** Returns the columns from left to right. Entries before the first column get no fold. */
export function logColumns(logs: readonly LogOutline[], room: LogRoom): readonly LogColumn[] {
  const shown = new Set<number>();
  let columns: readonly LogColumn[] = [];
  for (const wishes of byImportance(logs, room)) {
    for (const index of wishes) {
      if (index < 1 || shown.has(index)) continue;
      const tried = withFolds([...shown, index], room);
      if (totalWidth(tried, room) > room.width) break;
      shown.add(index);
      columns = tried;
    }
  }
  return columns;
}

/** Yields lists of indexes. The caller leaves a list at the first index that does not fit. */
function* byImportance(
  logs: readonly LogOutline[],
  { pinned = [], maxNewest }: LogRoom,
): Generator<Iterable<number>> {
  const filled = logs.filter(({ last }) => last > 0);
  const newest = Math.max(0, ...filled.map(({ last }) => last));
  const oldest = Math.min(newest, ...filled.map(({ first }) => first));
  const commit = Math.max(0, ...filled.map(log => log.commit));
  // These logs end in entries that are not committed, while another log has gone further.
  const stranded = filled.filter(log => log.commit < log.last && log.last < newest && log.commit < commit);
  const forks = forksOf(filled);
  const ends = [...new Set(filled.map(({ last }) => last))].sort((a, b) => a - b);
  const termStarts = filled.flatMap(startsOf).sort((a, b) => b - a);
  const places = [...forks, ...ends];
  const alone = (indexes: readonly number[]): number[][] =>
    indexes.filter(index => index >= oldest && index <= newest).map(index => [index]);

  yield* pinned.map(index => [index]);
  yield* alone([newest, ...places]);
  yield* alone([...forks.map(index => index - 1), ...ends.map(index => index + 1)]);
  yield downFrom(newest, Math.max(oldest, newest - NEWEST + 1));
  for (const log of stranded) yield downFrom(log.last, Math.max(oldest, log.commit));
  yield* alone(termStarts.filter(index => index > Math.min(...places)).flatMap(index => [index, index - 1]));
  for (let distance = 1; distance <= CONTEXT; distance++) {
    yield* alone([...pinned, ...places].flatMap(index => [index - distance, index + distance]));
  }
  if (maxNewest === undefined) yield downFrom(newest, oldest);
  else {
    yield downFrom(newest, Math.max(oldest, newest - maxNewest + 1));
    yield* alone(termStarts.flatMap(index => [index, index - 1]));
  }
}

function* downFrom(high: number, low: number): Generator<number> {
  for (let index = high; index >= low; index--) yield index;
}

const startsOf = ({ first, last, shape }: LogOutline): number[] =>
  shape.flatMap((index, at) => (at % 2 === 0 && index <= last ? [Math.max(first, index)] : []));

/** Returns, for each pair of logs, the first index at which they are known to have different terms. */
function forksOf(logs: readonly LogOutline[]): readonly number[] {
  const forks = new Set<number>();
  for (const [at, one] of logs.entries()) {
    for (const other of logs.slice(at + 1)) {
      const differing = [...startsOf(one), ...startsOf(other)].filter(index => {
        const [mine, theirs] = [termIn(one, index), termIn(other, index)];
        return mine !== null && theirs !== null && mine !== theirs;
      });
      if (differing.length > 0) forks.add(Math.min(...differing));
    }
  }
  return [...forks].sort((a, b) => a - b);
}

/** Puts a fold into each gap between the indexes. A gap that is no wider than a fold shows its entries. */
function withFolds(indexes: number[], room: LogRoom): readonly LogColumn[] {
  const columns: LogColumn[] = [];
  let previous: number | null = null;
  for (const index of indexes.sort((a, b) => a - b)) {
    if (previous !== null && index > previous + 1) columns.push(...gapColumns(previous + 1, index - 1, room));
    columns.push({ kind: 'entry', index });
    previous = index;
  }
  return columns;
}

function gapColumns(from: number, to: number, { foldWidth, widthOf }: LogRoom): readonly LogColumn[] {
  const entries: LogColumn[] = [];
  let width = 0;
  for (let index = from; index <= to; index++) {
    width += widthOf?.(index) ?? 1;
    if (width > foldWidth) return [{ kind: 'fold', from, to }];
    entries.push({ kind: 'entry', index });
  }
  return entries;
}

const totalWidth = (columns: readonly LogColumn[], { foldWidth, widthOf }: LogRoom): number =>
  columns.reduce(
    (sum, column) => sum + (column.kind === 'fold' ? foldWidth : (widthOf?.(column.index) ?? 1)),
    0,
  );
