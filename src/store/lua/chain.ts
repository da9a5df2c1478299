/**
 * Keeps the syntax tree of a long chain such as `a + b + c + …` or `a.b.c(…)…` shallow. Each operation of a chain has the operations before it as its
 * first operand. Without a cut, the compiler and the evaluator would recurse once per operation, and the input would decide the depth of the stack.
 *
 * @module
 */
import { describe, type Expression } from './syntax.ts';

/** Number of operations that stay nested. The compiler resolves `redis.call(…)` only if both operations are nested. */
const NESTED_OPERATIONS = 2;

export class Chain {
  #operations = 0;
  readonly #earlier: Expression[] = [];
  #last: { earlier: readonly Expression[] } | null = null;

  /** Returns the first operand for the next operation. `expression` is the chain so far. */
  operand(expression: Expression): Expression {
    if (++this.#operations <= NESTED_OPERATIONS) return expression;
    this.#earlier.push(expression);
    // Only the operand of the last operation evaluates the earlier operations. The operands of those read the value so far.
    if (this.#last !== null) this.#last.earlier = NONE;
    const operand = { kind: 'chain' as const, earlier: this.#earlier, name: describe(expression) };
    this.#last = operand;
    return operand;
  }
}

const NONE: readonly Expression[] = [];
