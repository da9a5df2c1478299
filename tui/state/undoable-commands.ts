/**
 * Undoes commands of this terminal. The state of links and nodes before each command is stored, and compared with the
 * current state.
 *
 * @module
 */

import { withLaterNodes } from '../../src/cluster/router/inherited-faults.ts';
import { linkSettings } from '../../src/contract/link-faults.ts';
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';
import { changeOf } from './command-changes.ts';
import type { State, Undoable } from './state.ts';

/** Maximum number of commands that can be undone. Older commands are dropped. */
const MAX_UNDO = 100;
/** If more links than this have changed, one command sets the whole matrix. */
const MAX_EDITS = 2;

/** Stores the current state before these commands are sent. They can be undone together. */
export function rememberBefore(state: State, lines: readonly string[]): State {
  const [line = ''] = lines;
  const change = changeOf(line);
  const { status } = state;
  const leavesNothing = change === 'nothing' || (typeof change === 'object' && change.stays === null);
  if (leavesNothing || status === null) return state;
  const undoable: Undoable = {
    id: state.events.nextId,
    line,
    change,
    atMs: status.atMs,
    links: change === 'links' ? status.links.map(({ from, to, faults }) => ({ from, to, faults })) : [],
    nodes: status.nodes.map(node => node.state),
    leader: status.leader,
    speed: status.speed ?? 1,
  };
  return { ...state, undo: [...state.undo, undoable].slice(-MAX_UNDO) };
}

/** Removes a command that failed, because it has nothing to undo. */
export const forgetFailed = (undo: readonly Undoable[], id: number): readonly Undoable[] =>
  undo.some(one => one.id === id) ? undo.filter(one => one.id !== id) : undo;

type Links = Undoable['links'];

function matrixLine(links: Links): string {
  const size = Math.sqrt(links.length);
  const rows = Array.from({ length: size }, (_, from) =>
    links
      .slice(from * size, (from + 1) * size)
      .map(link => (link.from === link.to ? 0 : link.faults.drop))
      .join(' '),
  );
  return `matrix ${rows.join('; ')}`;
}

/** Returns the commands that give the links their earlier faults. */
export function linkLines(before: Links, now: Links): string[] {
  const pairs = before.flatMap(({ from, to, faults }, at) => {
    const other = now[at]?.faults;
    return from === to || other === undefined ? [] : [{ ends: `${from} ${to}`, was: faults, is: other }];
  });
  const changes = pairs.flatMap(({ ends, was, is }) =>
    linkSettings(was, is).map(({ name, value }) => ({ name, line: `${name} ${ends} ${value}` })),
  );
  const edits = changes.filter(({ name }) => name === 'edit').map(({ line }) => line);
  const others = changes.filter(({ name }) => name !== 'edit').map(({ line }) => line);
  return [...(edits.length > MAX_EDITS ? [matrixLine(before)] : edits), ...others];
}

const isDead = (state: NodeStatus['state'] | undefined): boolean => state === 'down' || state === 'faulty';

function nodeLines(before: Undoable['nodes'], { nodes }: ClusterStatus): string[] {
  return nodes.flatMap(({ node, state }) => {
    const then = before[node];
    if (then === state || then === undefined) return [];
    if (isDead(then)) return isDead(state) ? [] : [`kill ${node}`];
    const revive = isDead(state) ? [`revive ${node}`] : [];
    if (then === 'paused') return [...revive, `pause ${node}`];
    return state === 'paused' ? [`resume ${node}`] : revive;
  });
}

function leaderLines(before: number | null, { leader, nodes }: ClusterStatus): string[] {
  return before === null || before === leader || nodes[before]?.state !== 'up' ? [] : [`transfer ${before}`];
}

/** Returns the commands that undo a command. The list is empty if everything is already as it was before. */
export function linesBack(
  { change, links, nodes, leader, speed }: Undoable,
  status: ClusterStatus,
): string[] {
  switch (change) {
    case 'links':
      return linkLines(withLaterNodes(links, status.nodes.length), status.links);
    case 'nodes':
      return nodeLines(nodes, status);
    case 'leader':
      return leaderLines(leader, status);
    case 'speed':
      return speed === (status.speed ?? 1) ? [] : [`speed ${speed}`];
    default:
      return [];
  }
}
