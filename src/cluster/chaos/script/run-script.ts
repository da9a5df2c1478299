/**
 * Runs a parsed script, statement by statement, until its end or the first failure. Every verdict on a script comes from here.
 *
 * @module
 */
import type { CommandResult } from '../../control/handle.ts';
import { type PlainAction, withoutTry } from '../language/command-table.ts';
import { print } from '../language/print.ts';
import { commentsOf, type ScriptComments } from './comments.ts';
import { type CommandStatement, commandsIn, isLesson, type Script, type Statement } from './script.ts';
import { untilAbort } from './until-abort.ts';

export interface ScriptContext {
  /** Ends the current line and the script. */
  readonly signal?: AbortSignal | undefined;
  /** Runs one line of the command language. */
  readonly execute: (line: string) => Promise<CommandResult>;
  readonly sleep: (ms: number) => Promise<void>;
  /** Returns milliseconds of a monotonic clock. */
  readonly now: () => number;
  /** The time of that clock from which the steps count. Default: now. */
  readonly startedAtMs?: number;
  /** Called before each command with its line number in the file. The command waits for the returned promise. */
  readonly onBegin?: (line: number) => void | Promise<void>;
  /** Gets each `say`, or in a script without one each comment, with its names filled in. The script waits for the returned promise. */
  readonly onCaption?: (text: string) => void | Promise<void>;
  /** Called when a caption holds no longer, and no other one follows. */
  readonly onCaptionEnd?: () => void;
  /** Gets the comment below the last command in the same way, if all lines have passed. */
  readonly onConclusion?: (text: string) => void;
  /** Called after each command. The next command waits for the returned promise. */
  readonly onStep?: (step: ScriptStep) => void | Promise<void>;
}

/** One command that ran. */
export interface ScriptStep {
  /** Line number in the file, starting at 1. */
  readonly line: number;
  /** The command as it was written. */
  readonly command: string;
  /** The parsed command, without `try`. */
  readonly action: PlainAction;
  /** Start time of the command, in milliseconds since the script began. */
  readonly atMs: number;
  /** Only for a line with `at`: how long after that time it began. */
  readonly lateMs?: number;
  readonly elapsedMs: number;
  readonly result: CommandResult;
}

export interface ScriptReport {
  readonly verdict: 'PASS' | 'FAIL' | 'UNDECIDED';
  readonly ok: boolean;
  /** The numbers of the lines that never began. */
  readonly unreached: readonly number[];
  readonly steps: number;
  /** Number of `expect` commands that succeeded. */
  readonly expectations: number;
  readonly elapsedMs: number;
  /** The step that failed, or null if the script succeeded. */
  readonly failure: ScriptStep | null;
}

export const runScript = async (script: Script, context: ScriptContext): Promise<ScriptReport> => {
  const run = new ScriptRun(script, context);
  const failure = await run.block(script.statements);
  if (failure === null && context.onConclusion !== undefined) {
    const { end } = commentsOf(script.source);
    if (end !== '') context.onConclusion(await run.filled(end));
  }
  return {
    verdict: verdictOf(failure),
    ok: failure === null,
    unreached: commandsIn(script.statements)
      .map(({ line }) => line)
      .filter(line => !run.reached.has(line)),
    steps: run.steps,
    expectations: run.expectations,
    elapsedMs: run.elapsedMs(),
    failure,
  };
};

function verdictOf(failure: ScriptStep | null): ScriptReport['verdict'] {
  if (failure === null) return 'PASS';
  const { result } = failure;
  return result.kind === 'failed' && result.isUndecided === true ? 'UNDECIDED' : 'FAIL';
}

/** A line that has failed returns no caption. */
const captionIn = (result: CommandResult, written: string): string =>
  result.kind === 'done' && typeof result.data === 'string' ? result.data : written;

class ScriptRun {
  readonly reached = new Set<number>();
  steps = 0;
  expectations = 0;
  readonly #context: ScriptContext;
  readonly #startedAt: number;
  /** The comments that serve as captions, if any do. */
  readonly #captions: ScriptComments | null;
  #isAfterRemark = false;

  constructor({ source, statements }: Script, context: ScriptContext) {
    this.#context = context;
    this.#captions = isLesson(statements) || context.onCaption === undefined ? null : commentsOf(source);
    this.#startedAt = context.startedAtMs ?? context.now();
  }

  elapsedMs(): number {
    return this.#context.now() - this.#startedAt;
  }

  /** Only the interpreter knows the values of the names. */
  async filled(text: string): Promise<string> {
    if (!text.includes('$')) return text;
    return captionIn(await this.#context.execute(print({ kind: 'say', text })), text);
  }

  /** Runs statements in order. Returns the step that failed, or null. */
  async block(statements: readonly Statement[]): Promise<ScriptStep | null> {
    const startedAt = this.#context.now();
    for (const statement of statements) {
      const failure = await this.#statement(statement, startedAt);
      if (failure !== null) return failure;
    }
    return null;
  }

  async #statement(statement: Statement, blockStartedAt: number): Promise<ScriptStep | null> {
    if (statement.kind === 'command') return this.#command(statement, blockStartedAt);
    for (let turn = 0; turn < statement.times; turn++) {
      const failure = await this.block(statement.body);
      if (failure !== null) return failure;
    }
    return null;
  }

  async #command(statement: CommandStatement, blockStartedAt: number): Promise<ScriptStep | null> {
    const { now, sleep, execute, onBegin, onCaption, onStep, signal } = this.#context;
    const early = (statement.atMs ?? 0) - (now() - blockStartedAt);
    if (early > 0) await sleep(early);
    const { action, text: command } = statement;
    const ready = onBegin?.(statement.line);
    if (ready instanceof Promise) await ready;
    const comment = this.#captions?.byLine.get(statement.line);
    if (comment !== undefined) await onCaption?.(await this.filled(comment));
    else if (this.#isAfterRemark) this.#context.onCaptionEnd?.();
    this.#isAfterRemark = this.#captions?.remarks.has(statement.line) === true;
    const began = now();
    const result = await untilAbort(() => this.#perform(statement, () => execute(print(action))), signal);
    const step: ScriptStep = {
      line: statement.line,
      command,
      action: withoutTry(action),
      atMs: began - this.#startedAt,
      ...(statement.atMs !== null && { lateMs: began - blockStartedAt - statement.atMs }),
      elapsedMs: now() - began,
      result,
    };
    this.reached.add(statement.line);
    this.steps++;
    if (action.kind === 'expect' && result.kind === 'done') this.expectations++;
    await onStep?.(step);
    if (step.action.kind === 'say' && result.kind === 'done')
      await onCaption?.(captionIn(result, step.action.text));
    return result.kind === 'done' ? null : step;
  }

  /** `wait DURATION` sleeps here instead of in the interpreter, so that no request stays open for long. Only the interpreter draws a jitter. */
  async #perform(
    { action }: CommandStatement,
    execute: () => Promise<CommandResult>,
  ): Promise<CommandResult> {
    if (action.kind !== 'wait' || action.jitterMs !== undefined) return execute();
    await this.#context.sleep(action.durationMs);
    return { kind: 'done', text: '' };
  }
}
