/**
 * Follows the newest command of an operator, an election, or the repair of logs. While time runs, the narrator only records. While time stands still,
 * `next` moves the cluster to the next event of what is followed.
 *
 * A step delivers messages that are in flight, without letting time pass. Only if there are none, time passes until the next event.
 *
 * @module
 */
import { longestDelayMs } from '../../../contract/link-faults.ts';
import type { LogStatus } from '../../../store/node/trace/log-status.ts';
import type { RaftReport } from '../../../store/node/trace/reporter.ts';
import type { KvResult } from '../../common/actions/action.ts';
import type { Followed, Subject } from '../../common/actions/followed.ts';
import type { Answer } from '../../common/reasons/fact.ts';
import { messageName } from '../../common/reasons/step-text.ts';
import { ControlError } from '../../common/rpc/control-error.ts';
import type { OperatorRequest } from '../../control/node-protocol.ts';
import { nodesToRepair } from '../../control/status/node-lag.ts';
import type { HeldMessage } from '../../router/held-messages.ts';
import type { MessageFate } from '../../router/message-tap.ts';
import type { Router } from '../../router/router.ts';
import type { TimeControl } from '../time-control.ts';
import { ClusterObserver, majorityOf, type ObservedCluster } from './cluster-observer.ts';
import { ElectionRecorder, type ElectionRecorderParts } from './election-recorder.ts';
import { ElectionStory } from './election-story.ts';
import { type MessageInFlight, Recording } from './message-recording.ts';
import { ReadStory } from './read-story.ts';
import { RepairStory } from './repair-story.ts';
import type { Passage, Story } from './story.ts';
import { WriteRecord } from './write-record.ts';
import { WriteStory } from './write-story.ts';

/** While time runs, commands are followed only for this long after the last request for the record. */
const WATCHED_MS = 10_000;
const POLL_MS = 50;
/** Cluster time for which the narrator keeps recording after the reply. It is longer for a user who steps, and may return to the entry. */
const LINGER_MS = 1_000;
const STEPPED_LINGER_MS = 30_000;
/** A step lets time pass in slices, and asks the nodes after each slice. */
const SLICE_MS = 100;
/** Limits of a step: in the time between the nodes, and in real time. */
const STEP_LIMIT_MS = 10_000;
const BLOCKED_STEP_LIMIT_MS = 500;
const WAIT_LIMIT_MS = 60_000;
const MAX_TEXT_LENGTH = 60;

export interface NarratorParts extends ObservedCluster, Pick<ElectionRecorderParts, 'timeouts' | 'sharedMs'> {
  readonly router: Router;
  readonly time: TimeControl;
  /** Milliseconds of the machine's monotonic clock. */
  readonly now: () => number;
}

const FATES: Partial<Record<MessageFate, Passage['fate']>> = { delivered: 'arrived', held: 'in-flight' };

function shortened(text: string): string {
  const [line = ''] = text.slice(0, MAX_TEXT_LENGTH).split('\n');
  return line.length < text.length ? `${line}...` : line;
}

function answerOf({ ok, unknown, text, elapsedMs }: KvResult): Answer {
  const failure = unknown ? 'unknown' : 'refused';
  return { outcome: ok ? 'done' : failure, text: shortened(text), elapsedMs };
}

const speedWasSet = (): ControlError => new ControlError('refused', 'the speed was set during the step');

export class Narrator {
  /** Records elections while time runs. */
  readonly elections: ElectionRecorder;
  readonly #parts: NarratorParts;
  #observer: ClusterObserver;
  #recording: Recording | null = null;
  #watchedUntilMs = Number.NEGATIVE_INFINITY;
  #answeredAtMs = 0;
  #cancelPoll = (): void => {};
  #stopListening = (): void => {};
  /** Steps and updates run one after the other. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(parts: NarratorParts) {
    this.#parts = parts;
    this.#observer = new ClusterObserver(parts);
    const { router, time } = parts;
    this.elections = new ElectionRecorder({ ...parts, tap: router.tap, passedMs: () => time.passedMs() });
  }

  /** Call this for each report of a node. */
  report(node: number, report: RaftReport, atMs: number, log: LogStatus): void {
    this.elections.report(node, report, atMs, log);
    this.#active?.story?.hear?.(node, report);
  }

  /** Returns the newest record. Also makes the narrator record the commands of the next seconds. */
  watch(): Followed | null {
    this.#watchedUntilMs = this.#parts.now() + WATCHED_MS;
    return this.#recording?.view ?? null;
  }

  /** Runs a command, and follows it if somebody watches. `run` must send the command to the node at once. */
  async command<Ran>(
    origin: number,
    args: readonly string[],
    run: (followed?: WriteRecord) => Promise<Ran>,
    resultOf: (ran: Ran) => KvResult | undefined,
  ): Promise<Ran> {
    const { time, now, status, runningNode } = this.#parts;
    if (time.get() === 1 && now() > this.#watchedUntilMs) return run();
    const write = new WriteRecord(origin, args, status().commit);
    // The router must see the first message, so the recording begins before the node gets the command.
    const command = shortened(args.map(word => word.slice(0, MAX_TEXT_LENGTH + 1)).join(' '));
    const recording = this.#begin({ kind: 'write', origin, command });
    // From this query on, the nodes keep the reasons of their commits.
    const observed = this.#observer.ask(() => ({}));
    const running = run(write);
    const asked = runningNode(origin)?.rpc.call('operatorRequest', ['at-once']);
    const identified = asked?.catch(() => null);
    void this.#inTurn(async () => {
      const request = (await identified) ?? null;
      await observed;
      if (request === null || recording.isOver) return this.#end(recording);
      recording.subject = { kind: request.kind, origin, command };
      recording.story = this.#storyOf(request, origin, write);
      await this.#update(recording);
    });
    const ran = await running;
    const result = resultOf(ran);
    if (result !== undefined) {
      write.takeReply(result);
      recording.answer = answerOf(result);
    }
    if (recording === this.#recording) this.#answeredAtMs = time.passedMs();
    return ran;
  }

  /**
   * Moves to the next event. Without a command to follow, it follows the election, or else the repair of logs.
   *
   * @returns null if there is nothing to follow
   * @throws ControlError `refused` if the speed is set during the step
   */
  next(): Promise<Followed | null> {
    const { time } = this.#parts;
    const { speedChanges } = time;
    return this.#inTurn(async () => {
      if (time.speedChanges !== speedChanges) throw speedWasSet();
      time.stop();
      const recording = this.#active ?? (await this.#beginWithoutCommand());
      if (recording === null) return null;
      const { stepNumber } = recording;
      await this.#update(recording);
      await this.#advance(recording, stepNumber);
      // The last step has been told already.
      return recording.isOver && recording.stepNumber === stepNumber ? null : recording.view;
    });
  }

  /** Loses the next message of what is followed, or else the next message of any kind. @throws ControlError `refused` if none is in flight */
  drop(): Promise<string> {
    return this.#inTurn(async () => {
      const { router, time } = this.#parts;
      time.stop();
      const recording = this.#active;
      if (recording === null) return this.#dropAny();
      await this.#update(recording);
      const { inFlight, story } = recording;
      const [next] = story?.nextOf(inFlight) ?? [];
      if (next === undefined)
        throw new ControlError('refused', `no message of the ${recording.subject.kind} is in flight`);
      recording.expectLoss(next);
      // The leader may have repeated the message.
      for (let copy: MessageInFlight | undefined = next; copy !== undefined;) {
        router.held.drop(copy.held);
        copy = recording.inFlight.find(other => messageName(other) === messageName(next));
      }
      await this.#update(recording);
      return `${messageName(next)} is lost`;
    });
  }

  dispose(): void {
    this.elections.end();
    if (this.#recording !== null) this.#end(this.#recording);
  }

  get #active(): Recording | null {
    return this.#recording?.isOver === false ? this.#recording : null;
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => {});
    return result;
  }

  #storyOf(request: OperatorRequest, origin: number, write: WriteRecord): Story {
    const moment = { ...this.#observer.takeMoment(), answer: null };
    return request.kind === 'write'
      ? new WriteStory(origin, request.batch, write, moment)
      : new ReadStory(origin, request.readId, moment);
  }

  #begin(subject: Subject): Recording {
    const { router, time } = this.#parts;
    const previous = this.#recording;
    previous?.end();
    const recording = new Recording((previous?.id ?? 0) + 1, subject, () => router.held.inFlight());
    this.#recording = recording;
    this.#observer = new ClusterObserver(this.#parts);
    this.#stopListening();
    this.#stopListening = router.tap.listen((from, to, message, fate) => {
      if (recording.add(from, to, message, this.#fateAt(to, fate))) time.interrupt();
    });
    this.#pollLater(recording);
    return recording;
  }

  /** The simulator's router also hands messages to a node that is down. Only a paused node handles them later. */
  #fateAt(receiver: number, fate: MessageFate): Passage['fate'] {
    const { runningNode, status } = this.#parts;
    const isGone =
      fate === 'delivered' && runningNode(receiver) === null && status().nodes[receiver]?.state !== 'paused';
    return isGone ? 'lost' : (FATES[fate] ?? 'lost');
  }

  async #beginWithoutCommand(): Promise<Recording | null> {
    const status = this.#parts.status();
    const { leader } = majorityOf(status);
    const behind = nodesToRepair(status);
    if (leader !== null && behind.length === 0) return null;
    const recording = this.#begin({ kind: leader === null ? 'election' : 'repair' });
    const observer = this.#observer;
    await observer.askUntilIdle(() => ({}));
    const moment = { ...observer.takeMoment(), answer: null };
    recording.story = leader === null ? new ElectionStory(moment) : new RepairStory(leader, behind);
    return recording;
  }

  #end(recording: Recording): void {
    recording.end();
    if (recording !== this.#recording) return;
    this.#cancelPoll();
    this.#stopListening();
  }

  #pollLater(recording: Recording): void {
    this.#cancelPoll();
    this.#cancelPoll = this.#parts.later(() => void this.#inTurn(() => this.#poll(recording)), POLL_MS);
  }

  async #poll(recording: Recording): Promise<void> {
    const { time } = this.#parts;
    const isRunning = time.get() > 0;
    if (isRunning || recording.isOutdated) await this.#update(recording);
    if (recording.isOver) return;
    const lingerMs = recording.isStepped ? STEPPED_LINGER_MS : LINGER_MS;
    const hasLingered = recording.answer !== null && time.passedMs() - this.#answeredAtMs > lingerMs;
    if (isRunning && (hasLingered || !('command' in recording.subject))) this.#end(recording);
    else this.#pollLater(recording);
  }

  async #update(recording: Recording, hasWaited = false): Promise<void> {
    const { story } = recording;
    if (story === null) return;
    const observer = this.#observer;
    const queryFor = story.queryFor.bind(story);
    const isStopped = this.#parts.time.get() === 0;
    recording.isStepped ||= isStopped;
    if (isStopped) await observer.askUntilIdle(queryFor);
    else await observer.ask(queryFor);
    if (recording.isOver) return;
    recording.update(observer.takeMoment(), hasWaited);
    if (story.isComplete && !recording.hasUntoldInFlight) this.#end(recording);
  }

  /** Works until the recording has a step after the given one. */
  async #advance(recording: Recording, stepNumber: number): Promise<void> {
    const { router, time, now } = this.#parts;
    const isBlocked = (recording.story?.obstacles.length ?? 0) > 0;
    const passedLimitMs = time.passedMs() + (isBlocked ? BLOCKED_STEP_LIMIT_MS : STEP_LIMIT_MS);
    const waitLimitMs = now() + WAIT_LIMIT_MS;
    const { speedChanges } = time;
    while (recording.stepNumber === stepNumber && !recording.isOver) {
      if (time.speedChanges !== speedChanges) throw speedWasSet();
      if (time.passedMs() > passedLimitMs || now() > waitLimitMs) {
        await this.#update(recording, true);
        if (recording.story?.isComplete === true) this.#end(recording);
        return;
      }
      const deliverable = recording.inFlight.filter(({ held }) => !this.#isDelayed(held));
      const wave = recording.story?.nextOf(deliverable) ?? [];
      for (const { held } of wave) router.held.deliver(held);
      if (wave.length === 0) await time.pass(SLICE_MS);
      await this.#update(recording);
    }
  }

  /** A message on a link with a delay must wait for its time. */
  #isDelayed({ from, to }: HeldMessage): boolean {
    return longestDelayMs(this.#parts.router.faults(from, to)) > 0;
  }

  #dropAny(): string {
    const { router } = this.#parts;
    const [next] = router.held.inFlight();
    if (next === undefined) throw new ControlError('refused', 'no message is in flight');
    router.held.drop(next);
    return `n${next.from} → n${next.to} ${router.language.nameOf(next.message.kind)} is lost`;
  }
}
