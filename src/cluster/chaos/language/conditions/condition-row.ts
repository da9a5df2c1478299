/**
 * One row of the table of conditions. The parser, the printer, completion, the help and the manual all read these rows.
 *
 * @module
 */
import type { ArgumentReader } from '../argument-reader.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import type { Caller } from '../execution/session-clients.ts';
import type { Observation } from './observation.ts';

/** Which result ends a period of checks early: `holds` stops at the first success, `fails` at the first failure. */
export type Until = 'holds' | 'fails';

export interface ConditionRow<Own extends { readonly kind: string }> {
  readonly kinds: readonly Own['kind'][];
  /** Written like the forms of a command. */
  readonly forms: readonly string[];
  /** The words that completion offers for the row's own parameters. */
  readonly parameters?: Readonly<Record<string, readonly string[]>>;
  /** The lines of the manual's table: examples, and when they hold. */
  readonly manual: Readonly<Record<string, string>>;
  /** `cluster` needs a fresh status. Only `expect` checks the `history`, and only once. `session`: the calls, the variables or the workload. */
  readonly reads: 'cluster' | 'history' | 'session';
  /** Returns null, and reads nothing, if the next words begin another condition. */
  parse(reader: ArgumentReader): Own | null;
  print(condition: Own): string;
  /** @throws ControlError if the condition names a node that does not exist, or a name that is not set */
  check(condition: Own, context: ExecutionContext, caller: Caller): Observation | Promise<Observation>;
  /** Judges the period of `within` or `for` as a whole. Default: `check` runs again and again. */
  checkPeriod?(condition: Own, context: ExecutionContext, ms: number, until: Until): Promise<Observation>;
  /** Whether the condition is undecided until an external program has shown a role. */
  needsRoles?(condition: Own): boolean;
  /** Whether the condition says that something has not arrived. It then also holds while that thing is on its way. */
  isOfAbsence?(condition: Own): boolean;
}

/** Prints the word that may follow `is`. */
export const not = (negated: boolean): string => (negated ? 'not ' : '');
