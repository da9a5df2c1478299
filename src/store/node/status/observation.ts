/**
 * What a node reports while a user follows a command or an election. Observing a node changes nothing that it does.
 *
 * @module
 */
import { BATCH_HEADER_BYTES, readHeader } from '../../kv/batch/batch.ts';
import { PART, partOf } from '../../kv/batch/batch-parts.ts';
import type { EntryPosition } from '../../raft/types/decision.ts';
import type { Role } from '../../raft/types/ready.ts';
import type { NodeStorage } from '../../storage/node-storage.ts';
import type { BatchIdentity, ExecutedBatches, Execution } from '../apply/executed-batches.ts';
import type { NodeParts } from '../loop/node-parts.ts';
import type { ReadProgress } from '../reads/reads.ts';
import type { DecisionMark, NodeDecision } from '../trace/decision-log.ts';

/** The newest requests that a node has accepted from its clients. */
export interface NewestRequests {
  readonly batch: BatchIdentity;
  readonly readId: number;
}

export interface ObservationQuery {
  /** The batch to look for, and the lowest index that it can have. */
  readonly write?: { readonly batch: BatchIdentity; readonly fromIndex: number };
  /** A read that this node has accepted. */
  readonly readId?: number;
  /** The newest decision that the observer knows. Absent: it wants none of the earlier decisions. */
  readonly decisionsAfter?: DecisionMark | undefined;
}

export interface Observation {
  /** Whether the node has handled all its input, and its disk has finished writing. */
  readonly isIdle: boolean;
  readonly role: Role;
  readonly term: number;
  readonly vote: number | null;
  readonly leader: number | null;
  readonly commit: number;
  readonly applied: number;
  readonly lastEntry: EntryPosition;
  /** Leader: for each member, the highest index that the member has acknowledged. */
  readonly progress: readonly { readonly node: number; readonly match: number }[];
  /** The decisions after the one that the query names, oldest first, and the mark of the newest one. */
  readonly decisions: readonly NodeDecision[];
  readonly decisionMark: DecisionMark;
  /** The nodes whose votes or pre-votes this candidate has counted. */
  readonly votes: readonly number[];
  /** The entries of this node's log that contain the batch. A batch that was sent again can be in several entries. */
  readonly entries: readonly EntryPosition[];
  /** Those of `entries` that this node has passed without executing the batch, and before any entry that has executed it. */
  readonly skipped: readonly EntryPosition[];
  /** Null: the node does not remember that it has executed the batch. */
  readonly execution: Execution | null;
  /** Null: the node does not know the read, or has answered it. */
  readonly read: ReadProgress | null;
}

/** Limits of the search for a batch. A batch enters the log soon after the index at which the search begins. */
const MAX_SEARCHED_ENTRIES = 5_000;
const MAX_SEARCHED_BYTES = 16 * 1024 * 1024;

export function isBatch(data: Uint8Array, { origin, epoch, sequence }: BatchIdentity): boolean {
  if (data.length < BATCH_HEADER_BYTES) return false;
  const header = readHeader(data);
  return header.origin === origin && header.epoch === epoch && header.sequence === sequence;
}

/** A large batch is split into parts. Its first part has its header, and its last part executes it. */
export function entriesWith(
  storage: NodeStorage,
  batch: BatchIdentity,
  fromIndex: number,
): readonly EntryPosition[] {
  const from = Math.max(fromIndex, storage.firstIndex());
  const end = Math.min(storage.lastIndex() + 1, from + MAX_SEARCHED_ENTRIES);
  if (from >= end) return [];
  const found: EntryPosition[] = [];
  let isInParts = false;
  for (const { type, data, index, term } of storage.entries(from, end, MAX_SEARCHED_BYTES)) {
    if (type !== 'normal') continue;
    const part = partOf(data);
    if (part === PART.first) isInParts = isBatch(data.subarray(BATCH_HEADER_BYTES), batch);
    const hasBatch = part === PART.none ? isBatch(data, batch) : part === PART.last && isInParts;
    if (hasBatch) found.push({ index, term });
  }
  return found;
}

function skippedOf(
  entries: readonly EntryPosition[],
  execution: Execution | null,
  executed: ExecutedBatches,
): readonly EntryPosition[] {
  const end = execution?.entry.index ?? executed.last.index + 1;
  return entries.filter(({ index }) => index >= executed.fromIndex && index < end);
}

/** The parts of an observation that depend on the query. */
export function answerQuery(
  { storage, reads, decisions, applier }: Pick<NodeParts, 'storage' | 'reads' | 'decisions' | 'applier'>,
  { write, readId, decisionsAfter }: ObservationQuery,
): Pick<Observation, 'entries' | 'skipped' | 'execution' | 'read' | 'decisions' | 'decisionMark'> {
  const entries = write === undefined ? [] : entriesWith(storage, write.batch, write.fromIndex);
  const execution = write === undefined ? null : applier.executed.find(write.batch);
  return {
    decisions: decisions.read(decisionsAfter ?? decisions.mark),
    decisionMark: decisions.mark,
    entries,
    skipped: skippedOf(entries, execution, applier.executed),
    execution,
    read: readId === undefined ? null : reads.progressOf(readId),
  };
}
