/**
 * Chooses the nodes of every command. A role means a running member. If none fits, it means a stopped one on which the command can act.
 * The roles of one list mean different nodes.
 *
 * @module
 */

import {
  type ClusterStatus,
  type NodeState,
  type NodeStatus,
  STATE_LINE,
} from '../../../../contract/status/status.ts';
import type { ActionKind, ClusterAction } from '../../../common/actions/action.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { NodePick, NodeSet } from '../selector.ts';
import type { ExecutionContext } from './execution-context.ts';

/** An action as it is typed: its node may be given as `leader`, `random` or a name. */
export type Picked<Kind extends ActionKind> = Omit<ClusterAction<Kind>, 'node'> & { readonly node: NodePick };

export const isMember = ({ state }: NodeStatus): boolean => state !== 'removed';

const RUNNING: readonly NodeState[] = ['up'];
const DEAD: readonly NodeState[] = ['down', 'faulty'];
const ALIVE: readonly NodeState[] = ['up', 'starting', 'paused'];
const MEMBER: readonly NodeState[] = [...ALIVE, ...DEAD];

/** The states of the nodes on which a command can act. */
export const CANDIDATES = {
  running: RUNNING,
  member: MEMBER,
  kill: ALIVE,
  pause: RUNNING,
  timeout: RUNNING,
  revive: DEAD,
  resume: ['paused'],
  add: ['removed'],
} satisfies Readonly<Record<string, readonly NodeState[]>>;

interface Choice {
  /** Default: `running`. */
  readonly among?: keyof typeof CANDIDATES;
  /** If such candidates exist, `follower` and `random` choose one of them, whatever its state. */
  readonly prefers?: (node: NodeStatus) => boolean;
}

/** Thrown if no node has a role at the moment. A later attempt may find one. */
export class VacantRole extends ControlError {}

/** Thrown if neither the log nor the messages of an external program tell what a line asks for. The line is then undecided. */
export class NotLogged extends VacantRole {
  constructor(what: string) {
    super(
      'no-leader',
      `the program logs no Raft state, and its messages do not show ${what}: write lines like this to standard error: ${STATE_LINE}`,
    );
  }
}

/** @throws NotLogged */
export function withRoles(status: ClusterStatus): ClusterStatus {
  if (status.leaderSource === 'unknown') throw new NotLogged('an election');
  return status;
}

/** @throws VacantRole */
export const leaderOf = (context: ExecutionContext): number => {
  const { leader } = withRoles(context.control.status());
  if (leader === null) throw new VacantRole('no-leader', 'there is no leader');
  return leader;
};

/** Resolves a selector to one node. @param taken nodes that chance must not choose @throws ControlError `bad-node`, `no-leader`, `bad-value` */
export function resolvePick(
  pick: NodePick,
  context: ExecutionContext,
  { among = 'running', prefers = () => false }: Choice = {},
  taken: readonly number[] = [],
): number {
  const { nodes } = context.control.status();
  if (pick.kind === 'node') return existing(pick.node, nodes);
  if (pick.kind === 'name') return existing(context.valueOf(pick.name), nodes);
  if (pick.kind === 'leader') {
    const node = leaderOf(context);
    context.chosen.set(pick, { kind: 'node', node });
    return node;
  }
  const leading = pick.kind === 'follower' ? leadingNode(context) : null;
  const excluded = [...taken, ...resolvePicks(pick.except ?? [], context)];
  const free = candidatesOf(among, context).filter(
    ({ node }) => !excluded.includes(node) && node !== leading,
  );
  const preferred = free.filter(prefers);
  const [drawn] = preferred.length > 0 ? context.draw(preferred, 1) : drawRunningFirst(free, 1, context);
  if (drawn === undefined) {
    const wanted = `${excluded.length > 0 ? 'further ' : ''}${pick.kind === 'random' ? 'node' : 'follower'}`;
    const states = CANDIDATES[among].join(' or ');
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
  among: keyof typeof CANDIDATES = 'running',
  prefers: Choice['prefers'] = () => false,
): readonly number[] {
  if (set.kind === 'picks') return [...new Set(resolvePicks(set.picks, context, { among, prefers }))];
  const leading = set.kind === 'followers' ? leadingNode(context) : null;
  const fitting = candidatesOf(among, context);
  if (set.kind !== 'random-count') return fitting.map(({ node }) => node).filter(node => node !== leading);
  if (fitting.length < set.count) {
    const found = `only ${fitting.length} of the ${set.count} nodes asked for`;
    throw new ControlError('bad-value', `this applies to ${found}`);
  }
  const chosen = drawRunningFirst(fitting, set.count, context).map(({ node }) => node);
  context.chosen.set(set, { kind: 'picks', picks: chosen.map(node => ({ kind: 'node', node })) });
  return chosen;
}

function candidatesOf(among: keyof typeof CANDIDATES, { control }: ExecutionContext): readonly NodeStatus[] {
  const { nodes, leader } = control.status();
  const states: readonly NodeState[] = CANDIDATES[among];
  // The leader has no election timer that could run out.
  return nodes.filter(
    ({ node, state }) => states.includes(state) && !(among === 'timeout' && node === leader),
  );
}

/**
 * Returns the one node that is no follower. Without a running majority, the status names no leader, although a node may still have that role. A
 * deposed leader keeps the role until it hears of the higher term.
 *
 * @throws NotLogged
 */
function leadingNode({ control }: ExecutionContext): number | null {
  const { nodes, leader } = withRoles(control.status());
  const [newest] = nodes
    .map(({ node, state, raft, inferred }) => ({ node, state, raft: raft ?? inferred }))
    .filter(({ state, raft }) => raft?.role === 'leader' && ALIVE.includes(state))
    .sort((one, other) => (other.raft?.term ?? 0) - (one.raft?.term ?? 0));
  return leader ?? newest?.node ?? null;
}

function drawRunningFirst(
  nodes: readonly NodeStatus[],
  count: number,
  context: ExecutionContext,
): readonly NodeStatus[] {
  const running = nodes.filter(({ state }) => state === 'up');
  const stopped = nodes.filter(({ state }) => state !== 'up');
  return [...context.draw(running, count), ...context.draw(stopped, count - running.length)];
}

const existing = (node: number, nodes: readonly NodeStatus[]): number => {
  if (nodes.some(status => status.node === node)) return node;
  throw new ControlError('bad-node', `there is no node ${node}`);
};

export const statusOf = (node: number, status: ClusterStatus): NodeStatus => {
  const found = status.nodes.find(candidate => candidate.node === node);
  if (found === undefined) throw new ControlError('bad-node', `there is no node ${node}`);
  return found;
};
