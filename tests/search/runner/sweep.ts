/**
 * Hands out the cases of a finite sweep, and remembers in a file where the sweep must resume.
 *
 * @module
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

export class Sweep {
  readonly cases: readonly string[];
  /** Indexes of the cases that have not passed yet, in the order of their runs. */
  readonly #open: Set<number>;
  readonly #waiting: number[];
  readonly #file: string | null;

  private constructor(cases: readonly string[], order: readonly number[], file: string | null) {
    this.cases = cases;
    this.#open = new Set(order);
    this.#waiting = [...order];
    this.#file = file;
  }

  /** Tries each case once, from the one that the file names. If that case no longer exists, the sweep begins again. */
  static resumed(cases: readonly string[], file: string): Sweep {
    const first = existsSync(file) ? Math.max(0, cases.indexOf(readFileSync(file, 'utf8'))) : 0;
    return new Sweep(
      cases,
      cases.map((_, at) => (first + at) % cases.length),
      file,
    );
  }

  /** Tries the case with this name, or else all cases whose names contain the text. */
  static chosen(cases: readonly string[], text: string): Sweep {
    const containing = cases.flatMap((name, at) => (name.includes(text) ? [at] : []));
    return new Sweep(cases, cases.includes(text) ? [cases.indexOf(text)] : containing, null);
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** The first case that has not passed. Undefined if the sweep is complete. */
  get resumesAt(): number | undefined {
    return this.#open.values().next().value;
  }

  take(): number | undefined {
    return this.#waiting.shift();
  }

  pass(at: number): void {
    this.#open.delete(at);
    if (this.#file === null) return;
    mkdirSync(dirname(this.#file), { recursive: true });
    writeFileSync(this.#file, this.cases[this.resumesAt ?? 0] ?? '');
  }
}
