/**
 * Answers `expect linearizable` and `expect no acknowledged write lost` for the key commands of a script.
 *
 * @module
 */
import { printBytes } from '../../base/stored-text.ts';
import { plainCount } from '../../base/text/count.ts';
import type { HistoryQuestion, ScriptCalls } from '../../contract/calls/script-call.ts';
import { checkLinearizable } from '../check.ts';
import { type Operation, READS } from '../history/history.ts';
import { checkedFinding, countedFrom, type HistoryVerdict, unreadFinding } from '../load/history-verdict.ts';
import { modelledCall, WHOLE_READS } from './call-model.ts';
import { type KeyHistory, keyHistoriesOf } from './key-histories.ts';

const isAcknowledgedWrite = ({ op, ok, output }: Operation): boolean =>
  !READS.has(op) && ok === true && output !== false;

/** Whether a reply depends on a write that was acknowledged before its call. Only such a reply can be stale. */
function hasEvidence({ operations }: KeyHistory): boolean {
  const writtenNs = operations.find(isAcknowledgedWrite)?.returnNs ?? Infinity;
  return operations.some(({ output, callNs }) => output !== undefined && callNs > writtenNs);
}

export async function checkCalls(calls: ScriptCalls, question: HistoryQuestion): Promise<HistoryVerdict> {
  const { histories, uncheckedCalls } = keyHistoriesOf(calls);
  const verdict =
    question === 'linearizable' ? checkOrder(histories, calls) : await checkWrites(histories, calls);
  if (uncheckedCalls === 0 || verdict.isRefuted === true) return verdict;
  const seen = `${verdict.seen}; the checker has no model for ${plainCount(uncheckedCalls, 'call')}`;
  return { ...verdict, seen, gaps: { uncheckedCalls } };
}

const check = (operations: readonly Operation[], { zeroNs = 0 }: ScriptCalls): HistoryVerdict =>
  countedFrom(zeroNs, checkedFinding(checkLinearizable(operations, { zeroNs })));

function checkOrder(histories: readonly KeyHistory[], calls: ScriptCalls): HistoryVerdict {
  const verdict = check(
    histories.flatMap(({ operations }) => operations),
    calls,
  );
  if (!verdict.holds || histories.some(hasEvidence)) return verdict;
  return {
    holds: false,
    seen: 'no call has read a key after an acknowledged write, so the history proves nothing: add `get KEY`, because `expect value` enters no history',
  };
}

/** The writes alone must explain a final read of each key. A stale read on the way has lost nothing. */
async function checkWrites(histories: readonly KeyHistory[], calls: ScriptCalls): Promise<HistoryVerdict> {
  const written = histories.filter(
    ({ isComplete, operations }) => isComplete && operations.some(isAcknowledgedWrite),
  );
  if (written.length === 0)
    return { holds: false, seen: 'no write that the checker can follow was acknowledged' };
  const history = written.flatMap(({ operations }) => operations.filter(({ op }) => !READS.has(op)));
  const writes = history.filter(isAcknowledgedWrite).length;
  for (const { key, type } of written) {
    const final = modelledCall(await calls.read(WHOLE_READS[type](key)))?.operation;
    if (final?.ok !== true) return unreadFinding(printBytes(key));
    history.push(final);
  }
  const verdict = check(history, calls);
  return verdict.holds ? { holds: true, seen: `all ${writes} acknowledged writes are present` } : verdict;
}
