/**
 * The verdict at the top of the page: whether the replies so far are linearizable.
 *
 * @module
 */

import { byId, orderedWords } from '../../../src/explain/page/viewer/elements.ts';
import type { LabView } from '../session/lab-view.ts';
import type { ScriptEnd } from '../session/script-play.ts';

const counted = (amount: number, one: string, many: string): string =>
  `${amount.toLocaleString('en-US')} ${amount === 1 ? one : many}`;

const BROKEN = {
  clients: 'not linearizable',
  promise: 'a rule of Raft is broken',
  bug: 'raftkv has a bug',
};

type Verdict = readonly [tone: 'pass' | 'fail' | 'doubt', text: string];

const SCRIPT_ENDS: Readonly<Record<ScriptEnd['verdict'], Verdict>> = {
  PASS: ['pass', 'the script holds'],
  FAIL: ['fail', 'the script failed'],
  UNDECIDED: ['doubt', 'the script is undecided'],
};

function verdictOf({ broken, operations, unjudged, skippedReads, played, scriptEnd }: LabView): Verdict {
  if (broken !== null) return ['fail', BROKEN[broken]];
  if (scriptEnd !== null)
    return scriptEnd.hasProof ? ['fail', BROKEN.clients] : SCRIPT_ENDS[scriptEnd.verdict];
  if (played === 'script') return ['doubt', 'only the script judges replies'];
  if (played === 'scene') return ['doubt', 'scenes are not judged'];
  if (unjudged === 'all') return ['doubt', 'replies are no longer judged'];
  const exceptions = [
    ...(unjudged.length > 1 ? [`${unjudged.length} keys`] : unjudged.map(key => `key ${key}`)),
    ...(skippedReads === 0 ? [] : [counted(skippedReads, 'read', 'reads')]),
  ].join(', ');
  if (operations === 0)
    return ['doubt', exceptions === '' ? 'no replies to check yet' : `${exceptions} not judged`];
  return ['pass', exceptions === '' ? 'all replies linearizable ✓' : `✓ except ${exceptions} (not judged)`];
}

export function showVerdict(frame: LabView): void {
  const element = byId('verdict');
  const [tone, text] = verdictOf(frame);
  element.className = `verdict ${tone}`;
  element.title = `${text}: ${counted(frame.operations, 'reply', 'replies')} to you and the simulated clients checked, ${counted(frame.leaders, 'election', 'elections')}, ${counted(frame.kills, 'crash', 'crashes')}`;
  if (element.textContent !== text) element.replaceChildren(orderedWords(text));
}
