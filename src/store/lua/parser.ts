/**
 * Parses Lua 5.1 as `lparser.c` does, with the same limits and error texts. Names are resolved to variables at the same time.
 *
 * @module
 */
import { Chain } from './chain.ts';
import { END, Lexer, type Token } from './lexer.ts';
import { FunctionScope } from './scope.ts';
import {
  type Assignable,
  type BinaryOperator,
  type Block,
  type Branch,
  type CallExpression,
  describe,
  type Expression,
  type FunctionBody,
  type MethodCall,
  type Statement,
  type TableField,
  type Variable,
} from './syntax.ts';
import type { LuaError, VariableName } from './value.ts';

/** Maximum nesting depth of blocks and expressions. */
const MAX_NESTING = 200;
/** Binding priorities of the operators. A right operand ends before an operator with a lower priority. `..` and `^` are right-associative. */
const PRIORITY: Readonly<Record<string, readonly [left: number, right: number]>> = {
  or: [1, 1],
  and: [2, 2],
  '<': [3, 3],
  '>': [3, 3],
  '<=': [3, 3],
  '>=': [3, 3],
  '~=': [3, 3],
  '==': [3, 3],
  '..': [5, 4],
  '+': [6, 6],
  '-': [6, 6],
  '*': [7, 7],
  '/': [7, 7],
  '%': [7, 7],
  '^': [10, 9],
};
const UNARY_PRIORITY = 8;
const UNARY = { not: 'not', '-': 'negate', '#': 'length' } as const;
const BLOCK_ENDS = new Set(['else', 'elseif', 'end', 'until', END]);

/** Maximum number of tokens of a program. A compiled token needs up to 300 bytes of memory. */
export const MAX_TOKENS = 250_000;
/** Number of tokens of a block that cost one step each time that the block runs. */
const TOKENS_A_STEP = 64;

export interface Parsed {
  readonly body: FunctionBody;
  readonly tokens: number;
}

/** Throws a `LuaError` whose text contains the chunk, the line and the token of the error. */
export function parse(source: string, chunk: string, maxTokens = MAX_TOKENS): Parsed {
  return new Parser(source, chunk, maxTokens).parseChunk();
}

class Parser {
  readonly #lexer: Lexer;
  readonly #chunk: string;
  #token: Token;
  #ahead: Token | null = null;
  /** Line of the previous token. */
  #lastLine = 1;
  #nesting = 0;
  #scope: FunctionScope;
  readonly #maxTokens: number;
  #tokens = 0;
  /** Number of tokens of the open block for which no inner block charges. */
  #uncharged = 0;

  constructor(source: string, chunk: string, maxTokens: number) {
    this.#maxTokens = maxTokens;
    this.#lexer = new Lexer(source, chunk);
    this.#chunk = chunk;
    this.#scope = new FunctionScope(null, chunk, 0, 'main chunk');
    this.#token = this.#lexer.next();
  }

  parseChunk(): Parsed {
    this.#scope.addVarargs();
    const block = this.#block();
    if (this.#token.kind !== END) throw this.#expected(END);
    return { body: this.#scope.finish(block), tokens: this.#tokens };
  }

  // Tokens

  #advance(): Token {
    if (++this.#tokens > this.#maxTokens) throw this.#error(`script has more than ${this.#maxTokens} tokens`);
    this.#uncharged++;
    const passed = this.#token;
    this.#lastLine = passed.line;
    this.#token = this.#ahead ?? this.#lexer.next();
    this.#ahead = null;
    return passed;
  }

  #accept(kind: string): boolean {
    if (this.#token.kind !== kind) return false;
    this.#advance();
    return true;
  }

  #expect(kind: string): void {
    if (!this.#accept(kind)) throw this.#expected(kind);
  }

  /** Expects the token that closes a construct opened in `line`. */
  #expectClose(kind: string, opened: string, line: number): void {
    if (this.#accept(kind)) return;
    if (line === this.#lexer.line) throw this.#expected(kind);
    throw this.#error(`'${kind}' expected (to close '${opened}' at line ${line})`);
  }

  #name(): string {
    if (this.#token.kind !== 'name') throw this.#expected('<name>');
    return this.#advance().text;
  }

  #expected(kind: string): LuaError {
    return this.#error(`'${kind}' expected`);
  }

  #error(message: string): LuaError {
    return this.#lexer.error(message, this.#token);
  }

  /** Limits the nesting depth, as Lua does. The evaluator relies on this limit. */
  #nested<T>(parse: () => T): T {
    if (++this.#nesting > MAX_NESTING) throw this.#error('chunk has too many syntax levels');
    this.#scope.noteNesting(this.#nesting);
    const result = parse();
    this.#nesting--;
    return result;
  }

  #declare(name: string): Variable {
    const variable = this.#scope.declare(name);
    if (variable === null) throw this.#limit(200, 'local variables');
    return variable;
  }

  #limit(limit: number, what: string): LuaError {
    const { line } = this.#scope;
    const where = line === 0 ? 'main function' : `function at line ${line}`;
    return this.#error(`${where} has more than ${limit} ${what}`);
  }

  // Statements

  /** Parses a block that charges for its length. `ownTokens` more tokens run with it, such as the condition of its loop. */
  #block(ownTokens = 0): Block {
    const outer = this.#uncharged;
    this.#uncharged = ownTokens;
    const block = this.#statements();
    const tokens = this.#uncharged;
    // The outer block pays for the rest. Otherwise many short blocks would be free.
    this.#uncharged = outer + (tokens % TOKENS_A_STEP);
    return charged(block, tokens);
  }

  #statements(): Block {
    const statements: Statement[] = [];
    while (!BLOCK_ENDS.has(this.#token.kind)) {
      const isLast = this.#token.kind === 'return' || this.#token.kind === 'break';
      statements.push(this.#nested(() => this.#statement()));
      this.#accept(';');
      if (isLast) break;
    }
    return statements;
  }

  /** Parses a block with its own variables. */
  #scopedBlock(isLoop = false, ownTokens = 0): Block {
    this.#scope.open(isLoop);
    const block = this.#block(ownTokens);
    this.#scope.close();
    return block;
  }

  #statement(): Statement {
    const { line } = this.#token;
    switch (this.#token.kind) {
      case 'if':
        return this.#if(line);
      case 'while': {
        this.#advance();
        const before = this.#uncharged;
        const condition = this.#expression();
        this.#expect('do');
        const block = this.#scopedBlock(true, this.#uncharged - before);
        this.#expectClose('end', 'while', line);
        return { kind: 'while', condition, block };
      }
      case 'do': {
        this.#advance();
        const block = this.#scopedBlock();
        this.#expectClose('end', 'do', line);
        return { kind: 'do', block };
      }
      case 'for':
        return this.#for(line);
      case 'repeat':
        return this.#repeat(line);
      case 'function':
        return this.#functionStatement(line);
      case 'local':
        this.#advance();
        return this.#accept('function') ? this.#localFunction() : this.#local();
      case 'return':
        return this.#return();
      case 'break':
        this.#advance();
        if (!this.#scope.isInLoop) throw this.#error('no loop to break');
        return { kind: 'break' };
      default:
        return this.#expressionStatement();
    }
  }

  #if(line: number): Statement {
    const branches: Branch[] = [];
    do {
      this.#advance();
      const condition = this.#expression();
      this.#expect('then');
      branches.push({ condition, block: this.#scopedBlock() });
    } while (this.#token.kind === 'elseif');
    const otherwise = this.#accept('else') ? this.#scopedBlock() : null;
    this.#expectClose('end', 'if', line);
    return { kind: 'if', branches, otherwise };
  }

  #for(line: number): Statement {
    this.#advance();
    const name = this.#name();
    if (this.#token.kind === '=') return this.#numericFor(name, line);
    if (this.#token.kind !== ',' && this.#token.kind !== 'in') throw this.#error("'=' or 'in' expected");
    const names = [name];
    while (this.#accept(',')) names.push(this.#name());
    this.#expect('in');
    const site = { chunk: this.#chunk, line: this.#token.line, callee: null };
    const values = this.#expressions();
    this.#expect('do');
    this.#scope.open(true);
    const variables = names.map(each => this.#declare(each));
    const block = this.#block();
    this.#scope.close();
    this.#expectClose('end', 'for', line);
    return { kind: 'generic-for', variables, values, block, site };
  }

  #numericFor(name: string, line: number): Statement {
    this.#advance();
    const from = this.#expression();
    this.#expect(',');
    const to = this.#expression();
    const step = this.#accept(',') ? this.#expression() : null;
    this.#expect('do');
    this.#scope.open(true);
    const variable = this.#declare(name);
    const block = this.#block();
    this.#scope.close();
    this.#expectClose('end', 'for', line);
    return { kind: 'numeric-for', variable, from, to, step, block, line };
  }

  /** The condition can use the variables of the block. */
  #repeat(line: number): Statement {
    this.#advance();
    this.#scope.open(true);
    this.#scope.open(false);
    const block = this.#block();
    this.#expectClose('until', 'repeat', line);
    const before = this.#uncharged;
    const condition = this.#expression();
    this.#scope.close();
    this.#scope.close();
    return { kind: 'repeat', block: charged(block, this.#uncharged - before), condition };
  }

  #functionStatement(line: number): Statement {
    this.#advance();
    let name = this.#name();
    let target: Assignable = this.#variable(name);
    let isMethod = false;
    const chain = new Chain();
    while (this.#token.kind === '.' || this.#token.kind === ':') {
      isMethod = this.#advance().kind === ':';
      const key = this.#name();
      name = `${name}${isMethod ? ':' : '.'}${key}`;
      target = { kind: 'index', object: chain.operand(target), key: { kind: 'constant', value: key }, line };
      if (isMethod) break;
    }
    const body = this.#functionBody(name, line, isMethod);
    return { kind: 'assign', targets: [target], values: [{ kind: 'function', body }] };
  }

  #localFunction(): Statement {
    const name = this.#name();
    const variable = this.#declare(name);
    return { kind: 'local-function', variable, body: this.#functionBody(name, this.#token.line, false) };
  }

  #local(): Statement {
    const names = [this.#name()];
    while (this.#accept(',')) names.push(this.#name());
    const values = this.#accept('=') ? this.#expressions() : [];
    return { kind: 'local', variables: names.map(name => this.#declare(name)), values };
  }

  #return(): Statement {
    this.#advance();
    if (BLOCK_ENDS.has(this.#token.kind) || this.#token.kind === ';') return { kind: 'return', values: [] };
    return { kind: 'return', values: this.#expressions() };
  }

  #expressionStatement(): Statement {
    const expression = this.#primary();
    if (expression.kind === 'call' || expression.kind === 'method-call')
      return { kind: 'call', call: expression };
    const targets = [this.#target(expression)];
    while (this.#accept(',')) {
      targets.push(this.#target(this.#primary()));
      if (targets.length > MAX_NESTING) throw this.#error('variable names in assignment limit exceeded');
    }
    this.#expect('=');
    const values = this.#expressions();
    // As in Lua, errors of an assignment are reported for the line of its last value.
    const line = this.#lastLine;
    return {
      kind: 'assign',
      targets: targets.map(each => (each.kind === 'index' ? { ...each, line } : each)),
      values,
    };
  }

  #target(expression: Expression): Assignable {
    if (expression.kind === 'local' || expression.kind === 'global' || expression.kind === 'index')
      return expression;
    throw this.#error('syntax error');
  }

  // Functions

  #functionBody(name: string, line: number, isMethod: boolean): FunctionBody {
    const outer = this.#scope;
    this.#scope = new FunctionScope(outer, this.#chunk, line, name);
    this.#expect('(');
    if (isMethod) this.#scope.addParameter('self');
    this.#parameters();
    this.#expect(')');
    const block = this.#block();
    this.#expectClose('end', 'function', line);
    const body = this.#scope.finish(block);
    this.#scope = outer;
    return body;
  }

  #parameters(): void {
    if (this.#token.kind === ')') return;
    do {
      if (this.#accept('...')) {
        this.#scope.addVarargs();
        return;
      }
      if (this.#token.kind !== 'name') throw this.#error("<name> or '...' expected");
      if (!this.#scope.addParameter(this.#advance().text)) throw this.#limit(200, 'local variables');
    } while (this.#accept(','));
  }

  // Expressions

  #expressions(): Expression[] {
    const list = [this.#expression()];
    while (this.#accept(',')) list.push(this.#expression());
    return list;
  }

  #expression(limit = 0): Expression {
    return this.#nested(() => {
      let left = this.#operand();
      const chain = new Chain();
      for (;;) {
        const operator = this.#token.kind;
        const priority = PRIORITY[operator];
        if (priority === undefined || priority[0] <= limit) return left;
        this.#advance();
        const right = this.#expression(priority[1]);
        left = binary(operator, chain.operand(left), right, this.#lastLine);
      }
    });
  }

  #operand(): Expression {
    const { kind } = this.#token;
    if (kind !== 'not' && kind !== '-' && kind !== '#') return this.#simple();
    this.#advance();
    const operand = this.#expression(UNARY_PRIORITY);
    if (kind === '-' && operand.kind === 'constant' && typeof operand.value === 'number') {
      return { kind: 'constant', value: -operand.value };
    }
    return { kind: UNARY[kind], operand, line: this.#lastLine };
  }

  #simple(): Expression {
    const token = this.#token;
    switch (token.kind) {
      case 'number':
        this.#advance();
        return { kind: 'constant', value: token.number };
      case 'string':
        this.#advance();
        return { kind: 'constant', value: token.text };
      case 'nil':
        this.#advance();
        return { kind: 'constant', value: undefined };
      case 'true':
      case 'false':
        this.#advance();
        return { kind: 'constant', value: token.kind === 'true' };
      case '...': {
        const { varargs } = this.#scope;
        if (varargs === null) throw this.#error("cannot use '...' outside a vararg function");
        this.#advance();
        this.#scope.dropArgumentTable();
        return { kind: 'varargs', variable: varargs };
      }
      case '{':
        return this.#table();
      case 'function':
        this.#advance();
        return { kind: 'function', body: this.#functionBody('anonymous', token.line, false) };
      default:
        return this.#primary();
    }
  }

  #table(): Expression {
    const { line } = this.#advance();
    const fields: TableField[] = [];
    while (this.#token.kind !== '}') {
      fields.push(this.#field());
      if (!this.#accept(',') && !this.#accept(';')) break;
    }
    this.#expectClose('}', '{', line);
    return { kind: 'table', fields, line };
  }

  #field(): TableField {
    if (this.#accept('[')) {
      const key = this.#expression();
      this.#expect(']');
      this.#expect('=');
      return { key, value: this.#expression() };
    }
    if (this.#token.kind === 'name') {
      this.#ahead ??= this.#lexer.next();
      if (this.#ahead.kind === '=') {
        const key: Expression = { kind: 'constant', value: this.#name() };
        this.#advance();
        return { key, value: this.#expression() };
      }
    }
    return { key: null, value: this.#expression() };
  }

  /** Parses a name or an expression in parentheses with its suffixes: `a.b[c]:d(e) "f" {g}`. */
  #primary(): Expression {
    let expression = this.#prefix();
    const chain = new Chain();
    for (;;) {
      const { kind, line } = this.#token;
      switch (kind) {
        case '.':
          this.#advance();
          expression = this.#indexed(chain.operand(expression), { kind: 'constant', value: this.#name() });
          break;
        case '[': {
          this.#advance();
          const key = this.#expression();
          this.#expect(']');
          expression = this.#indexed(chain.operand(expression), key);
          break;
        }
        case ':': {
          this.#advance();
          const name = this.#name();
          const callee: VariableName = { kind: 'method', name };
          const site = { chunk: this.#chunk, line: this.#token.line, callee };
          expression = {
            kind: 'method-call',
            object: chain.operand(expression),
            name,
            args: this.#arguments(),
            site,
          };
          break;
        }
        case '(':
        case 'string':
        case '{': {
          const site = { chunk: this.#chunk, line, callee: describe(expression) };
          expression = { kind: 'call', callee: chain.operand(expression), args: this.#arguments(), site };
          break;
        }
        default:
          return expression;
      }
    }
  }

  #indexed(object: Expression, key: Expression): Expression {
    return { kind: 'index', object, key, line: this.#lastLine };
  }

  #prefix(): Expression {
    const { kind, line } = this.#token;
    if (kind === 'name') return this.#variable(this.#advance().text);
    if (kind !== '(') throw this.#error('unexpected symbol');
    this.#advance();
    const operand = this.#expression();
    this.#expectClose(')', '(', line);
    return isMultiple(operand) ? { kind: 'single', operand } : bracketed(operand);
  }

  #variable(name: string): Assignable {
    const found = this.#scope.resolve(name);
    if (found === 'too-many') throw this.#limit(60, 'upvalues');
    if (found !== null) return { kind: 'local', ...found };
    return { kind: 'global', name, line: this.#token.line };
  }

  #arguments(): readonly Expression[] {
    const { kind, text, line } = this.#token;
    if (kind === 'string') {
      this.#advance();
      return [{ kind: 'constant', value: text }];
    }
    if (kind === '{') return [this.#table()];
    if (kind !== '(') throw this.#error('function arguments expected');
    if (line !== this.#lastLine) throw this.#error('ambiguous syntax (function call x new statement)');
    this.#advance();
    if (this.#accept(')')) return [];
    const args = this.#expressions();
    this.#expectClose(')', '(', line);
    return args;
  }
}

/** The code of a long block does not fit into the processor's cache, so each of its tokens takes longer. */
const LONG_BLOCK_TOKENS = 1024;
const LONG_BLOCK_TOKENS_A_STEP = 4;

function charged(block: Block, tokens: number): Block {
  const steps = Math.floor(tokens / (tokens < LONG_BLOCK_TOKENS ? TOKENS_A_STEP : LONG_BLOCK_TOKENS_A_STEP));
  return steps === 0 ? block : [{ kind: 'charge', steps }, ...block];
}

export function isMultiple(expression: Expression): expression is CallExpression | MethodCall | Varargs {
  return expression.kind === 'call' || expression.kind === 'method-call' || expression.kind === 'varargs';
}

type Varargs = Extract<Expression, { readonly kind: 'varargs' }>;

/** An expression in parentheses is a value, so it cannot be assigned to. */
function bracketed(operand: Expression): Expression {
  const isPlace = operand.kind === 'local' || operand.kind === 'global' || operand.kind === 'index';
  return isPlace ? { kind: 'single', operand } : operand;
}

function binary(operator: string, left: Expression, right: Expression, line: number): Expression {
  switch (operator) {
    case 'and':
    case 'or':
      return { kind: operator, left, right };
    case '..':
      // Right-associative: combine all parts into one operation.
      return {
        kind: 'concat',
        parts: right.kind === 'concat' ? [left, ...right.parts] : [left, right],
        line,
      };
    default:
      return { kind: 'binary', operator: operator as BinaryOperator, left, right, line };
  }
}
