/**
 * Finds commands of other clients that may have changed a key. When a check misses one of its writes, the log shows whether another client overwrote
 * it or the store lost it.
 *
 * @module
 */

import { readHeader } from './batch/batch.ts';
import { isWellFormed } from './batch/batch-check.ts';
import { commandOfOpcode } from './commands/all-commands.ts';
import { visitCommands, wordsOf } from './describe-batch.ts';
import { hasTrait } from './execution/usage.ts';

export interface ChangedKey {
  readonly database: number;
  readonly key: string;
  /** Commands with an argument that begins with this text belong to the check itself. Empty: no command does. */
  readonly mark: string;
}

/** Returns the commands of a log entry that may have changed the key, command name first. Long arguments are cut. */
export function foreignChanges(
  data: Uint8Array,
  { database, key, mark }: ChangedKey,
): readonly (readonly string[])[] {
  if (data.length === 0 || !isWellFormed(data)) return [];
  const isThere = readHeader(data).database === database;
  const found: (readonly string[])[] = [];
  visitCommands(data, (opcode, args) => {
    const command = commandOfOpcode(opcode);
    if (command?.access !== 'write') return;
    const isTouched =
      args.includes(key) ||
      hasTrait(command, 'changes-databases') ||
      (isThere && command.script !== undefined);
    const isOwn = mark !== '' && args.some(arg => arg.startsWith(mark));
    if (isTouched && !isOwn) found.push(wordsOf(opcode, args));
  });
  return found;
}
