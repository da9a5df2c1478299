/**
 * Formats the verdict on each guarantee.
 *
 * @module
 */

import { plainCount } from '../../base/text/count.ts';
import type { Violation } from '../check.ts';
import { shortestFirst } from './findings.ts';
import { GUARANTEES, type GuaranteeVerdict } from './guarantees.ts';

const NAME_WIDTH = 21;
const STATUS_WIDTH = 12;

export function verdictCells(
  verdict: GuaranteeVerdict,
): readonly [name: string, status: string, detail: string] {
  const { guarantee } = verdict;
  switch (verdict.status) {
    case 'held':
      return [guarantee, 'held', `${GUARANTEES[guarantee].evidence}: ${verdict.evidence}`];
    case 'not-tested':
      return [guarantee, 'not tested', verdict.reason];
    case 'broken':
      return [guarantee, 'BROKEN', `${plainCount(verdict.violations, 'key')}${placeOf(verdict.proofs[0])}`];
  }
}

function placeOf(proof: Violation | undefined): string {
  const last = proof?.operations.at(-1);
  if (last?.node === undefined) return '';
  return `; first proof at ${(last.callNs / 1e9).toFixed(2)} s, node ${last.node}`;
}

export function guaranteesText(verdicts: readonly GuaranteeVerdict[]): string {
  const lines = verdicts
    .map(verdictCells)
    .map(([name, status, detail]) => `  ${name.padEnd(NAME_WIDTH)}${status.padEnd(STATUS_WIDTH)}${detail}`);
  return ['Guarantees', ...lines].join('\n');
}

export const lostText = (writes: number): string =>
  `${plainCount(writes, 'acknowledged write')} ${writes === 1 ? 'is' : 'are'} lost`;

export const brokenIn = (verdicts: readonly GuaranteeVerdict[]): readonly string[] =>
  verdicts.filter(({ status }) => status === 'broken').map(({ guarantee }) => guarantee);

/** Returns the shortest proofs against each guarantee, under the guarantee's name. The checker's own result has those against linearizability. */
export const namedProofs = (verdicts: readonly GuaranteeVerdict[], each = 1): readonly Violation[] =>
  verdicts.flatMap(verdict => {
    if (verdict.status !== 'broken' || verdict.guarantee === 'linearizability') return [];
    return shortestFirst(verdict.proofs)
      .slice(0, each)
      .map(proof => ({ ...proof, explanation: `${verdict.guarantee}, ${proof.explanation}` }));
  });
