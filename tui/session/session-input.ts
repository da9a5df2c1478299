/**
 * Turns the input of the terminal into events of the session, in the order in which it arrived. Keys pass through Ink.
 *
 * @module
 */
import type { MountedApp } from '../app/mount.tsx';
import type { KeyStream } from '../ink-workarounds/key-stream.ts';
import type { SessionEvent } from '../state/session-event.ts';
import type { State } from '../state/state.ts';
import type { InputEvent, KeyPress } from '../terminal/input.ts';
import { QuietInput } from './quiet-input.ts';

interface InputContext {
  readonly happen: (sessionEvent: SessionEvent) => void;
  readonly state: () => Pick<State, 'mode' | 'ranLineMs'>;
  /** Returns milliseconds of a monotonic clock. */
  readonly now?: () => number;
}

/** A key that arrives alone after this pause was pressed by hand. The pieces of a paste follow each other faster. */
const BY_HAND_MS = 20;
/** This many characters at once are a paste, also if the terminal does not mark pastes. A held key that moves the selection is none. */
const PASTED_CHARACTERS = 1_000;

/** Terminals send DEL for Backspace, so it is no text. */
const textIn = (event: InputEvent): string =>
  event.kind === 'bytes' && event.bytes >= ' ' && event.bytes !== '\x7f' ? event.bytes : '';

export class SessionInput {
  readonly #context: InputContext;
  readonly #quiet = new QuietInput();
  /** Null until Ink runs. */
  #ink: { readonly keys: KeyStream; readonly app: Pick<MountedApp, 'pointedAt'> } | null = null;
  /** Input from before that. */
  readonly #early: InputEvent[] = [];
  #lastMs = Number.NEGATIVE_INFINITY;
  /** Whether the last input was part of a paste for certain. */
  #wasPasted = false;

  constructor(context: InputContext) {
    this.#context = context;
  }

  /** Receives the keys that Ink has decoded. */
  readonly onKey = (event: KeyPress): void =>
    this.#context.happen({ kind: 'input', event, nowMs: Date.now() });

  connect(keys: KeyStream, app: Pick<MountedApp, 'pointedAt'>): void {
    this.#ink = { keys, app };
    this.take(this.#early.splice(0));
  }

  take(events: readonly InputEvent[]): void {
    const { state, now = () => performance.now() } = this.#context;
    const isByHand = events.length === 1 && events[0]?.kind !== 'paste' && now() - this.#lastMs >= BY_HAND_MS;
    this.#quiet.heard();
    if (isByHand) this.#endLines();
    const isPaste = events.filter(event => /[^hjkl]/.test(textIn(event))).length >= PASTED_CHARACTERS;
    this.#wasPasted = isPaste || events.some(({ kind }) => kind === 'paste');
    // Text for the command line is inserted in one step. One step for each character would take minutes for a large paste.
    let text = '';
    const insert = (): void => {
      if (text !== '') this.#pass({ kind: 'paste', text });
      text = '';
    };
    for (const event of events) {
      // In a paste, Tab must not complete a word.
      const character = isPaste && event.kind === 'bytes' && event.bytes === '\t' ? '\t' : textIn(event);
      const isText = text !== '' || state().mode.kind === 'prompt' || (isPaste && character !== ':');
      if (character !== '' && isText && events.length > 1 && this.#ink !== null) text += character;
      else {
        insert();
        this.#pass(event);
      }
    }
    insert();
    this.#lastMs = now();
    if (state().ranLineMs !== null) void this.#quiet.wait(() => this.#endLines());
  }

  /** Ends the time in which keys belong to the next line of a paste. */
  #endLines(): void {
    this.#context.happen({ kind: 'quiet', wasPasted: this.#wasPasted });
  }

  #pass(event: InputEvent): void {
    const { happen } = this.#context;
    const nowMs = Date.now();
    // The first frame already needs the background of the terminal.
    if (event.kind === 'answer') happen({ kind: 'input', event, nowMs });
    else if (this.#ink === null) this.#early.push(event);
    else if (event.kind === 'bytes') this.#ink.keys.send(event.bytes);
    else if (event.kind === 'mouse') {
      happen({
        kind: 'mouse',
        button: event.button,
        pointed: this.#ink.app.pointedAt(event.column, event.row),
        nowMs,
      });
    } else happen({ kind: 'input', event, nowMs });
  }
}
