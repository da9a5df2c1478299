/**
 * Reports the content of a data directory, for a whole cluster or for a single node, without changing any file.
 *
 * @module
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { nodeIndex, raftIdOf } from '../../store/node/peer-id.ts';
import { DiskError } from '../../store/storage/disk/disk.ts';
import { DryRunDisk } from '../../store/storage/disk/dry-run-disk.ts';
import { type DirectoryReport, inspectDirectory } from '../../store/storage/inspect.ts';
import type { ConfState, StorageIdentity } from '../../store/storage/model.ts';
import { NodeStorage } from '../../store/storage/node-storage.ts';
import { StorageError } from '../../store/storage/storage-error.ts';
import { CLUSTER_FILE, type ClusterRecord, type NodeRecord } from './cluster-file.ts';
import { DataDirectory } from './data-directory.ts';

export interface InspectedNode {
  /** Name of the node's directory. */
  readonly name: string;
  /** The node's entry in the cluster file. Null if only a node's directory was given. */
  readonly record: NodeRecord | null;
  /** Null if the node's directory cannot be read. `problem` then contains the reason. */
  readonly report: DirectoryReport | null;
  readonly problem: string | null;
}

export interface InspectedData {
  readonly path: string;
  /** Null if only a node's directory was given. */
  readonly cluster: Pick<ClusterRecord, 'clusterId' | 'founders'> | null;
  readonly nodes: readonly InspectedNode[];
}

/** Returns whether the directory belongs to a cluster or to a node. */
export const isDataDirectory = (path: string): boolean =>
  [CLUSTER_FILE, 'meta'].some(name => existsSync(join(path, name)));

/** @throws DataDirectoryError if the directory belongs neither to a cluster nor to a node */
export function inspectData(directory: string): InspectedData {
  const path = resolve(directory);
  if (!existsSync(join(path, CLUSTER_FILE)) && existsSync(join(path, 'meta'))) {
    return { path, cluster: null, nodes: [inspectNode(path, null, null)] };
  }
  const data = DataDirectory.existing(path);
  const { clusterId, founders } = data;
  const nodes = data.nodes
    .filter(record => !record.isRemoved)
    .map(record => inspectNode(data.nodeDirectory(record.node), record, ownerOf(clusterId, record)));
  return { path, cluster: { clusterId, founders }, nodes };
}

const NOBODY: ConfState = { voters: [], outgoing: [], learners: [], learnersNext: [], autoLeave: false };

const ownerOf = (clusterId: string, { node, incarnation }: NodeRecord): StorageIdentity => ({
  clusterId,
  node,
  incarnation,
  raftId: raftIdOf(nodeIndex(node), incarnation),
});

/** Number of times that the files of a running node are read before its problems count as undecided. */
const ATTEMPTS = 5;

/** A running node appends to its files and replaces them while they are read. That looks like damage, so they are read again. */
function inspectNode(path: string, record: NodeRecord | null, owner: StorageIdentity | null): InspectedNode {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const before = changeMark(path);
    const node = readNode(path, record, owner);
    const isSound = node.problem === null && node.report?.problems.length === 0;
    if (isSound || changeMark(path) === before) return node;
  }
  const problem = 'its files keep changing while they are read: stop the server to check them';
  return { name: basename(path), record, report: null, problem };
}

/** Returns a text that changes when a file of the directory changes. */
function changeMark(path: string): string {
  try {
    return readdirSync(path)
      .map(name => `${name} ${statSync(join(path, name), { throwIfNoEntry: false })?.mtimeMs}`)
      .join();
  } catch {
    return '';
  }
}

/** @param owner expected owner of the files; null if unknown */
function readNode(path: string, record: NodeRecord | null, owner: StorageIdentity | null): InspectedNode {
  const name = basename(path);
  try {
    const report = inspectDirectory(new DryRunDisk(path));
    const isEmpty = report.meta === null && report.segments.length === 0 && report.snapshots.length === 0;
    if (isEmpty) {
      return { name, record, report, problem: record?.hasStarted === true ? 'its files are gone' : null };
    }
    // Inconsistencies between the files only show when they are opened together.
    const mayStart = report.problems.every(text => text.startsWith('log-torn'));
    const problem = mayStart ? refusalOf(path, report, owner) : null;
    return { name, record, report, problem };
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return { name, record, report: null, problem: `${error.code}: ${error.message}` };
  }
}

/** Returns the reason why the node would not start, or null if it would start. */
function refusalOf(path: string, { meta }: DirectoryReport, owner: StorageIdentity | null): string | null {
  const identity = owner ?? meta;
  if (identity === null) return 'meta-missing: there is a log but no meta file';
  try {
    NodeStorage.open(new DryRunDisk(path), { ...identity, initialMembers: NOBODY }).close();
    return null;
  } catch (error) {
    if (error instanceof StorageError) return `${error.code}: ${error.message}`;
    throw error;
  }
}

/** Lists every problem of every node, each prefixed with the name of the node's directory. */
export function problemsOf({ nodes }: InspectedData): readonly string[] {
  return nodes.flatMap(({ name, report, problem }) =>
    [...(problem === null ? [] : [problem]), ...(report?.problems ?? [])].map(text => `${name}: ${text}`),
  );
}
