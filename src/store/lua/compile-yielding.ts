/**
 * Compiles a second variant of each function, for runs inside a coroutine and for deep recursion. It consists of generators, which can be suspended in the middle of a call.
 * Only code that contains a call differs from the first variant. As in Lua 5.1, operators that call a metamethod cannot yield.
 *
 * @module
 */
import {
  BREAK,
  type EvaluateYielding,
  joinArguments,
  type RunYielding,
  resultAt,
  type StackFrame,
} from './closures.ts';
import type { ExpressionCompiler } from './compile-expressions.ts';
import { returned, type StatementCompiler, type StoreVariable } from './compile-statements.ts';
import { isTrue } from './operations.ts';
import type { Assignable, Block, CallExpression, Expression, MethodCall, Statement } from './syntax.ts';
import { first, LuaFunction, NOTHING, type Running, type Value } from './value.ts';

/** Number of steps charged for calls and loop iterations, because generators are slower than plain calls. */
const CALL_STEPS = 20;
const TURN_STEPS = 10;

export class YieldingCompiler {
  readonly #statements: StatementCompiler;
  readonly #expressions: ExpressionCompiler;
  #generators = 0;
  /** Highest number of generators that delegate to each other at once while the compiled code runs. */
  maxGenerators = 0;

  constructor(statements: StatementCompiler) {
    this.#statements = statements;
    this.#expressions = statements.expressions;
  }

  /** Counts the generators above the code that is compiled next. A wrapper function would double the stack of this compiler. */
  #enter(count: number): void {
    this.#generators += count;
    this.maxGenerators = Math.max(this.maxGenerators, this.#generators);
  }

  #leave<Compiled>(count: number, compiled: Compiled): Compiled {
    this.#generators -= count;
    return compiled;
  }

  compileBlock(block: Block): RunYielding {
    this.#enter(2);
    const steps = block.map(statement => {
      const plain = mayYield(statement) ? null : this.#statements.compile(statement);
      return { plain, yielding: plain === null ? this.#statement(statement) : null };
    });
    this.#generators -= 2;
    return function* (frame) {
      for (const { plain, yielding } of steps) {
        const signal = yielding === null ? plain?.(frame) : yield* yielding(frame);
        if (signal !== undefined) return signal;
      }
      return undefined;
    };
  }

  #statement(statement: Statement): RunYielding {
    switch (statement.kind) {
      case 'local':
        return this.#local(statement);
      case 'assign':
        return this.#assign(statement.targets, statement.values);
      case 'call': {
        const call = this.#call(statement.call);
        return function* (frame) {
          yield* call(frame);
          return undefined;
        };
      }
      case 'do':
        return this.compileBlock(statement.block);
      case 'while':
        return this.#while(statement.condition, statement.block);
      case 'repeat':
        return this.#repeat(statement.block, statement.condition);
      case 'if':
        return this.#if(statement);
      case 'numeric-for':
        return this.#numericFor(statement);
      case 'generic-for':
        return this.#genericFor(statement);
      case 'return':
        return this.#return(statement.values);
      case 'local-function':
      case 'break':
      case 'charge':
        throw new Error(`a ${statement.kind} contains no call`);
    }
  }

  // Expressions

  /** Compiles an expression that returns one value. */
  #compile(expression: Expression): EvaluateYielding {
    const count = expression.kind === 'single' ? 0 : 1;
    this.#enter(count);
    return this.#leave(count, this.#expression(expression));
  }

  #expression(expression: Expression): EvaluateYielding {
    const expressions = this.#expressions;
    if (!hasCall(expression)) {
      const plain = expressions.compile(expression);
      // biome-ignore lint/correctness/useYield: it has nothing to wait for
      return function* (frame) {
        return plain(frame);
      };
    }
    switch (expression.kind) {
      case 'call':
      case 'method-call': {
        const call = this.#call(expression);
        return function* (frame) {
          return first(yield* call(frame));
        };
      }
      case 'single':
        return this.#compile(expression.operand);
      case 'and':
      case 'or': {
        const left = this.#compile(expression.left);
        const right = this.#compile(expression.right);
        const goesOn = expression.kind === 'and';
        return function* (frame) {
          const value = yield* left(frame);
          return isTrue(value) === goesOn ? yield* right(frame) : value;
        };
      }
      case 'index': {
        const list = this.#list([expression.object, expression.key]);
        const site = expressions.site(expression.line, [expression.object]);
        return function* (frame) {
          const [object, key] = yield* list(frame);
          return site.index(object, key);
        };
      }
      case 'binary': {
        const list = this.#list([expression.left, expression.right]);
        const operate = expressions.binary(expression.operator, expression, valueAt(0), valueAt(1));
        return function* (frame) {
          return operate(yield* list(frame));
        };
      }
      case 'not':
      case 'negate':
      case 'length': {
        const operand = this.#compile(expression.operand);
        const operate = expressions.unary(expression.kind, expression, valueAt(0));
        return function* (frame) {
          return operate([yield* operand(frame)]);
        };
      }
      case 'concat': {
        const list = this.#list(expression.parts.map(single));
        const site = expressions.site(expression.line, expression.parts);
        return function* (frame) {
          return site.concat(yield* list(frame));
        };
      }
      case 'table':
        return this.#table(expression);
      case 'chain': {
        const { machine } = expressions;
        const parts = expression.earlier.map(part => this.#compile(part));
        return function* (frame) {
          for (const part of parts) machine.carried = yield* part(frame);
          return machine.carried;
        };
      }
      case 'constant':
      case 'varargs':
      case 'local':
      case 'global':
      case 'function':
        throw new Error(`a ${expression.kind} contains no call`);
    }
  }

  #table(expression: Extract<Expression, { readonly kind: 'table' }>): EvaluateYielding {
    const { fields } = expression;
    const site = this.#expressions.site(expression.line);
    const isList = fields.every(field => field.key === null);
    const keys = fields.map(field => (field.key === null ? null : this.#compile(field.key)));
    const values = fields.map((field, at) => {
      const isLast = at === fields.length - 1 && field.key === null;
      return this.#list([isLast ? field.value : single(field.value)]);
    });
    return function* (frame) {
      const foundKeys: Value[] = [];
      const found: Value[] = [];
      for (let at = 0; at < fields.length; at++) {
        const key = keys[at];
        foundKeys.push(key ? yield* key(frame) : undefined);
        const value = values[at];
        if (value) for (const each of yield* value(frame)) found.push(each);
      }
      return isList ? site.list(found) : site.table(fields, foundKeys, found);
    };
  }

  #list(expressions: readonly Expression[]): (frame: StackFrame) => Running<Value[]> {
    this.#enter(1);
    return this.#leave(1, this.#values(expressions));
  }

  #values(expressions: readonly Expression[]): (frame: StackFrame) => Running<Value[]> {
    const last = expressions.at(-1);
    if (last === undefined || !expressions.some(hasCall)) {
      const plain = this.#expressions.compileList(expressions);
      // biome-ignore lint/correctness/useYield: it has nothing to wait for
      return function* (frame) {
        return plain(frame);
      };
    }
    const head = expressions.slice(0, -1).map(expression => this.#compile(expression));
    const tail = this.#all(last);
    const { machine } = this.#expressions;
    return function* (frame) {
      const found: Value[] = [];
      for (const each of head) found.push(yield* each(frame));
      return machine.counted(joinArguments(found, yield* tail(frame)));
    };
  }

  /** Compiles an expression that may return several values. */
  #all(expression: Expression): RunYielding {
    if (expression.kind === 'call' || expression.kind === 'method-call') return this.#call(expression);
    if (expression.kind !== 'varargs') return this.#compile(expression);
    const plain = this.#expressions.compileAll(expression);
    // biome-ignore lint/correctness/useYield: it has nothing to wait for
    return function* (frame) {
      return plain(frame);
    };
  }

  #call(call: CallExpression | MethodCall): RunYielding {
    const { machine, operations } = this.#expressions;
    const { site } = call;
    this.#enter(1);
    const args = this.#list(call.args);
    const target = this.#leave(1, this.#compile(call.kind === 'call' ? call.callee : call.object));
    const lookUp = this.#expressions.callSite(call);
    return function* (frame): Running {
      const object = yield* target(frame);
      const callee = call.kind === 'call' ? object : lookUp.method(object, call.name);
      const found = yield* args(frame);
      const values = call.kind === 'call' ? found : [object, ...found];
      machine.takeSteps(CALL_STEPS);
      machine.sites[machine.depth] = site;
      const known =
        callee instanceof LuaFunction ? callee : operations.functionOf(callee, values, site.callee);
      return known.start === null ? known.call(values) : yield* known.start(values);
    };
  }

  // Statements

  #local(statement: Extract<Statement, { readonly kind: 'local' }>): RunYielding {
    const stores = statement.variables.map(variable => this.#statements.declare(variable));
    const list = this.#list(statement.values);
    return function* (frame) {
      const found = yield* list(frame);
      for (let at = 0; at < stores.length; at++) stores[at]?.(frame, found[at]);
      return undefined;
    };
  }

  #assign(targets: readonly Assignable[], values: readonly Expression[]): RunYielding {
    const stores = targets.map(target => this.#statements.store(target));
    const nil: Expression = { kind: 'constant', value: undefined };
    const places = targets.map(target =>
      this.#list(target.kind === 'index' ? [single(target.object), single(target.key)] : [nil, nil]),
    );
    const list = this.#list(values);
    return function* (frame) {
      const found: Value[][] = [];
      for (const place of places) found.push(yield* place(frame));
      const assigned = yield* list(frame);
      for (let at = targets.length - 1; at >= 0; at--) {
        stores[at]?.(frame, found[at]?.[0], found[at]?.[1], assigned[at]);
      }
      return undefined;
    };
  }

  #while(test: Expression, body: Block): RunYielding {
    const { machine } = this.#expressions;
    const condition = this.#compile(test);
    const block = this.compileBlock(body);
    return function* (frame) {
      while (isTrue(yield* condition(frame))) {
        machine.takeSteps(TURN_STEPS);
        const signal = yield* block(frame);
        if (signal !== undefined) return signal === BREAK ? undefined : signal;
      }
      return undefined;
    };
  }

  #repeat(body: Block, test: Expression): RunYielding {
    const { machine } = this.#expressions;
    const condition = this.#compile(test);
    const block = this.compileBlock(body);
    return function* (frame) {
      do {
        machine.takeSteps(TURN_STEPS);
        const signal = yield* block(frame);
        if (signal !== undefined) return signal === BREAK ? undefined : signal;
      } while (!isTrue(yield* condition(frame)));
      return undefined;
    };
  }

  #if(statement: Extract<Statement, { readonly kind: 'if' }>): RunYielding {
    const branches = statement.branches.map(branch => ({
      condition: this.#compile(branch.condition),
      block: this.compileBlock(branch.block),
    }));
    const otherwise = statement.otherwise === null ? null : this.compileBlock(statement.otherwise);
    return function* (frame) {
      for (const { condition, block } of branches) {
        if (isTrue(yield* condition(frame))) return yield* block(frame);
      }
      return otherwise === null ? undefined : yield* otherwise(frame);
    };
  }

  #numericFor(statement: Extract<Statement, { readonly kind: 'numeric-for' }>): RunYielding {
    const { machine } = this.#expressions;
    const statements = this.#statements;
    const site = this.#expressions.site(statement.line);
    const one: Expression = { kind: 'constant', value: 1 };
    const list = this.#list([statement.from, statement.to, single(statement.step ?? one)]);
    const store = statements.declare(statement.variable);
    const block = this.compileBlock(statement.block);
    return function* (frame) {
      const found = yield* list(frame);
      const start = site.loopNumber(found[0], 'initial value');
      const limit = site.loopNumber(found[1], 'limit');
      const step = site.loopNumber(found[2], 'step');
      for (let at = site.loopStart(start, step); step > 0 ? at <= limit : limit <= at; at += step) {
        machine.takeSteps(TURN_STEPS);
        store(frame, at);
        const signal = yield* block(frame);
        if (signal !== undefined) return signal === BREAK ? undefined : signal;
      }
      return undefined;
    };
  }

  /** The iterator itself cannot yield, as in Lua 5.1. */
  #genericFor(statement: Extract<Statement, { readonly kind: 'generic-for' }>): RunYielding {
    const { machine, operations } = this.#expressions;
    const { site } = statement;
    const list = this.#list(statement.values);
    const stores: StoreVariable[] = statement.variables.map(variable => this.#statements.declare(variable));
    const block = this.compileBlock(statement.block);
    return function* (frame) {
      const [iterator, state, initial] = yield* list(frame);
      let control = initial;
      for (;;) {
        machine.sites[machine.depth] = site;
        const found = operations.callBack(iterator, [state, control]);
        control = first(found);
        if (control === undefined) return undefined;
        stores[0]?.(frame, control);
        for (let at = 1; at < stores.length; at++) stores[at]?.(frame, resultAt(found, at));
        const signal = yield* block(frame);
        if (signal !== undefined) return signal === BREAK ? undefined : signal;
      }
    };
  }

  #return(values: readonly Expression[]): RunYielding {
    const [value] = values;
    if (value === undefined) {
      // biome-ignore lint/correctness/useYield: it has nothing to wait for
      return function* () {
        return NOTHING;
      };
    }
    if (values.length > 1) return this.#list(values);
    const all = this.#all(value);
    return function* (frame) {
      return returned(yield* all(frame));
    };
  }
}

function valueAt(slot: number): (frame: StackFrame) => Value {
  return frame => frame[slot] as Value;
}

/** Keeps only the first value of an expression that may return several. */
function single(operand: Expression): Expression {
  return { kind: 'single', operand };
}

/** Whether any part of the statement contains a call. */
function mayYield(statement: Statement): boolean {
  switch (statement.kind) {
    case 'call':
      return true;
    case 'local':
    case 'return':
      return statement.values.some(hasCall);
    case 'assign':
      return statement.values.some(hasCall) || statement.targets.some(hasCall);
    case 'do':
      return statement.block.some(mayYield);
    case 'while':
    case 'repeat':
      return hasCall(statement.condition) || statement.block.some(mayYield);
    case 'if':
      return (
        statement.branches.some(({ condition, block }) => hasCall(condition) || block.some(mayYield)) ||
        (statement.otherwise?.some(mayYield) ?? false)
      );
    case 'numeric-for': {
      const { from, to, step, block } = statement;
      return hasCall(from) || hasCall(to) || (step !== null && hasCall(step)) || block.some(mayYield);
    }
    case 'generic-for':
      return statement.values.some(hasCall) || statement.block.some(mayYield);
    case 'local-function':
    case 'break':
    case 'charge':
      return false;
  }
}

function hasCall(expression: Expression): boolean {
  switch (expression.kind) {
    case 'call':
    case 'method-call':
      return true;
    case 'index':
      return hasCall(expression.object) || hasCall(expression.key);
    case 'binary':
    case 'and':
    case 'or':
      return hasCall(expression.left) || hasCall(expression.right);
    case 'not':
    case 'negate':
    case 'length':
    case 'single':
      return hasCall(expression.operand);
    case 'chain':
      return expression.earlier.some(hasCall);
    case 'concat':
      return expression.parts.some(hasCall);
    case 'table':
      return expression.fields.some(
        field => hasCall(field.value) || (field.key !== null && hasCall(field.key)),
      );
    case 'constant':
    case 'varargs':
    case 'local':
    case 'global':
    case 'function':
      return false;
  }
}
