/**
 * Checks each command before the gateway passes it on: syntax, number of arguments and sizes. Also encodes accepted commands into a batch.
 *
 * @module
 */

import { OPCODE_ONCE } from './batch/batch.ts';
import type { Argument, BatchBuilder } from './batch/batch-builder.ts';
import { commandNamed } from './commands/all-commands.ts';
import { SELECT } from './commands/databases.ts';
import { type Command, hasRightArity } from './execution/command.ts';
import { keyPlaces } from './execution/key-places.ts';
import { DEFAULT_LIMITS, keyTooLong, type Limits, valueTooLong } from './limits.ts';
import { parseInteger } from './numbers/integer.ts';
import { NOT_AN_INTEGER, unknownCommand, wrongArity } from './replies/error-replies.ts';
import { limitError } from './replies/limit-errors.ts';
import { type ErrorReply, error } from './replies/reply.ts';

const NESTED_ONCE = error('ERR RAFT.ONCE cannot be nested');
const ONCE_ARGUMENTS = 3;

/** Returns null if the command may be executed, otherwise the error reply. `args` excludes the command name. */
export function checkCommand(
  command: Command,
  args: readonly Argument[],
  limits: Limits = DEFAULT_LIMITS,
): ErrorReply | null {
  if (!hasRightArity(command, args.length)) return wrongArity(command.name);
  if (command.opcode === OPCODE_ONCE) return checkOnce(args, limits);
  return checkSizes(command, args, limits);
}

function checkSizes(command: Command, args: readonly Argument[], limits: Limits): ErrorReply | null {
  for (let at = 0; at < args.length; at++) {
    const bytes = args[at]?.length ?? 0;
    // Only a long argument needs the slower check whether it is a key.
    if (bytes > limits.keyBytes && isKey(command, args, at)) {
      return limitError(`${keyTooLong(bytes, limits).text} (max_key_bytes)`);
    }
    if (bytes > limits.valueBytes) return valueRefusal(bytes, limits);
  }
  return null;
}

/** Names the setting, unlike the error of a script, which is a replicated result. */
export const valueRefusal = (bytes: number, limits: Limits): ErrorReply =>
  limitError(`${valueTooLong(bytes, limits).text} (max_value_bytes)`);

/** `at` is the position among the arguments, starting with 0. */
function isKey(command: Command, args: readonly Argument[], at: number): boolean {
  const wordAt = (place: number) => {
    const arg = args[place - 1];
    return arg === undefined ? undefined : textOf(arg);
  };
  return keyPlaces(command.keys, wordAt, args.length + 1).includes(at + 1);
}

function checkOnce(args: readonly Argument[], limits: Limits): ErrorReply | null {
  const [session, sequence] = args.slice(0, 2).map(arg => parseInteger(textOf(arg)));
  const valid = typeof session === 'number' && typeof sequence === 'number';
  if (!valid || session < 1 || sequence < 1) return NOT_AN_INTEGER;
  const name = textOf(args[2] ?? '');
  const rest = args.slice(ONCE_ARGUMENTS);
  const command = commandNamed(name);
  // SELECT changes the connection, not the data, so RAFT.ONCE rejects it.
  if (command === undefined || command === SELECT) return unknownCommand(name, rest.map(textOf));
  if (command.opcode === OPCODE_ONCE) return NESTED_ONCE;
  return checkCommand(command, rest, limits);
}

/** Appends a command that `checkCommand` accepted. RAFT.ONCE becomes a wrapper around the command that it names. */
export function appendCommand(builder: BatchBuilder, command: Command, args: readonly Argument[]): void {
  if (command.opcode !== OPCODE_ONCE) {
    builder.append(command.opcode, args);
    return;
  }
  const inner = commandNamed(textOf(args[2] ?? ''));
  if (inner === undefined) return;
  builder.once(Number(textOf(args[0] ?? '')), Number(textOf(args[1] ?? '')));
  builder.append(inner.opcode, args.slice(ONCE_ARGUMENTS));
}

function textOf(arg: Argument): string {
  if (typeof arg === 'string') return arg;
  return Buffer.from(arg.buffer, arg.byteOffset, arg.byteLength).toString('latin1');
}
