/**
 * The time during which one fault was active, as reports show it.
 *
 * @module
 */

/** Times are in milliseconds since the run began. */
export interface FaultPeriod {
  readonly kind: string;
  readonly line: string;
  /** In a script: the answer to `line`, which names the nodes that it chose. */
  readonly answer?: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** Set for what a partial repair has left of an earlier fault, such as `kill 2` after `kill 1,2` and `revive 1`. */
  readonly isRest?: true;
}

export const faultCount = (periods: readonly FaultPeriod[]): number =>
  periods.filter(({ isRest }) => isRest !== true).length;
