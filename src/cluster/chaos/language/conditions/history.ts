/**
 * The conditions on the history of a session: the calls of its workload, and its own key commands. The two use different keys.
 *
 * @module
 */

import type { HistoryQuestion, ScriptCalls } from '../../../../contract/calls/script-call.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import { probeCluster } from '../execution/probe.ts';
import type { Caller } from '../execution/session-clients.ts';
import { keyList } from '../quote.ts';
import type { HistoryFinding } from '../workload.ts';
import type { ConditionRow } from './condition-row.ts';
import { type Observation, undecided } from './observation.ts';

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

const TEXTS = {
  linearizable: 'linearizable',
  'not-linearizable': 'not linearizable',
  'nothing-lost': 'no acknowledged write lost',
  'write-lost': 'acknowledged write lost',
} as const;

type Kind = keyof typeof TEXTS;

const KINDS = Object.keys(TEXTS) as readonly Kind[];

export const HISTORY: ConditionRow<{ readonly kind: Kind }> = {
  kinds: KINDS,
  forms: Object.values(TEXTS),
  manual: {
    '`linearizable`, `not linearizable`':
      'The [checker](harness.md#verdicts) proves that the [history](#check-the-history) is linearizable, or that it is not. Takes no `within` or `for`.',
    '`no acknowledged write lost`':
      'A final read of every key shows every acknowledged write. Takes no `within` or `for`.',
  },
  reads: 'history',
  parse(reader) {
    const kind = KINDS.find(one => reader.peekIs(TEXTS[one].split(' ', 1).join()));
    const second = reader.peekText(1)?.toLowerCase();
    if (kind === undefined || (kind === 'nothing-lost' && second === 'leader')) return null;
    for (const word of TEXTS[kind].split(' ')) {
      if (kind === 'nothing-lost' && word === 'acknowledged' && second !== word)
        reader.failHere('leader or acknowledged write lost');
      reader.expectKeyword(word);
    }
    return { kind };
  },
  print: ({ kind }) => TEXTS[kind],
  async check({ kind }, context, caller) {
    if (kind === 'linearizable' || kind === 'nothing-lost') return checkHistory(kind, context, caller);
    const opposite = await checkHistory(
      kind === 'write-lost' ? 'nothing-lost' : 'linearizable',
      context,
      caller,
    );
    return opposite.isUndecided === true ? opposite : { holds: !opposite.holds, seen: opposite.seen };
  },
};
