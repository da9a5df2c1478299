/**
 * Finds all commands that a Lua script can call. It follows local variables and the parameters of local functions, in any order of
 * execution. If it cannot follow a name to a quoted word or to `ARGV[n]`, it gives no answer.
 *
 * @module
 */
import { isMultiple, parse } from '../../../../src/store/lua/parser.ts';
import type {
  Block,
  CallExpression,
  Expression,
  FunctionBody,
  Statement,
  Variable,
} from '../../../../src/store/lua/syntax.ts';

/** The name of a command, or the `n` of the `ARGV[n]` that contains it. */
export type CommandSource = string | number;

/** Globals through which a script can reach `redis.call`. */
const REACHES_CALL = /^(?:redis|server|_G|[gs]etfenv|load|loadstring)$/;
const NIL: Expression = { kind: 'constant', value: undefined };

/** Returns null if the script may call any command. */
export function commandsIn(source: string): readonly CommandSource[] | null {
  try {
    return new Script(parse(source.replace(/^#!.*/, ''), 'script').body).commands();
  } catch {
    // The server may accept a script that is too large for this parser.
    return null;
  }
}

const isGlobal = (expression: Expression, name: RegExp): boolean =>
  expression.kind === 'global' && name.test(expression.name);

/** Returns `x` for `redis.x`, and null for any other expression. */
function memberOf(expression: Expression): string | null {
  if (expression.kind !== 'index' || !isGlobal(expression.object, /^(?:redis|server)$/)) return null;
  const { key } = expression;
  return key.kind === 'constant' && typeof key.value === 'string' ? key.value : null;
}

const isRedisCall = (expression: Expression | null): boolean =>
  expression !== null && /^p?call$/.test(memberOf(expression) ?? '');

/** Returns the value that a list of expressions gives to a place. Null if a call or `...` decides it. */
function valueAt(values: readonly Expression[], at: number): Expression | null {
  const last = values.at(-1);
  return values[at] ?? (last !== undefined && isMultiple(last) ? null : NIL);
}

class Script {
  /** The declaration of each variable that an inner function captures. */
  readonly #outer = new Map<Variable, Variable>();
  /** All values that the source assigns to a variable. Null stands for an unknown one. */
  readonly #values = new Map<Variable, (Expression | null)[]>();
  /** Variables that the script uses for more than a call. */
  readonly #escaped = new Set<Variable>();
  readonly #calls = new Map<Variable, (readonly Expression[])[]>();
  readonly #directCalls: (readonly Expression[])[] = [];
  readonly #functions = new Map<FunctionBody, Variable | null>();
  #hasEscapedCall = false;
  #mayChangeArguments = false;

  constructor(body: FunctionBody) {
    this.#function(body, null);
  }

  commands(): readonly CommandSource[] | null {
    if (this.#hasEscapedCall) return null;
    for (const [body, holder] of this.#functions) this.#passArguments(body, holder);
    const aliases = [...this.#values].filter(([, values]) => values.some(isRedisCall)).map(([each]) => each);
    if (aliases.some(alias => this.#escaped.has(alias))) return null;
    const calls = [...this.#directCalls, ...aliases.flatMap(alias => this.#calls.get(alias) ?? [])];
    const seen = new Set<Variable>();
    const found = new Set(calls.flatMap(args => this.#sourcesOf(valueAt(args, 0), seen)));
    return found.has(null) ? null : [...found].filter(source => source !== null);
  }

  #passArguments({ parameters }: FunctionBody, holder: Variable | null): void {
    const calls = holder === null || this.#escaped.has(holder) ? null : (this.#calls.get(holder) ?? []);
    for (const [at, parameter] of parameters.entries())
      for (const value of [NIL, ...(calls?.map(args => valueAt(args, at)) ?? [null])])
        this.#note(parameter, value);
  }

  /** Null in the result stands for a name that is not known. */
  #sourcesOf(value: Expression | null, seen: Set<Variable>): readonly (CommandSource | null)[] {
    switch (value?.kind) {
      case 'constant':
        return typeof value.value === 'string' ? [value.value] : [];
      case 'and':
        return this.#sourcesOf(value.right, seen);
      case 'or':
        return [value.left, value.right].flatMap(side => this.#sourcesOf(side, seen));
      case 'single':
        return this.#sourcesOf(value.operand, seen);
      case 'index': {
        const { object, key } = value;
        const isArgument = isGlobal(object, /^ARGV$/) && !this.#mayChangeArguments;
        return [isArgument && key.kind === 'constant' && typeof key.value === 'number' ? key.value : null];
      }
      case 'local': {
        const variable = this.#declared(value.variable);
        if (seen.has(variable)) return [];
        seen.add(variable);
        return (this.#values.get(variable) ?? [null]).flatMap(each => this.#sourcesOf(each, seen));
      }
      default:
        return [null];
    }
  }

  #declared(variable: Variable): Variable {
    return this.#outer.get(variable) ?? variable;
  }

  #note(variable: Variable, value: Expression | null): void {
    append(this.#values, this.#declared(variable), value);
  }

  /** @param holder the variable that the function is assigned to */
  #function(body: FunctionBody, holder: Variable | null): void {
    for (const { outer, inner } of body.captures) this.#outer.set(inner, this.#declared(outer));
    this.#functions.set(body, holder);
    this.#block(body.block);
  }

  #block(block: Block): void {
    for (const statement of block) this.#statement(statement);
  }

  #statement(statement: Statement): void {
    switch (statement.kind) {
      case 'local':
        this.#assign(statement.variables, statement.values);
        break;
      case 'local-function':
        this.#assign([statement.variable], [{ kind: 'function', body: statement.body }]);
        break;
      case 'assign':
        for (const target of statement.targets) {
          if (target.kind === 'index') this.#read(target.object, target.key);
          // Redis 6 lets a script replace a global such as `unpack`.
          else if (target.kind === 'global') this.#hasEscapedCall = true;
        }
        this.#assign(
          statement.targets.map(target => (target.kind === 'local' ? target.variable : null)),
          statement.values,
        );
        break;
      case 'call':
        this.#read(statement.call);
        break;
      case 'if':
        for (const { condition, block } of statement.branches)
          this.#statement({ kind: 'while', condition, block });
        this.#block(statement.otherwise ?? []);
        break;
      case 'while':
      case 'repeat':
        this.#read(statement.condition);
        break;
      case 'numeric-for':
        this.#note(statement.variable, null);
        this.#read(statement.from, statement.to, statement.step ?? NIL);
        break;
      case 'generic-for':
        for (const variable of statement.variables) this.#note(variable, null);
        for (const value of statement.values) this.#read(value);
        break;
      case 'return':
        for (const value of statement.values) this.#read(value);
        break;
      case 'do':
      case 'break':
      case 'charge':
        break;
      default:
        statement satisfies never;
    }
    if ('block' in statement) this.#block(statement.block);
  }

  /** @param variables null stands for a target that is no local variable */
  #assign(variables: readonly (Variable | null)[], values: readonly Expression[]): void {
    for (const [at, variable] of variables.entries())
      if (variable !== null) this.#note(variable, valueAt(values, at));
    for (const [at, value] of values.entries()) {
      const variable = variables[at] ?? null;
      if (variable !== null && value.kind === 'function')
        this.#function(value.body, this.#declared(variable));
      else if (variable === null || !isRedisCall(value)) this.#read(value);
    }
  }

  /** Visits expressions whose values can go anywhere. */
  #read(...expressions: readonly Expression[]): void {
    for (const expression of expressions) for (const part of this.#visit(expression)) this.#read(part);
  }

  /** Returns the parts of the expression whose values can go anywhere. */
  #visit(expression: Expression): readonly Expression[] {
    switch (expression.kind) {
      case 'local':
        this.#escaped.add(this.#declared(expression.variable));
        return [];
      case 'global':
        this.#hasEscapedCall ||= REACHES_CALL.test(expression.name);
        this.#mayChangeArguments ||= expression.name === 'ARGV';
        return [];
      case 'index':
        if (memberOf(expression) !== null && !isRedisCall(expression)) return [];
        return [...butArguments([expression.object]), expression.key];
      case 'call':
        return this.#call(expression);
      case 'method-call':
        return [expression.object, ...expression.args];
      case 'function':
        this.#function(expression.body, null);
        return [];
      case 'binary':
      case 'and':
      case 'or':
        return [expression.left, expression.right];
      case 'length':
        return butArguments([expression.operand]);
      case 'not':
      case 'negate':
      case 'single':
        return [expression.operand];
      case 'concat':
        return expression.parts;
      case 'table':
        return expression.fields.flatMap(({ key, value }) => [key ?? NIL, value]);
      case 'chain':
        return expression.earlier;
      case 'constant':
      case 'varargs':
        return [];
    }
  }

  #call({ callee, args }: Pick<CallExpression, 'callee' | 'args'>): readonly Expression[] {
    const [first, ...others] = args;
    if (isGlobal(callee, /^pcall$/) && first !== undefined)
      return this.#call({ callee: first, args: others });
    if (isGlobal(callee, /^unpack$/)) return butArguments(args);
    if (isRedisCall(callee)) this.#directCalls.push(args);
    else if (callee.kind === 'local') append(this.#calls, this.#declared(callee.variable), args);
    else return [callee, ...args];
    return args;
  }
}

/** Leaves out ARGV where the script only reads it. */
const butArguments = (expressions: readonly Expression[]): readonly Expression[] =>
  expressions.filter(expression => !isGlobal(expression, /^ARGV$/));

function append<Item>(lists: Map<Variable, Item[]>, variable: Variable, item: Item): void {
  const list = lists.getOrInsert(variable, []);
  list.push(item);
}
