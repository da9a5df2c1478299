/**
 * Runs a chaos script that the user can pause, step and cancel. The view contains its steps and their results.
 *
 * @module
 */

import { setTimeout as delay } from 'node:timers/promises';
import { noteText } from '../../src/cluster/chaos/script/outcome-text.ts';
import {
  runOnCluster,
  type ScriptCluster,
  type ScriptOutcome,
} from '../../src/cluster/chaos/script/run-on-cluster.ts';
import type { Script, Statement } from '../../src/cluster/chaos/script/script.ts';
import type { CommandResult, Sender } from '../../src/cluster/control/handle.ts';
import type { ScriptStepView, ScriptView } from '../../src/explain/view/activity-views.ts';
import { keptText, outcomeOf } from '../state/event-lines.ts';
import type { Lesson } from './lesson.ts';

function stepsOf(statements: readonly Statement[], depth = 0): ScriptStepView[] {
  return statements.flatMap(statement => {
    if (statement.kind === 'repeat') return stepsOf(statement.body, depth + 1);
    const { line, text: command } = statement;
    return [{ line, command, depth, state: 'waiting', runs: 0, elapsedMs: 0, answer: '' }];
  });
}

/** These lines may take minutes, and need not end before their script does. */
const ONLY_WAITS = /^(?:try )?(?:wait|expect|random) /;

/** A lesson keeps these lines out of the events, where they would give its answers away. */
const ONLY_CHECKS = /^(?:try )?(?:wait|expect|let|seed) /;

export interface ScriptSessionOptions {
  readonly name: string;
  readonly script: Script;
  readonly cluster: ScriptCluster;
  /** Set if the cluster was not started for this script. */
  readonly ignoresConfig?: boolean;
  readonly execute: (line: string, sender: Sender) => Promise<CommandResult>;
  readonly show: (view: ScriptView) => void;
  /** Shows the texts of the script. */
  readonly lesson?: Lesson;
}

export class ScriptSession {
  /** After the run: the checks that may have held by accident. */
  notes: readonly string[] = [];
  verdict: ScriptOutcome['verdict'] = 'UNDECIDED';
  readonly #options: ScriptSessionOptions;
  #view: ScriptView;
  #isStopped = false;
  /** Whether the current step must end before the script can. */
  #isChanging = false;
  readonly #interruption = new AbortController();
  /** Number of steps that may still start while the script is paused. */
  #allowed = 0;
  #wake: () => void = () => {};

  constructor(options: ScriptSessionOptions) {
    this.#options = options;
    const steps = stepsOf(options.script.statements);
    this.#view = { name: options.name, steps, isPaused: false, state: 'running', elapsedMs: 0 };
  }

  get view(): ScriptView {
    return this.#view;
  }

  togglePause(): void {
    this.#show({ isPaused: !this.#view.isPaused });
    this.#wake();
  }

  /** Pauses the script and allows one more step. */
  step(): void {
    this.#allowed++;
    if (!this.#view.isPaused) this.#show({ isPaused: true });
    this.#wake();
  }

  /** Continues after a caption. */
  next(): void {
    this.#options.lesson?.next();
  }

  /** Cancels the script: at once if it waits, or else after the current step. */
  stop(): void {
    this.#isStopped = true;
    if (!this.#isChanging) this.#interruption.abort();
    this.#options.lesson?.stop();
    this.#wake();
  }

  async run(): Promise<ScriptView> {
    const { cluster, script, lesson, ignoresConfig = false } = this.#options;
    // The time of reading does not count, so that `at` keeps its distances.
    const now = (): number => performance.now() - (lesson?.waitedMs ?? 0);
    const startMs = now();
    const elapsedMs = (): number => now() - startMs;
    let at = -1;
    let conclusion = '';
    const { signal } = this.#interruption;
    this.#show({});
    await lesson?.introduce();
    const report = await runOnCluster(
      cluster,
      { path: '', script },
      {
        // A cluster that was started for the script has the seed of `--seed`, or else that of the script.
        seed: ignoresConfig ? undefined : (await cluster.status()).seed,
        source: 'tui',
        ignoresConfig,
        signal,
        now,
        sleep: ms => delay(ms, undefined, { signal }).catch(() => {}),
        onBegin: line => {
          at = this.#view.steps.findIndex(step => step.line === line);
        },
        onCaption: text => lesson?.present(text),
        onConclusion: text => {
          conclusion = text;
        },
        execute: async (command, sender) => {
          // The caption box shows this text, so the events need not repeat it.
          if (command.startsWith('say ')) return cluster.execute(command, sender);
          await this.#gate();
          if (this.#isStopped) return { kind: 'failed', text: 'stopped', code: 'stopped', isUndecided: true };
          this.#showStep(at, { state: 'running' }, elapsedMs());
          this.#isChanging = !ONLY_WAITS.test(command);
          if (lesson?.isGuided === true && ONLY_CHECKS.test(command)) return cluster.execute(command, sender);
          return this.#options.execute(command, sender);
        },
        onStep: step => {
          const { elapsedMs: stepMs, result } = step;
          lesson?.afterLine(step);
          this.#isChanging = false;
          if (this.#isStopped) this.#interruption.abort();
          const runs = (this.#view.steps[at]?.runs ?? 0) + 1;
          const state = result.kind === 'done' ? 'done' : 'failed';
          const answer =
            step.action.kind === 'say' && state === 'done'
              ? ''
              : keptText(result.text.split('\n', 1)[0] ?? '');
          const isUnknown = outcomeOf(result) === 'unknown';
          this.#showStep(at, { state, isUnknown, runs, elapsedMs: stepMs, answer }, elapsedMs());
        },
      },
    );
    // A person may pause the script.
    this.notes = report.notes.filter(({ kind }) => kind !== 'late').map(noteText);
    this.verdict = report.verdict;
    const state = this.#isStopped ? 'stopped' : report.ok ? 'done' : 'failed';
    this.#show({ state, isPaused: false, elapsedMs: elapsedMs() });
    await lesson?.end(state === 'done' ? conclusion : '');
    return this.#view;
  }

  async #gate(): Promise<void> {
    while (this.#view.isPaused && this.#allowed === 0 && !this.#isStopped) {
      await new Promise<void>(resolve => {
        this.#wake = resolve;
      });
    }
    this.#allowed = Math.max(0, this.#allowed - 1);
  }

  #showStep(index: number, changed: Partial<ScriptStepView>, elapsedMs: number): void {
    const steps = this.#view.steps.map((step, at) => (at === index ? { ...step, ...changed } : step));
    this.#show({ steps, elapsedMs });
  }

  #show(changed: Partial<ScriptView>): void {
    this.#view = { ...this.#view, ...changed };
    this.#options.show(this.#view);
  }
}
