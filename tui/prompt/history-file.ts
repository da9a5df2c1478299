/**
 * Stores the typed lines between two runs of the program. An unreadable or read-only history file never stops the
 * program.
 *
 * @module
 */

import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { holdsSecret } from '../../src/base/text/secrets.ts';
import { MAX_HISTORY } from '../state/prompt/command-history.ts';

/** Returns `$XDG_STATE_HOME/raftkv/history`, by default under `~/.local/state`. */
export function historyPath(env: NodeJS.ProcessEnv): string {
  const base = env.XDG_STATE_HOME || join(homedir(), '.local', 'state');
  return join(base, 'raftkv', 'history');
}

export class HistoryFile {
  readonly #path: string;
  #writable = true;

  constructor(path: string) {
    this.#path = path;
  }

  /** Returns the lines, oldest first; none if there is no readable file. A file with more than twice the limit is shortened. */
  load(): readonly string[] {
    try {
      const lines = readFileSync(this.#path, 'utf8').split('\n').filter(Boolean);
      const kept = lines.slice(-MAX_HISTORY);
      if (lines.length > 2 * MAX_HISTORY) {
        writeFileSync(this.#path, `${kept.join('\n')}\n`, { mode: 0o600 });
      }
      return kept;
    } catch {
      return [];
    }
  }

  /** Leaves out a line with a password, as redis-cli does. */
  append(line: string): void {
    if (!this.#writable || line.trim() === '' || holdsSecret(line)) return;
    try {
      mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 });
      appendFileSync(this.#path, `${line}\n`, { mode: 0o600 });
    } catch {
      this.#writable = false;
    }
  }
}
