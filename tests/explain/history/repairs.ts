/**
 * Judges the stages of a repair, and the logs that the terminal draws at them, against the own state of the Raft cores.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import type { RepairFact } from '../../../src/cluster/common/reasons/fact.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { termAt } from '../../../src/explain/view/log-terms.ts';
import type { Truth } from './truth.ts';

export function judgeRepair(
  truth: Truth,
  fact: RepairFact,
  shown: ClusterStatus,
  [fromMs, toMs]: readonly [number, number],
  where: string,
): void {
  /** The logs that a node has had: where each ends, and the term of each entry. */
  const logsOf = (node: number) =>
    truth.logsBetween(node, fromMs, toMs).map(({ commit, open }) => ({
      last: commit + open.length,
      termOf: (index: number) => (index <= commit ? truth.committed.get(index) : open[index - commit - 1]),
    }));
  const had = (node: number, index: number, term: number | null): boolean =>
    logsOf(node).some(log => (log.termOf(index) ?? null) === term);
  for (const node of fact.nodes) {
    const drawn = shown.nodes[node];
    const drawnEnd = drawn?.raft?.lastIndex;
    if (fact.kind === 'offered' && fact.previous.index > 0)
      assert.ok(had(fact.leader, fact.previous.index, fact.previous.term), where);
    if (fact.kind === 'append-rejected') assert.ok(had(node, fact.previous.index, fact.ownTerm), where);
    if (fact.kind === 'conflict') {
      const { index, term } = fact.own;
      assert.ok(had(node, index, term) && had(fact.leader, index, fact.leadersTerm), where);
    }
    if (fact.kind === 'deleted') {
      const { first, last } = fact;
      const logs = logsOf(node);
      const isIt = logs.some(
        (log, at) =>
          log.last === last.index &&
          log.termOf(last.index) === last.term &&
          log.termOf(first.index) === first.term &&
          (fact.isBySnapshot === true || logs[at + 1]?.termOf(first.index) !== first.term),
      );
      assert.ok(isIt, where);
      assert.is(drawnEnd, last.index, where);
    }
    if (fact.kind !== 'caught-up' || drawn === undefined) continue;
    assert.is(drawnEnd, fact.index, where);
    const isDrawn = ({ last, termOf }: ReturnType<typeof logsOf>[number]): boolean =>
      last === fact.index &&
      Array.from({ length: fact.entries }, (_, back) => last - back).every(index =>
        [null, termOf(index)].includes(termAt(drawn, index)),
      );
    assert.ok(logsOf(node).some(isDrawn), `${where}: n${node} is drawn as ${JSON.stringify(drawn.raft)}`);
  }
}
