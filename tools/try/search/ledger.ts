/**
 * Accounts for each call of the run without faults, and counts the coverage of a search from it.
 *
 * @module
 */
import { isPubSub, type ProgramCall } from './calls.ts';
import { type CallState, type Coverage, STATES, type StepCounts, type StepResult } from './coverage.ts';
import type { FaultKind } from './fault-kinds.ts';
import type { PlannedFault } from './planned-fault.ts';
import { rewritesIn, updatesIn } from './rewrites.ts';
import type { Site } from './sites.ts';

/** The state of the calls of a site: that of the first result which one of its steps has. */
const SITE_STATES = [
  ['failed', 'struck'],
  ['survived', 'struck'],
  ['left', 'notReached'],
  ['missed', 'missed'],
] as const;

export class Ledger {
  /** Sites that no run can reach, with the reason. */
  readonly excluded = new Map<Site, CallState>();
  readonly #counts = new Map<Site | CallState, number>();
  readonly #rewrites: ReadonlySet<Site>;
  readonly #updates: ReadonlySet<Site>;
  readonly #knowsRequests: boolean;

  /** @param sites those of the program's own calls. The others are made by tests */
  constructor(calls: readonly ProgramCall[], sites: ReadonlyMap<ProgramCall, Site>) {
    for (const call of calls) {
      const entry = sites.get(call) ?? 'test';
      this.#counts.set(entry, (this.#counts.get(entry) ?? 0) + 1);
    }
    const own = calls.filter(call => sites.has(call));
    this.#rewrites = new Set(rewritesIn(own).flatMap(call => sites.get(call) ?? []));
    this.#updates = new Set(updatesIn(own).flatMap(call => sites.get(call) ?? []));
    this.#knowsRequests = own.length > 0 && unhookedIn(own).length === 0;
  }

  coverage(
    sites: readonly Site[],
    steps: readonly (readonly [PlannedFault, StepResult])[],
    rest: Pick<Coverage, 'combinations' | 'notTried'>,
  ): Coverage {
    const countsOf = (isOrder: boolean): StepCounts => {
      const results = steps.flatMap(([{ kind }, result]) => ((kind === 'order') === isOrder ? [result] : []));
      return {
        planned: results.length,
        tried: results.filter(result => result !== 'left').length,
        missed: results.filter(result => result === 'missed').length,
      };
    };
    const rows = new Map(sites.map(site => [site, {} as Partial<Record<FaultKind, StepResult[]>>]));
    for (const [{ site, kind }, result] of steps) {
      const row = rows.get(site) ?? {};
      row[kind] = [...(row[kind] ?? []), result];
    }
    // A site whose keys turn out to be random is replaced by one with the same line.
    const resultsAt = (site: Site): Partial<Record<FaultKind, StepResult[]>> =>
      rows.get(site) ?? [...rows].find(([{ source }]) => source === site.source)?.[1] ?? {};
    const stateOf = (site: Site): CallState => {
      const results = Object.values(resultsAt(site)).flat();
      const state = SITE_STATES.find(([result]) => results.includes(result))?.[1] ?? 'noFault';
      return state === 'struck' ? state : (this.excluded.get(site) ?? state);
    };
    const calls = Object.fromEntries(STATES.map(state => [state, 0])) as Record<CallState, number>;
    for (const [entry, count] of this.#counts)
      calls[typeof entry === 'string' ? entry : stateOf(entry)] += count;
    // A race that the program survives proves nothing, because its checks may not look at the harm. Only a lost update always shows.
    const isDecided = ({ site, isAlone }: PlannedFault, result: StepResult): boolean =>
      result === 'failed' || (result === 'survived' && !isAlone && this.#updates.has(site));
    const raced = new Set(
      steps.flatMap(([step, result]) => (step.kind === 'order' && isDecided(step, result) ? step.site : [])),
    );
    return {
      sites: [...rows].map(([{ label, source }, results]) => ({ site: label, source, results })),
      faults: countsOf(false),
      orders: countsOf(true),
      ...rest,
      knowsRequests: this.#knowsRequests,
      calls,
      untestedRaces: [...this.#rewrites].flatMap(site =>
        raced.has(site) || rest.notTried.includes('order') ? [] : { site: site.label, source: site.source },
      ),
    };
  }
}

/** Returns the calls of the connections on which no hook has seen any call. */
export function unhookedIn(calls: readonly ProgramCall[]): readonly ProgramCall[] {
  const hooked = new Set(calls.flatMap(({ event }) => (event.origin === undefined ? [] : event.connection)));
  // node-redis subscribes past the hook.
  return calls.filter(call => !hooked.has(call.event.connection) && (call.isWrite || !isPubSub(call)));
}
