/**
 * Draws one place in a node's log, for the lab and for the figures of the essay.
 *
 * @module
 */
import { logCell } from '../../../../src/explain/page/viewer/logs.ts';
import { termIn } from '../../../../src/explain/view/log-columns.ts';
import type { LiveNode, LiveView } from '../../session/lab-view.ts';
import { commandsAt, isGuilty, isOwn } from './commands.ts';

export const isGuiltyAt = (node: LiveNode, index: number, view: LiveView): boolean =>
  view.guilty.some(entry => entry.index === index && entry.term === termIn(node, index)) ||
  commandsAt(node, index).some(command => isGuilty(command, view));

/** Returns a cell without text, with the marks of the lab: whose command it holds, and the leader's matchIndex and nextIndex. */
export function markedCell(node: LiveNode, index: number, view: LiveView): HTMLElement {
  const cell = logCell(node, index, view);
  cell.classList.toggle('match', node.progress?.match === index);
  cell.classList.toggle('next', node.progress?.next === index);
  if (termIn(node, index) === null) return cell;
  const commands = commandsAt(node, index);
  cell.classList.toggle(
    'own',
    commands.some(command => isOwn(command, view)),
  );
  cell.classList.toggle('guilty', isGuiltyAt(node, index, view));
  cell.title += `: ${commands.map(command => command.join(' ')).join('; ') || 'no command'}`;
  return cell;
}
