/**
 * Makes the script of a draft: ends it with checks of the history, the values and the replicas, and has the simulator try every line.
 *
 * @module
 */

import { messageOf } from '../../../base/text/errors.ts';
import { UNNAMED_KEYS } from '../../../contract/calls/touched-keys.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import type { KvResult } from '../../common/actions/action.ts';
import type { WriteFate } from '../../common/actions/write-fate.ts';
import { ControlError } from '../../common/rpc/control-error.ts';
import { latestFate } from '../language/conditions/fate.ts';
import { checkHistory } from '../language/conditions/history.ts';
import type { ExecutionContext } from '../language/execution/execution-context.ts';
import { awaitFreshStatus } from '../language/execution/fresh-status.ts';
import { probeCluster, probeNode } from '../language/execution/probe.ts';
import type { Caller } from '../language/execution/session-clients.ts';
import { keyList } from '../language/quote.ts';
import type { Draft, DraftLine, OtherWrites, Recording, TryDraft } from '../language/session-recording.ts';
import { type FinalReader, finalValueLines } from './final-values.ts';
import { fateLines } from './open-writes.ts';
import { recordingOf } from './recorded-script.ts';

const LINEARIZABLE = 'expect linearizable';
const CONVERGED: DraftLine = { text: 'expect converged within 10s', role: 'check', isAdded: true };

/** What the end of a script needs to know about the cluster. */
export interface Ending {
  readonly isViolated: boolean;
  readonly reader: FinalReader | null;
  /** Returns what the cluster now knows about a write. Default: nothing. */
  readonly latestFate?: (fate: WriteFate) => Promise<WriteFate | undefined>;
  readonly otherWrites: (keys: readonly string[]) => Promise<OtherWrites>;
}

/** A check of a running workload would stop that workload, so the simulated runs alone judge it. */
async function isViolated({ hadKeys }: Draft, context: ExecutionContext, caller: Caller): Promise<boolean> {
  if (context.hasWorkload || caller.role !== 'client' || !caller.clients.hasCalls) return false;
  try {
    const { holds, isUndecided } = await checkHistory('linearizable', context, caller, hadKeys);
    return !holds && isUndecided !== true;
  } catch (error) {
    // Some clusters have no checker.
    if (error instanceof ControlError) return false;
    throw error;
  }
}

/** Returns the running node that has applied the most, and of several such nodes the leader. */
export function newestCopyIn({ nodes, leader }: ClusterStatus): number | undefined {
  const rank = ({ node, raft }: (typeof nodes)[number]): number =>
    2 * (raft?.applied ?? 0) + Number(node === leader);
  return nodes.filter(({ state }) => state === 'up').sort((one, other) => rank(other) - rank(one))[0]?.node;
}

/** The first read also waits for an election that is under way. */
async function readerOf(context: ExecutionContext): Promise<FinalReader | null> {
  const replyOf = ({ ok, reply }: KvResult) => (ok ? (reply ?? null) : null);
  const isServed = context.control.status().speed !== 0 && (await probeCluster(['exists', ''], context)).ok;
  if (isServed) await awaitFreshStatus(context);
  if (isServed) return { copyAt: null, read: args => probeCluster(args, context).then(replyOf) };
  const copyAt = newestCopyIn(context.control.status());
  if (copyAt === undefined) return null;
  return { copyAt, read: args => probeNode(args, copyAt, context, { isStale: true }).then(replyOf) };
}

/** A line that depends on a key of another client says nothing about the store. */
const withoutKeys = (lines: readonly DraftLine[], { keys }: OtherWrites): readonly DraftLine[] => {
  const shared = new Set(keys);
  return lines.flatMap(({ hasFailed, ...line }) => {
    if (!line.keys?.some(key => shared.has(key))) return { ...line, ...(hasFailed && { hasFailed }) };
    if (line.role === 'command' && !line.isCondition) return line;
    return line.role === 'reply' ? [] : { ...line, doubt: 'depends on another client' };
  });
};

/** Without the check of the history, a script would expect a stale reply, and pass. */
export async function withEnding(
  draft: Draft,
  { isViolated, reader, otherWrites, latestFate: fateNow = async () => undefined }: Ending,
): Promise<Draft> {
  const used = new Set(draft.lines.flatMap(({ keys = [] }) => keys));
  const unrecorded = await otherWrites([...used]);
  const others: OtherWrites = {
    keys: [...new Set(unrecorded.keys).union(used.intersection(draft.sharedKeys))],
    hasMore: unrecorded.hasMore || draft.sharedKeys.has(UNNAMED_KEYS),
  };
  const has = (text: string): boolean => draft.lines.some(line => line.text === text);
  const last = draft.lines.findLast(({ text }) => !text.startsWith('wait '))?.text;
  const isChecked = last === LINEARIZABLE || has('expect not linearizable');
  const history: DraftLine = {
    text: LINEARIZABLE,
    role: 'history',
    isAdded: true,
    ...(isViolated && { hasFailed: true }),
  };
  const remarks = [
    ...(others.keys.length > 0
      ? [`Another client has written these keys, so no line judges them: ${keyList(others.keys)}`]
      : []),
    ...(others.hasMore
      ? ['Another client may have written further keys, for example with a Lua script or FLUSHALL.']
      : []),
  ];
  const own = draft.written.filter(({ key }) => !others.keys.includes(key));
  const readsOtherKeys = draft.hadKeys || remarks.length > 0;
  const ending: readonly DraftLine[] = [
    ...[...remarks, ...draft.unchecked].map(text => ({ text, role: 'comment' }) as const),
    ...(isChecked ? [] : [history]),
    ...(await fateLines(draft.openWrites, fateNow)),
    ...(await finalValueLines(own, reader)).map(line => ({
      ...line,
      ...(readsOtherKeys && { readsOtherKeys }),
    })),
    ...(draft.lines.at(-1)?.text.startsWith('expect converged') ? [] : [CONVERGED]),
  ];
  const ended = (lines: readonly DraftLine[]) => [...withoutKeys(lines, others), ...ending];
  return {
    ...draft,
    lines: ended(draft.lines),
    ...(draft.atFullSpeed && { atFullSpeed: ended(draft.atFullSpeed) }),
  };
}

/** @param draftOf returns the session so far, or null if there is none */
export async function endedDraft(
  draftOf: () => Draft | null,
  context: ExecutionContext,
  caller: Caller,
): Promise<Draft | null> {
  // A user's program understands none of the reads.
  const isRead = !context.anyMessage && (draftOf()?.written.length ?? 0) > 0;
  const reader = isRead ? await readerOf(context) : null;
  const draft = draftOf();
  if (draft === null) return null;
  const { otherWrites } = context.recorder;
  const ending = {
    isViolated: await isViolated(draft, context, caller),
    reader,
    otherWrites,
    latestFate: (fate: WriteFate) =>
      latestFate(fate, context).catch(error => {
        // The host of the write's node may be gone.
        if (error instanceof ControlError) return undefined;
        throw error;
      }),
  };
  return withEnding(isRead ? draft : { ...draft, written: [] }, ending);
}

export async function checkedRecording(
  path: string,
  draft: Draft,
  { anyMessage }: ExecutionContext,
  tryDraft: TryDraft | undefined,
): Promise<Recording> {
  if (anyMessage) return recordingOf(path, draft, 'it does not run your program');
  const trial = await tryDraft?.(draft).catch(messageOf);
  return recordingOf(path, draft, trial ?? 'this cluster has no simulator');
}
