/**
 * Reads the scripts of `raftkv run`, together with the options that describe their cluster.
 *
 * @module
 */

import { nodeCountOf } from '../../base/config/cluster-config.ts';
import { loadMatrix } from '../../base/config/load-config.ts';
import { withSettings } from '../../base/config/with-settings.ts';
import { InvalidOperation } from '../../base/console/cli-error.ts';
import { found } from '../../base/text/found.ts';
import type { ScriptSetting } from '../../cluster/chaos/script/script.ts';
import { type NodeCount, readScripts, type ScriptFile } from '../../cluster/chaos/script/script-files.ts';
import { LOCAL_CONFIG } from '../../cluster/library/local-config.ts';
import { configOf } from '../../flags/arguments.ts';

export interface InputFlags {
  readonly node?: string;
  readonly nodes?: number;
  readonly config?: string;
  readonly matrix?: string;
  /** Each is `KEY=VALUE`. */
  readonly set?: readonly string[];
}

/** @throws an error that names the file or the option with a mistake */
export function readInputs(paths: readonly string[], flags: InputFlags): readonly ScriptFile[] {
  const loaded = flags.config === undefined ? null : configOf(flags.config);
  const matrix = flags.matrix === undefined ? undefined : loadMatrix(flags.matrix);
  const settings = (flags.set ?? []).map(settingOf);
  const counts: NodeCount[] = [];
  if (loaded?.setsNodes === true && flags.nodes === undefined)
    counts.push({
      nodes: nodeCountOf(loaded.config),
      source: `--config ${flags.config} (--nodes overrides that file)`,
    });
  if (matrix !== undefined) counts.push({ nodes: matrix.length, source: `--matrix ${flags.matrix}` });
  const isForeign = flags.node !== undefined;
  const files = readScripts(paths, {
    config: loaded?.config ?? LOCAL_CONFIG,
    nodes: flags.nodes,
    counts,
    anyMessage: isForeign,
  });
  return files.map(file => ({ ...file, matrix, config: withSettings(settings, '--set', file.config) }));
}

function settingOf(text: string, place: number): ScriptSetting {
  const [, key, value = ''] = /^\s*([^=\s]+)\s*=\s*(.*)$/.exec(text) ?? [];
  if (key === undefined)
    throw new InvalidOperation(`--set: expected KEY=VALUE, such as pre_vote=no, found ${found(text)}`);
  if (/^(?:nodes|num_of_nodes_in_each_aws)$/i.test(key))
    throw new InvalidOperation(`--set ${key}: use --nodes`);
  return { line: place + 1, key, value };
}
