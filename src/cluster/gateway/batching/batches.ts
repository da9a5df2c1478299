/**
 * Collects the segments of all connections during one turn of the event loop into batches for the engine, and passes the outcomes back.
 *
 * Segments are encoded only when a batch can be sent (`lane.ts`). Commands that arrive while the engine is busy therefore form the next batch.
 *
 * A segment that is not urgent is held for the next command, so that it needs no batch of its own.
 *
 * A batch that takes too much time or memory is executed only in part. Segments that were not begun go first into the next batch. The segment that
 * was cut answers its first commands and submits the others again, so it waits behind the other clients.
 *
 * @module
 */

import type { BatchId, CommandArguments, Engine, Outcome } from '../../../store/engine/engine.ts';
import { withNamedLimit } from '../../../store/engine/named-limit.ts';
import { failureReply } from '../../../store/engine/outcome-replies.ts';
import type { Urgency } from '../../../store/engine/waiting/waiting-store.ts';
import { assert } from '../../../store/kv/assert.ts';
import { BatchBuilder } from '../../../store/kv/batch/batch-builder.ts';
import { DEFERRED } from '../../../store/kv/execution/entry-budget.ts';
import type { Reply } from '../../../store/kv/replies/reply.ts';
import { shrinkable } from '../../../store/thresholds.ts';
import { batchLimitOf, type Settings } from '../config/settings.ts';
import { type FreezeGuard, STALE_WRITE } from '../freeze-guard.ts';
import type { GatewayMetrics } from '../metrics/metrics.ts';
import { BATCH_INTERVAL_MS, FULL_BATCH_BYTES, Lane } from './lane.ts';
import { LongCommands, ScriptBackoff } from './long-commands.ts';
import type { Segment } from './segment.ts';
import type { Receipt, Submitter } from './submitter.ts';

/** A queue for segments of one kind. Segments of one queue can overtake the segments of another queue. */
interface Way {
  readonly lane: Lane<Submitter>;
  readonly isWrite: boolean;
  /** Whether every segment gets its own batch. Segments that share a batch are all answered at the same time. */
  readonly isAlone: boolean;
}

interface BatchInFlight {
  readonly submitters: readonly Submitter[];
  readonly way: Way;
  readonly bytes: number;
  readonly leftAtMs: number;
}

/**
 * Writes of at least this size have a queue of their own, so that small writes of other connections pass them.
 */
export let BULK_BYTES = 256 * 1024;
/** A batch of large writes accepts no further segment above this size, because the nodes apply the whole batch in one step. */
let BULK_BATCH_BYTES = 1024 * 1024;

/** Maximum number of reads per batch. Reads carry no data, so this only limits how long one batch keeps the event loop busy. */
let READS_PER_BATCH = 16_384;

/** A batch of this many short reads stays far below the limits at which the store defers reads. */
let FEW_READS = 256;
const AFTER_FEW_READS: Receipt = { sequence: 0, mayPrecedeWrite: true };
const AFTER_MANY_READS: Receipt = { sequence: 0, mayPrecedeWrite: false };

shrinkable(size => {
  BULK_BYTES = size(BULK_BYTES, 128);
  BULK_BATCH_BYTES = size(BULK_BATCH_BYTES, 512);
  READS_PER_BATCH = size(READS_PER_BATCH, 4);
  FEW_READS = size(FEW_READS, 2);
});

/** Number of batches in flight if they wait for a processor: long reads, and all batches of an engine that has no log. */
const BUSY_DEPTH = 3;

/**
 * A connection has one segment that waits for its batch. This many more may wait, such as those of clients that have left. The gateway
 * refuses further commands as overloaded.
 */
const MAX_EXTRA_SEGMENTS = 16_384;

/** A batch is late after this share of the request timeout. */
const LATE_SHARE = 1 / 4;

/** Longest time for which a segment waits for the next command. It outlasts the pause between two jobs of a busy queue. */
const HOLD_MS = 5;

/** A client calls promptly if it pauses for at most this share of the time that its last call has taken. */
const PROMPT_PAUSE_SHARE = 1 / 2;

const wayOf = (given: Partial<Way> & Pick<Way, 'isWrite'>): Way => ({
  lane: new Lane(),
  isAlone: false,
  ...given,
});

export class Batches {
  /** Why a write without a waiting client may still take effect (`fence.ts`). The first batch of a start shuts out those of earlier starts. */
  strayWrites: 'of-earlier-start' | 'unknown-outcome' | null = 'of-earlier-start';
  readonly #engine: Engine;
  readonly #long: LongCommands;
  readonly #settings: Settings;
  readonly #metrics: GatewayMetrics;
  readonly #freezes: FreezeGuard | undefined;
  readonly #lateMs: number;
  readonly #scriptBackoff = new ScriptBackoff();
  readonly #inFlight = new Map<BatchId, BatchInFlight>();
  #builder: BatchBuilder;
  readonly #writes = wayOf({ isWrite: true });
  readonly #bulkWrites = wayOf({ isWrite: true });
  readonly #longWrites = wayOf({ isWrite: true, isAlone: true });
  readonly #reads = wayOf({ isWrite: false });
  readonly #longReads = wayOf({ isWrite: false, isAlone: true });
  readonly #ways = [this.#writes, this.#bulkWrites, this.#longWrites, this.#reads, this.#longReads];
  /** Segments that wait for the next command, in the order of their arrival. */
  #held: Submitter[] = [];
  #holdTimer: NodeJS.Timeout | undefined;
  /** Connections that have a segment for the next batch. */
  #waitingForBatch = new Set<() => void>();
  #intervalTimer: NodeJS.Timeout | undefined;
  /** Number of unsettled writes that follow another write. */
  #successors = 0;
  /**
   * True from the failure or deferral of a write until no successor is in flight. The gateway sends no new successor meanwhile.
   *
   * The store defers a whole batch if one of its predecessors has not run. That batch also holds the writes of other connections, whose
   * successors are then deferred too. With a steady supply of new successors, this chain would never end.
   */
  #isRecovering = false;
  #bytes = 0;
  /** Number of unanswered segments that may change data. */
  #changing = 0;
  #nextId = 1;
  #flushScheduled = false;

  constructor(
    engine: Engine,
    settings: Settings,
    metrics: GatewayMetrics,
    requestTimeoutMs = 0,
    freezes?: FreezeGuard,
  ) {
    this.#freezes = freezes;
    this.#lateMs = LATE_SHARE * requestTimeoutMs;
    this.#engine = engine;
    this.#long = new LongCommands(engine);
    this.#settings = settings;
    this.#metrics = metrics;
    this.#builder = new BatchBuilder(settings.limits.sizes);
    engine.onOutcome(outcome => this.#settle(withNamedLimit(outcome, settings.dataLimit)));
  }

  /** Size of all commands that were accepted but not answered yet, in bytes. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether a command that may change data was accepted but not answered yet. */
  get hasWrites(): boolean {
    return this.#changing > 0;
  }

  /** Queues a segment for execution. Returns false if too much is in flight; in that case no command of the segment is executed. */
  submit(submitter: Submitter, urgency: Urgency = 'now'): boolean {
    const { segment } = submitter;
    const { inFlightBytes, clients } = this.#settings.limits;
    if (this.#bytes > inFlightBytes || this.#waitingSegments >= clients + MAX_EXTRA_SEGMENTS) return false;
    this.#bytes += segment.bytes;
    if (segment.changesData) this.#changing++;
    if (isSuccessor(submitter)) this.#successors++;
    segment.submittedAtMs = performance.now();
    this.#settings.sharing?.countCall(segment.submittedAtMs <= (submitter.promptUntilMs ?? 0));
    if (urgency === 'with-next' && this.#writes.lane.waiting.length === 0) {
      this.#held.push(submitter);
      this.#holdTimer ??= setTimeout(() => this.#queueHeld(), HOLD_MS);
      return true;
    }
    if (this.#held.length > 0) this.#queueHeld();
    this.#queue(submitter);
    return true;
  }

  /** Whether the engine can keep this segment behind others that are in flight. */
  keepsOrderOf(segment: Segment): boolean {
    if (this.#lastSequence === null) return false;
    const way = this.#wayFor(segment);
    return !way.isAlone && !(way.isWrite && this.#isRecovering);
  }

  /** Calls `resume` once, at the latest when the interval between two batches has passed since `sinceMs`. */
  beforeNextBatch(resume: () => void, sinceMs: number): void {
    this.#waitingForBatch.add(resume);
    this.#awaitInterval(sinceMs);
  }

  /** Refuses the waiting writes of clients that have moved on during a freeze, and lets the others leave. */
  refuseStale(): void {
    for (const way of this.#ways.filter(({ isWrite }) => isWrite)) {
      const { stale = [], fresh = [] } = Object.groupBy(way.lane.waiting, each =>
        each.isStale?.() === true ? 'stale' : 'fresh',
      );
      if (stale.length === 0) continue;
      const bytes = stale.reduce((sum, { segment }) => sum + segment.bytes, 0);
      way.lane.leave(fresh, bytes);
      for (const submitter of stale) submitter.sent?.(null, false);
      this.#settle({
        ...STALE_WRITE,
        id: this.#register({ submitters: stale, way, bytes, leftAtMs: performance.now() }),
      });
    }
    this.#scheduleFlush();
  }

  get #waitingSegments(): number {
    let count = 0;
    for (const { lane } of this.#ways) count += lane.waiting.length;
    return count;
  }

  get #lastSequence(): number | null {
    return this.#engine.lastSequence?.() ?? null;
  }

  #awaitInterval(sinceMs: number): void {
    this.#intervalTimer ??= setTimeout(
      () => this.#endInterval(),
      Math.max(1, Math.ceil(sinceMs + BATCH_INTERVAL_MS - performance.now())),
    );
  }

  #endInterval(): void {
    this.#intervalTimer = undefined;
    const waiting = this.#waitingForBatch;
    this.#waitingForBatch = new Set();
    for (const resume of waiting) resume();
    this.#scheduleFlush();
  }

  #queueHeld(): void {
    clearTimeout(this.#holdTimer);
    this.#holdTimer = undefined;
    for (const submitter of this.#held) this.#queue(submitter);
    this.#held = [];
  }

  #queue(submitter: Submitter): void {
    this.#wayFor(submitter.segment).lane.add(submitter);
    this.#scheduleFlush();
  }

  #scheduleFlush(): void {
    if (this.#flushScheduled) return;
    this.#flushScheduled = true;
    setImmediate(() => this.#flush());
  }

  #wayFor(segment: Segment): Way {
    const isLong = this.#long.has(segment);
    if (!segment.hasWrite) return isLong ? this.#longReads : this.#reads;
    if (isLong) return this.#longWrites;
    return segment.bytes < BULK_BYTES ? this.#writes : this.#bulkWrites;
  }

  #countCommands({ commands }: Segment, outcome: Outcome, first: number, elapsedMs: number): void {
    const { commandStats } = this.#metrics;
    const failure = outcome.kind === 'unknown' ? failureReply(outcome) : undefined;
    for (let at = 0; at < commands.length; at++) {
      const command = commands[at] ?? null;
      const reply = outcome.kind === 'done' ? outcome.replies[first + at] : failure;
      if (command !== null) commandStats.count(command, elapsedMs, reply);
    }
  }

  #flush(): void {
    this.#flushScheduled = false;
    this.#freezes?.look();
    const nowMs = performance.now();
    for (const way of this.#ways) {
      const { lane, isAlone } = way;
      if (lane.waiting.length === 0 || (way.isWrite && this.#freezes?.holdsWrites === true)) continue;
      if (way === this.#writes && lane.expectsMore(nowMs) && this.#settings.sharing?.isOn() === true) {
        this.#awaitInterval(lane.answeredAtMs);
        continue;
      }
      const depth = this.#depthOf(way);
      const isDue = isAlone || nowMs - lane.leftAtMs >= BATCH_INTERVAL_MS;
      while (isAlone ? lane.hasRoom(depth) : lane.mayLeave(depth, isDue)) {
        lane.leftAtMs = nowMs;
        if (way.isWrite && isAlone) this.#submitLongWrite(way);
        else if (way.isWrite) this.#submitWrites(way);
        else this.#submitReads(way);
      }
      if (!isDue && lane.hasRoom(depth)) this.#awaitInterval(lane.leftAtMs);
    }
  }

  #depthOf(way: Way): number {
    const hasLog = this.#engine.lastSequence !== undefined;
    if (way === this.#longWrites || (way === this.#bulkWrites && !hasLog)) return 1;
    const { batchesInFlight } = this.#settings.limits;
    return way.isAlone || !hasLog ? Math.min(batchesInFlight, BUSY_DEPTH) : batchesInFlight;
  }

  #submitLongWrite(way: Way): void {
    const [submitter, ...rest] = way.lane.waiting;
    if (submitter === undefined) return;
    const { segment } = submitter;
    way.lane.leave(rest, segment.bytes);
    const submit = (): void => {
      this.#builder.database = segment.database;
      segment.encode(this.#builder);
      this.#submitBuilt({ submitters: [submitter], way, bytes: segment.bytes, leftAtMs: way.lane.leftAtMs });
    };
    const restMs = segment.hasScript ? this.#scriptBackoff.next(performance.now()) : 0;
    if (restMs > 0) setTimeout(submit, restMs);
    else submit();
  }

  #submitWrites(way: Way): void {
    const builder = this.#builder;
    const { lane } = way;
    const { waiting } = lane;
    const submitters: Submitter[] = [];
    const others: Submitter[] = [];
    let bytes = 0;
    let isFull = false;
    const isBulk = way === this.#bulkWrites;
    const maxBytes = isBulk ? BULK_BATCH_BYTES : this.#settings.limits.batchBytes;
    builder.database = waiting[0]?.segment.database ?? 0;
    for (const submitter of waiting) {
      const { segment } = submitter;
      isFull ||=
        builder.byteLength >= maxBytes ||
        (!isBulk && submitters.length > 0 && builder.byteLength + segment.bytes > FULL_BATCH_BYTES);
      if (isFull || segment.database !== builder.database) {
        others.push(submitter);
        continue;
      }
      segment.encode(builder);
      bytes += segment.bytes;
      submitters.push(submitter);
    }
    lane.leave(others, bytes);
    this.#submitBuilt({ submitters, way, bytes, leftAtMs: lane.leftAtMs });
  }

  #submitBuilt(batch: BatchInFlight): void {
    const builder = this.#builder;
    builder.dataLimit = batchLimitOf(this.#settings);
    for (const { predecessors } of batch.submitters) {
      if (predecessors == null) continue;
      if (predecessors.sequence > 0) builder.follow(predecessors.sequence);
      builder.followsReads ||= predecessors.hasRead;
    }
    const previous = this.#lastSequence;
    this.#engine.submit(this.#register(batch), builder);
    const sequence = this.#lastSequence;
    const isOrdered = !batch.way.isAlone && previous !== null && sequence === previous + 1;
    const receipt = isOrdered ? { sequence, mayPrecedeWrite: true } : null;
    for (const submitter of batch.submitters) submitter.sent?.(receipt, sequence !== previous);
    // An engine that keeps the builder for later use does not empty it.
    if (builder.count > 0) this.#builder = new BatchBuilder(this.#settings.limits.sizes);
  }

  #submitReads(way: Way): void {
    const { lane, isAlone } = way;
    const { waiting } = lane;
    const consistency = waiting[0]?.consistency ?? 'linearizable';
    const database = waiting[0]?.segment.database ?? 0;
    const predecessor = waiting[0]?.predecessors?.sequence;
    const submitters: Submitter[] = [];
    const others: Submitter[] = [];
    const commands: CommandArguments[] = [];
    let bytes = 0;
    for (const submitter of waiting) {
      const isAlike =
        submitter.consistency === consistency &&
        submitter.segment.database === database &&
        submitter.predecessors?.sequence === predecessor;
      const isFull = commands.length >= READS_PER_BATCH || (isAlone && submitters.length > 0);
      if (!isAlike || isFull) {
        others.push(submitter);
        continue;
      }
      submitters.push(submitter);
      bytes += submitter.segment.bytes;
      submitter.segment.appendReads(commands);
    }
    lane.leave(others, bytes);
    const id = this.#register({ submitters, way, bytes, leftAtMs: lane.leftAtMs });
    this.#engine.read(id, commands, consistency, database, predecessor);
    const isOrdered = !isAlone && consistency !== 'stale' && this.#lastSequence !== null;
    const areFew = commands.length <= FEW_READS && !submitters.some(({ segment }) => segment.hasScript);
    const receipt = areFew ? AFTER_FEW_READS : AFTER_MANY_READS;
    for (const submitter of submitters) submitter.sent?.(isOrdered ? receipt : null, true);
  }

  #register(batch: BatchInFlight): BatchId {
    const id = this.#nextId++;
    this.#inFlight.set(id, batch);
    return id;
  }

  #settle(outcome: Outcome): void {
    const batch = this.#inFlight.get(outcome.id);
    if (batch === undefined) return;
    this.#inFlight.delete(outcome.id);
    const { lane, isWrite } = batch.way;
    const nowMs = performance.now();
    lane.arrive(batch.bytes, nowMs - batch.leftAtMs >= this.#lateMs);
    lane.answered(batch.submitters.filter(({ isPipelined }) => isPipelined !== true).length, nowMs);
    this.#bytes -= batch.bytes;
    if (isWrite && this.#successors > 0) this.#countSuccessors(batch, outcome);
    if (isWrite && outcome.kind === 'done' && this.strayWrites === 'of-earlier-start')
      this.strayWrites = null;
    let first = 0;
    const deferred: Submitter[] = [];
    for (const submitter of batch.submitters) {
      const submitted = submitter.segment.commands.length;
      const count = outcome.kind === 'done' ? executedCount(outcome.replies, first, submitted) : submitted;
      if (count === 0 && submitted > 0 && submitter.isPipelined !== true) {
        submitter.sent?.(null, false);
        deferred.push(submitter);
        this.#bytes += submitter.segment.bytes;
        first += submitted;
        continue;
      }
      if (submitter.segment.changesData) {
        this.#changing--;
        if (outcome.kind === 'unknown') this.strayWrites = 'unknown-outcome';
      }
      if (count < submitted) submitter.segment.deferFrom(count);
      const elapsedMs = nowMs - submitter.segment.submittedAtMs;
      this.#metrics.settled(outcome, isWrite, count, elapsedMs);
      this.#countCommands(submitter.segment, outcome, first, elapsedMs);
      if (isWrite && outcome.kind === 'done') this.#long.learn(submitter.segment, outcome.replies, first);
      submitter.promptUntilMs = nowMs + PROMPT_PAUSE_SHARE * elapsedMs;
      submitter.settle(outcome, first, elapsedMs);
      first += submitted;
    }
    if (deferred.length > 0) lane.addFirst(deferred);
    if (this.#ways.some(way => way.lane.waiting.length > 0)) this.#scheduleFlush();
    else if (this.#held.length === 0 && this.#ways.every(way => way.lane.isIdle)) this.#assertIdle();
  }

  #assertIdle(): void {
    assert(
      this.#inFlight.size === 0 && this.#bytes === 0 && this.#changing === 0,
      'an idle gateway has nothing in flight',
    );
    assert(this.#successors === 0 && !this.#isRecovering, 'an idle gateway holds no write back');
  }

  #countSuccessors({ submitters }: BatchInFlight, outcome: Outcome): void {
    for (const submitter of submitters) if (isSuccessor(submitter)) this.#successors--;
    const isComplete = outcome.kind === 'done' && outcome.replies.at(-1) !== DEFERRED;
    this.#isRecovering = this.#successors > 0 && (this.#isRecovering || !isComplete);
  }
}

const isSuccessor = ({ segment, predecessors }: Submitter): boolean =>
  segment.hasWrite && (predecessors?.sequence ?? 0) > 0;

/** Returns the number of commands before the first deferred one. Later reads may have replies, but they are repeated to keep their order. */
function executedCount(replies: readonly Reply[], first: number, count: number): number {
  for (let at = 0; at < count; at++) if (replies[first + at] === DEFERRED) return at;
  return count;
}
