/**
 * Finds the tested program's own line in the stack traces of Go.
 *
 * @module
 */
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { shown } from '../protocol/read-message.ts';
import type { Program } from './program.ts';

export type GoSources = Pick<Program, 'goSources' | 'directory'>;

const PANIC = /^(?:panic|fatal error): /;
/** The goroutine that failed comes first. In endless recursion, Go prints the stack of its runtime before it. */
const TRACE_LINES = 200;

/** Returns the places that lie in the program's own files, each with its code, such as ``raft.go:7 (`i++`)``. */
export function* ownPlacesIn(
  lines: readonly string[],
  { goSources, directory }: GoSources,
): Generator<string> {
  for (const line of lines) {
    const [, path = '', number = ''] = /^\s*(\S+\.go):(\d+)/.exec(line) ?? [];
    const source = goSources?.[path];
    if (source === undefined) continue;
    const code = lineOf(source, Number(number));
    yield `${relative(directory, source)}:${number}${code === '' ? '' : ` (\`${shown(code, 80)}\`)`}`;
  }
}

/** Returns the first of the places that lies in the program's own files. */
export function ownPlaceIn(lines: readonly string[], sources: GoSources): string | null {
  const [first = null] = ownPlacesIn(lines, sources);
  return first;
}

function lineOf(path: string, number: number): string {
  try {
    return readFileSync(path, 'utf8').split('\n')[number - 1]?.trim() ?? '';
  } catch {
    return '';
  }
}

/** Keeps the beginning of the last panic in the lines of standard error. */
export class GoPanic {
  #lines: string[] = [];

  add(line: string): void {
    if (PANIC.test(line)) this.#lines = [line];
    else if (this.#lines.length > 0 && this.#lines.length < TRACE_LINES) this.#lines.push(line);
  }

  isIn(program: GoSources): boolean {
    return ownPlaceIn(this.#lines, program) !== null;
  }

  /** Returns the message with the program's line, or null if there was no panic in a program with known sources. */
  text(program: GoSources): string | null {
    const [message] = this.#lines;
    if (message === undefined || program.goSources === undefined) return null;
    const place = ownPlaceIn(this.#lines, program);
    return `${shown(message, 200)}${place === null ? '' : `, at ${place}`}`;
  }
}
