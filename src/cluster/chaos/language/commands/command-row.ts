/**
 * One row of the command table. It holds everything about a command of the language: texts, grammar, and what it does.
 *
 * @module
 */

import type { ArgumentReader } from '../argument-reader.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import type { Caller } from '../execution/session-clients.ts';

export const COMMAND_GROUPS = [
  'KV',
  'matrix',
  'links',
  'shapes',
  'nodes',
  'time',
  'clients',
  'cluster',
  'session',
] as const;

export type CommandGroup = (typeof COMMAND_GROUPS)[number];

/**
 * The kind of change that a command makes, for undo and for `--readonly`. `nothing`: it only reads. `links`, `nodes`, `leader`, `speed`:
 * it can be undone. `stays`: it cannot be undone, for the given reason; null: there is nothing that a user would want to
 * undo.
 */
export type Change = 'nothing' | 'links' | 'nodes' | 'leader' | 'speed' | { readonly stays: string | null };

/** Change of commands that write keys. */
export const DATA: Change = { stays: 'what the key held before is not kept' };
/** Change of commands that do many things, or things of which nothing is kept. */
export const OTHER: Change = { stays: 'there is no way back from it' };

/** Kind of event that a command writes to the event log. */
export type LogKind = 'command' | 'kv' | 'fault';

interface Parsed {
  readonly kind: string;
}

/** The part of a row that help, completion, the manual and the parser read. */
export interface CommandSpec {
  readonly group: CommandGroup;
  /**
   * Each form of the arguments, with its meaning. Lower-case words are literal. Upper-case words are arguments, whose kinds `form.ts`
   * knows. `[…]` is optional.
   */
  readonly forms: Readonly<Record<string, string>>;
  /** Complete example lines, all valid. */
  readonly examples: readonly string[];
  /** Further lines for the help of this command. */
  readonly details?: () => readonly string[];
  readonly change: Change;
  /** Parses the arguments after the command name. The caller checks that no arguments are left. */
  readonly parse: (reader: ArgumentReader) => Parsed;
}

/** `Own`: actions that the row prints and runs. `Read`: actions that its arguments stand for, perhaps those of another row. */
export interface CommandRow<Own extends Parsed, Read extends Parsed = Own> extends CommandSpec {
  readonly parse: (reader: ArgumentReader) => Read;
  /** Prints an action as the line that parses to it. */
  readonly print: (action: Own) => string;
  /** @throws ControlError */
  readonly run: (
    action: Own,
    context: ExecutionContext,
    caller: Caller,
  ) => CommandAnswer | Promise<CommandAnswer>;
  /** The event that each kind of action writes to the event log. Null: the action only reads or waits, and is not logged. */
  readonly logs: { readonly [Kind in Own['kind']]: LogKind | null };
  /** Whether `record` adds the command to the script. Default: if it is logged. */
  readonly isRecorded?: boolean;
  /** Set if the command must not be sent again after a lost reply, because it could then affect another node. */
  readonly isOnceOnly?: true | ((action: Own) => boolean);
  /** Time that the command itself may take, in milliseconds. Default: it takes effect at once. */
  readonly takesMs?: (action: Own) => number;
}

export const command = <Own extends Parsed, Read extends Parsed = Own>(
  row: CommandRow<Own, Read>,
): CommandRow<Own, Read> => row;

/** For commands after which a node first starts, catches up or writes a snapshot. */
export const takesLong = (): number => 30_000;

/** For commands whose time grows with the data. The cluster itself gives up when the node makes no progress. */
export const whileProgressing = (): number => 86_400_000;
