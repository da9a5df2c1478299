/**
 * Reads and runs the example scripts.
 *
 * @module
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { runOnCluster } from '../../src/cluster/chaos/script/run-on-cluster.ts';
import { readScripts, type ScriptFile } from '../../src/cluster/chaos/script/script-files.ts';
import type { Cluster } from '../../src/cluster/library/cluster.ts';
import type { ClusterOptions } from '../../src/cluster/library/cluster-options.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';

const FOLDER = shippedFile('examples');

export const EXAMPLES: readonly ScriptFile[] = readScripts(
  readdirSync(FOLDER)
    .filter(name => name.endsWith('.chaos'))
    .map(name => join(FOLDER, name)),
  { config: LOCAL_CONFIG },
);

/** The clients of a workload run in threads of their own, so they need real time. */
export const hasWorkload = ({ text }: ScriptFile): boolean => /^\s*workload /m.test(text);

export function optionsOf({ nodes, config, script }: ScriptFile): ClusterOptions {
  return script.seed === null ? { nodes, config } : { nodes, config, seed: script.seed };
}

/** Runs the script, and checks that all its expectations hold. */
export async function assertHolds(cluster: Cluster, file: ScriptFile): Promise<void> {
  const { failure, expectations } = await runOnCluster(cluster, file, {});
  assert.is(failure, null, `line ${failure?.line}, ${failure?.command}: ${failure?.result.text}`);
  assert.ok(expectations >= 2, 'expects too little');
}
