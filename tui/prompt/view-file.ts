/**
 * Remembers whether the user has chosen the overview or the tables. A file that cannot be read or written never stops the program.
 *
 * @module
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { VIEW_NAMES, type ViewName } from '../state/state.ts';
import { historyPath } from './history-file.ts';

const viewPath = (env: NodeJS.ProcessEnv): string => join(dirname(historyPath(env)), 'view');

export function loadView(env: NodeJS.ProcessEnv): ViewName {
  try {
    const stored = readFileSync(viewPath(env), 'utf8').trim();
    return VIEW_NAMES.find(name => name === stored) ?? 'overview';
  } catch {
    return 'overview';
  }
}

export function saveView(env: NodeJS.ProcessEnv, view: ViewName): void {
  try {
    mkdirSync(dirname(viewPath(env)), { recursive: true, mode: 0o700 });
    writeFileSync(viewPath(env), `${view}\n`);
  } catch {
    // The choice then lasts until the program ends.
  }
}
