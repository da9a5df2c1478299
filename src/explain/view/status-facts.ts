/**
 * Facts that several parts of the screen derive from the status of a cluster.
 *
 * @module
 */
import { detailOf } from '../../cluster/old-data/old-texts.ts';
import type { ClusterStatus, NodeStatus } from '../../contract/status/status.ts';
import type { LiveView } from './activity-views.ts';

export const isForeign = (status: ClusterStatus | null): boolean => status?.program !== undefined;

/** Whether the nodes report their Raft state. raftkv nodes always do so after their start; external programs may have no such state. */
export const reportsRaft = ({ program, nodes }: ClusterStatus): boolean =>
  program === undefined || nodes.some(({ raft }) => raft !== null);

/** raftkv nodes are ready when they have a leader. External programs may have no leader and only need to be started. */
export const isServing = ({ leader, program, nodes }: ClusterStatus): boolean =>
  leader !== null || (program !== undefined && nodes.every(({ state }) => state !== 'starting'));

/** Whether nothing happens between the nodes, because their time is stopped or all live nodes are paused. */
export function standsStill({ speed, nodes }: ClusterStatus): boolean {
  const isAlone = nodes.every(({ state }) => state !== 'up' && state !== 'starting');
  return speed === 0 || (speed !== undefined && isAlone && nodes.some(({ state }) => state === 'paused'));
}

/** Returns the term of the leader, or else the highest one. A node that is cut off can have a higher term than the leader. */
export function leadersTerm({ nodes, leader, term }: ClusterStatus): number {
  const node = nodes[leader ?? -1];
  return (node?.raft ?? node?.inferred)?.term ?? term;
}

/** Counts the keys of a node that belong to the user. The automatic load has one key of its own. */
export const userKeys = ({ keys }: NodeStatus, check: LiveView | null): number =>
  Math.max(0, keys - (check?.isApart === true ? 1 : 0));

/**
 * Counts the killed leaders in a new status.
 *
 * @param leader the leader in the previous status
 * @param seen sequence number of the newest known event
 */
export function leaderKills({ events }: ClusterStatus, leader: number | null, seen: number): number {
  let leading = leader;
  let kills = 0;
  for (const event of events) {
    if (event.sequence <= seen) continue;
    if (event.kind === 'leader') leading = event.node;
    if (detailOf(event)?.code !== 'killed' || event.node !== leading) continue;
    kills++;
    leading = null;
  }
  return kills;
}
