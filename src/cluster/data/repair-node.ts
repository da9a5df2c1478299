/**
 * Explains why a node of a stopped cluster does not start, and moves its files aside on request. The next start then rebuilds the node like
 * any other that has lost its files. The other nodes must be an intact majority, because that rebuild would otherwise wait for ever.
 *
 * @module
 */
import { shellCommand } from '../../base/text/shell.ts';
import { nodeOf } from '../../store/node/peer-id.ts';
import type { RaftId } from '../../store/raft/types/ids.ts';
import { DataDirectory } from './data-directory.ts';
import { type ExaminedNode, examineWithHashes, type NodeDiagnosis } from './diagnose-node.ts';
import { EntryCrashes, replayedState } from './replayed-state.ts';
import {
  idOf,
  isNewer,
  majorityOf,
  nodesOf,
  type StoredMembership,
  voterGroups,
} from './stored-membership.ts';

type RepairErrorCode =
  | 'no-such-node'
  /** The node can start with its current files. */
  | 'nothing-to-repair'
  /** A rebuild would not help. */
  | 'no-rebuild'
  /** Without this node, the intact nodes are not a majority. */
  | 'quorum-at-risk';

/** Thrown if a node cannot be rebuilt. Nothing was changed. */
export class RepairError extends Error {
  override readonly name = 'RepairError';
  readonly code: RepairErrorCode;
  constructor(code: RepairErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

export interface RepairPlan {
  readonly diagnosis: NodeDiagnosis;
  /** Diagnoses of the other nodes in this directory. */
  readonly peers: readonly PeerDiagnosis[];
  /** Nodes that vote, according to the newest intact log. If no peer is intact, according to `cluster.json`. */
  readonly voters: readonly number[];
  /** Number of voters that must be intact, not counting the node itself. */
  readonly quorum: number;
  /** Reason why the node must not be rebuilt. Null if a rebuild is allowed. */
  readonly objection: RepairError | null;
}

export interface PeerDiagnosis extends NodeDiagnosis {
  /** True if the node has a vote. A node that is joining or was removed has no vote. */
  readonly isVoter: boolean;
}

/** Checks the node and its peers without changing anything. @throws DataDirectoryError, RepairError `no-such-node` */
export function planRepair(path: string, node: number): RepairPlan {
  return planIn(DataDirectory.existing(path), node);
}

/** Like `planRepair`, but also applies the log of a node whose files are intact. An entry that crashes the node is in the log of its peers too. */
export async function planRepairWithReplay(path: string, node: number): Promise<RepairPlan> {
  const plan = planRepair(path, node);
  if (plan.diagnosis.condition !== 'whole') return plan;
  try {
    await replayedState(path, { node });
    return plan;
  } catch (error) {
    if (!(error instanceof EntryCrashes)) throw error;
    const explanation = {
      meaning:
        'The files are intact, but every node crashes when it applies this entry. Please report this as a bug.',
      advice: `Save the data without the entry, then restore the file: raftkv backup FILE --data ${shellCommand([path])} --skip-entry ${error.entry.index}`,
      rebuildHelps: false,
    };
    const { code, message } = error;
    const diagnosis: NodeDiagnosis = { ...plan.diagnosis, condition: 'refused', code, message, explanation };
    return {
      ...plan,
      diagnosis,
      objection: new RepairError('no-rebuild', 'its peers would send it the same entry'),
    };
  }
}

/**
 * Moves the node's files aside. At the next start, the node joins under its next incarnation and receives all data from
 * its peers. No other process may use the directory meanwhile (`DirectoryLock`).
 * @returns the new path of the files, or null if there were none.
 * @throws RepairError, DataDirectoryError
 */
export function rebuildNode(path: string, node: number): string | null {
  const directory = DataDirectory.existing(path);
  const { objection } = planIn(directory, node);
  if (objection !== null) throw objection;
  return directory.replaceNode(node);
}

function planIn(directory: DataDirectory, node: number): RepairPlan {
  const members = directory.nodes.filter(record => !record.isRemoved);
  const own = members.find(record => record.node === node);
  if (own === undefined) {
    const known = members.map(record => record.node).join(', ');
    throw new RepairError('no-such-node', `there is no member ${node} in ${directory.path}, only ${known}`);
  }
  const { diagnosis } = examineWithHashes(directory, own);
  const examined = members
    .filter(record => record !== own)
    .map(record => ({ ...examineWithHashes(directory, record), id: idOf(record) }));
  const groups = groupsOf(directory, examined);
  const [inForce = []] = groups;
  const peers = examined.map(peer => ({ ...peer.diagnosis, isVoter: inForce.includes(peer.id) }));
  return {
    diagnosis,
    peers,
    voters: nodesOf(inForce),
    quorum: majorityOf(inForce),
    objection: objectionTo(diagnosis) ?? riskTo(node, groups, examined),
  };
}

interface ExaminedPeer extends ExaminedNode {
  readonly id: RaftId;
}

/**
 * Groups of voters that must each have a majority, according to the newest log of the intact peers. The first group is
 * the one in force. Any majority of the voters has all committed entries, including membership changes. If no peer is
 * intact, the result comes from `cluster.json`.
 */
function groupsOf(directory: DataDirectory, peers: readonly ExaminedPeer[]): readonly (readonly RaftId[])[] {
  let newest: StoredMembership | null = null;
  for (const { membership } of peers) {
    if (membership !== null && (newest === null || isNewer(membership, newest))) newest = membership;
  }
  if (newest !== null) return newest.configurations.flatMap(voterGroups);
  const recorded = [...directory.nodes, ...directory.elsewhere];
  return [recorded.filter(({ isRemoved }) => !isRemoved).map(idOf)];
}

function objectionTo({ node, condition, explanation }: NodeDiagnosis): RepairError | null {
  if (condition === 'whole' || condition === 'unused') {
    return new RepairError('nothing-to-repair', `node ${node} starts as it is`);
  }
  if (explanation?.rebuildHelps === false) {
    return new RepairError('no-rebuild', `a rebuild would not help node ${node}: ${explanation.advice}`);
  }
  return null;
}

/**
 * Any majority includes a node that has acknowledged each committed entry. So every committed entry survives as long as
 * a majority of the other nodes is intact.
 */
function riskTo(
  node: number,
  groups: readonly (readonly RaftId[])[],
  peers: readonly ExaminedPeer[],
): RepairError | null {
  for (const voters of groups) {
    const whole = peers.filter(({ id, diagnosis }) => voters.includes(id) && diagnosis.condition === 'whole');
    const quorum = majorityOf(voters);
    if (whole.length >= quorum) continue;
    if (voters.every(id => nodeOf(id) === node))
      return new RepairError('quorum-at-risk', `node ${node} is the only voter, so no peer can rebuild it`);
    const others = voters.filter(id => nodeOf(id) !== node && whole.every(peer => peer.id !== id));
    const why = others.length === 0 ? '' : `; not whole, or not here: ${nodesOf(others).join(', ')}`;
    return new RepairError(
      'quorum-at-risk',
      `${quorum} other members must be whole to rebuild node ${node}, only ${whole.length} are${why}`,
    );
  }
  return null;
}
