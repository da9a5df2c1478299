/**
 * The trace of a run: one JSON object per line. All threads write to the same file.
 *
 * Each thread appends whole lines in a single write. All threads use the same monotonic clock.
 *
 * @module
 */

import { closeSync, openSync } from 'node:fs';
import { appendWhole } from '../../base/system/append-whole.ts';
import { hideAllPasswords, jsonWithoutSecrets } from '../../base/text/secrets.ts';

export interface TraceFields {
  readonly ev: string;
  readonly [field: string]: unknown;
}

/** Returns the fields as JSON. Most events have no secret, and need no look at each field. */
function withoutSecrets(fields: object): string {
  const json = JSON.stringify(fields);
  return hideAllPasswords(json) === json ? json : jsonWithoutSecrets(fields);
}

export class TraceFile {
  readonly #descriptor: number;
  #lines = '';

  constructor(path: string) {
    this.#descriptor = openSync(path, 'a', 0o600);
  }

  /** Buffers an event with the current time. `flush` writes it to the file. */
  add(node: number, fields: TraceFields): void {
    const { ev, ...others } = fields;
    const rest = withoutSecrets(others).slice(1);
    const head = `{"t":${process.hrtime.bigint()},"node":${node},"ev":${JSON.stringify(ev)}`;
    this.#lines += rest === '}' ? `${head}}\n` : `${head},${rest}\n`;
  }

  flush(): void {
    if (this.#lines === '') return;
    const bytes = Buffer.from(this.#lines);
    this.#lines = '';
    appendWhole(this.#descriptor, bytes);
  }

  close(): void {
    this.flush();
    closeSync(this.#descriptor);
  }
}
