/**
 * Executes the records of batches. A record is a command, a transaction, or either of them with a session number, which executes at most once.
 *
 * Long commands run in steps. Other commands may run in each pause, so the context of the paused command is restored after the pause.
 *
 * @module
 */
import type { AppliedState } from './applied-state.js';
import { isGroup, OPCODE_GROUP_ACROSS, OPCODE_ONCE } from './batch/batch.js';
import type { ByteReader } from './bytes/byte-reader.js';
import { commandOfOpcode } from './commands/all-commands.js';
import { SELECT } from './commands/databases.js';
import { KEY_COMMANDS } from './commands/keys.js';
import { OPCODE_PREPARE } from './commands/log-commands.js';
import { NO_SESSION, RESULT_FORGOTTEN } from './commands/raft-commands.js';
import { COUNTER_COMMANDS } from './commands/strings/counters.js';
import { STRING_COMMANDS } from './commands/strings/strings.js';
import type { Context } from './execution/command.js';
import { type Command, hasRightArity, isGrowing, type Steps } from './execution/command.js';
import { amplifies } from './execution/entry-budget.js';
import { firstStep, isSteps } from './execution/steps.js';
import { timeRefusal } from './execution/time-budget.js';
import { KvError } from './kv-error.js';
import { NOT_LOOKED_AT } from './lookahead.js';
import { addIntegers, parseInteger } from './numbers/integer.js';
import { LONG_ELEMENTS } from './pausing.js';
import { putPairs, removeKeys } from './plain-keys.js';
import type { ExecutionProgress } from './progress.js';
import { WRONG_TYPE, wrongArity } from './replies/error-replies.js';
import { type ErrorReply, NIL, NULL_ARRAY, OK, type Reply } from './replies/reply.js';
import { INLINE_BYTES_MAX } from './store/key-table.js';
import { KEPT_DEADLINE } from './store/store.js';
import { TextBytes } from './store/text-bytes.js';

/** Maximum number of words that the commands of a transaction may have before it pauses. */
const WORDS_AT_ONCE = 2048;

/** The command being executed, for observers. */
interface AtWork {
  readonly name: string;
  readonly args: readonly string[];
}

export class Records {
  readonly #state: AppliedState;
  readonly #machine: { readonly progress: ExecutionProgress };
  #isHalfDone = false;
  #isInTransaction = false;

  constructor(state: AppliedState, machine: { readonly progress: ExecutionProgress }) {
    this.#machine = machine;
    this.#state = state;
  }

  /** Whether a transaction is paused after it changed something. */
  get isHalfDone(): boolean {
    return this.#isHalfDone;
  }

  /**
   * Starts the next record.
   *
   * @param hash hash of the command's first key, or `NOT_LOOKED_AT`
   */
  begin(reader: ByteReader, data: Uint8Array, view: DataView, hash: number): Reply | Steps {
    const { context } = this.#state;
    this.#machine.progress.atCommand();
    if (hash !== NOT_LOOKED_AT && context.budget.replyRefusal === null) {
      const reply = executePlain(context, data, view, reader.position, hash);
      if (reply !== NOT_PLAIN) {
        const at = reader.position;
        reader.skipCommand();
        if (!isSteps(reply)) return this.#counted(reply);
        // `args` stays empty: only an observer reads it, and there is no observer here.
        return this.#pausing(reply, {
          name: commandOfOpcode(view.getUint16(at, true))?.name ?? '',
          args: [],
        });
      }
    }
    const opcode = reader.u16();
    if (opcode === OPCODE_ONCE) return firstStep(this.#executeOnce(reader));
    if (isGroup(opcode)) return firstStep(this.#executeGroup(opcode, reader, true));
    const begun = this.#beginNext(opcode, reader, hash);
    return isSteps(begun) ? this.#pausing(begun, this.#atWork) : begun;
  }

  /** Reads the record and, if `wanted`, executes it. */
  *#executeCommandOrGroup(opcode: number, reader: ByteReader, wanted: boolean): Steps {
    if (isGroup(opcode)) return yield* this.#executeGroup(opcode, reader, wanted);
    if (!wanted) {
      reader.skipTexts();
      return null;
    }
    const begun = this.#beginNext(opcode, reader);
    return isSteps(begun) ? yield* this.#pausing(begun, this.#atWork) : begun;
  }

  /**
   * Runs `steps` and restores the command's context after each pause.
   *
   * @param isHalfDone whether a read during a pause would see a half-executed transaction
   */
  *#pausing(steps: Steps, atWork: AtWork, isHalfDone = false): Steps {
    for (;;) {
      this.#atWork = atWork;
      const { done, value } = steps.next();
      if (done === true) return value;
      yield* this.#pause(isHalfDone || this.#state.context.isHalfDone);
    }
  }

  *#pause(isHalfDone: boolean): Generator<undefined, void> {
    const { context } = this.#state;
    const { store } = context;
    this.#isHalfDone = isHalfDone;
    yield;
    this.#isHalfDone = false;
    context.store = store;
  }

  /**
   * Starts the command whose words the reader reads next.
   *
   * @param hash hash of its first key, or `NOT_LOOKED_AT`
   */
  #beginNext(opcode: number, reader: ByteReader, hash = NOT_LOOKED_AT): Reply | Steps {
    const { context } = this.#state;
    if (opcode === OPCODE_PREPARE) {
      reader.skipTexts();
      return OK;
    }
    const command = commandOfOpcode(opcode);
    if (command === undefined) throw newerEntry(this.#state.lastApplied, `holds command number ${opcode}`);
    if (reader.textCount > LONG_ELEMENTS) return this.#beginLater(command, reader);
    const args = reader.texts();
    if (hash !== NOT_LOOKED_AT) context.store.expect(args[0] ?? '', hash);
    return this.#beginCommand(command, args);
  }

  /** Reads the words of a long command in steps: reading a hundred thousand words at once would block other commands too long. */
  *#beginLater(command: Command, reader: ByteReader): Steps {
    const begun = this.#beginCommand(command, yield* reader.manyTexts());
    return isSteps(begun) ? yield* this.#pausing(begun, this.#atWork) : begun;
  }

  #beginCommand(command: Command, args: readonly string[]): Reply | Steps {
    if (!hasRightArity(command, args.length)) return wrongArity(command.name);
    this.#atWork = { name: command.name, args };
    this.#machine.progress.atCommand(command.opcode);
    const refusal = this.#refusalOf(command, args);
    if (refusal !== null) return refusal;
    const begun = (command.begin ?? command.execute)(this.#state.context, args);
    return isSteps(begun) ? this.#countedLater(begun, command) : this.#counted(begun, command);
  }

  /** Returns the error of a command that the budget of the entry has no room for. */
  #refusalOf(command: Command, args: readonly string[]): ErrorReply | null {
    const { context } = this.#state;
    const { budget } = context;
    const { replyRefusal } = budget;
    if (replyRefusal !== null && !alwaysRuns(command)) return replyRefusal;
    const mayAdd = amplifies(command) && isGrowing(command, args);
    return (
      (mayAdd ? budget.growthRefusal(this.#isInTransaction) : null) ??
      timeRefusal(context, command, args, this.#isInTransaction)
    );
  }

  /** Short replies do not count, so that the fast path for plain commands counts the same as the command table. */
  #counted(reply: Reply, command?: Command): Reply {
    const isLong = typeof reply === 'string' || (typeof reply === 'object' && reply !== OK);
    return isLong ? this.#state.context.budget.counted(reply, command?.access === 'write') : reply;
  }

  *#countedLater(steps: Steps, command: Command): Steps {
    return this.#counted(yield* steps, command);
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

  *#executeGroup(opcode: number, reader: ByteReader, wanted: boolean): Steps {
    const { context } = this.#state;
    let selected = context.database;
    let execute = wanted;
    const watchCount = reader.u32();
    for (let i = 0; i < watchCount; i++) {
      const database = opcode === OPCODE_GROUP_ACROSS ? reader.u16() : selected;
      const version = reader.f64();
      const key = reader.text();
      const store = this.#state.databases.at(database);
      if ((store.head(key)?.version ?? 0) !== version || store.fields.areDue(key)) execute = false;
    }
    const count = reader.u32();
    const replies: Reply[] = [];
    const { scriptLimits } = context;
    // No other command runs between the commands of a transaction, so all its scripts share the step limit of one script.
    let stepsLeft = scriptLimits.steps;
    let words = 0;
    this.#isInTransaction = true;
    for (let i = 0; i < count; i++) {
      if (words > WORDS_AT_ONCE) {
        yield* this.#pause(execute);
        words = 0;
      }
      const next = reader.u16();
      words += 1 + reader.textCount;
      if (!execute) {
        reader.skipTexts();
        continue;
      }
      context.select(selected);
      context.scriptLimits =
        stepsLeft === scriptLimits.steps ? scriptLimits : { ...scriptLimits, steps: stepsLeft };
      const before = context.scriptSteps;
      const begun = this.#beginNext(next, reader);
      stepsLeft = Math.max(stepsLeft - (context.scriptSteps - before), 0);
      // A database that a script selects applies only until the script ends.
      if (next === SELECT.opcode) selected = context.database;
      replies.push(isSteps(begun) ? yield* this.#pausing(begun, this.#atWork, i > 0) : begun);
    }
    this.#isInTransaction = false;
    context.scriptLimits = scriptLimits;
    return execute ? replies : NULL_ARRAY;
  }

  *#executeOnce(reader: ByteReader): Steps {
    const id = reader.f64();
    const sequence = reader.f64();
    const sessions = this.#state.sessions;
    const session = sessions.use(id, this.#state.databases.shared.nowMs);
    const kept = session === undefined ? undefined : sessions.resultOf(session, sequence);
    const isNew = session !== undefined && kept === undefined;
    const reply = yield* this.#executeCommandOrGroup(reader.u16(), reader, isNew);
    if (session === undefined) return NO_SESSION;
    if (kept === 'forgotten') return RESULT_FORGOTTEN;
    if (kept !== undefined) return kept.reply;
    sessions.keep(session, sequence, reply);
    return reply;
  }
}

/**
 * Error for an entry that this version cannot execute. Skipping the entry, or one of its commands, would make this replica differ from the others.
 */
export function newerEntry(index: number, why: string): KvError {
  const message = `entry ${index} ${why}, which this version does not know: a newer one wrote it, so run that`;
  return new KvError('batch-format', message);
}

/** Commands that run although the replies of their entry are too large. Later commands depend on SELECT, and gateways put back elements with the others. */
const ALWAYS_RUN = new Set(['lpush', 'rpush', 'zadd', 'select']);
const alwaysRuns = ({ name, family }: Command): boolean => family === 'raft' || ALWAYS_RUN.has(name);

const opcodeOf = (name: string): number =>
  [...STRING_COMMANDS, ...COUNTER_COMMANDS, ...KEY_COMMANDS].find(command => command.name === name)?.opcode ??
  -1;
const SET = opcodeOf('set');
const GET = opcodeOf('get');
const INCR = opcodeOf('incr');
const MSET = opcodeOf('mset');
const DEL = opcodeOf('del');
const UNLINK = opcodeOf('unlink');

const digits = new TextBytes();

/** Returned if the command was not executed here: `Command.execute` must execute it. */
const NOT_PLAIN: unique symbol = Symbol('not plain');

/**
 * Executes the record of a well-formed batch whose opcode is at `at`, if it is one of these commands.
 *
 * @param hash hash of its key
 */
function executePlain(
  context: Context,
  data: Uint8Array,
  view: DataView,
  at: number,
  hash: number,
): Reply | Steps | typeof NOT_PLAIN {
  const { store, databases } = context;
  // An observer also needs the arguments as texts.
  if (databases.shared.observer !== null) return NOT_PLAIN;
  const opcode = view.getUint16(at, true);
  if (opcode === MSET) return hasShortPairs(view, at) ? putPairs(context, data, view, at) : NOT_PLAIN;
  if (opcode === DEL || opcode === UNLINK) return removeKeys(context, data, view, at);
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
