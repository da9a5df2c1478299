/**
 * Checks, without changing any file, what each node would find in its directory at its next start.
 *
 * @module
 */

import { existsSync, readdirSync } from 'node:fs';
import { messageOf } from '../../base/text/errors.ts';
import { KvError } from '../../store/kv/kv-error.ts';
import { loadMachine } from '../../store/node/load-machine.ts';
import { nodeIndex, raftIdOf } from '../../store/node/peer-id.ts';
import { DiskError } from '../../store/storage/disk/disk.ts';
import { DryRunDisk } from '../../store/storage/disk/dry-run-disk.ts';
import { type Explanation, explain } from '../../store/storage/explain.ts';
import { NodeStorage } from '../../store/storage/node-storage.ts';
import { StorageError } from '../../store/storage/storage-error.ts';
import type { NodeRecord } from './cluster-file.ts';
import type { DataDirectory } from './data-directory.ts';
import { DiskWitness, type Refusal } from './disk-witness.ts';
import { type NodeStart, nodeStartOf } from './node-start.ts';
import { hashEvidence } from './stored-hashes.ts';
import { type StoredMembership, storedMembership } from './stored-membership.ts';

/**
 * `whole`: the node starts. `missing`: its files are gone. `unused`: the node has never started. `refused`: the node
 * does not start. `differs`: the node starts, but its data differs from that of its peers.
 */
export type NodeCondition = 'whole' | 'missing' | 'unused' | 'refused' | 'differs';

export interface NodeDiagnosis {
  readonly node: number;
  readonly condition: NodeCondition;
  /** Error code of the problem. Null unless `condition` is `refused` or `differs`. */
  readonly code: string | null;
  readonly message: string;
  /** Meaning of the problem and advice. Null if there is nothing to explain. */
  readonly explanation: Explanation | null;
  /** Problems that recovery repairs automatically at the next start. */
  readonly repairs: readonly string[];
}

export interface ExaminedNode {
  readonly diagnosis: NodeDiagnosis;
  /** Cluster members according to the files of this node. Null unless the node is `whole`. */
  readonly membership: StoredMembership | null;
  /** What the files claim about the starts of the node. Absent unless the node is `whole`. */
  readonly start?: NodeStart;
}

const MISSING: Explanation = {
  meaning: 'Everything this node had promised is gone with its files.',
  advice: 'Start the cluster: the node joins again by itself, as a new member.',
  rebuildHelps: true,
};

const OUTDATED: Explanation = {
  meaning: 'The files are intact, but an older copy. They may lack votes and acknowledged entries.',
  advice:
    'Put the current files back, or start the cluster: it rebuilds the node when a majority works without it.',
  rebuildHelps: true,
};

const UNREADABLE: Explanation = {
  meaning: 'The snapshot is as it was written, but its content cannot be read.',
  advice: 'Rebuild the node from its peers.',
  rebuildHelps: true,
};

const DISK: Explanation = {
  meaning: 'The operating system could not read the files.',
  advice: 'Check the disk and the permissions of the files before anything else.',
  rebuildHelps: true,
};

/** Tries to start the node from its files, without changing them. */
export function examineNode(directory: DataDirectory, record: NodeRecord): ExaminedNode {
  const { node } = record;
  const path = directory.nodeDirectory(node);
  const nothing = { node, code: null, explanation: null, repairs: [] };
  const without = (diagnosis: NodeDiagnosis): ExaminedNode => ({ diagnosis, membership: null });
  const isEmpty = isEmptyAt(path);
  if (isEmpty instanceof DiskError) {
    return without({ ...nothing, condition: 'refused', ...reasonOf(isEmpty) });
  }
  if (isEmpty && !record.hasStarted) {
    return without({ ...nothing, condition: 'unused', message: 'it has no data yet' });
  }
  if (isEmpty) {
    const message = `${path} is empty or gone`;
    return without({ ...nothing, condition: 'missing', message, explanation: MISSING });
  }
  try {
    const { repairs, membership, start } = tryStart(directory, record, path);
    const diagnosis: NodeDiagnosis = {
      ...nothing,
      condition: 'whole',
      message: 'all files are in order',
      repairs,
    };
    return { diagnosis, membership, start };
  } catch (error) {
    return without({ ...nothing, condition: 'refused', ...reasonOf(error) });
  }
}

/** Like `examineNode`, and also asks the host's witness and compares the hashes that the nodes have stored. */
export function examineWithHashes(directory: DataDirectory, record: NodeRecord): ExaminedNode {
  const examined = examineNode(directory, record);
  const refusal = examined.start === undefined ? null : refusalOfWitness(directory, examined.start);
  if (refusal !== null) {
    return {
      diagnosis: { ...examined.diagnosis, condition: 'refused', ...refusal, explanation: OUTDATED },
      membership: null,
    };
  }
  const { node } = record;
  const index = hashEvidence(directory).different.get(node);
  if (index === undefined || examined.diagnosis.condition !== 'whole') return examined;
  const message = `its data differed from that of its peers at entry ${index}`;
  const explanation = {
    meaning:
      'The files are intact, but this node may give other answers than the others. Please report this as a bug.',
    advice: `Rebuild the node from its peers. If they are on other hosts, start the cluster and run the chaos commands "remove ${node}" and "add ${node}".`,
    rebuildHelps: true,
  };
  return {
    ...examined,
    diagnosis: { ...examined.diagnosis, condition: 'differs', code: 'state-differs', message, explanation },
  };
}

function refusalOfWitness({ clusterId, path }: DataDirectory, start: NodeStart): Refusal | null {
  const refusals: Refusal[] = [];
  new DiskWitness(clusterId, new DryRunDisk(path), (_node, refusal) => refusals.push(refusal)).opened(start);
  return refusals[0] ?? null;
}

function isEmptyAt(path: string): boolean | DiskError {
  try {
    return !existsSync(path) || readdirSync(path).length === 0;
  } catch (error) {
    return new DiskError('access-denied', path, messageOf(error));
  }
}

/**
 * @returns the reports of the node's recovery, and the members that the node has stored.
 * @throws the error that would prevent its start
 */
function tryStart(
  directory: DataDirectory,
  { node, incarnation }: NodeRecord,
  path: string,
): { readonly repairs: readonly string[]; readonly membership: StoredMembership; readonly start: NodeStart } {
  const raftId = raftIdOf(nodeIndex(node), incarnation);
  using storage = NodeStorage.open(new DryRunDisk(path), {
    clusterId: directory.clusterId,
    node,
    incarnation,
    raftId,
    initialMembers: { voters: [], outgoing: [], learners: [], learnersNext: [], autoLeave: false },
  });
  loadMachine(storage);
  const repairs = storage.recovery.reports.map(({ message }) => message);
  return {
    repairs,
    membership: storedMembership(raftId, storage),
    start: nodeStartOf(raftId, storage.recovery),
  };
}

function reasonOf(error: unknown): Pick<NodeDiagnosis, 'code' | 'message' | 'explanation'> {
  if (error instanceof StorageError) {
    return { code: error.code, message: error.message, explanation: explain(error.code) };
  }
  if (error instanceof KvError) return { code: error.code, message: error.message, explanation: UNREADABLE };
  if (error instanceof DiskError) return { code: error.code, message: error.message, explanation: DISK };
  throw error;
}
