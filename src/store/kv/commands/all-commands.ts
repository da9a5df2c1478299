/**
 * The command table with every command of the replicated store. Commands that concern the connection are in the gateway.
 *
 * @module
 */

import type { Command } from '../execution/command.js';
import { DATABASE_COMMANDS } from './databases.js';
import { DRAW_COMMANDS } from './draws.js';
import { DUMP_COMMANDS } from './dump-restore.js';
import { ELEMENT_SCAN_COMMANDS } from './element-scans.js';
import { EXPIRY_COMMANDS } from './expiry.js';
import { GEO_COMMANDS } from './geo/geo-commands.js';
import { FIELD_EXPIRY_COMMANDS } from './hashes/field-expiry.js';
import { FIELD_VALUE_COMMANDS } from './hashes/field-values.js';
import { HASH_COMMANDS } from './hashes/hashes.js';
import { KEY_COMMANDS } from './keys.js';
import { BLOCKING_LIST_COMMANDS } from './lists/blocking-lists.js';
import { LIST_EDIT_COMMANDS } from './lists/list-edits.js';
import { LIST_MOVE_COMMANDS } from './lists/list-moves.js';
import { LIST_COMMANDS } from './lists/lists.js';
import { LOG_COMMANDS } from './log-commands.js';
import { RAFT_COMMANDS } from './raft-commands.js';
import { SCAN_COMMANDS } from './scan.js';
import { READER_SCRIPT_COMMANDS, SCRIPT_COMMANDS } from './scripts.js';
import { SERVER_COMMANDS } from './server.js';
import { SET_ALGEBRA_COMMANDS } from './sets/set-algebra.js';
import { SET_COMMANDS } from './sets/sets.js';
import { SORT_COMMANDS } from './sort.js';
import { BLOCKING_SORTED_SET_COMMANDS } from './sorted-sets/blocking.js';
import { SORTED_SET_COMMANDS } from './sorted-sets/sorted-set-commands.js';
import { STREAM_ENTRY_COMMANDS } from './streams/xadd.js';
import { STREAM_CLAIM_COMMANDS } from './streams/xclaim.js';
import { STREAM_DELETION_COMMANDS } from './streams/xdelex.js';
import { XGROUP } from './streams/xgroup.js';
import { STREAM_INFO_COMMANDS } from './streams/xinfo.js';
import { STREAM_PENDING_COMMANDS } from './streams/xpending.js';
import { STREAM_RANGE_COMMANDS } from './streams/xrange.js';
import { STREAM_READ_COMMANDS } from './streams/xread.js';
import { BIT_OPERATION_COMMANDS } from './strings/bit-operations.js';
import { BITFIELD_COMMANDS } from './strings/bitfield.js';
import { BIT_COMMANDS } from './strings/bits.js';
import { COMPARED_STRING_COMMANDS } from './strings/compared-strings.js';
import { COUNTER_COMMANDS } from './strings/counters.js';
import { HYPERLOGLOG_COMMANDS } from './strings/hyperloglog.js';
import { INCREX_COMMANDS } from './strings/increx.js';
import { LCS_COMMANDS } from './strings/lcs.js';
import { STRING_COMMANDS } from './strings/strings.js';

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
const byOpcode: (Command | undefined)[] = [];
for (const command of [...COMMANDS, ...LOG_COMMANDS, ...READER_SCRIPT_COMMANDS])
  byOpcode[command.opcode] = command;

/** Finds a command that clients may send, by its name in upper or lower case. */
export function commandNamed(name: string): Command | undefined {
  return byName.get(name) ?? byName.get(name.toLowerCase());
}

/** Finds the command for the first word of a read, which the gateway may have replaced. */
export function commandOfRead(name: string): Command | undefined {
  return commandNamed(name) ?? READER_SCRIPT_COMMANDS.find(({ variantName }) => variantName === name);
}

export function commandOfOpcode(opcode: number): Command | undefined {
  return byOpcode[opcode];
}
