/**
 * Measures the throughput and the delay of PUBLISH, beside SET and beside Redis. It takes about 45 seconds.
 *
 * @module
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import { RawClient } from '../loads/raw-client.ts';
import { describeMachine } from '../machine.ts';
import { versionOf } from '../peers/peer.ts';
import { startReplicatedRedis } from '../peers/redis-server.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';
import { serve } from '../serve.ts';
import { spreadOf, thousands } from '../statistics/spread.ts';

const CONNECTIONS = 8;
const PIPELINE = 100;
const TEXT = 'x'.repeat(64);
const CHANNEL = 'news';
const SLICE_MS = 800;
const WARM_UP_ROUNDS = 2;
const DELAYS_MS = 2000;
const DELIVERED_WITHIN_MS = 10_000;
/** Pipelined PUBLISH should reach this share of pipelined SET. */
const GOAL = 0.8;

const encode = (...words: readonly string[]): string =>
  `*${words.length}\r\n${words.map(word => `$${word.length}\r\n${word}\r\n`).join('')}`;

const PUBLISH = encode('PUBLISH', CHANNEL, TEXT);
const MESSAGE_BYTES = encode('message', CHANNEL, TEXT).length;

/** Rates are per second. */
interface Row {
  readonly store: string;
  readonly sets: number;
  readonly published: number;
  readonly delivered: number;
  readonly medianMs: number;
  readonly p99Ms: number;
}

class Subscriber {
  readonly #socket: Socket;
  #bytes = 0;

  private constructor(socket: Socket) {
    this.#socket = socket.on('data', (chunk: Buffer) => {
      this.#bytes += chunk.length;
    });
  }

  static async open(port: number): Promise<Subscriber> {
    const socket = connect({ host: '127.0.0.1', port });
    socket.write(encode('SUBSCRIBE', CHANNEL));
    await once(socket, 'data');
    return new Subscriber(socket);
  }

  /** Waits for the next `count` messages. @throws Error if they do not arrive */
  async take(count: number): Promise<void> {
    const signal = AbortSignal.timeout(DELIVERED_WITHIN_MS);
    while (this.#bytes < count * MESSAGE_BYTES) await once(this.#socket, 'data', { signal });
    this.#bytes -= count * MESSAGE_BYTES;
  }

  close(): void {
    this.#socket.destroy();
  }
}

/** With a subscriber, the measured time ends when the subscriber has all messages. */
async function rateOf(
  clients: readonly RawClient[],
  command: (number: number) => string,
  subscriber?: Subscriber,
): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  const run = async (client: RawClient, place: number): Promise<void> => {
    const bytes = Buffer.from(
      Array.from({ length: PIPELINE }, (_, at) => command(place * PIPELINE + at)).join(''),
    );
    while (performance.now() - startMs < SLICE_MS) {
      await client.ask(bytes, PIPELINE);
      count += PIPELINE;
    }
    if (client.errors.length > 0) throw new Error(`the store replied ${client.errors[0]}`);
  };
  await Promise.all(clients.map(run));
  await subscriber?.take(count);
  return (1000 * count) / (performance.now() - startMs);
}

/** Returns the sorted times from sending one message to its arrival. */
async function delaysOf(port: number, subscriber: Subscriber): Promise<readonly number[]> {
  const client = await RawClient.open(port);
  const delays: number[] = [];
  const endMs = performance.now() + DELAYS_MS;
  while (performance.now() < endMs) {
    const arrived = subscriber.take(1);
    const sentMs = performance.now();
    const replied = client.ask(Buffer.from(PUBLISH));
    await arrived;
    delays.push(performance.now() - sentMs);
    await replied;
    await sleep(1);
  }
  client.close();
  return delays.sort((a, b) => a - b);
}

async function measure(store: string, leader: number, follower: number, rounds: number): Promise<Row> {
  const clients = await Promise.all(Array.from({ length: CONNECTIONS }, () => RawClient.open(leader)));
  const rates: Pick<Row, 'sets' | 'published' | 'delivered'>[] = [];
  for (let round = -WARM_UP_ROUNDS; round < rounds; round++) {
    const sets = await rateOf(clients, number => encode('SET', `key:${number}`, TEXT));
    const published = await rateOf(clients, () => encode('PUBLISH', 'nobody', TEXT));
    const subscriber = await Subscriber.open(follower);
    const delivered = await rateOf(clients, () => PUBLISH, subscriber);
    subscriber.close();
    if (round >= 0) rates.push({ sets, published, delivered });
  }
  const subscriber = await Subscriber.open(follower);
  const delays = await delaysOf(leader, subscriber);
  for (const client of [subscriber, ...clients]) client.close();
  const median = (name: keyof (typeof rates)[number]): number =>
    spreadOf(rates.map(each => each[name])).median;
  return {
    store,
    sets: median('sets'),
    published: median('published'),
    delivered: median('delivered'),
    medianMs: spreadOf(delays).median,
    p99Ms: delays[Math.floor(0.99 * delays.length)] ?? 0,
  };
}

async function measureOwn({ port, rounds }: BenchFlags): Promise<Row> {
  await using cluster = await serve({ nodes: 3, durable: true, portStart: port });
  const leader = await leaderPort(cluster.ports);
  return await measure(
    'raftkv, 3 nodes',
    leader,
    cluster.ports.find(each => each !== leader) ?? leader,
    rounds,
  );
}

async function measureRedis({ port, rounds }: BenchFlags): Promise<readonly Row[]> {
  const version = versionOf('redis-server')?.match(/v=(\S+)/)?.[1];
  if (version === undefined) {
    say('redis-server is not installed, so the table has no row for Redis');
    return [];
  }
  const redis = await startReplicatedRedis(port);
  try {
    return [await measure(`Redis ${version}, 2 replicas`, port, port + 1, rounds)];
  } finally {
    await redis.stop();
  }
}

function lineOf({ store, sets, published, delivered, medianMs, p99Ms }: Row): string {
  const delays = [medianMs, p99Ms].map(ms => `${ms.toFixed(2)} ms`);
  return `| ${[store, ...[sets, published, delivered].map(thousands), ...delays].join(' | ')} |`;
}

export async function benchPubSub(flags: BenchFlags): Promise<void> {
  const own = await measureOwn(flags);
  const rows = [own, ...(await measureRedis(flags))];
  const share = own.published / own.sets;
  const text = [
    describeMachine(),
    '',
    '| store | `SET`/s | `PUBLISH`/s, no subscriber | `PUBLISH`/s, one subscriber | median delay | p99 delay |',
    '|---|---|---|---|---|---|',
    ...rows.map(lineOf),
  ].join('\n');
  flags.targets.check('throughput of PUBLISH', share >= GOAL);
  const verdict =
    `\`PUBLISH\` reaches ${share.toFixed(2)} of \`SET\` (goal: ${GOAL} ${share >= GOAL ? '✓' : '✗'}), and ` +
    `${(own.delivered / own.sets).toFixed(2)} with the subscriber.`;
  process.stdout.write(`${flags.json ? JSON.stringify({ rows }) : `${text}\n\n${verdict}`}\n`);
  if (flags.readme) writeIntoReadme('pubsub', `${text}\n\n${verdict}`);
  say(`kept in ${keepResult('pubsub', { rows })}`);
}
