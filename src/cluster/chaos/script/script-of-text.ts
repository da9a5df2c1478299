/**
 * Parses the text of a script, and derives its nodes and its config.
 *
 * @module
 */
import { type ClusterConfig, onLoopback } from '../../../base/config/cluster-config.ts';
import type { MatrixRows } from '../../../base/config/matrix-file.ts';
import { withSettings } from '../../../base/config/with-settings.ts';
import { UnusableFile } from '../../../base/console/cli-error.ts';
import { rightFormsOf } from './right-forms.ts';
import { hasCommands, parseScript, type Script, ScriptError } from './script.ts';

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

export interface ReadOptions {
  readonly config: ClusterConfig;
  /** Number of nodes for scripts that do not set it. Default 5. */
  readonly nodes?: number | undefined;
  /** Numbers with which every script must agree. */
  readonly counts?: readonly NodeCount[];
  /** Whether the nodes define their own message names. */
  readonly anyMessage?: boolean;
}

/** @param name stands for the path in messages @throws UnusableFile with all mistakes, ConfigError with the line in the script */
export const scriptOfText = (path: string, text: string, options: ReadOptions, name = path): ScriptFile => {
  try {
    const nodes = nodesOf(name, text, options);
    const script = parseScript(text, { nodes, anyMessage: options.anyMessage ?? false });
    if (!hasCommands(script)) throw new UnusableFile(`${name}: the file contains no commands`);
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
      `${name}: ${mistake.message}`,
      ...rightFormsOf(written[mistake.line - 1] ?? '', mistake).map(form => `  ${form}`),
    ]);
    throw new UnusableFile(lines.join('\n'));
  }
};

/** The parser checks that these lines come before any command. */
const COUNT_LINE = /^\s*((?:nodes|config\s+num_of_nodes_in_each_aws:?)\s+(\d+))\s*(?:#.*)?$/gim;

/** @throws UnusableFile if two sources disagree */
function nodesOf(name: string, text: string, { nodes, counts = [] }: ReadOptions): number {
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
    `${name}: the number of nodes is ${first.nodes} in ${first.source}, but ${other.nodes} in ${other.source}`,
  );
}

/** The cluster of a script uses free ports, so that several scripts can run at the same time. */
const withFreePorts = (config: ClusterConfig): ClusterConfig => ({
  ...onLoopback(config),
  portStart: 0,
});
