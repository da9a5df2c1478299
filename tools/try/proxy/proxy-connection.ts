/**
 * One client and its own connection to the server behind the proxy: both sockets, their flow control and their end.
 *
 * All bytes pass unchanged in both directions. The proxy only follows where requests and replies end. While client faults are set or
 * calls are recorded, it also reads each request before it sends it on, and each reply before the client receives it.
 *
 * @module
 */
import type { Socket } from 'node:net';
import type { RegisteredConnection } from '../../../src/cluster/gateway/client-registry.ts';
import { ConnectionWatch } from '../../../src/cluster/gateway/connection/connection-watch.ts';
import { Output } from '../../../src/cluster/gateway/connection/output.ts';
import type { Reply } from '../../../src/store/kv/replies/reply.ts';
import { AwaitedReplies, type SentCommand } from './awaited-replies.ts';
import { hasEffect, outcomeOf } from './proxied-outcome.ts';
import { ReplyStream } from './reply-stream.ts';
import { type ProxyServices, RequestDispatcher } from './request-dispatcher.ts';
import type { ConnectionState } from './session.ts';

export interface ProxyParts {
  readonly client: Socket;
  /** Opens the connection to the server. `receive` is called with all bytes that the server sends. */
  readonly openServer: (receive: (bytes: Buffer) => void) => Socket;
  readonly session: ConnectionState;
  readonly services: ProxyServices;
  readonly onClose: () => void;
}

/** Size of the waiting requests above which the proxy stops reading the client. */
const HELD_BYTES = 256 * 1024;
/** Time that both sides have to close their connection after the other one has ended. */
const LINGER_MS = 1000;
const WRITE_LINGER_MS = 30_000;

export class ProxyConnection implements RegisteredConnection {
  readonly state: ConnectionState;
  readonly #client: Socket;
  readonly #server: Socket;
  readonly #services: ProxyServices;
  readonly #output: Output;
  readonly #awaited = new AwaitedReplies();
  readonly #replies: ReplyStream;
  readonly #requests: RequestDispatcher;
  /** Whether the client has closed its side. */
  #hasLeft = false;
  /** Whether the proxy closes the connection after the replies that are already written. */
  #isEnding = false;
  #isClosed = false;
  #hasReceived = false;
  /** Whether the server has refused the connection. The record then has its end already. */
  #isRefused = false;
  #endedBy: 'client' | 'node' | 'fault' = 'client';
  /** Null while there are no faults and no recording. */
  #watch: ConnectionWatch | null = null;

  constructor({ client, openServer, session, services, onClose }: ProxyParts) {
    const server = openServer(bytes => this.#receiveReplies(bytes));
    this.#client = client;
    this.#server = server;
    this.state = session;
    this.#services = services;
    this.#output = new Output(client, services.limits, {
      onDrained: () => {
        server.resume();
        this.#endIfDone();
      },
      onStalled: () => client.destroy(),
      onError: services.countError,
    });
    this.#replies = new ReplyStream(session, this.#awaited, {
      deliver: bytes => this.#deliver(bytes),
      answered: (command, reply) => this.#answered(command, reply),
    });
    this.#requests = new RequestDispatcher({
      server,
      session,
      services,
      awaited: this.#awaited,
      replies: this.#replies,
      output: this.#output,
      connection: {
        watch: () => this.#watch,
        isOpen: () => !this.#isClosed && !this.#isEnding && this.#watch?.faults.isLost !== true,
        updateWatch: () => this.#updateWatch(),
        write: reply => {
          if (!this.#isClosed) this.#write(reply);
        },
        advance: () => this.#advance(),
        cutOff: () => this.#cutOff(),
        destroy: () => client.destroy(),
      },
    });
    client.on('data', (bytes: Buffer) => this.#receive(bytes));
    client.on('end', () => this.#receiveEnd());
    client.on('error', () => client.destroy());
    client.on('drain', () => server.resume());
    client.on('close', () => this.#clientClosed(onClose));
    server.on('drain', () => this.#balance());
    server.on('error', () => server.destroy());
    server.on('close', () => this.#serverClosed());
  }

  get isServed(): boolean {
    return this.#requests.isBusy || !this.#awaited.isEmpty || this.#output.heldBytes > 0;
  }

  get trouble(): 'held' | 'silent' | null {
    if (this.#watch === null) return null;
    if (this.#watch.faults.isLost) return 'silent';
    return this.#watch.faults.hasNext || this.#output.isSilent ? 'held' : null;
  }

  endAfterReply(): void {
    this.#isEnding = true;
  }

  breakOff(last?: string): void {
    this.#endedBy = 'fault';
    if (last !== undefined) this.#client.write(last);
    this.#client.destroy();
  }

  destroy(): void {
    this.#endedBy = 'node';
    this.#client.destroy();
    // A write that is on its way must be answered before its key is restored.
    if (!this.#requests.isWriting) this.#server.destroy();
  }

  /** Only the end of a connection ends what its client has begun at the server. */
  reset(): void {
    if (this.state.transaction !== null || this.state.isWaiting) this.destroy();
  }

  faultsChanged(): void {
    if (this.#isClosed || (this.#watch === null && !this.#services.faults.isOn)) return;
    this.#watch ??= this.#openWatch();
    if (this.#watch.faults.faultsChanged()) this.#advance();
    else this.#client.destroy();
  }

  #receive(bytes: Buffer): void {
    if (this.#isEnding || this.#watch?.faults.isLost === true) return;
    this.state.lastCommandAtMs = Date.now();
    this.#requests.receive(bytes);
    this.#advance();
  }

  #receiveEnd(): void {
    this.#hasLeft = true;
    // Redis ends a blocking command when its client closes its side.
    if (this.#watch?.faults.isLost === true || this.state.isWaiting) this.#client.destroy();
    else this.#advance();
  }

  /** Handles as many requests as possible without waiting. */
  #advance(): void {
    this.#requests.advance();
    this.#output.flush();
    this.#requests.endTurn();
    this.#endIfDone();
    this.#balance();
  }

  /** Called when a fault has closed the connection or cut it off. */
  #cutOff(): void {
    if (this.#watch?.faults.isLost === true) return;
    this.#endedBy = 'fault';
    this.#isEnding = true;
  }

  #endIfDone(): void {
    if (this.#requests.isBusy || this.#isClosed) return;
    if (this.#isEnding) {
      if (this.#output.isLate) return;
      if (!this.#client.writableEnded) this.#client.end(() => lingering(this.#client));
      return;
    }
    const isDone = this.#requests.isEmpty && this.#watch?.faults.isInjecting() !== true;
    // The server answers all commands before it closes the connection, too.
    if (this.#hasLeft && isDone && this.#watch?.faults.isLost !== true) this.#endServer();
  }

  #endServer(): void {
    this.#requests.flush();
    this.#server.end();
  }

  #balance(): void {
    // A client that a fault has cut off can disconnect. The proxy notices that only by reading the socket.
    const isFull = this.#requests.waitingBytes > HELD_BYTES || this.#server.writableNeedDrain;
    if (isFull && this.#watch?.faults.isLost !== true) this.#client.pause();
    else if (this.#client.isPaused()) this.#client.resume();
  }

  /** Opens and closes the watch. */
  #updateWatch(): void {
    const { faults, calls } = this.#services;
    if (faults.isOn || calls.isOn) this.#watch ??= this.#openWatch();
    else if (this.#watch?.faults.rest() === true) this.#watch = null;
  }

  #write(reply: Reply): void {
    this.#output.writer.protocol = this.state.protocol;
    this.#output.write(reply);
  }

  #receiveReplies(bytes: Buffer): void {
    if (!this.#hasReceived && this.#awaited.isEmpty) this.#recordRefusal(bytes);
    this.#hasReceived = true;
    this.#replies.receive(bytes);
    const mayGoOn = !this.#requests.isEmpty || this.#hasLeft;
    if (mayGoOn || this.#watch !== null) this.#advance();
  }

  /** Records an error that no command has asked for, before the client receives it. The program may exit at once after that error. */
  #recordRefusal(bytes: Buffer): void {
    const { calls } = this.#services;
    const refusal = /^-(.*)\r\n/.exec(bytes.toString('latin1'))?.[1];
    if (refusal === undefined || !calls.isOn) return;
    this.#isRefused = true;
    calls.connection('closed', this.state, 'node', refusal);
    calls.flush();
  }

  #deliver(bytes: Buffer): void {
    if (this.#isClosed || this.#watch?.faults.isLost === true) return;
    if (this.#watch === null) {
      if (!this.#client.write(bytes)) this.#server.pause();
      return;
    }
    // The record contains every reply that a client has received.
    this.#services.calls.flush();
    this.#output.writeText(bytes.toString('latin1'));
    if (this.#output.blocked) this.#server.pause();
  }

  #answered(command: SentCommand, reply: Reply): void {
    const { name, isBlocking: blocks, isWatched, instead } = command;
    if (blocks) this.state.isWaiting = false;
    this.#requests.answered(command.args);
    if (isWatched) {
      this.#watch?.proxied(
        {
          reply: instead ?? reply,
          outcome: outcomeOf(instead ?? reply),
          hasEffect: hasEffect(name, reply, blocks),
          index: blocks ? this.#services.order.next() : command.index,
          protocol: this.state.protocol,
        },
        !this.#isClosed,
      );
    }
    if (instead === null) return;
    this.#write(instead);
    // Without a watch, later replies bypass the output.
    if (this.#watch === null) this.#output.flush();
  }

  #openWatch(): ConnectionWatch {
    const connection = this;
    return new ConnectionWatch({
      state: this.state,
      output: this.#output,
      services: this.#services,
      segment: {
        get isEmpty(): boolean {
          return connection.#requests.isClear;
        },
        addLocal: reply => connection.#refuse(reply),
        commands: [],
        hasWrite: false,
        locals: [],
      },
    });
  }

  /** Writes the reply of a fault that takes the place of the server. */
  #refuse(reply: Reply): void {
    this.#watch?.answered(reply, !this.#isClosed);
    this.#write(reply);
  }

  #clientClosed(onClose: () => void): void {
    this.#isClosed = true;
    this.#output.close();
    const { calls, order } = this.#services;
    if (calls.isOn && !this.#isRefused && this.#watch?.faults.hasRecordedEnd !== true) {
      const by = this.#watch?.faults.hasEnded === true ? 'fault' : this.#endedBy;
      calls.connection('closed', this.state, by);
    }
    order.release(this.#requests);
    if (this.state.isWaiting) this.#watch?.faults.drop('unknown');
    // The server ends blocking commands, and its replies to all others complete the record.
    this.#endServer();
    this.#server.resume();
    lingering(this.#server, this.#requests.isWriting ? WRITE_LINGER_MS : LINGER_MS);
    onClose();
  }

  #serverClosed(): void {
    this.#requests.close();
    this.#watch?.faults.drop('unknown');
    if (this.#isClosed) return;
    if (!this.#isEnding && !this.#hasLeft) this.#endedBy = 'node';
    this.#isEnding = true;
    this.#endIfDone();
  }
}

/** Closes a connection whose other side does not close it. */
const lingering = (socket: Socket, limitMs = LINGER_MS): void => {
  const timer = setTimeout(() => socket.destroy(), limitMs).unref();
  socket.once('close', () => clearTimeout(timer));
};
