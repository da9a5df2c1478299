/**
 * Sends the commands of one connection to the server, and notes whose replies are awaited. Some of them are commands of the proxy itself.
 *
 * @module
 */
import type { Socket } from 'node:net';
import type { CommandArguments } from '../../../src/store/engine/engine.ts';
import type { ErrorReply } from '../../../src/store/kv/replies/reply.ts';
import type { AwaitedReplies } from './awaited-replies.ts';
import type { CallOrder } from './call-order.ts';
import { requestOf } from './frames/request-words.ts';
import type { ConnectionState } from './session.ts';

export interface ServerCommandsParts {
  readonly server: Socket;
  readonly session: ConnectionState;
  readonly awaited: AwaitedReplies;
  readonly order: CallOrder;
  /** Commands that the proxy sends first, such as SELECT. */
  readonly greeting: readonly CommandArguments[];
}

export interface SentRequest {
  /** In lower case. */
  readonly name: string;
  readonly args: CommandArguments;
  readonly frame: Buffer;
  /** Whether the server may answer much later, when there is data. */
  readonly isBlocking: boolean;
  /** Whether the record contains the command, or a fault affects it. */
  readonly isWatched: boolean;
}

const NOTHING = (): void => undefined;

export class ServerCommands {
  readonly #parts: ServerCommandsParts;

  constructor(parts: ServerCommandsParts) {
    this.#parts = parts;
  }

  greet(): void {
    for (const args of this.#parts.greeting) this.sendOwn(args);
  }

  /** Counts commands that were sent without a look at their arguments. */
  countPassed(commands: number): void {
    const { session, awaited } = this.#parts;
    session.calls += commands;
    if (session.replyMode === 'on') awaited.count(commands);
    if (session.replyMode !== 'skip') return;
    session.replyMode = 'on';
    awaited.count(commands - 1);
  }

  /** Returns what the server sends next: a reply, nothing, or the stream of changes for a replica. */
  send({ name, args, frame, isBlocking, isWatched }: SentRequest): 'reply' | 'nothing' | 'changes' {
    const { server, session, awaited, order } = this.#parts;
    session.calls++;
    const undo = session.sent(name, args);
    server.write(frame);
    if (name === 'sync' || name === 'psync') return 'changes';
    if (!session.hasReply(name, args)) {
      if (name === 'reset') this.greet();
      return 'nothing';
    }
    if (isBlocking) session.isWaiting = true;
    awaited.add({
      name,
      args,
      undo,
      isOwn: false,
      instead: null,
      isWatched,
      isBlocking,
      index: isBlocking ? 0 : order.next(),
      confirmations: null,
    });
    // After RESET, the server has forgotten what the proxy has told it.
    if (name === 'reset') this.greet();
    return 'reply';
  }

  /**
   * Sends a command of the proxy itself. The client does not receive the server's reply.
   *
   * @param instead reply that the client receives; null: none
   * @param isWatched whether the record contains `instead`, or a fault affects it
   */
  sendOwn(args: CommandArguments, instead: ErrorReply | null = null, isWatched = false): void {
    const { server, awaited, order } = this.#parts;
    server.write(requestOf(args));
    awaited.add({
      name: '',
      args,
      undo: NOTHING,
      isOwn: true,
      instead,
      isWatched,
      isBlocking: false,
      index: order.next(),
      confirmations: null,
    });
  }
}
