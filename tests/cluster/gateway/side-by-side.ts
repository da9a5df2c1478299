/**
 * Sends the same commands over several connections to a gateway and to a real Redis. Some clients block, subscribe or use client-side
 * caching, while others push, publish and change keys. Every connection must receive the same bytes from both servers.
 *
 * @module
 */

import { HANG_MS } from '../../helpers/hang-limit.ts';
import { Random, type Template } from '../../store/kv/random/random.ts';
import type { Words } from '../../store/kv/replica.ts';
import { encode, RawClient, until } from './helpers.ts';

const CONNECTIONS = 6;
/** Timeout that ends before the next step. */
const SHORT_SECONDS = '0.01';

const KEYS = ['a', 'b', 'c'];
const CHANNELS = ['x', 'y', 'xy'];
/** No channel matches two patterns, because Redis sends the messages of several patterns in no fixed order. */
const PATTERNS = ['x*', 'y*'];
const SIDES = ['LEFT', 'RIGHT'];

const PUSH_SCRIPT = "return redis.call('rpush', KEYS[1], ARGV[1])";

const key = (random: Random): string => random.pick(KEYS);
const keys = (random: Random): Words => random.several(2, () => key(random));
const timeout = (random: Random): string => random.pick(['0', '0', '0', SHORT_SECONDS]);
const some = (random: Random, make: () => string): Words => random.several(3, make);

const waits: readonly Template[] = [
  random => [random.pick(['BLPOP', 'BRPOP', 'BZPOPMIN', 'BZPOPMAX']), ...keys(random), timeout(random)],
  random => ['BLMOVE', key(random), key(random), random.pick(SIDES), random.pick(SIDES), timeout(random)],
  random => ['BRPOPLPUSH', key(random), key(random), timeout(random)],
  random => ['BLMPOP', timeout(random), '1', key(random), random.pick(SIDES), 'COUNT', '2'],
  random => ['BZMPOP', timeout(random), '1', key(random), random.pick(['MIN', 'MAX'])],
  random => ['XREAD', 'BLOCK', random.pick(['0', '10']), 'STREAMS', key(random), '$'],
  random => ['XREADGROUP', 'GROUP', 'g', 'me', 'BLOCK', '0', 'STREAMS', key(random), '>'],
];

const gives: readonly Template[] = [
  random => [random.pick(['LPUSH', 'RPUSH']), key(random), ...some(random, () => random.value())],
  random => ['ZADD', key(random), String(random.draw(5)), random.value()],
  random => ['XADD', key(random), '*', 'field', random.value()],
  random => ['XGROUP', 'CREATE', key(random), 'g', '$', 'MKSTREAM'],
  random => ['SET', key(random), random.value()],
  random => ['DEL', ...keys(random)],
  random => ['RENAME', key(random), key(random)],
  random => ['EVAL', PUSH_SCRIPT, '1', key(random), random.value()],
];

const talks: readonly Template[] = [
  random => [random.pick(['SUBSCRIBE', 'SSUBSCRIBE']), random.pick(CHANNELS)],
  random => ['PSUBSCRIBE', random.pick(PATTERNS)],
  random => [random.pick(['UNSUBSCRIBE', 'SUNSUBSCRIBE']), random.pick(CHANNELS)],
  random => ['PUNSUBSCRIBE', random.pick(PATTERNS)],
  random => [random.pick(['PUBLISH', 'PUBLISH', 'SPUBLISH']), random.pick(CHANNELS), random.value()],
  random => ['PUBSUB', random.pick(['NUMSUB', 'SHARDNUMSUB']), ...CHANNELS],
  () => ['PUBSUB', 'NUMPAT'],
];

/** `@N` stands for the ID that the server has given to connection N. */
const others: readonly Template[] = [
  random => ['CLIENT', 'UNBLOCK', `@${random.draw(CONNECTIONS)}`, random.pick(['TIMEOUT', 'ERROR'])],
  () => ['CLIENT', 'TRACKING', 'OFF'],
  () => ['CLIENT', 'TRACKING', 'ON', 'BCAST', 'PREFIX', 'a'],
  random => [random.pick(['GET', 'LLEN', 'TYPE']), key(random)],
];

interface Step {
  readonly connection: number;
  /** Several commands are sent together. */
  readonly commands: readonly Words[];
}

function stepOf(random: Random, connection: number): Step {
  const family = random.pick([waits, gives, gives, talks, others]);
  const command = random.pick(family)(random);
  if (random.draw(8) > 0 || family === talks || family === others) return { connection, commands: [command] };
  return { connection, commands: [['MULTI'], command, random.pick(gives)(random), ['EXEC']] };
}

/** One server with all its connections, and an additional one that observes the server. */
class Side {
  readonly clients: readonly RawClient[];
  readonly #ids: readonly string[];
  readonly #observer: RawClient;

  private constructor(clients: readonly RawClient[], ids: readonly string[], observer: RawClient) {
    this.clients = clients;
    this.#ids = ids;
    this.#observer = observer;
  }

  static async open(port: number): Promise<Side> {
    const observer = await RawClient.open(port);
    observer.command('FLUSHALL');
    await observer.expect('+OK\r\n');
    const clients: RawClient[] = [];
    const ids: string[] = [];
    for (let at = 0; at < CONNECTIONS; at++) {
      const client = await RawClient.open(port);
      client.command('CLIENT', 'ID');
      await until('its number', () => client.received.endsWith('\r\n'));
      ids.push(client.received.slice(1, -2));
      client.command('HELLO', at % 2 === 0 ? '3' : '2');
      await until('its greeting', () => client.received.endsWith('*0\r\n'));
      client.received = '';
      clients.push(client);
    }
    return new Side(clients, ids, observer);
  }

  send({ connection, commands }: Step): void {
    const words = (command: Words): Words =>
      command.map(word => (word.startsWith('@') ? (this.#ids[Number(word.slice(1))] ?? '') : word));
    this.clients[connection]?.send(commands.map(command => encode(words(command))).join(''));
  }

  /** Returns which connections are blocked. All earlier commands have been executed by then. */
  async waiting(): Promise<string> {
    const observer = this.#observer;
    for (let turn = 0; turn < 2; turn++) {
      observer.received = '';
      observer.command('CLIENT', 'LIST');
      await until('the list of clients', () => observer.received.endsWith('\n\r\n'), HANG_MS);
    }
    await new Promise(resolve => setImmediate(resolve));
    const lines = observer.received.split('\n').filter(line => /\bflags=\w*b/.test(line));
    const ids = new Set(lines.map(line => /\bid=(\d+)/.exec(line)?.[1] ?? ''));
    return this.#ids.flatMap((id, at) => (ids.has(id) ? [at] : [])).join();
  }

  received(): readonly string[] {
    return this.clients.map(client => client.received);
  }

  close(): void {
    for (const client of [...this.clients, this.#observer]) client.close();
  }
}

const CHANGE = />2\r\n\$10\r\ninvalidate\r\n\*1\r\n\$1\r\n\w\r\n/g;

/** Removes invalidation messages and replaces stream IDs, which contain the time of the server. */
const withoutChanges = (text: string): string => text.replace(CHANGE, '').replace(/\b\d{13}-\d+/g, 'ID');

/** Redis 7.0 has its own errors for a consumer whose stream or group is gone. This store replies as Redis 8 does. */
const GONE_ERRORS = [
  ['-UNBLOCKED the stream key no longer exists', /-(?:WRONGTYPE|NOGROUP No such key) .*/],
  ['-NOGROUP the consumer group this client was blocked on no longer exists', /-NOGROUP No such key .*/],
] as const;

function asRedis7(here: string, redis: string): string {
  for (const [ofRedis7, ofRedis8] of GONE_ERRORS)
    if (redis.includes(ofRedis7)) return here.replace(ofRedis8, ofRedis7);
  return here;
}

/**
 * Compares the messages of both servers. A client may receive invalidations earlier or more often than from Redis, but never fewer. A
 * blocked client is served by a separate log entry, so it is notified both of the change before that entry and of its own change.
 */
const agrees = (here: string, redis: string): boolean =>
  withoutChanges(asRedis7(here, redis)) === withoutChanges(redis) &&
  (redis.match(CHANGE) ?? []).every(change => here.includes(change));

const isWait = ({ commands: [first = []] }: Step): boolean => /^(B[LRZ]|XREAD)/.test(first[0] ?? '');

const isShort = ({ commands: [first = [], ...more] }: Step): boolean =>
  more.length === 0 && (first.includes(SHORT_SECONDS) || (first[0] === 'XREAD' && first[2] === '10'));

/** @returns null if all connections received the same data, otherwise the steps so far and what each connection received in the last one */
export async function firstDifference(
  seed: number,
  steps: number,
  herePort: number,
  redisPort: number,
): Promise<string | null> {
  const random = new Random(seed);
  const [here, redis] = [await Side.open(herePort), await Side.open(redisPort)];
  const done: string[] = [];
  let waiting = '';
  try {
    for (let number = 0; number < steps; number++) {
      const free = here.clients.flatMap((_client, at) => (waiting.includes(String(at)) ? [] : [at]));
      const step = stepOf(random, random.pick(free));
      // At least one client must stay unblocked to push elements.
      if (isWait(step) && free.length === 1) continue;
      done.push(`${step.connection}: ${step.commands.map(words => words.join(' ')).join(' | ')}`);
      redis.send(step);
      here.send(step);
      waiting = await redis.waiting();
      while (isShort(step) && waiting.includes(String(step.connection))) waiting = await redis.waiting();
      const expected = redis.received();
      const endMs = performance.now() + HANG_MS;
      while (
        (await here.waiting()) !== waiting ||
        !here.received().every((text, at) => agrees(text, expected[at] ?? ''))
      ) {
        if (performance.now() > endMs) return describe(seed, done, expected, here.received());
      }
      for (const client of [...here.clients, ...redis.clients]) client.received = '';
    }
    return null;
  } finally {
    here.close();
    redis.close();
  }
}

function describe(
  seed: number,
  steps: readonly string[],
  redis: readonly string[],
  here: readonly string[],
): string {
  const differing = redis.flatMap((text, at) => (agrees(here[at] ?? '', text) ? [] : [at]));
  const lines = differing.map(
    at => `connection ${at}\n  redis: ${JSON.stringify(redis[at])}\n  here:  ${JSON.stringify(here[at])}`,
  );
  return [`seed ${seed}`, ...steps.slice(-40), ...lines].join('\n');
}
