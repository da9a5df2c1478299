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
}
