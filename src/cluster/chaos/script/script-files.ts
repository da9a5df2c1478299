/**
 * Finds and reads script files. All files are read before the first script runs.
 *
 * @module
 */

import { readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { loadMatrix } from '../../../base/config/load-config.ts';
import { scriptFileOf } from '../../../base/config/shipped-scripts.ts';
import { OperationFailed, UnusableFile } from '../../../base/console/cli-error.ts';
import { fromHome } from '../../../base/text/home-path.ts';
import { isStandardInput, nameOfFile, readText } from '../../../base/text/read-text.ts';
import { effectiveAction } from '../language/command-table.ts';
import { commandsIn } from './script.ts';
import { type ReadOptions, type ScriptFile, scriptOfText } from './script-of-text.ts';

export type { NodeCount, ScriptFile } from './script-of-text.ts';

/** @throws OperationFailed if there is no script, UnusableFile with the mistakes of all scripts, TextError, ConfigError with the line in the script */
export function readScripts(paths: readonly string[], options: ReadOptions): readonly ScriptFile[] {
  const files: ScriptFile[] = [];
  const mistakes: string[] = [];
  for (const path of paths.map(scriptFileOf).flatMap(scriptsAt)) {
    try {
      const file = scriptOfText(path, readText(path), options, nameOfFile(path));
      checkMatrices(file);
      files.push(file);
    } catch (error) {
      if (!(error instanceof UnusableFile)) throw error;
      mistakes.push(error.message);
    }
  }
  if (mistakes.length > 0) throw new UnusableFile(mistakes.join('\n'));
  return files;
}

const scriptsAt = (path: string): readonly string[] => {
  if (isStandardInput(path)) return [path];
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new OperationFailed(`${path}: no such file`);
  if (!stats.isDirectory()) return [path];
  const scripts = readdirSync(path).filter(name => name.endsWith('.chaos'));
  if (scripts.length === 0) throw new OperationFailed(`${path}: the folder contains no *.chaos files`);
  return scripts.sort().map(name => join(path, name));
};

/** Checks the matrices that the script uploads. Their paths are relative to the script. @throws ConfigError */
export const checkMatrices = ({ script, path, nodes }: ScriptFile): void => {
  const actions = commandsIn(script.statements).map(({ action }) => action);
  // A script that changes the number of nodes may use matrices of different sizes.
  const isFixed = actions.every(action => effectiveAction(action).kind !== 'add');
  const files = new Set(actions.flatMap(action => (action.kind === 'upload' ? [action.path] : [])));
  for (const file of files) loadMatrix(resolve(dirname(path), fromHome(file)), isFixed ? nodes : undefined);
};

/** Returns what a script needs beyond Raft and `lin-kv`, according to a comment such as `# needs: pre-vote`. Null if it has no such comment. */
export const needsOf = ({ text }: ScriptFile): string | null => /#\s*needs: (.*\S)/.exec(text)?.[1] ?? null;
