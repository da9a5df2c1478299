/**
 * Turns the input of the terminal into events of the session, in the order in which it arrived. Keys pass through Ink.
 *
 * @module
 */
import type { MountedApp } from './app/mount.js';
import type { KeyStream } from './ink-workarounds/key-stream.js';
import { QuietInput } from './quiet-input.js';
import type { SessionEvent } from './state/session-event.js';
import type { InputEvent, KeyPress } from './terminal/input.js';

interface InputHost {
  readonly happen: (sessionEvent: SessionEvent) => void;
  /** Whether a line has just run, so that more typed or pasted lines may follow. */
  readonly expectsMore: () => boolean;
}

export class SessionInput {
  readonly #host: InputHost;
  readonly #quiet = new QuietInput();
  /** Null until Ink runs. */
  #ink: { readonly keys: KeyStream; readonly app: MountedApp } | null = null;
  /** Input from before that. */
  readonly #early: InputEvent[] = [];
  #isAlone = false;

  constructor(host: InputHost) {
    this.#host = host;
  }

  /** Receives the keys that Ink has decoded. */
  readonly onKey = (event: KeyPress): void =>
    this.#host.happen({ kind: 'input', event, nowMs: Date.now(), isAlone: this.#isAlone });

  connect(keys: KeyStream, app: MountedApp): void {
    this.#ink = { keys, app };
    this.take(this.#early.splice(0));
  }

  take(events: readonly InputEvent[]): void {
    const { happen, expectsMore } = this.#host;
    this.#quiet.heard();
    this.#isAlone = events.length === 1;
    for (const event of events) this.#pass(event);
    if (expectsMore()) void this.#quiet.wait(() => happen({ kind: 'quiet' }));
  }

  #pass(event: InputEvent): void {
    const { happen } = this.#host;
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
    } else happen({ kind: 'input', event, nowMs, isAlone: this.#isAlone });
  }
}
