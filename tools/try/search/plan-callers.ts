/**
 * Gives one lost reply to each caller of a call site. A site gets its other faults in one test, but each caller handles its errors itself.
 *
 * @module
 */
import type { RecordedCall } from '../../../src/contract/calls/recorded-call.ts';
import type { ProgramCall } from './calls.ts';
import { hasResult, LOST_REPLY, planStrike, type SeenRun, strike } from './plan-faults.ts';
import { type PlannedFault, RANK } from './planned-fault.ts';
import type { Site } from './sites.ts';

/** Returns the line of the program that has called the site. `test`: a test did. `nobody`: the stack has no caller. */
export function callerOf({ callers: [caller] = [], testLine }: RecordedCall): string {
  if (caller === undefined) return 'nobody';
  return caller === testLine ? 'test' : caller;
}

export function planCallers(run: SeenRun, sites: ReadonlyMap<ProgramCall, Site>): readonly PlannedFault[] {
  const steps = new Map<string, readonly PlannedFault[]>();
  for (const [call, site] of sites) {
    const caller = callerOf(call.event);
    const aim = JSON.stringify([site.source, call.main.name, 'caller', caller]);
    if (site.source === null || caller === 'test' || steps.has(aim) || !hasResult(call)) continue;
    const planned = planStrike('reply', site, strike(caller, RANK.further, LOST_REPLY, call), run);
    steps.set(
      aim,
      planned.map(step => ({ ...step, aim, isShareable: true })),
    );
  }
  return [...steps.values()].flat();
}
