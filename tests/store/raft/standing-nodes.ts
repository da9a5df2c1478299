/**
 * Creates single nodes in the states in which most rules start.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import { type Message, type Role, raftId } from '../../../src/store/raft/index.ts';
import { heartbeat, type NodeOptions, SingleNode } from './single-node.ts';

/** Creates the leader of term 1. Its no-op entry at index 1 is committed, and both followers replicate. */
export function leader(options: NodeOptions = {}): SingleNode {
  const node = new SingleNode(options);
  node.lead(2, 3);
  node.acknowledge(2);
  node.acknowledge(3);
  return node;
}

/** Creates a node with the given role in term 2. */
export function inRole(role: Role, options: NodeOptions = {}): SingleNode {
  const node = new SingleNode({ term: 1, preVote: role === 'pre-candidate', ...options });
  switch (role) {
    case 'follower':
      node.step(heartbeat(2, 2));
      break;
    case 'leader':
      node.lead(2);
      break;
    case 'candidate':
    case 'pre-candidate':
      node.core.campaign();
      node.flush();
      break;
  }
  assert.is(node.core.role, role);
  return node;
}

/** Reports that `id` is unreachable, and returns the messages that the node sends. */
export const unreachable = (node: SingleNode, id: number): readonly Message[] => {
  node.core.reportUnreachable(raftId(id));
  return node.flush();
};
