/**
 * Chooses the nodes of every command. A role means a running member, and the roles of one list mean different nodes.
 *
 * @module
 */

import type { NodeState, NodeStatus } from '../../../../contract/status/status.js';
import type { ActionKind, ClusterAction } from '../../../common/actions/action.js';
import { ControlError } from '../../../common/rpc/control-error.js';
import type { NodePick, NodeSet } from '../selector.js';
import type { ExecutionContext } from './execution-context.js';

/** An action as it is typed: its node may be given as `leader`, `random` or a name. */
export type Picked<Kind extends ActionKind> = Omit<ClusterAction<Kind>, 'node'> & { readonly node: NodePick };

export const isMember = ({ state }: NodeStatus): boolean => state !== 'removed';

const RUNNING: readonly NodeState[] = ['up'];
const DEAD: readonly NodeState[] = ['down', 'faulty'];
const ALIVE: readonly NodeState[] = ['up', 'starting', 'paused'];
const MEMBER: readonly NodeState[] = [...ALIVE, ...DEAD];

interface Candidates {
  /** The states of the nodes that `all` means. */
  readonly all: readonly NodeState[];
  /** The states of the nodes that a role means. Only a command that ends a fault or damages files looks beyond the running nodes. */
  readonly roles: readonly NodeState[];
  /** Default: `roles`. */
  readonly followers?: readonly NodeState[];
  /** What `follower` means if no free follower runs. `random` has no such fallback, so a random fault never ends a pause. */
  readonly fallback?: readonly NodeState[];
  readonly skipsLeader?: true;
}

export const CANDIDATES = {
  any: { all: MEMBER, roles: RUNNING },
  kill: { all: ALIVE, roles: RUNNING, followers: ALIVE, fallback: ['paused'] },
  isolate: { all: MEMBER, roles: RUNNING, followers: MEMBER, fallback: ['paused'] },
  pause: { all: RUNNING, roles: RUNNING },
  timeout: { all: RUNNING, roles: RUNNING, skipsLeader: true },
  revive: { all: DEAD, roles: DEAD },
  resume: { all: ['paused'], roles: ['paused'] },
  heal: { all: MEMBER, roles: MEMBER },
  damage: { all: MEMBER, roles: MEMBER },
  add: { all: ['removed'], roles: ['removed'] },
} satisfies Readonly<Record<string, Candidates>>;

interface Choice {
  /** Default: `any`. */
  readonly command?: keyof typeof CANDIDATES;
  /** If such members exist, `follower` and `random` choose one of them, whatever its state. */
  readonly prefers?: (node: NodeStatus) => boolean;
}

/** Thrown if no node has a role at the moment. A later attempt may find one. */
export class VacantRole extends ControlError {}

/** @throws VacantRole */
export const leaderOf = (context: ExecutionContext): number => {
  const { leader } = context.control.status();
  if (leader === null) throw new VacantRole('no-leader', 'there is no leader');
  return leader;
};

/** Resolves a selector to one node. @param taken nodes that chance must not choose @throws ControlError `bad-node`, `no-leader`, `bad-value` */
export function resolvePick(
  pick: NodePick,
  context: ExecutionContext,
  { command = 'any', prefers = () => false }: Choice = {},
  taken: readonly number[] = [],
): number {
  const { nodes, leader } = context.control.status();
  if (pick.kind === 'node') return existing(pick.node, nodes);
  if (pick.kind === 'name') return existing(context.valueOf(pick.name), nodes);
  if (pick.kind === 'leader') return leaderOf(context);
  const isFree = ({ node }: NodeStatus): boolean =>
    !taken.includes(node) && (pick.kind === 'random' || node !== leader);
  const preferred = nodes.filter(node => isMember(node) && prefers(node) && isFree(node));
  const free = preferred.length > 0 ? preferred : candidatesOf(command, 'roles', context).filter(isFree);
  // Without a running majority, the status names no leader, although a node may still have that role.
  const lacksFollower = pick.kind === 'follower' && free.every(({ raft }) => raft?.role === 'leader');
  const { fallback = [] }: Candidates = CANDIDATES[command];
  const others = lacksFollower ? nodes.filter(node => fallback.includes(node.state) && isFree(node)) : [];
  const [drawn] = context.draw(others.length > 0 ? others : free, 1);
  if (drawn === undefined) {
    const wanted = `${taken.length > 0 ? 'further ' : ''}${pick.kind === 'random' ? 'node' : 'follower'}`;
    const states = CANDIDATES[command].roles.join(' or ');
    throw new VacantRole('bad-node', `there is no node this applies to: no ${wanted} is ${states}`);
  }
  context.chosen.set(pick, { kind: 'node', node: drawn.node });
  return drawn.node;
}

/** A selector with fewer candidates chooses first, so that `random` cannot take the last follower. */
const TURNS: Readonly<Record<NodePick['kind'], number>> = {
  node: 0,
  name: 0,
  leader: 0,
  follower: 1,
  random: 2,
};

/** Returns one node for each selector, in their order. Chance never chooses a node that another selector has. */
export function resolvePicks(
  picks: readonly NodePick[],
  context: ExecutionContext,
  choice: Choice = {},
): number[] {
  const inTurn = picks.toSorted((one, other) => TURNS[one.kind] - TURNS[other.kind]);
  const taken: number[] = [];
  for (const pick of inTurn) taken.push(resolvePick(pick, context, choice, taken));
  return picks.flatMap(pick => taken[inTurn.indexOf(pick)] ?? []);
}

/** Resolves a set of nodes. A list keeps its order; `all` and `followers` are in ascending order. */
export function resolveSet(
  set: NodeSet,
  context: ExecutionContext,
  command: keyof typeof CANDIDATES = 'any',
): readonly number[] {
  if (set.kind === 'picks') return [...new Set(resolvePicks(set.picks, context, { command }))];
  const { leader } = context.control.status();
  const fitting = candidatesOf(command, set.kind === 'random-count' ? 'roles' : set.kind, context).map(
    ({ node }) => node,
  );
  if (set.kind !== 'random-count') return fitting.filter(node => set.kind === 'all' || node !== leader);
  if (fitting.length < set.count) {
    const found = `only ${fitting.length} of the ${set.count} nodes asked for`;
    throw new ControlError('bad-value', `this applies to ${found}`);
  }
  const chosen = context.draw(fitting, set.count);
  context.chosen.set(set, { kind: 'picks', picks: chosen.map(node => ({ kind: 'node', node })) });
  return chosen;
}

function candidatesOf(
  command: keyof typeof CANDIDATES,
  selector: 'all' | 'roles' | 'followers',
  { control }: ExecutionContext,
): readonly NodeStatus[] {
  const { nodes, leader } = control.status();
  const row: Candidates = CANDIDATES[command];
  return nodes.filter(
    ({ node, state }) =>
      (row[selector] ?? row.roles).includes(state) && !(row.skipsLeader && node === leader),
  );
}

const existing = (node: number, nodes: readonly NodeStatus[]): number => {
  if (nodes.some(status => status.node === node)) return node;
  throw new ControlError('bad-node', `there is no node ${node}`);
};
