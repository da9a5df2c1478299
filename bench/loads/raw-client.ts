/**
 * A client that sends prepared bytes and only counts the replies. It leaves most of the CPU time to the measured store.
 *
 * @module
 */
import { connect, type Socket } from 'node:net';
import { ReplyCounter } from './reply-counter.ts';

export class RawClient {
  /** Texts of the error replies. */
  readonly errors: string[] = [];
  readonly #socket: Socket;
  #answered: () => void = () => {};
  /** Number of replies that have not arrived yet. */
  #awaited = 0;

  private constructor(socket: Socket) {
    this.#socket = socket;
    const counter = new ReplyCounter(message => this.errors.push(message));
    socket.on('data', (chunk: Buffer) => {
      const replies = counter.push(chunk);
      this.#awaited -= replies;
      if (replies > 0 && this.#awaited === 0) this.#answered();
    });
  }

  static async open(port: number): Promise<RawClient> {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    await new Promise<void>((resolve, reject) => socket.once('connect', resolve).once('error', reject));
    return new RawClient(socket);
  }

  /** Sends `bytes`. The promise resolves when all commands in `bytes` are answered. */
  ask(bytes: Buffer, commands = 1): Promise<void> {
    this.#awaited = commands;
    return new Promise(resolve => {
      this.#answered = resolve;
      this.#socket.write(bytes);
    });
  }

  close(): void {
    this.#socket.destroy();
  }
}
