/**
 * Creates a page of the recorded past of a live cluster.
 *
 * @module
 */

import { withoutTry } from '../../../src/cluster/chaos/language/command-table.ts';
import { logKindOf } from '../../../src/cluster/chaos/line-report.ts';
import { parseQuietly } from '../../../src/cluster/chaos/local-files.ts';
import { brokenRulesText } from '../../../src/contract/raft-rules.ts';
import { CallNotes, causesFirst } from '../../../src/explain/page/recorder/call-notes.ts';
import { PlaybackRecorder } from '../../../src/explain/page/recorder/recorder.ts';
import type { Note, Verdict } from '../../../src/explain/page/recording/page-recording.ts';
import { isCaption } from '../../../src/explain/page/recording/words.ts';
import { replayPage } from '../../../src/explain/page/replay-page.ts';
import { aboutText } from '../../../src/explain/trace-page/about.ts';
import { grouped } from '../../../src/harness/report/html.ts';
import type { EventLine } from '../../state/event-lines.ts';
import type { ClusterView } from '../../state/picture.ts';
import type { State } from '../../state/state.ts';

/** Events up to this long before the first moment are included, because the first status arrives a little after the start. */
const RECENT_MS = 10_000;

/** @throws Error if there is no past yet */
export function pageOfSession(seen: readonly ClusterView[], state: State): string {
  // Keep only the moments of the last cluster, because tours and scripts have clusters of their own.
  const startedAtMs = seen.at(-1)?.picture.status?.startedAtMs;
  const moments = seen.filter(({ picture }) => picture.status?.startedAtMs === startedAtMs);
  const recorder = new PlaybackRecorder();
  const startMs = moments[0]?.atMs ?? 0;
  const lines = lastWords(moments);
  let shown = firstLine(moments[0]);
  const calls = new CallNotes(startMs - RECENT_MS);
  // Another program reports no calls, so the commands themselves are listed.
  const hasCalls = moments.at(-1)?.picture.status?.calls !== undefined;
  let resultSinceMs: number | null = null;
  let caption = '';
  for (const [at, { atMs, picture, events, tour, lesson }] of moments.entries()) {
    if (picture.status === null) continue;
    const timed = calls.next(picture.status);
    for (; shown < events.nextId; shown++) {
      const line = lines.get(shown);
      if (line !== undefined && !isLeftOut(line, hasCalls))
        timed.push({ atMs: line.atMs, note: noteOf(line) });
    }
    // The tour knows a result before the screen gets the status that shows it.
    resultSinceMs = tour?.result === undefined ? null : (resultSinceMs ?? picture.status.atMs);
    const isAhead = picture.status.atMs === resultSinceMs && moments[at + 1]?.tour === tour;
    const texts = isAhead ? [] : [...recorder.followTour(tour)];
    if (tour === null && (lesson?.caption ?? '') !== caption)
      texts.push(['caption', -1, lesson?.caption ?? '']);
    caption = lesson?.caption ?? '';
    if (lesson?.isGuided === true) recorder.stepByCaption();
    const notes = [
      ...texts.filter(isCaption),
      ...causesFirst(timed),
      ...texts.filter(note => !isCaption(note)),
    ];
    recorder.add(atMs - startMs, picture.status, notes);
  }
  const endMs = (moments.at(-1)?.atMs ?? 0) - startMs;
  recorder.end(endMs);
  const { recording, leftOut } = recorder.recording();
  if (recording.moments.length === 0) throw new Error('there is nothing to show yet');
  const date = new Date(startMs).toISOString().slice(0, 16).replace('T', ' ');
  const source = `${date} UTC, ${state.facts.store}`;
  const { about } = aboutText(recording.nodes, endMs, source);
  return replayPage(recording, {
    title: 'A Raft cluster',
    about,
    introduction: moments.findLast(({ lesson }) => lesson != null)?.lesson?.introduction ?? '',
    verdict: verdictOf(state),
    leftOut: [...leftOut, ...calls.leftOut],
  });
}

/** A call has notes of its own. A `filter` of this terminal only prepares a scene, and its effect is visible on the links. */
function isLeftOut({ kind, text, detail }: EventLine, hasCalls: boolean): boolean {
  const action = kind === 'you' ? parseQuietly(text) : null;
  if (action === null) return hasCalls && detail?.code === 'command' && detail.isCall === true;
  return withoutTry(action).kind === 'filter' || (hasCalls && logKindOf(action) === 'kv');
}

/** Returns the number of the first line to include. Events long before the first moment are left out. */
function firstLine(moment: ClusterView | undefined): number {
  const line = moment?.events.lines.find(({ atMs }) => atMs >= moment.atMs - RECENT_MS);
  return line?.id ?? moment?.events.nextId ?? 1;
}

/** Returns the final text of each line by its number. A line may change: a command gets its reply later, and an election its votes. */
function lastWords(moments: readonly ClusterView[]): ReadonlyMap<number, EventLine> {
  const words = new Map<number, EventLine>();
  let before: ClusterView | null = null;
  for (const moment of moments) {
    if (before?.events !== moment.events) for (const line of moment.events.lines) words.set(line.id, line);
    before = moment;
  }
  return words;
}

function noteOf({ kind, node, text, answer }: EventLine): Note {
  return [kind, node ?? -1, answer === '' ? text : `${text} — ${answer}`];
}

/** Returns the verdict of the live check, or of the script that ran. Returns null if there is none. */
function verdictOf({ check, script, status }: State): Verdict | null {
  if (check !== null && check.checked > 0) {
    const ok = check.verdict === 'linearizable';
    const [proof = 'not linearizable'] = check.proof;
    const rules = status?.rules === undefined ? '' : ` (${brokenRulesText(status.rules)})`;
    return { ok, text: `${grouped(check.checked)} operations: ${ok ? 'linearizable' : proof}${rules}` };
  }
  if (script === null || script.state === 'running' || script.state === 'stopped') return null;
  const failed = script.steps.find(({ state }) => state === 'failed');
  if (failed === undefined) return { ok: true, text: script.name };
  return { ok: false, text: `${script.name}, line ${failed.line}: ${failed.answer}` };
}
