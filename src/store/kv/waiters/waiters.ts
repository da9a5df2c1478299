/**
 * The blocked clients of all nodes, as part of the replicated state (`decisions/0009-waiting.md`).
 *
 * Each node has a room. This class executes the records of the rooms, and notices when a node fails. A node that does not claim a result in time
 * is silent until its next record. A node that has started again has lost its clients. `dispatcher.ts` serves the clients.
 *
 * @module
 */
import { assert } from '../assert.ts';
import type { BatchHeader } from '../batch/batch.ts';
import type { ByteReader } from '../bytes/byte-reader.ts';
import { ByteWriter } from '../bytes/byte-writer.ts';
import { commandOfOpcode } from '../commands/all-commands.ts';
import { OPCODE_RETURN, WAIT_OPCODES } from '../commands/log-commands.ts';
import type { Context } from '../execution/command.ts';
import { growthCeiling } from '../execution/growth-ceiling.ts';
import { DATA_FULL } from '../replies/error-replies.ts';
import { isErrorReply, OK, type Reply } from '../replies/reply.ts';
import { hashBytes } from '../values/content-hash.ts';
import { Dispatcher } from './dispatcher.ts';
import { Gaps } from './gaps.ts';
import { verifyResult, verifyRoom } from './invariants.ts';
import { NEVER } from './key-gaps.ts';
import { Priorities } from './priorities.ts';
import { Reservations } from './reservations.ts';
import { isUnclaimed, type Room, type Wait } from './wait.ts';
import { statusReply, type WaitListener, type WaitStatus } from './wait-records.ts';
import { readWaiters, writeWaiters } from './waiters-format.ts';

/** Log time after which the clients of a silent node are dropped. If the node lives, it lets them wait again. */
export const SILENCE_MS = 3_600_000;

/** Raft ids that are equal modulo this number belong to the same node (`node/peer-id.ts`). So there are at most this many rooms. */
const NODES = 256;
const BUFFER_BYTES = 4096;
/** Holds the waits while they are hashed. A new buffer for each hash would cost more than the hash. */
const hashInput = new ByteWriter(BUFFER_BYTES, BUFFER_BYTES);
/** Positions of the words in a record. Every job of a queue passes here, and an index costs much less than a rest pattern. */
const WORD = { floor: 0, released: 1, id: 2, claims: 3, timeout: 4, opcode: 5, firstArgument: 6 } as const;

/** One start of one node. */
export type Origin = Pick<BatchHeader, 'origin' | 'epoch'>;

const compareStarts = (one: Origin, other: Origin): number =>
  one.origin - other.origin || one.epoch - other.epoch;
const byOrigin = (one: Room, other: Room): number => one.origin - other.origin;

export class Waiters {
  /** The node that runs this replica. It is no part of the state. */
  local: (Origin & { readonly listener: WaitListener }) | null = null;
  readonly dispatcher: Dispatcher;
  readonly #context: Context;
  readonly #gaps: Gaps;
  readonly #priorities = new Priorities();
  readonly #reservations: Reservations;
  readonly #rooms = new Map<number, Room>();
  #lastOrdinal = 0;
  #term = 0;
  /** Header of the batch that is being executed. */
  #batch: Origin & Pick<BatchHeader, 'sequence'> = { origin: 0, epoch: 0, sequence: 0 };
  /** Null after a change. */
  #hash: number | null = null;

  constructor(context: Context) {
    this.#context = context;
    this.#gaps = new Gaps(context);
    const priorities = this.#priorities;
    this.#reservations = new Reservations(context, this.#gaps, priorities);
    this.dispatcher = new Dispatcher({
      context,
      gaps: this.#gaps,
      reservations: this.#reservations,
      priorities,
      onChange: () => {
        this.#hash = null;
      },
      onWoken: wait => this.#wake(wait),
    });
  }

  /** Whether no client has ever waited. */
  get isUnused(): boolean {
    return this.#rooms.size === 0;
  }

  /** Log time at which the next node counts as silent, or null. */
  get nextDeadlineMs(): number | null {
    return this.#reservations.nextDueMs;
  }

  /** Whether the state has clients from before this start of a node. */
  hasWaitsBefore(start: Origin): boolean {
    const room = this.#rooms.get(start.origin % NODES);
    return room !== undefined && room.waits.size > 0 && compareStarts(room, start) < 0;
  }

  #wake({ room, id }: Wait): void {
    if (this.local !== null && compareStarts(room, this.local) === 0) this.local.listener.woken(id);
  }

  // ── time, and nodes that fail ───────────────────────────────────────────────────────────────────────────────

  /** Call this after log time has advanced in an entry of `term`. */
  afterTime(term: number): void {
    const { nowMs } = this.#context;
    if (term !== this.#term) {
      this.#term = term;
      this.#hash = null;
      // No node could claim during the election.
      this.#reservations.renew();
    }
    if (this.dispatcher.size === 0) return;
    if ((this.nextDeadlineMs ?? NEVER) <= nowMs) {
      for (const room of [...this.#reservations.overdueRooms()].sort(byOrigin)) this.dispatcher.silence(room);
    }
    for (const room of this.#rooms.values()) {
      if (room.silentSinceMs !== null && room.silentSinceMs + SILENCE_MS <= nowMs) this.#dropSilent(room);
    }
  }

  /** Keeps the results, so that `gone` always means that a client has taken nothing. */
  #dropSilent(room: Room): void {
    for (const wait of room.waits.values()) {
      if (wait.result !== null) continue;
      this.dispatcher.remove(wait);
      this.#wake(wait);
    }
  }

  /** Call this before the records of a batch. A batch from a new start of a node shows that the clients of the earlier start are gone. */
  beginBatch(header: BatchHeader, firstOpcode: number | null): void {
    this.#batch = header;
    this.#reservations.beginBatch();
    // `log.return` closes the room itself.
    if (firstOpcode === OPCODE_RETURN) return;
    const room = this.#earlierRoom();
    if (room !== null) this.#close(room);
  }

  /** Executes `log.return`. */
  returnUndelivered([epoch, ids = '']: readonly string[]): Reply {
    const room = this.#earlierRoom();
    if (room === null) return OK;
    const isListed = compareStarts(room, { origin: this.#batch.origin, epoch: Number(epoch) }) === 0;
    this.#close(room, new Set(isListed ? ids.split(' ').map(Number) : []));
    return OK;
  }

  /** Returns the room from an earlier start of the node that has sent the present batch, or null. */
  #earlierRoom(): Room | null {
    const batch = this.#batch;
    const room = this.#rooms.get(batch.origin % NODES);
    return room !== undefined && batch.sequence > 0 && compareStarts(room, batch) < 0 ? room : null;
  }

  /** Removes all clients, for a new cluster that begins with this state. */
  clear(): void {
    for (const room of [...this.#rooms.values()].sort(byOrigin)) this.#close(room);
    // No client is left, so this only empties the set of changed keys.
    this.dispatcher.serve();
  }

  /** A claimed result may have reached its client, so it returns only if `undelivered` has the id of its wait. */
  #close(room: Room, undelivered: ReadonlySet<number> = new Set()): void {
    this.#hash = null;
    const waits = [...room.waits.values()];
    const returning = waits.filter(wait => isUnclaimed(wait) || undelivered.has(wait.id));
    this.dispatcher.dismiss(waits, returning);
    assert(room.waits.size === 0, 'a closed room has no waits');
    this.#rooms.delete(room.origin % NODES);
    // A snapshot without rooms does not store this number.
    if (this.isUnused) this.#lastOrdinal = 0;
  }

  // ── records ─────────────────────────────────────────────────────────────────────────────────────────────────

  /** Executes a record of `wait-records.ts`. */
  execute(opcode: number, words: readonly string[]): Reply {
    const room = this.#roomOfBatch();
    if (room === null) return statusReply({ kind: 'gone' });
    const { database } = this.#context;
    const id = Number(words[WORD.id]);
    const released = words[WORD.released] ?? '';
    this.#hash = null;
    raiseFloor(room, Number(words[WORD.floor]));
    if (released !== '') for (const each of released.split(' ')) this.#release(room.waits.get(Number(each)));
    if (opcode === WAIT_OPCODES.leave) this.#leave(room.waits.get(id));
    this.dispatcher.resume(room);
    if (opcode === WAIT_OPCODES.release) return OK;
    const isNew = opcode === WAIT_OPCODES.wait && id > room.floor && !room.used.has(id);
    if (id > room.floor) room.used.add(id);
    if (isNew && this.#lacksRoom(words)) return statusReply({ kind: 'taken', reply: DATA_FULL });
    if (isNew) this.#begin(room, id, database, words);
    const wait = room.waits.get(id);
    if (wait === undefined) return statusReply({ kind: 'gone' });
    const isLatest = this.#batch.sequence >= wait.sequence;
    wait.sequence = Math.max(wait.sequence, this.#batch.sequence);
    if (isLatest && opcode === WAIT_OPCODES.timeout && wait.result === null) {
      this.dispatcher.remove(wait);
      return statusReply({ kind: 'gone' });
    }
    const claims =
      opcode === WAIT_OPCODES.claim || (opcode === WAIT_OPCODES.wait && words[WORD.claims] === '1');
    const accepts = opcode === WAIT_OPCODES.accept && this.#reservations.isOfThisBatch(wait);
    const isHarmless = isNew && wait.result !== null && isErrorReply(wait.result.reply);
    if (isLatest && (claims || accepts || isHarmless)) this.#reservations.claim(wait);
    return statusReply(statusOfWait(wait));
  }

  /** Returns null if the node has started again since it sent the batch. */
  #roomOfBatch(): Room | null {
    const { origin, epoch } = this.#batch;
    const present = this.#rooms.get(origin % NODES);
    if (present !== undefined) return compareStarts(present, this.#batch) === 0 ? present : null;
    const room: Room = { origin, epoch, floor: 0, used: new Set(), silentSinceMs: null, waits: new Map() };
    this.#rooms.set(origin % NODES, room);
    return room;
  }

  /**
   * Whether a full store must refuse a blocking command that can add data, such as XREADGROUP. The store checks that in advance, because it
   * cannot undo a blocking command that has created a consumer.
   */
  #lacksRoom(words: readonly string[]): boolean {
    const command = commandOfOpcode(Number(words[WORD.opcode]));
    return command !== undefined && growthCeiling(this.#context, command) !== null;
  }

  #begin(room: Room, id: number, database: number, words: readonly string[]): void {
    const context = this.#context;
    const command = commandOfOpcode(Number(words[WORD.opcode]));
    if (command?.waiting === undefined) return;
    const { waiting } = command;
    const timeoutMs = Number(words[WORD.timeout]);
    const args = words.slice(WORD.firstArgument);
    context.reportCommand(command.name, args);
    const keys = waiting.keys(args);
    const wait: Wait = {
      room,
      id,
      ordinal: ++this.#lastOrdinal,
      database,
      command,
      waiting,
      args,
      keys: keys.length > 1 ? [...new Set(keys)] : keys,
      sinceMs: context.nowMs,
      untilMs: timeoutMs > 0 ? context.nowMs + timeoutMs : NEVER,
      sequence: this.#batch.sequence,
      result: null,
    };
    this.dispatcher.begin(wait);
  }

  #leave(wait: Wait | undefined): void {
    if (wait !== undefined) this.dispatcher.dismiss([wait], [wait]);
  }

  #release(wait: Wait | undefined): void {
    if (wait?.result?.state === 'claimed') this.dispatcher.remove(wait);
  }

  /** Checks the whole state between two entries. @throws KvError `invariant-violated` */
  verify(): void {
    const waits = new Map<number, Wait>();
    for (const [node, room] of this.#rooms) {
      assert(room.origin % NODES === node, 'a room is stored under its node');
      verifyRoom(room, this.#lastOrdinal);
      for (const wait of room.waits.values()) {
        assert(!waits.has(wait.ordinal), 'each wait has its own ordinal');
        waits.set(wait.ordinal, wait);
        verifyResult(wait, this.#gaps.of(wait.ordinal));
      }
    }
    const all = [...waits.values()];
    this.#gaps.verify(ordinal => (waits.get(ordinal)?.result ?? null) !== null);
    this.#reservations.verify(all);
    this.#priorities.verify(all);
    this.dispatcher.verify(all);
    assert(this.#hash === null || this.#hash === this.#computeHash(), 'each change discards the stored hash');
  }

  // ── snapshots ───────────────────────────────────────────────────────────────────────────────────────────────

  write(out: ByteWriter): void {
    const rooms = [...this.#rooms.values()].sort(byOrigin);
    writeWaiters(out, { term: this.#term, lastOrdinal: this.#lastOrdinal, rooms, gaps: this.#gaps.keys() });
  }

  /** Fills an empty state. @throws RangeError if the bytes are damaged */
  read(input: ByteReader): void {
    const { term, lastOrdinal, rooms, gaps } = readWaiters(input, this.#context.databases);
    this.#term = term;
    this.#lastOrdinal = lastOrdinal;
    for (const room of rooms) this.#rooms.set(room.origin % NODES, room);
    const waits = rooms
      .flatMap(room => [...room.waits.values()])
      .sort((one, other) => one.ordinal - other.ordinal);
    this.#gaps.load(gaps);
    this.#reservations.load(waits);
    this.dispatcher.load(waits);
  }

  hash(): number {
    this.#hash ??= this.#computeHash();
    return this.#hash;
  }

  #computeHash(): number {
    hashInput.truncate(0);
    this.write(hashInput);
    return hashBytes(hashInput.memory, 0, hashInput.length);
  }
}

function raiseFloor(room: Room, floor: number): void {
  if (!(floor > room.floor)) return;
  room.floor = floor;
  for (const id of room.used) if (id <= floor) room.used.delete(id);
}

function statusOfWait({ result }: Wait): WaitStatus {
  if (result === null) return { kind: 'waiting' };
  return result.state === 'claimed' ? { kind: 'taken', reply: result.reply } : { kind: result.state };
}
