/**
 * Types of the compiled program: JavaScript functions that call each other along the syntax tree.
 *
 * @module
 */
import type { Machine } from './machine.ts';
import { SLOT_BYTES, TABLE_BYTES } from './operations.ts';
import type { Expression } from './syntax.ts';
import {
  type Box,
  isList,
  type LuaFunction,
  LuaTable,
  type Result,
  type Running,
  type Value,
} from './value.ts';

/** The variables of one call, each in its own slot. */
export type StackFrame = (Value | Box | readonly Value[])[];

/** Returns one value. */
export type Evaluate = (frame: StackFrame) => Value;
/** Returns any number of values. */
export type EvaluateAll = (frame: StackFrame) => Result;
/**
 * Runs a statement. Returns undefined if the program continues with the next statement, `BREAK` to leave a loop, or else the result of the function.
 */
export type ExecuteBlock = (frame: StackFrame) => Result;

/** Runs the body of a function. `boxes` are the variables of outer functions that it uses. */
export type RunFunction = (args: readonly Value[], boxes: readonly Box[]) => Result;
/** Creates a function from its definition. */
export type MakeFunction = (boxes: readonly Box[]) => LuaFunction;

/** Variants of these types for coroutines, where a call may yield. */
export type EvaluateYielding = (frame: StackFrame) => Running<Value>;
export type RunYielding = (frame: StackFrame) => Running;

/** Signals a `break`. It is compared by identity. */
export const BREAK: readonly Value[] = Object.freeze(['break']);

export function boxAt(frame: StackFrame, slot: number): Box {
  return frame[slot] as Box;
}

/** Appends all values of `last` to `head`. */
export function joinArguments(head: Value[], last: Result): Value[] {
  if (!isList(last)) head.push(last);
  else for (const value of last) head.push(value);
  return head;
}

/** Returns a value of a result other than the first. */
export function resultAt(result: Result, at: number): Value {
  return isList(result) ? result[at] : undefined;
}

/** Returns the key if it is a constant that `OperationSite.item` takes, otherwise null. */
export function itemKeyOf(key: Expression): number | null {
  const value = key.kind === 'constant' ? key.value : undefined;
  return typeof value === 'number' && Number.isInteger(value) && value >= 1 ? value : null;
}

/** Creates the table `arg` of a function that takes a variable number of arguments. */
export function argumentTableOf(machine: Machine, rest: readonly Value[]): LuaTable {
  machine.takeBytes(TABLE_BYTES + SLOT_BYTES * rest.length);
  const table = new LuaTable(rest.slice());
  table.set('n', rest.length);
  return table;
}

/** Table in which a program finds names that are not local variables. */
export interface Globals {
  /** The table may be replaced between two runs, unless it is fixed. */
  table: LuaTable;
  /** Whether names keep the value that they have when a program is compiled. */
  readonly isFixed: boolean;
}
