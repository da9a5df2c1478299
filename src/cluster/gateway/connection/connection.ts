/**
 * One client connection. It splits the client's pipeline into segments, submits them, and replies in order.
 *
 * @module
 */

import type { Socket } from 'node:net';
import type { CommandArguments, Outcome, ReadConsistency } from '../../../store/engine/engine.js';
import { failureReply, refusal } from '../../../store/engine/outcome-replies.js';
import { assert } from '../../../store/kv/assert.js';
import { error, isErrorReply, OK, type Reply, type TaggedReply } from '../../../store/kv/replies/reply.js';
import { receiveFrom } from '../../common/receive-from.js';
import type { Batches } from '../batching/batches.js';
import type { Segment } from '../batching/segment.js';
import type { Span } from '../channels/subscriptions.js';
import type { ClientState } from '../client-state.js';
import { fullName } from '../commands/subcommands.js';
import type { UserAccount } from '../config/users.js';
import { type Client, type CommandResultReply, type GatewayServices, NO_REPLY } from '../gateway-command.js';
import { UNAUTHENTICATED_PARSER_LIMITS } from '../resp/limits.js';
import { ProtocolError } from '../resp/protocol-error.js';
import type { Protocol } from '../resp/writer.js';
import type { CachedRead } from '../tracking/tracked-client.js';
import { admit, type ExclusiveCommand } from './admission.js';
import { cachedReadsOf, consumeCaching } from './cached-reads.js';
import { ConnectionWatch } from './connection-watch.js';
import { Input } from './input.js';
import { Output } from './output.js';
import { Pipeline } from './pipeline.js';
import { runRead } from './read-once.js';

const OVERLOADED = {
  kind: 'refused',
  id: 0,
  code: 'overloaded',
  message: 'too much is in flight; not executed',
} as const satisfies Outcome;
/** Reply for a command for which the engine returned no reply. A nil reply would claim a result that nobody knows. */
const NO_OUTCOME = error('TIMEOUT outcome unknown: no reply for this command');
const HELD_TOO_MUCH = refusal('overloaded', 'the input of all clients is over its limit; not executed');
const PIPELINE_TOO_LONG = refusal(
  'overloaded',
  'the client sent more than client-output-limit without reading replies; this and all later commands were not executed',
);
/** Time for which a client at the limit of its pipeline may read nothing before the rest of the pipeline is refused. */
const FULL_PIPELINE_WAIT_MS = 2000;
/** A connection that holds less input than this is not closed when all connections together exceed their limit. */
const SMALL_INPUT_BYTES = 64 * 1024;
const SHOWN_NAME_CHARACTERS = 12;
/** Time that a client has to close its side after the system has taken the last reply. The gateway then destroys the socket. */
const LINGER_MS = 1000;

/**
 * The life of a connection, which only moves forward. `ending`: the gateway accepts no more commands, and closes the connection after the
 * replies that are already written. `closed`: the socket is gone, but a segment may still be in flight.
 */
type Phase = 'open' | 'ending' | 'closed';

/** `executing`: an exclusive command is in flight. `held`: the next command must pause. */
type Activity = 'idle' | 'executing' | 'held';

export interface ConnectionParts {
  readonly socket: Socket;
  readonly state: ClientState;
  readonly services: GatewayServices;
  readonly batches: Batches;
  readonly onClose: (connection: Connection) => void;
}

export class Connection implements Client {
  readonly state: ClientState;
  readonly #pipeline: Pipeline;
  readonly #socket: Socket;
  readonly #services: GatewayServices;
  readonly #batches: Batches;
  readonly #input: Input;
  readonly #output: Output;
  /** A command that starts after all segments are answered. */
  #held: ExclusiveCommand | null = null;
  /** The reads of `#held` whose replies the client may cache. */
  #heldReads: readonly CachedRead[] = [];
  /** An error that ends the input after the current segment. The client receives it after the replies to all earlier commands. */
  #failure: Reply | null = null;
  #phase: Phase = 'open';
  #activity: Activity = 'idle';
  #isAdvancing = false;
  #mustAdvance = false;
  #isSocketPaused = false;
  #isNodePaused = false;
  /** Whether this connection has stopped reading its long command for a moment, so that other connections get their turn. */
  #isYielding = false;
  /** Whether the client has closed its side of the connection. */
  #hasInputEnded = false;
  #heldBytes = 0;
  /** Number of commands that were taken from the input and are not answered. */
  #unanswered = 0;
  #flushScheduled = false;
  /** Whether commands may wait for output that was just released. */
  #isResumeDue = false;
  #endedBy: 'client' | 'node' | 'fault' = 'client';
  /** Null until client faults are set or calls are recorded. */
  #watch: ConnectionWatch | null = null;

  constructor({ socket, state, services, batches, onClose }: ConnectionParts) {
    const { limits } = services.settings;
    this.#socket = socket;
    this.state = state;
    this.#services = services;
    this.#batches = batches;
    this.#pipeline = new Pipeline(batches, {
      answer: (outcome, first, elapsedMs) => this.#settle(outcome, first, elapsedMs),
      sent: segment => state.observer?.sent(segment),
      resume: () => this.resume(),
    });
    this.#input = new Input(
      state.authenticated ? limits.parser : UNAUTHENTICATED_PARSER_LIMITS,
      limits.inputBytes,
    );
    this.#output = new Output(socket, limits, {
      onDrained: () => this.#advance(),
      onChecked: () => this.#checkPipeline(),
      onStalled: () => this.cutOff(),
      onError: text => services.metrics.errors.count(text),
    });
    receiveFrom(socket, (bytes, isShared) => this.#receive(bytes, isShared));
    socket.on('end', () => this.#receiveEnd());
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      this.#phase = 'closed';
      services.metrics.heldInputBytes -= this.#heldBytes;
      this.#heldBytes = 0;
      // Free the input now. A segment in flight keeps this closed connection in memory, but the input limit no longer counts its buffer.
      this.#input.discard();
      state.transaction = null;
      this.#output.close();
      this.#notifyEnd();
      state.place?.leave();
      state.unwatch();
      services.tap.close(this);
      services.pubsub.leave(this);
      services.tracking.end(this);
      onClose(this);
    });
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
    return this.#activity !== 'idle' || this.#pipeline.isInFlight || this.isSending;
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

  /** Closes the connection after the replies in flight. Later commands are not executed. */
  drain(): void {
    if (this.#phase === 'closed') return;
    this.#endedBy = 'node';
    this.endAfterReply();
    if (this.#activity === 'held') this.#activity = 'idle';
    this.#advance();
  }

  /** Like `drain`, but a blocked client also loses its place. It gets no reply and no element. */
  dismiss(): void {
    const { place } = this.state;
    if (place !== null) {
      this.state.place = null;
      this.#activity = 'idle';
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
    const isAnswerDue = (this.#isExecuting && place === null) || this.#watch?.faults.isInjecting() === true;
    if (!isAnswerDue) this.#services.tracking.notify(tracking);
  }

  cutOff(why?: string): void {
    if (this.#socket.destroyed) return;
    if (why === undefined) this.#services.metrics.slowReadersClosed++;
    this.#services.log(
      `closed client ${this.state.id}, ${why ?? `which reads too slowly: ${this.outputBytes} bytes were unread`}`,
    );
    this.destroy();
  }

  resume(): void {
    if (this.#phase !== 'closed') this.#advance();
  }

  /**
   * Pauses or resumes the connection together with its node. A paused connection reads nothing, and sends written replies after the pause.
   */
  hold(isHeld: boolean): void {
    this.#isNodePaused = isHeld;
    if (isHeld) this.#socket.cork();
    else this.#socket.uncork();
    this.#balance();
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
    if (this.#phase === 'closed' || (this.#watch === null && !this.#services.faults.isOn)) return;
    this.#watch ??= this.#openWatch();
    if (this.#watch.faults.faultsChanged()) this.#advance();
    else this.#socket.destroy();
  }

  /**
   * How a fault affects the connection. `held`: commands or replies wait until the fault ends. `silent`: the client receives nothing any
   * more.
   */
  get trouble(): 'held' | 'silent' | null {
    if (this.#watch === null) return null;
    if (this.#watch.faults.isLost) return 'silent';
    return this.#watch.faults.hasNext || this.#output.isSilent ? 'held' : null;
  }

  /** Called with the outcome of the oldest segment. */
  #settle(outcome: Outcome, first: number, elapsedMs: number): void {
    const segment = this.#pipeline.oldest;
    const { settings, slowLog, latency, pubsub } = this.#services;
    const { latencyThresholdMs } = settings;
    if (latencyThresholdMs > 0 && elapsedMs >= latencyThresholdMs) latency.add('command', elapsedMs);
    const isSlow = settings.slowLogMicros >= 0 && elapsedMs * 1000 >= settings.slowLogMicros;
    if (isSlow && segment.commands.length > 0)
      slowLog.add(segment, this.state, elapsedMs, settings.slowLogEntries);
    const afterFailure =
      outcome.kind === 'done'
        ? undefined
        : segment.args.map(args => pubsub.fallback.replyAfter(outcome, args));
    this.#watch?.settled(outcome, first, this.#willNotify, afterFailure);
    if (this.#phase === 'closed') {
      this.#watch?.faults.drop();
      return;
    }
    this.state.observer?.settled(segment, outcome);
    this.#services.tracking.answered(this);
    this.#followSelect(outcome, first);
    const { commands, hasWrite } = segment;
    if (hasWrite && outcome.kind === 'done') {
      this.state.tracking?.wrote(outcome.index, first, commands.length);
    }
    if (outcome.kind === 'done') this.#answer(outcome.replies, first);
    else this.#answer(afterFailure ?? [], 0);
  }

  /** Changes the client's database if an executed transaction contained SELECT. */
  #followSelect(outcome: Outcome, first: number): void {
    const { selects, commands } = this.#pipeline.oldest;
    if (selects === null || outcome.kind !== 'done') return;
    if (Array.isArray(outcome.replies[first + commands.length - 1])) this.state.database = selects;
  }

  #receive(bytes: Buffer, isShared: boolean): void {
    if (this.#phase !== 'open' || this.#failure !== null) return;
    this.state.lastCommandAtMs = Date.now();
    this.#input.push(bytes);
    this.#advance();
    if (isShared) this.#input.own();
    if (this.#heldBytes > SMALL_INPUT_BYTES && !this.#isYielding) this.#yield(bytes.length);
  }

  #yield(bytes: number): void {
    this.#isYielding = this.#services.longInput.mustWait(bytes, () => {
      this.#isYielding = false;
      if (this.#phase !== 'closed') this.#balance();
    });
    this.#balance();
  }

  onHangUp(listener: () => void): () => void {
    if (this.#hasInputEnded) queueMicrotask(listener);
    // `close` also fires when this node is killed.
    this.#socket.on('end', listener).on('error', listener);
    return () => void this.#socket.off('end', listener).off('error', listener);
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

  /** Processes as much input as possible without waiting. */
  #processInput(): void {
    while (!this.#isExecuting && this.#phase === 'open' && !this.#output.blocked) {
      this.sendInvalidations();
      if (this.#hasInputEnded && this.#mustWaitForOthers) this.#dropRest();
      else if (this.#mustPause()) break;
      else if (!this.#pipeline.next.isEmpty) this.#startSegment();
      else if (this.#held !== null) this.#runExclusive(this.#held);
      else if (this.#failure !== null) this.#fail(this.#failure);
      else if (!this.#nextSegment()) break;
    }
    if (this.#pipeline.isInFlight) this.#sendAhead();
    this.#countHeld();
    this.#output.flush();
    if (this.#isIdle && (this.#phase !== 'open' || this.#hasInputEnded)) this.#end();
    else this.#balance();
  }

  /** Submits another segment behind those in flight. Whatever cannot follow them waits for their replies. */
  #sendAhead(): void {
    const pipeline = this.#pipeline;
    while ((pipeline.hasUnsent || this.#hasMoreInput) && this.#maySendAhead && pipeline.requestRoom()) {
      if (!pipeline.hasUnsent) this.#collect();
      if (!pipeline.hasUnsent || this.#phase !== 'open') return;
      if (this.#services.pause.holds(pipeline.next.hasWrite) || !this.#submit(pipeline.next)) return;
    }
  }

  get #hasMoreInput(): boolean {
    return this.#input.heldBytes > 0 && this.#held === null && this.#failure === null;
  }

  /** Invalidations, client faults, recorded calls and the limit of all input act between two segments, so they need one segment at a time. */
  get #maySendAhead(): boolean {
    const { faults, calls, metrics, settings } = this.#services;
    if (this.#phase !== 'open' || this.#output.blocked || this.state.replyMode !== 'on') return false;
    if (this.state.isTracking || this.#watch !== null || faults.isOn || calls.isOn) return false;
    return metrics.heldInputBytes <= settings.limits.totalInputBytes;
  }

  get #isExecuting(): boolean {
    return this.#activity === 'executing' || this.#pipeline.isInFlight;
  }

  get #isLost(): boolean {
    return this.#watch?.faults.isLost === true;
  }

  get #isIdle(): boolean {
    if (this.#activity !== 'idle' || this.#pipeline.isInFlight) return false;
    if (this.#output.blocked || this.#output.isLate) return false;
    return this.#watch === null || !(this.#watch.faults.isLost || this.#watch.faults.hasNext);
  }

  /** Whether the next command of the store writes. Undefined if the next command is not one of the store. */
  get #isWriteNext(): boolean | undefined {
    const segment = this.#pipeline.next;
    return segment.commands.length > 0 ? segment.hasWrite : this.#held?.command.isWrite;
  }

  /** Whether the next command is a blocking one, or CLIENT PAUSE holds it. */
  get #mustWaitForOthers(): boolean {
    if (this.#pipeline.next.isEmpty && this.#held?.command.blocks === true) return true;
    const isWrite = this.#isWriteNext;
    return isWrite !== undefined && this.#services.pause.holds(isWrite);
  }

  /**
   * Closes the connection after its replies, without executing the remaining commands. The client has closed its side, and may be gone. A
   * queued BLPOP could otherwise take an element much later, which nobody would receive.
   */
  #dropRest(): void {
    this.#activity = 'idle';
    this.endAfterReply();
  }

  /**
   * Whether the next command must wait because of CLIENT PAUSE. A command of the store also waits until earlier changes of subscriptions
   * are confirmed, so that a pipelined PUBLISH takes effect after the UNSUBSCRIBE before it.
   */
  #mustPause(): boolean {
    const isWrite = this.#isWriteNext;
    const isHeld = isWrite !== undefined && (this.#output.isWithheld || this.#services.pause.holds(isWrite));
    this.#activity = isHeld ? 'held' : 'idle';
    return isHeld;
  }

  /**
   * Enforces the input limit for all connections together. Above the limit, a connection that holds much unprocessed input receives an
   * error and is closed.
   */
  #countHeld(): void {
    const { metrics, settings } = this.#services;
    const held = this.#input.heldBytes + (this.state.transaction?.bytes ?? 0);
    metrics.heldInputBytes += held - this.#heldBytes;
    this.#heldBytes = held;
    const isOver = metrics.heldInputBytes > settings.limits.totalInputBytes;
    // The gateway must keep reading from a blocked client, so only a disconnection limits its input.
    if (this.state.isWaiting && this.#input.isFull && (isOver || held > settings.limits.outputLimitBytes))
      this.cutOff(`which has sent ${held} bytes while it was blocked`);
    if (!isOver || held < SMALL_INPUT_BYTES || this.#isExecuting || this.#phase !== 'open') return;
    this.#output.write(HELD_TOO_MUCH);
    this.endAfterReply();
  }

  /**
   * Whether the gateway reads on beyond the usual limit, for one of two reasons:
   *
   * - The client reads no replies. Many clients send a whole pipeline first, so both sides would wait for ever.
   * - A command waits. Only reading shows that its client has left.
   */
  get #buffersPipeline(): boolean {
    const isWaiting =
      this.state.isWaiting || this.#activity === 'held' || this.#held?.command.blocks === true;
    if ((this.#output.unreadMs === 0 && !isWaiting) || !this.state.authenticated) return false;
    return this.#input.heldBytes <= this.#services.settings.limits.outputLimitBytes;
  }

  #checkPipeline(): void {
    const isOver = this.#input.heldBytes > this.#services.settings.limits.outputLimitBytes;
    if (isOver && this.#failure === null && this.#output.unreadMs >= FULL_PIPELINE_WAIT_MS) {
      this.#failure = PIPELINE_TOO_LONG;
      this.#input.discard();
      this.#services.log(
        `refused the rest of the pipeline of client ${this.state.id}, which reads no replies`,
      );
    }
    this.#advance();
  }

  /** Reads from the socket only while there is room for more input, or while the input is discarded. */
  #balance(): void {
    const hasRoom = !(this.#input.isFull || this.#output.blocked) || this.#buffersPipeline;
    const isDiscarded = this.#phase !== 'open' || this.#failure !== null;
    const isFull = this.#isYielding || !(hasRoom || isDiscarded);
    // A client that a fault has cut off can disconnect. The gateway notices that only by reading the socket.
    const mustWait = this.#isNodePaused || (!this.#isLost && isFull);
    if (mustWait === this.#isSocketPaused) return;
    this.#isSocketPaused = mustWait;
    if (mustWait) this.#socket.pause();
    else this.#socket.resume();
  }

  /** Collects the next commands to execute. Returns false if there are none. */
  #nextSegment(): boolean {
    if (this.#watch?.faults.isInjecting() === true) {
      if (!this.#watch.faults.finish()) this.endAfterReply();
      return true;
    }
    this.#collect();
    const isThere = !this.#pipeline.next.isEmpty || this.#held !== null || this.#failure !== null;
    assert(isThere || this.#unanswered === 0 || this.#phase !== 'open', 'each command gets one reply');
    return isThere || this.#watch?.faults.isInjecting() === true;
  }

  /** Submits or answers the next segment while none is in flight. */
  #startSegment(): void {
    const segment = this.#pipeline.next;
    if (segment.commands.length === 0) {
      this.#services.metrics.local += segment.locals.length;
      this.#watch?.settled(null, 0, this.#willNotify);
      this.#answer([], 0);
    } else if (this.#submit(segment)) {
      return;
    } else {
      this.#watch?.settled(OVERLOADED, 0, this.#willNotify);
      this.#answerAll(failureReply(OVERLOADED));
    }
    if (!segment.isRest) this.state.calls += segment.length;
    this.#pipeline.discardNext();
  }

  #submit(segment: Segment): boolean {
    if (!this.#pipeline.submit(this.consistency)) return false;
    if (!segment.isRest) this.state.calls += segment.length;
    // This must happen before the batch leaves. Otherwise a change right after the read would be missed.
    this.#services.tracking.remember(this, segment.reads);
    this.#services.waiting.submitted(segment);
    return true;
  }

  #collect(): void {
    const { state } = this;
    const segment = this.#pipeline.next;
    const { tap, faults, calls } = this.#services;
    const { limits } = this.#services.settings;
    const maxCommands = state.replyMode === 'skip' ? 1 : limits.segmentCommands;
    if (faults.isOn || calls.isOn) this.#watch ??= this.#openWatch();
    else if (this.#watch?.faults.rest() === true) this.#watch = null;
    const watch = this.#watch;
    let args: string[] | null = null;
    segment.database = state.database;
    const hasRoom = (): boolean => segment.length < maxCommands && segment.bytes < limits.segmentBytes;
    while (this.#phase === 'open' && hasRoom() && segment.isIn(state.database)) {
      try {
        args = watch?.faults.takeNext() ?? this.#parseCommand();
      } catch (problem) {
        if (!(problem instanceof ProtocolError)) throw problem;
        this.#services.metrics.protocolErrors++;
        this.#failure = error(`ERR ${problem.message}`);
        return;
      }
      if (args === null) return;
      // V8 copies a slice of this length. A longer slice would point into the input chunk, and keep the whole chunk in memory.
      state.lastCommand = (args[0] ?? '').slice(0, SHOWN_NAME_CHARACTERS);
      const collected = segment.length;
      if (watch !== null && !watch.faults.admits(args)) {
        // The fault may have added a reply.
        this.#unanswered += segment.length - collected;
        if (watch.faults.hasEnded) this.endAfterReply();
        return;
      }
      this.#unanswered++;
      if (tap.isOpen) tap.show(state, args);
      args = watch?.faults.takeSubstitute() ?? args;
      const reads = cachedReadsOf(state, args, this.#services.table);
      const queued = segment.commands.length;
      const exclusive = admit(this, segment, args, this.#services);
      if (exclusive?.command.order === 'inline') this.#runInline(exclusive);
      if (segment.commands.length > queued) state.observer?.queued(segment);
      consumeCaching(state, args);
      if (exclusive?.command.order === 'exclusive') {
        this.#held = exclusive;
        this.#heldReads = reads;
        return;
      }
      for (const read of reads) segment.reads.push(read);
      if (watch?.faults.isInjecting() === true) return;
    }
  }

  #parseCommand(): string[] | null {
    const args = this.#input.next();
    if (args !== null) this.state.observer?.parsed();
    return args;
  }

  #runInline({ command, args }: ExclusiveCommand): void {
    this.#services.metrics.commandStats.countOther(command.name);
    const result = command.run(this, args.slice(1), this.#services);
    if (result instanceof Promise) throw new TypeError(`${command.name} is inline and must answer at once`);
    if (result !== NO_REPLY) {
      this.#pipeline.next.addLocal(result);
      return;
    }
    this.#unanswered--;
    this.#watch?.record.unanswered();
  }

  #runExclusive({ command, args }: ExclusiveCommand): void {
    this.#held = null;
    this.state.calls++;
    this.#services.metrics.local++;
    const name = fullName(command.name, args[1]);
    this.state.lastCommand = name;
    this.#services.metrics.commandStats.countOther(name);
    if (this.#heldReads.length > 0) this.#services.tracking.remember(this, this.#heldReads);
    const result = command.run(this, args.slice(1), this.#services);
    if (!(result instanceof Promise)) {
      this.#answerOne(result);
      return;
    }
    this.#activity = 'executing';
    result.then(
      reply => this.#finishExclusive(reply),
      (reason: unknown) =>
        this.#finishExclusive(error(`ERR ${reason instanceof Error ? reason.message : reason}`)),
    );
  }

  #finishExclusive(reply: CommandResultReply): void {
    this.#activity = 'idle';
    if (this.#phase === 'closed') {
      this.#watch?.answered(reply === NO_REPLY ? null : reply, false);
      this.#watch?.faults.drop();
      return;
    }
    this.#answerOne(reply);
    if (this.#heldReads.length > 0) this.#services.tracking.recall(this, this.#heldReads);
    this.#heldReads = [];
    if (this.state.isOperator) this.#output.release();
    this.#advance();
  }

  #answerOne(reply: CommandResultReply): void {
    const { state } = this;
    this.#unanswered--;
    assert(this.#unanswered === 0, 'an exclusive command is answered after all earlier ones');
    if (this.#watch !== null) this.#watch.answered(reply === NO_REPLY ? OK : reply, this.#willNotify);
    // CLIENT REPLY SKIP itself has no reply and must not use up the skip.
    if (reply === NO_REPLY) return;
    if (isErrorReply(reply)) this.#services.metrics.commandStats.failOther(state.lastCommand);
    if (state.replyMode === 'on') this.#output.write(reply);
    else if (state.replyMode === 'skip') state.replyMode = 'on';
  }

  /** Writes the replies of the segment, including the gateway's own replies at their positions. */
  #answer(replies: readonly Reply[], first: number): void {
    const output = this.#mayAnswer() ? this.#output : null;
    const segment = this.#pipeline.oldest;
    const { args, locals } = segment;
    let local = 0;
    for (let at = 0; at <= args.length; at++) {
      for (let next = locals[local]; next?.after === at; next = locals[++local]) {
        segment.countReply(next.reply);
        output?.write(next.reply);
      }
      if (at === args.length) break;
      const reply = replies[first + at];
      segment.countReply(args[at]);
      output?.write(reply === undefined ? NO_OUTCOME : reply);
    }
    this.#unanswered -= args.length + local;
  }

  #answerAll(reply: Reply): void {
    this.#answer(new Array<Reply>(this.#pipeline.oldest.commands.length).fill(reply), 0);
  }

  get #willNotify(): boolean {
    return this.#phase !== 'closed' && this.state.replyMode === 'on';
  }

  #openWatch(): ConnectionWatch {
    const pipeline = this.#pipeline;
    return new ConnectionWatch({
      state: this.state,
      get segment() {
        return pipeline.oldest;
      },
      output: this.#output,
      services: this.#services,
    });
  }

  /** Records the end of the connection. Commands that were not started, or still wait for an element, will not be executed. */
  #notifyEnd(): void {
    const { calls } = this.#services;
    if (!this.#isExecuting || this.state.place !== null) this.#watch?.faults.drop();
    if (!calls.isOn || this.#watch?.faults.hasRecordedEnd === true) return;
    calls.connection('closed', this.state, this.#watch?.faults.hasEnded === true ? 'fault' : this.#endedBy);
  }

  #mayAnswer(): boolean {
    const { state } = this;
    const mode = state.replyMode;
    if (mode === 'skip') state.replyMode = 'on';
    return mode === 'on';
  }

  #fail(failure: Reply): void {
    this.#output.write(failure);
    this.endAfterReply();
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
