/**
 * Classifies the lines that the user of the lab enters.
 *
 * @module
 */
import { type PlainAction, rowOf, withoutTry } from '../../../src/cluster/chaos/language/command-table.ts';
import type { CommandGroup } from '../../../src/cluster/chaos/language/commands/command-row.ts';
import { parseQuietly } from '../../../src/cluster/chaos/local-files.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';

const FAULT_GROUPS: readonly CommandGroup[] = ['matrix', 'links', 'shapes', 'nodes'];

/** `drop message ID` exists only in the lab. Returns the id, or null for any other line. */
export function droppedMessage(line: string): number | null {
  const [, id] = /^drop message (\d+)$/.exec(line) ?? [];
  return id === undefined ? null : Number(id);
}

/** Returns null if the line is no command of the language. */
export function actionOf(line: string): PlainAction | null {
  const action = parseQuietly(line);
  return action === null ? null : withoutTry(action);
}

const QUESTIONS: readonly PlainAction['kind'][] = [
  'help',
  'status',
  'show-matrix',
  'show-speed',
  'show-clients',
];

/** Whether a line that was answered at once has left the cluster as it was: it has failed, or has only asked something. */
export function isWithoutEffect(line: string, result: CommandResult): boolean {
  const action = actionOf(line);
  return (
    result.kind !== 'done' ||
    result.hasFailed === true ||
    (action !== null && QUESTIONS.includes(action.kind))
  );
}

const isFault = (action: PlainAction): boolean =>
  FAULT_GROUPS.includes(rowOf(action).group) || action.kind === 'transfer' || action.kind === 'clients-heal';

/** Whether the line injects or removes a fault. The event log then shows it, so its reply need not be listed as well. */
export function isLoggedFault(line: string): boolean {
  const action = actionOf(line);
  if (action === null) return droppedMessage(line) !== null;
  return isFault(action) && rowOf(action).logs[action.kind] !== null;
}
