/**
 * Reports the nodes that a fault has chosen.
 *
 * @module
 */
import type { FaultTargets } from '../../../control/handle.ts';

export const faultTargets = (verb: string, ...groups: readonly (readonly number[])[]): FaultTargets => ({
  line: `${verb} ${groups.map(group => group.join(',')).join(' | ')}`,
  groups,
});
