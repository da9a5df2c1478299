/**
 * The commands that a client queues between MULTI and EXEC.
 *
 * Commands on keys become one record in the log, so they are executed completely or not at all. Gateway commands run after them, and only
 * if they were executed.
 *
 * @module
 */

import type { CommandArguments } from '../../store/engine/engine.ts';
import type { BatchBuilder, WatchedKey } from '../../store/kv/batch/batch-builder.ts';
import { OPCODE_PUBLISH } from '../../store/kv/commands/log-commands.ts';
import type { Command } from '../../store/kv/execution/command.ts';
import type { Reply } from '../../store/kv/replies/reply.ts';
import { encodeCommand, type StoreCommand } from './batching/segment.ts';
import { loggedWords, type Message, messageOf } from './message.ts';

interface OtherCommand {
  readonly args: CommandArguments;
  readonly run: () => Promise<Reply>;
}

export class Transaction {
  readonly #queued: StoreCommand[] = [];
  /** Gateway commands by their position among all queued commands. */
  readonly #others = new Map<number, OtherCommand>();
  bytes = 0;
  /** Whether a command was refused while it was queued. EXEC must then abort. */
  failed = false;
  /** The client's database after the transaction; null if the transaction does not change it. */
  selects: number | null = null;

  get length(): number {
    return this.#queued.length + this.#others.size;
  }

  /** Gateway commands by their position among all queued commands. */
  get others(): ReadonlyMap<number, OtherCommand> {
    return this.#others;
  }

  /** All queued commands, each with its name first. */
  get commands(): readonly CommandArguments[] {
    return [...this.#queued, ...this.#others.values()].map(({ args }) => args);
  }

  /** Queued commands that go through the log. */
  get storeCommands(): readonly StoreCommand[] {
    return this.#queued;
  }

  /** Whether any queued command goes through the log. */
  get hasStoreCommands(): boolean {
    return this.#queued.length > 0;
  }

  add(command: Command, args: CommandArguments, bytes: number): void {
    this.#queued.push({ command, args });
    this.bytes += bytes;
  }

  addOther(other: OtherCommand, bytes: number): void {
    this.#others.set(this.length, other);
    this.bytes += bytes;
  }

  /** The messages of PUBLISH and SPUBLISH that are queued as gateway commands, by their position among all queued commands. */
  get messages(): ReadonlyMap<number, Message> {
    const messages = new Map<number, Message>();
    for (const [place, { args }] of this.#others) {
      const message = messageOf(args);
      if (message !== null) messages.set(place, message);
    }
    return messages;
  }

  /**
   * @param watched nothing is executed if one of these keys has changed
   * @param logged messages that go through the log, by their position
   */
  encode(builder: BatchBuilder, watched: readonly WatchedKey[], logged?: ReadonlyMap<number, Message>): void {
    builder.openGroup(watched);
    let next = 0;
    for (let place = 0; place < this.length; place++) {
      const message = logged?.get(place);
      const queued = this.#others.has(place) ? undefined : this.#queued[next++];
      if (message !== undefined) builder.append(OPCODE_PUBLISH, loggedWords(message));
      else if (queued !== undefined) encodeCommand(builder, queued.command, queued.args);
    }
    builder.closeGroup();
  }
}
