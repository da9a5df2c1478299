import { EventEmitter } from 'node:events';

/**
 * The `stdin` of Ink. It delivers one key at a time. `Terminal` switches the raw mode, also when the program is suspended.
 *
 * Reason: `useInput` of Ink 8 takes letters that arrive together for one key, and drops the mouse and the terminal's replies.
 * Ends with: no version is known to. `usePaste` and `suspendTerminal` would need Ink to read the terminal itself.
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
