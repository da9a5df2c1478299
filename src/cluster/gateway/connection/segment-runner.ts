/**
 * Runs the commands of one connection. It splits the client's pipeline into segments, submits them, and writes the replies in order.
 *
 * @module
 */
import { messageOf } from '../../../base/text/errors.ts';
import type { Outcome } from '../../../store/engine/engine.ts';
import { failureReply } from '../../../store/engine/outcome-replies.ts';
import { assert } from '../../../store/kv/assert.ts';
import { error, isErrorReply, OK, type Reply } from '../../../store/kv/replies/reply.ts';
import type { Batches } from '../batching/batches.ts';
import type { Segment } from '../batching/segment.ts';
import type { ClientState } from '../client-state.ts';
import { fullName } from '../commands/subcommands.ts';
import { STALE_WRITE } from '../freeze-guard.ts';
import { type CommandResultReply, type GatewayServices, NO_REPLY } from '../gateway-command.ts';
import { ProtocolError } from '../resp/protocol-error.ts';
import type { CachedRead } from '../tracking/tracked-client.ts';
import { admit, type ExclusiveCommand, mayBeWrite } from './admission.ts';
import { cachedReadsOf, consumeCaching } from './cached-reads.ts';
import type { ConnectedClient, ConnectionContext } from './connection-context.ts';
import type { ConnectionFaults } from './connection-faults.ts';
import { ConnectionWatch } from './connection-watch.ts';
import type { Input } from './input.ts';
import type { Output } from './output.ts';
import { Pipeline } from './pipeline.ts';

const OVERLOADED = {
  kind: 'refused',
  id: 0,
  code: 'overloaded',
  message: 'too much is in flight; not executed',
} as const satisfies Outcome;
/** Reply for a command for which the engine returned no reply. A nil reply would claim a result that nobody knows. */
const NO_OUTCOME = error('TIMEOUT outcome unknown: no reply for this command');
const SHOWN_NAME_CHARACTERS = 12;

/** `executing`: an exclusive command is in flight. `held`: the next command must pause. */
type Activity = 'idle' | 'executing' | 'held';

export class SegmentRunner {
  readonly #client: ConnectedClient;
  readonly #state: ClientState;
  readonly #services: GatewayServices;
  readonly #input: Input;
  readonly #output: Output;
  readonly #pipeline: Pipeline;
  /** A command that starts after all segments are answered. */
  #held: ExclusiveCommand | null = null;
  /** The reads of `#held` whose replies the client may cache. */
  #heldReads: readonly CachedRead[] = [];
  /** An error that ends the input after the current segment. The client receives it after the replies to all earlier commands. */
  #failure: Reply | null = null;
  /** A parsed write that begins the next segment, so that a pause does not hold the reads before it. */
  #putBack: string[] | null = null;
  #activity: Activity = 'idle';
  /** Whether the input has waited through a freeze, and its writes are refused. That ends when all input is answered. */
  #isStale = false;
  /** Number of commands that were taken from the input and are not answered. */
  #unanswered = 0;
  /** Null until client faults are set or calls are recorded. */
  #watch: ConnectionWatch | null = null;

  constructor({ client, services, input, output }: ConnectionContext, batches: Batches) {
    this.#client = client;
    this.#state = client.state;
    this.#services = services;
    this.#input = input;
    this.#output = output;
    this.#pipeline = new Pipeline(batches, {
      answer: (outcome, first, elapsedMs) => this.#settle(outcome, first, elapsedMs),
      sent: segment => client.state.observer?.sent(segment),
      isStale: () => this.#isStale || client.phase === 'closed',
      resume: () => client.resume(),
    });
  }

  /**
   * Runs as many commands as possible without waiting.
   * @param hasInputEnded whether the client has closed its side of the connection
   */
  run(hasInputEnded: boolean): void {
    while (!this.isExecuting && this.#client.phase === 'open' && !this.#output.blocked) {
      this.#client.sendInvalidations();
      if (hasInputEnded && this.#mustWaitForOthers) this.#dropRest();
      else if (this.#mustPause()) break;
      else if (!this.#pipeline.next.isEmpty) this.#startSegment();
      else if (this.#held !== null) this.#runExclusive(this.#held);
      else if (this.#failure !== null) this.#fail(this.#failure);
      else if (!this.#nextSegment()) break;
    }
    if (this.#pipeline.isInFlight) this.#sendAhead();
    else if (this.#isStale) this.#isStale = this.hasPending;
  }

  get isExecuting(): boolean {
    return this.#activity === 'executing' || this.#pipeline.isInFlight;
  }

  /** Whether no command is in flight or paused. */
  get isIdle(): boolean {
    return this.#activity === 'idle' && !this.#pipeline.isInFlight;
  }

  /** Whether the gateway has received a command, or a part of one, that it has not answered yet. */
  get hasPending(): boolean {
    return this.#unanswered > 0 || this.#putBack !== null || this.#input.heldBytes > 0;
  }

  refuseWrites(): void {
    this.#isStale = true;
  }

  /** Whether the next command is paused, or will block. */
  get isWaiting(): boolean {
    return this.#activity === 'held' || this.#held?.command.blocks === true;
  }

  /** Whether an error ends the input. */
  get hasFailed(): boolean {
    return this.#failure !== null;
  }

  /** Undefined until client faults are set or calls are recorded. */
  get faults(): ConnectionFaults | undefined {
    return this.#watch?.faults;
  }

  openFaults(): ConnectionFaults {
    this.#watch ??= this.#openWatch();
    return this.#watch.faults;
  }

  /** Discards the input. The client receives the error after the replies to its earlier commands. */
  refuseRest(failure: Reply): void {
    this.#failure = failure;
    this.#putBack = null;
    this.#input.discard();
  }

  /** Gives up a paused command, so that an ending connection does not wait for it. */
  abandonPaused(): void {
    if (this.#activity === 'held') this.#activity = 'idle';
  }

  /** Gives up the blocked command in flight, so that an ending connection does not wait for it. */
  abandonBlocked(): void {
    this.#activity = 'idle';
  }

  /** Collects the next commands to execute. Returns false if there are none. */
  #nextSegment(): boolean {
    if (this.#watch?.faults.isInjecting() === true) {
      if (!this.#watch.faults.finish()) this.#client.endAfterReply();
      return true;
    }
    this.#collect();
    const isThere = !this.#pipeline.next.isEmpty || this.#held !== null || this.#failure !== null;
    assert(isThere || this.#unanswered === 0 || this.#client.phase !== 'open', 'each command gets one reply');
    return isThere || this.#watch?.faults.isInjecting() === true;
  }

  #collect(): void {
    const state = this.#state;
    const segment = this.#pipeline.next;
    const { tap, faults, calls, pause } = this.#services;
    const { limits } = this.#services.settings;
    const maxCommands = state.replyMode === 'skip' ? 1 : limits.segmentCommands;
    if (faults.isOn || calls.isOn) this.#watch ??= this.#openWatch();
    else if (this.#watch?.faults.rest() === true) this.#watch = null;
    const watch = this.#watch;
    let args: string[] | null = null;
    segment.database = state.database;
    const hasRoom = (): boolean => segment.length < maxCommands && segment.bytes < limits.segmentBytes;
    while (this.#client.phase === 'open' && hasRoom() && segment.isIn(state.database)) {
      try {
        args = watch?.faults.takeNext() ?? this.#parseCommand();
      } catch (problem) {
        if (!(problem instanceof ProtocolError)) throw problem;
        this.#services.metrics.protocolErrors++;
        this.#failure = error(`ERR ${problem.message}`);
        return;
      }
      if (args === null) return;
      const followsReads = pause.holds(true) && watch === null && !segment.isEmpty && !segment.changesData;
      if (followsReads && mayBeWrite(args, this.#services)) {
        this.#putBack = args;
        return;
      }
      // V8 copies a slice of this length. A longer slice would point into the input chunk, and keep the whole chunk in memory.
      state.lastCommand = (args[0] ?? '').slice(0, SHOWN_NAME_CHARACTERS);
      const collected = segment.length;
      if (watch !== null && !watch.faults.admits(args)) {
        // The fault may have added a reply.
        this.#unanswered += segment.length - collected;
        if (watch.faults.hasEnded) this.#client.endAfterReply();
        return;
      }
      this.#unanswered++;
      if (tap.isOpen) tap.show(state, args);
      if (state.observer === null) calls.writes?.count(args);
      args = watch?.faults.takeSubstitute() ?? args;
      const reads = cachedReadsOf(state, args, this.#services.table);
      const queued = segment.commands.length;
      const exclusive = admit(this.#client, segment, args, this.#services);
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
    const putBack = this.#putBack;
    this.#putBack = null;
    if (putBack !== null) return putBack;
    const args = this.#input.next();
    if (args !== null) this.#state.observer?.parsed();
    return args;
  }

  /** Submits or answers the next segment while none is in flight. */
  #startSegment(): void {
    const segment = this.#pipeline.next;
    if (segment.commands.length === 0) {
      this.#services.metrics.local += segment.locals.length;
      this.#watch?.settled(null, 0, this.#willNotify);
      this.#answer([], 0);
    } else {
      const isStale = this.#isStale && segment.changesData;
      if (!isStale && this.#submit(segment)) return;
      const refusal = isStale ? STALE_WRITE : OVERLOADED;
      this.#watch?.settled(refusal, 0, this.#willNotify);
      this.#answerAll(failureReply(refusal));
    }
    if (!segment.isRest) this.#state.calls += segment.length;
    this.#pipeline.discardNext();
  }

  #submit(segment: Segment): boolean {
    if (!this.#pipeline.submit(this.#client.consistency)) return false;
    if (!segment.isRest) this.#state.calls += segment.length;
    // This must happen before the batch leaves. Otherwise a change right after the read would be missed.
    this.#services.tracking.remember(this.#client, segment.reads);
    this.#services.waiting.submitted(segment);
    return true;
  }

  /** Submits another segment behind those in flight. Whatever cannot follow them waits for their replies. */
  #sendAhead(): void {
    const pipeline = this.#pipeline;
    while ((pipeline.hasUnsent || this.#hasMoreInput) && this.#maySendAhead && pipeline.requestRoom()) {
      if (!pipeline.hasUnsent) this.#collect();
      if (!pipeline.hasUnsent || this.#client.phase !== 'open') return;
      if (this.#services.pause.holds(pipeline.next.changesData) || !this.#submit(pipeline.next)) return;
    }
  }

  get #hasMoreInput(): boolean {
    return this.#input.heldBytes > 0 && this.#held === null && this.#failure === null;
  }

  /** Invalidations, client faults, recorded calls and the limit of all input act between two segments, so they need one segment at a time. */
  get #maySendAhead(): boolean {
    const { faults, calls, metrics, settings } = this.#services;
    if (this.#client.phase !== 'open' || this.#output.blocked || this.#state.replyMode !== 'on') return false;
    if (this.#isStale || this.#services.freezes.holdsWrites) return false;
    if (this.#state.isTracking || this.#watch !== null || faults.isOn || calls.isOn) return false;
    return metrics.heldInputBytes <= settings.limits.totalInputBytes;
  }

  /** Called with the outcome of the oldest segment. */
  #settle(outcome: Outcome, first: number, elapsedMs: number): void {
    const segment = this.#pipeline.oldest;
    const { settings, slowLog, latency } = this.#services;
    const { latencyThresholdMs } = settings;
    if (latencyThresholdMs > 0 && elapsedMs >= latencyThresholdMs) latency.add('command', elapsedMs);
    const isSlow = settings.slowLogMicros >= 0 && elapsedMs * 1000 >= settings.slowLogMicros;
    if (isSlow && segment.commands.length > 0)
      slowLog.add(segment, this.#state, elapsedMs, settings.slowLogEntries);
    this.#watch?.settled(outcome, first, this.#willNotify);
    if (this.#client.phase === 'closed') {
      this.#watch?.faults.drop();
      return;
    }
    this.#state.observer?.settled(segment, outcome);
    this.#services.tracking.answered(this.#client);
    this.#followSelect(outcome, first);
    const { commands, hasWrite } = segment;
    if (hasWrite && outcome.kind === 'done') {
      this.#state.tracking?.wrote(outcome.index, first, commands.length);
    }
    if (outcome.kind === 'done') this.#answer(outcome.replies, first);
    else
      this.#answer(
        segment.args.map(() => failureReply(outcome)),
        0,
      );
  }

  /** Changes the client's database if an executed transaction contained SELECT. */
  #followSelect(outcome: Outcome, first: number): void {
    const { selects, commands } = this.#pipeline.oldest;
    if (selects === null || outcome.kind !== 'done') return;
    if (Array.isArray(outcome.replies[first + commands.length - 1])) this.#state.database = selects;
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
      output?.write(reply === undefined ? NO_OUTCOME : segment.forClient(at, reply));
    }
    this.#unanswered -= args.length + local;
  }

  #answerAll(reply: Reply): void {
    this.#answer(new Array<Reply>(this.#pipeline.oldest.commands.length).fill(reply), 0);
  }

  #mayAnswer(): boolean {
    const state = this.#state;
    const mode = state.replyMode;
    if (mode === 'skip') state.replyMode = 'on';
    return mode === 'on';
  }

  get #willNotify(): boolean {
    return this.#client.phase !== 'closed' && this.#state.replyMode === 'on';
  }

  #runInline({ command, args }: ExclusiveCommand): void {
    this.#services.metrics.commandStats.countOther(command.name);
    const result = command.run(this.#client, args.slice(1), this.#services);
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
    this.#state.calls++;
    this.#services.metrics.local++;
    const name = fullName(command.name, args[1]);
    this.#state.lastCommand = name;
    this.#services.metrics.commandStats.countOther(name);
    if (this.#heldReads.length > 0) this.#services.tracking.remember(this.#client, this.#heldReads);
    const isStale = this.#isStale && command.isWrite === true;
    const result = isStale
      ? failureReply(STALE_WRITE)
      : command.run(this.#client, args.slice(1), this.#services);
    if (!(result instanceof Promise)) {
      this.#answerOne(result);
      return;
    }
    this.#activity = 'executing';
    if (command.isWrite === true && command.blocks !== true) {
      const { pause } = this.#services;
      const end = (): boolean => pause.begunWrites.delete(this.#client);
      pause.begunWrites.add(this.#client);
      result.then(end, end);
    }
    result.then(
      reply => this.#finishExclusive(reply),
      (reason: unknown) => this.#finishExclusive(error(`ERR ${messageOf(reason)}`)),
    );
  }

  #finishExclusive(reply: CommandResultReply): void {
    this.#activity = 'idle';
    if (this.#client.phase === 'closed') {
      this.#watch?.answered(reply === NO_REPLY ? null : reply, false);
      this.#watch?.faults.drop();
      return;
    }
    this.#answerOne(reply);
    if (this.#heldReads.length > 0) this.#services.tracking.recall(this.#client, this.#heldReads);
    this.#heldReads = [];
    if (this.#state.isOperator) this.#output.release();
    this.#client.resume();
  }

  #answerOne(reply: CommandResultReply): void {
    const state = this.#state;
    this.#unanswered--;
    assert(this.#unanswered === 0, 'an exclusive command is answered after all earlier ones');
    if (this.#watch !== null) this.#watch.answered(reply === NO_REPLY ? OK : reply, this.#willNotify);
    // CLIENT REPLY SKIP itself has no reply and must not use up the skip.
    if (reply === NO_REPLY) return;
    if (isErrorReply(reply)) this.#services.metrics.commandStats.failOther(state.lastCommand);
    if (state.replyMode === 'on') this.#output.write(reply);
    else if (state.replyMode === 'skip') state.replyMode = 'on';
  }

  /**
   * Whether the next command must wait because of CLIENT PAUSE. A command of the store also waits until earlier changes of subscriptions
   * are confirmed, so that a pipelined PUBLISH takes effect after the UNSUBSCRIBE before it. A write also waits after a freeze.
   */
  #mustPause(): boolean {
    const isWrite = this.#isWriteNext;
    const { pause, freezes } = this.#services;
    const isHeld =
      isWrite !== undefined &&
      (this.#output.isWithheld || pause.holds(isWrite) || (isWrite && freezes.holdsWrites));
    this.#activity = isHeld ? 'held' : 'idle';
    return isHeld;
  }

  /** Whether the next command is a blocking one, or CLIENT PAUSE holds it. */
  get #mustWaitForOthers(): boolean {
    if (this.#pipeline.next.isEmpty && this.#held?.command.blocks === true) return true;
    const isWrite = this.#isWriteNext;
    return isWrite !== undefined && this.#services.pause.holds(isWrite);
  }

  /** Whether the next command of the store writes. Undefined if the next command is not one of the store. */
  get #isWriteNext(): boolean | undefined {
    const segment = this.#pipeline.next;
    return segment.commands.length > 0 ? segment.changesData : this.#held?.command.isWrite;
  }

  /**
   * Closes the connection after its replies, without executing the remaining commands. The client has closed its side, and may be gone. A
   * queued BLPOP could otherwise take an element much later, which nobody would receive.
   */
  #dropRest(): void {
    this.#activity = 'idle';
    this.#client.endAfterReply();
  }

  #fail(failure: Reply): void {
    this.#output.write(failure);
    this.#client.endAfterReply();
  }

  #openWatch(): ConnectionWatch {
    const pipeline = this.#pipeline;
    return new ConnectionWatch({
      state: this.#state,
      get segment() {
        return pipeline.oldest;
      },
      output: this.#output,
      services: this.#services,
    });
  }
}
