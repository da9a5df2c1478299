/**
 * Runs one cell of a series in virtual time.
 *
 * @module
 */
import { driverSettings, exactTiming } from '../../cluster/node-worker/driver-settings.js';
import { type RunResult, type RunTask, runCell } from '../../harness/series/cell-run.js';
import type { Plan } from '../plan/plan.js';
import { faultlessPlan } from '../scenarios/scenario.js';
import { LINK_MS, ROUTER_MS } from './series-model.js';
import { withSimulatedCluster } from './simulated-cluster.js';

function planOf({ settings, seed }: RunTask): Plan {
  const { nodes, config, preVote, checkQuorum, concedes, diskWriteMs } = settings;
  const timing = exactTiming(config);
  return faultlessPlan({
    seed,
    nodes,
    tickMs: timing.tickMs,
    electionTicks: timing.electionTicks,
    driverSettings: {
      ...driverSettings({ node: 0, incarnation: 0, config, disk: { kind: 'memory' } }, timing, 1),
      preVote,
      checkQuorum,
      concedes,
    },
    minTimerMs: 1,
    syncMs: diskWriteMs,
    predictableDisks: true,
    blockingSyncs: true,
    network: { minMs: LINK_MS, meanMs: 0, routerMs: ROUTER_MS },
    workload: { clients: 0 },
  });
}

export function runSimulatedCell(task: RunTask): Promise<RunResult> {
  return withSimulatedCluster(
    { plan: planOf(task), config: task.settings.config },
    async ({ underTest, simulation }) => {
      const result = await runCell(underTest, task, new AbortController().signal);
      const { violation } = simulation;
      if (violation === null) return result;
      return {
        ...result,
        verdict: 'FAIL',
        reasons: [...result.reasons, `${violation.kind}: ${violation.message}`],
      };
    },
  );
}
