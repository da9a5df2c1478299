/**
 * The link to one other host. It consists of three connections and only works while all of them are open. It also
 * carries calls.
 *
 * @module
 */
import type { Frame } from '../../store/node/wire/frame.ts';
import type { HostIdentity } from './identity.ts';
import type { LinkConnection } from './link-connection.ts';
import { encodeMessagesHead, splitByLane } from './messages-codec.ts';
import type { Callback } from './name-check.ts';
import { type CallAnswer, PeerCalls } from './peer-calls.ts';
import { ReportChannel } from './report-channel.ts';
import { LANES, type Lane } from './wire.ts';

export interface HostPeerEvents {
  readonly onUp: (identity: HostIdentity) => void;
  readonly onDown: () => void;
}

/** One lost callback proves too little. */
const FAILED_CALLBACKS = 2;

export class HostPeer {
  readonly host: string;
  /** The last authenticated greeting, also that of a probe. */
  greeting: HostIdentity | null = null;
  /** The lanes whose connection this host is opening or has opened. */
  readonly dialled = new Set<Lane>();
  readonly #events: HostPeerEvents;
  readonly #lanes = new Map<Lane, LinkConnection>();
  readonly #calls: PeerCalls;
  #reports = this.#newReportChannel();
  #isUp = false;
  #lostFrames = 0;
  #callback: Callback | null = null;
  #failedCallbacks = 0;

  constructor(host: string, events: HostPeerEvents) {
    this.host = host;
    this.#events = events;
    this.#calls = new PeerCalls(host, request => this.#sendJson('call', request));
  }

  get isUp(): boolean {
    return this.#isUp;
  }

  /** Number of frames that were lost because the link was full or broken. */
  get lostFrames(): number {
    return this.#lostFrames;
  }

  get connections(): Iterable<LinkConnection> {
    return this.#lanes.values();
  }

  /** Instance id of the process at the other end. Null if no connection is open. */
  get instance(): string | null {
    const [first] = this.#lanes.values();
    return first?.identity?.instance ?? null;
  }

  /** Whether the link is up, and the other host has opened it. */
  get hasDialled(): boolean {
    return this.#isUp && this.#lanes.get('urgent')?.role === 'listener';
  }

  /** Null until the callbacks since the start of this link have a result. */
  get callback(): Callback | null {
    return this.#callback;
  }

  /** @param failure null if the linked process has answered at the name of its host */
  noteCallback(failure: string | null): void {
    if (failure === null || ++this.#failedCallbacks >= FAILED_CALLBACKS)
      this.#callback = { host: this.host, failure };
  }

  has(lane: Lane): boolean {
    return this.#lanes.has(lane);
  }

  owns(connection: LinkConnection): boolean {
    return this.#lanes.get(connection.lane) === connection;
  }

  add(connection: LinkConnection, identity: HostIdentity): void {
    this.#lanes.set(connection.lane, connection);
    if (this.#isUp || this.#lanes.size < LANES.length) return;
    this.#isUp = true;
    this.#events.onUp(identity);
  }

  /** Removes a lost connection and closes the others too, because a link with missing connections would only seem to work. */
  remove(connection: LinkConnection): void {
    if (this.owns(connection)) this.close();
  }

  close(): void {
    const connections = [...this.#lanes.values()];
    this.#lanes.clear();
    this.#reports = this.#newReportChannel();
    this.#callback = null;
    this.#failedCallbacks = 0;
    for (const connection of connections) connection.close(null);
    if (!this.#isUp) return;
    this.#isUp = false;
    this.#calls.end();
    this.#events.onDown();
  }

  /** Sends a frame and takes over its body. Returns false if any part of the frame was lost. */
  sendFrame(frame: Frame): boolean {
    let isSent = this.#isUp;
    splitByLane(frame, (lane, part) => {
      const wasTaken = this.#lanes.get(lane)?.send('messages', encodeMessagesHead(part), part.body) ?? false;
      if (!wasTaken) this.#lostFrames++;
      isSent &&= wasTaken;
    });
    return isSent;
  }

  /** @throws ControlError, RemoteError */
  call(operation: string, args: readonly unknown[], timeoutMs: number): Promise<unknown> {
    return this.#calls.call(operation, args, timeoutMs);
  }

  /** Completes the call to which this reply belongs. */
  settle(answer: CallAnswer): void {
    this.#calls.settle(answer);
  }

  answer(answer: CallAnswer): void {
    // The answer has a newer report.
    this.#reports.flush();
    this.#sendJson('answer', answer);
  }

  /** Sends a JSON message. A loss is not reported, because the information is sent again later. */
  notify(notice: Buffer): void {
    if (this.#isUp) this.#lanes.get('urgent')?.send('notice', notice);
  }

  get reports(): ReportChannel {
    return this.#reports;
  }

  #newReportChannel(): ReportChannel {
    return new ReportChannel((type, payload) => this.#lanes.get('urgent')?.send(type, payload) ?? false);
  }

  #sendJson(type: 'call' | 'answer', value: object): boolean {
    if (!this.#isUp) return false;
    return this.#lanes.get('urgent')?.send(type, Buffer.from(JSON.stringify(value))) ?? false;
  }
}
