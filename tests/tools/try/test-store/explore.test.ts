/**
 * Tests `explore` and `hold` of `raftkv-tui/test` with real clients.
 *
 * @module
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  ExploreError,
  type ExploreOptions,
  type RedisServer,
  startRedis,
} from '../../../helpers/start-redis.ts';

const test = suite('explore');
const GAP_MS = 700;
let server: RedisServer;
let one: Redis;
let two: Redis;

test.before(async () => {
  server = await startRedis({ seed: 1 });
  const open = (): Redis =>
    new Redis(server.url, { retryStrategy: () => 10, maxRetriesPerRequest: null }).on('error', () => {});
  [one, two] = [open(), open()];
});
test.after(async () => {
  one.disconnect();
  two.disconnect();
  await server.stop();
});
test.before.each(async () => {
  await Promise.all([one.ping(), two.ping()]);
  await server.reset();
});

async function failureOf(body: () => unknown, options?: ExploreOptions): Promise<ExploreError> {
  const result: unknown = await server.explore(body, options).catch((error: unknown) => error);
  if (!(result instanceof ExploreError)) throw new Error(`expected an ExploreError: ${String(result)}`);
  return result;
}

const sell = async (redis: Redis): Promise<unknown> => redis.set('sold', Number(await redis.get('sold')) + 1);

test('a held command waits for the other client, so that both read the same value', async () => {
  await server.hold('SET', { key: 'sold', until: 'SET' });
  const first = sell(one);
  await heldCall();
  await Promise.all([first, sell(two)]);
  assert.is(await one.get('sold'), '1');
});

test('a race is found, shown in two columns, and replayed by its schedule', async () => {
  const body = async (): Promise<void> => {
    const stock = one.set('stock', 'full');
    // The second client starts when the first is done, or is held.
    let isDone = false;
    void stock.then(() => (isDone = true));
    while (!isDone && !/\bheld\b/.test(await server.execute('clients')));
    // The search holds a call for twice the gap that it has seen, so a long gap leaves room for a busy machine.
    if (isDone) await sleep(GAP_MS);
    assert.is(await two.get('stock'), 'full');
    await stock;
  };
  const { schedule, message, symptom } = await failureOf(body, { faults: ['order'] });
  assert.equal([symptom, schedule], ['wrong', ['clients hold next set until get stock within 10s']]);
  assert.match(message, /│ GET stock → \(nil\)/);
  for (let replay = 0; replay < 3; replay++)
    assert.is((await failureOf(body, { schedule })).symptom, 'wrong');
});

/** Resolves when the gateway holds a call of a client. */
async function heldCall(): Promise<void> {
  while (!/\bheld\b/.test(await server.execute('clients')));
}

test('two holds put a write between two reads, and a hold for a call that has run does not wait', async () => {
  await one.mset('giro', 10, 'savings', 0);
  await server.execute('clients hold next mset until get giro');
  await server.execute('clients hold 2nd get until 1st mset');
  const transfer = one.mset('giro', 5, 'savings', 5);
  await heldCall();
  assert.equal([await two.get('giro'), await two.get('savings')], ['10', '5']);
  await transfer;
  await server.execute('clients hold next get until 1st set');
  await one.set('giro', 0);
  assert.is(await two.get('giro'), '0');
});

test('a hold does not hide its call from the count of another fault', async () => {
  await server.execute('clients hold next incr within 1ms');
  await server.execute('clients error OOM of 2nd incr');
  assert.is(await one.incr('n'), 1);
  assert.match(await one.incr('n').then(String, String), 'OOM');
});

test('an order does not occur if the second call waits for the first, so it shows nothing', async () => {
  const body = async (): Promise<void> => {
    await one.set('stock', 'full');
    await two.get('stock');
  };
  const unseen = async (): Promise<void> => {
    let isDone = false;
    void one.set('stock', 'full').then(() => (isDone = true));
    while (!isDone) await sleep(1);
    await two.get('stock');
  };
  const { code, coverage } = await failureOf(unseen, { faults: ['order'] });
  assert.equal([code, coverage.orders], ['explore-undecided', { planned: 1, tried: 1, missed: 1 }]);
  assert.is(
    (await failureOf(body, { faults: ['order'] })).coverage.orders.planned,
    0,
    'the hook sees the await',
  );
});

test('the time for which a schedule holds a call does not count as a hang', async () => {
  const schedule = ['clients hold next set within 2500ms'];
  await server.explore(() => one.set('k', 1), { schedule, timeoutMs: 2_000 });
});

test('a failure that does not happen again is undecided', async () => {
  let runs = 0;
  const body = async (): Promise<void> => {
    await one.set('k', 1);
    assert.is.not(++runs, 3);
  };
  const { code, message } = await failureOf(body, { faults: ['reply'] });
  assert.is(code, 'explore-undecided');
  assert.match(message, 'failed once, but not again');
});

test('a counter that may be a version number is a risk, which fails only with strict', async () => {
  const body = async (): Promise<void> => {
    await one.incr('version');
    assert.is.not(await one.get('version'), null);
  };
  const { findings, text } = await server.explore(body, { faults: ['reply'] });
  assert.equal([findings[0]?.kind, findings[0]?.evidence], ['sent-twice', 'risk']);
  assert.match(text, /^Risk .*INCR version/m);
  const { code, message } = await failureOf(body, { faults: ['reply'], strict: true });
  assert.is(code, 'explore-failed');
  assert.match(message, 'accept: ["sent-twice:incr:version"]');
  await server.explore(body, { faults: ['reply'], strict: true, accept: ['sent-twice:incr:version'] });
});

test('silence-others keeps a message from an idle subscriber, whose connection stays open', async () => {
  const subscriber = new Redis(server.url, { retryStrategy: null }).on('error', () => {});
  const messages: string[] = [];
  subscriber.on('message', (_channel: string, message: string) => messages.push(message));
  try {
    await subscriber.subscribe('news');
    await server.execute('clients cause silence-others at next publish');
    assert.is(await one.publish('news', 'first'), 1);
    const pong = subscriber.ping();
    await one.ping();
    assert.equal(messages, []);
    await server.execute('clients heal');
    await pong;
    assert.equal(messages, ['first']);
  } finally {
    subscriber.disconnect();
  }
});

const DEPLOYED = {
  async replica(isCareful: boolean): Promise<void> {
    await two.readonly();
    await one.set('profile', 'new');
    assert.is((await two.get('profile')) ?? (isCareful && (await one.get('profile'))), 'new');
    await two.readwrite();
  },
  async evict(isCareful: boolean): Promise<void> {
    await one.set('price', 7);
    assert.is((await one.get('price')) ?? (isCareful && '7'), '7');
  },
};

for (const kind of ['replica', 'evict'] as const) {
  test(`${kind}: the mistake is found and replayed, and its careful twin passes`, async () => {
    const { schedule, code } = await failureOf(() => DEPLOYED[kind](false), { faults: [kind] });
    assert.equal([code, schedule.length], ['explore-failed', 1]);
    assert.is((await failureOf(() => DEPLOYED[kind](false), { schedule })).code, 'explore-failed');
    await server.explore(() => DEPLOYED[kind](true), { faults: [kind] });
  });
}

test('a call that an outage has dropped counts as failed, although its client has not yet closed the socket', async () => {
  const sockets: Socket[] = [];
  const body = async (): Promise<void> => {
    const socket = connect({ port: server.port, allowHalfOpen: true });
    sockets.push(socket.on('error', () => {}));
    socket.write('SET order paid\r\n');
    const [reply] = await Promise.race([once(socket, 'data'), once(socket, 'end')]);
    assert.is(String(reply), '+OK\r\n');
  };
  const { findings } = await server
    .explore(body, { schedule: ['clients cause outage at next set'] })
    .finally(() => sockets.map(socket => socket.destroy()));
  assert.equal(
    findings.map(({ kind }) => kind),
    ['error-passed-on'],
  );
});

for (const [nodes, replicas, verdict] of [
  [3, null, 'explore-failed'],
  [3, 1, 'pass'],
  [3, 0, 'explore-failed'],
  [1, 1, 'explore-failed'],
] as const) {
  test(`rollback: only a WAIT that asks for a replica and gets one saves a write (${nodes} nodes, ${replicas} asked)`, async () => {
    const store = await startRedis({ nodes });
    const redis = new Redis(store.url, { retryStrategy: () => 10 }).on('error', () => {});
    const body = async (): Promise<void> => {
      await redis.set('order', 'paid');
      if (replicas !== null) await redis.wait(replicas, 100);
      await redis.set('mail', 'sent');
      assert.is(await redis.get('order'), 'paid');
    };
    const result = await store.explore(body, { faults: ['rollback'], runs: 1 }).then(
      () => 'pass',
      (error: ExploreError) => error.code,
    );
    redis.disconnect();
    await store.stop();
    assert.is(result, verdict);
  });
}

test('node restarts a node of three; crash, and node with one node, are refused with the reason', async () => {
  const refusalOf = (options: object): Promise<string> =>
    server.explore(() => one.get('k'), options).then(String, String);
  assert.match(await refusalOf({ faults: ['node'] }), 'startRedis({ nodes: 3 })');
  assert.match(await refusalOf({ faults: ['crash'] }), 'raftkv try --faults crash');
  assert.match(
    await refusalOf({ schedule: ['clients cause crash at next get'] }),
    'raftkv try --faults crash',
  );
  const cluster = await startRedis({ nodes: 3 });
  const redis = new Redis(cluster.url, { retryStrategy: () => 10, maxRetriesPerRequest: null }).on(
    'error',
    () => {},
  );
  const write = async (): Promise<void> => {
    while ((await redis.set('k', 1).catch(() => null)) === null);
  };
  try {
    assert.equal((await cluster.explore(write, { faults: ['node'] })).faults, {
      planned: 1,
      tried: 1,
      missed: 0,
    });
  } finally {
    redis.disconnect();
    await cluster.stop();
  }
});

test('a transaction that loses the packet with all its replies is sent twice', async () => {
  const { schedule, message } = await failureOf(
    () =>
      one
        .multi()
        .lpush('jobs', 'order 1')
        .exec()
        .catch(() => {}),
    { faults: ['reply'] },
  );
  assert.equal(schedule, ['clients break before replies of next multi']);
  assert.match(message, 'jobs contains "order 1" twice');
});

test('a script that is loaded only once fails after noscript, and one that is sent again does not', async () => {
  const script = "return redis.call('set', KEYS[1], 1)";
  const run = (isCareful: boolean) => async (): Promise<void> => {
    const hash = String(await one.script('LOAD', script));
    await one
      .evalsha(hash, 1, 'k')
      .catch((error: unknown) => (isCareful ? one.eval(script, 1, 'k') : Promise.reject(error)));
    await one.evalsha(hash, 1, 'k').catch(() => one.eval(script, 1, 'k'));
  };
  assert.match(String((await failureOf(run(false), { faults: ['noscript'] })).cause), 'NOSCRIPT');
  assert.equal((await server.explore(run(true), { faults: ['noscript'] })).faults, {
    planned: 2,
    tried: 2,
    missed: 0,
  });
});

test('after readonly, an open connection can read but not write, and a new one can write', async () => {
  await server.execute('clients cause readonly at next set');
  assert.match(await one.set('k', 'old').catch(String), "READONLY You can't write");
  assert.match(await two.multi().set('k', 'old').exec().then(String, String), 'EXECABORT');
  const fresh = new Redis(server.url);
  await fresh.set('k', 'new').finally(() => fresh.disconnect());
  assert.is(await one.get('k'), 'new');
});

test('a careful function passes with its coverage, and one without calls does not pass', async () => {
  const { text } = await server.explore(
    async () => {
      await one.sadd('paid', 'order 1');
      assert.is(await one.scard('paid'), 1);
    },
    { faults: ['reply'] },
  );
  assert.match(text, /^2 call sites, 2 of 2 faults tried\. Not tried: /);
  assert.is((await failureOf(() => {})).code, 'explore-undecided');
});

test('an error without faults is passed on unchanged, and invalid options are named', async () => {
  const own = new Error('my own');
  assert.is(await server.explore(() => Promise.reject(own)).catch((error: unknown) => error), own);
  assert.match(await server.explore(() => {}, { runs: 0 }).then(String, String), 'runs: expected 1 or more');
});

test('the search stops and says why if a run that hangs spoils the later ones', async () => {
  let isBusy = false;
  const body = async (): Promise<void> => {
    if (isBusy) throw new Error('an earlier run still has the worker');
    isBusy = true;
    await one.get('a').catch(() => new Promise(() => {}));
    await one.get('b');
    isBusy = false;
  };
  const { code, message, coverage } = await failureOf(body, { faults: ['refuse'], timeoutMs: 5_000 });
  assert.is(code, 'explore-undecided');
  assert.match(message, 'a run that has hung may disturb the later ones');
  assert.match(coverage.text, '1 of 2 faults tried');
});

test.run();
