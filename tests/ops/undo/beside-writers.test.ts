/** @module Tests an undo while clients write, replies get lost, and the user interrupts it. A proxy places these events. */
import * as assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createConnection, createServer } from 'node:net';
import { suite } from 'uvu';
import type { Listed } from '../../../src/ops/undo/plan.ts';
import { eventually } from '../../helpers/serve.ts';
import { ServedStore, type Undone, type UndoOptions, type Words } from './served-store.ts';

const test = suite('an undo beside writers');
let store: ServedStore;
/** The beginning of the mistake. */
let since: UndoOptions['since'];

test.before(async () => {
  store = await ServedStore.start(['data_limit_mb: 24']);
});
test.before.each(async () => void (await store.send('FLUSHALL', 'FUNCTION FLUSH')));
test.after(() => store.stop());

async function mistake(...commands: readonly (string | Words)[]): Promise<UndoOptions> {
  since = await store.next();
  await store.send(...commands);
  return { patterns: ['*'], since, until: { index: (await store.next()).index - 1 } };
}

/** `lost`: the server gets the request, and the undo loses its connection before the reply. */
type Interception = (request: string) => Promise<'lost' | undefined>;

async function undoThrough(intercept: Interception, options: UndoOptions): Promise<Undone> {
  const proxy = createServer(client => {
    const server = createConnection(store.port, '127.0.0.1');
    let isLost = false;
    let queue = Promise.resolve();
    client.on('data', bytes => {
      queue = queue.then(async () => {
        isLost ||= (await intercept(bytes.toString('latin1'))) === 'lost';
        server.write(bytes);
      });
    });
    server.on('data', bytes => {
      if (!isLost) client.write(bytes);
      // Only the reply of EXEC is an array.
      else if (bytes.includes('*')) client.destroy();
    });
    client.on('close', () => server.destroy()).on('error', () => {});
    server.on('error', () => {});
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  try {
    return await store.undo({ ...options, port: (proxy.address() as AddressInfo).port });
  } finally {
    proxy.close();
  }
}

/** Runs `action` before the first request with this command. */
function before(command: string, action: () => Promise<unknown>): Interception {
  let isDone = false;
  return async request => {
    if (isDone || !request.includes(`\n${command}\r`)) return undefined;
    isDone = true;
    await action();
    return undefined;
  };
}

const keysOf = (list?: Listed<{ readonly key: string }>): string =>
  list?.items.map(({ key }) => key).join(' ') ?? '';
const numbered = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => prefix + at);

for (const command of ['WATCH', 'EXEC']) {
  test(`a write that arrives before the ${command} of the undo stays, and is named`, async () => {
    await store.send('MSET a old b old c old d old');
    const selection = await mistake('DEL a b', 'MSET c bad d bad junk bad');
    const write = before(command, () => store.send('MSET a new c bad junk new'));
    const { result } = await undoThrough(write, { ...selection, apply: 'refuse' });
    assert.deepEqual(await store.ask('MGET a b c d junk'), ['new', 'old', 'bad', 'old', 'new']);
    assert.equal(keysOf(result?.newConflicts), 'a c junk');
    assert.deepEqual(result?.newConflicts.commands[0]?.commands?.[0]?.slice(0, 3), ['mset', 'a', 'new']);
  });
}

test('a deletion that leaves no trace before the undo is named afterwards', async () => {
  await store.send('MSET session 1 other 1');
  const selection = await mistake('FLUSHALL');
  const logout = before('WATCH', () => store.send('SET session 2', 'DEL session'));
  const { result } = await undoThrough(logout, { ...selection, apply: 'refuse' });
  assert.deepEqual([keysOf(result?.overwritten), result?.overwritten.writes], ['session', 2]);
});

test('a deleted key with a deadline is a conflict, and returns only on request', async () => {
  await store.send('SET session 1 EX 600', 'SET revoked 1 EX 600', 'SET price 1 EX 600', 'SET plain 1');
  const selection = await mistake('DEL session revoked plain', 'SET price 2');
  await store.ask('GETDEL revoked');
  const { plan } = await store.undo({ ...selection, apply: 'keep' });
  assert.deepEqual([keysOf(plan.conflicts), plan.conflicts.expiring], ['revoked session', 1]);
  assert.deepEqual(await store.ask('MGET session revoked price plain'), [null, null, '1', '1']);
  await store.undo({ ...selection, apply: 'keep', withExpiring: true });
  assert.deepEqual(await store.ask('MGET session revoked'), ['1', null]);
});

test('a deleted field with a deadline is a conflict too, whether or not its hash survives', async () => {
  const hashes = ['deleted', 'replaced', 'survivor', 'changed', 'plain'];
  await store.send(...hashes.flatMap(key => [`HSET ${key} a 1`, `HSETEX ${key} EX 600 FIELDS 1 token 2`]));
  const selection = await mistake(
    'DEL deleted',
    'SET replaced text',
    'HDEL survivor token',
    'HSET changed token 3',
    'HDEL plain a',
  );
  const { plan } = await store.undo({ ...selection, apply: 'keep' });
  assert.deepEqual([keysOf(plan.conflicts), plan.conflicts.expiring], ['deleted replaced survivor', 3]);
  assert.deepEqual(await store.send('HGET survivor token', 'HGET changed token', 'HLEN plain'), [
    null,
    '2',
    2,
  ]);
  await store.undo({ ...selection, apply: 'keep', withExpiring: true });
  assert.deepEqual(await store.send(...hashes.map(key => `HLEN ${key}`)), [2, 2, 2, 2, 2]);
});

test('a hash whose fields have all expired by mistake returns without a conflict', async () => {
  await store.ask('HSET cart a 1 b 2');
  const selection = await mistake('HPEXPIRE cart 20 FIELDS 2 a b');
  await eventually(
    'the removal',
    async () => (await store.send('SET tick 1', 'DBSIZE'))[1] === 1 || undefined,
  );
  await store.undo({ ...selection, apply: 'refuse' });
  assert.equal(await store.ask('HLEN cart'), 2);
});

test('overwrite drops only the writes that its plan has shown', async () => {
  await store.send('RPUSH jobs old', 'MSET shown old meta old session old');
  const selection = await mistake('FLUSHALL');
  await store.send('RPUSH jobs done', 'SET shown new');
  const poll = ['EVAL', "return redis.call('GET', 'meta')", '0'];
  const write = before('WATCH', () => store.send('RPUSH jobs new', 'DEL session', poll));
  const { result } = await undoThrough(write, { ...selection, apply: 'overwrite' });
  assert.deepEqual(await store.send('LRANGE jobs 0 -1', 'MGET shown meta'), [
    ['done', 'new'],
    ['old', 'old'],
  ]);
  assert.deepEqual([keysOf(result?.newConflicts), keysOf(result?.unplanned)], ['jobs', 'session']);
});

for (const apply of ['keep', 'overwrite'] as const) {
  test(`a continued undo names what the earlier run has dropped (${apply})`, async () => {
    await store.send(['MSET', ...numbered('session:', 600).flatMap(key => [key, 'user'])]);
    const selection = { ...(await mistake('FLUSHALL')), id: `continued-${apply}`, apply };
    await store.ask('SET session:1 new');
    let isStopped = false;
    const logout = before('EXEC', async () => {
      isStopped = true;
      await store.ask('DEL session:2');
    });
    await undoThrough(logout, { ...selection, isStopped: () => isStopped });
    const { plan, result } = await store.undo(selection);
    assert.deepEqual([keysOf(plan.dropped), keysOf(result?.unplanned)], ['session:2', 'session:2']);
  });
}

test('a name and a pattern must hold for the same command', async () => {
  await store.send('MSET user:1 a user:2 a user:3 a token a');
  const period = await mistake(
    'DEL user:1 token',
    'SET user:2 b',
    'MULTI',
    'SET user:2 c',
    'DEL user:3',
    'EXEC',
  );
  const { plan } = await store.undo({ ...period, patterns: ['del', 'user:*'] });
  assert.equal(keysOf(plan.restore), 'user:1 user:3');
});

for (const mode of ['WRITE', 'ALL']) {
  test(`CLIENT PAUSE ${mode} is the reason of a refusal`, async () => {
    await store.ask('SET a 1');
    const selection = await mistake('DEL a');
    await store.ask(`CLIENT PAUSE 600000 ${mode}`);
    const refusal = assert.rejects(
      store.undo({ ...selection, apply: 'refuse' }),
      /CLIENT PAUSE .* CLIENT UNPAUSE/,
    );
    await refusal.finally(() => store.ask('CLIENT UNPAUSE'));
  });
}

test('a key that expires after the plan is restored all the same', async () => {
  await store.send('SET a old');
  const selection = await mistake('PEXPIRE a 1500');
  const expiry = before('WATCH', () =>
    eventually('the expiry', async () => (await store.ask('EXISTS a')) === 0 || undefined),
  );
  const { result } = await undoThrough(expiry, { ...selection, apply: 'refuse' });
  assert.deepEqual([await store.send('GET a', 'TTL a'), result?.newConflicts.count], [['old', -1], 0]);
});

for (const apply of ['refuse', 'overwrite'] as const) {
  test(`a transaction whose reply is lost takes effect once (${apply})`, async () => {
    await store.send('RPUSH jobs a b c');
    const selection = await mistake('DEL jobs');
    const pop = before('WATCH', () => store.ask('LPOP jobs'));
    let isLost = false;
    const { result } = await undoThrough(
      async request => {
        if (isLost) return pop(request);
        isLost = request.includes('\nEXEC\r');
        return isLost ? 'lost' : undefined;
      },
      { ...selection, apply },
    );
    assert.deepEqual(await store.send('LRANGE jobs 0 -1', 'DBSIZE'), [['b', 'c'], 1]);
    assert.deepEqual([result?.restored, result?.newConflicts.count, result?.failure], [1, 0, null]);
  });
}

test('a large collection appears whole with its deadline, although a reply is lost', async () => {
  const items = numbered('x'.repeat(100), 30_000);
  await store.send(['RPUSH', 'large', ...items], 'PEXPIREAT large 4102444800000');
  const selection = await mistake('LTRIM large 0 0');
  const lengths = new Set<unknown>();
  let transactions = 0;
  await undoThrough(
    async request => {
      lengths.add(await store.ask('LLEN large'));
      return request.includes('\nEXEC\r') && ++transactions === 2 ? 'lost' : undefined;
    },
    { ...selection, apply: 'refuse' },
  );
  assert.deepEqual([...lengths], [1, items.length]);
  assert.deepEqual(await store.send('LRANGE large 0 -1', 'PEXPIRETIME large', 'DBSIZE'), [
    items,
    4102444800000,
    1,
  ]);
});

test('a rerun has the selection of the interrupted run, and keeps what clients have written since', async () => {
  const keys = numbered('price:', 600);
  await store.send(['MSET', ...keys.flatMap(key => [key, 'old'])]);
  await mistake(['MSET', ...keys.flatMap(key => [key, 'bad'])]);
  const selection = { patterns: ['price:*'], since, id: 'same', apply: 'refuse' } as const;
  let isStopped = false;
  const stop = before('EXEC', async () => {
    isStopped = true;
  });
  const { result } = await undoThrough(stop, { ...selection, isStopped: () => isStopped });
  assert.deepEqual([result?.restored, result?.left.count, result?.failure], [256, 344, 'interrupted']);
  await store.send('SET price:0 new');
  const rerun = await store.undo(selection);
  assert.deepEqual([rerun.plan.isResumed, rerun.result?.restored], [true, 344]);
  assert.deepEqual(await store.ask(['MGET', ...keys]), ['new', ...keys.slice(1).map(() => 'old')]);
  assert.equal((await store.undo({ patterns: ['price:*'], since, id: 'same' })).plan.isResumed, false);
});

test('a command that has found nothing to do is a conflict if its client relies on it, but a pop is none', async () => {
  await store.send('SET session 1', 'SADD admins ann bob', 'SADD users ann', 'RPUSH jobs a');
  const selection = await mistake('FLUSHALL', 'SADD new ann');
  await store.send(
    'DEL session',
    'SREM admins bob',
    'SREM users bob',
    'LPOP jobs',
    'BLPOP jobs 0.01',
    'SADD new ann',
  );
  const { plan } = await store.undo(selection);
  assert.deepEqual([keysOf(plan.conflicts), keysOf(plan.restore)], ['session admins new', 'users jobs']);
});

test('two mistakes on one key can be undone in reverse order', async () => {
  await store.send('SET a good');
  const [first, second] = [await mistake('SET a bad'), await mistake('SET a worse')];
  assert.equal(keysOf((await store.undo(first)).plan.conflicts), 'a');
  for (const selection of [second, first]) await store.undo({ ...selection, apply: 'refuse' });
  assert.equal(await store.ask('GET a'), 'good');
});

test('groups, TTLs of fields and binary keys return, and what has expired or is no key is named', async () => {
  const library = "#!lua name=lib\nredis.register_function('f', function() return 1 end)";
  await store.send(
    'XADD s 1-1 f v',
    'XGROUP CREATE s g 0',
    'XREADGROUP GROUP g ann STREAMS s >',
    'HSET h a 1 b 2 c 3',
  );
  await store.send(
    'HPEXPIREAT h 4102444800000 FIELDS 1 a',
    ['SET', '\xff\x00', '\xfe'],
    ['FUNCTION', 'LOAD', library],
  );
  await store.send('HPEXPIRE h 1000 FIELDS 1 c', 'SET brief 1 PX 1000', 'SET clock 1 PX 1000');
  const reads = ['XPENDING s g', 'HPEXPIRETIME h FIELDS 2 a b', ['GET', '\xff\x00']];
  const earlier = await store.send(...reads);
  await mistake('MULTI', 'DEL s h', ['DEL', '\xff\x00'], 'PERSIST brief', 'FUNCTION FLUSH', 'EXEC');
  await eventually('the deadline', async () => (await store.ask('EXISTS clock')) === 0 || undefined);
  const selection = { patterns: ['PERSIST'], since, withExpiring: true };
  const { plan } = await store.undo({ ...selection, apply: 'refuse' });
  assert.deepEqual([keysOf(plan.expired), plan.functions], ['brief', ['lib']]);
  assert.deepEqual(await store.send(...reads, 'HLEN h', 'EXISTS brief'), [...earlier, 2, 0]);
  const { plan: again } = await store.undo(selection);
  assert.deepEqual([again.restore.count, again.conflicts.count], [0, 0]);
});

test('a mistake that has filled the store is undone', async () => {
  await store.send('SET a old');
  const value = 'x'.repeat(2 ** 20);
  since = await store.next();
  await store.send('DEL a');
  await assert.rejects(async () => {
    for (const key of numbered('junk:', 100)) await store.ask(['SET', key, value]);
  }, /OOM/);
  const { result } = await store.undo({ patterns: ['*'], since, apply: 'refuse' });
  assert.deepEqual([result?.failure, await store.ask('KEYS *')], [null, ['a']]);
});

test.run();
