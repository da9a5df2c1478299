/**
 * A user at the screen who presses keys, clicks, and reads the text.
 *
 * @module
 */
import type { CommandResult } from '../../src/cluster/control/handle.ts';
import { plays } from '../../tui/activities/plays.ts';
import { CHAOS_LANGUAGE } from '../../tui/prompt/chaos-language.ts';
import { update } from '../../tui/session/update.ts';
import type { SessionEvent } from '../../tui/state/session-event.ts';
import type { Activities, State } from '../../tui/state/state.ts';
import type { Effect } from '../../tui/state/step.ts';
import type { MouseEvent } from '../../tui/terminal/input.ts';
import { NOW_MS, type StatusOptions, stateWith, statusOf } from './fixtures.ts';
import { pointedAt, screenLines } from './screen-lines.ts';

/** Time between two calls of `press`. The keys of one call arrive at the same time, like typing ahead. */
const BETWEEN_PRESSES_MS = 1_000;

export interface UserOptions extends StatusOptions {
  readonly columns?: number;
  readonly rows?: number;
}

export class User {
  state: State;
  /** Actions outside the program that were requested since the last check. */
  #effects: Effect[] = [];
  #atMs = NOW_MS;
  #pressedMs = NOW_MS;

  constructor({ columns = 80, rows = 24, ...options }: UserOptions = {}, changed: Partial<State> = {}) {
    this.state = { ...stateWith([statusOf(options)], { columns, rows }), plays: plays(), ...changed };
  }

  /** Presses keys by their names: `x`, `enter`, `ctrl-u`. Each letter stays alone long enough to be a key. */
  press(...names: readonly string[]): this {
    return this.#strike(names.map(name => [name]));
  }

  /** Types the characters in quick succession. */
  type(text: string): this {
    return this.#strike([Array.from(text, character => (character === ' ' ? 'space' : character))]);
  }

  #strike(bursts: readonly (readonly string[])[]): this {
    this.#pressedMs += BETWEEN_PRESSES_MS;
    this.#happen({ kind: 'quiet' });
    for (const names of bursts) {
      for (const name of names) {
        const text = name === 'space' ? ' ' : [...name].length === 1 ? name : '';
        this.#happen({ kind: 'input', event: { kind: 'key', name, text }, nowMs: this.#pressedMs });
      }
      this.pauses();
    }
    return this;
  }

  /** Lets the wait of a letter run out. */
  pauses(): this {
    return this.#happen({ kind: 'typing-paused', nowMs: this.#pressedMs });
  }

  /** Clicks on the beginning of this text, or `right` cells to the right of it. */
  click(text: string, right = 0): this {
    const lines = this.screen().split('\n');
    const row = lines.findIndex(line => line.includes(text));
    if (row < 0) throw new Error(`"${text}" is not on the screen:\n${this.screen()}`);
    return this.mouse('left', (lines[row] ?? '').indexOf(text) + right, row);
  }

  mouse(button: MouseEvent['button'], column: number, row: number): this {
    return this.#happen({
      kind: 'mouse',
      button,
      pointed: pointedAt(this.state, CHAOS_LANGUAGE, column, row),
      nowMs: NOW_MS,
    });
  }

  /** Passes a new cluster state to the program. */
  hears(options: StatusOptions = {}): this {
    this.#atMs += 100;
    return this.#happen({ kind: 'status', status: statusOf({ atMs: this.#atMs, ...options }) });
  }

  /** Changes what an activity shows. */
  during(changed: Partial<Activities>): this {
    return this.#happen({ kind: 'activity', changed });
  }

  /** Answers the oldest waiting command. */
  answered(result: CommandResult): this {
    const waiting = this.state.events.lines.find(line => line.kind === 'you' && line.outcome === null);
    if (waiting === undefined) throw new Error('no command waits');
    const { id, text } = waiting;
    return this.#happen({ kind: 'answer', id, line: text, result, elapsedMs: 3 });
  }

  /** Passes the contents of a key to the program. */
  hearsKey(key: string, lines: readonly string[]): this {
    return this.#happen({ kind: 'key', key, lines });
  }

  /** Passes any event to the program. */
  learns(event: SessionEvent): this {
    return this.#happen(event);
  }

  effects(): readonly Effect[] {
    return this.#effects.splice(0);
  }

  /** Returns the commands that were sent to the cluster since the last check. */
  sent(): readonly string[] {
    return this.effects().flatMap(effect => (effect.kind === 'execute' ? [effect.line] : []));
  }

  rows(): readonly string[] {
    return screenLines(this.state, CHAOS_LANGUAGE);
  }

  screen(): string {
    return `${this.rows().join('\n')}\n`;
  }

  #happen(happening: SessionEvent): this {
    const { state, effects } = update(this.state, happening, CHAOS_LANGUAGE);
    this.state = state;
    this.#effects.push(...effects);
    return this;
  }
}
