/**
 * Commands that have no reply yet. One that takes long is shown as a job, which the user can cancel.
 *
 * @module
 */
import { type PlainAction, withoutTry } from '../../src/cluster/chaos/language/command-table.ts';
import type { KvAction } from '../../src/cluster/chaos/language/kv-action.ts';
import { parseQuietly } from '../../src/cluster/chaos/local-files.ts';
import type { TimeEffect } from './expected-speed.ts';
import { inCommandLanguage } from './prompt/redis-lines.ts';

export interface Job {
  /** Id of the command's line in the events. */
  readonly id: number;
  /** The beginning of the command, with unsafe characters escaped. */
  readonly line: string;
  /** Milliseconds since the epoch. */
  readonly startedMs: number;
  /** Planned duration; null: unknown. */
  readonly takesMs: number | null;
  /** Set for a command that reads or writes keys. */
  readonly isKeyCommand?: true;
  readonly timeEffect?: TimeEffect;
  /** What the job reports about its progress. */
  readonly progress?: string;
}

/** A command that has run for this time is shown as a job. */
const SHOWN_AFTER_MS = 700;

export const shownJobs = ({
  jobs,
  nowMs,
}: {
  readonly jobs: readonly Job[];
  readonly nowMs: number;
}): readonly Job[] =>
  jobs.filter(({ startedMs, takesMs }) => takesMs !== null || nowMs - startedMs >= SHOWN_AFTER_MS);

/** Parses a typed line. Returns null if it is no command of the cluster. */
export function actionOf(line: string): PlainAction | null {
  const action = parseQuietly(inCommandLanguage(line));
  return action === null ? null : withoutTry(action);
}

const KV_KINDS: readonly PlainAction['kind'][] = ['put', 'get', 'del', 'cas', 'incr', 'scan', 'redis'];

export const isKvAction = (action: PlainAction): action is KvAction => KV_KINDS.includes(action.kind);

export const isKeyCommand = (action: PlainAction | null): boolean =>
  action !== null && (isKvAction(action) || action.kind === 'via' || action.kind === 'call');

/** Returns the time that a command is meant to take; null: it ends as soon as it can. */
export function plannedMs(action: PlainAction | null): number | null {
  if (action?.kind === 'wait') return action.durationMs < SHOWN_AFTER_MS ? null : action.durationMs;
  if (action?.kind === 'random') return action.forMs;
  return action?.kind === 'expect' && action.limit?.kind === 'for' ? action.limit.ms : null;
}
