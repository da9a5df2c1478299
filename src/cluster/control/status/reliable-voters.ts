/**
 * Finds the voters on which the cluster can rely after any other voter has stopped. That may be the leader, so these voters must also be
 * able to elect one among themselves.
 *
 * @module
 */
import type { ClusterStatus, LinkStatus, NodeStatus } from '../../../contract/status/status.ts';
import { workingVoters } from './votes.ts';

/** From this loss on, three of four round trips fail. */
const HEAVY_LOSS = 0.5;
/** An election needs two round trips and two syncs within one timeout. */
const STEPS_OF_ELECTION = 6;

const isTooSlow = ({ electionTimeoutMs }: ClusterStatus, delayMs: number): boolean =>
  delayMs * STEPS_OF_ELECTION > electionTimeoutMs;

const isUnreliable = (status: ClusterStatus, { faults, isDown }: LinkStatus): boolean =>
  isDown === true ||
  faults.drop >= HEAVY_LOSS ||
  faults.clogged ||
  faults.filtered.length > 0 ||
  isTooSlow(status, faults.delayMs + faults.jitterMs / 2);

/** An idle node notices an injected fault only at its next write. */
const hasUnreliableDisk = (status: ClusterStatus, { diskFault, diskDelayMs = 0 }: NodeStatus): boolean =>
  diskFault === 'slow' ? isTooSlow(status, diskDelayMs) : diskFault !== null;

/** Returns working voters with reliable disks, and with reliable links between each two of them. A larger such set may exist. */
export function reliableVoters(status: ClusterStatus): readonly number[] {
  const unreliable = status.links.filter(link => link.from !== link.to && isUnreliable(status, link));
  let voters = workingVoters(status)
    .filter(node => !hasUnreliableDisk(status, node))
    .map(({ node }) => node);
  for (;;) {
    const ends = unreliable
      .filter(({ from, to }) => voters.includes(from) && voters.includes(to))
      .flatMap(({ from, to }) => [from, to]);
    if (ends.length === 0) return voters;
    const counts = voters.map(node => ends.filter(end => end === node).length);
    voters = voters.toSpliced(counts.indexOf(Math.max(...counts)), 1);
  }
}
