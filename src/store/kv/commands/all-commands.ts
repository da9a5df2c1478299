/**
 * The command table with every command of the replicated store. Commands that concern the connection are in the gateway.
 *
 * @module
 */

import type { Command } from '../execution/command.ts';
import { DATABASE_COMMANDS } from './databases.ts';
import { DRAW_COMMANDS } from './draws.ts';
import { DUMP_COMMANDS } from './dump-restore.ts';
import { ELEMENT_SCAN_COMMANDS } from './element-scans.ts';
import { EXPIRY_COMMANDS } from './expiry.ts';
import { GEO_COMMANDS } from './geo/geo-commands.ts';
import { FIELD_EXPIRY_COMMANDS } from './hashes/field-expiry.ts';
import { FIELD_VALUE_COMMANDS } from './hashes/field-values.ts';
import { HASH_COMMANDS } from './hashes/hashes.ts';
import { KEY_COMMANDS } from './keys.ts';
import { BLOCKING_LIST_COMMANDS } from './lists/blocking-lists.ts';
import { LIST_EDIT_COMMANDS } from './lists/list-edits.ts';
import { LIST_MOVE_COMMANDS } from './lists/list-moves.ts';
import { LIST_COMMANDS } from './lists/lists.ts';
import { LOG_COMMANDS } from './log-commands.ts';
import { RAFT_COMMANDS } from './raft-commands.ts';
import { SCAN_COMMANDS } from './scan.ts';
import { READER_SCRIPT_COMMANDS, SCRIPT_COMMANDS } from './scripts.ts';
import { SERVER_COMMANDS } from './server.ts';
import { SET_ALGEBRA_COMMANDS } from './sets/set-algebra.ts';
import { SET_COMMANDS } from './sets/sets.ts';
import { SORT_COMMANDS } from './sort.ts';
import { BLOCKING_SORTED_SET_COMMANDS } from './sorted-sets/blocking.ts';
import { SORTED_SET_COMMANDS } from './sorted-sets/sorted-set-commands.ts';
import { STREAM_ENTRY_COMMANDS } from './streams/xadd.ts';
import { STREAM_CLAIM_COMMANDS } from './streams/xclaim.ts';
import { STREAM_DELETION_COMMANDS } from './streams/xdelex.ts';
import { XGROUP } from './streams/xgroup.ts';
import { STREAM_INFO_COMMANDS } from './streams/xinfo.ts';
import { STREAM_PENDING_COMMANDS } from './streams/xpending.ts';
import { STREAM_RANGE_COMMANDS } from './streams/xrange.ts';
import { STREAM_READ_COMMANDS } from './streams/xread.ts';
import { BIT_OPERATION_COMMANDS } from './strings/bit-operations.ts';
import { BITFIELD_COMMANDS } from './strings/bitfield.ts';
import { BIT_COMMANDS } from './strings/bits.ts';
import { COMPARED_STRING_COMMANDS } from './strings/compared-strings.ts';
import { COUNTER_COMMANDS } from './strings/counters.ts';
import { HYPERLOGLOG_COMMANDS } from './strings/hyperloglog.ts';
import { INCREX_COMMANDS } from './strings/increx.ts';
import { LCS_COMMANDS } from './strings/lcs.ts';
import { STRING_COMMANDS } from './strings/strings.ts';
import { TIME } from './time.ts';

const STREAM_COMMANDS: readonly Command[] = [
  ...STREAM_ENTRY_COMMANDS,
  ...STREAM_RANGE_COMMANDS,
  ...STREAM_READ_COMMANDS,
  XGROUP,
  ...STREAM_PENDING_COMMANDS,
  ...STREAM_DELETION_COMMANDS,
  ...STREAM_CLAIM_COMMANDS,
  ...STREAM_INFO_COMMANDS,
];

export const COMMANDS: readonly Command[] = [
  ...STRING_COMMANDS,
  ...COMPARED_STRING_COMMANDS,
  ...COUNTER_COMMANDS,
  ...INCREX_COMMANDS,
  ...BIT_COMMANDS,
  ...BIT_OPERATION_COMMANDS,
  ...BITFIELD_COMMANDS,
  ...HYPERLOGLOG_COMMANDS,
  ...LCS_COMMANDS,
  ...KEY_COMMANDS,
  ...DUMP_COMMANDS,
  ...EXPIRY_COMMANDS,
  ...SCAN_COMMANDS,
  ...LIST_COMMANDS,
  ...LIST_EDIT_COMMANDS,
  ...LIST_MOVE_COMMANDS,
  ...BLOCKING_LIST_COMMANDS,
  ...HASH_COMMANDS,
  ...FIELD_EXPIRY_COMMANDS,
  ...FIELD_VALUE_COMMANDS,
  ...SET_COMMANDS,
  ...SET_ALGEBRA_COMMANDS,
  ...DRAW_COMMANDS,
  ...ELEMENT_SCAN_COMMANDS,
  ...STREAM_COMMANDS,
  ...SCRIPT_COMMANDS,
  ...DATABASE_COMMANDS,
  ...SORTED_SET_COMMANDS,
  ...BLOCKING_SORTED_SET_COMMANDS,
  ...GEO_COMMANDS,
  ...SORT_COMMANDS,
  ...SERVER_COMMANDS,
  ...RAFT_COMMANDS,
];

const byName = new Map(COMMANDS.map(command => [command.name, command]));
for (const command of COMMANDS) byName.set(command.name.toUpperCase(), command);
const byOpcode: (Command | undefined)[] = [];
for (const command of [...COMMANDS, ...LOG_COMMANDS, ...READER_SCRIPT_COMMANDS, TIME])
  byOpcode[command.opcode] = command;

/** Finds a command that clients may send, by its name in upper or lower case. */
export function commandNamed(name: string): Command | undefined {
  return byName.get(name) ?? byName.get(name.toLowerCase());
}

/** Finds the command for the first word of a read, which the gateway may have replaced. */
export function commandOfRead(name: string): Command | undefined {
  const variant =
    commandNamed(name) ?? READER_SCRIPT_COMMANDS.find(({ variantName }) => variantName === name);
  return variant ?? (name.toLowerCase() === TIME.name ? TIME : undefined);
}

export function commandOfOpcode(opcode: number): Command | undefined {
  return byOpcode[opcode];
}
