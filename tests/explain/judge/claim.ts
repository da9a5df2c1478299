/**
 * Judges one statement, and remembers which kinds of statement the runs have had.
 *
 * @module
 */

export const judgedKinds = new Set<string>();

/** @param evidence what was shown, and what was true */
export function claim(kind: string, isTrue: boolean, evidence: () => unknown): void {
  judgedKinds.add(kind);
  if (!isTrue) throw new Error(`false statement (${kind}): ${JSON.stringify(evidence())}`);
}
