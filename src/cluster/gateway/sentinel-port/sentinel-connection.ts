/**
 * One connection to a sentinel port. It does all its work in the turns that the queue grants.
 *
 * @module
 */
import type { Socket } from 'node:net';
import { globMatcher } from '../../../store/kv/glob.ts';
import { type ErrorReply, error, type Reply } from '../../../store/kv/replies/reply.ts';
import { WRONG_PASSWORD } from '../commands/connection.ts';
import type { Users } from '../config/users.ts';
import type { WrongPasswords } from '../config/wrong-passwords.ts';
import { Input } from '../connection/input.ts';
import { ProtocolError } from '../resp/protocol-error.ts';
import { type Protocol, ReplyWriter } from '../resp/writer.ts';
import type { SentinelEvent } from '../sentinel/sentinel-events.ts';
import type { Sentinel, Topology } from '../sentinel/sentinel-watch.ts';
import type { FairQueue, Served } from './fair-queue.ts';
import { runSentinelCommand, type SentinelClient } from './sentinel-commands.ts';

/** The port closes a connection that has more unanswered input, or more unread output. */
const MAX_HELD_BYTES = 16 * 1024;
const LIMITS = {
  bulkBytes: MAX_HELD_BYTES,
  frameBytes: MAX_HELD_BYTES,
  arguments: 64,
  inlineBytes: MAX_HELD_BYTES,
};
/** The port closes the connection of a subscriber for which more events wait. */
const MAX_WAITING_EVENTS = 1024;
const COMMANDS_A_TURN = 8;

/** What all connections of a process share. */
export interface SentinelServices {
  readonly users: Users;
  readonly wrongPasswords: WrongPasswords;
  readonly queue: FairQueue;
  readonly topology: Topology;
  /** Called for each command of a client that is logged in. */
  readonly onCommand: (connection: SentinelConnection) => void;
}

export class SentinelConnection implements SentinelClient, Served {
  readonly id: number;
  readonly sentinel: Sentinel;
  readonly port: number;
  readonly channels = new Set<string>();
  readonly patterns = new Set<string>();
  isLoggedIn: boolean;
  readonly #socket: Socket;
  readonly #services: SentinelServices;
  readonly #input = new Input(LIMITS, MAX_HELD_BYTES);
  readonly #writer = new ReplyWriter(text => this.#socket.write(text, 'latin1'));
  #events: SentinelEvent[] = [];
  #hasInputEnded = false;
  #isEnding = false;
  /** Time for which the reply to a wrong password waits, with everything after it. */
  #delayMs = 0;

  constructor(socket: Socket, id: number, sentinel: Sentinel, services: SentinelServices) {
    this.id = id;
    this.sentinel = sentinel;
    this.port = socket.localPort ?? 0;
    this.isLoggedIn = services.users.isOpen;
    this.#socket = socket;
    this.#services = services;
    socket.on('data', (chunk: Buffer) => {
      this.#input.push(chunk);
      if (this.#input.heldBytes > MAX_HELD_BYTES) socket.destroy();
      else services.queue.add(this);
    });
    socket.on('end', () => {
      this.#hasInputEnded = true;
      services.queue.add(this);
    });
    socket.on('error', () => socket.destroy());
    socket.on('close', () => services.queue.delete(this));
  }

  get topology(): Topology {
    return this.#services.topology;
  }

  get hasPassword(): boolean {
    return !this.#services.users.isOpen;
  }

  get isSubscribed(): boolean {
    return this.channels.size + this.patterns.size > 0;
  }

  get protocol(): Protocol {
    return this.#writer.protocol;
  }

  set protocol(protocol: Protocol) {
    this.#writer.protocol = protocol;
  }

  logIn(user: string, password: string): ErrorReply | null {
    const { users, wrongPasswords } = this.#services;
    if (users.logIn(user, password) !== null) {
      this.isLoggedIn = true;
      return null;
    }
    if (this.hasPassword)
      this.#delayMs = wrongPasswords.add(
        this.#socket.remoteAddress ?? '',
        users.names.includes(user) ? user : null,
      );
    return WRONG_PASSWORD;
  }

  push(items: readonly Reply[]): void {
    this.#writer.push(items);
  }

  endAfterReply(): void {
    this.#isEnding = true;
  }

  publish(events: readonly SentinelEvent[]): void {
    if (!this.isSubscribed) return;
    this.#events = [...this.#events, ...events];
    if (this.#events.length > MAX_WAITING_EVENTS) this.destroy();
    else this.#services.queue.add(this);
  }

  destroy(): void {
    this.#socket.destroy();
  }

  serve(): boolean {
    const socket = this.#socket;
    if (!socket.writable || this.#delayMs > 0) return false;
    if (socket.writableLength > MAX_HELD_BYTES) {
      this.destroy();
      return false;
    }
    const hasMore = this.#sendEvents() || this.#runCommands();
    if (this.#delayMs > 0) {
      setTimeout(() => {
        this.#delayMs = 0;
        this.#services.queue.add(this);
      }, this.#delayMs).unref();
      return false;
    }
    if (this.#writer.length > 0) socket.write(this.#writer.take(), 'latin1');
    if (this.#isEnding || (this.#hasInputEnded && !hasMore)) socket.destroySoon();
    return hasMore;
  }

  /** Returns whether events are left. */
  #sendEvents(): boolean {
    for (const { channel, text } of this.#events.splice(0, COMMANDS_A_TURN)) {
      if (this.channels.has(channel)) this.push(['message', channel, text]);
      for (const pattern of this.patterns)
        if (globMatcher(pattern)(channel)) this.push(['pmessage', pattern, channel, text]);
    }
    return this.#events.length > 0;
  }

  /** Returns whether commands may be left. */
  #runCommands(): boolean {
    for (let count = 0; count < COMMANDS_A_TURN && !this.#isEnding && this.#delayMs === 0; count++) {
      const words = this.#nextCommand();
      if (words === null) return false;
      const reply = runSentinelCommand(this, words);
      if (reply !== undefined) this.#writer.write(reply);
      if (this.isLoggedIn) this.#services.onCommand(this);
    }
    return true;
  }

  #nextCommand(): readonly string[] | null {
    try {
      return this.#input.next();
    } catch (problem) {
      if (!(problem instanceof ProtocolError)) throw problem;
      this.#writer.write(error(`ERR ${problem.message}`));
      this.endAfterReply();
      return null;
    }
  }
}
