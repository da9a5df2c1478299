/**
 * The messages between the runner and the process of a row, as lines of JSON. Runs arrive on standard input, and replies leave on descriptor 3.
 *
 * @module
 */
export interface Run {
  readonly seed: number;
  /** Index of the case of a sweep; otherwise 0. */
  readonly at: number;
}

export type Reply =
  | { readonly kind: 'loaded'; readonly cases: readonly string[] | null }
  | { readonly kind: 'passed' }
  | { readonly kind: 'failed' | 'unavailable'; readonly text: string };
