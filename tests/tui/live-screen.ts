/**
 * The terminal UI on a real cluster, without a terminal: a test presses keys and reads the text of the screen.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import { LivePast } from '../../tui/activities/timeline/live-past.ts';
import { CHAOS_LANGUAGE } from '../../tui/prompt/chaos-language.ts';
import { LiveCluster } from '../../tui/session/live-cluster.ts';
import { RunningCommands } from '../../tui/session/running-commands.ts';
import { update } from '../../tui/session/update.ts';
import type { EventLine } from '../../tui/state/event-lines.ts';
import type { Play } from '../../tui/state/play.ts';
import type { SessionEvent } from '../../tui/state/session-event.ts';
import type { State } from '../../tui/state/state.ts';
import { StateStore } from '../../tui/state/store.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { stateWith } from './fixtures.ts';
import { screenLines } from './screen-lines.ts';

const LOOK_MS = 200;

export class LiveScreen {
  /** The text of the last reply to each command. */
  readonly replies = new Map<string, string>();
  readonly #store: StateStore;
  readonly #live: LiveCluster;
  readonly #commands: RunningCommands;
  readonly #past = new LivePast(event => this.#happen(event));

  /** @param traceFile if given, the tour plays on `cluster`, and writes its captions to this file */
  constructor(cluster: ClusterHandle, columns: number, rows: number, traceFile: string | null = null) {
    const state = stateWith([], { columns, rows });
    const facts = { ...state.facts, isTraced: traceFile !== null };
    this.#store = new StateStore({ ...state, facts, view: 'overview' });
    this.#commands = new RunningCommands({
      opening: () => Promise.resolve(cluster),
      report: report => {
        if (report.kind === 'answer') this.replies.set(report.line, report.result.text);
        this.#happen(report);
      },
      readStatus: () => this.#live.readStatus(),
      beforeFault: () => this.#live.beforeFault(),
      pauseLoad: async () => () => {},
    });
    this.#live = new LiveCluster(cluster, {
      options: { access: {}, traceFile, isProven: false },
      store: this.#store,
      past: this.#past,
      happen: event => this.#happen(event),
      execute: (line, sender = 'tui') => this.#live.shown.execute(line, sender),
      serving: () => {},
      showBug: () => {},
    });
    this.#live.watch();
  }

  get state(): State {
    return this.#store.state;
  }

  get moments(): LivePast['moments'] {
    return this.#past.moments;
  }

  get waitingCommands(): readonly string[] {
    return this.#store.state.jobs.map(({ line }) => line);
  }

  get eventLines(): readonly EventLine[] {
    return this.#store.state.events.lines;
  }

  /** Waits until the chosen commands have their replies; default: all commands. */
  async untilAnswered(isChosen: (line: string) => boolean = () => true): Promise<void> {
    const endMs = performance.now() + HANG_MS;
    while (this.waitingCommands.some(isChosen)) {
      if (performance.now() > endMs) throw new Error(`no reply to ${this.waitingCommands}\n${this.text()}`);
      await delay(10);
    }
  }

  press(name: string): void {
    const event = { kind: 'key', name, text: name.length === 1 ? name : '' } as const;
    this.#happen({ kind: 'input', event, nowMs: Date.now() });
    this.#happen({ kind: 'typing-paused', nowMs: Date.now() });
    this.#live.idleDetector.wake();
  }

  /** Chooses an entry in the menu of scenes and scripts. */
  choose(play: Play): void {
    this.#store.set({ ...this.#store.state, plays: [play] }, 'input');
    this.press('T');
    this.press('enter');
    // The example scripts are one level below.
    if (play.group === 'script') this.press('enter');
  }

  run(line: string): void {
    this.replies.delete(line);
    this.#happen({ kind: 'input', event: { kind: 'paste', text: `${line}\n` }, nowMs: Date.now() });
    this.#happen({ kind: 'quiet' });
  }

  /** Runs a command and returns its reply. */
  async reply(line: string): Promise<string> {
    this.run(line);
    await this.untilAnswered(() => !this.replies.has(line));
    return this.replies.get(line) ?? 'no reply';
  }

  tick(): void {
    this.#happen({ kind: 'tick', nowMs: Date.now() });
  }

  text(): string {
    this.tick();
    return screenLines(this.#store.state, CHAOS_LANGUAGE).join('\n');
  }

  /** Looks at the screen until `holds` returns true, and returns that screen. `holds` may also assert something about each frame. */
  async until(what: string, holds: (screen: string) => boolean | Promise<boolean>): Promise<string> {
    for (const endMs = performance.now() + HANG_MS; ; await delay(LOOK_MS)) {
      const screen = this.text();
      if (await holds(screen)) return screen;
      if (performance.now() > endMs) throw new Error(`waited for ${what}; the screen is\n${screen}`);
    }
  }

  shows(pattern: RegExp): Promise<string> {
    return this.until(String(pattern), screen => pattern.test(screen));
  }

  async close(): Promise<void> {
    await this.#commands.stop();
    await this.#live.stop();
    this.#past.stop();
    this.#store.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #happen(event: SessionEvent): void {
    const { state, effects } = update(this.#store.state, event, CHAOS_LANGUAGE);
    this.#store.set(state, 'input');
    this.#past.add(state);
    for (const effect of effects) {
      if (effect.kind === 'tour') this.#live.activities.moveTour(effect.move);
      if (effect.kind === 'script') this.#live.activities.moveScript(effect.move);
      if (effect.kind === 'replay') this.#past.move(effect.move);
      if (effect.kind === 'execute') this.#commands.add(effect.id, effect.line, effect.follows === true);
      if (effect.kind === 'cancel') for (const id of effect.ids) this.#commands.cancel(id);
      if (effect.kind === 'local') this.#live.activities.perform(effect.command);
      if (effect.kind === 'read-key') {
        const { key } = effect;
        void this.#live.activities.store
          .readKey(key)
          .then(lines => this.#happen({ kind: 'key', key, lines }));
      }
    }
  }
}
