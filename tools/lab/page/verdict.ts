/**
 * The verdict at the top of the page: whether the replies so far are linearizable.
 *
 * @module
 */
import { byId } from '../../../src/explain/page/viewer/elements.ts';
import type { LabView } from '../session/lab-view.ts';

const counted = (amount: number, one: string, many: string): string =>
  `${amount.toLocaleString('en-US')} ${amount === 1 ? one : many}`;

const BROKEN = {
  clients: 'not linearizable',
  promise: 'a rule of Raft is broken',
  bug: 'raftkv has a bug',
};

function textOf({ broken, operations, unjudged }: LabView): string {
  if (broken !== null) return BROKEN[broken];
  if (unjudged === 'all') return 'replies are no longer judged';
  if (operations === 0) return 'no replies to check yet';
  const [first] = unjudged;
  if (first === undefined) return 'all replies linearizable ✓';
  return `✓ except ${unjudged.length === 1 ? `key ${first}` : `${unjudged.length} keys`} (not judged)`;
}

export function showVerdict(frame: LabView): void {
  const element = byId('verdict');
  const text = textOf(frame);
  element.className = `verdict ${frame.broken !== null ? 'fail' : frame.operations === 0 || frame.unjudged === 'all' ? 'doubt' : 'pass'}`;
  element.title = `${counted(frame.operations, 'reply', 'replies')} to you and the simulated clients checked, ${counted(frame.leaders, 'election', 'elections')}, ${counted(frame.kills, 'crash', 'crashes')}`;
  if (element.textContent !== text) element.textContent = text;
}
