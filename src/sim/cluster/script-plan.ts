import type { ScriptFile } from '../../cluster/chaos/script/script-files.ts';
import type { Plan } from '../plan/plan.ts';
import { faultlessPlan } from '../scenarios/scenario.ts';
import { LINK_MS, ROUTER_MS } from './series-model.ts';

/** The nodes have the ticks of real ones. Each message takes a random time, so that another seed gives another order of events. */
export function scriptPlan({ nodes, config }: Pick<ScriptFile, 'nodes' | 'config'>, seed: number): Plan {
  return faultlessPlan({
    seed,
    nodes,
    config,
    minTimerMs: 1,
    syncMs: 0,
    predictableDisks: true,
    blockingSyncs: true,
    network: { minMs: LINK_MS, meanMs: LINK_MS, routerMs: ROUTER_MS },
    workload: { clients: 0 },
  });
}
