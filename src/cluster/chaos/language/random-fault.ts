/**
 * What the `random` command reports about its faults.
 *
 * @module
 */
import type { RandomFaultKind } from '../../../contract/faults/fault-kinds.ts';

/** The data of the command's answer. */
export interface RandomOutcome {
  /** In the order in which they ended. Of very many faults, only the last ones. */
  readonly faults: readonly DrawnFault[];
  /** Number of intervals, up to `random stop`. Each should begin with a fault. */
  readonly planned: number;
  /** Number of intervals that did. The others found no target, or had passed before the previous fault was removed. */
  readonly drawn: number;
}

/** One fault of a `random` command. Times count from the beginning of the command. */
export interface DrawnFault {
  readonly kind: RandomFaultKind;
  /** The command that sets the same fault on the same nodes. */
  readonly line: string;
  /** The commands that must follow `line`, because that plain command would weaken other faults. */
  readonly keeps?: readonly string[];
  /** The commands that remove the fault. */
  readonly repair: readonly string[];
  readonly fromMs: number;
  readonly toMs: number;
}
