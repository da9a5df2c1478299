/**
 * The blocked clients as bytes, for snapshots and for the hash of the state.
 *
 * ```
 * waiters = f64 term, f64 last ordinal, u32 count, count × room, gaps (`gaps-format.ts`)
 * room    = u32 origin, f64 epoch, f64 floor, f64 silentSinceMs (-1: not silent), u32 count, count × f64 used id, u32 count, count × wait
 * wait    = f64 id, ordinal, sinceMs, untilMs, sequence, u16 database, u16 opcode, texts args, u8 has a result, result?
 * result  = reply, u8 state (0: reserved, 1: claimed, 2: postponed), f64 dueMs
 * ```
 *
 * @module
 */
import type { ByteReader } from '../bytes/byte-reader.ts';
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { commandOfOpcode } from '../commands/all-commands.ts';
import { readReply, writeReply } from '../replies/reply-codec.ts';
import type { Databases } from '../store/databases.ts';
import { readGaps, writeGaps } from './gaps-format.ts';
import type { KeyGaps } from './key-gaps.ts';
import type { Room, Wait, WaitResult } from './wait.ts';

export interface StoredWaiters {
  /** Term of the last batch. */
  readonly term: number;
  readonly lastOrdinal: number;
  readonly rooms: readonly Room[];
  readonly gaps: readonly KeyGaps[];
}

const NOT_SILENT = -1;
const RESULT_STATES: readonly WaitResult['state'][] = ['reserved', 'claimed', 'postponed'];

export function writeWaiters(out: ByteWriter, { term, lastOrdinal, rooms, gaps }: StoredWaiters): void {
  out.f64(term);
  out.f64(lastOrdinal);
  out.u32(rooms.length);
  for (const room of rooms) {
    out.u32(room.origin);
    out.f64(room.epoch);
    out.f64(room.floor);
    out.f64(room.silentSinceMs ?? NOT_SILENT);
    out.u32(room.used.size);
    for (const id of room.used) out.f64(id);
    out.u32(room.waits.size);
    for (const wait of room.waits.values()) writeWait(out, wait);
  }
  writeGaps(out, gaps);
}

function writeWait(out: ByteWriter, wait: Wait): void {
  const { result } = wait;
  out.f64(wait.id);
  out.f64(wait.ordinal);
  out.f64(wait.sinceMs);
  out.f64(wait.untilMs);
  out.f64(wait.sequence);
  out.u16(wait.database);
  out.u16(wait.command.opcode);
  out.u32(wait.args.length);
  for (const arg of wait.args) out.text(arg);
  out.u8(result === null ? 0 : 1);
  if (result === null) return;
  writeReply(out, result.reply);
  out.u8(RESULT_STATES.indexOf(result.state));
  out.f64(result.dueMs);
}

/** @throws RangeError if the bytes are damaged */
export function readWaiters(input: ByteReader, databases: Databases): StoredWaiters {
  const term = input.f64();
  const lastOrdinal = input.f64();
  const rooms: Room[] = [];
  for (let left = input.u32(); left > 0; left--) {
    const room = readRoom(input);
    for (let waits = input.u32(); waits > 0; waits--) {
      const wait = readWait(input, room);
      if (input.u8() === 1) wait.result = readResult(input);
      room.waits.set(wait.id, wait);
    }
    rooms.push(room);
  }
  return { term, lastOrdinal, rooms, gaps: readGaps(input, databases) };
}

function readRoom(input: ByteReader): Room {
  const origin = input.u32();
  const epoch = input.f64();
  const floor = input.f64();
  const sinceMs = input.f64();
  const used = new Set<number>();
  for (let left = input.u32(); left > 0; left--) used.add(input.f64());
  return {
    origin,
    epoch,
    floor,
    used,
    silentSinceMs: sinceMs === NOT_SILENT ? null : sinceMs,
    waits: new Map(),
  };
}

function readWait(input: ByteReader, room: Room): Wait {
  const id = input.f64();
  const ordinal = input.f64();
  const sinceMs = input.f64();
  const untilMs = input.f64();
  const sequence = input.f64();
  const database = input.u16();
  const command = commandOfOpcode(input.u16());
  if (command?.waiting === undefined) throw new RangeError('a blocked client has no blocking command');
  const { waiting } = command;
  const args = input.texts();
  const keys = [...new Set(waiting.keys(args))];
  return {
    room,
    id,
    ordinal,
    database,
    command,
    waiting,
    args,
    keys,
    sinceMs,
    untilMs,
    sequence,
    result: null,
  };
}

function readResult(input: ByteReader): WaitResult {
  const reply = readReply(input);
  const state = RESULT_STATES[input.u8()];
  if (state === undefined) throw new RangeError('the result of a blocked client has an unknown state');
  const dueMs = input.f64();
  return { reply, state, dueMs, batch: null };
}
