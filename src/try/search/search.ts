/**
 * Decides which faults the next run gets. The run without faults gives the call sites, and each site gets each fault that applies, the
 * most promising first. Sites that appear only after a fault join the list. `raftkv try` and `explore` share this search.
 *
 * @module
 */
import { Random } from '../../base/random.js';
import type { RecordedEvent } from '../../check/calls/recorded-call.js';
import { callsIn, type ProgramCall } from './calls.js';
import type { Coverage, SiteCoverage, StepCounts, StepResult } from './coverage.js';
import { DATA_FAULTS, FAULT_KINDS, type FaultKind } from './fault-kinds.js';
import { faultSteps, type SeenRun } from './fault-steps.js';
import { lockSteps } from './lock-steps.js';
import { laterOrderSteps, orderSteps } from './order-steps.js';
import { type Site, Sites } from './sites.js';
import { RANK, type SearchStep } from './step.js';

/** The faults of one run. */
export interface Attempt {
  readonly lines: readonly string[];
  /** Null for a random combination. */
  readonly step: SearchStep | null;
}

export interface AttemptResult {
  readonly events: readonly RecordedEvent[];
  /** Whether all faults of the attempt struck. */
  readonly wasInjected: boolean;
  readonly hasFailed: boolean;
}

/** Sites that appear only after a fault are added up to this number, because random keys can make new ones in every run. */
const MAX_LATER_SITES = 50;
/** Orders that only runs under a fault show are added up to this number. */
const MAX_LATER_ORDERS = 40;
const MAX_COMBINED = 4;
/** Faults that take over the whole run, so that they cannot be combined. */
const SOLITARY: readonly FaultKind[] = [...DATA_FAULTS, 'crash'];

export class Search {
  readonly #kinds: readonly FaultKind[];
  readonly #sites = new Sites();
  readonly #results = new Map<SearchStep, StepResult>();
  /** Steps whose first line did not strike. */
  readonly #retried = new Set<SearchStep>();
  /** Steps that `next` has returned, and whose result is not reported yet. */
  readonly #running = new Set<SearchStep>();
  readonly #runs = new Map<FaultKind, number>();
  readonly #planned = new Set<Site>();
  readonly #lines = new Set<string>();
  readonly #hasShortDelays: boolean;
  #laterSites = 0;
  #laterOrders = 0;
  #combinations = 0;

  /** @param baseline record of a run without faults */
  constructor(
    kinds: readonly FaultKind[],
    baseline: readonly RecordedEvent[],
    { hasShortDelays = false } = {},
  ) {
    this.#hasShortDelays = hasShortDelays;
    this.#kinds = kinds;
    const run = { events: baseline, calls: callsIn(baseline), before: [], hasShortDelays };
    const sites = this.#sites.of(run.calls);
    // A retry can also cause a race, but an order explains it better, so the orders come first.
    if (kinds.includes('order')) this.#add([...orderSteps(run, sites), ...lockSteps(run, sites)]);
    this.#planSites(run, sites);
  }

  /** Returns the most promising step that is left. Within a rank, the kinds of fault take turns. Null: no step is left. */
  next(): Attempt | null {
    const runsOf = ({ kind }: SearchStep): number => this.#runs.get(kind) ?? 0;
    const left = [...this.#results].flatMap(([step, result]) =>
      result === 'left' && !this.#running.has(step) ? [step] : [],
    );
    // A delay can also cause a race, but an order explains it, and repeats it on a busy machine.
    const hasOrders = left.some(({ kind }) => kind === 'order');
    let best: SearchStep | null = null;
    for (const step of left) {
      if (step.kind === 'delay' && hasOrders) continue;
      if (best === null || (step.rank - best.rank || runsOf(step) - runsOf(best)) < 0) best = step;
    }
    if (best === null) return null;
    this.#running.add(best);
    this.#runs.set(best.kind, runsOf(best) + 1);
    const line = this.#retried.has(best) ? (best.otherwise ?? best.line) : best.line;
    return { lines: [...best.before, line, ...(best.beside ?? [])], step: best };
  }

  /** Draws several of the faults that the program has survived. Null if there are not enough of them. */
  combination(seed: number): Attempt | null {
    const pool = [...this.#results].flatMap(([step, result]) =>
      result === 'survived' && !SOLITARY.includes(step.kind) ? [step] : [],
    );
    if (pool.length < 2) return null;
    const random = new Random(seed);
    const count = Math.min(pool.length, 2 + random.below(MAX_COMBINED - 1));
    const steps = Array.from({ length: count }, () => pool.splice(random.below(pool.length), 1)).flat();
    return { lines: [...new Set(steps.flatMap(({ before, line }) => [...before, line]))], step: null };
  }

  report({ step, lines }: Attempt, { events, wasInjected, hasFailed }: AttemptResult): void {
    if (step === null) {
      this.#combinations++;
      return;
    }
    this.#running.delete(step);
    if (!wasInjected && !hasFailed && step.otherwise !== null && !this.#retried.has(step)) {
      this.#retried.add(step);
      return;
    }
    this.#results.set(step, hasFailed ? 'failed' : wasInjected ? 'survived' : 'missed');
    const leadsOn = wasInjected && !hasFailed && step.before.length === 0 && !SOLITARY.includes(step.kind);
    if (!leadsOn || this.#laterSites >= MAX_LATER_SITES) return;
    const run = { events, calls: callsIn(events), before: lines, hasShortDelays: this.#hasShortDelays };
    const sites = this.#sites.of(run.calls);
    if (this.#kinds.includes('order') && step.beside === undefined) {
      const orders = laterOrderSteps(run, sites, site => !this.#planned.has(site));
      this.#laterOrders += this.#add(orders.slice(0, MAX_LATER_ORDERS - this.#laterOrders));
    }
    this.#laterSites += this.#planSites(run, sites);
  }

  get coverage(): Coverage {
    const all = [...this.#results];
    const countsOf = (isOrder: boolean): StepCounts => {
      const results = all.flatMap(([{ kind }, result]) => ((kind === 'order') === isOrder ? [result] : []));
      return {
        planned: results.length,
        tried: results.filter(result => result !== 'left').length,
        missed: results.filter(result => result === 'missed').length,
      };
    };
    const rows = new Map(this.#sites.all.map(site => [site, {} as Partial<Record<FaultKind, StepResult[]>>]));
    for (const [{ site, kind }, result] of all) {
      const row = rows.get(site) ?? {};
      row[kind] = [...(row[kind] ?? []), result];
    }
    return {
      sites: [...rows].map(
        ([{ label, source }, results]): SiteCoverage => ({ site: label, source, results }),
      ),
      faults: countsOf(false),
      orders: countsOf(true),
      combinations: this.#combinations,
      notTried: FAULT_KINDS.filter(kind => !this.#kinds.includes(kind)),
    };
  }

  /** Plans the faults of the sites that are new. Returns their number. */
  #planSites(run: SeenRun, sites: ReadonlyMap<ProgramCall, Site>): number {
    const groups = new Map<Site, ProgramCall[]>();
    for (const [call, site] of sites) {
      if (this.#planned.has(site)) continue;
      const own = groups.get(site) ?? [];
      groups.set(site, own);
      own.push(call);
    }
    for (const [site, own] of groups) {
      const steps = faultSteps(site, own, run, this.#planned.size);
      this.#planned.add(site);
      this.#add(
        run.before.length === 0
          ? steps
          : steps.map(step => ({ ...step, rank: Math.max(step.rank, RANK.usual) })),
      );
    }
    return groups.size;
  }

  /** Returns the number of steps that are new. */
  #add(steps: readonly SearchStep[]): number {
    const { size } = this.#results;
    for (const step of steps) {
      const id = step.id ?? [...step.before, step.line].join('\n');
      if (!this.#kinds.includes(step.kind) || this.#lines.has(id)) continue;
      this.#lines.add(id);
      this.#results.set(step, 'left');
    }
    return this.#results.size - size;
  }
}
