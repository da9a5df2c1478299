/**
 * Checks whether replicas are equal while clients keep writing. Under load, the replicas are never all at the same log
 * entry. So the check passes if each replica has applied everything that was committed when the check began, and if all
 * replicas had the same state at an entry that all of them have passed.
 *
 * @module
 */

import type { ClusterStatus, NodeStatus } from '../../../contract/status/status.ts';
import { lastInheritedIndex } from './conditions.ts';

/**
 * An idle cluster becomes equal up to the last entry within this time, and `isConverged` detects that. This check only
 * starts afterwards.
 */
export const WAIT_TIMEOUT_MS = 1_000;

export class CaughtUp {
  #atMs = 0;
  #commit: number | null = null;

  /**
   * Call this with each status, in order. Returns null if the replicas are not equal or not comparable yet. Otherwise
   * returns the index of the entry at which all were equal, or 0 if the log is too short to compare.
   */
  look(status: ClusterStatus): number | null {
    if (this.#commit === null) {
      this.#atMs = status.atMs;
      this.#commit = status.commit;
    }
    const commit = Math.max(this.#commit, lastInheritedIndex(status));
    if (status.atMs - this.#atMs < WAIT_TIMEOUT_MS || status.leader === null) return null;
    const up = status.nodes.filter(({ state }) => state === 'up');
    const isThere = ({ raft }: NodeStatus): boolean =>
      raft !== null && raft.leader === status.leader && raft.applied >= commit;
    return up.every(isThere) ? equalAt(up) : null;
  }
}

/**
 * Returns the newest entry at which all nodes had the same state, or null if two states differed or there is nothing to
 * compare.
 */
function equalAt(nodes: readonly NodeStatus[]): number | null {
  const hashes = nodes.map(hashesOf);
  const known = new Map(hashes.flatMap(each => [...each]));
  const differ = hashes.some(each => [...each].some(([index, hash]) => known.get(index) !== hash));
  if (differ) return null;
  const common = [...known.keys()].filter(index => hashes.every(each => each.has(index)));
  const isShort = nodes.every(({ raft }) => (raft?.checkpoints ?? []).length === 0);
  return common.length > 0 ? Math.max(...common) : isShort ? 0 : null;
}

const hashesOf = ({ raft, hashedIndex, stateHash }: NodeStatus): ReadonlyMap<number, string> =>
  new Map([
    ...(raft?.checkpoints ?? []).map(({ index, hash }) => [index, hash] as const),
    [hashedIndex, stateHash],
  ]);
