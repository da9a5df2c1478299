/**
 * Runs one cell of a series in virtual time.
 *
 * @module
 */
import { withoutStackTrace } from '../../base/text/bug-text.ts';
import { exactTiming, tickLimits } from '../../cluster/node-worker/driver-settings.ts';
import { type RunResult, type RunTask, runCell } from '../../harness/series/cell-run.ts';
import type { Plan } from '../plan/plan.ts';
import { faultlessPlan } from '../scenarios/scenario.ts';
import { LINK_MS, ROUTER_MS } from './series-model.ts';
import { withSimulatedCluster } from './simulated-cluster.ts';

function planOf({ settings, seed }: RunTask): Plan {
  const { nodes, config, preVote, checkQuorum, concedes, diskWriteMs } = settings;
  const { requestTicks, ...timing } = exactTiming(config);
  return faultlessPlan({
    seed,
    nodes,
    config: { ...config, switches: { preVote, checkQuorum, concedes } },
    driverSettings: { ...timing, limits: tickLimits(requestTicks, timing.tickMs) },
    minTimerMs: 1,
    syncMs: diskWriteMs,
    predictableDisks: true,
    blockingSyncs: true,
    network: { minMs: LINK_MS, meanMs: 0, routerMs: ROUTER_MS },
    workload: { clients: 0 },
  });
}

export function runSimulatedCell(task: RunTask): Promise<RunResult> {
  return withSimulatedCluster({ plan: planOf(task) }, async ({ underTest, machine }) => {
    const result = await runCell(underTest, task, new AbortController().signal);
    const { violation } = machine;
    if (violation === null) return result;
    return {
      ...result,
      verdict: 'FAIL',
      reasons: [...result.reasons, `${violation.kind}: ${withoutStackTrace(violation.message, [])}`],
    };
  });
}
