/**
 * One client connection, from its first byte to its close. `SegmentRunner` runs its commands, and `BackPressure` decides when it reads.
 *
 * @module
 */

import type { Socket } from 'node:net';
import { receiveFrom } from '../../../base/client/receive-from.ts';
import type { CommandArguments, ReadConsistency } from '../../../store/engine/engine.ts';
import type { Reply, TaggedReply } from '../../../store/kv/replies/reply.ts';
import type { Batches } from '../batching/batches.ts';
import type { Span } from '../channels/subscriptions.ts';
import type { ClientState } from '../client-state.ts';
import type { UserAccount } from '../config/users.ts';
import type { Suspect } from '../freeze-guard.ts';
import type { GatewayServices } from '../gateway-command.ts';
import { UNAUTHENTICATED_PARSER_LIMITS } from '../resp/limits.ts';
import type { Protocol } from '../resp/writer.ts';
import { BackPressure } from './back-pressure.ts';
import type { ConnectedClient, Phase } from './connection-context.ts';
import { Input } from './input.ts';
import { Output } from './output.ts';
import { runRead } from './read-once.ts';
import { SegmentRunner } from './segment-runner.ts';

/** Time that a client has to close its side after the system has taken the last reply. The gateway then destroys the socket. */
const LINGER_MS = 1000;

export interface ConnectionParts {
  readonly socket: Socket;
  readonly state: ClientState;
  readonly services: GatewayServices;
  readonly batches: Batches;
  readonly onClose: (connection: Connection) => void;
}

export class Connection implements ConnectedClient, Suspect {
  readonly state: ClientState;
  readonly #socket: Socket;
  readonly #services: GatewayServices;
  readonly #batches: Batches;
  readonly #input: Input;
  readonly #output: Output;
  readonly #runner: SegmentRunner;
  readonly #backPressure: BackPressure;
  #phase: Phase = 'open';
  #isAdvancing = false;
  #mustAdvance = false;
  /** Whether the client has closed its side of the connection. */
  #hasInputEnded = false;
  #flushScheduled = false;
  /** Whether commands may wait for output that was just released. */
  #isResumeDue = false;
  /** Continues `endWith` when the client has read enough, or is gone. */
  #onWritable: (() => void) | null = null;
  #endedBy: 'client' | 'node' | 'fault' = 'client';

  constructor({ socket, state, services, batches, onClose }: ConnectionParts) {
    const { limits } = services.settings;
    this.#socket = socket;
    this.state = state;
    this.#services = services;
    this.#batches = batches;
    this.#input = new Input(
      state.authenticated ? limits.parser : UNAUTHENTICATED_PARSER_LIMITS,
      limits.inputBytes,
    );
    this.#output = new Output(socket, limits, {
      onDrained: () => {
        this.#onWritable?.();
        this.#advance();
      },
      onChecked: () => {
        this.#backPressure.checkPipeline();
        this.#advance();
      },
      onStalled: () => this.cutOff(),
      onError: text => services.metrics.errors.count(text),
    });
    this.#output.writer.level = () => services.engine.level();
    const context = { client: this, services, input: this.#input, output: this.#output };
    this.#runner = new SegmentRunner(context, batches);
    this.#backPressure = new BackPressure(context, socket, this.#runner);
    receiveFrom(socket, (bytes, isShared) => this.#receive(bytes, isShared));
    socket.on('end', () => this.#receiveEnd());
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      this.#phase = 'closed';
      this.#backPressure.close();
      state.transaction = null;
      this.#output.close();
      this.#onWritable?.();
      this.#notifyEnd();
      state.place?.leave();
      state.unwatch();
      services.tap.close(this);
      services.pubsub.leave(this);
      services.tracking.end(this);
      onClose(this);
    });
  }

  #receive(bytes: Buffer, isShared: boolean): void {
    if (this.#phase !== 'open' || this.#runner.hasFailed) return;
    this.state.lastCommandAtMs = Date.now();
    this.#services.freezes.received(this, bytes.length, this.state.lastCommandAtMs);
    this.#input.push(bytes);
    this.#advance();
    if (this.state.isApplication) this.#services.metrics.lastCallAtMs = this.state.lastCommandAtMs;
    if (isShared) this.#input.own();
    this.#backPressure.received(bytes.length);
  }

  #receiveEnd(): void {
    this.#hasInputEnded = true;
    // As in Redis, a blocked client that closes its side of the connection counts as disconnected and receives no element.
    if (this.state.place !== null || this.#isLost) this.#socket.destroy();
    this.state.place?.leave();
    this.#advance();
  }

  /** A running command can resume its own connection, as CLIENT UNPAUSE does. The next command must still wait for its reply. */
  #advance(): void {
    this.#mustAdvance = true;
    if (this.#isAdvancing) return;
    this.#isAdvancing = true;
    while (this.#mustAdvance) {
      this.#mustAdvance = false;
      this.#processInput();
    }
    this.#isAdvancing = false;
  }

  #processInput(): void {
    this.#runner.run(this.#hasInputEnded);
    this.#backPressure.countHeld();
    this.#output.flush();
    if ((this.#phase !== 'open' || this.#hasInputEnded) && this.#isIdle) this.#end();
    else this.#backPressure.balance();
  }

  get phase(): Phase {
    return this.#phase;
  }

  get protocol(): Protocol {
    return this.#output.writer.protocol;
  }

  set protocol(protocol: Protocol) {
    this.#output.writer.protocol = protocol;
  }

  get inputBytes(): number {
    return this.#input.heldBytes;
  }

  get outputBytes(): number {
    return this.#output.heldBytes;
  }

  get isServed(): boolean {
    return !this.#runner.isIdle || this.isSending;
  }

  get hasLeft(): boolean {
    return this.#hasInputEnded || this.#socket.destroyed;
  }

  get hasPending(): boolean {
    return this.state.place === null && this.#runner.hasPending;
  }

  refuseWrites(): void {
    // A client of the cluster itself was frozen too.
    if (this.state.observer === null) this.#runner.refuseWrites();
  }

  /** Whether the system has not taken all written replies yet. */
  get isSending(): boolean {
    return this.#output.blocked || this.outputBytes > 0;
  }

  get consistency(): ReadConsistency {
    if (this.state.readOnly) return 'stale';
    return this.#services.settings.leaseReads ? 'lease' : 'linearizable';
  }

  logIn(user: UserAccount | null): void {
    this.state.user = user;
    const { parser } = this.#services.settings.limits;
    this.#input.setLimits(user === null ? UNAUTHENTICATED_PARSER_LIMITS : parser);
  }

  read(commands: readonly CommandArguments[], consistency?: ReadConsistency): Promise<readonly Reply[]> {
    const { table } = this.#services;
    const { database } = this.state;
    return runRead(this.#batches, table, commands, consistency ?? this.consistency, database);
  }

  withholdOutput(): number {
    return this.#output.withhold();
  }

  releaseOutput(section: number): void {
    this.#output.releaseSection(section);
    this.#isResumeDue = true;
    this.#flushSoon();
  }

  endAfterReply(): void {
    if (this.#phase === 'open') this.#phase = 'ending';
  }

  async endWith(pieces: AsyncIterable<string>): Promise<void> {
    this.endAfterReply();
    try {
      for await (const piece of pieces) {
        if (this.#output.blocked) {
          await new Promise<void>(resolve => {
            this.#onWritable = resolve;
          });
        }
        if (this.#socket.destroyed) return;
        this.#output.writeText(piece);
      }
    } catch (error) {
      // The client would take an error reply for a part of the text.
      this.destroy();
      throw error;
    }
  }

  /** Closes the connection after the replies in flight. Later commands are not executed. */
  drain(): void {
    if (this.#phase === 'closed') return;
    this.#endedBy = 'node';
    this.endAfterReply();
    this.#runner.abandonPaused();
    this.#advance();
  }

  /** Like `drain`, but a blocked client also loses its place. It gets no reply and no element. */
  dismiss(): void {
    const { place } = this.state;
    if (place !== null) {
      this.state.place = null;
      this.#runner.abandonBlocked();
      this.endAfterReply();
      place.leave();
    }
    this.drain();
  }

  /** Whether a command is in flight, or the system has not taken all replies yet. */
  get owesReply(): boolean {
    return !this.#socket.destroyed && this.trouble === null && this.isServed;
  }

  offer(reply: TaggedReply): boolean {
    if (this.#output.blocked || this.#phase !== 'open') return false;
    this.#output.write(reply);
    this.#flushSoon();
    return true;
  }

  push(items: readonly Reply[], span?: Span): boolean {
    // A client fault has cut this client off, so drop the message. Returning false would disconnect the client as a slow reader.
    if (this.#isLost) return true;
    const isOpen = this.#phase === 'open' || this.#output.isWithheld;
    if (this.#socket.destroyed || !isOpen || !this.#output.push(items, span)) return false;
    this.#flushSoon();
    return true;
  }

  sendInvalidations(): void {
    const { tracking, place } = this.state;
    if (tracking?.hasChanges !== true || this.#phase !== 'open' || this.#output.blocked) return;
    // A blocked client has already received the replies to all its earlier commands.
    const isAnswerDue =
      (this.#runner.isExecuting && place === null) || this.#runner.faults?.isInjecting() === true;
    if (!isAnswerDue) this.#services.tracking.notify(tracking);
  }

  cutOff(why?: string, error?: string): void {
    if (this.#socket.destroyed) return;
    if (why === undefined) this.#services.metrics.slowReadersClosed++;
    this.#services.log(
      `closed client ${this.state.id}, ${why ?? `which reads too slowly: ${this.outputBytes} bytes were unread`}`,
    );
    if (error === undefined || this.#output.blocked) this.destroy();
    else this.#endWithError(error);
  }

  #endWithError(error: string): void {
    this.#endedBy = 'node';
    this.#output.flush();
    if (this.#socket.writable) this.#socket.write(`-${error.replace(/[\r\n]/g, ' ')}\r\n`);
    this.#end();
  }

  resume(): void {
    if (this.#phase !== 'closed') this.#advance();
  }

  /**
   * Pauses or resumes the connection together with its node. A paused connection reads nothing, and sends written replies after the pause.
   */
  hold(isHeld: boolean): void {
    this.#backPressure.setNodePaused(isHeld);
  }

  destroy(): void {
    this.#endedBy = 'node';
    this.#socket.destroy();
  }

  get hasEnded(): boolean {
    return this.#phase !== 'open' || this.#socket.destroyed;
  }

  /** Closes the connection abruptly, like a network fault. */
  breakOff(last?: string): void {
    this.#endedBy = 'fault';
    if (last !== undefined) this.#socket.write(last);
    this.#socket.destroy();
  }

  /**
   * Ends everything that the client started and did not finish: a transaction, watched keys, a blocking command, and a reply mode without
   * replies.
   */
  reset(): void {
    const { state } = this;
    state.transaction = null;
    state.unwatch();
    state.replyMode = 'on';
    state.place?.unblock(false);
  }

  /** Called when the client faults have changed. */
  faultsChanged(): void {
    if (this.#phase === 'closed' || (this.#runner.faults === undefined && !this.#services.faults.isOn))
      return;
    if (this.#runner.openFaults().faultsChanged()) this.#advance();
    else this.#socket.destroy();
  }

  /**
   * How a fault affects the connection. `held`: commands or replies wait until the fault ends. `silent`: the client receives nothing any
   * more.
   */
  get trouble(): 'held' | 'silent' | null {
    const { faults } = this.#runner;
    if (faults === undefined) return null;
    if (faults.isLost) return 'silent';
    return faults.hasNext || this.#output.isSilent ? 'held' : null;
  }

  onHangUp(listener: () => void): () => void {
    if (this.#hasInputEnded) queueMicrotask(listener);
    // `close` also fires when this node is killed.
    this.#socket.on('end', listener).on('error', listener);
    return () => void this.#socket.off('end', listener).off('error', listener);
  }

  get #isLost(): boolean {
    return this.#runner.faults?.isLost === true;
  }

  get #isIdle(): boolean {
    if (!this.#runner.isIdle) return false;
    if (this.#output.blocked || this.#output.isLate) return false;
    const { faults } = this.#runner;
    return faults === undefined || !(faults.isLost || faults.hasNext);
  }

  /** Records the end of the connection. Commands that were not started, or still wait for an element, will not be executed. */
  #notifyEnd(): void {
    const { calls } = this.#services;
    if (!this.#runner.isExecuting || this.state.place !== null) this.#runner.faults?.drop();
    if (!calls.isOn || this.#runner.faults?.hasRecordedEnd === true) return;
    calls.connection('closed', this.state, this.#runner.faults?.hasEnded === true ? 'fault' : this.#endedBy);
  }

  #flushSoon(): void {
    if (this.#flushScheduled) return;
    this.#flushScheduled = true;
    setImmediate(() => {
      this.#flushScheduled = false;
      this.#output.flush();
      if (!this.#isResumeDue) return;
      this.#isResumeDue = false;
      this.resume();
    });
  }

  /**
   * Closes the connection after the written replies. Further input is read and discarded, because unread input would reset the connection
   * and the client could lose the last reply.
   */
  #end(): void {
    this.endAfterReply();
    if (this.#socket.writableEnded) return;
    this.#socket.resume();
    this.#socket.end();
    const destroyIn = (ms: number) => setTimeout(() => this.#socket.destroy(), ms).unref();
    if (this.#socket.writableLength === 0) {
      destroyIn(LINGER_MS);
      return;
    }
    const stall = setTimeout(() => this.cutOff(), this.#services.settings.limits.outputStallMs).unref();
    this.#socket.once('finish', () => destroyIn(LINGER_MS)).once('close', () => clearTimeout(stall));
  }
}
