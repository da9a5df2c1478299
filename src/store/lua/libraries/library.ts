/**
 * Adds built-in functions to tables, such as the tables of libraries.
 *
 * @module
 */
import type { Args } from '../arguments.ts';
import { LuaFunction, LuaTable, type Result } from '../value.ts';

/** Surcharge for a function that takes several times as long as most, even with the shortest input. */
export const SLOW_CALL_STEPS = 3;

export type BuiltIn = (args: Args) => Result;

export function addFunctions(table: LuaTable, functions: Readonly<Record<string, BuiltIn>>): LuaTable {
  for (const [name, call] of Object.entries(functions)) table.set(name, new LuaFunction(call));
  return table;
}

export function libraryOf(functions: Readonly<Record<string, BuiltIn>>): LuaTable {
  return addFunctions(new LuaTable(), functions);
}
