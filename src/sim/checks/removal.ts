/**
 * Checks that a leader removes a voter only if a majority of the remaining voters has run at some time since the request.
 *
 * @module
 */
import { nodeOf } from '../../store/node/peer-id.ts';
import type { RaftId } from '../../store/raft/types/ids.ts';

interface WatchedNode {
  readonly index: number;
  readonly life: string;
  /** Changes with every start and crash. */
  readonly generation: number;
}

/**
 * Call this when the leader gets the request. Call the returned function when the leader confirms the removal: it returns what is
 * wrong, or null.
 */
export function watchRemoval(
  nodes: readonly WatchedNode[],
  removed: number,
  votersBefore: readonly RaftId[],
): (votersAfter: readonly RaftId[]) => string | null {
  const generationsOfDown = new Map(
    nodes.filter(node => node.life === 'down').map(node => [node.index, node.generation]),
  );
  const wasVoter = votersBefore.some(id => nodeOf(id) === removed);
  return votersAfter => {
    const remaining = votersAfter.map(nodeOf).filter(node => node !== removed);
    const down = remaining.filter(
      node => generationsOfDown.has(node) && generationsOfDown.get(node) === nodes[node]?.generation,
    );
    if (!wasVoter || 2 * down.length < remaining.length) return null;
    return `n${removed} was removed while ${down.length} of the ${remaining.length} remaining voters were down`;
  };
}
