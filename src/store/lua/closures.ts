/**
 * Types of the compiled program: JavaScript functions that call each other along the syntax tree.
 *
 * @module
 */
import type { LuaTable } from './value.ts';
import { isList, type Result, type Running, type Value } from './value.ts';

/** Holds a variable that several functions use. */
export interface Box {
  value: Value;
}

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

/** Table in which a program finds names that are not local variables. */
export interface Globals {
  /** The table may be replaced between two runs, unless it is fixed. */
  table: LuaTable;
  /** Whether names keep the value that they have when a program is compiled. */
  readonly isFixed: boolean;
}
