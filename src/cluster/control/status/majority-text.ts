/**
 * Says whether another node may stop, or why the cluster has no majority and what restores it.
 *
 * @module
 */
import { plainCount } from '../../../base/text/count.ts';
import type { ClusterStatus, LogEnd, NodeStatus } from '../../../contract/status/status.ts';
import { hostRows } from './host-states.ts';
import { reliableVoters } from './reliable-voters.ts';
import { isRefused, isVoter, membersOf, workingVoters } from './votes.ts';

const named = (noun: string, names: readonly (number | string)[]): string =>
  `${noun}${names.length === 1 ? '' : 's'} ${names.join(', ')}`;

const numbersOf = (nodes: readonly NodeStatus[]): readonly number[] => nodes.map(({ node }) => node);

/** Call this only while the cluster has a leader. */
export function mayStopText(status: ClusterStatus): string {
  const working = workingVoters(status).length;
  if (working <= status.quorum)
    return `no voter may stop: writes need ${plainCount(status.quorum, 'working voter')}, and the cluster has ${working}`;
  const reliable = reliableVoters(status);
  const spare = reliable.length - status.quorum;
  if (spare <= 0)
    return 'no voter may stop: the others may find no majority, because links or disks have faults';
  const needed = (status.hosts ?? [])
    .filter(({ nodes }) => nodes.filter(node => reliable.includes(node)).length > spare)
    .map(({ name }) => name);
  return `${plainCount(spare, 'voter')} may stop${needed.length === 0 ? '' : `, but ${named('host', needed)} must keep running`}`;
}

/** Whether every node votes, works and is where its address says, and no fault of links or disks takes the last spare voter. */
export function doAllWork(status: ClusterStatus): boolean {
  if (status.hosts?.some(({ isUnreachableAtName }) => isUnreachableAtName)) return false;
  const all = hostRows(status).flatMap(({ nodes }) => nodes).length;
  if (workingVoters(status).length !== all) return false;
  return reliableVoters(status).length >= Math.min(all, status.quorum + 1);
}

/** Returns null if there is a leader, or if enough voters run to elect one. */
export function missingMajorityText(status: ClusterStatus): string | null {
  const { leader, quorum, nodes } = status;
  const { voters, learners } = membersOf(status);
  const members = nodes.filter(
    ({ node, state }) => state !== 'removed' && (voters.length === 0 || voters.includes(node)),
  );
  const removed = voters.filter(voter =>
    nodes.some(({ node, state }) => node === voter && state === 'removed'),
  );
  // A node campaigns only when it has applied all changes that it knows as committed. A single host starts the removed node again.
  const campaigns = members.some(({ raft }) => raft?.role === 'pre-candidate' || raft?.role === 'candidate');
  if (leader === null && status.hosts !== undefined && campaigns && 2 * removed.length >= voters.length)
    return `the voters still need the vote of the removed ${named('node', removed)}. ${recoveryText(status, [])}`;
  // A node that replays its log passes through its earlier rebuilds.
  const isHalfRebuilt = ({ node, state, raft }: NodeStatus): boolean =>
    state === 'up' && learners.includes(node) && raft?.lacksVote === true && raft.applied >= raft.commit;
  const emptied = members.filter(node => isRefused(node) || isHalfRebuilt(node));
  const stopped = members.filter(node => node.state !== 'up' && !emptied.includes(node));
  const running = members.length - emptied.length - stopped.length;
  if (leader !== null || running >= quorum || running === members.length) return null;
  const downHosts = (status.hosts ?? []).filter(({ isReached }) => !isReached).map(({ name }) => name);
  const causes = [
    ...(emptied.length === 0
      ? []
      : [`the files of ${named('node', numbersOf(emptied))} are lost, damaged or out of date`]),
    ...downHosts.map(host => `host ${host} is not reached`),
    ...stopped
      .filter(({ host }) => !downHosts.includes(host))
      .map(({ node, state }) => `node ${node} is ${state}`),
  ];
  const reason = `no majority of ${plainCount(quorum, 'voter')}: ${causes.join('; ')}`;
  if (emptied.length > 0 && running + stopped.length < quorum)
    return `${reason}. ${recoveryText(status, downHosts)}`;
  return downHosts.length === 0
    ? reason
    : `${reason}. Start ${named('host', downHosts)}, or repair the links`;
}

function recoveryText(status: ClusterStatus, downHosts: readonly string[]): string {
  const refusal = 'No node is rebuilt, because that could lose acknowledged writes';
  if (!status.durable) return `${refusal}. The disks were in memory, so start a new cluster`;
  const [newest] = status.nodes
    .flatMap(node => readableLogsOf(node).map(({ lastTerm, lastIndex }) => ({ node, lastTerm, lastIndex })))
    .sort(
      (one, other) =>
        other.lastTerm - one.lastTerm ||
        other.lastIndex - one.lastIndex ||
        Number(isVoter(status, other.node)) - Number(isVoter(status, one.node)),
    );
  if (newest === undefined) return `${refusal}. Put the current disks back, or restore a backup`;
  const { node, lastTerm, lastIndex } = newest;
  const owner = status.hosts === undefined ? `Node ${node.node}` : `Host ${node.host}`;
  const among = downHosts.length === 0 ? '' : ' of the reached hosts';
  const hostFlag = status.hosts === undefined ? '' : ` --host ${node.host}`;
  return (
    `${refusal}. ${owner} has the newest readable data${among} (term ${lastTerm}, entry ${lastIndex}). ` +
    'To continue from it, stop the cluster, and run `raftkv backup FILE --data DIRECTORY` there. ' +
    `Then move every data directory aside, and run \`raftkv restore FILE --config CONFIG${hostFlag} --data DIRECTORY\` there ` +
    '(see "Lose a majority" in docs/operate/operations.md)'
  );
}

/** Outdated files are intact. They have at least the entries of their start and of the node's last report. */
function readableLogsOf(node: NodeStatus): readonly LogEnd[] {
  const { state, raft, outdatedLog } = node;
  if (state !== 'up' && outdatedLog === undefined) return [];
  return [raft, outdatedLog].filter(log => log != null);
}
