/**
 * Tells screen readers what has changed in the picture.
 *
 * @module
 */
import { byId, foreignText } from '../../../src/explain/page/viewer/elements.ts';
import type { LiveView } from '../session/lab-view.ts';

export function say(text: string): void {
  byId('said').replaceChildren(foreignText(text));
}

let announced = '';

/** Announces the leader and the missing nodes, if they have changed. */
export function announce({ leader, nodes }: LiveView): void {
  const gone = nodes
    .filter(({ role }) => role === 'down' || role === 'paused')
    .map(({ node, role }) => `n${node} ${role}`);
  const text = [leader === null ? 'No leader' : `n${leader.node} leads in term ${leader.term}`, ...gone].join(
    ', ',
  );
  if (text === announced) return;
  announced = text;
  say(text);
}
