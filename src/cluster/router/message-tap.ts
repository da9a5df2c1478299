/**
 * Records the latest messages of every link and their fates for users who watch the messages. Recording stops a few
 * seconds after the last request, so it costs nothing while nobody watches.
 *
 * @module
 */

import type { Frame } from '../../store/node/wire/frame.ts';
import { messageAt, messageCount, type PackedMessage } from './frame-pack.ts';
import type { MessageFields, MessageLanguage } from './message-language.ts';
import type { DropReason } from './router-link.ts';

/** `held`: the message waits for the end of its delay or of a clog. */
export type MessageFate = 'delivered' | 'held' | DropReason;

export interface SeenMessage {
  /** Increases by 1 with each recorded message. */
  readonly sequence: number;
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  /** Time on the router's clock. */
  readonly atMs: number;
  readonly fate: MessageFate;
  /** Time at which the fate was decided. For a held message, this is later than `atMs`. */
  readonly settledAtMs: number;
  /** Number of times the message was delivered. 2 for a duplicated message. */
  readonly copies: number;
  readonly fields: MessageFields;
}

export interface SeenMessages {
  /** Current time on the router's clock, to calculate the age of the messages. */
  readonly nowMs: number;
  readonly messages: readonly SeenMessage[];
}

/** Hears of each message when a link holds it, and when it arrives or is lost. The bytes are valid only during the call. */
export type MessageListener = (from: number, to: number, message: PackedMessage, fate: MessageFate) => void;

const MESSAGES_PER_LINK = 200;
const WATCHED_MS = 5_000;

type Settled = { -readonly [Field in keyof SeenMessage]: SeenMessage[Field] };

export class MessageTap {
  readonly #now: () => number;
  readonly #schedule: SetTimer;
  readonly #onSwitch: () => void;
  readonly #language: MessageLanguage;
  readonly #links = new Map<string, Settled[]>();
  #onUntilMs = 0;
  #cancelEnd: (() => void) | null = null;
  #sequence = 0;
  readonly #listeners = new Set<MessageListener>();

  /** @param onSwitch called when recording starts or stops */
  constructor(now: () => number, schedule: SetTimer, language: MessageLanguage, onSwitch: () => void) {
    this.#now = now;
    this.#schedule = schedule;
    this.#language = language;
    this.#onSwitch = onSwitch;
  }

  /** True while messages are being recorded. */
  get isOn(): boolean {
    return this.#cancelEnd !== null || this.#listeners.size > 0;
  }

  /** Adds a listener, and returns a function that removes it. While there is a listener, no frame skips the router. */
  listen(listener: MessageListener): () => void {
    this.#listeners.add(listener);
    this.#onSwitch();
    return () => {
      if (this.#listeners.delete(listener)) this.#onSwitch();
    };
  }

  dispose(): void {
    this.#cancelEnd?.();
    this.#cancelEnd = null;
    this.#links.clear();
  }

  /**
   * Returns the latest messages of all links, ordered by the time at which their fates were decided. Like `between`,
   * this keeps the recording on.
   */
  latest(count: number): SeenMessages {
    const { nowMs } = this.between(0, 0);
    const all = [...this.#links.values()].flat();
    const messages = all
      .sort((a, b) => a.settledAtMs - b.settledAtMs || a.sequence - b.sequence)
      .slice(-count);
    return { nowMs, messages: messages.map(message => ({ ...message })) };
  }

  /**
   * Returns the latest messages between two nodes in both directions, in the order in which they were sent. Keeps the
   * recording on for a while.
   */
  between(one: number, other: number): SeenMessages {
    const nowMs = this.#now();
    this.#onUntilMs = nowMs + WATCHED_MS;
    if (this.#cancelEnd === null) {
      this.#endAt(nowMs);
      this.#onSwitch();
    }
    const both = [...this.#linkOf(one, other), ...(one === other ? [] : this.#linkOf(other, one))];
    return { nowMs, messages: both.sort((a, b) => a.sequence - b.sequence).map(seen => ({ ...seen })) };
  }

  /** Records a frame that was delivered or lost as a whole. */
  noteFrame({ from, to, quiet }: Frame, messages: readonly PackedMessage[], fate: MessageFate): void {
    for (const message of messages) this.note(from, to, message, fate, quiet !== undefined);
  }

  /** Records messages that a link passes without a delay. `noteRelease` then gives them their fate, and counts their copies. */
  notePassing(from: number, to: number, messages: readonly PackedMessage[]): void {
    if (this.isOn) for (const message of new Set(messages)) this.note(from, to, message, 'held');
  }

  /** @param isQuiet true for a heartbeat that needs no reply */
  note(from: number, to: number, message: PackedMessage, fate: MessageFate, isQuiet = false): void {
    for (const listener of this.#listeners) listener(from, to, message, fate);
    if (this.#cancelEnd === null) return;
    const link = this.#linkOf(from, to);
    const nowMs = this.#now();
    link.push({
      sequence: ++this.#sequence,
      from,
      to,
      kind: this.#language.nameOf(message.kind) ?? 'unknown',
      atMs: nowMs,
      fate,
      settledAtMs: nowMs,
      copies: fate === 'delivered' ? 1 : 0,
      fields: { ...this.#language.fieldsOf(message), ...(isQuiet ? { quiet: true } : {}) },
    });
    if (link.length > MESSAGES_PER_LINK) link.shift();
  }

  /** Updates a message that was held when it is released. A second copy of a message is counted here too. */
  noteRelease(from: number, to: number, message: PackedMessage, fate: MessageFate): void {
    for (const listener of this.#listeners) listener(from, to, message, fate);
    if (this.#cancelEnd === null) return;
    const kind = this.#language.nameOf(message.kind) ?? 'unknown';
    const text = JSON.stringify(this.#language.fieldsOf(message));
    const isIt = (seen: Settled): boolean => seen.kind === kind && JSON.stringify(seen.fields) === text;
    const link = this.#linkOf(from, to);
    const seen = link.find(one => one.fate === 'held' && isIt(one)) ?? link.findLast(isIt);
    if (seen === undefined) return;
    seen.fate = fate;
    seen.settledAtMs = this.#now();
    if (fate === 'delivered') seen.copies++;
  }

  #endAt(nowMs: number): void {
    this.#cancelEnd = this.#schedule(() => {
      this.#cancelEnd = null;
      const laterMs = this.#now();
      if (laterMs < this.#onUntilMs) {
        this.#endAt(laterMs);
        return;
      }
      this.#links.clear();
      this.#onSwitch();
    }, this.#onUntilMs - nowMs);
  }

  #linkOf(from: number, to: number): Settled[] {
    const key = `${from},${to}`;
    const known = this.#links.get(key);
    if (known !== undefined) return known;
    const link: Settled[] = [];
    this.#links.set(key, link);
    return link;
  }
}

/** Copies the messages of a frame, because the frame's own buffer moves to another thread. */
export function copiesOf(frame: Frame): readonly PackedMessage[] {
  return Array.from({ length: messageCount(frame) }, (_, position) => {
    const { kind, bytes } = messageAt(frame, position);
    return { kind, bytes: bytes.slice() };
  });
}

/** Runs `action` once after a delay. Returns a function that cancels it. */
export type SetTimer = (action: () => void, delayMs: number) => () => void;
