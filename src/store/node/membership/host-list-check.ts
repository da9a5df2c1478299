/**
 * Checks the whole list of hosts: in itself, and against the members of the Raft group. The leader refuses a list that fails, and the
 * simulator runs the check after each entry.
 *
 * @module
 */
import { contradictionIn, type HostList, listedNode } from '../../kv/host-list.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import { incarnationOf, nodeOf } from '../peer-id.ts';

/** Returns what is wrong with the list, or null. @param members the voters and learners while this list is in force */
export function hostListProblem(list: HostList, members: Iterable<RaftId>): string | null {
  const problem = contradictionIn(list);
  if (problem !== null || list.nodes === undefined) return problem;
  for (const member of members) {
    const node = nodeOf(member);
    const listed = listedNode(list, node);
    if (listed === undefined || listed.isRemoved)
      return `node ${node} is a member, and the list has it as removed`;
    // An earlier incarnation stays a member until the listed one votes.
    if (incarnationOf(member) > listed.incarnation)
      return `node ${node} is a member under a later incarnation`;
  }
  return null;
}
