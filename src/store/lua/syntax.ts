/**
 * The syntax tree that the parser creates. Names are resolved: a variable is a slot, not a text.
 *
 * @module
 */
import type { CallSite, Value, VariableName } from './value.ts';

/** A local variable, or a captured variable of an outer function. */
export interface Variable {
  readonly name: string;
  /** Slot in the frame of the function. */
  slot: number;
  /** Whether an inner function uses the variable. Both functions then share a box that holds its value. */
  isCaptured: boolean;
}

/** A captured variable of the outer function, and the variable under which the inner function uses it. */
export interface Capture {
  readonly outer: Variable;
  readonly inner: Variable;
}

export interface FunctionBody {
  readonly name: string;
  readonly chunk: string;
  readonly line: number;
  readonly parameters: Variable[];
  /** Variable that holds `...`; null if the function does not take a variable number of arguments. */
  varargs: Variable | null;
  /** Local variable `arg`, which holds these arguments as a table, as in Lua 5.0; null if there is none. */
  argumentTable: Variable | null;
  /** False if `arg` is nil, because the function uses `...`. */
  readonly fillsArgumentTable: boolean;
  readonly captures: Capture[];
  block: Block;
  /** Number of slots in a frame. */
  slots: number;
  /** Stack memory in bytes that a call needs. */
  stackBytes: number;
}

export type Block = readonly Statement[];

export type BinaryOperator = '+' | '-' | '*' | '/' | '%' | '^' | '==' | '~=' | '<' | '<=' | '>' | '>=';

export interface CallExpression {
  readonly kind: 'call';
  readonly callee: Expression;
  readonly args: readonly Expression[];
  readonly site: CallSite;
}

/** `object:name(args)` */
export interface MethodCall {
  readonly kind: 'method-call';
  readonly object: Expression;
  readonly name: string;
  readonly args: readonly Expression[];
  readonly site: CallSite;
}

export interface IndexExpression {
  readonly kind: 'index';
  readonly object: Expression;
  readonly key: Expression;
  readonly line: number;
}

export type Expression =
  | { readonly kind: 'constant'; readonly value: Value }
  | { readonly kind: 'varargs'; readonly variable: Variable }
  | { readonly kind: 'local'; readonly variable: Variable; readonly isUpvalue: boolean }
  | { readonly kind: 'global'; readonly name: string; readonly line: number }
  | IndexExpression
  | CallExpression
  | MethodCall
  | { readonly kind: 'function'; readonly body: FunctionBody }
  | {
      readonly kind: 'binary';
      readonly operator: BinaryOperator;
      readonly left: Expression;
      readonly right: Expression;
      readonly line: number;
    }
  | { readonly kind: 'and' | 'or'; readonly left: Expression; readonly right: Expression }
  | { readonly kind: 'not' | 'negate' | 'length'; readonly operand: Expression; readonly line: number }
  | { readonly kind: 'concat'; readonly parts: readonly Expression[]; readonly line: number }
  | {
      readonly kind: 'table';
      /** The fields in source order. */
      readonly fields: readonly TableField[];
      readonly line: number;
    }
  /** The value of a chain so far (`chain.ts`), after `earlier` is evaluated in order. `name` describes the value in error texts. */
  | { readonly kind: 'chain'; readonly earlier: readonly Expression[]; readonly name: VariableName | null }
  /** An expression in parentheses, which returns exactly one value. */
  | { readonly kind: 'single'; readonly operand: Expression };

export interface TableField {
  /** Key of the field; null stands for the next number. */
  readonly key: Expression | null;
  readonly value: Expression;
}

export type Assignable = Extract<Expression, { readonly kind: 'local' | 'global' | 'index' }>;

export type Statement =
  | {
      readonly kind: 'local';
      readonly variables: readonly Variable[];
      readonly values: readonly Expression[];
    }
  | {
      readonly kind: 'assign';
      readonly targets: readonly Assignable[];
      readonly values: readonly Expression[];
    }
  | { readonly kind: 'call'; readonly call: CallExpression | MethodCall }
  | { readonly kind: 'local-function'; readonly variable: Variable; readonly body: FunctionBody }
  | { readonly kind: 'do'; readonly block: Block }
  | { readonly kind: 'while'; readonly condition: Expression; readonly block: Block }
  | { readonly kind: 'repeat'; readonly block: Block; readonly condition: Expression }
  | { readonly kind: 'if'; readonly branches: readonly Branch[]; readonly otherwise: Block | null }
  | {
      readonly kind: 'numeric-for';
      readonly variable: Variable;
      readonly from: Expression;
      readonly to: Expression;
      readonly step: Expression | null;
      readonly block: Block;
      readonly line: number;
    }
  | {
      readonly kind: 'generic-for';
      readonly variables: readonly Variable[];
      readonly values: readonly Expression[];
      readonly block: Block;
      readonly site: CallSite;
    }
  | { readonly kind: 'return'; readonly values: readonly Expression[] }
  | { readonly kind: 'break' }
  /** Charges the steps for the length of a block. */
  | { readonly kind: 'charge'; readonly steps: number };

export interface Branch {
  readonly condition: Expression;
  readonly block: Block;
}

/** Returns the description of `expression` in error texts, or null if it has no name. */
export function describe(expression: Expression): VariableName | null {
  switch (expression.kind) {
    case 'local':
      return { kind: expression.isUpvalue ? 'upvalue' : 'local', name: expression.variable.name };
    case 'global':
      return { kind: 'global', name: expression.name };
    case 'index': {
      const key = expression.key.kind === 'constant' ? expression.key.value : undefined;
      return { kind: 'field', name: typeof key === 'string' ? key : '?' };
    }
    case 'chain':
      return expression.name;
    default:
      return null;
  }
}
