/**
 * What a search has covered, as data and as sentences. The counts come from the record: each of its calls has exactly one state.
 *
 * @module
 */
import { plainCount } from '../../../src/base/text/count.ts';
import type { FaultKind } from './fault-kinds.ts';

/**
 * `survived` and `failed`: the fault struck. `missed`: the program did not come to the call, or the other call of an order never came
 * while the first was held. `left`: the search ended before this step.
 */
export type StepResult = 'survived' | 'failed' | 'missed' | 'left';

export interface SiteCoverage {
  /** Command and key pattern, such as `INCR rate:*`. */
  readonly site: string;
  /** `file:line`; null if it is not known. */
  readonly source: string | null;
  /** Result of each step at this site, by the kind of its fault. */
  readonly results: Readonly<Partial<Record<FaultKind, readonly StepResult[]>>>;
}

export interface StepCounts {
  readonly planned: number;
  /** Steps that ran, including the missed ones. */
  readonly tried: number;
  readonly missed: number;
}

/** The states of a recorded call. A call counts as struck if a fault has struck its site. `isGap`: the search is partial. */
const CALL_STATES = {
  struck: { text: 'at sites that got a fault', isGap: false },
  test: { text: 'made by tests and fixtures', isGap: false },
  noFault: { text: 'to which no chosen fault applies', isGap: false },
  notChosen: { text: 'outside the tests of --test', isGap: true },
  failingTest: { text: 'that only a failing command or test makes', isGap: true },
  missed: { text: 'that did not come again', isGap: true },
  notReached: { text: 'not reached in time', isGap: true },
} as const;

export type CallState = keyof typeof CALL_STATES;

export const STATES = Object.keys(CALL_STATES) as readonly CallState[];

export interface Coverage {
  readonly sites: readonly SiteCoverage[];
  readonly faults: StepCounts;
  readonly orders: StepCounts;
  /** Number of runs with a random combination of faults. */
  readonly combinations: number;
  /** Kinds of fault that were not asked for, or that the timeouts of the tests do not allow. */
  readonly notTried: readonly FaultKind[];
  /** Whether a hook has told the requests of each connection apart, so that their orders were searched too. */
  readonly knowsRequests: boolean;
  /** The calls with keys or channels in the run without faults, by their state. */
  readonly calls: Readonly<Record<CallState, number>>;
  /** The writes that follow an unguarded read of their key, and at which no race has led to a finding or has been checked by the program. */
  readonly untestedRaces: readonly Pick<SiteCoverage, 'site' | 'source'>[];
}

export const stepsLeft = ({ faults, orders }: Coverage): number =>
  faults.planned - faults.tried + orders.planned - orders.tried;

/** Example: `14 call sites, 61 of 61 faults tried, 9 of 9 orders. Not tried: crash, rollback.` */
export const coverageText = (coverage: Coverage): string => coverageSentences(coverage).join(' ');

export function coverageSentences(coverage: Coverage): readonly string[] {
  const { sites, faults, orders, combinations, notTried, knowsRequests } = coverage;
  const missed = ({ missed: count }: StepCounts, what: string): string =>
    count === 0 ? '' : ` (${count} ${what})`;
  const parts = [
    plainCount(sites.length, 'call site'),
    `${faults.tried} of ${faults.planned} faults tried${missed(faults, 'did not strike')}`,
    ...(notTried.includes('order')
      ? []
      : [`${orders.tried} of ${orders.planned} orders${missed(orders, 'did not occur')}`]),
    ...(combinations === 0 ? [] : [plainCount(combinations, 'random combination')]),
  ];
  return [
    `${parts.join(', ')}.`,
    ...(notTried.length === 0 ? [] : [`Not tried: ${notTried.join(', ')}.`]),
    ...(knowsRequests || notTried.includes('order') ? [] : ['Races on one connection were not searched.']),
  ];
}

/** Example: `41 calls: 30 at sites that got a fault, 11 made by tests and fixtures.` */
export function ledgerText({ calls }: Coverage): string {
  const parts = STATES.flatMap(state =>
    calls[state] === 0 ? [] : `${calls[state]} ${CALL_STATES[state].text}`,
  );
  return `${plainCount(
    STATES.reduce((sum, state) => sum + calls[state], 0),
    'call',
  )}: ${parts.join(', ')}.`;
}

/** Says what was not searched, for the verdict line. Returns null if the search was complete. */
export function partialText(coverage: Coverage): string | null {
  const { calls, untestedRaces, knowsRequests, notTried } = coverage;
  const unstruck = STATES.reduce((sum, state) => sum + (CALL_STATES[state].isGap ? calls[state] : 0), 0);
  const left = stepsLeft(coverage);
  const gaps = [
    ...(unstruck === 0 ? [] : [plainCount(unstruck, 'call')]),
    ...(left === 0 ? [] : [plainCount(left, 'fault')]),
    ...(untestedRaces.length === 0 ? [] : [plainCount(untestedRaces.length, 'race')]),
    ...(knowsRequests || notTried.includes('order') ? [] : ['races on one connection']),
  ];
  return gaps.length === 0 ? null : `partial, not searched: ${gaps.join(', ')}`;
}
