/** @module Converts the dumps of RESTORE before the log and those of DUMP after it. `src/store/kv/rdb/portable.ts` says why. */
import type { CommandArguments } from '../../../store/engine/engine.ts';
import { OPCODE_DUMP, OPCODE_RESTORE } from '../../../store/kv/commands/dump-restore.ts';
import type { Command } from '../../../store/kv/execution/command.ts';
import { dumpForClient, dumpForLog } from '../../../store/kv/rdb/portable.ts';
import type { Reply } from '../../../store/kv/replies/reply.ts';

const DUMP_PLACE = 3;

/** @param args command name first, with the right number of arguments */
export const argumentsForLog = (
  { opcode }: Command,
  args: CommandArguments,
  valueBytes: number,
): CommandArguments =>
  opcode === OPCODE_RESTORE ? args.with(DUMP_PLACE, dumpForLog(args[DUMP_PLACE] ?? '', valueBytes)) : args;

export const isDumping = (command: Command | null | undefined): boolean => command?.opcode === OPCODE_DUMP;

export const replyForClient = (command: Command | null | undefined, reply: Reply): Reply =>
  isDumping(command) && typeof reply === 'string' ? dumpForClient(reply) : reply;
