/**
 * The kinds of fault that the `random` command can inject.
 *
 * @module
 */

/** The command applies each fault to randomly chosen nodes or links, and removes the fault before it injects the next one. */
export const FAULT_KINDS = [
  'kill',
  'pause',
  'isolate',
  'partition',
  'drop',
  'delay',
  'duplicate',
  'reorder',
  'clog',
] as const;

export type RandomFaultKind = (typeof FAULT_KINDS)[number];

/** One fault of a `random` command. Times count from the beginning of the command. */
export interface DrawnFault {
  readonly kind: RandomFaultKind;
  /** The command that sets the same fault on the same nodes. */
  readonly line: string;
  /** The commands that remove the fault. */
  readonly repair: readonly string[];
  readonly fromMs: number;
  readonly toMs: number;
}
