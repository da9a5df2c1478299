/**
 * Plans the empty script cache for a client that does not resend its calls. The fault `noscript` breaks the connection, so the test ends
 * with that error before any call gets NOSCRIPT.
 *
 * @module
 */
import { scriptFormOf } from '../../../src/store/kv/command-facts.ts';
import { lacksScript } from './calls.ts';
import type { SeenRun } from './plan-faults.ts';
import { clientAddress } from './plan-orders.ts';
import { faultLine, type PlannedFault } from './planned-fault.ts';

/**
 * Gives the same fault to a second copy of the test. The call of the first copy waits meanwhile, and then finds the cache empty.
 *
 * @param run has failed under this step
 */
export function planScriptReload(step: PlannedFault, run: SeenRun): readonly PlannedFault[] {
  if (step.kind !== 'noscript' || step.isDecisive !== true) return [];
  const lost = run.calls.find(
    ({ event, main }) => scriptFormOf(main.name) === 'hash' && event.outcome === 'not-executed',
  );
  if (lost === undefined || run.calls.slice(run.calls.indexOf(lost)).some(lacksScript)) return [];
  const address = clientAddress(lost, run);
  if (address === null) return [];
  const { kind, site, rank } = step;
  return [
    {
      aim: JSON.stringify([site.id, 'script reload']),
      kind,
      site,
      rank,
      isDecisive: true,
      isAlone: true,
      before: run.before,
      line: faultLine({ kind: 'cause', event: 'second-request' }, address),
    },
  ];
}
