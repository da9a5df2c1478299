/**
 * The operations of Lua at one position of a program, on operands that are already evaluated. Closures, generators and translated functions all call
 * these methods, so they have the same results, errors and charges. Each method handles the usual operand types itself, and calls `Operations` for all
 * others.
 *
 * @module
 */
import type { Machine } from './machine.ts';
import {
  type ArithmeticOperator,
  modulo,
  type Operations,
  SLOT_BYTES,
  TABLE_BYTES,
  TABLE_STEPS,
} from './operations.ts';
import { describe, type Expression, type TableField } from './syntax.ts';
import { type CallSite, LuaFunction, LuaTable, type Result, type Value, type VariableName } from './value.ts';

/** `LFIELDS_PER_FLUSH` of Lua 5.1. */
const ITEMS_A_GROUP = 50;

export class OperationSite {
  readonly #operations: Operations;
  readonly #machine: Machine;
  readonly #position: CallSite;
  readonly #operands: readonly Expression[];

  /** @param operands the expressions that error texts name */
  constructor(operations: Operations, position: CallSite, operands: readonly Expression[] = []) {
    this.#operations = operations;
    this.#machine = operations.machine;
    this.#position = position;
    this.#operands = operands;
  }

  add(a: Value, b: Value): Value {
    return typeof a === 'number' && typeof b === 'number' ? a + b : this.#arithmetic('+', a, b);
  }

  subtract(a: Value, b: Value): Value {
    return typeof a === 'number' && typeof b === 'number' ? a - b : this.#arithmetic('-', a, b);
  }

  multiply(a: Value, b: Value): Value {
    return typeof a === 'number' && typeof b === 'number' ? a * b : this.#arithmetic('*', a, b);
  }

  divide(a: Value, b: Value): Value {
    return typeof a === 'number' && typeof b === 'number' ? a / b : this.#arithmetic('/', a, b);
  }

  modulo(a: Value, b: Value): Value {
    return typeof a === 'number' && typeof b === 'number' ? modulo(a, b) : this.#arithmetic('%', a, b);
  }

  power(a: Value, b: Value): Value {
    if (typeof a === 'number' && typeof b === 'number') return this.#operations.power(a, b);
    return this.#arithmetic('^', a, b);
  }

  equals(a: Value, b: Value): boolean {
    if (typeof a === 'string') this.#operations.chargeComparison(a, b);
    return a === b || (typeof a === 'object' && this.#here().equals(a, b));
  }

  differs(a: Value, b: Value): boolean {
    return !this.equals(a, b);
  }

  less(a: Value, b: Value): boolean {
    return typeof a === 'number' && typeof b === 'number' ? a < b : this.#here().lessThan(a, b);
  }

  lessOrEqual(a: Value, b: Value): boolean {
    return typeof a === 'number' && typeof b === 'number' ? a <= b : this.#here().lessOrEqual(a, b);
  }

  greater(a: Value, b: Value): boolean {
    return this.less(b, a);
  }

  greaterOrEqual(a: Value, b: Value): boolean {
    return this.lessOrEqual(b, a);
  }

  negate(value: Value): Value {
    return typeof value === 'number' ? -value : this.#here().negate(value, this.nameOf(0));
  }

  length(value: Value): Value {
    return value instanceof LuaTable ? value.length : this.#here().length(value, this.nameOf(0));
  }

  concat(values: Value[]): Value {
    return this.#here().concat(values, this);
  }

  index(object: Value, key: Value): Value {
    this.#machine.chargeRead(key);
    if (object instanceof LuaTable) {
      const value = object.get(key);
      if (value !== undefined || object.metatable === null) return value;
    }
    return this.#here().index(object, key, this.nameOf(0));
  }

  /** Like `index`, for a positive integer. Most scripts read their input like this: KEYS[1], ARGV[2]. */
  item(object: Value, key: number): Value {
    const item = object instanceof LuaTable && key <= object.array.length ? object.array[key - 1] : undefined;
    return item === undefined ? this.index(object, key) : item;
  }

  setIndex(object: Value, key: Value, value: Value): void {
    if (object instanceof LuaTable && object.metatable === null) this.#here().rawSet(object, key, value);
    else this.#here().setIndex(object, key, value, this.nameOf(0));
  }

  setGlobal(globals: LuaTable, name: string, value: Value): void {
    this.#here().setIndex(globals, name, value, null);
  }

  /** Finds the method of an object. */
  method(self: Value, name: string): Value {
    this.#machine.chargeRead(name);
    const value = self instanceof LuaTable ? self.get(name) : undefined;
    return value === undefined ? this.#here().index(self, name, this.nameOf(0)) : value;
  }

  call(callee: Value, args: readonly Value[]): Result {
    return this.#callable(callee, args, this.#position.callee).call(args);
  }

  /** Calls the iterator of a loop. */
  iterate(iterator: Value, state: Value, control: Value): Result {
    const args = [state, control];
    return this.#callable(iterator, args, null).call(args);
  }

  /** Checks a number that controls a numeric loop. */
  loopNumber(value: Value, what: 'initial value' | 'limit' | 'step'): number {
    const number = this.#operations.toNumber(value);
    if (number !== undefined) return number;
    throw this.#here().machine.error(`'for' ${what} must be a number`);
  }

  /** Lua subtracts the step from the start, and adds it again. That can change the last digit of a fraction. */
  loopStart(start: number, step: number): number {
    return this.#machine.isRevised ? start - step + step : start;
  }

  /** Creates the table of a constructor without keys. The table takes `items` as its array. */
  list(items: Value[]): LuaTable {
    this.#chargeTable(items);
    return new LuaTable(items);
  }

  /** Creates the table of a constructor with keys, from the evaluated keys and values of its fields. */
  table(fields: readonly TableField[], keys: readonly Value[], values: readonly Value[]): LuaTable {
    this.#chargeTable(values);
    const operations = this.#here();
    const isItem = (at: number): boolean => at >= fields.length || fields[at]?.key === null;
    if (this.#machine.isRevised && values.some((_, at) => isItem(at)))
      return this.#mixedTable(isItem, keys, values);
    const array: Value[] = [];
    const table = new LuaTable(array);
    for (let at = 0; at < values.length; at++) {
      if (isItem(at)) array.push(values[at]);
      else operations.rawSet(table, keys[at], values[at]);
    }
    return table;
  }

  /** Describes an operand for an error text. */
  nameOf(operand: number): VariableName | null {
    const expression = this.#operands[operand];
    return expression === undefined ? null : describe(expression);
  }

  /** Records this position for the errors and the calls of the operation that follows. */
  #here(): Operations {
    const machine = this.#machine;
    machine.sites[machine.depth] = this.#position;
    return this.#operations;
  }

  #arithmetic(operator: ArithmeticOperator, a: Value, b: Value): Value {
    return this.#here().arithmetic(operator, a, b, this);
  }

  #callable(callee: Value, args: readonly Value[], name: VariableName | null): LuaFunction {
    this.#machine.takeStep();
    const operations = this.#here();
    return callee instanceof LuaFunction ? callee : operations.functionOf(callee, args, name);
  }

  #chargeTable(values: readonly Value[]): void {
    this.#machine.takeSteps(TABLE_STEPS);
    this.#machine.takeBytes(TABLE_BYTES + SLOT_BYTES * values.length);
  }

  /** Lua stores the items without keys in groups. So an item replaces a field with the same index, unless that field comes after the item's group. */
  #mixedTable(isItem: (at: number) => boolean, keys: readonly Value[], values: readonly Value[]): LuaTable {
    const items = values.filter((_, at) => isItem(at));
    const table = new LuaTable(items.slice());
    let itemsBefore = 0;
    for (let at = 0; at < values.length; at++) {
      const key = keys[at];
      const stored = itemsBefore - (itemsBefore % ITEMS_A_GROUP);
      const isReplaced =
        typeof key === 'number' && Number.isInteger(key) && key > stored && key <= items.length;
      if (isItem(at)) itemsBefore++;
      else if (!isReplaced) this.#operations.rawSet(table, key, values[at]);
    }
    return table;
  }
}
