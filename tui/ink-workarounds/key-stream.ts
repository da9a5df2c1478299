import { EventEmitter } from 'node:events';

/**
 * The `stdin` of Ink. It delivers one key at a time. `Terminal` switches the raw mode, also when the program is suspended.
 *
 * Reason: `useInput` of Ink 6 takes everything that arrives together for one key, and knows neither pastes nor the mouse.
 * Ends with: Ink 7 for pastes and suspending; no version yet for the mouse.
 */
export class KeyStream extends EventEmitter {
  readonly isTTY = true;
  #key: string | null = null;

  /** Ink has handled the key when this method returns. */
  send(key: string): void {
    this.#key = key;
    this.emit('readable');
  }

  read(): string | null {
    const key = this.#key;
    this.#key = null;
    return key;
  }

  setEncoding(): void {}
  setRawMode(): void {}
  ref(): void {}
  unref(): void {}
}
