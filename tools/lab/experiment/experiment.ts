/**
 * An experiment contains everything that determines a run. The same experiment always produces the same events.
 *
 * @module
 */
import type { PaperOptions } from '../../../src/sim/paper-raft.ts';
import { drawPlan, type PlanOptions } from '../../../src/sim/plan/draw-plan.ts';
import type { Plan } from '../../../src/sim/plan/plan.ts';
import { faultlessPlan } from '../../../src/sim/scenarios/scenario.ts';
import { DEFAULT_DRIVER_LIMITS } from '../../../src/store/node/driver-options.ts';

/** An action of the user, as a line of the command language. */
export interface Act {
  /** Time in milliseconds since the run began. */
  readonly atMs: number;
  readonly line: string;
}

/** The store's own Raft without background load, in which only `acts` start elections. Shared links of earlier versions use it. */
export interface Directed {
  /** Whether each AppendEntries carries only one entry. */
  readonly sendsSingleEntries: boolean;
}

/** The cluster of a story. It runs the Raft of the paper without background load, and every message takes 20 ms. */
export interface Setting extends PaperOptions {
  readonly nodes: number;
  /** Number of nodes that can be added. */
  readonly spares?: number;
  /** Whether election timers run out by themselves. Otherwise chance decides nothing. */
  readonly hasTimers?: true;
  /** Whether each AppendEntries carries only one entry. */
  readonly sendsSingleEntries?: true;
  readonly syncMs?: number;
}

export interface Experiment {
  /** The lines `seed` and `nodes` of a script replace these two. */
  readonly seed: number;
  readonly nodes: number;
  /** Name of the simulator's mutant whose rule the nodes break. Null: the nodes follow all rules. */
  readonly rule: string | null;
  /** Plan of the simulator with faults and load. `story` names a chapter or an exercise. Null: only `acts` happen, and the run has no end. */
  readonly plan:
    | Plan
    | { readonly drawn: PlanOptions }
    | { readonly directed: Directed }
    | { readonly story: string }
    | null;
  /** Text of a chaos script that runs from the beginning. Null: clients read and write instead. */
  readonly script: string | null;
  /** Name of a scene of the terminal's tour that plays from the beginning. Null: no scene. */
  readonly scene: string | null;
  /** Sorted by time. */
  readonly acts: readonly Act[];
}

export const MAX_NODES = 10;
export const DEFAULT_EXPERIMENT: Experiment = {
  seed: 7,
  nodes: 5,
  rule: null,
  plan: null,
  script: null,
  scene: null,
  acts: [],
};

/**
 * Messages are slow enough to be followed by eye. The election timeout is longer in proportion, so an election needs a realistic number of messages.
 */
const LIVE_NETWORK = { minMs: 12, meanMs: 6 };
const SCENE_NETWORK = { minMs: 2, meanMs: 1 };
const TICK_MS = 50;
const ELECTION_TICKS = 8;
/** Number of nodes that can be added. */
const SPARES = 2;

/** Returns whether the experiment has no background load, and no faults of the simulator. */
export const isDirected = ({ plan }: Experiment): boolean =>
  plan !== null && ('directed' in plan || 'story' in plan);

/** Not for a script, whose plan is that of `raftkv run --simulated`. @param setting that of the experiment's story, if it has one */
export function planOf(experiment: Experiment, setting: Setting | null): Plan {
  const { seed, nodes, plan, scene } = experiment;
  if (plan !== null && 'story' in plan) return storyPlan(setting ?? { nodes }, experiment);
  if (plan !== null && 'directed' in plan) return directedPlan(plan.directed, experiment);
  if (plan !== null) return 'drawn' in plan ? drawPlan(seed, plan.drawn) : plan;
  if (scene !== null) return scenePlan(experiment);
  return faultlessPlan({
    seed,
    nodes,
    spares: SPARES,
    tickMs: TICK_MS,
    electionTicks: ELECTION_TICKS,
    safetyMs: Number.POSITIVE_INFINITY,
    syncMs: 2,
    snapshotEntries: 1_000,
    tailEntries: 60,
    network: LIVE_NETWORK,
    workload: { clients: 0 },
  });
}

function directedPlan({ sendsSingleEntries }: Directed, { seed, nodes }: Experiment): Plan {
  return faultlessPlan({
    seed,
    nodes,
    tickMs: 100,
    // One minute, which is much longer than any scene.
    electionTicks: 600,
    safetyMs: Number.POSITIVE_INFINITY,
    syncMs: 0,
    predictableDisks: true,
    // The Raft of the paper has no phase of loading, and no audits.
    driverSettings: { startPhase: 'serving', limits: { auditTicks: Number.POSITIVE_INFINITY } },
    ...(sendsSingleEntries ? { messageBytes: 1 } : {}),
    network: { minMs: 20, meanMs: 0 },
    workload: { clients: 0, operationsPerSecond: 1, registers: 0 },
  });
}

function storyPlan(
  { nodes, spares = 0, hasTimers, sendsSingleEntries, syncMs = 0 }: Setting,
  experiment: Experiment,
): Plan {
  // Heartbeats leave every 100 ms. Timeouts take 300 to 600 ms, or else longer than any link can play. A call then ends after 3 s, which no figure lasts.
  const timers = hasTimers
    ? { tickMs: 5, heartbeatTicks: 20, electionTicks: 60 }
    : { electionTicks: 100_000, requestTicks: 30 };
  const plan = directedPlan({ sendsSingleEntries: sendsSingleEntries === true }, experiment);
  return { ...plan, nodes, spares, syncMs, ...timers };
}

/** A scene has no clients other than its own commands. */
function scenePlan({ seed, nodes }: Experiment): Plan {
  return faultlessPlan({
    seed,
    nodes,
    spares: SPARES,
    tickMs: TICK_MS,
    electionTicks: ELECTION_TICKS,
    safetyMs: Number.POSITIVE_INFINITY,
    syncMs: 1,
    snapshotEntries: 100_000,
    tailEntries: 20,
    driverSettings: { limits: { largeBatchBytes: DEFAULT_DRIVER_LIMITS.largeBatchBytes } },
    network: SCENE_NETWORK,
    workload: { clients: 0, operationsPerSecond: 1, registers: 0, timeoutMs: 1_500 },
  });
}
