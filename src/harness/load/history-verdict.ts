/**
 * Turns the checks of a history into the results of `expect linearizable` and `expect no acknowledged write lost`.
 *
 * @module
 */

import { plainCount } from '../../base/text/count.ts';
import type { HistoryGaps } from '../../contract/calls/script-call.ts';
import type { CheckResult, Violation } from '../check.ts';
import { lostText } from '../guarantees/verdict-text.ts';
import { doubtAbout, NO_WRITE } from './thin-evidence.ts';

export interface HistoryVerdict {
  readonly holds: boolean;
  /** Set if there is a proof that the expectation does not hold. */
  readonly isRefuted?: boolean;
  readonly seen: string;
  readonly gaps?: HistoryGaps;
  /** The calls that contradict each other, for a report. */
  readonly proof?: Violation;
}

/** Maximum number of lines of a proof, or of lost writes, in a message. */
const MAX_SHOWN = 12;

/** A workload spreads its calls over several keys, so fewer calls rarely read what another has written. */
const FEW_CALLS = 20;

/** The calls of a workload, without its final reads. */
export interface Evidence {
  readonly calls: number;
  readonly acknowledged: number;
  readonly writes: number;
  readonly acknowledgedWrites: number;
}

/** A check that has found nothing wrong holds only on enough evidence. */
function onEvidence(seen: string, { acknowledged, calls, acknowledgedWrites }: Evidence): HistoryVerdict {
  const doubt = doubtAbout(acknowledged, calls) ?? (acknowledgedWrites === 0 ? NO_WRITE : null);
  if (doubt !== null) return { holds: false, seen: doubt };
  return { holds: true, seen, ...(acknowledged < FEW_CALLS && { gaps: { onlyCalls: acknowledged } }) };
}

export function linearizableFinding(result: CheckResult, evidence: Evidence): HistoryVerdict {
  const finding = checkedFinding(result);
  if (!finding.holds) return finding;
  const verdict = onEvidence(finding.seen, evidence);
  const lacksReads = verdict.holds && evidence.acknowledged === evidence.acknowledgedWrites;
  return lacksReads ? { gaps: { lacksReads }, ...verdict } : verdict;
}

/** Returns what the checker says, however few calls it has seen. */
export function checkedFinding(result: CheckResult): HistoryVerdict {
  const { verdict, operations, keys, violations, undecidedKeys } = result;
  switch (verdict) {
    case 'linearizable':
      return {
        holds: true,
        seen: `${plainCount(operations, 'call')} on ${plainCount(keys, 'key')} are linearizable`,
      };
    case 'undecided':
      return { holds: false, seen: `undecided for ${undecidedKeys.slice(0, MAX_SHOWN).join(', ')}` };
    case 'not-linearizable': {
      const [proof] = violations;
      const lines = (proof?.explanation ?? '').split('\n');
      const rest = lines.length > MAX_SHOWN ? ['  …'] : [];
      return {
        holds: false,
        isRefuted: true,
        seen: [...lines.slice(0, MAX_SHOWN), ...rest].join('\n'),
        ...(proof && { proof }),
      };
    }
  }
}

/** Gives the calls of a proof the clock that its text has. */
export function countedFrom(zeroNs: number, verdict: HistoryVerdict): HistoryVerdict {
  const { proof } = verdict;
  if (proof === undefined) return verdict;
  const operations = proof.operations.map(call => ({
    ...call,
    callNs: call.callNs - zeroNs,
    returnNs: call.returnNs === null ? null : call.returnNs - zeroNs,
  }));
  return { ...verdict, proof: { ...proof, operations } };
}

export const unreadFinding = (key: string): HistoryVerdict => ({
  holds: false,
  seen: `key ${key} cannot be read`,
});

export function lostWritesFinding(
  lost: readonly { readonly text: string }[],
  evidence: Evidence,
): HistoryVerdict {
  if (lost.length === 0)
    return onEvidence(`all ${evidence.acknowledgedWrites} acknowledged writes are present`, evidence);
  const shown = lost.slice(0, MAX_SHOWN).map(({ text }) => text);
  return {
    holds: false,
    isRefuted: true,
    seen: [lostText(lost.length), ...shown].join('\n  '),
  };
}
