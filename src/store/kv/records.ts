/**
 * Executes the records of batches. A record is a command, a transaction, or either of them with a session number, which executes at most once.
 *
 * A record is whole or absent. If a limit can stop it after its first write, its changes are tracked, and such a stop undoes them.
 *
 * Long commands pause. Reads may run in each pause, so the context of the paused command is restored after the pause.
 *
 * @module
 */
import { INLINE_BYTES_MAX, shrinkable, WORDS_AT_ONCE } from '../thresholds.ts';
import type { AppliedState } from './applied-state.ts';
import { assert } from './assert.ts';
import { isGroup, OPCODE_GROUP_ACROSS, OPCODE_ONCE } from './batch/batch.ts';
import { ByteReader } from './bytes/byte-reader.ts';
import { commandOfOpcode } from './commands/all-commands.ts';
import { SELECT } from './commands/databases.ts';
import { HASH_COMMANDS } from './commands/hashes/hashes.ts';
import { KEY_COMMANDS } from './commands/keys.ts';
import { isWaitOpcode, OPCODE_PREPARE, OPCODE_RETURN } from './commands/log-commands.ts';
import { NO_SESSION, RESULT_FORGOTTEN } from './commands/raft-commands.ts';
import { COUNTER_COMMANDS } from './commands/strings/counters.ts';
import { STRING_COMMANDS } from './commands/strings/strings.ts';
import { chargeWork } from './execution/charging.ts';
import type { Context } from './execution/command.ts';
import { type Command, hasRightArity, isGrowing, type PausingReply } from './execution/command.ts';
import { belowCeiling, growthCeiling } from './execution/growth-ceiling.ts';
import { firstStep, isSteps } from './execution/steps.ts';
import { mayGrow } from './growth.ts';
import { KvError } from './kv-error.ts';
import { FULL_ONCE_LEVEL, PACKED_LEVEL } from './level.ts';
import { NOT_LOOKED_AT } from './lookahead.ts';
import { addIntegers, parseInteger } from './numbers/integer.ts';
import { level5Refusal } from './old-levels/level-5-refusals.ts';
import { LONG_ELEMENTS } from './pausing.ts';
import { putPairs, removeKeys } from './plain-keys.ts';
import type { ExecutionProgress } from './progress.ts';
import { DATA_FULL, transactionAborted, WRONG_TYPE, wrongArity } from './replies/error-replies.ts';
import { isLimitError } from './replies/limit-errors.ts';
import { type ErrorReply, NIL, NULL_ARRAY, OK, type Reply } from './replies/reply.ts';
import { NO_REF } from './store/entry-log.ts';
import { packFields } from './store/pack-texts.ts';
import { RollbackLog } from './store/rollback-log.ts';
import { KEPT_DEADLINE } from './store/store.ts';
import { TextBytes } from './store/text-bytes.ts';

/** A transaction pauses when its commands have taken this many steps since the last pause. */
let STEPS_AT_ONCE = 1_000_000;

shrinkable(size => {
  STEPS_AT_ONCE = size(STEPS_AT_ONCE, 200);
});

function opcodeOf(name: string): number {
  const rows = [...STRING_COMMANDS, ...COUNTER_COMMANDS, ...KEY_COMMANDS, ...HASH_COMMANDS];
  const command = rows.find(each => each.name === name);
  assert(command !== undefined, 'a plain command has a row');
  return command.opcode;
}

const SET = opcodeOf('set');
const GET = opcodeOf('get');
const INCR = opcodeOf('incr');
const MSET = opcodeOf('mset');
const DEL = opcodeOf('del');
const UNLINK = opcodeOf('unlink');
const HSET = opcodeOf('hset');

const digits = new TextBytes();

/** Returned if the command was not executed here: `Command.execute` must execute it. */
const NOT_PLAIN: unique symbol = Symbol('not plain');

/** The command being executed, for observers. */
interface AtWork {
  readonly name: string;
  readonly args: readonly string[];
}

export class Records {
  readonly #state: AppliedState;
  readonly #machine: { readonly progress: ExecutionProgress };
  #isHalfDone = false;
  /** State of the random numbers at the start of the tracked record. */
  #seed = 0;

  constructor(state: AppliedState, machine: { readonly progress: ExecutionProgress }) {
    this.#machine = machine;
    this.#state = state;
  }

  /** Whether a record is paused after it changed something. */
  get isHalfDone(): boolean {
    return this.#isHalfDone;
  }

  /**
   * Starts the next record.
   *
   * @param hash hash of the command's first key, or `NOT_LOOKED_AT`
   */
  begin(reader: ByteReader, data: Uint8Array, view: DataView, hash: number): Reply | PausingReply {
    const { context } = this.#state;
    this.#machine.progress.atCommand();
    if (hash !== NOT_LOOKED_AT && !context.budget.hasLargeReplies) {
      const reply = executePlain(context, data, view, reader.position, hash);
      if (reply !== NOT_PLAIN) {
        reader.skipCommand();
        // Only an observer reads the name and the arguments, and there is no observer here.
        return isSteps(reply) ? this.#pausing(reply, { name: '', args: [] }) : this.#counted(reply);
      }
    }
    const opcode = reader.u16();
    if (opcode === OPCODE_ONCE) return firstStep(this.#executeOnce(reader));
    if (isGroup(opcode)) return firstStep(this.#executeGroup(opcode, reader, true));
    const begun = this.#beginNext(opcode, reader, false, hash);
    return isSteps(begun) ? this.#pausing(begun, this.#atWork) : begun;
  }

  /** Reads the record and, if `wanted`, executes it. */
  *#executeCommandOrGroup(opcode: number, reader: ByteReader, wanted: boolean): PausingReply {
    if (isGroup(opcode)) return yield* this.#executeGroup(opcode, reader, wanted);
    if (!wanted) {
      reader.skipTexts();
      return null;
    }
    const begun = this.#beginNext(opcode, reader, false);
    return isSteps(begun) ? yield* this.#pausing(begun, this.#atWork) : begun;
  }

  /**
   * Runs `steps` and restores the command's context after each pause.
   *
   * @param isHalfDone whether a read during a pause would see a half-executed transaction
   */
  *#pausing(steps: PausingReply, atWork: AtWork, isHalfDone = false): PausingReply {
    for (;;) {
      this.#atWork = atWork;
      const { done, value } = steps.next();
      if (done === true) return value;
      yield* this.#pause(isHalfDone || this.#state.context.isHalfDone);
    }
  }

  *#pause(isHalfDone: boolean): Generator<undefined, void> {
    const { context, databases } = this.#state;
    const { store } = context;
    this.#isHalfDone = isHalfDone || databases.shared.undo?.hasChanges === true;
    yield;
    this.#isHalfDone = false;
    context.store = store;
  }

  /**
   * Starts the command whose words the reader reads next.
   *
   * @param hash hash of its first key, or `NOT_LOOKED_AT`
   */
  #beginNext(
    opcode: number,
    reader: ByteReader,
    isInGroup: boolean,
    hash = NOT_LOOKED_AT,
  ): Reply | PausingReply {
    const { context } = this.#state;
    if (opcode === OPCODE_PREPARE) {
      reader.skipTexts();
      return OK;
    }
    if (isWaitOpcode(opcode)) return this.#state.waiters.execute(opcode, reader.texts());
    if (opcode === OPCODE_RETURN) return this.#state.waiters.returnUndelivered(reader.texts());
    const command = commandOfOpcode(opcode);
    if (command === undefined) throw newerEntry(this.#state.lastApplied, `holds command number ${opcode}`);
    if (reader.textCount > LONG_ELEMENTS) return this.#beginLater(command, reader, isInGroup);
    const args = reader.texts();
    if (hash !== NOT_LOOKED_AT) context.store.expect(args[0] ?? '', hash);
    return this.#beginCommand(command, args, isInGroup);
  }

  /** Pauses while it reads the words of a long command: reading a hundred thousand words at once would block the node too long. */
  *#beginLater(command: Command, reader: ByteReader, isInGroup: boolean): PausingReply {
    const { context } = this.#state;
    const args = yield* reader.manyTexts();
    // A script with this many arguments gets the full limits, even below format level 6, where a transaction's scripts share their steps.
    // Version 0.2.0 gave it either all steps or the remaining ones, depending on whether the node had just paused.
    context.scriptLimits = context.entryScriptLimits;
    const begun = this.#beginCommand(command, args, isInGroup);
    return isSteps(begun) ? yield* this.#pausing(begun, this.#atWork) : begun;
  }

  #beginCommand(command: Command, args: readonly string[], isInGroup: boolean): Reply | PausingReply {
    if (!hasRightArity(command, args.length)) return wrongArity(command.name);
    const { context } = this.#state;
    context.reportCommand(command.name, args);
    this.#atWork = { name: command.name, args };
    this.#machine.progress.atCommand(command.opcode);
    if (!context.isAtomic)
      return level5Refusal(context, command, args, isInGroup) ?? this.#run(command, args, null);
    const ceiling = growthCeiling(context, command);
    const { amplifies, repeats } = command.cost;
    const mayStopLate = command.family === 'scripting' || repeats === true || ceiling !== null;
    if (isInGroup || !(mayStopLate || amplifies))
      return refusalOf(context, command, args, isInGroup) ?? this.#run(command, args, ceiling);
    this.#open(mayStopLate);
    const begun = refusalOf(context, command, args, false) ?? this.#run(command, args, ceiling);
    return isSteps(begun) ? this.#closedLater(begun) : this.#closed(begun);
  }

  #run(command: Command, args: readonly string[], ceiling: number | null): Reply | PausingReply {
    const { context } = this.#state;
    context.databases.shared.observer?.willRun?.(command.name, args, context.database, false);
    const begun = (command.begin ?? command.execute)(context, args);
    if (isSteps(begun)) return this.#countedLater(begun, command, ceiling);
    return this.#counted(belowCeiling(context, ceiling, begun), command);
  }

  /** Starts a record that has limits of its own. */
  #open(isTracked: boolean): void {
    const { context, databases } = this.#state;
    context.budget.beginRecord();
    this.#seed = context.seed;
    if (isTracked) RollbackLog.begin(databases.shared);
  }

  /** Ends the record that `#open` has started. Undoes it if `reply` says that a limit has stopped it. */
  #closed(reply: Reply): Reply {
    const { context, databases } = this.#state;
    if (isLimitError(reply)) {
      databases.shared.undo?.rollBack(context.keepAlive);
      context.seedRandom(this.#seed);
    } else databases.shared.undo?.commit(context.keepAlive);
    context.budget.endRecord();
    return reply;
  }

  *#closedLater(steps: PausingReply): PausingReply {
    return this.#closed(yield* steps);
  }

  /** Short replies do not count, so that the fast path for plain commands counts the same as the command table. */
  #counted(reply: Reply, command?: Command): Reply {
    const isLong = typeof reply === 'string' || (typeof reply === 'object' && reply !== OK);
    if (!isLong) return reply;
    const { context, databases } = this.#state;
    return context.budget.counted(reply, command?.access === 'write' && databases.shared.undo === null);
  }

  *#countedLater(steps: PausingReply, command: Command, ceiling: number | null): PausingReply {
    const reply = yield* steps;
    return this.#counted(belowCeiling(this.#state.context, ceiling, reply), command);
  }

  get #atWork(): AtWork {
    const { cause: name, args } = this.#state.databases.shared;
    return { name, args };
  }

  set #atWork({ name, args }: AtWork) {
    const { shared } = this.#state.databases;
    shared.cause = name;
    shared.args = args;
  }

  /** Reads the watched keys of a transaction. Returns whether none of them has changed. */
  #readWatched(opcode: number, reader: ByteReader): boolean {
    const { context, databases } = this.#state;
    let isUnchanged = true;
    for (let left = reader.u32(); left > 0; left--) {
      const store = databases.at(opcode === OPCODE_GROUP_ACROSS ? reader.u16() : context.database);
      const version = reader.f64();
      const key = reader.text();
      if (!store.isUnchanged(key, version)) isUnchanged = false;
    }
    return isUnchanged;
  }

  *#executeGroup(opcode: number, reader: ByteReader, wanted: boolean): PausingReply {
    const isRun = this.#readWatched(opcode, reader) && wanted;
    const count = reader.u32();
    if (!isRun) {
      skipCommands(reader, count);
      return NULL_ARRAY;
    }
    const { context } = this.#state;
    if (!context.isAtomic) return yield* this.#executeCommands(reader, count);
    this.#open(true);
    context.reportCommand('multi');
    const replies = yield* this.#executeCommands(reader, count);
    context.reportCommand('exec');
    return this.#closed(replies);
  }

  /** Returns the replies of a transaction's commands, or the error of the limit that has stopped it. */
  *#executeCommands(reader: ByteReader, count: number): PausingReply {
    const { context } = this.#state;
    const { entryScriptLimits: limits, isAtomic, budget } = context;
    const replies: Reply[] = [];
    let selected = context.database;
    let sharedSteps = limits.steps;
    let words = 0;
    let pauseAtSteps = budget.meter.totalSteps + STEPS_AT_ONCE;
    for (let i = 0; i < count; i++) {
      if (words > WORDS_AT_ONCE || budget.meter.totalSteps > pauseAtSteps) {
        yield* this.#pause(true);
        words = 0;
        pauseAtSteps = budget.meter.totalSteps + STEPS_AT_ONCE;
      }
      const opcode = reader.u16();
      words += 1 + reader.textCount;
      context.select(selected);
      context.databases.closeCold();
      // Below level 6, all scripts of a transaction shared the steps of one script.
      if (!isAtomic) context.scriptLimits = { ...limits, steps: sharedSteps };
      const before = context.stepsSincePause;
      const begun = this.#beginNext(opcode, reader, true);
      sharedSteps = Math.max(sharedSteps - (context.stepsSincePause - before), 0);
      // A database that a script selects applies only until the script ends.
      if (opcode === SELECT.opcode) selected = context.database;
      const reply = isSteps(begun) ? yield* this.#pausing(begun, this.#atWork, i > 0) : begun;
      replies.push(reply);
      if (!isAtomic) continue;
      const left = count - replies.length;
      const stop = isLimitError(reply) ? reply : left > 0 ? budget.recordRefusal(limits) : null;
      if (stop === null) continue;
      skipCommands(reader, left);
      return transactionAborted(stop);
    }
    context.scriptLimits = limits;
    return replies;
  }

  *#executeOnce(reader: ByteReader): PausingReply {
    const id = reader.f64();
    const sequence = reader.f64();
    const { sessions, context, databases } = this.#state;
    const session = sessions.use(id, databases.shared.nowMs);
    const kept = session === undefined ? undefined : sessions.resultOf(session, sequence);
    const isNew = session !== undefined && kept === undefined;
    const opcode = reader.u16();
    const isRefused = isNew && lacksRoomForOnce(context, opcode, reader);
    const reply = yield* this.#executeCommandOrGroup(opcode, reader, isNew && !isRefused);
    assert(databases.shared.undo === null, 'a session keeps only the result of a record that has ended');
    if (session === undefined) return NO_SESSION;
    if (kept === 'forgotten') return RESULT_FORGOTTEN;
    if (kept !== undefined) return kept.reply;
    if (isRefused) return DATA_FULL;
    // The record was not executed, so a retry with the same number must execute it.
    if (context.isAtomic && isLimitError(reply)) return reply;
    sessions.keep(session, sequence, reply);
    return reply;
  }
}

/**
 * Executes the most frequent commands directly on the bytes of a well-formed batch. The result equals that of the command's row, and no limit can stop them.
 *
 * @param at position of the record's opcode
 * @param hash hash of its key
 */
function executePlain(
  context: Context,
  data: Uint8Array,
  view: DataView,
  at: number,
  hash: number,
): Reply | PausingReply | typeof NOT_PLAIN {
  const { store, databases } = context;
  // An observer also needs the arguments as texts.
  if (databases.shared.observer !== null) return NOT_PLAIN;
  const opcode = view.getUint16(at, true);
  if (opcode === MSET) return hasShortPairs(view, at) ? putPairs(context, data, view, at) : NOT_PLAIN;
  if (opcode === DEL || opcode === UNLINK)
    return databases.shared.waited?.hasGaps === true ? NOT_PLAIN : removeKeys(context, data, view, at);
  if (opcode === HSET) return createHash(context, data, view, at, hash);
  if (opcode !== SET && opcode !== GET && opcode !== INCR) return NOT_PLAIN;
  const words = view.getUint32(at + 2, true);
  const keyStart = at + 10;
  const keyEnd = keyStart + view.getUint32(at + 6, true);
  if (opcode === SET) {
    if (words !== 2) return NOT_PLAIN;
    const valueStart = keyEnd + 4;
    const valueBytes = view.getUint32(keyEnd, true);
    if (valueBytes > INLINE_BYTES_MAX) return NOT_PLAIN;
    store.putBytes(hash, data, keyStart, keyEnd, data, valueStart, valueStart + valueBytes);
    return OK;
  }
  if (words !== 1) return NOT_PLAIN;
  const value = store.textOfBytes(hash, data, keyStart, keyEnd);
  if (opcode === GET) return value === undefined ? NIL : (value ?? WRONG_TYPE);
  const number = parseInteger(value ?? '');
  const sum = number === null ? null : addIntegers(number, 1);
  if (sum === null) return NOT_PLAIN;
  const length = digits.write(String(sum));
  store.putBytes(hash, data, keyStart, keyEnd, digits.bytes, 0, length, KEPT_DEADLINE);
  return sum;
}

/** Executes an HSET that creates a small hash. A log of sessions consists mostly of these, so they decide the time of a restart. */
function createHash(
  { store, isAtomic }: Context,
  data: Uint8Array,
  view: DataView,
  at: number,
  hash: number,
): number | typeof NOT_PLAIN {
  const words = view.getUint32(at + 2, true);
  if (store.table.index.candidate(hash) !== NO_REF || words % 2 === 0 || !isAtomic) return NOT_PLAIN;
  const keyStart = at + 10;
  const keyEnd = keyStart + view.getUint32(at + 6, true);
  const size = words >>> 1;
  const packed = packFields(size, new ByteReader(data, keyEnd, view), data);
  if (packed === null) return NOT_PLAIN;
  store.putPacked(hash, data, keyStart, keyEnd, packed);
  return size;
}

/** Whether all keys and values of a command such as MSET are short. */
function hasShortPairs(view: DataView, at: number): boolean {
  const words = view.getUint32(at + 2, true);
  let next = at + 6;
  for (let word = 0; word < words; word++) {
    const bytes = view.getUint32(next, true);
    if (word % 2 === 1 && bytes > INLINE_BYTES_MAX) return false;
    next += 4 + bytes;
  }
  return words % 2 === 0;
}

/** Returns the error of a command that may not begin. Otherwise returns null, and counts the work that is known in advance. */
function refusalOf(
  context: Context,
  command: Command,
  args: readonly string[],
  isInGroup: boolean,
): ErrorReply | null {
  const unpacks = command.cost.unpacks === true && context.level >= PACKED_LEVEL;
  const mayAdd = (command.cost.amplifies === true || unpacks) && isGrowing(command, args);
  return (
    (mayAdd ? context.budget.growthRefusal(isInGroup || unpacks) : null) ?? chargeWork(context, command, args)
  );
}

/** Whether a full store refuses the first attempt of RAFT.ONCE. `reader` is at the words of the command, and stays there. */
function lacksRoomForOnce({ level, budget }: Context, opcode: number, reader: ByteReader): boolean {
  if (level < FULL_ONCE_LEVEL) return false;
  // The session would keep the result, and results are data too.
  if (budget.isReserveSpent()) return true;
  const command = budget.wasFull && !isGroup(opcode) ? commandOfOpcode(opcode) : undefined;
  if (command === undefined) return false;
  const start = reader.position;
  const args = reader.texts();
  reader.moveTo(start);
  return mayGrow(command, args, level);
}

function skipCommands(reader: ByteReader, count: number): void {
  for (let left = count; left > 0; left--) reader.skipCommand();
}

/**
 * Error for an entry that this version cannot execute. Skipping the entry, or one of its commands, would make this replica differ from the others.
 */
export function newerEntry(index: number, why: string): KvError {
  const message = `entry ${index} ${why}, which this version does not know: a newer one wrote it, so run that`;
  return new KvError('batch-format', message);
}
