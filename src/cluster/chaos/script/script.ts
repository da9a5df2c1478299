/**
 * Parses script files: lines of the command language, plus `nodes`, `config`, `at`, and `repeat … end`.
 *
 * The whole file is parsed before any command runs, and all syntax errors are reported together.
 *
 * @module
 */

import { addSecretOfLogin } from '../../../base/text/secrets.ts';
import { isRedisCommand } from '../../control/clients/redis-commands.ts';
import { ArgumentReader, type ParseContext, printDuration } from '../language/argument-reader.ts';
import type { Action } from '../language/command-table.ts';
import { effectiveAction, isCommandName, withoutTry } from '../language/command-table.ts';
import { parseTokens, wordsOf } from '../language/parse.ts';
import { remarkOn, remarkOnNames } from '../language/remark.ts';
import type { NodePick } from '../language/selector.ts';
import { CommandSyntaxError } from '../language/syntax-error.ts';
import type { Token } from '../language/tokenizer.ts';
import { isOneTypoAway } from '../language/typo.ts';

export interface CommandStatement {
  readonly kind: 'command';
  /** Line number in the file, starting at 1. */
  readonly line: number;
  /**
   * Start time in milliseconds since the beginning of the script, or of the current pass of the enclosing `repeat`. Null: no start time, the command
   * runs at once.
   */
  readonly atMs: number | null;
  readonly action: Action;
  /** The words of the command as they were written, without `at` and without a comment. */
  readonly text: string;
  /** How an ambiguous argument was interpreted. */
  readonly remark?: string;
}

export interface RepeatStatement {
  readonly kind: 'repeat';
  readonly line: number;
  readonly times: number;
  readonly body: readonly Statement[];
}

export type Statement = CommandStatement | RepeatStatement;

export interface ScriptSetting {
  /** Line number in the file, starting at 1. */
  readonly line: number;
  readonly key: string;
  readonly value: string;
}

export interface Script {
  /** The text of the file, with its comments. */
  readonly source: string;
  /** Cluster size that the script needs. Null: any size. */
  readonly nodes: number | null;
  /** Line number of `nodes`. */
  readonly nodesLine?: number;
  /** Seed of the random choices. If the seed comes before the first command, the cluster uses it too. */
  readonly seed: number | null;
  /** `config KEY VALUE` lines. The program that starts the cluster interprets them. */
  readonly settings: readonly ScriptSetting[];
  readonly statements: readonly Statement[];
}

/** Thrown for a script with syntax errors. The errors are in the order of the file. */
export class ScriptError extends Error {
  override readonly name = 'ScriptError';
  readonly code = 'bad-script';
  readonly errors: readonly CommandSyntaxError[];

  constructor(errors: readonly CommandSyntaxError[]) {
    super(errors.map(error => error.message).join('\n'));
    this.errors = errors;
  }
}

/**
 * Script keywords that are not commands, for suggestions after a typing error. `at` and `end` are too short to be recognised in a misspelled word.
 */
const SCRIPT_WORDS = ['nodes', 'config', 'repeat', 'seed'] as const;
const MAX_ERRORS = 20;
const MAX_DEPTH = 8;
const MAX_REPEATS = 1_000_000;
const MAX_SCRIPT_NODES = 255;

/** @throws ScriptError; no input causes any other error */
export const parseScript = (text: string, context: ParseContext = {}): Script =>
  new ScriptParser(context).parse(text);

/** Returns whether the script does anything. A `seed` command alone has no effect. */
export const hasCommands = ({ statements }: Script): boolean =>
  statements.some(statement => statement.kind === 'repeat' || statement.action.kind !== 'seed');

/** Returns the commands in the order of the file, also those in a `repeat`. */
export const commandsIn = (statements: readonly Statement[]): readonly CommandStatement[] =>
  statements.flatMap(statement => (statement.kind === 'repeat' ? commandsIn(statement.body) : [statement]));

/** A lesson is a script with `say`. */
export const isLesson = (statements: readonly Statement[]): boolean =>
  commandsIn(statements).some(({ action }) => withoutTry(action).kind === 'say');

/** The statements parsed so far of the script itself, or of the body of a `repeat`. */
interface Block {
  readonly line: number;
  times: number;
  readonly body: Statement[];
  lastAtMs: number;
}

type SourceLine = Pick<CommandStatement, 'line' | 'text'>;

const written = (tokens: readonly Token[], { line, text }: SourceLine): SourceLine => ({
  line,
  text: tokens.map(({ start, end }) => text.slice(start, end)).join(' '),
});

class ScriptParser {
  readonly #context: ParseContext;
  readonly #errors: CommandSyntaxError[] = [];
  readonly #names = new Set<string>();
  readonly #clients = new Set<string>();
  readonly #blocks: Block[] = [{ line: 0, times: 1, body: [], lastAtMs: 0 }];
  readonly #settings: ScriptSetting[] = [];
  #nodes: number | null = null;
  #nodesLine = 0;
  #seed: number | null = null;
  /** Whether the script has had a command other than `seed`. */
  #hasCommands = false;
  /** Cluster size after the last `add` command: the number of its node plus 1. */
  #added = 0;
  #hasChangedMembers = false;

  constructor(context: ParseContext) {
    this.#context = context;
  }

  parse(text: string): Script {
    const lines = text.replace(/^\uFEFF/, '').split(/\r?\n/);
    for (const [index, line] of lines.entries()) {
      addSecretOfLogin(line);
      this.#attempt(index + 1, () => this.#readLine({ text: line, line: index + 1 }));
      if (this.#errors.length >= MAX_ERRORS) break;
    }
    const open = this.#blocks.at(-1);
    if (this.#errors.length === 0 && open !== undefined && this.#blocks.length > 1) {
      const expected = `end for the repeat on line ${open.line}`;
      this.#errors.push(new CommandSyntaxError(1, expected, 'the end of the file', lines.length));
    }
    if (this.#errors.length > 0) throw new ScriptError(this.#errors);
    return {
      source: lines.join('\n'),
      nodes: this.#nodes,
      ...(this.#nodes !== null && { nodesLine: this.#nodesLine }),
      seed: this.#seed,
      settings: this.#settings,
      statements: this.#blocks[0]?.body ?? [],
    };
  }

  #attempt(line: number, read: () => void): void {
    try {
      read();
    } catch (error) {
      if (!(error instanceof CommandSyntaxError)) throw error;
      this.#errors.push(this.#withCauseOfVariable(error).atLine(line));
    }
  }

  /** Only a series replaces a variable that no `let` has set. */
  #withCauseOfVariable(error: CommandSyntaxError): CommandSyntaxError {
    const name = /^\$\{?([a-z_]\w*)/i.exec(error.found)?.[1];
    if (name === undefined || this.#names.has(name) || /\blet\b/.test(error.expected)) return error;
    const cause = `nothing has set $${name}: use \`let\`, or \`raftkv test FILE --vary ${name}=…\``;
    return new CommandSyntaxError(error.column, `${error.expected} (${cause})`, error.found);
  }

  #readLine(source: SourceLine): void {
    const { text, line } = source;
    const tokens = wordsOf(text);
    if (tokens.length === 0) return;
    const reader = new ArgumentReader(tokens, this.#parseContext());
    if (reader.keyword('nodes')) this.#readNodes(reader, line);
    else if (reader.keyword('config')) this.#readSetting(reader, line);
    else if (reader.keyword('repeat')) this.#openRepeat(reader, line);
    else if (reader.keyword('end')) this.#closeRepeat(reader);
    else if (reader.peekIs('seed') && this.#isHeader()) this.#readSeed(tokens, source);
    else if (reader.keyword('at')) this.#readAt(reader, source);
    else {
      this.#checkScriptWord(reader);
      this.#add(tokens, source, null);
    }
  }

  /**
   * Suggests script keywords for misspelled ones, such as `node 3` or `nodes: 3`. The command language does not know these keywords and would suggest
   * something else.
   */
  #checkScriptWord(reader: ArgumentReader): void {
    const text = reader.peekText()?.toLowerCase() ?? '';
    if (text === 'vary') reader.failHere('a command; run a script that has `vary` with `raftkv test FILE`');
    const near =
      isCommandName(text) || isRedisCommand(text)
        ? undefined
        : SCRIPT_WORDS.find(word => isOneTypoAway(text, word));
    if (near !== undefined) reader.failHere(`a command, perhaps ${near}`);
  }

  #parseContext(): ParseContext {
    const founders = this.#nodes ?? this.#context.nodes;
    const known = { ...this.#context, names: this.#names, clients: this.#clients };
    if (founders === undefined) return known;
    // Without a size from the caller, the script may meet a running cluster that has removed nodes.
    const knowsMembers = this.#context.nodes !== undefined && !this.#hasChangedMembers;
    const members = () => Array.from({ length: founders }, (_, node) => node);
    return { ...known, nodes: Math.max(founders, this.#added), ...(knowsMembers && { members }) };
  }

  #isHeader(): boolean {
    return this.#blocks.length === 1 && !this.#hasCommands;
  }

  #readNodes(reader: ArgumentReader, line: number): void {
    this.#nodesLine = line;
    if (!this.#isHeader()) reader.fail(0, 'nodes before the first command', 'nodes');
    if (this.#nodes !== null) reader.fail(0, 'nodes only once', 'nodes');
    this.#nodes = reader.integer(1, MAX_SCRIPT_NODES, 'a number of nodes');
    reader.end();
  }

  #readSetting(reader: ArgumentReader, line: number): void {
    if (!this.#isHeader()) reader.fail(0, 'config before the first command', 'config');
    const key = reader.text('a key of the config file').replace(/:$/, '');
    // The config's parser judges the unit.
    const value =
      reader.peekText(1) === null ? reader.text('a value') : reader.quantity('a value', () => true).text;
    reader.end();
    this.#settings.push({ line, key, value });
  }

  #readSeed(tokens: readonly Token[], source: SourceLine): void {
    const action = parseTokens(tokens, this.#parseContext());
    if (action.kind === 'seed') this.#seed = action.seed;
    this.#blocks.at(-1)?.body.push({ kind: 'command', ...written(tokens, source), atMs: null, action });
  }

  #openRepeat(reader: ArgumentReader, line: number): void {
    if (this.#blocks.length > MAX_DEPTH) {
      reader.fail(0, `at most ${MAX_DEPTH} repeats within each other`, 'repeat');
    }
    // The block is opened before its count is parsed. Otherwise a wrong count would also make the matching `end` an error.
    const block: Block = { line, times: 1, body: [], lastAtMs: 0 };
    this.#hasCommands = true;
    this.#blocks.push(block);
    block.times = reader.integer(1, MAX_REPEATS, 'a number of times');
    reader.end();
  }

  #closeRepeat(reader: ArgumentReader): void {
    reader.end();
    const block = this.#blocks.length > 1 ? this.#blocks.pop() : undefined;
    if (block === undefined) reader.fail(0, 'a command', 'end');
    // If the lines of the block had errors, only those errors are reported.
    if (block.body.length === 0 && this.#errors.length === 0) {
      reader.fail(0, `a command in the repeat on line ${block.line}`, 'end');
    }
    const { line: repeatLine, times, body } = block;
    this.#blocks.at(-1)?.body.push({ kind: 'repeat', line: repeatLine, times, body });
  }

  #readAt(reader: ArgumentReader, source: SourceLine): void {
    const place = reader.peek()?.start ?? 0;
    const atMs = reader.durationMs();
    const block = this.#blocks.at(-1);
    if (block !== undefined && atMs < block.lastAtMs) {
      const earliest = printDuration(block.lastAtMs);
      reader.fail(place, `a time not before ${earliest}`, printDuration(atMs));
    }
    if (block !== undefined) block.lastAtMs = atMs;
    if (reader.atEnd) reader.failHere('a command');
    this.#add(reader.rest, source, atMs);
  }

  /** A name counts even if the rest of its line is wrong, so that one mistake causes one error. */
  #parseAndName(tokens: readonly Token[]): Action {
    const [first, name = ''] = tokens
      .slice(tokens[0]?.text.toLowerCase() === 'try' ? 1 : 0)
      .map(({ text }) => text);
    try {
      return parseTokens(tokens, this.#parseContext());
    } finally {
      if (first?.toLowerCase() === 'let') this.#names.add(name.replace(/=.*/s, ''));
      if (first?.toLowerCase() === 'as') this.#clients.add(name);
    }
  }

  /** Lets the later lines name the new node. Inside `repeat`, an `add` without a number adds one node each time. */
  #countAdded(pick: NodePick | null): void {
    if (pick?.kind === 'node') this.#added = Math.max(this.#added, pick.node + 1);
    if (pick !== null) return;
    const times = this.#blocks.reduce((product, block) => product * block.times, 1);
    this.#added = (this.#parseContext().nodes ?? 0) + times;
  }

  #add(tokens: readonly Token[], source: SourceLine, atMs: number | null): void {
    const action = this.#parseAndName(tokens);
    this.#hasCommands ||= action.kind !== 'seed';
    const plain = effectiveAction(action);
    if (plain.kind === 'add') this.#countAdded(plain.node);
    this.#hasChangedMembers ||= plain.kind === 'add' || plain.kind === 'remove';
    const remark =
      remarkOn(tokens.map(({ text }) => text).join(' ')) ?? remarkOnNames(tokens, action, this.#names);
    this.#blocks.at(-1)?.body.push({
      kind: 'command',
      ...written(tokens, source),
      atMs,
      action,
      ...(remark !== null && { remark }),
    });
  }
}
