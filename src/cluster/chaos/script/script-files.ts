/**
 * Finds and reads script files. All files are read before the first script runs.
 *
 * @module
 */

import { readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { ClusterConfig } from '../../../base/config/cluster-config.ts';
import { onLoopback } from '../../../base/config/cluster-config.ts';
import { loadMatrix } from '../../../base/config/load-config.ts';
import type { MatrixRows } from '../../../base/config/matrix-file.ts';
import { scriptFileOf } from '../../../base/config/shipped-scripts.ts';
import { withSettings } from '../../../base/config/with-settings.ts';
import { OperationFailed, UnusableFile } from '../../../base/console/cli-error.ts';
import { fromHome } from '../../../base/text/home-path.ts';
import { isStandardInput, nameOfFile, readText } from '../../../base/text/read-text.ts';
import { effectiveAction } from '../language/command-table.ts';
import { rightFormsOf } from './right-forms.ts';
import { commandsIn, hasCommands, parseScript, type Script, ScriptError, type Statement } from './script.ts';

export interface ScriptFile {
  readonly path: string;
  readonly text: string;
  readonly script: Script;
  readonly nodes: number;
  /** The config, including the script's own settings. */
  readonly config: ClusterConfig;
  /** The loss rates of the links when the first line runs. */
  readonly matrix?: MatrixRows | undefined;
}

/** A number of nodes, and the words that name its source, such as `--config three.txt`. */
export interface NodeCount {
  readonly nodes: number;
  readonly source: string;
}

const DEFAULT_NODES = 5;

interface ReadOptions {
  readonly config: ClusterConfig;
  /** Number of nodes for scripts that do not set it. Default 5. */
  readonly nodes?: number | undefined;
  /** Numbers with which every script must agree. */
  readonly counts?: readonly NodeCount[];
  /** Whether the nodes define their own message names. */
  readonly anyMessage?: boolean;
}

/** @throws OperationFailed if there is no script, UnusableFile with the mistakes of all scripts, TextError, ConfigError with the line in the script */
export function readScripts(paths: readonly string[], options: ReadOptions): readonly ScriptFile[] {
  const files: ScriptFile[] = [];
  const mistakes: string[] = [];
  for (const path of paths.map(scriptFileOf).flatMap(scriptsAt)) {
    try {
      const file = scriptOfText(path, readText(path), options);
      checkMatrices(file.script.statements, path, file.nodes);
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

/** Reads no file. @throws UnusableFile with all mistakes, ConfigError with the line in the script */
export const scriptOfText = (path: string, text: string, options: ReadOptions): ScriptFile => {
  try {
    const nodes = nodesOf(path, text, options);
    const script = parseScript(text, { nodes, anyMessage: options.anyMessage ?? false });
    if (!hasCommands(script)) throw new UnusableFile(`${nameOfFile(path)}: the file contains no commands`);
    return {
      path,
      text,
      script,
      nodes,
      config: withFreePorts(withSettings(script.settings, path, options.config)),
    };
  } catch (error) {
    if (!(error instanceof ScriptError)) throw error;
    const written = text.split(/\r?\n/);
    const lines = error.errors.flatMap(mistake => [
      `${nameOfFile(path)}: ${mistake.message}`,
      ...rightFormsOf(written[mistake.line - 1] ?? '', mistake).map(form => `  ${form}`),
    ]);
    throw new UnusableFile(lines.join('\n'));
  }
};

/** Checks the matrices that the script uploads. Their paths are relative to the script. @throws ConfigError */
const checkMatrices = (statements: readonly Statement[], path: string, nodes: number): void => {
  const actions = commandsIn(statements).map(({ action }) => action);
  // A script that changes the number of nodes may use matrices of different sizes.
  const isFixed = actions.every(action => effectiveAction(action).kind !== 'add');
  const files = new Set(actions.flatMap(action => (action.kind === 'upload' ? [action.path] : [])));
  for (const file of files) loadMatrix(resolve(dirname(path), fromHome(file)), isFixed ? nodes : undefined);
};

/** The parser checks that these lines come before any command. */
const COUNT_LINE = /^\s*((?:nodes|config\s+num_of_nodes_in_each_aws:?)\s+(\d+))\s*(?:#.*)?$/gim;

/** @throws UnusableFile if two sources disagree */
function nodesOf(path: string, text: string, { nodes, counts = [] }: ReadOptions): number {
  const own = Array.from(text.matchAll(COUNT_LINE), ([, line, count]) => ({
    nodes: Number(count),
    source: `the line \`${line}\``,
  }));
  const given = own.length === 0 && nodes !== undefined ? [{ nodes, source: '--nodes' }] : own;
  const [first, ...others] = [...given, ...counts];
  if (first === undefined) return DEFAULT_NODES;
  const other = others.find(count => count.nodes !== first.nodes);
  if (other === undefined) return first.nodes;
  throw new UnusableFile(
    `${nameOfFile(path)}: the number of nodes is ${first.nodes} in ${first.source}, but ${other.nodes} in ${other.source}`,
  );
}

/** The cluster of a script uses free ports, so that several scripts can run at the same time. */
const withFreePorts = (config: ClusterConfig): ClusterConfig => ({
  ...onLoopback(config),
  portStart: 0,
});

/** Returns what a script needs beyond Raft and `lin-kv`, according to a comment such as `# needs: pre-vote`. Null if it has no such comment. */
export const needsOf = ({ text }: ScriptFile): string | null => /#\s*needs: (.*\S)/.exec(text)?.[1] ?? null;
