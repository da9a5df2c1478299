/**
 * Finds the keys that a Redis command reads and writes.
 *
 * @module
 */
import { commandNamed } from '../../store/kv/commands/all-commands.ts';
import { hasRightArity, keysByUse } from '../../store/kv/execution/command.ts';
import { hasTrait } from '../../store/kv/execution/usage.ts';

/** Stands for the keys that a command may write without naming them. No key is equal to it, because keys are latin1 strings. */
export const UNNAMED_KEYS = '…';

export interface TouchedKeys {
  /** All keys that the command names. */
  readonly keys: readonly string[];
  /** May include `UNNAMED_KEYS`. */
  readonly written: readonly string[];
}

export function keysTouchedBy([name = '', ...args]: readonly string[]): TouchedKeys {
  if (/^raft\.once$/i.test(name)) return keysTouchedBy(args.slice(2));
  const command = commandNamed(name);
  if (command === undefined || !hasRightArity(command, args.length)) return { keys: [], written: [] };
  const { written = [], sources = [] } = keysByUse(command, args);
  const keys = [...written, ...sources];
  if (command.access === 'read') return { keys, written: [] };
  const hasMore = command.script !== undefined || hasTrait(command, 'changes-databases');
  return { keys, written: hasMore ? [...written, UNNAMED_KEYS] : written };
}
