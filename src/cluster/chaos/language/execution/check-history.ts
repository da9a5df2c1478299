/**
 * Checks the history of a session: the calls of its workload, and its own key commands. The two use different keys.
 *
 * @module
 */

import type { HistoryQuestion, ScriptCalls } from '../../../../contract/calls/script-call.ts';
import { keyList } from '../quote.ts';
import type { HistoryFinding } from '../workload.ts';
import type { ExecutionContext } from './execution-context.ts';
import { type Observation, undecided } from './observation.ts';
import { probeCluster } from './probe.ts';
import type { Caller } from './session-clients.ts';

/**
 * @param hadKeys set if the store had keys before the first call, whatever the log of calls assumes
 * @throws ControlError `refused` if the operator asks without a workload
 */
export async function checkHistory(
  question: HistoryQuestion,
  context: ExecutionContext,
  { role, clients, isScript }: Caller,
  hadKeys = false,
): Promise<Observation> {
  const { log } = context.owners;
  const owner = role === 'client' ? clients : null;
  const hasCalls = log !== null && !log.isEmpty && owner?.hasCalls !== false;
  if (!context.hasWorkload && log !== null && !hasCalls)
    return undecided('no key command was sent, and no workload was started');
  const { now, startedAtMs } = context;
  const calls = hasCalls
    ? log.snapshot(args => probeCluster(args, context), owner, isScript ? clients : null, startedAtMs)
    : null;
  const own =
    calls && (await checkOwnCalls(hadKeys ? { ...calls, startsEmpty: false } : calls, question, context));
  if (own !== null && (own.isRefuted === true || !context.hasWorkload)) return observationOf(own);
  const workload = await context.existingWorkload();
  const found = await (question === 'linearizable'
    ? workload.checkLinearizable(startedAtMs === null ? log?.elapsedMs : now() - startedAtMs)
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

async function checkOwnCalls(
  calls: ScriptCalls,
  question: HistoryQuestion,
  context: ExecutionContext,
): Promise<HistoryFinding | null> {
  const others = await context.recorder.otherWrites(calls.calls.flatMap(({ args }) => args[1] ?? []));
  const found = await (await context.workload()).checkCalls?.(
    { ...calls, sharedKeys: others.keys },
    question,
  );
  if (found === undefined) return null;
  if (found.isRefuted === true)
    return others.hasMore ? { holds: false, seen: 'another client may have written any key' } : found;
  return others.keys.length === 0
    ? found
    : { ...found, seen: `${found.seen}; another client has written ${keyList(others.keys)}` };
}

const observationOf = ({ isRefuted = false, ...found }: HistoryFinding): Observation =>
  found.holds || isRefuted ? found : undecided(found.seen);
