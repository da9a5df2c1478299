/**
 * Decides which faults the next run gets. The run without faults gives the call sites, and each site gets each fault that applies, the
 * most promising first. Sites that appear only after a fault join the list. `raftkv try` and `explore` share this search.
 *
 * @module
 */

import { Random } from '../../../src/base/random.ts';
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { callsIn, hasSeveralActors, isPubSub, type ProgramCall } from './calls.ts';
import type { Coverage, StepResult } from './coverage.ts';
import { DATA_FAULTS, FAULT_KINDS, type FaultKind } from './fault-kinds.ts';
import { groupBy } from './grouping.ts';
import { Ledger } from './ledger.ts';
import { ownCallTest } from './own-calls.ts';
import { planCallers } from './plan-callers.ts';
import {
  planConnections,
  planCuts,
  planDeadMaster,
  planIdleBreak,
  planSubscriberBreak,
} from './plan-connections.ts';
import { planExpiries } from './plan-expiries.ts';
import { planAroundRetry, planLateLocks } from './plan-extra-orders.ts';
import { planFaults, type SeenRun } from './plan-faults.ts';
import { planLaterOrders, planOrders } from './plan-orders.ts';
import { planScriptReload } from './plan-script-reload.ts';
import { planTakeover } from './plan-takeovers.ts';
import { type PlannedFault, RANK } from './planned-fault.ts';
import { planSecondRequests } from './rewrites.ts';
import { type Site, Sites } from './sites.ts';

/** The faults of one run. */
export interface Attempt {
  readonly lines: readonly string[];
  /** Null for a random combination. */
  readonly step: PlannedFault | null;
  /** The test of a suite that gets the faults. Absent: the whole program. */
  readonly unit?: string | undefined;
}

export interface AttemptResult {
  readonly events: readonly RecordedEvent[];
  /** Whether all faults of the attempt struck. */
  readonly wasInjected: boolean;
  readonly hasFailed: boolean;
  /** Set if the program has also passed with the same faults, so that the order of its calls may decide. */
  readonly isUnsteady?: boolean;
}

/** What the searches of the tests of one suite share. */
export interface SuiteScope {
  /** Absent: the whole command, for the sites that no test has covered. */
  readonly unit?: string;
  readonly sites: Sites;
  /** Default: that of the run on which the search is planned. */
  readonly ledger?: Ledger;
  /** The first command of a client's handshake. A client may have connected before the test. */
  readonly handshake?: string | undefined;
  /** Whether the site gets faults in this search. Default: each does. */
  readonly isSearched?: (site: Site) => boolean;
  /** Whether this test gets the steps with this aim. */
  readonly claim: (aim: string) => boolean;
}

export interface SearchOptions {
  /** Whether a late reply waits only until the rest of the run has had its time, instead of half a second. */
  readonly hasShortDelays?: boolean;
  /** End of the run without faults, in milliseconds since the epoch. */
  readonly endedAtMs?: number;
  readonly suite?: SuiteScope;
  /** Whether a call gets faults. Default: the calls of test files get none. */
  readonly isOwn?: (call: ProgramCall) => boolean;
  /** Returns the calls at which a key has a TTL. Default: no key has one. */
  readonly expiringKeysIn?: (events: readonly RecordedEvent[]) => ReadonlyMap<RecordedEvent, string>;
  /** Whether others use the server too, so that only the program's own locks may expire. */
  readonly isShared?: boolean;
  /** Whether handshakes are left alone, because the clients outlive the runs. */
  readonly keepsHandshakes?: boolean;
  /** Number of nodes, if the executor revives a dead node after each run. */
  readonly nodes?: number;
}

/** A kind of fault loses a rank whenever it has had this many runs, so that it cannot use up the time of the other kinds. */
const RUNS_PER_RANK = 8;
/** Sites that appear only after a fault are added up to this number, because random keys can make new ones in every run. */
const MAX_LATER_SITES = 50;
/** Orders that only runs under a fault show are added up to this number. */
const MAX_LATER_ORDERS = 40;
/** In a concurrent program, a site that a kind of fault has always missed gets this many further tries. */
const MAX_FURTHER_TRIES = 3;
/** Number of runs with an order that are kept, because they may lead to such a site. */
const MAX_LEADS = 12;
const MAX_COMBINED = 4;
/** A smaller cluster does not survive a dead node. */
const NODES_FOR_FAILOVER = 3;
/** Faults that take over the whole run, so that they cannot be combined. */
const SOLITARY: readonly FaultKind[] = [...DATA_FAULTS, 'crash'];

const isSolitary = ({ kind, isAlone }: PlannedFault): boolean => isAlone === true || SOLITARY.includes(kind);

const isResubscription = (call: ProgramCall): boolean =>
  isPubSub(call) && !call.isWrite && call.event.origin !== undefined && call.event.source === undefined;

const bySite = (sites: ReadonlyMap<ProgramCall, Site>, isMeant = (_: ProgramCall, __: Site) => true) =>
  [
    ...groupBy(
      [...sites].filter(each => isMeant(...each)),
      ([, site]) => site,
    ),
  ].map(([site, own]) => [site, own.map(([call]) => call)] as const);

export class Search {
  readonly #kinds: readonly FaultKind[];
  readonly #options: SearchOptions;
  readonly #sites: Sites;
  readonly #ledger: Ledger;
  readonly #isOwn: (call: ProgramCall) => boolean;
  /** The calls of the run without faults. */
  readonly #calls: readonly ProgramCall[];
  readonly #results = new Map<PlannedFault, StepResult>();
  /** Steps whose first line did not strike. */
  readonly #retried = new Set<PlannedFault>();
  /** Steps that `next` has returned, and whose result is not reported yet. */
  readonly #running = new Set<PlannedFault>();
  readonly #runs = new Map<FaultKind, number>();
  readonly #firstBreaks = new Set<PlannedFault>();
  readonly #planned = new Set<Site>();
  /** The steps that were planned, and those of them that no other test has. */
  readonly #lines = new Set<string>();
  readonly #ownLines = new Set<string>();
  /** Runs that have survived an order, with the calls of each site. */
  readonly #leads: { readonly run: SeenRun; readonly calls: ReadonlyMap<Site, readonly ProgramCall[]> }[] =
    [];
  /** The doubts of the steps that have missed their aim so far. */
  readonly #doubts = new Map<string, string>();
  #furtherTries = 0;
  #laterSites = 0;
  #laterOrders = 0;
  #combinations = 0;

  /** @param baseline record of a run without faults */
  constructor(kinds: readonly FaultKind[], baseline: readonly RecordedEvent[], options: SearchOptions = {}) {
    this.#options = options;
    this.#kinds = kinds.filter(kind => kind !== 'expire' || options.isShared !== true);
    const run = this.#seen(baseline, []);
    this.#calls = run.calls;
    this.#sites = options.suite?.sites ?? new Sites();
    this.#isOwn = options.isOwn ?? ownCallTest(run.calls);
    const sites = this.#sitesIn(run);
    this.#ledger = options.suite?.ledger ?? new Ledger(run.calls, sites);
    // A retry can also cause a race, but an order explains it better, so the orders come first.
    if (kinds.includes('order')) this.#add([...planOrders(run, sites), ...planLateLocks(run, sites)]);
    if (options.suite?.unit !== undefined) this.#add(planSecondRequests(run, sites));
    this.#planExpiries(run, sites);
    this.#planSites(run, sites);
    if (options.suite?.unit !== undefined)
      this.#add([...planCallers(run, sites), ...planIdleBreak(run, sites)]);
    else this.#add(planSubscriberBreak(run, sites));
    if ((options.nodes ?? 1) >= NODES_FOR_FAILOVER) this.#add(planDeadMaster(run, sites));
    const life = planConnections(run, sites, options.suite?.handshake);
    this.#add(life.filter(({ kind }) => kind !== 'connect' || options.keepsHandshakes !== true));
    this.#add(planCuts(run, sites));
    this.#putFirstBreaksFirst();
  }

  /** A client without an `error` listener ends its process at any break. So one break of its own connection and one of all others suffice. */
  #putFirstBreaksFirst(): void {
    const steps = [...this.#results.keys()].sort((a, b) => a.rank - b.rank);
    const own = steps.find(({ kind }) => kind === 'reply');
    const others = steps.find(({ breaksOthers }) => breaksOthers === true);
    for (const step of [own, others]) {
      const isFirstInSuite =
        step !== undefined && this.#options.suite?.claim(`first break ${step.kind}`) !== false;
      if (isFirstInSuite) this.#firstBreaks.add(step);
    }
  }

  /** Whether the step runs before all others. */
  isDecisive(step: PlannedFault): boolean {
    return step.isDecisive === true || this.#firstBreaks.has(step);
  }

  /**
   * Returns a decisive step, or else the one with the lowest rank. A kind of fault loses one rank for every `RUNS_PER_RANK` runs that it
   * has had. Within a rank, the kinds take turns. Null: no step is left.
   *
   * @param isDue the other steps wait
   */
  next(isDue?: (step: PlannedFault) => boolean): Attempt | null {
    const runsOf = ({ kind }: PlannedFault): number => this.#runs.get(kind) ?? 0;
    const rankOf = (step: PlannedFault): number =>
      this.isDecisive(step) ? RANK.decisive : step.rank + Math.floor(runsOf(step) / RUNS_PER_RANK);
    let best: PlannedFault | null = null;
    for (const [step, result] of this.#results) {
      if (result !== 'left' || this.#running.has(step) || isDue?.(step) === false) continue;
      if (best === null || (rankOf(step) - rankOf(best) || runsOf(step) - runsOf(best)) < 0) best = step;
    }
    if (best === null) return isDue === undefined && this.#planMissed() ? this.next() : null;
    this.#running.add(best);
    this.#runs.set(best.kind, runsOf(best) + 1);
    const line = this.#retried.has(best) ? (best.otherwise ?? best.line) : best.line;
    return { lines: [...(best.before ?? []), line], step: best, unit: this.#options.suite?.unit };
  }

  /** Draws several of the faults that the program has survived. Null if there are not enough of them. */
  combination(seed: number): Attempt | null {
    const pool = [...this.#results].flatMap(([step, result]) =>
      result === 'survived' && !isSolitary(step) ? [step] : [],
    );
    if (pool.length < 2) return null;
    const random = new Random(seed);
    const count = Math.min(pool.length, 2 + random.below(MAX_COMBINED - 1));
    const steps = Array.from({ length: count }, () => pool.splice(random.below(pool.length), 1)).flat();
    return { lines: [...new Set(steps.flatMap(({ before = [], line }) => [...before, line]))], step: null };
  }

  report({ step, lines }: Attempt, { events, wasInjected, hasFailed, isUnsteady }: AttemptResult): void {
    if (step === null) {
      this.#combinations++;
      return;
    }
    this.#running.delete(step);
    if (!wasInjected && !hasFailed && step.otherwise !== undefined && !this.#retried.has(step)) {
      this.#retried.add(step);
      return;
    }
    if (this.#hasMissedAim(step, events, wasInjected)) return;
    this.#results.set(step, hasFailed ? 'failed' : wasInjected ? 'survived' : 'missed');
    const isTest = this.#options.suite?.unit !== undefined;
    if (isTest && hasFailed && lines.length === 1)
      this.#add(planScriptReload(step, this.#seen(events, lines)));
    const leadsOn = wasInjected && !hasFailed && !isSolitary(step) && this.#laterSites < MAX_LATER_SITES;
    if (lines.length > 1 || !(leadsOn || isUnsteady === true)) return;
    const run = this.#seen(events, lines);
    // A client repeats its subscriptions by itself. In a test, a second fault at such a call has no line, and only costs more time.
    const sites = new Map([...this.#sitesIn(run)].filter(([call]) => !(isTest && isResubscription(call))));
    const aroundRetry = step.kind === 'reply' ? planAroundRetry(run, sites) : [];
    if (!leadsOn) return void this.#add(aroundRetry);
    if (step.kind === 'order' && this.#leads.length < MAX_LEADS)
      this.#leads.push({ run, calls: new Map(bySite(sites)) });
    if (this.#kinds.includes('order')) {
      const orders = [...aroundRetry, ...planLaterOrders(run, sites, site => !this.#planned.has(site))];
      this.#laterOrders += this.#add(orders.slice(0, MAX_LATER_ORDERS - this.#laterOrders));
    }
    this.#laterSites += this.#planSites(run, sites);
  }

  /** Replaces such a step with its next try. */
  #hasMissedAim(step: PlannedFault, events: readonly RecordedEvent[], wasInjected: boolean): boolean {
    if (step.missIn === undefined) return false;
    const calls = callsIn(events);
    // A record without the call that the fault has held is incomplete, and shows no miss.
    const miss = wasInjected && calls.every(({ event }) => event.held == null) ? null : step.missIn(calls);
    this.#doubts.delete(step.aim);
    if (miss === null) return false;
    if (miss.doubt !== undefined) this.#doubts.set(step.aim, miss.doubt);
    this.#results.delete(step);
    this.#results.set(miss.next ?? step, miss.next === undefined ? 'missed' : 'left');
    return true;
  }

  doubts(): readonly string[] {
    return [...this.#doubts.values()];
  }

  get coverage(): Coverage {
    return Search.coverageOf([this]);
  }

  /** Returns the coverage of searches that share their sites. */
  static coverageOf(searches: readonly [Search, ...Search[]]): Coverage {
    const [first] = searches;
    return first.#ledger.coverage(
      first.#sites.all,
      searches.flatMap(search => [...search.#results]),
      {
        combinations: searches.reduce((sum, search) => sum + search.#combinations, 0),
        notTried: FAULT_KINDS.filter(kind => !searches.some(search => search.#kinds.includes(kind))),
      },
    );
  }

  /** The steps of this search alone. */
  get steps(): ReadonlyMap<PlannedFault, StepResult> {
    return this.#results;
  }

  /** Drops the steps that are left, because no further run is possible. */
  abandon(): void {
    for (const [step, result] of this.#results) if (result === 'left') this.#results.delete(step);
  }

  #seen(events: readonly RecordedEvent[], before: readonly string[]): SeenRun {
    const { hasShortDelays = false, endedAtMs } = this.#options;
    return { events, calls: callsIn(events), before, hasShortDelays, endedAtMs };
  }

  /** Returns the site of each call that gets faults. */
  #sitesIn({ calls }: SeenRun): ReadonlyMap<ProgramCall, Site> {
    const [sites, isSearched] = [this.#sites.of(calls.filter(this.#isOwn)), this.#options.suite?.isSearched];
    return isSearched === undefined ? sites : new Map([...sites].filter(([, site]) => isSearched(site)));
  }

  #planExpiries(run: SeenRun, sites: ReadonlyMap<ProgramCall, Site>): void {
    if (!this.#kinds.includes('expire') && !this.#kinds.includes('order')) return;
    const expiring = this.#options.expiringKeysIn?.(run.events);
    const steps = bySite(sites, ({ event }) => expiring?.has(event) === true).flatMap(([site, own]) => [
      ...planTakeover(site, own, run),
      ...planExpiries(site, own, run),
    ]);
    this.#add(steps.map(step => ({ ...step, isAlone: true })));
  }

  /** Plans the faults of the sites that are new. Returns their number. */
  #planSites(run: SeenRun, sites: ReadonlyMap<ProgramCall, Site>): number {
    const groups = bySite(sites, (_, site) => !this.#planned.has(site));
    for (const [site, own] of groups) {
      const steps = planFaults(this.#kinds, site, own, run, this.#planned.size);
      this.#planned.add(site);
      const least = run.before.length === 0 ? RANK.next : RANK.usual;
      this.#add(steps.map(step => ({ ...step, rank: Math.max(step.rank, least) })));
    }
    return groups.length;
  }

  /**
   * Timing decides whether a concurrent program comes to a site, and with it the findings there. So a kind of fault that has never struck
   * a site gets another try, if possible behind an order that has led there. Returns whether there is such a fault.
   */
  #planMissed(): boolean {
    if (this.#furtherTries === MAX_FURTHER_TRIES || this.#running.size > 0 || !hasSeveralActors(this.#calls))
      return false;
    const idOf = ({ site, kind }: PlannedFault): string => `${kind} ${site.id}`;
    const results = [...this.#results].filter(([{ kind, isAlone }]) => kind !== 'order' && isAlone !== true);
    const struck = new Set(results.flatMap(([step, result]) => (result === 'missed' ? [] : idOf(step))));
    const missed = new Map(results.toReversed().map(([step]) => [idOf(step), step]));
    for (const id of struck) missed.delete(id);
    for (const step of missed.values()) {
      const { kind, site } = step;
      const led = this.#leads.flatMap(({ run, calls }) =>
        planFaults([kind], site, calls.get(site) ?? [], run, [...this.#planned].indexOf(site)).slice(0, 1),
      );
      this.#results.delete(step);
      this.#results.set({ ...(led[this.#furtherTries % led.length] ?? step), otherwise: undefined }, 'left');
    }
    this.#furtherTries += Number(missed.size > 0);
    return missed.size > 0;
  }

  #claims({ aim, tests = 1 }: PlannedFault): boolean {
    const { suite } = this.#options;
    return Array.from({ length: tests }, (_, at) => `${aim} #${at}`).some(each => suite?.claim(each) ?? true);
  }

  /** Returns the number of steps that are new. */
  #add(steps: readonly PlannedFault[]): number {
    const { size } = this.#results;
    for (const step of steps) {
      const id = step.id ?? [...(step.before ?? []), step.line].join('\n');
      if (!this.#kinds.includes(step.kind)) continue;
      // A step that runs anyway also serves the aim of this one, so that no other test has to.
      if (this.#ownLines.has(id) && step.isShareable === true) this.#claims(step);
      if (this.#ownLines.has(id) || (this.#lines.has(id) && step.isShareable !== true)) continue;
      this.#lines.add(id);
      if (!this.#claims(step)) continue;
      this.#ownLines.add(id);
      this.#results.set(step, 'left');
    }
    return this.#results.size - size;
  }
}
