/**
 * Removes the faults of a node. The resets between test runs, the tour and the lab share this table.
 *
 * @module
 */
import type { ActionKind, AnyAction, ClusterAction } from './action.ts';

/** The part of a node's status that shows its faults. */
export interface NodeFaults {
  readonly node: number;
  readonly state: string;
  readonly diskFault: string | null;
  readonly clockOffsetMs: number;
  readonly clockRate?: number;
}

interface Remedy {
  readonly action: AnyAction;
  /** The same in the command language. */
  readonly line: string;
}

type NodeActionKind = {
  readonly [Kind in ActionKind]: ClusterAction<Kind> extends { readonly node: number } ? Kind : never;
}[ActionKind];

/** Null: the action leaves no fault behind. The rows are undone in this order, so that a node starts with a sound disk and clock. */
const REMEDIES: Readonly<Record<NodeActionKind, ((faults: NodeFaults) => Remedy | null) | null>> = {
  pause: ({ node, state }) =>
    state === 'paused' ? { action: { kind: 'resume', node }, line: `resume ${node}` } : null,
  disk: ({ node, diskFault }) =>
    diskFault === null
      ? null
      : { action: { kind: 'disk', node, fault: { kind: 'ok' } }, line: `disk ${node} ok` },
  clock: ({ node, clockOffsetMs, clockRate = 1 }) =>
    clockOffsetMs === 0 && clockRate === 1
      ? null
      : { action: { kind: 'clock', node, offsetMs: 0, rate: 1 }, line: `clock ${node} 0` },
  kill: ({ node, state }) =>
    state === 'down' || state === 'faulty'
      ? { action: { kind: 'revive', node }, line: `revive ${node}` }
      : null,
  damage: null,
  revive: null,
  resume: null,
  request: null,
  add: null,
  remove: null,
  transfer: null,
  debug: null,
};

const remediesOf = (faults: NodeFaults): readonly Remedy[] =>
  Object.values(REMEDIES).flatMap(undo => undo?.(faults) ?? []);

export const healActions = (faults: NodeFaults): readonly AnyAction[] =>
  remediesOf(faults).map(({ action }) => action);

/** Each line begins with `try`, because the node may have changed since its status was read. */
export const healLines = (faults: NodeFaults): readonly string[] =>
  remediesOf(faults).map(({ line }) => `try ${line}`);
