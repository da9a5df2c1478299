/**
 * Records when this process did not run. The nodes then probably did not run either, so a missing reply or a late message says nothing about them.
 *
 * @module
 */
import { isOk, type NodeCall } from '../checkers/call.ts';
import { isAnswered, type RuleViolation } from '../checkers/check-result.ts';

export interface Stall {
  readonly fromNs: number;
  readonly toNs: number;
}

const INTERVAL_MS = 50;
/** Shorter waits do not add up to a timeout. */
const SHORTEST_STALL_NS = 100e6;
const MIN_FOR_A_CALL_NS = 500e6;
const MIN_FOR_CONVERGENCE_NS = 2e9;

export class StallLog {
  readonly stalls: Stall[] = [];
  readonly #nowNs: () => number;
  readonly #timer: NodeJS.Timeout;
  #lastNs: number;

  constructor(nowNs: () => number) {
    this.#nowNs = nowNs;
    this.#lastNs = nowNs();
    this.#timer = setInterval(() => this.#look(), INTERVAL_MS).unref();
  }

  /** Runs a long computation, which does not count as a stall. */
  excluding<T>(work: () => T): T {
    this.#look();
    const result = work();
    this.#lastNs = this.#nowNs();
    return result;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #look(): void {
    const [fromNs, toNs] = [this.#lastNs + INTERVAL_MS * 1e6, this.#nowNs()];
    if (toNs - fromNs >= SHORTEST_STALL_NS) this.stalls.push({ fromNs, toNs });
    this.#lastNs = toNs;
  }
}

/** Returns whether stalls took at least half of the period, and at least `minNs`. */
function isStalled(stalls: readonly Stall[], fromNs: number, toNs: number, minNs: number): boolean {
  const overlapOf = (stall: Stall): number =>
    Math.max(0, Math.min(toNs, stall.toNs) - Math.max(fromNs, stall.fromNs));
  const stalledNs = stalls.reduce((sum, stall) => sum + overlapOf(stall), 0);
  return stalledNs >= Math.max(minNs, (toNs - fromNs) / 2);
}

/** Returns whether stalls explain the fault. No stall explains a wrong reply. */
export function isDueToStalls(
  { name }: RuleViolation,
  calls: readonly NodeCall[],
  stalls: readonly Stall[],
): boolean {
  const wereStalled = (missing: readonly NodeCall[]): boolean =>
    missing.length > 0 &&
    missing.every(({ callNs, returnNs }) => isStalled(stalls, callNs, returnNs, MIN_FOR_A_CALL_NS));
  switch (name) {
    case 'not-available':
    case 'unanswered':
      return wereStalled(calls.filter(call => !isOk(call)));
    case 'never-acknowledged':
      return wereStalled(calls.filter(call => !isAnswered(call)));
    case 'silent':
    case 'unavailable':
      return (
        wereStalled(calls.filter(call => call.isFinal && !isAnswered(call))) || isEndStalled(calls, stalls)
      );
    case 'lost':
    case 'not-converged':
    case 'unseen':
    case 'wrong-sum':
      return isEndStalled(calls, stalls);
    default:
      return false;
  }
}

/** Returns whether the nodes lost most of their time to converge. */
function isEndStalled(calls: readonly NodeCall[], stalls: readonly Stall[]): boolean {
  const fromNs = calls.reduce((last, { isFinal, callNs }) => (isFinal ? last : Math.max(last, callNs)), 0);
  const toNs = calls.reduce((last, { returnNs }) => Math.max(last, returnNs), 0);
  return isStalled(stalls, fromNs, toNs, MIN_FOR_CONVERGENCE_NS);
}

export function stallText(excused: readonly RuleViolation[], stalls: readonly Stall[]): string {
  const seconds = stalls.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0) / 1e9;
  const names = excused.map(({ name }) => name).join(', ');
  return `this machine was too busy: the test did not run for ${seconds.toFixed(1)} s, which can explain ${names}`;
}
