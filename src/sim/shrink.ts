/**
 * Reduces a failing plan to a small plan that still fails in the same way.
 *
 * The reduction changes the plan, not the seed (like QuickCheck and delta debugging). It removes faults, first in halves and then one by one, then
 * clients, load, spare nodes, network problems, and time. A smaller plan is kept if its run ends with the same kind of violation. The same plan
 * always shrinks to the same result, unless the time limit is reached.
 *
 * @module
 */
import { minimize } from '../base/minimize.ts';
import type { ViolationKind } from './checks/violation.ts';
import type { Fault, Plan } from './plan/plan.ts';
import type { SimulationResult } from './simulation.ts';

export interface ShrinkOptions {
  readonly run: (plan: Plan) => Promise<SimulationResult>;
  /** Maximum number of runs. */
  readonly maxRuns: number;
  /** Return true to stop. The smallest plan found so far is then the result. */
  readonly isLate?: () => boolean;
  readonly onStep?: (plan: Plan, runs: number) => void;
}

export interface ShrinkResult {
  readonly plan: Plan;
  /** The result of running the reduced plan. */
  readonly result: SimulationResult;
  readonly runs: number;
  /** True if nothing more could be removed; false if a limit stopped the reduction. */
  readonly isMinimal: boolean;
}

/** Time that is kept after the violation, so that the violation itself is not cut off. */
const MARGIN_MS = 50;
const MIN_SAFETY_MS = 100;

/** Returns null if the plan causes no violation. */
export async function shrinkPlan(plan: Plan, options: ShrinkOptions): Promise<ShrinkResult | null> {
  const result = await options.run(plan);
  if (result.violation === null) return null;
  return new Shrinker(plan, result, result.violation.kind, options).shrink();
}

class Shrinker {
  readonly #options: ShrinkOptions;
  readonly #kind: ViolationKind;
  #plan: Plan;
  #result: SimulationResult;
  #runs = 1;

  constructor(plan: Plan, result: SimulationResult, kind: ViolationKind, options: ShrinkOptions) {
    this.#plan = plan;
    this.#result = result;
    this.#kind = kind;
    this.#options = options;
  }

  async shrink(): Promise<ShrinkResult> {
    let isChanged = true;
    while (isChanged && !this.#isOver) {
      const before = this.#plan;
      await this.#cutTime();
      await this.#removeFaults();
      await this.#removeNetworkFaults();
      await this.#lessWorkload();
      await this.#fewerNodes();
      await this.#shorterFaults();
      isChanged = this.#plan !== before;
    }
    return {
      plan: this.#plan,
      result: this.#result,
      runs: this.#runs,
      isMinimal: !this.#isOver,
    };
  }

  get #isOver(): boolean {
    return this.#runs >= this.#options.maxRuns || this.#options.isLate?.() === true;
  }

  async #try(changes: Partial<Plan>): Promise<boolean> {
    const candidate = { ...this.#plan, ...changes };
    if (this.#isOver || JSON.stringify(candidate) === JSON.stringify(this.#plan)) return false;
    this.#runs += 1;
    const result = await this.#options.run(candidate);
    if (result.violation?.kind !== this.#kind) return false;
    this.#plan = candidate;
    this.#result = result;
    this.#options.onStep?.(candidate, this.#runs);
    return true;
  }

  /** Ends the safety phase directly after the violation, or earlier if the violation still happens. */
  async #cutTime(): Promise<void> {
    const atMs = this.#result.violation?.atMs ?? this.#plan.safetyMs;
    if (atMs + MARGIN_MS < this.#plan.safetyMs) await this.#tryUntil(Math.ceil(atMs) + MARGIN_MS);
    for (;;) {
      const half = Math.round(this.#plan.safetyMs / 2);
      if (half < MIN_SAFETY_MS || !(await this.#tryUntil(half))) break;
    }
    for (const part of [0.7, 0.85, 0.95]) await this.#tryUntil(Math.round(this.#plan.safetyMs * part));
  }

  async #tryUntil(safetyMs: number): Promise<boolean> {
    if (safetyMs >= this.#plan.safetyMs) return false;
    return this.#try({ safetyMs, faults: this.#plan.faults.filter(fault => fault.atMs < safetyMs) });
  }

  async #removeFaults(): Promise<void> {
    const search = minimize(this.#plan.faults);
    let step = search.next();
    while (!step.done && !this.#isOver) step = search.next(await this.#try({ faults: step.value }));
  }

  async #removeNetworkFaults(): Promise<void> {
    const quiet = { ...this.#plan.network, drop: 0, duplicate: 0, reorder: 0, reorderMs: 0 };
    if (await this.#try({ network: quiet })) return;
    for (const rate of ['drop', 'duplicate', 'reorder'] as const) {
      await this.#try({ network: { ...this.#plan.network, [rate]: 0 } });
    }
    await this.#try({ healOnlyQuorum: false });
  }

  async #lessWorkload(): Promise<void> {
    const change = (changes: Partial<Plan['workload']>): Promise<boolean> =>
      this.#try({ workload: { ...this.#plan.workload, ...changes } });
    await change({ clients: 1 });
    while (this.#plan.workload.clients > 1) {
      if (!(await change({ clients: Math.floor(this.#plan.workload.clients / 2) }))) break;
    }
    while (this.#plan.workload.operationsPerSecond > 1) {
      if (!(await change({ operationsPerSecond: this.#plan.workload.operationsPerSecond / 2 }))) break;
    }
    await change({ registers: 1 });
    await change({ everyType: false });
    const { observers: _, ...unobserved } = this.#plan.workload;
    await this.#try({ workload: unobserved });
    for (const unwanted of this.#plan.workload.names ?? [])
      await change({ names: this.#plan.workload.names?.filter(name => name !== unwanted) ?? [] });
  }

  async #fewerNodes(): Promise<void> {
    const { nodes, spares } = this.#plan;
    if (spares > 0) await this.#tryNodes(nodes, 0);
    for (let fewer = 3; fewer < nodes; fewer += 1) if (await this.#tryNodes(fewer, this.#plan.spares)) return;
  }

  /** Also removes the faults of nodes that no longer exist. */
  async #tryNodes(nodes: number, spares: number): Promise<boolean> {
    const exists = (node: number): boolean => node < nodes + spares;
    const faults = this.#plan.faults.flatMap(fault => onlyNodes(fault, exists) ?? []);
    return this.#try({ nodes, spares, faults });
  }

  async #shorterFaults(): Promise<void> {
    for (const [at, fault] of this.#plan.faults.entries()) {
      if (fault.forMs <= MIN_SAFETY_MS) continue;
      const shorter = { ...fault, forMs: Math.round(fault.forMs / 2) };
      await this.#try({ faults: this.#plan.faults.map((other, i) => (i === at ? shorter : other)) });
    }
  }
}

/** Returns the fault without the missing nodes, or null if nothing is left of it. */
function onlyNodes(fault: Fault, exists: (node: number) => boolean): Fault | null {
  switch (fault.kind) {
    case 'crash':
    case 'pause': {
      const nodes = fault.nodes.filter(exists);
      return nodes.length === 0 ? null : { ...fault, nodes };
    }
    case 'one-way':
    case 'clog': {
      const from = fault.from.filter(exists);
      const to = fault.to.filter(exists);
      return from.length === 0 || to.length === 0 ? null : { ...fault, from, to };
    }
    case 'partition':
      return { ...fault, groups: fault.groups.map(group => group.filter(exists)) };
    case 'drop':
      return fault;
    default:
      return exists(fault.node) ? fault : null;
  }
}
