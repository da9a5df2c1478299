/**
 * Keys that act on the selected node. Before an action that would lose the quorum, the program asks for confirmation
 * and shows the effect in numbers.
 *
 * @module
 */

import { isPerfect } from '../../src/contract/link-faults.ts';
import { type ClusterStatus, type NodeStatus, STATE_LINE } from '../../src/contract/status/status.ts';
import { effectOfLosing, type QuorumEffect } from '../../src/explain/texts/quorum-effect.ts';
import { sendUndoable } from '../state/send.ts';
import type { State } from '../state/state.ts';
import { type ActionHandler, note, only, type Surroundings, type Transition } from '../state/step.ts';

interface Target {
  readonly node: NodeStatus;
  readonly status: ClusterStatus;
}

function targetOf(state: State): Target | null {
  const node = state.status?.nodes[state.node];
  return node === undefined || state.status === null ? null : { node, status: state.status };
}

function describeEffect(effect: QuorumEffect): string {
  return `leaves ${effect.after} reachable, ${effect.quorum} needed. No write can commit then`;
}

/** Sends the commands. If they would lose the quorum, the program asks for confirmation first. */
export function sendGuarded(
  state: State,
  lines: readonly string[],
  effect: QuorumEffect,
  around: Surroundings,
): Transition {
  if (!effect.losesQuorum) return sendUndoable(state, lines, around.nowMs);
  const question = `${lines[0] ?? ''}: ${describeEffect(effect)}. Do it?`;
  return only({ ...state, mode: { kind: 'confirm', question, lines } });
}

/** Sends a command about the selected node that cannot lose the quorum. */
export function onNode(line: (node: number) => string): ActionHandler {
  return (state, _key, around) => {
    const target = targetOf(state);
    if (target === null) return only(state);
    return sendUndoable(state, [line(target.node.node)], around.nowMs);
  };
}

function losing(verb: string): ActionHandler {
  return (state, _key, around) => {
    const target = targetOf(state);
    if (target === null) return only(state);
    const { node } = target.node;
    return sendGuarded(state, [`${verb} ${node}`], effectOfLosing(target.status, [node]), around);
  };
}

export const killNode = losing('kill');
export const isolateNode = losing('isolate');

export const pauseNode: ActionHandler = (state, key, around) => {
  const isPaused = targetOf(state)?.node.state === 'paused';
  return isPaused
    ? onNode(node => `resume ${node}`)(state, key, around)
    : losing('pause')(state, key, around);
};

/** Revives the selected node if it is dead, or else the node that died last. */
export const reviveNode: ActionHandler = (state, _key, { nowMs }) => {
  const selected = state.node;
  // The status does not show a kill that still runs, so the command waits for it.
  if (['kill leader', `kill ${selected}`].includes(state.jobs.at(-1)?.line ?? ''))
    return sendUndoable(state, [`revive ${selected}`], nowMs, true);
  const dead = (state.status?.nodes ?? [])
    .filter(node => node.state === 'down' || node.state === 'faulty')
    .sort((one, other) => other.sinceMs - one.sinceMs);
  const target = dead.find(({ node }) => node === selected) ?? dead[0];
  if (target === undefined) return note(state, `no node is down; :restart ${selected} restarts n${selected}`);
  return sendUndoable(state, [`revive ${target.node}`], nowMs);
};

/** Also selects the leader, so that `r` revives it. */
export const killLeader: ActionHandler = (state, _key, around) => {
  const { status } = state;
  if (status === null) return only(state);
  if (status.leaderSource === 'unknown')
    return note(state, `the messages show no leader yet; a Raft can log ${STATE_LINE}`);
  if (status.leader === null) return note(state, 'there is no leader to kill');
  return sendGuarded(
    { ...state, node: status.leader },
    ['kill leader'],
    effectOfLosing(status, [status.leader]),
    around,
  );
};

/** Removes all faults from the links. Undo restores them. */
export const heal: ActionHandler = (state, _key, around) => {
  const isFaulty = (state.status?.links ?? []).some(
    ({ from, to, faults }) => from !== to && !isPerfect(faults),
  );
  if (!isFaulty) return note(state, 'no link has a fault');
  return sendUndoable(state, ['heal'], around.nowMs);
};
