/**
 * Sends all messages of own nodes through the router.
 *
 * Messages between a node and clients, services or itself use the node's link to itself. This link has no faults, because a client is at the
 * same place as its node. Messages keep the bytes that their sender wrote and only get an `id`, as in Maelstrom.
 *
 * @module
 */
import { LoadRandom } from '../../../src/base/load-random.ts';
import { messageAt, messageCount } from '../../../src/cluster/router/frame-pack.ts';
import type { Router } from '../../../src/cluster/router/router.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import type { Frame } from '../../../src/store/node/wire/frame.ts';
import { canonical } from '../checkers/call.ts';
import type { Answer, ClientPort, MessageCounts, Past } from '../protocol/client-port.ts';
import { parseExactly, writeExactly } from '../protocol/exact-json.ts';
import { idOf, type Json, type Message, type RpcBody, type Service } from '../protocol/message.ts';
import type { ProtocolErrorCode } from '../protocol/protocol-errors.ts';
import { isRpcBody, readMessage, shown } from '../protocol/read-message.ts';
import type { NodeTrace } from '../state/node-trace.ts';
import { drawLatencyMs, type Latency } from './latency.ts';
import { Requests } from './requests.ts';

/** Writes a line to a node. Returns false if the node already has too much unread data. */
type Write = (line: Uint8Array) => boolean;

export interface NetworkOptions {
  readonly router: Router;
  readonly services: readonly Service[];
  /** Called when a node violates the protocol. */
  readonly onProtocolError: (node: number, text: string, code?: ProtocolErrorCode) => void;
  readonly trace: Pick<NodeTrace, 'sent' | 'delivered'> | null;
  /** Number of earlier runs with the same files of the nodes. */
  readonly livesBefore: number;
  /** Null if messages take no time except for the faults of the links. */
  readonly latency: Latency | null;
  readonly seed: number;
}

/** Number of request ids per run. No client sends more requests, and some programs accept only 32-bit ids. */
const IDS_PER_GENERATION = 1_000_000;
/** Smallest key of a workload after earlier requests. Keys that people type by hand are lower. */
const MIN_NEW_NUMBER = 10_000;
/** First client number for the nodes' ports and for commands. Workloads use lower numbers. */
export const FIRST_GATEWAY_CLIENT = 90_000;
/** Maximum number of remembered keys that these clients wrote. The newest are kept. */
const REMEMBERED_KEYS = 100_000;
/** First byte of a message to a client or service. JSON may begin with a space. */
const OUTWARD = 32;
/** Time until a request to a stopped node fails, similar to a connection to a closed port. */
const REFUSAL_MS = 20;

const isClient = (id: string): boolean => /^c\d+$/.test(id);

/** Removes the `id` of a message. Some programs copy the received message for their reply and change only the necessary fields. */
const withoutId = (line: string): string =>
  writeExactly({ ...(parseExactly(line) as { readonly [field: string]: Json }), id: undefined });

export class NodeNetwork implements Omit<ClientPort, 'brokenRules'> {
  readonly nodeIds: readonly string[];
  readonly #options: NetworkOptions;
  readonly #nodes: ReadonlyMap<string, number>;
  readonly #services: ReadonlyMap<string, Service>;
  readonly #requests: Requests;
  readonly #running = new Set<number>();
  readonly #counts = { betweenServers: 0, withClients: 0, withServices: 0 };
  readonly #latencies: LoadRandom;
  readonly #keysOfOthers = new Set<string>();
  #asked = 0;
  #isClosed = false;
  #lastId = -1;
  /** Message that every node gets after `init`. */
  #greeting: { readonly body: RpcBody; readonly timeoutMs: number } | null = null;

  constructor(options: NetworkOptions) {
    this.#options = options;
    this.#requests = new Requests(options.livesBefore * IDS_PER_GENERATION);
    this.#latencies = new LoadRandom(options.seed, 0x1a7);
    this.nodeIds = Array.from({ length: options.router.size }, (_, node) => idOf(node));
    this.#nodes = new Map(this.nodeIds.map((id, node) => [id, node]));
    this.#services = new Map(options.services.map(service => [service.id, service]));
  }

  /** Starts the delivery of messages to the node. */
  attach(node: number, write: Write): void {
    this.#running.add(node);
    this.#options.router.attach(node, frame => this.#deliver(frame, write));
  }

  detach(node: number): void {
    this.#running.delete(node);
    this.#options.router.detach(node);
  }

  close(): void {
    this.#isClosed = true;
    this.#requests.close();
  }

  async greet(body: RpcBody, timeoutMs: number): Promise<void> {
    this.#greeting = { body, timeoutMs };
    await Promise.all([...this.#running].map(node => this.welcome(node)));
  }

  /** Sends the greeting to one node, if there is one. A missing reply is ignored here, because later checks will detect the problem. */
  async welcome(node: number): Promise<void> {
    if (this.#greeting === null) return;
    await this.request('c0', idOf(node), this.#greeting.body, this.#greeting.timeoutMs);
  }

  async counts(): Promise<MessageCounts> {
    return { ...this.#counts };
  }

  async past(): Promise<Past> {
    const asked = this.#asked === 0 ? 0 : MIN_NEW_NUMBER + this.#asked;
    const firstNew = this.#options.livesBefore * IDS_PER_GENERATION + asked;
    return { firstNew, keysOfOthers: [...this.#keysOfOthers] };
  }

  async request(clientId: string, nodeId: string, body: RpcBody, timeoutMs: number): Promise<Answer> {
    const node = this.#nodes.get(nodeId);
    if (node === undefined || !this.#running.has(node)) {
      await new Promise(resolve => setTimeout(resolve, Math.min(REFUSAL_MS, timeoutMs)));
      return { kind: 'error', code: 1, text: `${nodeId} is not running`, isDefinite: true };
    }
    this.#remember(clientId, body);
    return this.#requests.ask(clientId, timeoutMs, id => {
      this.#counts.withClients++;
      this.#sendOwn(node, { src: clientId, dest: nodeId, body: { ...body, msg_id: id } });
    });
  }

  /** Records which keys the request may change. */
  #remember(clientId: string, body: RpcBody): void {
    // Client `c0` sends only `init` and the greeting.
    if (clientId !== 'c0') this.#asked++;
    if (body.type === 'read' || !(Number(clientId.slice(1)) >= FIRST_GATEWAY_CLIENT)) return;
    this.#keysOfOthers.add(canonical(body.key));
    if (this.#keysOfOthers.size <= REMEMBERED_KEYS) return;
    for (const oldest of this.#keysOfOthers) {
      this.#keysOfOthers.delete(oldest);
      break;
    }
  }

  /** Sends a line that a node has printed. @returns the message, or null if the line is invalid */
  send(from: number, line: string): Message | null {
    const read = readMessage(line);
    if (!read.ok) {
      this.#options.onProtocolError(from, read.problem, 'invalid-message');
      return null;
    }
    const { message } = read;
    // A node may forward a request with the client still as its sender.
    if (!this.#nodes.has(message.src) && !isClient(message.src) && !this.#services.has(message.src)) {
      const found = shown(JSON.stringify(message.src));
      this.#options.onProtocolError(
        from,
        `expected src to be ${idOf(from)}, found ${found}`,
        'invalid-message',
      );
    }
    const to = this.#nodes.get(message.dest);
    if (to !== undefined) {
      this.#counts.betweenServers++;
      this.#pass(from, to, line, message);
      return message;
    }
    const isService = this.#services.has(message.dest);
    if (!isService && !isClient(message.dest)) {
      const known = [...this.nodeIds, ...this.#services.keys()].join(', ');
      this.#options.onProtocolError(
        from,
        `expected dest to be a client or one of ${known}, found ${message.dest}`,
        'invalid-message',
      );
      return null;
    }
    if (isService) this.#counts.withServices++;
    else this.#counts.withClients++;
    this.#pass(from, from, ` ${line}`, message);
    return message;
  }

  /** Sends a message of a client or a service, which this program creates. */
  #sendOwn(node: number, message: Message & { readonly body: RpcBody }): void {
    this.#pass(node, node, writeExactly(message as unknown as Json), message);
  }

  /** Adds the `id` in front of the fields that the sender has written. */
  #encode(line: string, message: Message): Uint8Array {
    this.#lastId++;
    const hasOwnId = 'id' in message;
    const text = hasOwnId ? withoutId(line) : line;
    const start = text.indexOf('{') + 1;
    const space = line.startsWith(' ') ? ' ' : '';
    return Buffer.from(`${space}{"id":${this.#lastId},${text.slice(start).trimEnd()}\n`);
  }

  /** @param line the message as its sender has written it */
  #pass(from: number, to: number, line: string, message: Message): void {
    const { router, trace } = this.#options;
    const body = this.#encode(line, message);
    trace?.sent(from, to, this.#lastId, message);
    const type = isRpcBody(message.body) ? message.body.type : 'message';
    const kinds = [router.language.numberOf(type) ?? 0];
    const frame = { from: nodeIndex(from), to: nodeIndex(to), kinds, ends: [body.length], body };
    const latencyMs = this.#latencyOf(message);
    if (latencyMs === 0) router.receive(frame);
    else
      setTimeout(() => {
        if (!this.#isClosed) router.receive(frame);
      }, latencyMs);
  }

  #latencyOf({ src, dest }: Message): number {
    const { latency } = this.#options;
    if (latency === null || isClient(src) || isClient(dest)) return 0;
    return drawLatencyMs(latency, this.#latencies);
  }

  #deliver(frame: Frame, write: Write): boolean {
    let isDelivered = true;
    for (let position = 0; position < messageCount(frame); position++) {
      const { bytes } = messageAt(frame, position);
      this.#options.trace?.delivered(frame.to, bytes);
      if (bytes[0] === OUTWARD) this.#leave(frame.from, bytes);
      else isDelivered = write(bytes) && isDelivered;
    }
    return isDelivered;
  }

  /** Delivers a message to a client or to a service, which replies at once. */
  #leave(from: number, bytes: Uint8Array): void {
    const message = parseExactly(Buffer.from(bytes).toString('utf8')) as unknown as Message;
    const { src, dest, body } = message;
    if (!isRpcBody(body)) {
      this.#options.onProtocolError(
        from,
        `expected a body with a type for ${dest}, found ${JSON.stringify(body)}`,
      );
      return;
    }
    const service = this.#services.get(dest);
    if (service === undefined) {
      this.#answer(from, dest, body);
      return;
    }
    const answer = service.handle({ src, dest, body });
    if (answer === null) return;
    this.#counts.withServices++;
    const reply = body.msg_id === undefined ? answer : { ...answer, in_reply_to: body.msg_id };
    this.#sendOwn(from, { src: dest, dest: src, body: reply });
  }

  #answer(from: number, clientId: string, body: RpcBody): void {
    const received = this.#requests.receive(clientId, body);
    const what = `${body.type} with in_reply_to ${body.in_reply_to === undefined ? 'missing' : JSON.stringify(body.in_reply_to)} for ${clientId}`;
    if (received === 'again')
      this.#options.onProtocolError(from, `expected one answer to a request, found another: ${what}`);
    if (received === 'unasked') {
      const wanted = typeof body.in_reply_to === 'string' ? 'a number, ' : '';
      this.#options.onProtocolError(
        from,
        `expected in_reply_to to be ${wanted}the msg_id of a request, found ${what}`,
      );
    }
  }
}
