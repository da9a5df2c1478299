/**
 * Decides which files of a host's history are deleted.
 *
 * To go back to an entry, a replay needs a snapshot before that entry and the log in between. So the history of a node consists of *spans*:
 * a snapshot, and the segments up to the next snapshot. Spans are deleted whole, oldest first.
 *
 * @module
 */

/** Time for which a host can go back. */
const HISTORY_MS = 60 * 60_000;
/** While there is room, one snapshot stays for each such period. Otherwise a small log could keep deleted values for days. */
const SNAPSHOT_PERIOD_MS = 10 * 60_000;
/** A node counts as down if its log is this much older than the newest log of the host. */
const DOWN_MS = 60_000;

export interface NodeFile {
  readonly path: string;
  readonly bytes: number;
  readonly writtenAtMs: number;
  /** False for a file that the node still uses. */
  readonly isHistory: boolean;
  /** Index of a snapshot, or of the entry before a segment. */
  readonly index: number;
}

export interface SnapshotFile extends NodeFile {
  /** Path of the file which says that the snapshot came from another node. Null for a node's own snapshot. */
  readonly receivedMark: string | null;
}

/** The files of one node, oldest first. */
export interface NodeFiles {
  readonly segments: readonly NodeFile[];
  readonly snapshots: readonly SnapshotFile[];
}

interface Span {
  /** Index of the snapshot with which the span begins. 0: the log begins with the first entry. Null: the snapshot is gone. */
  readonly from: number | null;
  /** The snapshot with which the next span begins. */
  readonly next: SnapshotFile;
  readonly files: readonly NodeFile[];
}

const bytesOf = (files: readonly NodeFile[]): number => files.reduce((sum, { bytes }) => sum + bytes, 0);

const filesOf = ({ segments, snapshots }: NodeFiles): readonly NodeFile[] =>
  [...segments, ...snapshots].filter(({ isHistory }) => isHistory);

export const historyBytes = (nodes: readonly NodeFiles[]): number => bytesOf(nodes.flatMap(filesOf));

/**
 * Returns the files that must be deleted, so that the rest is recent and takes at most `limitBytes`.
 *
 * @param maxBytes one span may take the history up to this size. The span that ends with a FLUSHALL is the largest, and has the lost data
 */
export function expendableFiles(
  given: readonly NodeFiles[],
  limitBytes: number,
  nowMs: number,
  maxBytes = limitBytes,
): readonly NodeFile[] {
  let nodes = given.map(node => thinned(node, SNAPSHOT_PERIOD_MS));
  const dropSpans = (isExpendable: (span: Span, node: number) => boolean): void => {
    nodes = nodes.map((node, at) => withoutSpans(node, span => isExpendable(span, at)));
  };
  const isOver = (): boolean => historyBytes(nodes) > limitBytes;
  dropSpans(({ from, next }) => from === null || next.writtenAtMs < nowMs - HISTORY_MS);
  if (isOver()) {
    // All nodes have the same entries, so one copy is enough.
    const starts = unbrokenStarts(nodes);
    const start = Math.min(...starts);
    dropSpans(({ from }, node) => node !== starts.indexOf(start) && (from ?? start) >= start);
  }
  if (isOver()) nodes = nodes.map(node => thinned(node, Number.POSITIVE_INFINITY));
  while (historyBytes(nodes) > Math.min(maxBytes, limitBytes + Math.max(0, ...nodes.flatMap(spanSizes)))) {
    const oldest = Math.min(...nodes.flatMap(node => firstSpan(node)?.next.index ?? []));
    if (oldest === Number.POSITIVE_INFINITY) nodes = [];
    dropSpans(({ next }) => next.index <= oldest);
  }
  const kept = new Set(nodes.flatMap(filesOf));
  return given.flatMap(filesOf).filter(file => !kept.has(file));
}

/** Returns null if the node has no history before its newest snapshot. */
function firstSpan({ segments, snapshots }: NodeFiles): Span | null {
  for (const next of snapshots) {
    const older = snapshots.filter(({ isHistory, index }) => isHistory && index < next.index);
    const ended = segments.filter(
      ({ isHistory }, at) => isHistory && (segments[at + 1]?.index ?? 0) <= next.index,
    );
    if (older.length + ended.length === 0) continue;
    const from = older[0]?.index ?? (ended[0]?.index === 0 ? 0 : null);
    return { from, next, files: [...older, ...ended] };
  }
  return null;
}

function spanSizes(node: NodeFiles): readonly number[] {
  const sizes: number[] = [];
  withoutSpans(node, ({ files }) => sizes.push(bytesOf(files)) > 0);
  return sizes;
}

/** Returns the snapshot, or else the first segment, from which the files lead to the present. Undefined if the host has no log yet. */
export function oldestBase(nodes: readonly NodeFiles[]): NodeFile | undefined {
  const starts = unbrokenStarts(nodes);
  const start = Math.min(...starts);
  const node = nodes[starts.indexOf(start)];
  return start === 0 ? node?.segments[0] : node?.snapshots.find(({ index }) => index === start);
}

function withoutSpans(given: NodeFiles, isExpendable: (span: Span) => boolean): NodeFiles {
  let node = given;
  for (let span = firstSpan(node); span !== null && isExpendable(span); span = firstSpan(node)) {
    const files = new Set(span.files);
    node = {
      segments: node.segments.filter(file => !files.has(file)),
      snapshots: node.snapshots.filter(file => !files.has(file)),
    };
  }
  return node;
}

/** Drops each snapshot that is larger than the log since the previous one, and at most `periodMs` newer. A replay of that log replaces it. */
function thinned({ segments, snapshots }: NodeFiles, periodMs: number): NodeFiles {
  const kept: SnapshotFile[] = [];
  for (const snapshot of snapshots) {
    const previous = kept.at(-1);
    const isReplaceable =
      previous !== undefined &&
      snapshot.isHistory &&
      snapshot.receivedMark === null &&
      snapshot.writtenAtMs - previous.writtenAtMs <= periodMs &&
      snapshot.bytes >
        bytesOf(segments.filter(({ index }) => previous.index < index && index < snapshot.index));
    if (!isReplaceable) kept.push(snapshot);
  }
  return { segments, snapshots: kept };
}

/** Returns for each node the index from which its files lead to the present without a gap. Infinity if the node is down. */
function unbrokenStarts(nodes: readonly NodeFiles[]): readonly number[] {
  const writtenAtMs = ({ segments }: NodeFiles): number => segments.at(-1)?.writtenAtMs ?? 0;
  const newestMs = Math.max(...nodes.map(writtenAtMs));
  return nodes.map(node => {
    if (writtenAtMs(node) < newestMs - DOWN_MS) return Number.POSITIVE_INFINITY;
    const received = node.snapshots.findLast(({ receivedMark }) => receivedMark !== null);
    return received?.index ?? (node.segments[0]?.index === 0 ? 0 : (node.snapshots[0]?.index ?? 0));
  });
}
