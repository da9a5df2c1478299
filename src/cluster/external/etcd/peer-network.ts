/**
 * Sends the traffic between etcd's members through the router.
 *
 * Each member has its own HTTP proxy for peer traffic. The proxy thus knows the sender, and the request names the receiver. The protocol is
 * described at https://github.com/etcd-io/etcd/blob/v3.4.23/etcdserver/api/rafthttp/doc.go
 *
 * - A member opens a *stream* to another member and reads the messages from that member. The stream contains separate messages, so each is
 *   subject to the faults of the link from the writer to the reader.
 * - For the second kind of stream, `msgapp`, the proxy replies like a server that does not support it. This stream omits data that both
 *   sides can derive, so a lost message would break it. etcd then sends everything over the first kind.
 * - Messages outside a stream are sent with POST, one per request. They count as sent once the proxy has received them.
 * - A snapshot is sent with POST as a whole and is one message. It is lost at once, or forwarded as long as its link is not cut.
 * - Requests for version and members, and connection probes, pass unless the link is cut in either direction.
 *
 * @module
 */

import { randomBytes } from 'node:crypto';
import {
  createServer,
  type IncomingMessage,
  type RequestOptions,
  request,
  type Server,
  type ServerResponse,
} from 'node:http';
import { join } from 'node:path';
import { nodeIndex } from '../../../store/node/peer-id.ts';
import type { Frame } from '../../../store/node/wire/frame.ts';
import { MESSAGE_KINDS } from '../../../store/node/wire/frame.ts';
import { messageAt, messageCount } from '../../router/frame-pack.ts';
import type { Router } from '../../router/router.ts';
import { RecentNumbers, seal, unseal } from './link-envelope.ts';
import type { MemberPlan } from './member-plan.ts';
import { MAX_MESSAGE_BYTES, MessageReader, withHeader } from './message-stream.ts';
import { type PeerMessage, peekMessage } from './peer-message.ts';

/** Called for each message that was sent, even if it is lost later. */
export type MessageObserver = (from: number, to: number, message: PeerMessage) => void;

/** Maximum amount of data that a member has not read yet. Further messages are lost. */
const MAX_UNREAD_BYTES = 32 * 1024 * 1024;
/** Delay of a refusal. It must be below the five seconds after which a member stops waiting for a reply. */
const REFUSAL_DELAY_MS = 4_000;
/** The last version that does not support the `msgapp` stream. */
const VERSION_WITHOUT_MSGAPP = '2.0.0';
const SNAPSHOT_KIND = MESSAGE_KINDS.indexOf('InstallSnapshot');
const PROPOSE_KIND = MESSAGE_KINDS.indexOf('Propose');
/** Number of proposals that are remembered to detect copies. Copies arrive within the largest delay of a link, in which fewer proposals are sent. */
const REMEMBERED_PROPOSALS = 16_384;
/** Maximum time for which a link may delay a snapshot. After that the transfer ends, and etcd sends another snapshot. */
const SNAPSHOT_HOLD_LIMIT_MS = 30_000;

interface Exchange {
  readonly from: number;
  readonly to: number;
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
}

export class PeerNetwork {
  readonly #router: Router;
  readonly #members: readonly MemberPlan[];
  readonly #observe: MessageObserver;
  readonly #proxies: Server[] = [];
  readonly #running = new Set<number>();
  /** Streams on which a member reads messages from another one, by `linkKey`. */
  readonly #streams = new Map<string, ServerResponse>();
  /** Headers of the last message that was posted over each link. Later messages reuse them. */
  readonly #headers = new Map<string, IncomingMessage['headers']>();
  readonly #snapshots = new Map<number, Exchange>();
  /** Snapshots that are being transferred. */
  readonly #transfers = new Set<Exchange>();
  readonly #proposals = new RecentNumbers(REMEMBERED_PROPOSALS);
  readonly #timers = new Set<NodeJS.Timeout>();
  /** Other local users can reach the proxies, and must not read the messages. Members get this login in their environment. */
  readonly #login = `member:${randomBytes(16).toString('hex')}`;
  #lastNumber = 0;

  constructor(router: Router, members: readonly MemberPlan[], observe: MessageObserver) {
    this.#router = router;
    this.#members = members;
    this.#observe = observe;
  }

  /** Opens the proxies. */
  async open(): Promise<void> {
    for (const { node } of this.#members) {
      const server = createServer((incoming, response) => this.#serve(node, incoming, response));
      // Streams stay open forever, and a connection that closes while it is reused would look like a fault.
      Object.assign(server, { requestTimeout: 0, headersTimeout: 0, keepAliveTimeout: 0, timeout: 0 });
      server.on('clientError', (_, socket) => socket.destroy());
      await new Promise<void>((resolve, reject) => {
        server.once('error', reject);
        server.listen(0, '127.0.0.1', resolve);
      });
      this.#proxies[node] = server;
    }
  }

  /** URL of the proxy to which the member must send its peer traffic. */
  proxyOf(node: number): string {
    const address = this.#proxies[node]?.address();
    const port = typeof address === 'object' && address !== null ? address.port : 0;
    return `http://${this.#login}@127.0.0.1:${port}`;
  }

  /** Called when the member runs, so that it can receive messages. */
  attach(node: number): void {
    this.#running.add(node);
    this.#router.attach(node, frame => this.#deliver(frame));
  }

  detach(node: number): void {
    this.#running.delete(node);
    this.#router.detach(node);
  }

  /** Called after faults were changed: ends snapshot transfers over links that are now cut. */
  linksChanged(): void {
    for (const exchange of [...this.#transfers]) {
      if (this.#isCut(exchange.from, exchange.to)) abort(exchange);
    }
  }

  async close(): Promise<void> {
    for (const timer of this.#timers) clearTimeout(timer);
    await Promise.all(
      this.#proxies.map(server => {
        const closed = new Promise(resolve => server.close(resolve));
        server.closeAllConnections();
        return closed;
      }),
    );
  }

  #serve(asker: number, incoming: IncomingMessage, response: ServerResponse): void {
    const url = URL.canParse(incoming.url ?? '') ? new URL(incoming.url ?? '') : null;
    const asked = this.#members.find(({ peerName }) => peerName === url?.host);
    incoming.on('error', () => response.destroy());
    response.on('error', () => incoming.destroy());
    const isMember = incoming.headers['proxy-authorization'] === `Basic ${btoa(this.#login)}`;
    if (!isMember || asked === undefined || url === null || !this.#running.has(asked.node)) {
      incoming.destroy();
      return;
    }
    const exchange: Exchange = { from: asker, to: asked.node, request: incoming, response };
    const path = `${url.pathname}${url.search}`;
    if (path.startsWith('/raft/stream/message/')) this.#openStream(exchange, path);
    else if (path.startsWith('/raft/stream/msgapp/')) this.#refuseStream(exchange);
    else if (path === '/raft' && incoming.method === 'POST') this.#takePosted(exchange);
    else if (path === '/raft/snapshot' && incoming.method === 'POST') this.#takeSnapshot(exchange);
    else this.#forward(exchange, path);
  }

  /** The member that opens the stream is the receiver of its messages. */
  #openStream(exchange: Exchange, path: string): void {
    const { response } = exchange;
    const [reader, writer] = [exchange.from, exchange.to];
    if (this.#isCut(writer, reader)) {
      abort(exchange);
      return;
    }
    const upstream = this.#ask(exchange, path, answer => {
      response.writeHead(answer.statusCode ?? 502, passedOn(answer.headers));
      if (answer.statusCode !== 200) return void answer.pipe(response);
      response.flushHeaders();
      this.#streams.set(linkKey(writer, reader), response);
      const messages = new MessageReader();
      answer.on('data', (chunk: Uint8Array) => {
        try {
          for (const message of messages.push(chunk)) this.#send(writer, reader, message);
        } catch {
          abort(exchange);
        }
      });
      answer.on('close', () => response.destroy());
    });
    upstream.end();
    response.on('close', () => {
      upstream.destroy();
      const key = linkKey(writer, reader);
      if (this.#streams.get(key) === response) this.#streams.delete(key);
    });
  }

  #refuseStream({ response }: Exchange): void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      response.writeHead(200, { 'X-Server-Version': VERSION_WITHOUT_MSGAPP });
      response.end();
    }, REFUSAL_DELAY_MS);
    this.#timers.add(timer);
    response.on('close', () => {
      clearTimeout(timer);
      this.#timers.delete(timer);
    });
  }

  #takePosted(exchange: Exchange): void {
    const { from, to, request: incoming, response } = exchange;
    const chunks: Buffer[] = [];
    let size = 0;
    incoming.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size > MAX_MESSAGE_BYTES) abort(exchange);
      else chunks.push(chunk);
    });
    incoming.on('end', () => {
      this.#headers.set(linkKey(from, to), incoming.headers);
      response.writeHead(204).end();
      this.#send(from, to, Buffer.concat(chunks));
    });
  }

  /** The body of the snapshot stays in the connection until the link has delivered the message. */
  #takeSnapshot(exchange: Exchange): void {
    const { from, to, response } = exchange;
    const number = this.#nextNumber();
    const before = this.#router.counters(from, to).dropped;
    this.#snapshots.set(number, exchange);
    this.#receive(from, to, SNAPSHOT_KIND, seal(new Uint8Array(), number));
    const isLost = this.#router.counters(from, to).dropped > before;
    if (isLost) {
      abort(exchange);
      return;
    }
    const timer = setTimeout(() => abort(exchange), SNAPSHOT_HOLD_LIMIT_MS);
    this.#timers.add(timer);
    const settle = (): void => {
      clearTimeout(timer);
      this.#timers.delete(timer);
      this.#snapshots.delete(number);
    };
    if (!this.#snapshots.has(number)) settle();
    response.on('close', settle);
  }

  #forward(exchange: Exchange, path: string): void {
    const { from, to, request: incoming, response } = exchange;
    if (this.#isCut(from, to) || this.#isCut(to, from)) {
      abort(exchange);
      return;
    }
    const upstream = this.#ask(exchange, path, answer => {
      response.writeHead(answer.statusCode ?? 502, passedOn(answer.headers));
      answer.pipe(response);
    });
    incoming.pipe(upstream);
    response.on('close', () => upstream.destroy());
  }

  /** Forwards a request to the member. If the member cannot be reached, the connection of the sender is closed. */
  #ask(
    exchange: Exchange,
    path: string,
    onAnswer: (answer: IncomingMessage) => void,
  ): ReturnType<typeof request> {
    const options = this.#optionsFor(
      exchange.to,
      path,
      exchange.request.method ?? 'GET',
      exchange.request.headers,
    );
    const upstream = request(options, answer => {
      answer.on('error', () => exchange.response.destroy());
      onAnswer(answer);
    });
    upstream.on('error', () => exchange.response.destroy());
    return upstream;
  }

  #optionsFor(
    node: number,
    path: string,
    method: string,
    headers: IncomingMessage['headers'],
  ): RequestOptions {
    const member = this.#members[node];
    return {
      socketPath: join(member?.sockets ?? '', member?.peerSocket ?? ''),
      path,
      method,
      headers: passedOn(headers),
      agent: false,
    };
  }

  #send(from: number, to: number, bytes: Uint8Array): void {
    const message = peekMessage(bytes);
    if (message === null) return;
    if (message.isLinkHeartbeat) {
      // This message does not belong to Raft. It shows the reader that the stream works, so it passes unless the link is cut.
      if (!this.#isCut(from, to)) this.#streams.get(linkKey(from, to))?.write(withHeader(bytes));
      return;
    }
    this.#observe(from, to, message);
    this.#receive(from, to, message.kind, seal(bytes, this.#nextNumber()));
  }

  #receive(from: number, to: number, kind: number, body: Uint8Array): void {
    const ends = [body.length];
    this.#router.receive({ from: nodeIndex(from), to: nodeIndex(to), kinds: [kind], ends, body });
  }

  /** Returns false if a message could not be delivered. */
  #deliver(frame: Frame): boolean {
    const { from, to } = frame;
    let isDelivered = true;
    for (let position = 0; position < messageCount(frame); position++) {
      const { kind, bytes } = messageAt(frame, position);
      const { message, number } = unseal(bytes);
      if (kind === SNAPSHOT_KIND && message.length === 0) this.#passOn(number);
      // Raft tolerates duplicates of every message except a proposal. etcd would execute its command twice, which no real network causes.
      else if (kind !== PROPOSE_KIND || this.#proposals.add(number)) {
        isDelivered = this.#write(from, to, message) && isDelivered;
      }
    }
    return isDelivered;
  }

  #write(from: number, to: number, message: Uint8Array): boolean {
    const key = linkKey(from, to);
    const stream = this.#streams.get(key);
    if (stream !== undefined) {
      if (stream.writableLength > MAX_UNREAD_BYTES) return false;
      stream.write(withHeader(message));
      return true;
    }
    const headers = this.#headers.get(key);
    if (headers === undefined || !this.#running.has(to)) return false;
    const posted = request(
      this.#optionsFor(to, '/raft', 'POST', { ...headers, 'content-length': String(message.length) }),
    );
    posted.on('error', () => {});
    posted.on('response', answer => answer.resume());
    posted.end(message);
    return true;
  }

  #passOn(number: number): void {
    const exchange = this.#snapshots.get(number);
    if (exchange === undefined) return;
    this.#snapshots.delete(number);
    this.#transfers.add(exchange);
    const { request: incoming, response } = exchange;
    const upstream = this.#ask(exchange, '/raft/snapshot', answer => {
      response.writeHead(answer.statusCode ?? 502, passedOn(answer.headers));
      answer.pipe(response);
    });
    incoming.pipe(upstream);
    response.on('close', () => {
      upstream.destroy();
      this.#transfers.delete(exchange);
    });
  }

  #nextNumber(): number {
    this.#lastNumber = (this.#lastNumber + 1) >>> 0;
    return this.#lastNumber;
  }

  /** Returns whether the link lets nothing pass. */
  #isCut(from: number, to: number): boolean {
    const { drop, clogged } = this.#router.faults(from, to);
    return drop >= 1 || clogged;
  }
}

const linkKey = (from: number, to: number): string => `${from}>${to}`;

function abort({ request: incoming, response }: Exchange): void {
  incoming.destroy();
  response.destroy();
}

/** Headers that concern only one connection, or that the next connection sets itself. */
const HOP_HEADERS = new Set([
  'connection',
  'proxy-authorization',
  'proxy-connection',
  'keep-alive',
  'transfer-encoding',
]);

const passedOn = (headers: IncomingMessage['headers']): IncomingMessage['headers'] =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !HOP_HEADERS.has(name)));
