/**
 * Finds the commands of log entries in a view, and shortens them for cells and labels.
 *
 * @module
 */
import { shortText } from '../../../../src/explain/view/short-command.ts';
import type { ConfChangeKind } from '../../../../src/store/raft/types/conf-change.ts';
import type { LiveNode, LiveView } from '../../session/lab-view.ts';

export type Command = readonly string[];

export const commandsAt = ({ entries }: LiveNode, index: number): readonly Command[] =>
  entries.find(entry => entry.index === index)?.commands ?? [];

const CHANGES: Readonly<Record<ConfChangeKind, string>> = {
  'add-learner': 'learn',
  'add-voter': 'add',
  remove: 'drop',
  update: 'update',
};

/** Returns the text of an entry: the command that matters most. Empty if the view does not have the entry's content. */
export function entryText(node: LiveNode, index: number, view: LiveView): string {
  const entry = node.entries.find(one => one.index === index);
  if (entry === undefined) return '';
  const { commands, changes } = entry;
  if (changes !== undefined)
    return changes.map(change => `${CHANGES[change.kind]} n${change.node}`).join(', ') || 'members';
  const first =
    commands.find(command => isGuilty(command, view) || isOwn(command, view)) ??
    commands.find(([, key]) => key === view.blame?.calls[0]?.key) ??
    commands[0];
  return first === undefined ? 'no-op' : shortText(first);
}

/** Returns whether the user or a directed scene has sent this command. */
export const isOwn = (command: Command, { calls }: LiveView): boolean =>
  calls.some(({ text }) => text.toLowerCase() === command.join(' ').toLowerCase());

/** Returns whether this command wrote what the first of the contradicting replies promised. */
export function isGuilty(command: Command, view: LiveView): boolean {
  const [name = '', key, value] = command;
  const [first] = view.blame?.calls ?? [];
  if (first === undefined || first.key !== key) return false;
  // The increments of the background load all look the same. The view names their entries instead.
  if (first.op === 'incr') return name.toLowerCase() === 'incr' && isOwn(command, view);
  return (
    ['set', 'append'].includes(name.toLowerCase()) &&
    value === (first.op === 'get' ? first.output : first.value)
  );
}
