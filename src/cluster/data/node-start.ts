/**
 * What a node's disk claims at a start, and the errors that show that the claim is false.
 *
 * @module
 */
import type { RaftId } from '../../store/raft/types/ids.ts';
import type { Epochs } from '../../store/storage/epochs.ts';

export interface NodeStart extends Epochs {
  readonly id: RaftId;
  /** Last entry that the log had at the start. */
  readonly lastIndex: number;
  /** Term of that entry. Absent in a witness that a version before 0.8 has stored. */
  readonly lastTerm?: number;
}

export const nodeStartOf = (
  id: RaftId,
  { epoch, skipped, lastIndex, lastTerm }: Required<Omit<NodeStart, 'id'>>,
): NodeStart => ({
  id,
  epoch,
  skipped,
  lastIndex,
  lastTerm,
});

const REBUILD_CODES: ReadonlySet<unknown> = new Set([
  'disk-outdated',
  'log-damaged',
  'log-gap',
  'log-short',
  'meta-damaged',
  'meta-missing',
  'snapshot-damaged',
  'snapshot-missing',
  'wrong-node',
]);

/** Whether a node that has ended with this error may have lost a promise, and must get its data from its peers as a new member. */
export const needsRebuild = (errorCode: string | null | undefined): boolean => REBUILD_CODES.has(errorCode);
