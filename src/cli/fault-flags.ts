/**
 * Chooses the random faults of the test `dynamic` from `--faults` and `--overlap`.
 *
 * @module
 */
import { RefusedOption } from '../base/console/cli-error.ts';
import {
  BASIC_FAULT_KINDS,
  FAULT_KINDS,
  FAULT_TABLE,
  isExternalFault,
  possibleKinds,
  type RandomFaultKind,
} from '../contract/faults/fault-kinds.ts';
import type { FaultMix } from '../harness/nemesis.ts';

export interface FaultFlags {
  readonly faults?: readonly RandomFaultKind[];
  readonly overlap?: true;
}

/** @throws RefusedOption if the experiment draws no faults */
export function checkFaultFlags(isDynamic: boolean, flags: FaultFlags): void {
  const given = (['faults', 'overlap'] as const).find(name => flags[name] !== undefined);
  if (given !== undefined && !isDynamic) throw new RefusedOption(`--${given} needs the experiment dynamic`);
}

/** @throws RefusedOption if the cluster is too small for all of the chosen kinds */
export function checkFaultsFit({ faults = [] }: FaultFlags, nodes: number): void {
  if (faults.length === 0 || possibleKinds(faults, nodes).length > 0) return;
  const needed = Math.min(...faults.map(kind => FAULT_TABLE[kind].minNodes));
  throw new RefusedOption(`--faults ${faults.join()} needs at least ${needed} nodes`);
}

/** @param usual the default: every kind with overlaps and shapes, or the basic kinds one at a time */
export function faultMixOf({ faults, overlap }: FaultFlags, usual: 'all' | 'basic'): FaultMix {
  if (faults === undefined && usual === 'all') return { kinds: FAULT_KINDS, overlaps: true, hasShapes: true };
  return { kinds: faults ?? BASIC_FAULT_KINDS, overlaps: overlap === true };
}

/** Returns the kinds for `--node`. @throws RefusedOption if a fault needs this store's own nodes */
export function programFaultsOf(kinds: readonly RandomFaultKind[]): readonly RandomFaultKind[] {
  if (kinds.length === FAULT_KINDS.length) return kinds.filter(isExternalFault);
  const inner = kinds.find(kind => !isExternalFault(kind));
  if (inner !== undefined) throw new RefusedOption(`--faults ${inner} cannot be used with --node`);
  return kinds;
}
