/**
 * All commands of the language by name. Parsing, printing, execution, help, completion and the manual all read this table.
 *
 * @module
 */

import type { ArgumentReader } from './argument-reader.ts';
import { CALL_COMMANDS } from './commands/calls.ts';
import { CLIENT_COMMANDS } from './commands/clients.ts';
import { CLUSTER_COMMANDS } from './commands/cluster.ts';
import type { CommandRow, CommandSpec } from './commands/command-row.ts';
import { HOST_COMMANDS } from './commands/hosts.ts';
import { KV_COMMANDS } from './commands/kv.ts';
import { LEASE_COMMANDS } from './commands/lease.ts';
import { LINK_COMMANDS } from './commands/links.ts';
import { MATRIX_COMMANDS } from './commands/matrix.ts';
import { NODE_COMMANDS } from './commands/nodes.ts';
import { RULE_COMMANDS } from './commands/rules.ts';
import { SESSION_COMMANDS } from './commands/session.ts';
import { SHAPE_COMMANDS } from './commands/shapes.ts';
import { TIME_COMMANDS } from './commands/time.ts';
import { WORKLOAD_COMMANDS } from './commands/workload.ts';

export const COMMANDS = {
  ...KV_COMMANDS,
  ...CALL_COMMANDS,
  ...MATRIX_COMMANDS,
  ...LINK_COMMANDS,
  ...SHAPE_COMMANDS,
  ...NODE_COMMANDS,
  ...RULE_COMMANDS,
  ...TIME_COMMANDS,
  ...CLIENT_COMMANDS,
  ...CLUSTER_COMMANDS,
  ...HOST_COMMANDS,
  ...WORKLOAD_COMMANDS,
  ...LEASE_COMMANDS,
  ...SESSION_COMMANDS,
} as const satisfies Record<string, CommandSpec>;

export type CommandName = keyof typeof COMMANDS;

export const COMMAND_NAMES = Object.keys(COMMANDS) as readonly CommandName[];

export const isCommandName = (word: string): word is CommandName => Object.hasOwn(COMMANDS, word);

export interface FormHelp {
  /** The form with the name of its command, such as `edit FROM TO P`. */
  readonly usage: string;
  readonly summary: string;
}

/** Returns every form of a command with its meaning. */
export const formHelpOf = (name: CommandName): readonly FormHelp[] =>
  Object.entries<string>(COMMANDS[name].forms).map(([form, summary]) => ({
    usage: `${name} ${form}`.trimEnd(),
    summary,
  }));

export const usageOf = (name: CommandName): readonly string[] => formHelpOf(name).map(({ usage }) => usage);

/** The value that the parser reads from the arguments of a command. */
type ParsedBy<Row> = Row extends { readonly parse: (reader: ArgumentReader) => infer Read } ? Read : never;

/** A parsed command without `try`. Keys and values are latin1 strings, one character per byte. Times are in milliseconds. */
export type PlainAction = ParsedBy<(typeof COMMANDS)[CommandName]>;

/** A command after `try`. If the command fails, the failure is reported, but the script continues. */
export interface TryAction {
  readonly kind: 'try';
  readonly action: Action;
}

export type Action = PlainAction | TryAction;

export const withoutTry = (action: Action): PlainAction =>
  action.kind === 'try' ? withoutTry(action.action) : action;

/** Returns the command that a line runs, without `try` and `start`. */
export function effectiveAction(action: Action): PlainAction {
  const plain = withoutTry(action);
  return plain.kind === 'start' ? plain.change : plain;
}

/** Whether the line ends before its call does. */
export function opensCall(action: Action): boolean {
  const plain = withoutTry(action);
  return plain.kind === 'start' || (plain.kind === 'call' && plain.isOpen);
}

type AnyRow = CommandRow<PlainAction>;

const ROWS: ReadonlyMap<string, AnyRow> = new Map(
  Object.values<CommandSpec>(COMMANDS).flatMap(spec => {
    const row = spec as AnyRow;
    return Object.keys(row.logs ?? {}).map(kind => [kind, row] as const);
  }),
);

/** Returns the row that prints and runs an action. */
export const rowOf = (action: PlainAction): AnyRow => {
  const row = ROWS.get(action.kind);
  if (row === undefined) throw new TypeError(`no command has the action ${action.kind}`);
  return row;
};

/** Whether the line waits for messages between the nodes, and has no limit in real time. */
export function needsRunningTime(action: PlainAction): boolean {
  if (action.kind === 'expect')
    return (
      action.limit === null &&
      ['available', 'unavailable', 'value', 'nothing-lost', 'write-lost'].includes(action.condition.kind)
    );
  const isCall = rowOf(action).group === 'KV' && !opensCall(action);
  return isCall || ['transfer', 'add', 'remove', 'hosts'].includes(action.kind);
}

/** Whether the action must not be sent again after a lost reply. */
export const isOnceOnly = (action: PlainAction): boolean => {
  const rule = rowOf(action).isOnceOnly;
  return typeof rule === 'function' ? rule(action) : rule === true;
};
