/**
 * Compiles statements to closures.
 *
 * @module
 */
import { BREAK, boxAt, type Evaluate, type ExecuteBlock, resultAt, type StackFrame } from './closures.ts';
import type { ExpressionCompiler } from './compile-expressions.ts';
import { isTrue } from './operations.ts';
import { isMultiple } from './parser.ts';
import type { Assignable, Block, Expression, Statement, Variable } from './syntax.ts';
import { first, ONE_NIL, type Result, type Value } from './value.ts';

/** Stores a value in the frame slot of a variable. */
export type StoreVariable = (frame: StackFrame, value: Value) => void;

export class StatementCompiler {
  readonly expressions: ExpressionCompiler;

  constructor(expressions: ExpressionCompiler) {
    this.expressions = expressions;
  }

  compileBlock(block: Block): ExecuteBlock {
    const statements = this.expressions.inBlock(() => block.map(statement => this.compile(statement)));
    const [a, b, c] = statements as [ExecuteBlock, ExecuteBlock, ExecuteBlock];
    switch (statements.length) {
      case 0:
        return () => undefined;
      case 1:
        return a;
      case 2:
        return frame => {
          const signal = a(frame);
          return signal === undefined ? b(frame) : signal;
        };
      case 3:
        return frame => {
          let signal = a(frame);
          if (signal === undefined) signal = b(frame);
          return signal === undefined ? c(frame) : signal;
        };
      default:
        return frame => {
          for (const statement of statements) {
            const signal = statement(frame);
            if (signal !== undefined) return signal;
          }
          return undefined;
        };
    }
  }

  compile(statement: Statement): ExecuteBlock {
    switch (statement.kind) {
      case 'local':
        return this.#local(statement.variables, statement.values);
      case 'assign':
        return this.#assign(statement.targets, statement.values);
      case 'call': {
        const call = this.expressions.compileCall(statement.call);
        return frame => {
          call(frame);
          return undefined;
        };
      }
      case 'local-function':
        return this.#localFunction(statement.variable, { kind: 'function', body: statement.body });
      case 'do':
        return this.compileBlock(statement.block);
      case 'while':
        return this.#while(this.expressions.compile(statement.condition), this.compileBlock(statement.block));
      case 'repeat':
        return this.#repeat(
          this.compileBlock(statement.block),
          this.expressions.compile(statement.condition),
        );
      case 'if':
        return this.#if(statement);
      case 'numeric-for':
        return this.#numericFor(statement);
      case 'generic-for':
        return this.#genericFor(statement);
      case 'return':
        return this.#return(statement.values);
      case 'break':
        return () => BREAK;
      case 'charge': {
        const { machine } = this.expressions;
        return () => {
          machine.chargeSteps(statement.steps);
          return undefined;
        };
      }
    }
  }

  /** Declares a new variable. It gets a new box if inner functions use it. */
  declare(variable: Variable): StoreVariable {
    const { slot, isCaptured } = variable;
    if (isCaptured) {
      return (frame, value) => {
        frame[slot] = { value };
      };
    }
    return (frame, value) => {
      frame[slot] = value;
    };
  }

  /** Assigns to a variable or field whose table and key are already evaluated. */
  store(target: Assignable): (frame: StackFrame, object: Value, key: Value, value: Value) => void {
    if (target.kind === 'local') {
      const { slot, isCaptured } = target.variable;
      if (isCaptured) {
        return (frame, _object, _key, value) => {
          boxAt(frame, slot).value = value;
        };
      }
      return (frame, _object, _key, value) => {
        frame[slot] = value;
      };
    }
    if (target.kind === 'global') {
      const { globals } = this.expressions;
      const site = this.expressions.site(target.line);
      return (_frame, _object, _key, value) => site.setGlobal(globals.table, target.name, value);
    }
    const site = this.expressions.site(target.line, [target.object]);
    return (_frame, object, key, value) => site.setIndex(object, key, value);
  }

  #local(variables: readonly Variable[], values: readonly Expression[]): ExecuteBlock {
    const stores = variables.map(variable => this.declare(variable));
    const [variable] = variables;
    const [value] = values;
    if (variables.length === 1 && values.length === 1 && variable !== undefined && value !== undefined) {
      const evaluate = this.expressions.compile(value);
      const { slot } = variable;
      if (variable.isCaptured) {
        return frame => {
          frame[slot] = { value: evaluate(frame) };
          return undefined;
        };
      }
      return frame => {
        frame[slot] = evaluate(frame);
        return undefined;
      };
    }
    const list = this.expressions.compileList(values);
    return frame => {
      const found = list(frame);
      for (let at = 0; at < stores.length; at++) stores[at]?.(frame, found[at]);
      return undefined;
    };
  }

  /** The variable gets its box before the function is created, so that the function can call itself. */
  #localFunction(variable: Variable, value: Expression): ExecuteBlock {
    const { slot, isCaptured } = variable;
    const evaluate = this.expressions.compile(value);
    if (!isCaptured) {
      return frame => {
        frame[slot] = evaluate(frame);
        return undefined;
      };
    }
    return frame => {
      const box = { value: undefined as Value };
      frame[slot] = box;
      box.value = evaluate(frame);
      return undefined;
    };
  }

  #assign(targets: readonly Assignable[], values: readonly Expression[]): ExecuteBlock {
    const stores = targets.map(target => this.store(target));
    const objects = targets.map(target => this.#part(target, 'object'));
    const keys = targets.map(target => this.#part(target, 'key'));
    const [store] = stores;
    const [object] = objects;
    const [key] = keys;
    const [value] = values;
    if (store && object && key && value && targets.length === 1 && values.length === 1) {
      const evaluate = this.expressions.compile(value);
      return frame => {
        const into = object(frame);
        const at = key(frame);
        store(frame, into, at, evaluate(frame));
        return undefined;
      };
    }
    const list = this.expressions.compileList(values);
    return frame => {
      const foundObjects: Value[] = [];
      const foundKeys: Value[] = [];
      for (let at = 0; at < targets.length; at++) {
        foundObjects.push(objects[at]?.(frame));
        foundKeys.push(keys[at]?.(frame));
      }
      const found = list(frame);
      // Assign to the last target first, as Lua does.
      for (let at = targets.length - 1; at >= 0; at--) {
        stores[at]?.(frame, foundObjects[at], foundKeys[at], found[at]);
      }
      return undefined;
    };
  }

  #part(target: Assignable, part: 'object' | 'key'): Evaluate {
    return target.kind === 'index' ? this.expressions.compile(target[part]) : () => undefined;
  }

  #while(condition: Evaluate, block: ExecuteBlock): ExecuteBlock {
    const { machine } = this.expressions;
    return frame => {
      while (isTrue(condition(frame))) {
        machine.takeStep();
        const signal = block(frame);
        if (signal !== undefined) return signal === BREAK ? undefined : signal;
      }
      return undefined;
    };
  }

  #repeat(block: ExecuteBlock, condition: Evaluate): ExecuteBlock {
    const { machine } = this.expressions;
    return frame => {
      do {
        machine.takeStep();
        const signal = block(frame);
        if (signal !== undefined) return signal === BREAK ? undefined : signal;
      } while (!isTrue(condition(frame)));
      return undefined;
    };
  }

  #if(statement: Extract<Statement, { readonly kind: 'if' }>): ExecuteBlock {
    const otherwise = statement.otherwise === null ? null : this.compileBlock(statement.otherwise);
    const branches = statement.branches.map(({ condition, block }) => ({
      condition: this.expressions.compile(condition),
      block: this.compileBlock(block),
    }));
    const [only] = branches;
    if (only !== undefined && branches.length === 1) {
      const { condition, block } = only;
      return frame => (isTrue(condition(frame)) ? block(frame) : otherwise?.(frame));
    }
    return frame => {
      for (const { condition, block } of branches) if (isTrue(condition(frame))) return block(frame);
      return otherwise?.(frame);
    };
  }

  #numericFor(statement: Extract<Statement, { readonly kind: 'numeric-for' }>): ExecuteBlock {
    const { machine } = this.expressions;
    const site = this.expressions.site(statement.line);
    const from = this.expressions.compile(statement.from);
    const to = this.expressions.compile(statement.to);
    const by = statement.step === null ? () => 1 : this.expressions.compile(statement.step);
    const block = this.compileBlock(statement.block);
    const { slot, isCaptured } = statement.variable;
    return frame => {
      const values = [from(frame), to(frame), by(frame)];
      const start = site.loopNumber(values[0], 'initial value');
      const limit = site.loopNumber(values[1], 'limit');
      const step = site.loopNumber(values[2], 'step');
      for (let at = site.loopStart(start, step); step > 0 ? at <= limit : limit <= at; at += step) {
        machine.takeStep();
        frame[slot] = isCaptured ? { value: at } : at;
        const signal = block(frame);
        if (signal !== undefined) return signal === BREAK ? undefined : signal;
      }
      return undefined;
    };
  }

  #genericFor(statement: Extract<Statement, { readonly kind: 'generic-for' }>): ExecuteBlock {
    const site = this.expressions.callSite(statement);
    const list = this.expressions.compileList(statement.values);
    const block = this.compileBlock(statement.block);
    const stores = statement.variables.map(variable => this.declare(variable));
    const [storeFirst] = stores as [StoreVariable];
    return frame => {
      const [iterator, state, initial] = list(frame);
      let control = initial;
      for (;;) {
        const found = site.iterate(iterator, state, control);
        control = first(found);
        if (control === undefined) return undefined;
        storeFirst(frame, control);
        for (let at = 1; at < stores.length; at++) stores[at]?.(frame, resultAt(found, at));
        const signal = block(frame);
        if (signal !== undefined) return signal === BREAK ? undefined : signal;
      }
    };
  }

  #return(values: readonly Expression[]): ExecuteBlock {
    const [value] = values;
    if (value === undefined || values.length > 1) return this.expressions.compileList(values);
    const evaluate = isMultiple(value) ? this.expressions.compileAll(value) : this.expressions.compile(value);
    return frame => returned(evaluate(frame));
  }
}

/** Converts `undefined` to a list with one nil, because `undefined` would mean that the function has not returned. */
export function returned(result: Result): Result {
  return result === undefined ? ONE_NIL : result;
}
