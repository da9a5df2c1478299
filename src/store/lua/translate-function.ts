/**
 * Translates a function to JavaScript, which the engine can specialize for this function. The translation replaces only the closures' walk along the
 * syntax tree: it evaluates the same operands in the same order, and calls the same operations (`operation-site.ts`).
 *
 * **No text of a program becomes code.** The source consists of the fixed words of this file, and of counted names: `v3` is a variable, `t1` a
 * temporary, `b2` a label, and `k7` a constant. Constants are arguments of the generated code.
 *
 * @module
 */
import { argumentTableOf, itemKeyOf, joinArguments, type MakeFunction, resultAt } from './closures.ts';
import type { ExpressionCompiler } from './compile-expressions.ts';
import type { OperationSite } from './operation-site.ts';
import { isTrue } from './operations.ts';
import { isMultiple } from './parser.ts';
import type {
  Assignable,
  BinaryOperator,
  Block,
  CallExpression,
  Expression,
  FunctionBody,
  MethodCall,
  Statement,
  Variable,
} from './syntax.ts';
import { first, NOTHING } from './value.ts';

type Of<Node, Kind> = Extract<Node, { readonly kind: Kind }>;

export interface Translation {
  /** Body of a function that takes `constants` as `k`, and returns a `RunFunction`. */
  readonly source: string;
  readonly constants: readonly unknown[];
  /** Number of JavaScript variables of a call. */
  readonly variables: number;
}

const METHODS: Readonly<Record<BinaryOperator, keyof OperationSite>> = {
  '+': 'add',
  '-': 'subtract',
  '*': 'multiply',
  '/': 'divide',
  '%': 'modulo',
  '^': 'power',
  '==': 'equals',
  '~=': 'differs',
  '<': 'less',
  '<=': 'lessOrEqual',
  '>': 'greater',
  '>=': 'greaterOrEqual',
};

const numbered = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}${at}`);

const slotOf = ({ slot }: Variable): string => `v${slot}`;

const contentOf = (variable: Variable): string => slotOf(variable) + (variable.isCaptured ? '.value' : '');

const declare = (variable: Variable, value: string): string =>
  `${slotOf(variable)} = ${variable.isCaptured ? `{ value: ${value} }` : value};`;

/** @param makerOf returns the maker of an inner function, which the closures have compiled */
export function translateFunction(
  expressions: ExpressionCompiler,
  body: FunctionBody,
  makerOf: (inner: FunctionBody) => MakeFunction,
): Translation {
  return new Translator(expressions, makerOf).translate(body);
}

class Translator {
  readonly #compiler: ExpressionCompiler;
  readonly #makerOf: (inner: FunctionBody) => MakeFunction;
  readonly #constants: unknown[] = [];
  /** Names of the constants that are objects or functions. */
  readonly #names = new Map<unknown, string>();
  #temporaries = 0;
  #maxTemporaries = 0;
  #labels = 0;

  constructor(compiler: ExpressionCompiler, makerOf: (inner: FunctionBody) => MakeFunction) {
    this.#compiler = compiler;
    this.#makerOf = makerOf;
  }

  translate(body: FunctionBody): Translation {
    const code = `${this.#entry(body)}\n${this.#block(body.block)}\nreturn ${this.#constant(NOTHING)};`;
    const variables = ['carried', ...numbered('v', body.slots), ...numbered('t', this.#maxTemporaries)];
    const constants = this.#constants.map((_, at) => `const k${at} = k[${at}];`);
    // The parentheses tell V8 to compile the function at once, instead of parsing it twice.
    const source = `'use strict';${constants.join('')}return (function lua(args, boxes) { var ${variables.join()}; ${code} });`;
    return { source, constants: this.#constants, variables: variables.length };
  }

  #entry({ parameters, captures, varargs, argumentTable, fillsArgumentTable }: FunctionBody): string {
    const parts = [
      ...parameters.map((parameter, at) => declare(parameter, `args[${at}]`)),
      ...captures.map(({ inner }, at) => `${slotOf(inner)} = boxes[${at}];`),
    ];
    if (varargs === null) return parts.join('');
    parts.push(`${slotOf(varargs)} = args.slice(${parameters.length});`);
    if (argumentTable !== null) {
      const table = this.#apply(argumentTableOf, this.#machine, slotOf(varargs));
      parts.push(declare(argumentTable, fillsArgumentTable ? table : 'undefined'));
    }
    return parts.join('');
  }

  // Names

  /** Returns the name under which the generated code finds a value. */
  #constant(value: unknown): string {
    const name = this.#names.get(value) ?? `k${this.#constants.push(value) - 1}`;
    if (value instanceof Object) this.#names.set(value, name);
    return name;
  }

  get #machine(): string {
    return this.#constant(this.#compiler.machine);
  }

  #apply(called: (...args: never[]) => unknown, ...args: string[]): string {
    return `${this.#constant(called)}(${args.join()})`;
  }

  #operation(site: OperationSite, method: keyof OperationSite, ...args: string[]): string {
    return `${this.#constant(site)}.${method}(${args.join()})`;
  }

  /** Lends `generate` a temporary for each of its parameters. */
  #withTemporaries(generate: (...names: string[]) => string): string {
    const names = Array.from({ length: generate.length }, () => `t${this.#temporaries++}`);
    this.#maxTemporaries = Math.max(this.#maxTemporaries, this.#temporaries);
    const code = generate(...names);
    this.#temporaries -= names.length;
    return code;
  }

  // Expressions

  /** Translates an expression that returns one value. */
  #value(expression: Expression): string {
    const compiler = this.#compiler;
    const constant = compiler.constantOf(expression);
    if (constant !== undefined) return this.#constant(constant);
    switch (expression.kind) {
      case 'constant':
        return 'undefined';
      case 'varargs':
        return `${slotOf(expression.variable)}[0]`;
      case 'local':
        return contentOf(expression.variable);
      case 'global':
        return this.#operation(compiler.site(expression.line), 'index', ...this.#global(expression.name));
      case 'index': {
        const method = itemKeyOf(expression.key) === null ? 'index' : 'item';
        return this.#operate(method, expression.line, [expression.object, expression.key]);
      }
      case 'call':
      case 'method-call':
        return this.#apply(first, this.#call(expression));
      case 'function': {
        const boxes = expression.body.captures.map(({ outer }) => slotOf(outer));
        return this.#apply(this.#makerOf(expression.body), `[${boxes.join()}]`);
      }
      case 'binary':
        return this.#operate(METHODS[expression.operator], expression.line, [
          expression.left,
          expression.right,
        ]);
      case 'and':
      case 'or':
        return this.#withTemporaries(left => {
          const test = this.#apply(isTrue, `${left} = ${this.#value(expression.left)}`);
          return `(${expression.kind === 'and' ? '' : '!'}${test} ? ${this.#value(expression.right)} : ${left})`;
        });
      case 'not':
        return `(!${this.#test(expression.operand)})`;
      case 'negate':
      case 'length':
        return this.#operate(expression.kind, expression.line, [expression.operand]);
      case 'concat': {
        const site = compiler.site(expression.line, expression.parts);
        return this.#operation(site, 'concat', `[${this.#values(expression.parts).join()}]`);
      }
      case 'table':
        return this.#table(expression);
      case 'single':
        return this.#value(expression.operand);
      case 'chain':
        return `(${[...expression.earlier.map(part => `carried = ${this.#value(part)}`), 'carried'].join()})`;
    }
  }

  #values(expressions: readonly Expression[]): string[] {
    return expressions.map(expression => this.#value(expression));
  }

  #operate(method: keyof OperationSite, line: number, operands: readonly Expression[]): string {
    return this.#operation(this.#compiler.site(line, operands), method, ...this.#values(operands));
  }

  /** Returns the table and the key of a global variable. */
  #global(name: string): string[] {
    return [`${this.#constant(this.#compiler.globals)}.table`, this.#constant(name)];
  }

  /** Translates a condition to a boolean. */
  #test(expression: Expression): string {
    return expression.kind === 'not' ? this.#value(expression) : this.#apply(isTrue, this.#value(expression));
  }

  /** Translates an expression that may return several values. */
  #all(expression: Expression): string {
    if (expression.kind === 'call' || expression.kind === 'method-call') return this.#call(expression);
    return expression.kind === 'varargs' ? slotOf(expression.variable) : this.#value(expression);
  }

  /** Translates a list of expressions to an array. The last expression may return several values. */
  #list(expressions: readonly Expression[]): string {
    const last = expressions.at(-1);
    if (last === undefined || !isMultiple(last)) return `[${this.#values(expressions).join()}]`;
    const head = `[${this.#values(expressions.slice(0, -1)).join()}]`;
    return `${this.#machine}.counted(${this.#apply(joinArguments, head, this.#all(last))})`;
  }

  #call(call: CallExpression | MethodCall): string {
    const site = this.#compiler.callSite(call);
    if (call.kind === 'call')
      return this.#operation(site, 'call', this.#value(call.callee), this.#list(call.args));
    return this.#withTemporaries(self => {
      const method = this.#operation(
        site,
        'method',
        `${self} = ${this.#value(call.object)}`,
        this.#constant(call.name),
      );
      return this.#operation(site, 'call', method, `[${self}, ...${this.#list(call.args)}]`);
    });
  }

  #table({ fields, line }: Of<Expression, 'table'>): string {
    const site = this.#compiler.site(line);
    if (fields.every(({ key }) => key === null))
      return this.#operation(site, 'list', this.#list(fields.map(({ value }) => value)));
    return this.#withTemporaries((keys, values) => {
      const steps = fields.flatMap(({ key, value }, at) => [
        `${keys}.push(${key === null ? 'undefined' : this.#value(key)})`,
        key === null && at === fields.length - 1
          ? this.#apply(joinArguments, values, this.#all(value))
          : `${values}.push(${this.#value(value)})`,
      ]);
      const table = this.#operation(site, 'table', this.#constant(fields), keys, values);
      return `(${keys} = [], ${values} = [], ${steps.join()}, ${table})`;
    });
  }

  // Statements

  #block(block: Block): string {
    return block.map(statement => this.#statement(statement)).join('\n');
  }

  /** Translates the body of a loop, whose iterations cost a step each. */
  #loopBody(block: Block, head = ''): string {
    return `{ ${this.#machine}.takeStep(); ${head} ${this.#block(block)} }`;
  }

  #statement(statement: Statement): string {
    switch (statement.kind) {
      case 'local':
        return this.#local(statement);
      case 'assign':
        return this.#assign(statement);
      case 'call':
        return `${this.#call(statement.call)};`;
      case 'local-function': {
        const { variable, body } = statement;
        return `${declare(variable, 'undefined')} ${contentOf(variable)} = ${this.#value({ kind: 'function', body })};`;
      }
      case 'do':
        return this.#block(statement.block);
      case 'while':
        return `while (${this.#test(statement.condition)}) ${this.#loopBody(statement.block)}`;
      case 'repeat':
        return `do ${this.#loopBody(statement.block)} while (!${this.#test(statement.condition)});`;
      case 'if':
        return this.#if(statement);
      case 'numeric-for':
        return this.#numericFor(statement);
      case 'generic-for':
        return this.#genericFor(statement);
      case 'return': {
        const [only, second] = statement.values;
        return `return ${only !== undefined && second === undefined ? this.#all(only) : this.#list(statement.values)};`;
      }
      case 'break':
        return 'break;';
      case 'charge':
        return `${this.#machine}.chargeSteps(${this.#constant(statement.steps)});`;
    }
  }

  #local({ variables, values }: Of<Statement, 'local'>): string {
    const [variable] = variables;
    const [value] = values;
    if (variable !== undefined && variables.length === 1 && values.length <= 1)
      return declare(variable, value === undefined ? 'undefined' : this.#value(value));
    return this.#withTemporaries(found => {
      const stores = variables.map((each, at) => declare(each, `${found}[${at}]`));
      return `${found} = ${this.#list(values)}; ${stores.join('')}`;
    });
  }

  #assign({ targets, values }: Of<Statement, 'assign'>): string {
    const placeOf = (target: Assignable): string[] =>
      target.kind === 'index' ? this.#values([target.object, target.key]) : [];
    const [target] = targets;
    const [value] = values;
    if (target !== undefined && value !== undefined && targets.length === 1 && values.length === 1)
      return this.#store(target, placeOf(target), this.#value(value));
    return this.#withTemporaries((places, found) => {
      const evaluated = targets.map(each => `[${placeOf(each).join()}]`);
      const stores = targets.map((each, at) =>
        this.#store(each, [`${places}[${at}][0]`, `${places}[${at}][1]`], `${found}[${at}]`),
      );
      // Assign to the last target first, as Lua does.
      return `${places} = [${evaluated.join()}]; ${found} = ${this.#list(values)}; ${stores.reverse().join('')}`;
    });
  }

  /** @param place the table and the key, if the target is a field */
  #store(target: Assignable, place: readonly string[], value: string): string {
    if (target.kind === 'local') return `${contentOf(target.variable)} = ${value};`;
    if (target.kind === 'index')
      return `${this.#operation(this.#compiler.site(target.line, [target.object]), 'setIndex', ...place, value)};`;
    return this.#withTemporaries(found => {
      const site = this.#compiler.site(target.line);
      return `${found} = ${value}; ${this.#operation(site, 'setGlobal', ...this.#global(target.name), found)};`;
    });
  }

  /** A chain of `else if` would nest in the engine's parser, and the number of branches would decide the depth of its stack. */
  #if({ branches, otherwise }: Of<Statement, 'if'>): string {
    const label = `b${this.#labels++}`;
    const tests = branches.map(
      ({ condition, block }) => `if (${this.#test(condition)}) { ${this.#block(block)} break ${label}; }`,
    );
    return `${label}: { ${tests.join('\n')} ${this.#block(otherwise ?? [])} }`;
  }

  #numericFor({ variable, from, to, step, block, line }: Of<Statement, 'numeric-for'>): string {
    const site = this.#compiler.site(line);
    return this.#withTemporaries((at, limit, by) => {
      const checked = (name: string, what: Parameters<OperationSite['loopNumber']>[1]): string =>
        `${name} = ${this.#operation(site, 'loopNumber', name, this.#constant(what))};`;
      return [
        `${at} = ${this.#value(from)}; ${limit} = ${this.#value(to)}; ${by} = ${step === null ? 1 : this.#value(step)};`,
        checked(at, 'initial value') + checked(limit, 'limit') + checked(by, 'step'),
        `for (${at} = ${this.#operation(site, 'loopStart', at, by)}; ${by} > 0 ? ${at} <= ${limit} : ${limit} <= ${at}; ${at} += ${by})`,
        this.#loopBody(block, declare(variable, at)),
      ].join('\n');
    });
  }

  #genericFor(statement: Of<Statement, 'generic-for'>): string {
    const site = this.#compiler.callSite(statement);
    return this.#withTemporaries((iterator, state, control, found) => {
      const next = `${found} = ${this.#operation(site, 'iterate', iterator, state, control)}`;
      const stores = statement.variables.map((each, at) =>
        declare(each, at === 0 ? control : this.#apply(resultAt, found, `${at}`)),
      );
      return [
        `${found} = ${this.#list(statement.values)};`,
        `${iterator} = ${found}[0]; ${state} = ${found}[1]; ${control} = ${found}[2];`,
        `while ((${control} = ${this.#apply(first, next)}) !== undefined)`,
        `{ ${stores.join('')} ${this.#block(statement.block)} }`,
      ].join('\n');
    });
  }
}
