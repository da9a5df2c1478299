/**
 * Decides which commands may run when the store is full: reads, and writes that cannot add data.
 *
 * @module
 */

import { OPCODE_ONCE } from './batch/batch.js';
import { commandNamed } from './commands/all-commands.js';
import { type Command, isGrowing } from './execution/command.js';
import { growsIncidentally } from './execution/growth-ceiling.js';
import { BOUNDED_LEVEL, FULL_ONCE_LEVEL } from './level.js';

const SCRIPT_CALLS: ReadonlySet<string> = new Set(['eval', 'evalsha', 'fcall']);

/**
 * Whether a call may add data without a further check. `args` excludes the command name.
 *
 * From the bounded level on, the state machine checks each command of a script (`call-commands.ts`). So a script that removes a job from a
 * full queue can run. From `FULL_ONCE_LEVEL` on, it also checks RAFT.ONCE (`records.ts`), so that a retry gets its first result.
 */
export function mayGrow(command: Command, args: readonly string[], level: number): boolean {
  if (command.opcode === OPCODE_ONCE) {
    if (level >= FULL_ONCE_LEVEL) return false;
    const inner = commandNamed(args[2] ?? '');
    return inner !== undefined && inner.opcode !== OPCODE_ONCE && mayGrow(inner, args.slice(3), level);
  }
  if (SCRIPT_CALLS.has(command.name)) return level < BOUNDED_LEVEL;
  return isGrowing(command, args) && !growsIncidentally(command, level);
}
