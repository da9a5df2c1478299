/**
 * Resolves names to variables while a function is parsed.
 *
 * @module
 */
import type { Block, Capture, FunctionBody, Variable } from './syntax.ts';

const MAX_VARIABLES = 200;
const MAX_CAPTURES = 60;
/** Stack memory that the evaluator needs for a call, for each syntax level inside the call, and for each variable in its frame. */
const CALL_BYTES = 1024;
const LEVEL_BYTES = 200;
const SLOT_BYTES = 16;

interface OpenBlock {
  readonly isLoop: boolean;
  /** Number of variables that are visible after the block ends. */
  readonly visible: number;
}

export class FunctionScope {
  readonly line: number;
  readonly #outer: FunctionScope | null;
  readonly #chunk: string;
  readonly #name: string;
  readonly #parameters: Variable[] = [];
  readonly #captures: Capture[] = [];
  readonly #visible: Variable[] = [];
  readonly #blocks: OpenBlock[] = [];
  #varargs: Variable | null = null;
  #argumentTable: Variable | null = null;
  #fillsArgumentTable = true;
  #slots = 0;
  #firstLevel = 0;
  #deepestLevel = 0;

  constructor(outer: FunctionScope | null, chunk: string, line: number, name: string) {
    this.#outer = outer;
    this.#chunk = chunk;
    this.line = line;
    this.#name = name;
  }

  get varargs(): Variable | null {
    return this.#varargs;
  }

  get isInLoop(): boolean {
    return this.#blocks.some(block => block.isLoop);
  }

  noteNesting(level: number): void {
    if (this.#firstLevel === 0) this.#firstLevel = level;
    this.#deepestLevel = Math.max(this.#deepestLevel, level);
  }

  open(isLoop: boolean): void {
    this.#blocks.push({ isLoop, visible: this.#visible.length });
  }

  close(): void {
    this.#visible.length = this.#blocks.pop()?.visible ?? 0;
  }

  /** Declares a variable. Returns null if the function has too many. */
  declare(name: string): Variable | null {
    if (this.#visible.length >= MAX_VARIABLES) return null;
    const variable = this.#variable(name);
    this.#visible.push(variable);
    return variable;
  }

  addParameter(name: string): boolean {
    const variable = this.declare(name);
    if (variable !== null) this.#parameters.push(variable);
    return variable !== null;
  }

  addVarargs(): void {
    this.#varargs = this.#variable('...');
    if (this.#outer !== null) this.#argumentTable = this.declare('arg');
  }

  /** A function that uses `...` gets no table `arg`. The name `arg` is still a local variable, with the value nil. */
  dropArgumentTable(): void {
    this.#fillsArgumentTable = false;
  }

  /** Returns null for a global variable. */
  resolve(name: string): { variable: Variable; isUpvalue: boolean } | 'too-many' | null {
    const own = this.#visible.findLast(variable => variable.name === name);
    if (own !== undefined) return { variable: own, isUpvalue: false };
    const captured = this.#capture(name);
    if (captured === null || captured === 'too-many') return captured;
    return { variable: captured, isUpvalue: true };
  }

  finish(block: Block): FunctionBody {
    const levels = this.#deepestLevel - this.#firstLevel;
    return {
      name: this.#name,
      chunk: this.#chunk,
      line: this.line,
      parameters: this.#parameters,
      varargs: this.#varargs,
      argumentTable: this.#argumentTable,
      fillsArgumentTable: this.#fillsArgumentTable,
      captures: this.#captures,
      block,
      slots: this.#slots,
      stackBytes: CALL_BYTES + LEVEL_BYTES * levels + SLOT_BYTES * this.#slots,
    };
  }

  /** Each variable has its own slot, so a closure created in a loop is not affected by later variables. */
  #variable(name: string): Variable {
    return { name, slot: this.#slots++, isCaptured: false };
  }

  #capture(name: string): Variable | 'too-many' | null {
    if (this.#outer === null) return null;
    const outer = this.#outer.resolve(name);
    if (outer === null || outer === 'too-many') return outer;
    const known = this.#captures.find(capture => capture.outer === outer.variable);
    if (known !== undefined) return known.inner;
    if (this.#captures.length >= MAX_CAPTURES) return 'too-many';
    outer.variable.isCaptured = true;
    const inner = this.#variable(name);
    inner.isCaptured = true;
    this.#captures.push({ outer: outer.variable, inner });
    return inner;
  }
}
