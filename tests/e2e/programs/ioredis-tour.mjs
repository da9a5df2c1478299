/**
 * Uses the features of ioredis, and prints one line with the result of each. The lines contain no times and no ids.
 *
 * `node ioredis-tour.mjs PORT PROTOCOL`
 */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { inspect } from 'node:util';
import { Redis } from 'ioredis';

const [port, protocol] = process.argv.slice(2).map(Number);
const say = line => process.stdout.write(`${line}\n`);
const clients = [];
function connect(options = {}) {
  const client = new Redis({ host: '127.0.0.1', port, protocol, ...options });
  clients.push(client);
  return client;
}
const [redis, other] = [connect(), connect()];
const replies = results => results?.map(([error, reply]) => error?.message ?? reply) ?? null;

async function untilBlocked() {
  while (!(await other.info('clients')).includes('blocked_clients:1')) await other.ping();
}

const STEPS = {
  protocol: async () => /resp=(\d)/.exec(await redis.client('INFO'))[1],
  types: async () => [
    await redis.set('text', 'grüße\r\n'),
    await redis.mget('text', 'missing'),
    await redis.hset('hash', { a: 1, b: '' }),
    await redis.hgetall('hash'),
    await redis.zadd('scores', 1.5, 'a', '+inf', 'b'),
    await redis.zrange('scores', 0, -1, 'WITHSCORES'),
    await redis.sadd('set', 1, 2),
    await redis.smembers('set'),
  ],
  'large binary value': async () => {
    await redis.set('large', Buffer.alloc(3_000_000, '\x00\xff\r\n$-1\r\n', 'latin1'));
    return createHash('sha1')
      .update(await redis.getBuffer('large'))
      .digest('hex');
  },
  errors: () =>
    Promise.all(
      [redis.incr('text'), redis.call('NOSUCH', 'a')].map(call => call.catch(({ message }) => message)),
    ),
  pipeline: async () => {
    const pipeline = redis.pipeline();
    for (let count = 0; count < 1000; count++) pipeline.incr('count');
    return replies(await pipeline.lpop('count').get('count').exec()).slice(-3);
  },
  'automatic pipeline': async () => {
    const client = connect({ enableAutoPipelining: true });
    const lengths = await Promise.all(Array.from({ length: 300 }, (_, at) => client.rpush('list', at)));
    return lengths.every((length, at) => length === at + 1);
  },
  transaction: async () => replies(await redis.multi().set('a', 1).lpop('a').incr('a').exec()),
  'rejected transaction': () =>
    redis
      .multi()
      .set('a', 5)
      .call('GET')
      .exec()
      .catch(({ message }) => message),
  watch: async () => {
    await redis.watch('a');
    await other.set('a', 7);
    return [await redis.multi().set('a', 8).exec(), await redis.get('a')];
  },
  'blocking pop': async () => {
    const popped = redis.blpop('jobs', 0);
    await untilBlocked();
    await other.rpush('jobs', 'job');
    return [await popped, await redis.blpop('jobs', 0.01)];
  },
  'blocking stream read': async () => {
    await redis.xgroup('CREATE', 'events', 'group', '$', 'MKSTREAM');
    const read = redis.xreadgroup('GROUP', 'group', 'ann', 'BLOCK', 0, 'STREAMS', 'events', '>');
    await untilBlocked();
    await other.xadd('events', '1-1', 'field', 'value');
    return read;
  },
  'pub/sub': async () => {
    const listener = connect();
    const counts = [await listener.subscribe('one', 'two'), await listener.psubscribe('t*')];
    const heard = Promise.all([once(listener, 'message'), once(listener, 'pmessage')]);
    counts.push(await redis.publish('two', 'news'));
    const messages = await heard;
    counts.push(await listener.unsubscribe('one', 'two'), await listener.punsubscribe('t*'));
    return [counts, messages, await listener.get('a')];
  },
  scripts: async () => {
    redis.defineCommand('add', {
      numberOfKeys: 1,
      lua: `return {redis.call('INCRBY', KEYS[1], ARGV[1]), false}`,
    });
    const first = await redis.add('sum', 2);
    await other.script('FLUSH');
    return [
      first,
      await redis.add('sum', 3),
      await redis.eval('return redis.error_reply("NO way")', 0).catch(String),
    ];
  },
  scan: async () => (await redis.scanStream({ count: 3 }).toArray()).flat().sort(),
  database: async () => {
    const client = connect({ db: 3, connectionName: 'third' });
    return [
      await client.get('a'),
      await client.set('a', 3),
      await redis.get('a'),
      await client.client('GETNAME'),
    ];
  },
  reconnect: async () => {
    const client = connect({ db: 3 });
    const id = await client.client('ID');
    const ready = once(client, 'ready');
    await redis.client('KILL', 'ID', id);
    await ready;
    return [await client.get('a'), await client.quit()];
  },
};

for (const [name, step] of Object.entries(STEPS)) {
  say(
    `${name}: ${inspect(await step(), { depth: null, breakLength: Number.POSITIVE_INFINITY, compact: true })}`,
  );
}
for (const client of clients) client.disconnect();
say('done');
