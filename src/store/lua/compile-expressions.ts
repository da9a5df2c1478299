/**
 * Compiles expressions to closures. A closure evaluates its operands, and passes them to an `OperationSite`.
 *
 * @module
 */
import {
  boxAt,
  type Evaluate,
  type EvaluateAll,
  type Globals,
  itemKeyOf,
  joinArguments,
  type StackFrame,
} from './closures.ts';
import type { Machine } from './machine.ts';
import { OperationSite } from './operation-site.ts';
import { isTrue, type Operations } from './operations.ts';
import { isMultiple } from './parser.ts';
import type {
  BinaryOperator,
  CallExpression,
  Expression,
  FunctionBody,
  IndexExpression,
  MethodCall,
  TableField,
} from './syntax.ts';
import { type CallSite, first, LuaError, LuaFunction, LuaTable, type Value } from './value.ts';

/** Returns a maker for the function that `body` describes. The function uses the captured variables (boxes) of the given frame. */
export type CompileFunction = (body: FunctionBody, outerFrames: number) => (frame: StackFrame) => LuaFunction;

/** JavaScript frames of a block and of its statement. */
const BLOCK_FRAMES = 2;
/** Limit on the frames of all enclosing blocks, expressions and functions. The compiler recurses as deep as they are. */
const MAX_FRAMES = 1000;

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
        const site = this.site(expression.line, expression.parts);
        if (parts.length !== 2) return frame => site.concat(parts.map(part => part(frame)));
        const [left, right] = parts as [Evaluate, Evaluate];
        return frame => site.concat([left(frame), right(frame)]);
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
        return this.machine.counted(joinArguments(values, tail(frame)));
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

  compileCall(call: CallExpression | MethodCall): EvaluateAll {
    return this.#below(1, () => this.#call(call));
  }

  #call(call: CallExpression | MethodCall): EvaluateAll {
    const site = this.callSite(call);
    const args = this.compileList(call.args);
    if (call.kind === 'method-call') {
      const object = this.compile(call.object);
      const { name } = call;
      return frame => {
        const self = object(frame);
        return site.call(site.method(self, name), [self, ...args(frame)]);
      };
    }
    const known = this.constantOf(call.callee);
    if (known instanceof LuaFunction) return frame => site.call(known, args(frame));
    const callee = this.compile(call.callee);
    return frame => site.call(callee(frame), args(frame));
  }

  site(line: number, operands: readonly Expression[] = []): OperationSite {
    return new OperationSite(this.operations, { chunk: this.chunk, line, callee: null }, operands);
  }

  /** Like `site`, for a call or for the calls of a loop. */
  callSite({ site, object }: { readonly site: CallSite; readonly object?: Expression }): OperationSite {
    return new OperationSite(this.operations, site, object === undefined ? [] : [object]);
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
    const site = this.site(expression.line, [expression.left, expression.right]);
    // Each operator has a closure of its own, so that the engine can inline its method.
    switch (operator) {
      case '+':
        return frame => site.add(left(frame), right(frame));
      case '-':
        return frame => site.subtract(left(frame), right(frame));
      case '*':
        return frame => site.multiply(left(frame), right(frame));
      case '/':
        return frame => site.divide(left(frame), right(frame));
      case '%':
        return frame => site.modulo(left(frame), right(frame));
      case '^':
        return frame => site.power(left(frame), right(frame));
      case '==':
        return frame => site.equals(left(frame), right(frame));
      case '~=':
        return frame => site.differs(left(frame), right(frame));
      case '<':
        return frame => site.less(left(frame), right(frame));
      case '<=':
        return frame => site.lessOrEqual(left(frame), right(frame));
      case '>':
        return frame => site.greater(left(frame), right(frame));
      case '>=':
        return frame => site.greaterOrEqual(left(frame), right(frame));
    }
  }

  unary(
    kind: 'not' | 'negate' | 'length',
    expression: { readonly operand: Expression; readonly line: number },
    operand: Evaluate,
  ): Evaluate {
    if (kind === 'not') return frame => !isTrue(operand(frame));
    const site = this.site(expression.line, [expression.operand]);
    return kind === 'negate' ? frame => site.negate(operand(frame)) : frame => site.length(operand(frame));
  }

  #table(fields: readonly TableField[], line: number): Evaluate {
    const site = this.site(line);
    if (fields.every(field => field.key === null)) {
      const values = this.compileList(fields.map(field => field.value));
      return frame => site.list(values(frame));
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
      return site.table(fields, foundKeys, found);
    };
  }

  #global(name: string, line: number): Evaluate {
    const { globals } = this;
    const site = this.site(line);
    return () => site.index(globals.table, name);
  }

  #index(expression: IndexExpression): Evaluate {
    const object = this.compile(expression.object);
    const site = this.site(expression.line, [expression.object]);
    const { key } = expression;
    const itemKey = itemKeyOf(key);
    if (itemKey !== null) return frame => site.item(object(frame), itemKey);
    if (key.kind === 'constant') return frame => site.index(object(frame), key.value);
    const keyOf = this.compile(key);
    return frame => site.index(object(frame), keyOf(frame));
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
