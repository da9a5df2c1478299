/**
 * Compiles expressions to closures. Each kind of expression handles the usual operand types itself and calls `Operations` for all others.
 *
 * @module
 */
import {
  boxAt,
  type Evaluate,
  type EvaluateAll,
  type Globals,
  joinArguments,
  type StackFrame,
} from './closures.ts';
import type { Machine } from './machine.ts';
import {
  type ArithmeticOperator,
  isTrue,
  modulo,
  type Operations,
  SLOT_BYTES,
  TABLE_BYTES,
  TABLE_STEPS,
} from './operations.ts';
import { isMultiple } from './parser.ts';
import {
  type BinaryOperator,
  type CallExpression,
  describe,
  type Expression,
  type FunctionBody,
  type IndexExpression,
  type MethodCall,
  type TableField,
} from './syntax.ts';
import {
  type CallSite,
  first,
  LuaError,
  LuaFunction,
  LuaTable,
  type Value,
  type VariableName,
} from './value.ts';

/** Returns a maker for the function that `body` describes. The function uses the captured variables (boxes) of the given frame. */
export type CompileFunction = (body: FunctionBody, outerFrames: number) => (frame: StackFrame) => LuaFunction;

/** JavaScript frames of a block and of its statement. */
const BLOCK_FRAMES = 2;
/** Limit on the frames of all enclosing blocks, expressions and functions. The compiler recurses as deep as they are. */
const MAX_FRAMES = 1000;
/** `LFIELDS_PER_FLUSH` of Lua 5.1. */
const ITEMS_A_GROUP = 50;

export class ExpressionCompiler {
  readonly operations: Operations;
  readonly machine: Machine;
  readonly globals: Globals;
  readonly chunk: string;
  readonly #compileFunction: CompileFunction;
  #frames = 0;
  /** Highest number of JavaScript frames that are open at once while one of the compiled expressions runs. */
  maxFrames = 0;
  maxFramesWithBlocks = 0;
  #blockFrames = 0;
  readonly #outerFrames: number;

  constructor(
    operations: Operations,
    globals: Globals,
    chunk: string,
    compileFunction: CompileFunction,
    outerFrames: number,
  ) {
    this.#outerFrames = outerFrames;
    this.operations = operations;
    this.machine = operations.machine;
    this.globals = globals;
    this.chunk = chunk;
    this.#compileFunction = compileFunction;
  }

  /** Compiles an expression that returns one value. */
  compile(expression: Expression): Evaluate {
    return this.#below(expression.kind === 'chain' ? 2 : 1, () => this.#expression(expression));
  }

  /** Compiles code that runs below `frames` more frames. */
  #below<Compiled>(frames: number, compile: () => Compiled): Compiled {
    this.#frames += frames;
    this.maxFrames = Math.max(this.maxFrames, this.#frames);
    const open = this.#frames + this.#blockFrames;
    this.maxFramesWithBlocks = Math.max(this.maxFramesWithBlocks, open);
    if (this.#outerFrames + open > MAX_FRAMES && !this.machine.isLegacy)
      throw new LuaError(`${this.chunk}: chunk has too many syntax levels`);
    const compiled = compile();
    this.#frames -= frames;
    return compiled;
  }

  /** Compiles the statements of a block. */
  inBlock<Compiled>(compile: () => Compiled): Compiled {
    this.#blockFrames += BLOCK_FRAMES;
    const compiled = compile();
    this.#blockFrames -= BLOCK_FRAMES;
    return compiled;
  }

  #expression(expression: Expression): Evaluate {
    const constant = this.constantOf(expression);
    if (constant !== undefined) return () => constant;
    switch (expression.kind) {
      case 'constant':
        return () => undefined;
      case 'varargs': {
        const { slot } = expression.variable;
        return frame => (frame[slot] as readonly Value[])[0];
      }
      case 'local': {
        const { slot, isCaptured } = expression.variable;
        return isCaptured ? frame => boxAt(frame, slot).value : frame => frame[slot] as Value;
      }
      case 'global':
        return this.#global(expression.name, expression.line);
      case 'index':
        return this.#index(expression);
      case 'call':
      case 'method-call': {
        const all = this.compileCall(expression);
        return frame => first(all(frame));
      }
      case 'function':
        return this.#compileFunction(expression.body, this.#outerFrames + this.#frames + this.#blockFrames);
      case 'binary':
        return this.binary(
          expression.operator,
          expression,
          this.compile(expression.left),
          this.compile(expression.right),
        );
      case 'and':
      case 'or':
        return this.#logical(expression.kind, this.compile(expression.left), this.compile(expression.right));
      case 'not':
      case 'negate':
      case 'length':
        return this.unary(expression.kind, expression, this.compile(expression.operand));
      case 'concat': {
        const parts = expression.parts.map(part => this.compile(part));
        const concat = this.concat(expression);
        if (parts.length !== 2) return frame => concat(parts.map(part => part(frame)));
        const [left, right] = parts as [Evaluate, Evaluate];
        return frame => concat([left(frame), right(frame)]);
      }
      case 'table':
        return this.#table(expression.fields, expression.line);
      case 'single':
        return this.compile(expression.operand);
      case 'chain':
        return this.#chain(expression.earlier);
    }
  }

  /** Each part reads `carried` before it evaluates anything else, so one variable serves all chains. */
  #chain(earlier: readonly Expression[]): Evaluate {
    const { machine } = this;
    if (earlier.length === 0) return () => machine.carried;
    const parts = earlier.map(part => this.compile(part));
    return frame => {
      for (const part of parts) machine.carried = part(frame);
      return machine.carried;
    };
  }

  /** Compiles an expression that may return several values. */
  compileAll(expression: Expression): EvaluateAll {
    if (expression.kind === 'call' || expression.kind === 'method-call') return this.compileCall(expression);
    if (expression.kind !== 'varargs') return this.compile(expression);
    const { slot } = expression.variable;
    return frame => frame[slot] as readonly Value[];
  }

  /** Compiles a list of expressions. The last expression may return several values. */
  compileList(expressions: readonly Expression[]): (frame: StackFrame) => Value[] {
    return this.#below(3, () => this.#list(expressions));
  }

  #list(expressions: readonly Expression[]): (frame: StackFrame) => Value[] {
    const last = expressions.at(-1);
    if (last === undefined) return () => [];
    if (isMultiple(last)) {
      const head = expressions.slice(0, -1).map(each => this.compile(each));
      const tail = this.compileAll(last);
      return frame => {
        const values: Value[] = [];
        for (const each of head) values.push(each(frame));
        return this.counted(joinArguments(values, tail(frame)));
      };
    }
    const all = expressions.map(each => this.compile(each));
    const [a, b, c] = all as [Evaluate, Evaluate, Evaluate];
    switch (all.length) {
      case 1:
        return frame => [a(frame)];
      case 2:
        return frame => [a(frame), b(frame)];
      case 3:
        return frame => [a(frame), b(frame), c(frame)];
      default:
        return frame => all.map(each => each(frame));
    }
  }

  /** Charges for a list of values that was copied. */
  counted(values: Value[]): Value[] {
    if (values.length >= 16) this.machine.chargeSteps(values.length >>> 4);
    return values;
  }

  compileCall(call: CallExpression | MethodCall): EvaluateAll {
    return this.#below(1, () => this.#call(call));
  }

  #call(call: CallExpression | MethodCall): EvaluateAll {
    const { machine, operations } = this;
    const { site } = call;
    const args = this.compileList(call.args);
    if (call.kind === 'method-call') {
      const object = this.compile(call.object);
      const method = this.method(call);
      return frame => {
        const self = object(frame);
        const callee = method(self);
        const values = [self, ...args(frame)];
        if (--machine.steps < 0) machine.refill(0);
        machine.sites[machine.depth] = site;
        if (callee instanceof LuaFunction) return callee.call(values);
        return operations.functionOf(callee, values, site.callee).call(values);
      };
    }
    const known = this.constantOf(call.callee);
    if (known instanceof LuaFunction) {
      return frame => {
        const values = args(frame);
        if (--machine.steps < 0) machine.refill(0);
        machine.sites[machine.depth] = site;
        return known.call(values);
      };
    }
    const calleeOf = this.compile(call.callee);
    return frame => {
      const callee = calleeOf(frame);
      const values = args(frame);
      if (--machine.steps < 0) machine.refill(0);
      machine.sites[machine.depth] = site;
      if (callee instanceof LuaFunction) return callee.call(values);
      return operations.functionOf(callee, values, site.callee).call(values);
    };
  }

  /** Returns a function that finds the method of an object. */
  method(call: MethodCall): (self: Value) => Value {
    const { machine, operations } = this;
    const { name, site } = call;
    const variable = describe(call.object);
    return self => {
      machine.chargeRead(name);
      if (self instanceof LuaTable) {
        const value = self.get(name);
        if (value !== undefined) return value;
      }
      machine.sites[machine.depth] = site;
      return operations.index(self, name, variable);
    };
  }

  site(line: number): CallSite {
    return { chunk: this.chunk, line, callee: null };
  }

  /**
   * Returns the value of an expression that is the same in every run: a constant, or a name in a table that never changes. Returns undefined if the
   * value is unknown or nil.
   */
  constantOf(expression: Expression): Value {
    const value = this.#currentValueOf(expression);
    // A table that is not read-only, such as ARGV, belongs to one run. The compiled code outlives that run.
    if (!(value instanceof LuaTable) || value.isReadOnly) return value;
    // Old log entries keep their results: the legacy edition kept `ARGV`, and the bounded one kept `_G.ARGV`.
    const { edition } = this.machine;
    return edition === 'legacy' || (edition === 'bounded' && expression.kind === 'index') ? value : undefined;
  }

  #currentValueOf(expression: Expression): Value {
    switch (expression.kind) {
      case 'constant':
        return expression.value;
      case 'global':
        return this.globals.isFixed ? this.globals.table.get(expression.name) : undefined;
      case 'index': {
        const table = this.constantOf(expression.object);
        if (!(table instanceof LuaTable) || !table.isReadOnly || expression.key.kind !== 'constant')
          return undefined;
        return table.get(expression.key.value);
      }
      default:
        return undefined;
    }
  }

  /** Compiles an operator whose operands are already compiled. */
  binary(
    operator: BinaryOperator,
    expression: { readonly left: Expression; readonly right: Expression; readonly line: number },
    left: Evaluate,
    right: Evaluate,
  ): Evaluate {
    const { machine, operations } = this;
    const site = this.site(expression.line);
    const names = (): readonly [VariableName | null, VariableName | null] => [
      describe(expression.left),
      describe(expression.right),
    ];
    const slow = (symbol: ArithmeticOperator, a: Value, b: Value): Value => {
      machine.sites[machine.depth] = site;
      return operations.arithmetic(symbol, a, b, names);
    };
    const less = (a: Value, b: Value): boolean => {
      machine.sites[machine.depth] = site;
      return operations.lessThan(a, b);
    };
    const lessOrEqual = (a: Value, b: Value): boolean => {
      machine.sites[machine.depth] = site;
      return operations.lessOrEqual(a, b);
    };
    switch (operator) {
      case '+':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          return typeof a === 'number' && typeof b === 'number' ? a + b : slow('+', a, b);
        };
      case '-':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          return typeof a === 'number' && typeof b === 'number' ? a - b : slow('-', a, b);
        };
      case '*':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          return typeof a === 'number' && typeof b === 'number' ? a * b : slow('*', a, b);
        };
      case '/':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          return typeof a === 'number' && typeof b === 'number' ? a / b : slow('/', a, b);
        };
      case '%':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          return typeof a === 'number' && typeof b === 'number' ? modulo(a, b) : slow('%', a, b);
        };
      case '^':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          return typeof a === 'number' && typeof b === 'number' ? operations.power(a, b) : slow('^', a, b);
        };
      case '==':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          if (typeof a === 'string') operations.chargeComparison(a, b);
          return a === b || (typeof a === 'object' && this.#equals(a, b, site));
        };
      case '~=':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          if (typeof a === 'string') operations.chargeComparison(a, b);
          return a !== b && !(typeof a === 'object' && this.#equals(a, b, site));
        };
      case '<':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          return typeof a === 'number' && typeof b === 'number' ? a < b : less(a, b);
        };
      case '<=':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          return typeof a === 'number' && typeof b === 'number' ? a <= b : lessOrEqual(a, b);
        };
      case '>':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          return typeof a === 'number' && typeof b === 'number' ? a > b : less(b, a);
        };
      case '>=':
        return frame => {
          const a = left(frame);
          const b = right(frame);
          return typeof a === 'number' && typeof b === 'number' ? a >= b : lessOrEqual(b, a);
        };
    }
  }

  unary(
    kind: 'not' | 'negate' | 'length',
    expression: { readonly operand: Expression; readonly line: number },
    operand: Evaluate,
  ): Evaluate {
    const { machine, operations } = this;
    if (kind === 'not') return frame => !isTrue(operand(frame));
    const site = this.site(expression.line);
    return frame => {
      const value = operand(frame);
      if (kind === 'negate' && typeof value === 'number') return -value;
      if (kind === 'length' && value instanceof LuaTable) return value.length;
      machine.sites[machine.depth] = site;
      const variable = describe(expression.operand);
      return kind === 'negate' ? operations.negate(value, variable) : operations.length(value, variable);
    };
  }

  concat(expression: {
    readonly parts: readonly Expression[];
    readonly line: number;
  }): (values: Value[]) => Value {
    const { machine, operations } = this;
    const site = this.site(expression.line);
    const variableAt = (at: number): VariableName | null => {
      const part = expression.parts[at];
      return part === undefined ? null : describe(part);
    };
    return values => {
      machine.sites[machine.depth] = site;
      return operations.concat(values, variableAt);
    };
  }

  /** Returns the function for `object[key]`; both values are already evaluated. */
  indexOf(expression: IndexExpression): (object: Value, key: Value) => Value {
    const { machine, operations } = this;
    const site = this.site(expression.line);
    return (object, key) => {
      machine.chargeRead(key);
      if (object instanceof LuaTable) {
        const value = object.get(key);
        if (value !== undefined || object.metatable === null) return value;
      }
      machine.sites[machine.depth] = site;
      return operations.index(object, key, describe(expression.object));
    };
  }

  /** Returns the function that creates the table of a constructor from the evaluated keys and values of its fields. */
  tableOf(
    fields: readonly TableField[],
    line: number,
  ): (keys: readonly Value[], values: readonly Value[]) => LuaTable {
    const { machine, operations } = this;
    const site = this.site(line);
    const keyCount = fields.filter(field => field.key !== null).length;
    return (keys, values) => {
      machine.takeSteps(TABLE_STEPS);
      machine.takeBytes(TABLE_BYTES + SLOT_BYTES * values.length);
      if (keyCount === 0) return new LuaTable(values as Value[]);
      machine.sites[machine.depth] = site;
      if (machine.isRevised && values.length > keyCount) return this.#mixedTable(fields, keys, values);
      const array: Value[] = [];
      const table = new LuaTable(array);
      for (let at = 0; at < values.length; at++) {
        const key = keys[at];
        if (at >= fields.length || fields[at]?.key === null) array.push(values[at]);
        else operations.rawSet(table, key, values[at]);
      }
      return table;
    };
  }

  /** Lua stores the items without keys in groups. So an item replaces a field with the same index, unless that field comes after the item's group. */
  #mixedTable(fields: readonly TableField[], keys: readonly Value[], values: readonly Value[]): LuaTable {
    const isItem = (at: number): boolean => at >= fields.length || fields[at]?.key === null;
    const items = values.filter((_, at) => isItem(at));
    const table = new LuaTable(items.slice());
    let itemsBefore = 0;
    for (let at = 0; at < values.length; at++) {
      const key = keys[at];
      const stored = itemsBefore - (itemsBefore % ITEMS_A_GROUP);
      const isReplaced =
        typeof key === 'number' && Number.isInteger(key) && key > stored && key <= items.length;
      if (isItem(at)) itemsBefore++;
      else if (!isReplaced) this.operations.rawSet(table, key, values[at]);
    }
    return table;
  }

  #table(fields: readonly TableField[], line: number): Evaluate {
    const build = this.tableOf(fields, line);
    if (fields.every(field => field.key === null)) {
      const values = this.compileList(fields.map(field => field.value));
      return frame => build([], values(frame));
    }
    // If the last field has a key, only the first value of its expression counts.
    const last = fields.at(-1);
    const isCut = last !== undefined && last.key !== null;
    const keys = fields.map(field => (field.key === null ? null : this.compile(field.key)));
    // Compile each value only once. Otherwise the time would double with each level of nested tables.
    const evaluateAt = (isCut ? fields : fields.slice(0, -1)).map(field => this.compile(field.value));
    const tail = last === undefined || isCut ? null : this.compileAll(last.value);
    return frame => {
      const foundKeys: Value[] = [];
      const found: Value[] = [];
      for (let at = 0; at < keys.length; at++) {
        foundKeys.push(keys[at]?.(frame));
        if (at === keys.length - 1 && tail !== null) joinArguments(found, tail(frame));
        else found.push(evaluateAt[at]?.(frame));
      }
      return build(foundKeys, found);
    };
  }

  #equals(a: Value, b: Value, site: CallSite): boolean {
    this.machine.sites[this.machine.depth] = site;
    return this.operations.equals(a, b);
  }

  #global(name: string, line: number): Evaluate {
    const { machine, operations, globals } = this;
    const site = this.site(line);
    return () => {
      const { table } = globals;
      machine.chargeRead(name);
      const value = table.get(name);
      if (value !== undefined || table.metatable === null) return value;
      machine.sites[machine.depth] = site;
      return operations.index(table, name, null);
    };
  }

  #index(expression: IndexExpression): Evaluate {
    const object = this.compile(expression.object);
    const index = this.indexOf(expression);
    const { key } = expression;
    if (key.kind === 'constant') {
      const { value } = key;
      if (typeof value !== 'number' || !Number.isInteger(value) || value < 1)
        return frame => index(object(frame), value);
      // Most scripts read their input like this: KEYS[1], ARGV[2].
      const at = value - 1;
      return frame => {
        const table = object(frame);
        const item = table instanceof LuaTable && at < table.array.length ? table.array[at] : undefined;
        return item === undefined ? index(table, value) : item;
      };
    }
    const keyOf = this.compile(key);
    return frame => index(object(frame), keyOf(frame));
  }

  #logical(kind: 'and' | 'or', left: Evaluate, right: Evaluate): Evaluate {
    if (kind === 'and') {
      return frame => {
        const value = left(frame);
        return value === undefined || value === false ? value : right(frame);
      };
    }
    return frame => {
      const value = left(frame);
      return value === undefined || value === false ? right(frame) : value;
    };
  }
}
