/**
 * The context in which a command runs. One object lives as long as the state machine; its fields describe the command being executed.
 *
 * @module
 */

import { ENGINE_MATH, type MathFunctions, PORTABLE_MATH } from '../../math/math-functions.ts';
import { SubscriberCounts } from '../channels/subscriber-counts.ts';
import { Glob } from '../glob.ts';
import {
  ATOMIC_LEVEL,
  BOUNDED_LEVEL,
  DATA_COST_LEVEL,
  levelOfOpcode,
  MICROSECOND_LEVEL,
  NEWEST_LEVEL,
  PACKED_LEVEL,
  PORTABLE_MATH_LEVEL,
  REDIS_8_LEVEL,
  UNIX_TIME_LEVEL,
} from '../level.ts';
import { DEFAULT_SCRIPT_LIMITS, MAX_NAME_BYTES, type ScriptLimits } from '../limits.ts';
import { LoggedLimit } from '../logged-limit.ts';
import { MICROS_PER_MS } from '../numbers/microseconds.ts';
import type { Pausing } from '../pausing.ts';
import type { LoadedScripts } from '../scripts/loaded-scripts.ts';
import { ScriptHome } from '../scripts/script-home.ts';
import type { ScriptRunner } from '../scripts/script-runner.ts';
import { Sessions } from '../sessions.ts';
import { Databases } from '../store/databases.ts';
import type { Saveable } from '../store/rollback-log.ts';
import type { Store } from '../store/store.ts';
import { MARK_LEVEL, markUnix } from '../store/unix-deadline.ts';
import { mix, mixNumber } from '../values/content-hash.ts';
import { ExpiringHash } from '../values/expiring-hash.ts';
import type { HashValue } from '../values/hash-value.ts';
import type { ListValue } from '../values/list-value.ts';
import type { ReadableText } from '../values/paged-text.ts';
import type { SetValue } from '../values/set-value.ts';
import type { CollectionName, CollectionValue, Value } from '../values/value-types.ts';
import type { ChannelListener } from './channel-listener.ts';
import { EntryBudget, maxResultBytes } from './entry-budget.ts';
import { ReadClock } from './read-clock.ts';
import { RecordLocks } from './record-locks.ts';
import { WorkMeter } from './work-meter.ts';

/** `Row` is a row of the command table. Commands use this class as `Context`. */
export class CommandContext<Row extends { readonly opcode: number }> {
  readonly databases: Databases;
  /** The database that the command works on. */
  store: Store;
  readonly sessions: Sessions;
  /** Log time for TTL replies of reads. It may be ahead of the log, if the reader knows a later time. */
  clockMs = 0;
  readClock = new ReadClock();
  /** Whether the present record has read TIME. */
  hasReadTime = false;
  /** Level at which the batch was written. A command may behave differently from a later level on. */
  level = NEWEST_LEVEL;
  /** Maximum length of a string value in bytes. */
  valueLimit = 0;
  /** Limits of the next script. */
  scriptLimits: ScriptLimits = DEFAULT_SCRIPT_LIMITS;
  /** Limits in the header of the entry. */
  entryScriptLimits: ScriptLimits = DEFAULT_SCRIPT_LIMITS;
  /** Time since the entry last paused, in steps of Lua. It decides only when to pause next. */
  stepsSincePause = 0;
  readonly locks = new RecordLocks();
  /** Number of messages that commands in the log have published. It is no part of the state. */
  publishedCount = 0;
  readonly subscribers = new SubscriberCounts();
  /** Null if this replica has no gateway. */
  channels: ChannelListener | null = null;
  /** Whether this node has submitted the batch, and so sends its replies. The state must not depend on it. */
  isOwnBatch = false;
  /** Raft id of the node that has submitted the batch. */
  origin = 0;
  /** Called every few milliseconds during work that cannot pause, such as a script. It must not touch the state. */
  keepAlive: () => void = () => {};
  /** Cache of compiled scripts. Short-lived states share one `ScriptHome`, otherwise each would compile every script again. */
  scriptHome = new ScriptHome();
  readonly loggedLimit = new LoggedLimit();
  /** The letters of `notify-keyspace-events`; null if no client has set them. No command reads them, so the hash leaves them out. */
  keyEvents: string | null = null;
  readonly budget = new EntryBudget(() => this.dataBytes);
  /** Reads have a meter of their own, because they run in the pauses of an entry, and on one replica only. */
  readMeter = new WorkMeter();
  readonly #findCommand: (name: string) => Row | undefined;
  /** Whether a command is paused in the middle of a change. Reads must wait then. */
  isHalfDone = false;
  /** Whether the store holds only the keys that the command names. Scripts can use no other keys then. */
  isPartial = false;
  #seed = 0;
  /** Differs between entries, and between reads. The state of `random` has too few bits for that. */
  seedSalt = 0;

  constructor(databases: Databases, sessions: Sessions, commandNamed: (name: string) => Row | undefined) {
    this.databases = databases;
    this.store = databases.at(0);
    this.sessions = sessions;
    this.#findCommand = commandNamed;
  }

  /** Returns a command that scripts may call. Commands of a later level are left out, so that an old log entry keeps its result. */
  commandNamed(name: string): Row | undefined {
    const command = this.#findCommand(name);
    return command === undefined || levelOfOpcode(command.opcode) > this.level ? undefined : command;
  }

  /** Whether the limits of `BOUNDED_LEVEL` apply. They apply to reads at every level, because no other replica has to agree with a read. */
  get isBounded(): boolean {
    return this.level >= BOUNDED_LEVEL || this.databases.shared.tally.isReading;
  }

  /** Whether a limit stops and undoes the whole record (`ATOMIC_LEVEL`). */
  get isAtomic(): boolean {
    return this.level >= ATOMIC_LEVEL;
  }

  /** Call this before a part of the state changes that is not a key, so that an undo can restore it. */
  save(part: Saveable): void {
    this.databases.shared.undo?.save(part);
  }

  /** Memory in bytes of keys and values including their overhead, loaded scripts and stored session results. */
  get dataBytes(): number {
    return this.dataBytesAt(this.level);
  }

  /** Returns `dataBytes` as a format level counts it. */
  dataBytesAt(level: number): number {
    const { databases, sessions, scripts } = this;
    const bytes = databases.byteSize + sessions.byteSize + scripts.byteSize;
    if (level < DATA_COST_LEVEL) return bytes;
    return bytes + this.extraBytes - (level < PACKED_LEVEL ? 0 : databases.savedBytes);
  }

  /** What `DATA_COST_LEVEL` adds to the size of the data. */
  get extraBytes(): number {
    return this.databases.extraBytes + this.sessions.extraBytes + this.scripts.extraBytes;
  }

  /** Limit on the bytes that one command may collect from other keys. */
  get maxResultBytes(): number {
    return this.isBounded ? maxResultBytes(this.dataBytes) : Number.POSITIVE_INFINITY;
  }

  /** The data limit of the batch. A read takes the last limit in the log, because no other replica has to agree with it. */
  get dataLimitBytes(): number {
    return this.databases.shared.tally.isReading ? this.loggedLimit.lastLimitBytes : this.budget.limitBytes;
  }

  /** Whether a new consumer group, consumer, library or function may not have this name. */
  isNameTooLong(name: string): boolean {
    return name.length > MAX_NAME_BYTES && this.isBounded;
  }

  /** Meter of the command that is beginning. */
  get meter(): WorkMeter {
    return this.databases.shared.tally.isReading ? this.readMeter : this.budget.meter;
  }

  /** Counts the steps of the last run of Lua code. */
  countScript(): void {
    this.stepsSincePause += this.runner.stepsTaken;
    this.meter.scriptSteps += this.runner.stepsTaken;
  }

  readonly glob = (pattern: string): Glob => new Glob(pattern, this.isBounded, this.meter);

  get scripts(): LoadedScripts {
    return this.scriptHome.loaded;
  }

  get runner(): ScriptRunner {
    if (this.level >= REDIS_8_LEVEL) return this.scriptHome.runner('redis-8');
    if (this.level >= PORTABLE_MATH_LEVEL) return this.scriptHome.runner('revised');
    return this.scriptHome.runner(this.isBounded ? 'bounded' : 'legacy');
  }

  get math(): MathFunctions {
    return this.level >= PORTABLE_MATH_LEVEL ? PORTABLE_MATH : ENGINE_MATH;
  }

  /** Number of the database that the command works on. */
  get database(): number {
    return this.store.database;
  }

  /** Reports a command of the batch for MONITOR. The gateway of this node shows the commands of its own clients when they arrive. */
  reportCommand(name: string, args: readonly string[] = []): void {
    if (!this.isOwnBatch)
      this.databases.shared.observer?.called?.([name, ...args], this.database, this.origin);
  }

  /** Selects a database for the rest of the record. */
  select(database: number): void {
    this.store = this.databases.at(database);
  }

  /** Log time in ms. */
  get nowMs(): number {
    return this.store.nowMs;
  }

  /** Difference between log time and Unix time in ms (log time minus Unix time). */
  get aheadMs(): number {
    return this.store.aheadMs;
  }

  /** Converts log time to the time that scripts and stream ids show. Below `UNIX_TIME_LEVEL`, they show log time itself. */
  shownTime(logTimeMs: number): number {
    return this.level < UNIX_TIME_LEVEL ? logTimeMs : Math.max(0, logTimeMs - this.store.aheadMs);
  }

  get logTimeMicros(): number {
    const { nowMs, micros } = this.databases.shared;
    return nowMs * MICROS_PER_MS + micros;
  }

  /** Returns the Unix time in µs that TIME shows. It stays the same throughout a record or a read. */
  readTime(): number {
    const { isReading } = this.databases.shared.tally;
    if (!isReading && this.level < MICROSECOND_LEVEL)
      return Math.floor(this.shownTime(this.clockMs)) * MICROS_PER_MS;
    if (!isReading) this.hasReadTime = true;
    const micros = isReading ? this.readClock.show(this.logTimeMicros) : this.logTimeMicros;
    return Math.max(0, micros - this.aheadMs * MICROS_PER_MS);
  }

  /** Returns the deadline in log time for a key that expires at a Unix time, given in whole ms. */
  deadlineAtUnix(unixMs: number): number {
    const deadlineMs = unixMs + this.store.aheadMs;
    return this.level < MARK_LEVEL ? deadlineMs : markUnix(deadlineMs);
  }

  seedRandom(seed: number): void {
    this.#seed = seed;
  }

  /** State of the random number generator. `seedRandom` with this value continues the sequence. */
  get seed(): number {
    return this.#seed;
  }

  /** Returns a random integer from 0 to `bound - 1`. Commands in the log get the same number on every replica. */
  random(bound: number): number {
    this.#seed = nextSeed(this.#seed);
    return numberOf(this.#seed) % bound;
  }

  /** Returns the first state of `math.random` for the next script. It has 48 bits, so that the random ids of different scripts do not repeat. */
  scriptSeed(): number {
    if (this.level < REDIS_8_LEVEL) return this.random(2 ** 31);
    const high = mixNumber(mixNumber(1, this.seedSalt), this.clockMs) & 0xffff;
    return high * 2 ** 32 + this.random(2 ** 32);
  }

  /** Returns a generator like `random` for a command that pauses: commands that run in the pauses do not change its sequence. */
  ownRandom(): (bound: number) => number {
    let seed = this.random(2 ** 32);
    return bound => {
      seed = nextSeed(seed);
      return numberOf(seed) % bound;
    };
  }

  /** Pauses in the middle of a change. */
  *pauseHalfDone(): Pausing<void> {
    this.isHalfDone = true;
    yield;
    this.isHalfDone = false;
  }

  /** Returns the string at `key`, undefined if the key is missing, or `WRONG` if the key holds another type. */
  string(key: string): string | WrongType | undefined {
    const text = this.store.text(key);
    return text === null ? WRONG : text;
  }

  /** Like `string`, for a command that reads only a part of the string. */
  stringParts(key: string): ReadableText | WrongType | undefined {
    const entry = this.store.get(key);
    if (entry === undefined) return undefined;
    return typeof entry.value === 'string' ? this.store.partsOf(entry, entry.value) : WRONG;
  }

  /** Returns the collection at `key`; undefined and `WRONG` as in `string`. */
  collection<Name extends CollectionName>(
    key: string,
    type: Name,
  ): CollectionNamed<Name> | WrongType | undefined {
    const value = this.store.get(key)?.value;
    if (value === undefined) return undefined;
    return isNamed(value, type) ? value : WRONG;
  }

  list(key: string): ListValue | WrongType | undefined {
    return this.collection(key, 'list');
  }

  /** Returns the hash at `key` for reading, without its expired fields. */
  hash(key: string): HashValue | WrongType | undefined {
    const hash = this.collection(key, 'hash');
    return hash instanceof ExpiringHash ? hash.livingAt(this.nowMs) : hash;
  }

  set(key: string): SetValue | WrongType | undefined {
    return this.collection(key, 'set');
  }
}

const nextSeed = (seed: number): number => (seed + 0x9e3779b9) | 0;
const numberOf = (seed: number): number => mix(0x2545f491, seed) >>> 0;

export type CollectionNamed<Name> = Extract<CollectionValue, { readonly type: Name }>;

export function isNamed<Name extends CollectionName>(
  value: Value,
  name: Name,
): value is CollectionNamed<Name> {
  return typeof value !== 'string' && value.type === name;
}

/** Returns the context of an empty store: a command that runs there reports wrong arguments and changes nothing. */
export const emptyContext = <Row extends { readonly opcode: number }>(): CommandContext<Row> =>
  new CommandContext<Row>(new Databases(), new Sessions(), () => undefined);

/** Returned instead of a value if the key holds a type that the command does not work on. */
export const WRONG: unique symbol = Symbol('wrong type');
export type WrongType = typeof WRONG;
