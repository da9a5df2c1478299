/**
 * The prompt of the terminal UI with its live check, in this thread, so that a test can run it in virtual time.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import { type LiveReport, NOTHING_CHECKED } from '../../src/explain/view/activity-views.ts';
import { CommitTimes } from '../../tui/activities/live/commit-times.ts';
import { LiveLoad } from '../../tui/activities/live/live-load.ts';
import { isChangedSince } from '../../tui/activities/live/logged-changes.ts';
import { justEnded, userCommand } from '../../tui/activities/live/user-command.ts';
import { CHAOS_LANGUAGE } from '../../tui/prompt/chaos-language.ts';
import { RunningCommands } from '../../tui/session/running-commands.ts';
import { update } from '../../tui/session/update.ts';
import type { SessionEvent } from '../../tui/state/session-event.ts';
import type { State } from '../../tui/state/state.ts';
import { stateWith } from './fixtures.ts';

export type Answer = Extract<SessionEvent, { kind: 'answer' }>;

export class PromptSession {
  state: State = stateWith([], { columns: 120, rows: 40 });
  report: LiveReport = NOTHING_CHECKED;
  /** In the order of their arrival. */
  readonly answers: Answer[] = [];
  readonly #handle: ClusterHandle;
  readonly #commands: RunningCommands;
  #load: LiveLoad | null = null;

  constructor(handle: ClusterHandle) {
    this.#handle = handle;
    this.#commands = new RunningCommands({
      opening: () => Promise.resolve(handle),
      pauseLoad: async () => () => {},
      report: report => {
        if (report.kind === 'answer') this.#answered(report);
        this.#happen(report);
      },
    });
  }

  /** Starts the live check. Returns the function that stops it. */
  async check(): Promise<() => Promise<void>> {
    const commits = new CommitTimes();
    const load = new LiveLoad({
      nodes: (await this.#handle.status()).nodes,
      access: {},
      rate: 4,
      prefix: '~live:test',
      isNumeric: false,
      isApart: true,
      before: null,
      begun: () => void this.#handle.status().then(({ commit }) => commits.note(commit)),
      isChangedByOthers: changed => isChangedSince(this.#handle, commits.indexAt(changed.sinceNs), changed),
      report: report => {
        this.report = report;
      },
    });
    this.#load = load;
    const ended = load.run();
    return async () => {
      load.stop();
      await ended;
    };
  }

  /** Types a line key by key, and lets time pass. */
  async type(line: string, thenMs = 100): Promise<void> {
    const status = await this.#handle.status();
    this.#load?.setPace(status.speed === 0 ? 'paused' : 'full');
    this.#happen({ kind: 'status', status });
    if (this.state.mode.kind !== 'panels') this.#press('escape', '');
    for (const text of `:${line}`) this.#press(text === ' ' ? 'space' : text, text);
    this.#press('enter', '');
    this.#happen({ kind: 'quiet' });
    await sleep(thenMs);
  }

  #press(name: string, text: string): void {
    this.#happen({ kind: 'input', event: { kind: 'key', name, text }, nowMs: Date.now() });
    this.#happen({ kind: 'typing-paused', nowMs: Date.now() });
  }

  #answered(answer: Answer): void {
    this.answers.push(answer);
    const { result, elapsedMs } = answer;
    if (result.kind === 'invalid' || result.call === undefined) return;
    const command = userCommand(justEnded(result.call, elapsedMs));
    if (command !== null) this.#load?.note(command);
  }

  #happen(event: SessionEvent): void {
    const { state, effects } = update(this.state, event, CHAOS_LANGUAGE);
    this.state = state;
    for (const effect of effects)
      if (effect.kind === 'execute') this.#commands.add(effect.id, effect.line, effect.follows === true);
  }
}
