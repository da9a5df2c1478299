/**
 * What one node knows about batches without an outcome. The report is a `debug` variable, so that it also reaches other hosts.
 *
 * @module
 */
import type { EntryPosition } from '../../raft/types/decision.ts';
import type { BatchIdentity, Execution } from '../apply/executed-batches.ts';
import type { NodeParts } from '../loop/node-parts.ts';
import { entriesWith } from './observation.ts';

export interface BatchQuery extends BatchIdentity {
  /** The index of an entry that has held the batch; 0: none is known. */
  readonly index: number;
}

export interface BatchEvidence {
  /** Null: the node has not executed the batch between `recordedFrom` and `applied`. */
  readonly execution: Execution | null;
  /** The entries of this node's log that hold the batch and are not applied yet. */
  readonly copies: readonly EntryPosition[];
  /** The term of the applied entry at the index of the query; null: that entry is not applied, or no longer in the log. */
  readonly appliedTerm: number | null;
  /** Whether this node is the origin of the batch, and still resends it. */
  readonly isSending: boolean;
}

export interface BatchReport {
  readonly term: number;
  /** The last index of a leader that has appended all batches that it has received. Null on any other node. */
  readonly leadsUpTo: number | null;
  readonly recordedFrom: number;
  readonly applied: EntryPosition;
  /** In the order of the queries. */
  readonly batches: readonly BatchEvidence[];
}

const PREFIX = 'batches:';
const QUERY = /^(\d{1,15})\.(\d{1,15})\.([1-9]\d{0,14})\.(\d{1,15})$/;

export const batchesVariable = (queries: readonly BatchQuery[]): string =>
  PREFIX + queries.map(({ origin, epoch, sequence, index }) => [origin, epoch, sequence, index].join('.'));

/** Returns null if the variable is not one of `batchesVariable`. */
export function batchQueriesIn(variable: string): readonly BatchQuery[] | null {
  if (!variable.startsWith(PREFIX)) return null;
  const queries: BatchQuery[] = [];
  for (const text of variable.slice(PREFIX.length).split(',')) {
    const numbers = QUERY.exec(text)?.slice(1).map(Number);
    if (numbers === undefined) return null;
    const [origin = 0, epoch = 0, sequence = 0, index = 0] = numbers;
    queries.push({ origin, epoch, sequence, index });
  }
  return queries;
}

export function reportBatches(parts: NodeParts, queries: readonly BatchQuery[]): BatchReport {
  const { raft, storage, applier, proposals, proposer, options } = parts;
  const { executed } = applier;
  const applied = executed.last;
  const isInLog = (index: number): boolean => index >= storage.firstIndex() && index <= applied.index;
  const isOwn = ({ origin, epoch }: BatchQuery): boolean =>
    origin === options.raftId && epoch === options.epoch;
  return {
    term: raft.term,
    leadsUpTo: raft.role === 'leader' && !proposer.holdsBatches ? raft.lastIndex : null,
    recordedFrom: executed.fromIndex,
    applied,
    batches: queries.map(query => ({
      execution: executed.find(query),
      copies: entriesWith(storage, query, applied.index + 1),
      appliedTerm: isInLog(query.index) ? (raft.termAt(query.index) ?? null) : null,
      isSending: isOwn(query) && proposals.has(query.sequence),
    })),
  };
}
