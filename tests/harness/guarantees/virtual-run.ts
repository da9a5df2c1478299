/** Runs the default workloads against a real cluster in virtual time. */
import { connect } from '../../../src/base/client/connection.ts';
import { LOCAL_CONFIG } from '../../../src/cluster/library/local-config.ts';
import type { RandomFaultKind } from '../../../src/contract/faults/fault-kinds.ts';
import {
  MemoryLoad,
  type MemoryLoadSettings,
  type MemoryOperation,
} from '../../../src/harness/load/memory-load.ts';
import { Nemesis } from '../../../src/harness/nemesis.ts';
import { pause } from '../../../src/harness/pause.ts';
import { DEFAULT_WORKLOADS } from '../../../src/harness/workloads/workload-names.ts';
import { withSimulatedCluster } from '../../../src/sim/cluster/simulated-cluster.ts';
import { TRAVEL_MS } from '../../../src/sim/machine/memory-network.ts';
import { faultlessPlan } from '../../../src/sim/scenarios/scenario.ts';
import { openProxy, type Tamper } from './breaking-proxy.ts';

export interface VirtualRun {
  readonly seed?: number;
  readonly durationMs?: number;
  /** Chaos commands before the load. */
  readonly setUp?: readonly string[];
  readonly faults?: readonly RandomFaultKind[];
  readonly faultIntervalMs?: number;
  readonly load?: Partial<MemoryLoadSettings>;
  readonly tamper?: Tamper;
}

/** Shorter than a fault, so that nodes give calls up. */
const RPC_TIMEOUT_MS = 400;

export function virtualHistory(run: VirtualRun): Promise<readonly MemoryOperation[]> {
  const { seed = 1, durationMs = 1_000, setUp = [], faults = [], faultIntervalMs = 1_000, tamper } = run;
  const plan = faultlessPlan({
    seed,
    nodes: 3,
    config: { ...LOCAL_CONFIG, rpcTimeoutMs: RPC_TIMEOUT_MS },
    workload: { clients: 0 },
  });
  return withSimulatedCluster({ plan }, async ({ underTest: { controls, nodes } }) => {
    const entries =
      tamper === undefined ? nodes : await Promise.all(nodes.map(({ port }) => openProxy(port, tamper)));
    for (const line of setUp) {
      const { ok, text } = await controls.execute(line);
      if (!ok) throw new Error(text);
    }
    const nowMs = (): number => performance.now();
    const load = new MemoryLoad({
      seed,
      nodes: nodes.length,
      connect: (node, timeoutMs) =>
        connect({ host: '127.0.0.1', port: entries[node]?.port ?? 0, timeoutMs }).catch(() => null),
      sleep: pause,
      nowNs: () => Math.round(nowMs() * 1e6),
      store: { arrivalMs: 2 * TRAVEL_MS, mayStrain: faults.length > 0, isOwn: true },
    });
    const nemesis = new Nemesis({
      controls,
      nodes: nodes.length,
      seed,
      kinds: faults,
      overlaps: true,
      intervalMs: faultIntervalMs,
      convergeMs: 30_000,
      nowMs,
    });
    load.start({ workloads: DEFAULT_WORKLOADS, clients: 6, rate: 100, readShare: 0.5, ...run.load });
    await (faults.length === 0 ? pause(durationMs) : nemesis.run(durationMs, new AbortController().signal));
    await load.stop(10_000);
    const unread = await load.readAll();
    if (unread !== null) throw new Error(`key ${unread} cannot be read`);
    return load.history;
  });
}
