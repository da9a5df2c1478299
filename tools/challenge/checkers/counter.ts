/**
 * Judges counters (g-counter and pn-counter). After all faults are removed, each node must report the sum of all acknowledged adds, plus any
 * of those with an unknown outcome. All nodes must report the same sum.
 *
 * @module
 */
import { isOk, type NodeCall } from './call.ts';
import {
  type Before,
  type Figure,
  faultOf,
  result,
  silentNodes,
  type WorkloadCheck,
} from './check-result.ts';

const deltaOf = ({ value }: NodeCall): number => value as number;
const sum = (calls: readonly NodeCall[]): number => calls.reduce((total, call) => total + deltaOf(call), 0);

/** @param before null if the counter started at 0 */
export function checkCounter(calls: readonly NodeCall[], before: Before | null = null): WorkloadCheck {
  const starts = new Set(before?.reads.filter(isOk).map(({ output }) => output as number) ?? []);
  if (starts.size > 1) {
    const found = [...starts].sort((a, b) => a - b).join(', ');
    const text = `the nodes returned different sums before the load (${found}), so the correct sum after it is unknown`;
    return result([silentNodes(calls)], [], text);
  }
  const [start = 0] = starts;
  const adds = calls.filter(({ f }) => f === 'add');
  const reads = calls.filter(call => call.f === 'read' && isOk(call));
  const last = [...new Map(reads.filter(({ isFinal }) => isFinal).map(read => [read.node, read])).values()];
  const acknowledged = start + sum(adds.filter(isOk));
  const possible = possibleSums(
    acknowledged,
    adds.filter(({ outcome }) => outcome === 'unknown').map(deltaOf),
  );
  const wrong = last.filter(({ output }) => !possible.has(output as number));
  const differing = wrong.length > 0 ? [] : last.filter(({ output }) => output !== last[0]?.output);
  return result(
    [
      faultOf('wrong-sum', wrong, read => ({
        text: `${read.node} returned ${String(read.output)} at the end; expected ${rangesOf(possible)}`,
        calls: last,
      })),
      faultOf('not-converged', differing, () => ({
        text: 'the nodes returned different sums after all faults had ended',
        calls: last,
      })),
      silentNodes(calls),
    ],
    staleReads(adds, reads, start),
  );
}

/** Returns all possible sums. Each add with an unknown outcome may have been executed or not. */
function possibleSums(acknowledged: number, unknown: readonly number[]): ReadonlySet<number> {
  const sums = new Set([acknowledged]);
  for (const delta of unknown) for (const known of [...sums]) sums.add(known + delta);
  return sums;
}

function rangesOf(values: ReadonlySet<number>): string {
  const ranges: [number, number][] = [];
  for (const value of [...values].sort((a, b) => a - b)) {
    const range = ranges[ranges.length - 1];
    if (range !== undefined && range[1] === value - 1) range[1] = value;
    else ranges.push([value, value]);
  }
  return ranges.map(([from, to]) => (from === to ? String(from) : `${from} to ${to}`)).join(', ');
}

/** Counts reads that no combination of concurrent adds can explain. They are allowed, but a better program has fewer. */
function staleReads(adds: readonly NodeCall[], reads: readonly NodeCall[], start: number): readonly Figure[] {
  const possible = adds.filter(({ outcome }) => outcome !== 'failed');
  const begun = new SumsUntil(possible, ({ callNs }) => callNs);
  const done = new SumsUntil(possible.filter(isOk), ({ returnNs }) => returnNs);
  const stale = reads.filter(read => {
    // Finished adds always count. For the lowest and highest possible sum, unfinished adds count only if they lower or raise it.
    const had = done.before(read.callNs);
    const might = begun.before(read.returnNs);
    const reported = (read.output as number) - start;
    return reported < might.shrinking + had.growing || reported > might.growing + had.shrinking;
  });
  return [{ name: 'stale reads', value: stale.length, unit: `of ${reads.length}`, isCount: true }];
}

interface Sums {
  readonly growing: number;
  readonly shrinking: number;
}

/** Sums of all adds before a given time. */
class SumsUntil {
  readonly #times: readonly number[];
  readonly #sums: Sums[] = [{ growing: 0, shrinking: 0 }];

  constructor(adds: readonly NodeCall[], timeOf: (add: NodeCall) => number) {
    const sorted = [...adds].sort((a, b) => timeOf(a) - timeOf(b));
    this.#times = sorted.map(timeOf);
    let last: Sums = { growing: 0, shrinking: 0 };
    for (const delta of sorted.map(deltaOf)) {
      last = { growing: last.growing + Math.max(0, delta), shrinking: last.shrinking + Math.min(0, delta) };
      this.#sums.push(last);
    }
  }

  before(ns: number): Sums {
    let low = 0;
    let high = this.#times.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#times[middle] ?? 0) < ns) low = middle + 1;
      else high = middle;
    }
    return this.#sums[low] ?? { growing: 0, shrinking: 0 };
  }
}
