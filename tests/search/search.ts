/**
 * What a search is: a name, and a function of a seed.
 *
 * @module
 */
export interface Search {
  /** Makes the search a finite sweep. Each run tries one case, and the names must differ. */
  readonly cases?: readonly string[];
  /**
   * Throws if it finds a bug. A run should take a minute at most, because the deadline cuts it.
   * @param seed from 1 to 2³⁰
   * @param at index of the case
   */
  readonly run: (seed: number, at: number) => unknown;
}

export interface Row {
  readonly name: string;
  /** The row gets this many times the time of an ordinary row. */
  readonly shares?: number;
  /**
   * Runs once in each process of the row, and may start servers for all runs. The runner kills them, and removes the files in `os.tmpdir()`.
   * Several processes of one row can run at once.
   */
  readonly load: () => Promise<Search>;
}

/** Thrown when this machine cannot run a search. The row counts as skipped. */
export class Unavailable extends Error {}

export function need(isInstalled: boolean, program: string): void {
  if (!isInstalled) throw new Unavailable(`needs ${program}`);
}

export const sweepOf = <Case>(
  cases: readonly Case[],
  nameOf: (one: Case) => string,
  run: (one: Case, seed: number) => unknown,
): Required<Search> => ({ cases: cases.map(nameOf), run: (seed, at) => run(cases[at] as Case, seed) });
