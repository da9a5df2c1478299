/** The smallest Redis client: one command at a time, and replies that are one line or one short text. */
import { once } from 'node:events';
import { connect } from 'node:net';

const REPLY = /^(?:\$-1|\$\d+\r\n(.*)|[+:](.*)|-(.*))\r\n/;

export class PlainConnection {
  #socket = connect(Number(process.env.REDIS_PORT), process.env.REDIS_HOST);
  #received = '';

  constructor() {
    this.#socket.setEncoding('utf8');
    this.#socket.on('error', () => {});
    this.#socket.on('data', text => {
      this.#received += text;
    });
  }

  /** Sends a command and returns the next reply on the connection. Throws an `AbortError` if there is none after `limitMs`. */
  async call(words, limitMs) {
    const signal = AbortSignal.timeout(limitMs);
    if (!this.#socket.writable) throw new Error('the connection is closed');
    const parts = words.map(word => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
    this.#socket.write(`*${words.length}\r\n${parts.join('')}`);
    // The timer of the signal does not keep the process alive if the socket closes.
    const alive = setTimeout(() => {}, 2 * limitMs);
    try {
      while (!REPLY.test(this.#received)) await once(this.#socket, 'data', { signal });
    } finally {
      clearTimeout(alive);
    }
    const [reply, text, line, error] = REPLY.exec(this.#received);
    this.#received = this.#received.slice(reply.length);
    if (error !== undefined) throw new Error(error);
    return text ?? line ?? null;
  }

  close() {
    this.#socket.destroy();
  }
}
