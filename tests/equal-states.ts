/**
 * Compares the states that nodes report.
 *
 * @module
 */
import type { NodeStatus } from '../src/contract/status/status.ts';

/** Returns true if all nodes have applied the same entries, their reported state hashes are up to date, and the hashes are equal. */
export function haveEqualStates(nodes: readonly NodeStatus[]): boolean {
  const areHashed = nodes.every(({ raft, hashedIndex }) => raft?.applied === hashedIndex);
  return areHashed && new Set(nodes.map(node => `${node.hashedIndex} ${node.stateHash}`)).size === 1;
}
