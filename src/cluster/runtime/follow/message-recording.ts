/**
 * Records one write, read or election: collects the messages that the router sees, and turns them and the reports of the nodes
 * into steps.
 *
 * @module
 */
import { isDeepStrictEqual } from 'node:util';
import { decodeMessage } from '../../../store/node/wire/codec.ts';
import { MESSAGE_KINDS } from '../../../store/node/wire/frame.ts';
import type { Followed, FollowedStep, Subject } from '../../common/actions/followed.ts';
import type { Answer, FollowedMessage } from '../../common/reasons/fact.ts';
import { factText, StepWriter } from '../../common/reasons/step-text.ts';
import type { PackedMessage } from '../../router/frame-pack.ts';
import type { HeldMessage } from '../../router/held-messages.ts';
import { inOrderOfTime } from './election-order.ts';
import type { Moment, Passage, Story } from './story.ts';

/** Limits of the recorded messages. Only a cluster under heavy load reaches them. */
const MAX_PASSAGES = 50_000;
const MAX_BYTES = 64 * 1024 * 1024;

/** No story has messages of these types. */
const UNRELATED = /^(?:Clock|Publish|StateHash|SnapshotChunk)/;

export interface MessageInFlight extends FollowedMessage {
  readonly held: HeldMessage;
}

const keyOf = ({ from, to, purpose, fate }: FollowedMessage): string => `${from} ${to} ${purpose} ${fate}`;

function withoutRepetitions<Message extends FollowedMessage>(
  messages: readonly Message[],
): readonly Message[] {
  const first = new Map<string, Message>();
  for (const message of messages) if (!first.has(keyOf(message))) first.set(keyOf(message), message);
  return [...first.values()];
}

/** Returns null for a message that no story needs. */
function passageOf(
  from: number,
  to: number,
  { kind, bytes }: PackedMessage,
  fate: Passage['fate'],
): Passage | null {
  if (UNRELATED.test(MESSAGE_KINDS[kind] ?? 'Clock')) return null;
  // The decoded message refers to its bytes, and the buffer of a frame moves to another thread.
  return { from, to, fate, message: decodeMessage(kind, bytes.slice()) };
}

export class Recording {
  readonly id: number;
  /** A command counts as a write until its node has said what it is. */
  subject: Subject;
  /** Null until the node has said which request the command has become. */
  story: Story | null = null;
  answer: Answer | null = null;
  isOver = false;
  /** Whether time has stood still during the recording, so that a user reads its steps. */
  isStepped = false;
  readonly #heldMessages: () => readonly HeldMessage[];
  #passages: Passage[] = [];
  #bytes = 0;
  /** Number of passages that the previous step has covered. */
  #toldPassages = 0;
  #toldMoment: Omit<Moment, 'answer'> | null = null;
  #isIncomplete = false;
  /** The losses that a step has reported. If the same message is lost again, that is no new step. */
  readonly #toldLosses = new Set<string>();
  #toldInFlight: ReadonlySet<string> = new Set();
  #step: FollowedStep = { number: 0, facts: [], text: '', messages: [] };
  readonly #writer = new StepWriter();
  #earlierSteps: readonly string[] = [];
  #view: Followed | null = null;

  constructor(id: number, subject: Subject, heldMessages: () => readonly HeldMessage[]) {
    this.id = id;
    this.subject = subject;
    this.#heldMessages = heldMessages;
  }

  /** The record as of the last `update`; null before the first one. */
  get view(): Followed | null {
    return this.#view === null ? null : { ...this.#view, isOver: this.isOver };
  }

  get stepNumber(): number {
    return this.#step.number;
  }

  /** Whether messages or the answer have come since the last `update`. */
  get isOutdated(): boolean {
    return this.#passages.length > this.#toldPassages || this.answer !== this.#view?.answer;
  }

  /** The messages in flight that tell their receivers something new, in the order in which they are due. */
  get inFlight(): readonly MessageInFlight[] {
    const messages = this.#heldMessages().flatMap(held => {
      const passage = passageOf(held.from, held.to, held.message, 'in-flight');
      const message = passage === null ? null : this.#messageOf(passage);
      return message !== null && this.story?.isNews(message) === true ? [{ ...message, held }] : [];
    });
    return withoutRepetitions(messages);
  }

  /** Whether a message is in flight that no step has reported as lost. A leader repeats its messages to a dead node for ever. */
  get hasUntoldInFlight(): boolean {
    return this.inFlight.some(message => this.#isUntold({ ...message, fate: 'lost' }));
  }

  /** Notes a message that the router has seen. Returns true if the message may lead to a new step. */
  add(from: number, to: number, packed: PackedMessage, fate: Passage['fate']): boolean {
    this.#isIncomplete ||= this.#passages.length >= MAX_PASSAGES || this.#bytes > MAX_BYTES;
    const passage = this.#isIncomplete ? null : passageOf(from, to, packed, fate);
    if (passage === null) return false;
    this.#passages.push(passage);
    this.#bytes += packed.bytes.length;
    const message = this.#messageOf(passage);
    return (message !== null && this.#isUntold(message)) || this.story?.mayConcern(passage) === true;
  }

  /** Makes the next loss of this message a step, even if the same message was lost before. */
  expectLoss(message: FollowedMessage): void {
    this.#toldLosses.delete(keyOf({ ...message, fate: 'lost' }));
  }

  /**
   * Takes the newest reports of the nodes, and begins a new step if anything has happened.
   *
   * @param hasWaited whether there is a new step even if nothing has happened
   */
  update(observed: Omit<Moment, 'answer'>, hasWaited = false): void {
    const { story, answer } = this;
    if (story === null) return;
    story.learn({ ...observed, answer }, this.#passages);
    const passages = this.#passages.slice(this.#toldPassages);
    const fresh = this.#messagesOf(passages).filter(one => this.#isUntold(one));
    this.#toldPassages = this.#passages.length;
    const arrived = fresh.filter(({ fate }) => fate === 'arrived');
    const lost = fresh.filter(({ fate }) => fate === 'lost');
    const sent = this.inFlight.filter(message => !this.#toldInFlight.has(keyOf(message)));
    const facts = inOrderOfTime(story.tell({ arrived, lost, sent }), passages, this.#toldMoment ?? observed);
    this.#toldMoment = observed;
    const stopped = lost.map(({ to }) => to).filter(node => !observed.running.includes(node));
    if (lost.length > 0) facts.push({ kind: 'lost', messages: lost, stopped });
    for (const message of lost) this.#toldLosses.add(keyOf(message));
    if (facts.length === 0 && hasWaited) facts.push(...story.obstacles);
    if (facts.length === 0 && hasWaited)
      facts.push({ kind: 'nothing', subject: this.subject.kind, hasLeader: observed.leader !== null });
    const isRepetition =
      hasWaited && story.obstacles.length > 0 && isDeepStrictEqual(facts, this.#step.facts);
    if (facts.length > 0 && !isRepetition) {
      if (this.#step.number > 0) this.#earlierSteps = [...this.#earlierSteps, this.#step.text];
      this.#step = {
        number: this.#step.number + 1,
        facts,
        text: this.#writer.textOf(facts, observed.voters.length),
        messages: [...arrived, ...lost],
      };
    }
    const { inFlight } = this;
    this.#toldInFlight = new Set(inFlight.map(keyOf));
    this.#view = {
      id: this.id,
      subject: this.subject,
      quorum: observed.quorum,
      milestones: story.milestones,
      step: this.#step,
      earlierSteps: this.#earlierSteps,
      inFlight: [...new Set([...story.nextOf(inFlight), ...inFlight])].map(
        ({ held: _, ...message }) => message,
      ),
      messages: this.#messagesOf(this.#passages),
      isIncomplete: this.#isIncomplete,
      write: story.write,
      standing: (story.standing ?? []).map(fact => factText(fact, observed.voters.length)).join(' '),
      answer,
      isOver: false,
    };
  }

  /** Ends the recording and frees its messages. The view stays. */
  end(): void {
    this.isOver = true;
    this.story = null;
    this.#passages = [];
  }

  #isUntold(message: FollowedMessage): boolean {
    return this.story?.isNews(message) === true && !this.#toldLosses.has(keyOf(message));
  }

  #messageOf(passage: Passage): FollowedMessage | null {
    const purpose = this.story?.purposeOf(passage) ?? null;
    const { from, to, fate, message } = passage;
    const phase = message.type === 'PreVoteReply' ? ({ isPreVote: true } as const) : {};
    return purpose === null ? null : { from, to, purpose, fate, ...phase };
  }

  /** Returns the story's messages that have arrived or were lost. */
  #messagesOf(passages: readonly Passage[]): readonly FollowedMessage[] {
    const settled = passages.filter(({ fate }) => fate !== 'in-flight');
    return withoutRepetitions(settled.flatMap(passage => this.#messageOf(passage) ?? []));
  }
}
