/**
 * Decides what happens to each request of one client. It goes to the server, or waits for its turn or for a copy of its keys, or a fault or
 * the proxy itself answers it.
 *
 * @module
 */
import type { Socket } from 'node:net';
import { runChaos } from '../../../src/cluster/gateway/commands/raft.ts';
import type { GatewayLimits } from '../../../src/cluster/gateway/config/options.ts';
import type { WatchServices } from '../../../src/cluster/gateway/connection/connection-faults.ts';
import type { ConnectionWatch } from '../../../src/cluster/gateway/connection/connection-watch.ts';
import type { Output } from '../../../src/cluster/gateway/connection/output.ts';
import type { GatewayServices } from '../../../src/cluster/gateway/gateway-command.ts';
import type { CommandArguments } from '../../../src/store/engine/engine.ts';
import { error, type Reply } from '../../../src/store/kv/replies/reply.ts';
import type { AwaitedReplies } from './awaited-replies.ts';
import type { CallOrder, Turn } from './call-order.ts';
import { ClientLogin, type LoginRules } from './client-login.ts';
import { requestOf, wordsOf } from './frames/request-words.ts';
import { isBlocking } from './proxied-outcome.ts';
import type { ReplyStream } from './reply-stream.ts';
import { RequestStream } from './request-stream.ts';
import { ServerCommands } from './server-commands.ts';
import type { ConnectionState } from './session.ts';
import type { Footprint } from './shared/footprint.ts';
import { type Clearance, WriteGuard } from './shared/write-guard.ts';

export interface ProxyServices extends WatchServices, Pick<GatewayServices, 'admin'> {
  readonly order: CallOrder;
  readonly limits: GatewayLimits;
  /** Commands that the proxy sends first on every connection to the server, such as SELECT. */
  readonly greeting: readonly CommandArguments[];
  readonly countError: (text: string) => void;
  /** Null if nothing is taken back later. */
  readonly footprint: Footprint | null;
  /** Null if clients need no password. */
  readonly login: LoginRules | null;
  /** Whether the proxy started the server itself. */
  readonly isPrivate: boolean;
}

/** What the dispatcher needs from the connection of its client. */
interface DispatchingConnection {
  /** Null while there are no faults and no recording. */
  readonly watch: () => ConnectionWatch | null;
  readonly updateWatch: () => void;
  /** Whether further requests may start. */
  readonly isOpen: () => boolean;
  /** Writes a reply of the proxy itself. */
  readonly write: (reply: Reply) => void;
  /** Called when requests that waited may go on. */
  readonly advance: () => void;
  /** Called when a fault has closed the connection or cut it off. */
  readonly cutOff: () => void;
  readonly destroy: () => void;
}

interface DispatcherParts {
  readonly server: Socket;
  readonly session: ConnectionState;
  readonly services: ProxyServices;
  readonly awaited: AwaitedReplies;
  readonly replies: ReplyStream;
  readonly output: Output;
  readonly connection: DispatchingConnection;
}

/** A request that is not sent yet. */
interface HeldRequest {
  readonly args: string[];
  readonly frame: Buffer;
  /** What it waits for: the replies to all earlier requests, the turn of this connection, or a copy of its keys. */
  readonly until: 'answers' | 'turn' | 'copy';
  /** Null if the request writes nothing, or if that was not asked yet. */
  readonly clearance: Clearance | null;
}

const MAY_SELECT: ReadonlySet<string> = new Set(['select', 'reset', 'exec']);
const DISCARDED = error('EXECABORT Transaction discarded because of previous errors.');
/** Replies OK and changes nothing. */
const NO_OPERATION = requestOf(['CLIENT', 'REPLY', 'ON']);
const NO_LINE = error("ERR wrong number of arguments for 'chaos' command");

export class RequestDispatcher implements Turn {
  readonly #server: Socket;
  readonly #session: ConnectionState;
  readonly #services: ProxyServices;
  readonly #awaited: AwaitedReplies;
  readonly #replies: ReplyStream;
  readonly #output: Output;
  readonly #connection: DispatchingConnection;
  readonly #requests: RequestStream;
  readonly #commands: ServerCommands;
  /** Null if nothing is taken back later. */
  readonly #guard: WriteGuard | null;
  readonly #login: ClientLogin | null;
  /** When the last bytes of the client arrived. Only the guard needs it. */
  #receivedAtMs = 0;
  /** Whether a reply is outstanding that decides which database the connection is in. */
  #isDatabaseOpen = false;
  #next: HeldRequest | null = null;
  #isBusy = false;
  #isCorked = false;

  constructor({ server, session, services, awaited, replies, output, connection }: DispatcherParts) {
    const { order, greeting, footprint, login } = services;
    this.#server = server;
    this.#session = session;
    this.#services = services;
    this.#awaited = awaited;
    this.#replies = replies;
    this.#output = output;
    this.#connection = connection;
    this.#guard = footprint === null ? null : new WriteGuard(footprint, session);
    this.#login = login === null ? null : new ClientLogin(login, session);
    this.#commands = new ServerCommands({ server, session, awaited, order, greeting });
    this.#requests = new RequestStream(
      {
        send: bytes => this.#pass(bytes),
        passed: requests => this.#commands.countPassed(requests),
        start: frame => {
          this.#start(wordsOf(frame), frame);
          return this.#mayStart;
        },
      },
      footprint?.reads ?? null,
    );
    this.#commands.greet();
  }

  /** Whether no request waits. */
  get isEmpty(): boolean {
    return this.#requests.isEmpty && this.#next === null;
  }

  get waitingBytes(): number {
    return this.#requests.waitingBytes;
  }

  /** Whether a CHAOS command is running. */
  get isBusy(): boolean {
    return this.#isBusy;
  }

  /** Whether the server has not answered a write that is taken back later. */
  get isWriting(): boolean {
    return this.#guard?.isWriting === true;
  }

  /** Whether everything is answered, so that the proxy may answer something itself. */
  get isClear(): boolean {
    return this.#awaited.isEmpty && this.#replies.isBetween;
  }

  receive(bytes: Buffer): void {
    if (this.#guard !== null) this.#receivedAtMs = performance.now();
    if (this.#requests.isEmpty && this.#mayStart) this.#requests.take(bytes, this.#readsAll());
    else this.#requests.keep(bytes);
  }

  /** Handles as many requests as possible without waiting. */
  advance(): void {
    while (!this.#mustWait) {
      const watch = this.#watch;
      if (watch?.faults.isInjecting() === true) {
        if (!watch.faults.finish()) this.#connection.cutOff();
      } else if (this.#next !== null) {
        const { args, frame, clearance } = this.#next;
        this.#next = null;
        // While a fault held the request, another client may have written its keys.
        const wasHeld = watch?.faults.takeNext() != null;
        if (wasHeld) this.#receivedAtMs = performance.now();
        this.#start(args, frame, wasHeld ? null : clearance);
      } else if (!this.#requests.next(this.#readsAll())) break;
    }
  }

  begin(): void {
    this.#goOn('turn');
  }

  /** Lets the next connection begin, if all requests of this one are answered. */
  endTurn(): void {
    if (this.#awaited.isEmpty && this.#next?.until !== 'turn') this.#services.order.release(this);
  }

  /** Must be called with each request whose reply is read. */
  answered(args: CommandArguments): void {
    this.#guard?.answered(args);
  }

  /** Must be called when the connection to the server has closed. */
  close(): void {
    this.#guard?.close();
  }

  /** Sends all that is corked. Must be called before the connection to the server is ended. */
  flush(): void {
    if (!this.#isCorked) return;
    this.#isCorked = false;
    this.#guard?.flush();
    this.#server.uncork();
  }

  /** Keeps requests back until the end of this tick, so that the notes of many writes go into the file of copies at once, and before them. */
  #cork(): void {
    if (this.#isCorked) return;
    this.#isCorked = true;
    this.#server.cork();
    process.nextTick(() => this.flush());
  }

  /** Starts the held request, which has got what it waited for. */
  #goOn(from: 'turn' | 'copy'): void {
    if (this.#next?.until !== from) return;
    this.#next = { ...this.#next, until: 'answers' };
    this.#connection.advance();
  }

  get #watch(): ConnectionWatch | null {
    return this.#connection.watch();
  }

  get #mayStart(): boolean {
    return this.#next === null && !this.#mustWait && this.#watch?.faults.isInjecting() !== true;
  }

  get #mustWait(): boolean {
    if (this.#isBusy || !this.#connection.isOpen()) return true;
    if (this.#watch?.faults.isInjecting() === true) return !this.#awaited.isEmpty;
    if (this.#next === null) return false;
    return this.#next.until !== 'answers' || !this.isClear || this.#output.isSilent;
  }

  /** Returns whether the arguments of every request matter. */
  #readsAll(): boolean {
    this.#connection.updateWatch();
    return this.#watch !== null || this.#login?.isLocked === true;
  }

  /** Sends one request to the server, unless it has to wait, or a fault or the proxy itself answers it. */
  #start(args: string[], frame: Buffer, held: Clearance | null = null): void {
    const name = (args[0] ?? '').toLowerCase();
    if (name === '') {
      this.#pass(frame);
      return;
    }
    this.#session.lastCommand = name;
    if (name === 'chaos') {
      if (this.isClear) this.#runChaos(args);
      else this.#next = { args, frame, until: 'answers', clearance: null };
      return;
    }
    if (this.#login?.concerns(name) === true) {
      if (this.isClear) this.#logIn(this.#login, name, args, frame);
      else this.#next = { args, frame, until: 'answers', clearance: null };
      return;
    }
    this.#forward(name, args, frame, held);
  }

  /** Sends bytes on that the proxy has not read as a command. */
  #pass(bytes: Buffer): void {
    if (this.#login?.isLocked === true) this.#connection.destroy();
    else this.#server.write(bytes);
  }

  #logIn(login: ClientLogin, name: string, args: string[], frame: Buffer): void {
    const { before = [], answer, after = [] } = login.stepsFor(name, args);
    for (const command of before) this.#commands.sendOwn(command);
    if ('reply' in answer) {
      // The record shows why a program without a login fails.
      if (login.isLocked) {
        this.#watch?.record.ask(args);
        this.#watch?.answered(answer.reply, true);
      }
      this.#connection.write(answer.reply);
    } else if (answer.request === args) this.#send(name, args, frame, false, false);
    else this.#send(name, answer.request, requestOf(answer.request), false, false);
    for (const command of after) this.#commands.sendOwn(command);
  }

  #forward(name: string, args: string[], frame: Buffer, held: Clearance | null): void {
    const { transaction } = this.#session;
    if (this.isClear) this.#isDatabaseOpen = false;
    if (this.#isDatabaseOpen) {
      this.#next = { args, frame, until: 'answers', clearance: held };
      return;
    }
    const guard = this.#guard;
    const clearance = held ?? guard?.clearanceOf(name, args, this.#receivedAtMs) ?? null;
    if (guard !== null && clearance !== null) {
      if (!this.#isCopied(guard, { args, frame, until: 'answers', clearance })) return;
    }
    const blocks = transaction === null && isBlocking(name, args);
    if (this.#services.calls.isOn && !blocks && !this.#services.order.take(this)) {
      this.#next = { args, frame, until: 'turn', clearance };
      return;
    }
    const watch = this.#watch;
    if (watch !== null && !watch.faults.admits(args)) {
      if (watch.faults.hasNext) this.#next = { args, frame, until: 'answers', clearance };
      else if (!watch.faults.isInjecting()) this.#connection.cutOff();
      // A fault has refused EXEC. The server still waits for the end of the transaction.
      else if (transaction !== null && this.#session.transaction === null)
        this.#commands.sendOwn(['DISCARD']);
      return;
    }
    const substitute = watch?.faults.takeSubstitute() ?? null;
    if (name === 'exec' && transaction?.failed === true) {
      // The server does not know that a fault has refused one of the commands.
      this.#session.transaction = null;
      this.#commands.sendOwn(['DISCARD'], DISCARDED, this.#isWatched);
      return;
    }
    if (clearance !== null) this.#cork();
    this.#guard?.sending(args, clearance, () => {
      if (blocks) this.#connection.destroy();
    });
    if (MAY_SELECT.has(name) && (name !== 'exec' || transaction?.database !== this.#session.database)) {
      this.#isDatabaseOpen = this.#guard !== null;
    }
    // A Redis without a cluster rejects READONLY, but `raftkv try` can let a private one act as a lagging replica.
    const isImitated =
      name === 'readonly' &&
      args.length === 1 &&
      this.#services.isPrivate &&
      this.#services.calls.isOn &&
      this.#session.replyMode === 'on' &&
      transaction === null;
    this.#send(
      name,
      args,
      isImitated ? NO_OPERATION : substitute === null ? frame : requestOf(substitute),
      blocks,
    );
    if (blocks) this.#services.order.release(this);
  }

  /** Returns whether the request may go on. Otherwise it waits for a copy of its data, or is refused. */
  #isCopied(guard: WriteGuard, request: HeldRequest & { readonly clearance: Clearance }): boolean {
    const { clearance } = request;
    const state = this.#session;
    const copying = guard.wait(clearance);
    if (copying !== null) {
      this.#next = { ...request, until: 'copy' };
      void copying.then(() => this.#goOn('copy'));
      return false;
    }
    if (clearance.refusal === null) {
      const isFree = state.transaction === null && state.replyMode === 'on';
      const introduction = isFree && !(state.isListening && state.protocol === 2) ? guard.introduction() : [];
      for (const args of introduction) this.#commands.sendOwn(args);
      return true;
    }
    if (!this.isClear) {
      this.#next = request;
      return false;
    }
    const reply = error(guard.refuse(clearance));
    if (state.transaction !== null) {
      state.sent('discard', ['DISCARD']);
      this.#commands.sendOwn(['DISCARD'], reply);
    } else if (state.hasReply('', [])) this.#connection.write(reply);
    return false;
  }

  #send(
    name: string,
    args: CommandArguments,
    frame: Buffer,
    blocks: boolean,
    isWatched = this.#isWatched,
  ): void {
    const request = { name, args, frame, isBlocking: blocks, isWatched };
    const next = this.#commands.send(request);
    if (next === 'nothing') {
      this.#watch?.record.unanswered();
      this.#guard?.answered(args);
    }
    if (next !== 'changes') return;
    this.#requests.passAll();
    this.#replies.passAll();
  }

  get #isWatched(): boolean {
    return this.#watch !== null && (this.#services.calls.isOn || this.#watch.faults.isInjecting());
  }

  #runChaos(args: readonly string[]): void {
    const refusal = args.length < 2 ? NO_LINE : (this.#login?.chaosRefusal ?? null);
    if (refusal !== null) {
      this.#connection.write(refusal);
      return;
    }
    this.#isBusy = true;
    void runChaos(args.slice(1), this.#services).then(reply => {
      this.#isBusy = false;
      this.#connection.write(reply);
      this.#output.release();
      this.#connection.advance();
    });
  }
}
