/**
 * Finds the function that performs an action.
 *
 * @module
 */
import type { ActionKind, ClusterAction, Performed } from '../actions/action.ts';
import { ControlError } from './control-error.ts';

/** The actions that a cluster, or a part of it, can perform. */
export type Performers = {
  readonly [Kind in ActionKind]?: (action: ClusterAction<Kind>) => Performed<Kind>;
};

/**
 * A table that decides every kind of action, except those that are `Inherited` from another table. A new kind of action is then a compile
 * error in each kind of cluster, until that cluster performs or refuses it.
 */
export type AllPerformers<Inherited extends ActionKind = never> = Performers &
  Required<Omit<Performers, Inherited>>;

/**
 * Performs an action with the first table that contains its kind.
 * @throws ControlError `unsupported` if no table does; any error of the action
 */
export function performWith<Kind extends ActionKind>(
  action: ClusterAction<Kind>,
  ...tables: readonly Performers[]
): Performed<Kind> {
  const { kind } = action;
  const table = tables.find(each => Object.hasOwn(each, kind));
  const perform = table?.[kind] as ((action: ClusterAction<Kind>) => Performed<Kind>) | undefined;
  if (perform === undefined) throw new ControlError('unsupported', `this cluster does not support ${kind}`);
  return perform(action);
}
