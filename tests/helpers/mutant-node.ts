/**
 * A node thread that breaks one rule: `startCluster({ testNodeEntry: mutantNode('read-without-quorum') })`.
 *
 * @module
 */
import { workerData } from 'node:worker_threads';
import type { NodeSpec } from '../../src/cluster/control/node-protocol.ts';
import type { NodeWorkerData } from '../../src/cluster/supervisor/node-worker.ts';
import { Patches } from '../../src/sim/mutants/mutant.ts';
import { mutantNamed } from '../../src/sim/mutants/mutants.ts';

/** Returns the entry of the thread. `name` is a mutant of the simulator, or `forget-at-restart`. */
export function mutantNode(name: string): URL {
  const node = new URL('../../workers/node.ts', import.meta.url);
  const program = `import { breakRule } from '${import.meta.url}'; breakRule('${name}'); await import('${node}');`;
  return new URL(`data:text/javascript,${encodeURIComponent(program)}`);
}

/** Breaks the rule. Called in the thread before its node starts. */
export function breakRule(name: string): void {
  if (name === 'forget-at-restart') {
    // A node in memory then starts with an empty disk each time.
    const { spec } = workerData as NodeWorkerData<NodeSpec>;
    Object.assign(spec, { disk: { kind: 'memory', files: new Map() } });
    return;
  }
  const mutant = mutantNamed(name);
  if (mutant === undefined) throw new Error(`no mutant ${name}`);
  new Patches().installMutant(mutant);
}
