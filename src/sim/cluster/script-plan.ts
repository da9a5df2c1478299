/**
 * The plan of the simulated cluster on which `raftkv run --simulated` runs a script.
 *
 * @module
 */
import { withoutTry } from '../../cluster/chaos/language/command-table.js';
import { commandsIn } from '../../cluster/chaos/script/script.js';
import type { ScriptFile } from '../../cluster/chaos/script/script-files.js';
import { driverSettings, nodeTiming } from '../../cluster/node-worker/driver-settings.js';
import type { Plan } from '../plan/plan.js';
import { faultlessPlan } from '../scenarios/scenario.js';
import { LINK_MS, ROUTER_MS } from './series-model.js';

/** The nodes have the ticks of real ones. Each message takes a random time, so that another seed gives another order of events. */
export function scriptPlan({ script, nodes, config }: ScriptFile, seed: number): Plan {
  const timing = nodeTiming(config);
  return faultlessPlan({
    seed,
    nodes,
    spares: commandsIn(script.statements).filter(({ action }) => withoutTry(action).kind === 'add').length,
    tickMs: timing.tickMs,
    electionTicks: timing.electionTicks,
    driverSettings: driverSettings({ node: 0, incarnation: 0, config, disk: { kind: 'memory' } }, timing, 1),
    minTimerMs: 1,
    syncMs: 0,
    predictableDisks: true,
    blockingSyncs: true,
    network: { minMs: LINK_MS, meanMs: LINK_MS, routerMs: ROUTER_MS },
    workload: { clients: 0 },
  });
}
