/**
 * Cuts and restores the links that make up a network shape.
 *
 * @module
 */

import type { LinkFaults } from '../../../../contract/link-faults.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { Matrix } from '../../../router/matrix.ts';
import { partitionMatrix } from '../../../router/shapes.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import { faultTargets } from '../execution/fault-targets.ts';
import { isMember, leaderOf, resolvePicks, resolveSet } from '../execution/resolve-nodes.ts';
import type { NodePick, NodeSet } from '../selector.ts';

/** One side of a partition. */
export type Group = readonly NodePick[];

export type PartitionShape =
  | { readonly kind: 'groups'; readonly groups: readonly Group[] }
  /** Isolates the leader. */
  | { readonly kind: 'leader' }
  /** Puts the leader into the larger part (`majority`) or the smaller part (`minority`). */
  | { readonly kind: 'majority' | 'minority' }
  | { readonly kind: 'random' }
  /** Puts this number of nodes on one side, including the leader. */
  | { readonly kind: 'count'; readonly nodes: number };

/** Replaces the matrix. @param of receives the number of rows */
export const setMatrix = async (
  of: (size: number) => Matrix,
  { control }: ExecutionContext,
): Promise<void> => {
  await control.perform({ kind: 'matrix', rows: of(control.matrix().length) });
};

/** @throws ControlError `bad-value` if nothing would be cut */
export const partition = async (shape: PartitionShape, context: ExecutionContext): Promise<CommandAnswer> => {
  const members = membersOf(context);
  const groups = groupsOf(shape, context, members);
  if (groups.length === 1 && groups[0]?.length === members.length) {
    throw new ControlError('bad-value', 'all nodes are on one side: nothing would be cut');
  }
  await setMatrix(size => partitionMatrix(size, groups), context);
  const text = `partitioned: ${groups.map(group => group.join(',')).join(' | ')}`;
  return { text, data: { ...faultTargets('partition', ...groups), done: 'partitioned' } };
};

export const isolate = async (set: NodeSet, context: ExecutionContext): Promise<CommandAnswer> => {
  const nodes = resolveSet(set, context, 'member');
  await onEveryLink(nodes, { drop: 1 }, context);
  return {
    text: `isolated: ${nodes.join(',')}`,
    data: { ...faultTargets('isolate', nodes), done: 'isolated' },
  };
};

/** Applies faults to all links from and to the given nodes. */
export const onEveryLink = async (
  nodes: readonly number[],
  faults: Partial<LinkFaults>,
  { control }: ExecutionContext,
): Promise<void> => {
  const changes = nodes.flatMap(node => [
    control.perform({ kind: 'link', from: node, to: null, faults }),
    control.perform({ kind: 'link', from: null, to: node, faults }),
  ]);
  await Promise.all(changes.map(change => Promise.resolve(change)));
};

/** Returns the numbers of all member nodes, in ascending order. */
export const membersOf = (context: ExecutionContext): readonly number[] =>
  context.control
    .status()
    .nodes.filter(isMember)
    .map(node => node.node);

export const needs = (what: string, nodes: number): ControlError =>
  new ControlError('bad-value', `${what} needs at least ${nodes} nodes`);

const groupsOf = (
  shape: PartitionShape,
  context: ExecutionContext,
  members: readonly number[],
): readonly (readonly number[])[] => {
  switch (shape.kind) {
    case 'groups':
      return resolveGroups(shape.groups, context, members);
    case 'random':
      return randomHalves(context, members);
    case 'leader':
      return withLeader(1, context, members);
    case 'majority':
      // A majority of dead nodes could not commit.
      return withLeader(majorityOf(members), context, members, resolveSet({ kind: 'followers' }, context));
    case 'minority':
      if (members.length < 3) throw needs('a minority', 3);
      return withLeader(members.length - majorityOf(members), context, members);
    case 'count':
      return withLeader(shape.nodes, context, members);
  }
};

const majorityOf = (members: readonly number[]): number => Math.floor(members.length / 2) + 1;

/** Returns two groups: the leader with other nodes, `count` nodes in total, and the remaining nodes. */
const withLeader = (
  count: number,
  context: ExecutionContext,
  members: readonly number[],
  preferred: readonly number[] = [],
): readonly (readonly number[])[] => {
  if (count > members.length) {
    throw new ControlError(
      'bad-value',
      members.length === 1 ? 'there is only 1 node' : `there are only ${members.length} nodes`,
    );
  }
  const leader = leaderOf(context);
  const inOrder = new Set([leader, ...preferred, ...members]);
  const inside = [...inOrder].slice(0, count).toSorted((one, other) => one - other);
  return [inside, members.filter(node => !inside.includes(node))].filter(group => group.length > 0);
};

const randomHalves = (
  context: ExecutionContext,
  members: readonly number[],
): readonly (readonly number[])[] => {
  if (members.length < 2) throw needs('a partition', 2);
  const count = 1 + context.random.below(members.length - 1);
  const inside = new Set(context.draw(members, count));
  return [members.filter(node => inside.has(node)), members.filter(node => !inside.has(node))];
};

const resolveGroups = (
  groups: readonly Group[],
  context: ExecutionContext,
  members: readonly number[],
): readonly (readonly number[])[] => {
  const nodes = resolvePicks(groups.flat(), context, { among: 'member' });
  const resolved = groups.map(group => [...new Set(nodes.splice(0, group.length))]);
  const taken = new Set<number>();
  for (const node of resolved.flat()) {
    if (taken.has(node)) throw new ControlError('bad-value', `node ${node} is in two groups`);
    taken.add(node);
  }
  const rest = members.filter(node => !taken.has(node));
  const [first] = rest;
  if (first === undefined) return resolved;
  if (resolved.length === 1) return [...resolved, rest];
  throw new ControlError('bad-value', `node ${first} is in no group`);
};
