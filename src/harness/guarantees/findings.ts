/**
 * Collects the evidence for each guarantee, and the proofs against it.
 *
 * @module
 */
import type { Violation } from '../check.ts';
import type { Operation } from '../history/history.ts';
import { proofLines } from '../linearizability/explain.ts';
import { GUARANTEES, type GuaranteeName, type GuaranteeVerdict } from './guarantees.ts';

/** Further violations of a guarantee are only counted. */
const MAX_PROOFS = 3;

const endOf = ({ operations }: Violation): number => operations.at(-1)?.callNs ?? 0;

export const shortestFirst = (proofs: readonly Violation[]): readonly Violation[] =>
  proofs.toSorted((a, b) => a.operations.length - b.operations.length);

export class Findings {
  readonly #evidence = new Map<GuaranteeName, number>();
  readonly #confirmed = new Set<GuaranteeName>();
  readonly #broken = new Map<GuaranteeName, { readonly keys: Set<string>; proofs: Violation[] }>();

  /** Counts situations in which a wrong store would have shown itself. */
  count(guarantee: GuaranteeName, situations = 1): void {
    this.#evidence.set(guarantee, (this.#evidence.get(guarantee) ?? 0) + situations);
  }

  /** Notes the `success` that the guarantee needs. */
  confirm(guarantee: GuaranteeName): void {
    this.#confirmed.add(guarantee);
  }

  /** @param rule a sentence that says what the operations prove */
  accuse(guarantee: GuaranteeName, rule: string, proof: readonly Operation[]): void {
    const operations = [...new Set(proof)].sort((a, b) => a.callNs - b.callNs);
    const key = operations[0]?.key ?? '';
    if (this.#broken.get(guarantee)?.keys.has(key) === true) return;
    const explanation = [`key ${JSON.stringify(key)}: ${rule}`, ...proofLines(operations)].join('\n');
    this.add(guarantee, { key, operations, explanation });
  }

  /** A key counts as one violation. */
  add(guarantee: GuaranteeName, violation: Violation): void {
    const broken = this.#broken.getOrInsertComputed(guarantee, () => ({
      keys: new Set<string>(),
      proofs: [],
    }));
    broken.keys.add(violation.key);
    const proofs = [...broken.proofs, violation].sort((a, b) => endOf(a) - endOf(b));
    const [shortest] = shortestFirst(proofs);
    if (proofs.length > MAX_PROOFS) proofs.splice(proofs.at(-1) === shortest ? -2 : -1, 1);
    broken.proofs = proofs;
  }

  /** Returns null if there is neither a proof nor evidence. */
  verdictOn(guarantee: GuaranteeName): GuaranteeVerdict | null {
    const broken = this.#broken.get(guarantee);
    if (broken !== undefined)
      return { guarantee, status: 'broken', violations: broken.keys.size, proofs: broken.proofs };
    const evidence = this.#evidence.get(guarantee) ?? 0;
    if (evidence === 0) return null;
    const { success } = GUARANTEES[guarantee];
    return success === undefined || this.#confirmed.has(guarantee)
      ? { guarantee, status: 'held', evidence }
      : { guarantee, status: 'not-tested', reason: `no ${success}` };
  }
}
