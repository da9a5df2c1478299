/**
 * Classifies the commands by what they change, for undo and for `--readonly`.
 *
 * @module
 */

import { READ_COMMANDS, WRITE_COMMANDS } from '../../src/base/command-names.ts';
import {
  COMMANDS,
  isCommandName,
  type PlainAction,
  rowOf,
  withoutTry,
} from '../../src/cluster/chaos/language/command-table.ts';
import { type Change, DATA, OTHER } from '../../src/cluster/chaos/language/commands/command-row.ts';
import { parseQuietly } from '../../src/cluster/chaos/local-files.ts';
import { isKeyCommand } from './jobs.ts';

/** True for a form that only reads, of a command that otherwise changes something. */
function isReadingForm(line: string): boolean {
  const parsed = parseQuietly(line);
  const action = parsed === null ? null : withoutTry(parsed);
  if (action?.kind === 'via') return rowOf(action.action).change === 'nothing';
  return action?.kind.startsWith('show-') === true;
}

/** Returns the effect of a command. An unknown command may change anything. */
export function changeOf(line: string): Change {
  const text = line.trim().replace(/^try\s+/, '');
  if (text === '' || isReadingForm(text)) return 'nothing';
  const [name = ''] = text.split(/\s+/, 1);
  if (isCommandName(name) && name !== 'redis') return COMMANDS[name].change;
  const redis = /^(?:n\d+>\s*|redis\s+)?(\S*)/.exec(text)?.[1]?.toLowerCase() ?? '';
  if (READ_COMMANDS.includes(redis) || /^(?:echo|info|ping|role|time)$/.test(redis)) return 'nothing';
  return WRITE_COMMANDS.includes(redis) ? DATA : OTHER;
}

/** Returns the name of the key command that the action sends; null: it sends none, or a variable has the name. */
export function sentCommand(action: PlainAction | null): string | null {
  if (action === null || !isKeyCommand(action)) return null;
  const sent = action.kind === 'via' ? action.action : action;
  const [name] = sent.kind === 'call' ? sent.words : sent.kind === 'redis' ? sent.args : [sent.kind];
  return typeof name === 'string' ? name.toLowerCase() : null;
}

/** Whether the action sends a key command that may write. `EXEC` does, but `SELECT` does not. */
export function mayWrite(action: PlainAction | null): boolean {
  const name = sentCommand(action);
  return name === null ? isKeyCommand(action) : name === 'exec' || changeOf(`${name} key`) === DATA;
}
