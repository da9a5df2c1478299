/**
 * The part of a connection's pipeline that is executed at once. It contains store commands in order, and the gateway's own replies in
 * between.
 *
 * @module
 */

import type { CommandArguments } from '../../../store/engine/engine.ts';
import { assert } from '../../../store/kv/assert.ts';
import type { BatchBuilder } from '../../../store/kv/batch/batch-builder.ts';
import { TIME } from '../../../store/kv/commands/time.ts';
import { type Command, readingWords } from '../../../store/kv/execution/command.ts';
import { isArrayReply, type Reply } from '../../../store/kv/replies/reply.ts';
import type { CachedRead } from '../tracking/tracked-client.ts';
import { isDumping, replyForClient } from './portable-dumps.ts';

/** Encodes a log record that is not a plain command: a transaction, or a command of a session. */
export type RecordEncoder = (builder: BatchBuilder) => void;

export interface StoreCommand {
  readonly command: Command;
  /** Command name first. */
  readonly args: CommandArguments;
}

interface LocalReply {
  /** Number of store commands that are answered before this reply. */
  readonly after: number;
  readonly reply: Reply;
}

interface Rest extends Pick<Segment, 'commands' | 'args' | 'locals' | 'selects'> {
  readonly special: Map<number, RecordEncoder>;
}

/** A connection reuses its segments. */
export class Segment {
  /**
   * The commands, each with its arguments in `args` at the same index. Each command has one reply. Null stands for a record that an encoder
   * writes.
   */
  readonly commands: (Command | null)[] = [];
  /** Command name first. */
  readonly args: CommandArguments[] = [];
  readonly locals: LocalReply[] = [];
  /** The commands whose replies the client may cache. */
  readonly reads: CachedRead[] = [];
  /** The commands inside the transactions of this segment. */
  readonly grouped: StoreCommand[] = [];
  #special: Map<number, RecordEncoder> | null = null;
  /** The commands of each transaction that has a DUMP, by the arguments of its EXEC. */
  #dumping: Map<CommandArguments | undefined, readonly StoreCommand[]> | null = null;
  /** The database of all commands in this segment. */
  database = 0;
  /** The client's database after the last command, if that command is a transaction with SELECT; null if the database does not change. */
  selects: number | null = null;
  /** Whether the segment goes through the log. */
  hasWrite = false;
  /** Whether `CLIENT PAUSE WRITE` holds the segment. A transaction of reads goes through the log, but changes nothing. */
  changesData = false;
  bytes = 0;
  /** Number of reads and scripts, also inside transactions. Their replies can be much larger than the commands. */
  queries = 0;
  submittedAtMs = 0;
  /** Whether the segment was submitted before. */
  isRest = false;
  /** The commands that the store has deferred. They become this segment when the others are answered. */
  #rest: Rest | null = null;
  /** The arguments of the commands and the gateway's own replies, in the client's order. No retry changes this list. */
  readonly #asked: (CommandArguments | Reply)[] = [];
  #answered = 0;

  get isEmpty(): boolean {
    return this.commands.length === 0 && this.locals.length === 0;
  }

  /** Whether the store has deferred commands of this segment. */
  get hasRest(): boolean {
    return this.#rest !== null;
  }

  get length(): number {
    return this.commands.length + this.locals.length;
  }

  get hasScript(): boolean {
    const isScript = (command: Command | null): boolean => command?.family === 'scripting';
    return this.commands.some(isScript) || this.grouped.some(each => isScript(each.command));
  }

  /** Whether the segment may read TIME outside the log. The leader gives a read its time after it has stamped a write that has followed at once. */
  get mayReadTime(): boolean {
    return !this.hasWrite && (this.commands.includes(TIME) || this.hasScript);
  }

  /** Whether commands for this database can join the segment. All commands of a segment use the same database. */
  isIn(database: number): boolean {
    return this.selects === null && this.database === database;
  }

  add(command: Command, args: CommandArguments, bytes: number): void {
    const reading = command.access === 'write' ? readingWords(command, args) : null;
    this.commands.push(command);
    this.args.push(reading ?? args);
    this.#asked.push(reading ?? args);
    this.bytes += bytes;
    if (isQuery(command)) this.queries++;
    if (command.access === 'write' && reading === null) this.hasWrite = true;
    this.changesData ||= mayChangeData({ command, args });
  }

  /**
   * Adds a log record that is not a plain command. If the record is a transaction, `grouped` contains the commands of that transaction.
   */
  addSpecial(
    args: CommandArguments,
    bytes: number,
    encode: RecordEncoder,
    grouped?: readonly StoreCommand[],
  ): void {
    const commands = grouped ?? [];
    this.changesData ||= grouped?.some(mayChangeData) ?? true;
    for (const each of commands) {
      this.grouped.push(each);
      if (isQuery(each.command)) this.queries++;
    }
    if (commands.some(each => isDumping(each.command)))
      this.#dumping = (this.#dumping ?? new Map()).set(args, commands);
    this.#special ??= new Map();
    this.#special.set(this.commands.length, encode);
    this.commands.push(null);
    this.args.push(args);
    this.#asked.push(args);
    this.bytes += bytes;
    this.hasWrite = true;
  }

  /** Appends the commands of a segment without writes, as the engine takes them. */
  appendReads(reads: CommandArguments[]): void {
    let position = 0;
    for (const args of this.args) {
      const name = this.commands[position++]?.variantName;
      reads.push(name === undefined ? args : [name, ...args.slice(1)]);
    }
  }

  addLocal(reply: Reply): void {
    this.locals.push({ after: this.commands.length, reply });
    this.#asked.push(reply);
  }

  /** Returns what the client gets for the reply of the store to the command at `position`. */
  forClient(position: number, reply: Reply): Reply {
    const grouped = this.#dumping?.get(this.args[position]);
    if (grouped === undefined || !isArrayReply(reply)) return replyForClient(this.commands[position], reply);
    return reply.map((item, at) => replyForClient(grouped[at]?.command, item));
  }

  /** Call this for each reply, with the arguments of its command or with the gateway's own reply. */
  countReply(asked: CommandArguments | Reply | undefined): void {
    assert(this.#asked[this.#answered++] === asked, 'replies leave in the order of the commands');
  }

  encode(builder: BatchBuilder): void {
    const { commands, args } = this;
    for (let position = 0; position < commands.length; position++) {
      const command = commands[position] ?? null;
      if (command !== null) encodeCommand(builder, command, args[position] ?? []);
      else this.#special?.get(position)?.(builder);
    }
  }

  /** Shortens the segment to its first `count` commands. `next` then continues with the others. */
  deferFrom(count: number): void {
    const localCount = this.locals.findLastIndex(({ after }) => after <= count) + 1;
    const special = [...(this.#special ?? [])].map(([at, encode]) => [at - count, encode] as const);
    this.#rest = {
      commands: this.commands.splice(count),
      args: this.args.splice(count),
      locals: this.locals.splice(localCount).map(({ after, reply }) => ({ after: after - count, reply })),
      special: new Map(special.filter(([at]) => at >= 0)),
      selects: this.selects,
    };
    this.selects = null;
  }

  /** Prepares the whole segment for another attempt, and so undoes `deferFrom`. */
  rewind(): void {
    const rest = this.#rest;
    this.isRest = true;
    if (rest === null) return;
    this.#rest = null;
    const count = this.commands.length;
    this.commands.push(...rest.commands);
    this.args.push(...rest.args);
    for (const { after, reply } of rest.locals) this.locals.push({ after: after + count, reply });
    this.selects = rest.selects;
  }

  /** Removes the answered commands. The segment is empty afterwards, unless the store has deferred some of its commands. */
  next(): void {
    const rest = this.#rest;
    if (rest === null) {
      this.clear();
      return;
    }
    this.#rest = null;
    this.isRest = true;
    replace(this.commands, rest.commands);
    replace(this.args, rest.args);
    replace(this.locals, rest.locals);
    this.#special = rest.special;
    this.selects = rest.selects;
  }

  clear(): void {
    this.#rest = null;
    this.isRest = false;
    this.#answered = 0;
    empty(this.#asked);
    empty(this.commands);
    empty(this.args);
    empty(this.locals);
    empty(this.reads);
    empty(this.grouped);
    this.#special = null;
    this.#dumping = null;
    this.selects = null;
    this.hasWrite = false;
    this.changesData = false;
    this.bytes = 0;
    this.queries = 0;
  }
}

/** SELECT is a store command only in a transaction. As in Redis, the cache of scripts does not count as data. */
export function mayChangeData({ command, args }: StoreCommand): boolean {
  if (command.access !== 'write' || command.name === 'select' || command.name === 'script') return false;
  if (command.readingSubcommands?.includes(args[1]?.toLowerCase() ?? '')) return false;
  return readingWords(command, args) === null;
}

const isQuery = ({ access, family }: Command): boolean => access === 'read' || family === 'scripting';

/** Arrays up to this length are emptied item by item. An array whose length is set to 0 frees its memory and must allocate it again. */
const FEW = 32;

function empty(items: unknown[]): void {
  if (items.length > FEW) items.length = 0;
  else while (items.length > 0) items.pop();
}

function replace<Item>(items: Item[], others: readonly Item[]): void {
  items.length = 0;
  for (const item of others) items.push(item);
}

/** @param words command name first */
export function encodeCommand(builder: BatchBuilder, command: Command, words: CommandArguments): void {
  builder.open(command.opcode, words.length - 1);
  for (let i = 1; i < words.length; i++) builder.argumentText(words[i] ?? '');
}
