/**
 * Prints an action as the line that parses to it.
 *
 * @module
 */
import { type Action, rowOf } from './command-table.ts';

/** `parse(print(action))` equals `action`. */
export const print = (action: Action): string =>
  action.kind === 'try' ? `try ${print(action.action)}` : rowOf(action).print(action);
