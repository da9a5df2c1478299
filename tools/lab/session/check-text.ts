/**
 * Checks a history that the user has pasted, and returns the data to draw the result.
 *
 * @module
 */
import {
  checkLinearizable,
  HistoryError,
  ModelError,
  type Operation,
  type Verdict,
} from '../../../src/harness/check.ts';
import { readNumberedHistory } from '../../../src/harness/history/history-text.ts';
import { findsUnwrittenZero, withInitialValue } from '../../../src/harness/history/initial-value.ts';
import { type Blame, blameOf } from './verdict/blame.ts';

export interface CheckedKey {
  readonly key: string;
  readonly explanation: string;
  /** The operations that contradict each other. */
  readonly proof: readonly Operation[];
  /** The line in the text at which each call of the proof begins. Null for the write of an initial value. */
  readonly lines: readonly (number | null)[];
  readonly blame: Blame;
  /** All operations on this key. If there are too many, only those around the proof. */
  readonly around: readonly Operation[];
  readonly leftOut: number;
}

export type Checked =
  | {
      readonly kind: 'judged';
      readonly verdict: Verdict;
      readonly operations: number;
      readonly keys: number;
      readonly violations: readonly CheckedKey[];
      readonly undecidedKeys: readonly string[];
      /** Whether a violation may only come from keys that start at 0. */
      readonly mayStartAtZero: boolean;
    }
  | { readonly kind: 'unusable'; readonly message: string };

const LIMITS = { maxSteps: 20_000_000, maxMemo: 4_000_000, searchMs: 10_000, explainMs: 4_000 };
const MAX_KEYS = 20;
/** Maximum number of operations to draw for a key. */
const MAX_AROUND = 400;

/** @param initial value of every key at the start; null if the keys are absent */
export function checkText(text: string, initial: string | null): Checked {
  try {
    const { operations: recorded, lines } = readNumberedHistory(text);
    const lineOf = ({ client, callNs, op, key }: Operation): number | null =>
      lines[
        recorded.findIndex(
          other => other.callNs === callNs && other.client === client && other.op === op && other.key === key,
        )
      ] ?? null;
    const history = initial === null ? recorded : withInitialValue(recorded, initial);
    const { verdict, keys, violations, undecidedKeys } = checkLinearizable(history, LIMITS);
    return {
      kind: 'judged',
      verdict,
      operations: recorded.length,
      keys,
      mayStartAtZero: initial === null && violations.some(({ operations }) => findsUnwrittenZero(operations)),
      undecidedKeys: undecidedKeys.slice(0, MAX_KEYS),
      violations: violations.slice(0, MAX_KEYS).map(({ key, operations: proof, explanation }) => {
        const all = history.filter(operation => operation.key === key);
        const around = nearest(all, proof);
        return {
          key,
          explanation,
          proof,
          lines: proof.map(lineOf),
          blame: blameOf(proof, all),
          around,
          leftOut: all.length - around.length,
        };
      }),
    };
  } catch (error) {
    if (error instanceof HistoryError || error instanceof ModelError)
      return { kind: 'unusable', message: error.message };
    throw error;
  }
}

function nearest(all: readonly Operation[], proof: readonly Operation[]): readonly Operation[] {
  if (all.length <= MAX_AROUND) return all;
  const beginNs = Math.min(...proof.map(({ callNs }) => callNs));
  const endNs = Math.max(...proof.map(({ callNs, returnNs }) => returnNs ?? callNs));
  const distance = ({ callNs, returnNs }: Operation): number =>
    Math.max(0, beginNs - (returnNs ?? callNs), callNs - endNs);
  return all
    .toSorted((one, other) => distance(one) - distance(other))
    .slice(0, MAX_AROUND)
    .toSorted((one, other) => one.callNs - other.callNs);
}
