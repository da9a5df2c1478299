/**
 * Records the facts that the reports of the nodes tell, for the list of events.
 *
 * @module
 */
import { History, joinFacts } from '../../../../src/cluster/common/history/history.ts';
import type { Fact } from '../../../../src/cluster/common/reasons/fact.ts';
import type { RaftReport } from '../../../../src/store/node/trace/reporter.ts';

export interface TimedFact {
  readonly atMs: number;
  readonly fact: Fact;
  /** Number of voters at that time. */
  readonly voters: number;
}

const TOGETHER_MS = 30;

export class FactLog {
  readonly #history = new History();
  readonly #facts: TimedFact[] = [];

  get count(): number {
    return this.#facts.length;
  }

  add(atMs: number, node: number, report: RaftReport): void {
    for (const fact of this.#history.take(node, report))
      this.#facts.push({ atMs, fact, voters: this.#history.members?.voters.length ?? 0 });
  }

  /** Returns the facts after the first `count`. Nodes that have done the same share one fact. */
  since(count: number): readonly TimedFact[] {
    const joined: TimedFact[] = [];
    for (const next of this.#facts.slice(count)) {
      const last = joined.at(-1);
      const fact =
        last !== undefined && next.atMs - last.atMs < TOGETHER_MS ? joinFacts(last.fact, next.fact) : null;
      if (fact !== null) joined.pop();
      joined.push({ ...next, fact: fact ?? next.fact });
    }
    return joined;
  }
}
