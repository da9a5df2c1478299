/**
 * One end of a migration in memory, which consists only of a state machine.
 *
 * @module
 */
import type { CommandWords, PlainReply, StoreEnd } from '../../src/ops/migrate/store-end.ts';
import { appendCommand } from '../../src/store/kv/admission.ts';
import { stampTime } from '../../src/store/kv/batch/batch.ts';
import { BatchBuilder } from '../../src/store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../src/store/kv/commands/all-commands.ts';
import { isArrayReply, type Reply } from '../../src/store/kv/replies/reply.ts';
import { StateMachine } from '../../src/store/kv/state-machine.ts';

export class MemoryStore implements StoreEnd {
  readonly name: string;
  readonly #machine = new StateMachine();
  /** Number of calls of `write`. */
  writes = 0;
  /** Changes each command before its execution. By default commands stay unchanged. */
  spoil: (words: CommandWords) => CommandWords = words => words;

  constructor(name: string) {
    this.name = name;
  }

  async read(commands: readonly CommandWords[]): Promise<readonly PlainReply[]> {
    return commands.map(words => plain(this.#machine.readWords(words, Date.now())));
  }

  async write(commands: readonly CommandWords[]): Promise<void> {
    this.writes++;
    const builder = new BatchBuilder();
    for (const words of commands) {
      const [name = '', ...args] = this.spoil(words);
      const command = commandNamed(name);
      if (command !== undefined) appendCommand(builder, command, args);
    }
    const batch = builder.finish(1, 1, 0);
    stampTime(batch, Date.now());
    this.#machine.apply(this.#machine.lastApplied + 1, 1, batch);
  }

  close(): void {
    // There is nothing to close.
  }
}

function plain(reply: Reply): PlainReply {
  if (reply === null || typeof reply !== 'object') return reply;
  if (isArrayReply(reply)) return reply.map(plain);
  if (reply.kind === 'map' || reply.kind === 'set' || reply.kind === 'pairs') return reply.items.map(plain);
  if (reply.kind === 'double') return String(reply.value);
  if (reply.kind === 'simple') return reply.text;
  throw new Error(`unexpected ${reply.kind}`);
}
