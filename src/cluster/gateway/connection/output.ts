/**
 * The output of a connection. It writes to the socket once per turn of the event loop, spreads a long reply over several turns, and limits
 * how much data the gateway holds for a slow client.
 *
 * @module
 */

import type { Socket } from 'node:net';
import type { Reply } from '../../../store/kv/replies/reply.ts';
import { shrinkable } from '../../../store/thresholds.ts';
import type { Span } from '../channels/subscriptions.ts';
import type { GatewayLimits } from '../config/options.ts';
import { type LineFaults, SOUND_LINE } from '../faults/client-faults.ts';
import { type Lateness, Line } from '../faults/line.ts';
import { isLong, type Protocol, ReplyWriter } from '../resp/writer.ts';
import { WithheldOutput } from './withheld-output.ts';

/** Approximate size of the pieces in which replies are passed to the socket. */
let PIECE_CHARACTERS = 256 * 1024;
/** Interval at which a blocked output checks whether its client reads. */
const STALL_CHECK_MS = 50;

shrinkable(size => {
  PIECE_CHARACTERS = size(PIECE_CHARACTERS, 64);
});

export interface OutputEvents {
  /** Called when the client has read enough. More commands can then be executed. */
  readonly onDrained: () => void;
  /** Called at intervals while the output is blocked. `unreadMs` then has a new value. */
  readonly onChecked?: () => void;
  /** Called when the client does not read its replies. */
  readonly onStalled: () => void;
  /** Called for each error among the replies. */
  readonly onError: (text: string) => void;
}

export class Output {
  readonly writer: ReplyWriter;
  readonly #socket: Socket;
  readonly #limits: GatewayLimits;
  readonly #events: OutputEvents;
  /** Writes that wait until all earlier output has been sent. */
  #backlog: (() => void)[] = [];
  /** The long reply that is being written; null if there is none. */
  #long: Iterator<undefined> | null = null;
  #stallTimer: NodeJS.Timeout | null = null;
  #takenBytes = 0;
  #unreadMs = 0;
  /** Size of the messages in the backlog. */
  #backlogBytes = 0;
  /** Time at which the unread messages exceeded the soft limit of subscribers; null while they are below it. */
  #overSoftLimitAtMs: number | null = null;
  /** Applies faults to the output on its way to the socket; null if there are no faults. */
  #line: Line | null = null;
  /** The reply to a command that a fault affects; null if there is no such command. */
  #kept: string[] | null = null;
  /** Null until the client changes a subscription. */
  #withheld: WithheldOutput | null = null;

  constructor(socket: Socket, limits: GatewayLimits, events: OutputEvents) {
    this.#socket = socket;
    this.#limits = limits;
    this.#events = events;
    this.writer = new ReplyWriter(text => this.#send(text), events.onError);
    socket.on('drain', () => this.#drained());
  }

  /** Whether the connection should execute no more commands until `onDrained` is called. */
  get blocked(): boolean {
    return this.#stallTimer !== null || this.#long !== null;
  }

  get heldBytes(): number {
    return this.#unsentBytes + this.writer.length + this.#backlogBytes + (this.#withheld?.bytes ?? 0);
  }

  /** Whether output waits for the confirmation of a change of subscriptions. */
  get isWithheld(): boolean {
    return this.#withheld?.isWaiting === true;
  }

  /** Time for which the client of a blocked output has read nothing. 0 if the output is not blocked. */
  get unreadMs(): number {
    return this.#unreadMs;
  }

  /** Whether a fault or a confirmation still delays some of the output. */
  get isLate(): boolean {
    return this.isWithheld || (this.#line !== null && this.#line.length > 0);
  }

  /** Whether a fault blocks all traffic in both directions. */
  get isSilent(): boolean {
    return this.#line?.isSilent === true;
  }

  /** Encodes a reply, or queues it until all earlier output has been sent. Call `flush` at the end of the turn. */
  write(reply: Reply): void {
    if (this.blocked) {
      this.#backlog.push(() => this.write(reply));
      return;
    }
    if (this.#kept === null && this.#line === null && isLong(reply)) {
      this.flush();
      this.#long = this.writer.pieces(reply);
      this.#writePiece();
      return;
    }
    this.writer.write(reply);
    if (this.writer.length >= PIECE_CHARACTERS) this.#send(this.writer.take());
  }

  /** Encodes a message that is not a reply. Returns false if the client reads too slowly. The message is then dropped. */
  push(items: readonly Reply[], span?: Span): boolean {
    if (this.#isOverSubscriberLimit()) return false;
    if (span !== undefined && this.#withheld !== null) {
      const section = this.#withheld.placeMessage(span);
      if (section === null) return true;
      const protocol = this.#withheld.protocolAtEndOf(section);
      if (protocol !== undefined) {
        this.#withheld.add({ text: textOfPush(items, protocol), lateness: null }, section);
        return true;
      }
    }
    if (this.#long === null && this.#backlog.length === 0) {
      this.#encodePush(items);
      return true;
    }
    const bytes = sizeOf(items);
    this.#backlogBytes += bytes;
    const write = (): void => {
      if (this.blocked) this.#backlog.push(write);
      else {
        this.#backlogBytes -= bytes;
        this.#encodePush(items);
      }
    };
    this.#backlog.push(write);
    return true;
  }

  #encodePush(items: readonly Reply[]): void {
    this.writer.push(items);
    if (this.writer.length >= PIECE_CHARACTERS) this.#send(this.writer.take());
  }

  #isOverSubscriberLimit(): boolean {
    const { subscriberLimitBytes, subscriberSoftLimitBytes, outputStallMs } = this.#limits;
    const held = this.heldBytes;
    if (held > subscriberLimitBytes) return true;
    if (held <= subscriberSoftLimitBytes) {
      this.#overSoftLimitAtMs = null;
      return false;
    }
    const nowMs = performance.now();
    this.#overSoftLimitAtMs ??= nowMs;
    return nowMs - this.#overSoftLimitAtMs > outputStallMs;
  }

  flush(): void {
    if (this.writer.length > 0) this.#send(this.writer.take());
    this.#sendReleased();
  }

  /** Withholds all further output until `releaseSection`. Returns the number of the new section. */
  withhold(): number {
    this.#withheld ??= new WithheldOutput();
    if (this.#kept === null) this.#withheld.add({ text: this.writer.take(), lateness: null });
    return this.#withheld.begin(this.writer.protocol);
  }

  /** The next `flush` sends this section and all earlier ones. */
  releaseSection(section: number): void {
    this.#withheld?.release(section);
  }

  /**
   * @param faults null if no fault affects the connection as a whole
   * @param isSet tells whether a fault is still set
   */
  setLine(faults: LineFaults | null, isSet: (fault: number) => boolean): void {
    if (this.#line !== null) this.#line.set(faults ?? SOUND_LINE, isSet);
    else if (faults !== null) this.#line = this.#openLine(faults);
    if (faults === null && this.#line?.length === 0) this.#line = null;
  }

  /** Sends all written data immediately, whatever faults affect the connection. */
  release(): void {
    this.#withheld?.release(this.#withheld.newest);
    this.flush();
    this.#line?.release();
  }

  /** Keeps all further output in memory until `takeKept` is called. */
  keep(): void {
    this.flush();
    this.#kept = [];
  }

  takeKept(): string {
    this.flush();
    const text = this.#kept?.join('') ?? '';
    this.#kept = null;
    return text;
  }

  /** Writes text that is already encoded, after all earlier output. */
  writeText(text: string, lateness: Lateness | null = null): void {
    this.flush();
    this.#send(text, lateness);
  }

  close(): void {
    this.#line?.close();
    if (this.#stallTimer !== null) clearInterval(this.#stallTimer);
    this.#stallTimer = null;
    this.#long = null;
    this.#backlog = [];
    this.#backlogBytes = 0;
  }

  /** Writes the next piece of the long reply. Other connections are served before the following piece. */
  #writePiece(): void {
    if (this.#long === null || this.#stallTimer !== null) return;
    const isLast = this.#long.next().done === true;
    this.flush();
    if (isLast) this.#long = null;
    else if (this.#stallTimer === null) setImmediate(() => this.#long !== null && this.#goOn());
  }

  /** Writes as much waiting output as the client reads. */
  #goOn(): void {
    if (this.#long !== null) this.#writePiece();
    if (this.blocked) return;
    const backlog = this.#backlog;
    this.#backlog = [];
    for (const write of backlog) write();
    this.flush();
    if (!this.blocked) this.#events.onDrained();
  }

  #send(text: string, lateness: Lateness | null = null): void {
    if (!this.#socket.writable) return;
    if (this.#kept !== null) {
      this.#kept.push(text);
    } else if (this.#withheld?.isWaiting === true) {
      this.#withheld.add({ text, lateness });
      if (this.#withheld.bytes > this.#limits.outputLimitBytes) this.#events.onStalled();
    } else {
      this.#sendReleased();
      this.#transmit(text, lateness);
    }
  }

  #sendReleased(): void {
    if (this.#withheld === null || this.#withheld.bytes === 0 || !this.#socket.writable) return;
    for (const { text, lateness } of this.#withheld.takeReleased()) this.#transmit(text, lateness);
  }

  #transmit(text: string, lateness: Lateness | null): void {
    if (lateness !== null) this.#line ??= this.#openLine(SOUND_LINE);
    if (this.#line !== null) this.#line.write(text, lateness);
    else this.#socket.write(text, 'latin1');
    const held = this.#unsentBytes;
    if (held > this.#limits.outputLimitBytes) this.#events.onStalled();
    else if (held > this.#limits.outputHighBytes) this.#block();
  }

  get #unsentBytes(): number {
    return this.#socket.writableLength + (this.#line === null ? 0 : this.#line.length);
  }

  #openLine(faults: LineFaults): Line {
    const send = (text: string): void => {
      if (this.#socket.writable) this.#socket.write(text, 'latin1');
    };
    return new Line(faults, send, () => (this.blocked ? this.#drained() : this.#events.onDrained()));
  }

  #block(): void {
    if (this.#stallTimer !== null) return;
    this.#takenBytes = this.#taken();
    this.#stallTimer = setInterval(() => {
      const taken = this.#taken();
      this.#unreadMs = taken === this.#takenBytes ? this.#unreadMs + STALL_CHECK_MS : 0;
      this.#takenBytes = taken;
      if (this.#unreadMs >= this.#limits.outputStallMs) this.#events.onStalled();
      else this.#events.onChecked?.();
    }, STALL_CHECK_MS);
    this.#stallTimer.unref();
  }

  #taken(): number {
    return this.#socket.bytesWritten - this.#socket.writableLength;
  }

  #drained(): void {
    if (this.#stallTimer === null) return;
    clearInterval(this.#stallTimer);
    this.#stallTimer = null;
    this.#unreadMs = 0;
    this.#overSoftLimitAtMs = null;
    this.#goOn();
  }
}

function textOfPush(items: readonly Reply[], protocol: Protocol): string {
  const pieces: string[] = [];
  const writer = new ReplyWriter(piece => pieces.push(piece));
  writer.protocol = protocol;
  writer.push(items);
  return pieces.join('') + writer.take();
}

/** Approximate size of an item of a message besides its text. */
const ITEM_BYTES = 16;

function sizeOf(reply: Reply): number {
  if (Array.isArray(reply)) return reply.reduce((sum: number, item: Reply) => sum + sizeOf(item), ITEM_BYTES);
  return ITEM_BYTES + (typeof reply === 'string' ? reply.length : 0);
}
