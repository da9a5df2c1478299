/**
 * Collects the notes that the steps alone show: a missed schedule, an open call that nobody checks, and the gaps of a history.
 *
 * @module
 */

import type { HistoryGaps } from '../../../contract/calls/script-call.ts';
import { opensCall, rowOf } from '../language/command-table.ts';
import { isOfAbsence } from '../language/conditions/condition-table.ts';
import { print } from '../language/print.ts';
import type { RandomOutcome } from '../language/random-fault.ts';
import { isHistoryCheck } from './blind-checks.ts';
import type { ScriptStep } from './run-script.ts';
import { commandsIn, type Script } from './script.ts';
import type { ScriptReply } from './script-clients.ts';

export type StepNote = { readonly line: number } & (
  | { readonly kind: 'late'; readonly lateMs: number; readonly laterLines: number }
  | { readonly kind: 'few-faults'; readonly drawn: number; readonly planned: number }
  | { readonly kind: 'no-reads' | 'tried-expectation' | 'early-check' }
  | { readonly kind: 'ambiguous'; readonly remark: string }
  | { readonly kind: 'unchecked-reply'; readonly client: string }
  | { readonly kind: 'unchecked-calls' | 'few-calls'; readonly calls: number }
);

/** Less than the default election timeout, and more than the lines of one moment usually take. */
const TOLERATED_MS = 100;

export class StepNotes {
  /** These maps are by line, so that a `repeat` gets one note. */
  readonly #lateMs = new Map<number, number>();
  readonly #draws = new Map<number, Pick<RandomOutcome, 'drawn' | 'planned'>>();
  readonly #remarks = new Map<number, string>();
  readonly #earlyChecks = new Set<number>();
  /** By client, the line of its last call, if that call was left open and no line has checked it. */
  readonly #lastOpen = new Map<string, number>();
  /** By line, the client of an open call that no line can check any more, because the client has sent another. */
  readonly #unchecked = new Map<number, string>();
  /** The same for open calls that only a check of the history has covered. That check ignores a refused call. */
  readonly #inHistory = new Map<number, string>();
  readonly #refusedLines = new Set<number>();
  readonly #failedExpectations = new Set<number>();
  #lastClient = '';
  /** The line of a `transfer`, `add` or `remove` without `start` that has failed since the last call. */
  #failedChange: number | null = null;
  #hasJustPublished = false;
  #ofHistory: readonly StepNote[] = [];

  constructor({ statements }: Script) {
    for (const { line, remark } of commandsIn(statements))
      if (remark !== undefined) this.#remarks.set(line, remark);
  }

  add(step: ScriptStep): void {
    const { line, lateMs = 0, action, result } = step;
    if (lateMs > (this.#lateMs.get(line) ?? TOLERATED_MS)) this.#lateMs.set(line, lateMs);
    if (action.kind === 'expect' && result.kind === 'done' && result.hasFailed)
      this.#failedExpectations.add(line);
    if (result.kind !== 'done') return;
    if (result.note !== undefined && !this.#remarks.has(line)) this.#remarks.set(line, result.note);
    this.#followCalls(step);
    if (result.hasFailed === true) {
      if (['transfer', 'add', 'remove'].includes(action.kind)) this.#failedChange = line;
      return;
    }
    if (action.kind === 'random' && result.data !== undefined)
      this.#addDraws(line, result.data as RandomOutcome);
    if (isHistoryCheck(step)) this.#addCheck(line, (result.data ?? {}) as HistoryGaps);
    this.#followChecks(step);
  }

  addReply({ line, outcome }: ScriptReply): void {
    if (outcome === 'refused') this.#refusedLines.add(line);
  }

  /** @param hasEnded whether every line has run */
  *notes(hasEnded: boolean): Iterable<StepNote> {
    for (const [line, remark] of this.#remarks) yield { kind: 'ambiguous', line, remark };
    for (const line of this.#earlyChecks) yield { kind: 'early-check', line };
    const [late] = this.#lateMs;
    if (late !== undefined)
      yield { kind: 'late', line: late[0], lateMs: late[1], laterLines: this.#lateMs.size - 1 };
    for (const [line, draws] of this.#draws)
      if (draws.drawn < draws.planned) yield { kind: 'few-faults', line, ...draws };
    for (const line of this.#failedExpectations) yield { kind: 'tried-expectation', line };
    if (!hasEnded) return;
    const unchecked = new Map([
      ...this.#uncheckedCalls(),
      ...[...this.#inHistory].filter(([line]) => this.#refusedLines.has(line)),
    ]);
    for (const [line, client] of unchecked) yield { kind: 'unchecked-reply', line, client };
    yield* this.#ofHistory;
  }

  #addDraws(line: number, outcome: RandomOutcome): void {
    const { drawn = 0, planned = 0 } = this.#draws.get(line) ?? {};
    this.#draws.set(line, { drawn: drawn + outcome.drawn, planned: planned + outcome.planned });
  }

  /** The last check covers all calls before it. */
  #addCheck(line: number, { uncheckedCalls, onlyCalls, lacksReads }: HistoryGaps): void {
    if (uncheckedCalls === undefined) {
      for (const [open, client] of this.#uncheckedCalls()) this.#inHistory.set(open, client);
      this.#unchecked.clear();
      this.#lastOpen.clear();
    }
    this.#ofHistory = [
      ...(lacksReads ? [{ kind: 'no-reads', line } as const] : []),
      ...(uncheckedCalls === undefined
        ? []
        : [{ kind: 'unchecked-calls', line, calls: uncheckedCalls } as const]),
      ...(onlyCalls === undefined ? [] : [{ kind: 'few-calls', line, calls: onlyCalls } as const]),
    ];
  }

  #uncheckedCalls(): readonly (readonly [number, string])[] {
    return [...this.#unchecked, ...Array.from(this.#lastOpen, ([client, line]) => [line, client] as const)];
  }

  #followCalls({ line, action, result, lateMs }: ScriptStep): void {
    const isCall = rowOf(action).group === 'KV';
    const isPlainCheck = action.kind === 'expect' && action.limit === null && lateMs === undefined;
    if (
      this.#hasJustPublished &&
      isPlainCheck &&
      action.condition.kind === 'messages' &&
      isOfAbsence(action.condition)
    )
      this.#earlyChecks.add(line);
    this.#hasJustPublished = isCall && /\bs?publish /i.test(print(action));
    if (!isCall) return;
    this.#failedChange = null;
    const client = 'client' in action ? (action.client ?? '') : '';
    const before = this.#lastOpen.get(client);
    if (before !== undefined) this.#unchecked.set(before, client);
    this.#lastOpen.delete(client);
    if (opensCall(action) && result.kind === 'done' && result.hasFailed !== true)
      this.#lastOpen.set(client, line);
    this.#lastClient = client;
  }

  #followChecks({ line, action }: ScriptStep): void {
    const stored = action.kind === 'let' ? action.value : null;
    const looked = 'condition' in action ? action.condition : stored;
    if (looked?.kind !== 'reply' && looked?.kind !== 'messages' && looked?.kind !== 'fate') return;
    if (looked.client === null && this.#failedChange !== null)
      this.#remarks.set(
        line,
        `this is the reply to an earlier call: line ${this.#failedChange} has a reply only with \`start\``,
      );
    const client = looked.client ?? this.#lastClient;
    this.#lastOpen.delete(client);
    const covered = [...this.#inHistory].findLast(([, name]) => name === client);
    if (covered !== undefined) this.#inHistory.delete(covered[0]);
  }
}
