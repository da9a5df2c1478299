/**
 * Checks the history of a session: the calls of its workload, and its own key commands. The two use different keys.
 *
 * @module
 */

import type { HistoryQuestion } from '../../../../contract/calls/script-call.ts';
import type { HistoryFinding } from '../workload.ts';
import type { ExecutionContext } from './execution-context.ts';
import { type Observation, undecided } from './observation.ts';
import { probeCluster } from './probe.ts';
import type { Caller } from './session-clients.ts';

/** @throws ControlError `refused` if the operator asks without a workload */
export async function checkHistory(
  question: HistoryQuestion,
  context: ExecutionContext,
  { role, clients, isScript }: Caller,
): Promise<Observation> {
  const { log } = context.owners;
  const owner = role === 'client' ? clients : null;
  const hasCalls = log !== null && !log.isEmpty && owner?.hasCalls !== false;
  if (!context.hasWorkload && log !== null && !hasCalls)
    return undecided('no key command was sent, and no workload was started');
  const calls = hasCalls
    ? log.snapshot(args => probeCluster(args, context), owner, isScript ? clients : null)
    : null;
  const own = calls && ((await (await context.workload()).checkCalls?.(calls, question)) ?? null);
  if (own !== null && (own.isRefuted === true || !context.hasWorkload)) return observationOf(own);
  const workload = await context.existingWorkload();
  const found = await (question === 'linearizable'
    ? workload.checkLinearizable(log?.elapsedMs)
    : workload.checkNothingLost());
  if (found.isRefuted === true && log?.flush != null) {
    const cause = `the script's own ${log.flush} may have deleted the keys of the workload`;
    // The writes are gone for certain, but the history of the workload lacks the call that would explain its reads.
    return question === 'linearizable' ? undecided(cause) : { holds: false, seen: `${cause}: ${found.seen}` };
  }
  if (own === null || !found.holds) return observationOf(found);
  const seen = own.holds ? `${found.seen}; of the script: ${own.seen}` : found.seen;
  return { holds: true, seen, gaps: { ...own.gaps, ...found.gaps } };
}

const observationOf = ({ isRefuted = false, ...found }: HistoryFinding): Observation =>
  found.holds || isRefuted ? found : undecided(found.seen);
