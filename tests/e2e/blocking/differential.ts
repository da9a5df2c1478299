/**
 * Runs a random program on five connections, both on a cluster and on a real Redis, and compares the bytes of all replies after each step.
 *
 * @module
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { ReplyFrames } from '../../../src/base/client/reply-frames.ts';
import { encode } from '../../cluster/gateway/helpers.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { Random } from '../../store/kv/random/random.ts';
import type { Words } from '../../store/kv/replica.ts';
import { CHANNEL, CONNECTIONS, FINAL_READ, GROUPS, STREAMS, type Step, Steps } from './programs.ts';

const STEPS = 20;
const NODES = 3;

class Connection {
  /** The replies and messages so far, as bytes. */
  replies: string[] = [];
  sent = 0;
  id = '';
  readonly #socket: Socket;
  readonly #frames = new ReplyFrames();
  #begun = '';
  #onReply = (): void => {};

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('error', () => {});
  }

  static async open(port: number): Promise<Connection> {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    await once(socket, 'connect');
    const connection = new Connection(socket);
    connection.id = (await connection.call('CLIENT', 'ID')).slice(1, -2);
    return connection;
  }

  get isAnswered(): boolean {
    return this.replies.length >= this.sent;
  }

  /** Whether this connection is blocked at Redis, and has read all that Redis wrote before. @param list the reply to CLIENT LIST */
  isBlockedIn(list: string): boolean {
    const line = new RegExp(`^id=${this.id} .*`, 'm').exec(list)?.[0] ?? '';
    const isFlushed = line.includes(' obl=0 oll=0 ');
    const isRead = line.includes(` tot-net-out=${this.#socket.bytesRead} `);
    return /\bflags=\w*b/.test(line) && isFlushed && isRead;
  }

  send(commands: readonly Words[]): void {
    this.sent += commands.length;
    this.#socket.write(commands.map(encode).join(''), 'latin1');
  }

  /** Sends a command that is no part of the program. */
  async call(...words: Words): Promise<string> {
    return (await this.callAll([words]))[0] ?? '';
  }

  async callAll(commands: readonly Words[]): Promise<readonly string[]> {
    this.send(commands);
    await this.received(this.sent);
    this.sent -= commands.length;
    return this.replies.splice(this.sent);
  }

  /** Resolves when this number of replies has arrived, or the time is over. */
  async received(count: number): Promise<void> {
    if (this.replies.length >= count) return;
    await new Promise<void>(resolve => {
      const timer = setTimeout(resolve, HANG_MS);
      this.#onReply = () => {
        if (this.replies.length < count) return;
        clearTimeout(timer);
        resolve();
      };
    });
  }

  /** Waits for all replies, and replaces the integers in the last ones. */
  async hideCounts(count: number): Promise<void> {
    await this.received(this.sent);
    this.replies.push(...this.replies.splice(-count).map(reply => reply.replace(/^:\d+/gm, ':N')));
  }

  close(): void {
    this.#socket.resetAndDestroy();
  }

  #receive(chunk: Buffer): void {
    for (let start = 0; start < chunk.length;) {
      const end = this.#frames.next(chunk, start);
      this.#begun += chunk.toString('latin1', start, end < 0 ? chunk.length : end);
      if (end < 0) break;
      this.replies.push(this.#begun);
      this.#begun = '';
      start = end;
    }
    this.#onReply();
  }
}

/** Polls until the condition holds. Returns false if the time is over. */
async function holds(condition: () => Promise<boolean>): Promise<boolean> {
  const endMs = performance.now() + HANG_MS;
  while (performance.now() < endMs) if (await condition()) return true;
  return false;
}

/** One store. Each node has a subscriber and a connection that observes the others. Redis plays all three nodes. */
export class Side {
  readonly clients: Connection[] = [];
  readonly subscribers: Connection[] = [];
  readonly #observers: Connection[] = [];
  readonly #ports: readonly number[];

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
  }

  static async open(ports: readonly number[]): Promise<Side> {
    const side = new Side(ports);
    for (let node = 0; node < NODES; node++) {
      side.#observers.push(await side.#connect(node));
      const subscriber = await side.#connect(node);
      await subscriber.call('SUBSCRIBE', CHANNEL);
      side.subscribers.push(subscriber);
    }
    for (let at = 0; at < CONNECTIONS; at++) side.clients.push(await side.#connect(at));
    return side;
  }

  client(at: number): Connection {
    return this.clients[at] as Connection;
  }

  observer(at: number): Connection {
    return this.#observers[at % NODES] as Connection;
  }

  /** Ends what the last program has left. */
  async reset(): Promise<void> {
    for (const [at, client] of this.clients.entries()) if (!client.isAnswered) await this.reconnect(at);
    const creations = STREAMS.flatMap(key =>
      GROUPS.map(group => ['XGROUP', 'CREATE', key, group, '$', 'MKSTREAM']),
    );
    await this.observer(0).callAll([['FLUSHALL', 'ASYNC'], ...creations]);
    for (const connection of [...this.clients, ...this.subscribers]) {
      connection.replies = [];
      connection.sent = 0;
    }
  }

  async isBlocked(at: number): Promise<boolean> {
    return /\bflags=\w*b/.test(await this.#describe(at));
  }

  async reconnect(at: number): Promise<void> {
    this.client(at).close();
    await holds(async () => !(await this.#describe(at)).includes('id='));
    // This write follows the departure of the client in the log.
    await this.observer(at).call('DEL', 'none');
    this.clients[at] = await this.#connect(at);
  }

  /** For Redis: waits until each connection has all its replies or is blocked, and nothing changes any more. */
  async settle(): Promise<void> {
    // Redis may answer the observer before it sends the other replies of the same turn, so one quiet round is not enough.
    let quietRounds = 0;
    await holds(async () => {
      const count = this.#replyCount;
      const unanswered = this.clients.filter(client => !client.isAnswered);
      const ids = [this.observer(0), ...unanswered].map(({ id }) => id);
      const list = await this.observer(0).call('CLIENT', 'LIST', 'ID', ...ids);
      const isQuiet = unanswered.every(client => client.isBlockedIn(list)) && count === this.#replyCount;
      quietRounds = isQuiet ? quietRounds + 1 : 0;
      return quietRounds === 2;
    });
  }

  close(): void {
    for (const connection of [...this.clients, ...this.subscribers, ...this.#observers]) connection.close();
  }

  get #replyCount(): number {
    return this.clients.reduce((sum, { replies }) => sum + replies.length, 0);
  }

  #describe(at: number): Promise<string> {
    return this.observer(at).call('CLIENT', 'LIST', 'ID', this.client(at).id);
  }

  #connect(at: number): Promise<Connection> {
    return Connection.open(this.#ports[at % this.#ports.length] ?? 0);
  }
}

const differenceOf = (what: string, redis: unknown, here: unknown): string | null =>
  JSON.stringify(redis) === JSON.stringify(here)
    ? null
    : `${what}\n  redis: ${JSON.stringify(redis)}\n  here:  ${JSON.stringify(here)}`;

/** Runs one step on both sides. Returns the first difference, or null. */
async function runStep(here: Side, redis: Side, connection: number, step: Step): Promise<string | null> {
  if (step.commands.length === 0) {
    await Promise.all([here.reconnect(connection), redis.reconnect(connection)]);
    return null;
  }
  for (const side of [here, redis]) side.client(connection).send(step.commands);
  const sender = redis.client(connection);
  // Redis checks its timeouts after each command.
  if (step.timesOut === true)
    await holds(async () => !(await redis.isBlocked(connection)) && sender.isAnswered);
  await redis.settle();
  if (step.publishes === true) {
    // PUBLISH counts only the nodes that answer within half a second, which a loaded machine does not promise.
    for (const side of [here, redis]) await side.client(connection).hideCounts(step.commands.length);
  }
  for (const [at, { replies }] of redis.clients.entries()) {
    await here.client(at).received(replies.length);
    const difference = differenceOf(`connection ${at}`, replies, here.client(at).replies);
    if (difference !== null) return difference;
  }
  const isSettled = async (): Promise<boolean> =>
    here.client(connection).isAnswered || (await here.isBlocked(connection));
  if (!sender.isAnswered && !(await holds(isSettled))) return `connection ${connection} does not block`;
  const { expires } = step;
  if (expires === undefined) return null;
  for (const side of [here, redis])
    await holds(async () => (await side.observer(0).call('PTTL', expires)).startsWith(':-'));
  return null;
}

async function compareEnd(here: Side, redis: Side): Promise<string | null> {
  const keys = differenceOf(
    'keys',
    await redis.observer(0).call(...FINAL_READ),
    await here.observer(0).call(...FINAL_READ),
  );
  if (keys !== null) return keys;
  const senderOf = (message: string): number => Number(/(\d):v/.exec(message)?.[1]);
  const bySender = ({ replies }: Connection): readonly string[] =>
    replies.toSorted((one, other) => senderOf(one) - senderOf(other));
  for (const [node, expected] of redis.subscribers.entries()) {
    const subscriber = here.subscribers[node] as Connection;
    await subscriber.received(expected.replies.length);
    const messages = differenceOf(`subscriber ${node}`, bySender(expected), bySender(subscriber));
    if (messages !== null) return messages;
  }
  const repliesOf = ({ clients }: Side): unknown => clients.map(({ replies }) => replies);
  return differenceOf('replies', repliesOf(redis), repliesOf(here));
}

const stepText = ({ commands }: Step): string =>
  commands.map(words => words.map(word => (word.length > 50 ? '…' : word)).join(' ')).join(' | ') ||
  'disconnects';

/** Returns null if both sides agree. Otherwise returns the program up to the first difference, and the difference. */
export async function firstDifference(seed: number, here: Side, redis: Side): Promise<string | null> {
  await Promise.all([here.reset(), redis.reset()]);
  const random = new Random(seed);
  const steps = new Steps(random);
  const lines = [`seed ${seed}`];
  let withTail: Connection | null = null;
  for (let number = 0; number < STEPS; number++) {
    const free = redis.clients.flatMap((client, at) => (client.isAnswered ? [at] : []));
    if (withTail !== null && (withTail.isAnswered || !redis.clients.includes(withTail))) withTail = null;
    const disconnects = random.draw(15) === 0;
    const connection = disconnects ? random.draw(CONNECTIONS) : random.pick(free);
    const step: Step = disconnects
      ? { commands: [] }
      : steps.next(connection, CONNECTIONS - free.length, withTail !== null);
    if (step.hasTail === true) withTail = redis.client(connection);
    lines.push(`${connection}: ${stepText(step)}`);
    const difference = await runStep(here, redis, connection, step);
    if (difference !== null) return [...lines, difference].join('\n');
  }
  const difference = await compareEnd(here, redis);
  return difference === null ? null : [...lines, difference].join('\n');
}
