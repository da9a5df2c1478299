/**
 * Records the output to the terminal as an asciicast, version 2: a header, then one JSON line for each output.
 *
 * @module
 */

import { closeSync, writeSync } from 'node:fs';
import { openOutputFile } from '../../src/base/text/output-file.ts';
import { maskSecrets } from '../../src/base/text/secrets.ts';

export interface CastSize {
  readonly columns: number;
  readonly rows: number;
}

export class CastFile {
  readonly #descriptor: number;
  readonly #now: () => number;
  readonly #startMs: number;
  #isClosed = false;

  /** @throws the error of opening the file */
  constructor(path: string, { columns, rows }: CastSize, now: () => number = () => performance.now()) {
    this.#descriptor = openOutputFile(path, 'w');
    this.#now = now;
    this.#startMs = now();
    const timestamp = Math.floor(Date.now() / 1000);
    this.#line({ version: 2, width: columns, height: rows, timestamp, title: 'raftkv-tui' });
  }

  output(text: string): void {
    this.#event('o', maskSecrets(text));
  }

  resized({ columns, rows }: CastSize): void {
    this.#event('r', `${columns}x${rows}`);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    closeSync(this.#descriptor);
  }

  #event(kind: 'o' | 'r', text: string): void {
    if (this.#isClosed) return;
    const seconds = Math.round(this.#now() - this.#startMs) / 1000;
    this.#line([seconds, kind, text]);
  }

  #line(value: unknown): void {
    writeSync(this.#descriptor, `${JSON.stringify(value)}\n`);
  }
}
