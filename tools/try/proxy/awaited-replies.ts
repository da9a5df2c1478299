/**
 * The commands of one connection that the server has not answered yet, in order. Commands whose replies are only counted take no memory.
 *
 * @module
 */
import type { CommandArguments } from '../../../src/store/engine/engine.ts';
import type { ErrorReply } from '../../../src/store/kv/replies/reply.ts';

/** A command whose reply is read. */
export interface SentCommand {
  /** In lower case. */
  readonly name: string;
  readonly args: CommandArguments;
  /** Undoes what the command would have changed on the connection, if the server rejects it. */
  readonly undo: () => void;
  /** Whether the proxy sent the command itself. The client does not receive the reply. */
  readonly isOwn: boolean;
  /** Reply that the client receives in place of the real one; null if there is none. */
  readonly instead: ErrorReply | null;
  /** Whether the record contains the command, or a fault affects it. */
  readonly isWatched: boolean;
  /** Whether the server may answer much later, when there is data. */
  readonly isBlocking: boolean;
  /** Place in the order in which the server executes commands. */
  readonly index: number;
  /** Number of messages that still have to confirm a subscription; null until the first one. */
  confirmations: number | null;
}

export class AwaitedReplies {
  /** Number of the oldest commands whose replies are only counted. */
  #counted = 0;
  /** All later commands, beginning with one whose reply is read. A number stands for this many commands whose replies are only counted. */
  readonly #later: (number | SentCommand)[] = [];

  get isEmpty(): boolean {
    return this.#counted === 0 && this.#later.length === 0;
  }

  /** Whether no reply is read. */
  get isCounted(): boolean {
    return this.#later.length === 0;
  }

  /** The oldest command; null if there is none, or if its reply is only counted. */
  get first(): SentCommand | null {
    const first = this.#counted > 0 ? undefined : this.#later[0];
    return typeof first === 'object' ? first : null;
  }

  count(commands: number): void {
    const place = this.#later.length - 1;
    const last = this.#later[place];
    if (last === undefined) this.#counted += commands;
    else if (typeof last === 'number') this.#later[place] = last + commands;
    else if (commands > 0) this.#later.push(commands);
  }

  add(command: SentCommand): void {
    this.#later.push(command);
  }

  /** Removes the oldest command, which is answered. */
  take(): void {
    if (this.#counted > 0) {
      this.#counted--;
      return;
    }
    this.#later.shift();
    const [next] = this.#later;
    if (typeof next !== 'number') return;
    this.#counted = next;
    this.#later.shift();
  }
}
