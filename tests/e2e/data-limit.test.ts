/** Tests the data limit. Writes above the limit fail with a clear and certain error, which ends when the data shrinks. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../src/base/client/index.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { haveEqualStates } from '../equal-states.ts';
import { HANG_MS, PATIENTLY } from '../helpers/hang-limit.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { eventually } from '../helpers/serve.ts';
import { STABLE_ELECTIONS } from '../helpers/stable-elections.ts';

const NODES = 3;
const LIMIT_BYTES = 1024 * 1024;
const VALUE = 'x'.repeat(32 * 1024);
const limits = suite('data limit');

/** The tests count the writes, so no outcome may be unknown. */
const PATIENT = { ...STABLE_ELECTIONS, rpcTimeoutMs: 20_000 };
const config = { ...PATIENT, dataLimitMb: 1 };
let cluster: Cluster;
let ports: readonly number[] = [];

limits.before(async () => {
  cluster = await startCluster({ nodes: NODES, config });
  ports = (await cluster.status()).nodes.map(({ port }) => port ?? 0);
});
limits.after(() => cluster.stop());

async function at(node: number, ...args: string[]): Promise<string> {
  using client = await connect({ host: '127.0.0.1', port: ports[node] ?? 0, timeoutMs: HANG_MS });
  const outcome = await client.execute(args);
  return outcome.kind === 'ok' ? String(plain(outcome.reply)) : `${outcome.kind}: ${outcome.error.message}`;
}

/** Writes keys until a write is refused. Returns the number of successful writes. */
async function fill(prefix: string): Promise<number> {
  for (let count = 0; count < 100; count += 1) {
    const answer = await at(count % NODES, 'SET', `${prefix}${count}`, VALUE);
    if (answer !== 'OK') {
      assert.match(answer, /^failed: OOM .*data_limit_mb/);
      return count;
    }
  }
  throw new Error('the limit never came');
}

const dataBytes = async (): Promise<number> =>
  Math.max(...(await cluster.status()).nodes.map(node => node.dataBytes));

limits('at the limit what adds is refused, reads and deletes go on, and after deletes it ends', async () => {
  const session = await at(0, 'RAFT.SESSION');
  const pay = ['RAFT.ONCE', session, '1', 'INCRBY', 'balance', '5'];
  assert.is(await at(0, ...pay), '5');
  const count = await fill('key');
  const used = await eventually('the report', async () => {
    const bytes = await dataBytes();
    return bytes >= LIMIT_BYTES ? bytes : undefined;
  });
  assert.ok(used < LIMIT_BYTES + 4 * VALUE.length, `${used} bytes`);
  await eventually('every node to refuse', async () => {
    const answers = await Promise.all([0, 1, 2].map(node => at(node, 'INCR', 'counter')));
    return answers.every(answer => answer.startsWith('failed: OOM')) ? true : undefined;
  });
  for (const command of [
    ['APPEND', 'key0', 'y'],
    ['LPUSH', 'list', 'y'],
    ['HSET', 'hash', 'f', 'y'],
    ['SADD', 'set', 'y'],
    ['RAFT.ONCE', session, '2', 'SET', 'a', 'y'],
  ]) {
    assert.match(await at(0, ...command), /^failed: OOM/, command.join(' '));
  }
  assert.is(await at(1, ...pay), '5', 'a retry gets the first result');
  assert.match((await cluster.command(['incr', 'counter'])).text, /limit/);
  const transaction = await connect({ host: '127.0.0.1', port: ports[0] ?? 0, timeoutMs: HANG_MS });
  await transaction.command(['MULTI']);
  assert.is((await transaction.execute(['SET', 'a', 'b'])).kind, 'failed');
  assert.is((await transaction.execute(['EXEC'])).kind, 'failed');
  transaction.close();
  assert.is(await at(1, 'GET', 'key0'), VALUE);
  // Nodes check the limit at an interval, so the event can come after the first refusal.
  await cluster.waitFor(({ events }) => events.some(({ text }) => /reached its limit of 1 MiB/.test(text)), {
    what: 'the event of the limit',
    timeoutMs: HANG_MS,
  });

  assert.is(await at(2, 'DEL', 'key0', 'key1', 'key2'), '3');
  await eventually('writes', async () => ((await at(0, 'SET', 'new', 'y')) === 'OK' ? true : undefined));
  for (const key of ['counter', 'list', 'hash', 'set', 'a']) {
    assert.is(await at(0, 'EXISTS', key), '0', `${key} was refused and exists`);
  }
  assert.ok(count > 28);
});

limits(
  'keys with a time to live expire without any client, free their space, and end the limit',
  async () => {
    assert.is(await at(0, 'FLUSHALL'), 'OK');
    assert.is(await at(0, 'SET', 'lasting', 'kept'), 'OK');
    const count = await fill('volatile');
    for (let i = 0; i < count; i += 1) assert.is(await at(0, 'PEXPIRE', `volatile${i}`, '500'), '1');
    await eventually('the space to be free on every node', async () => {
      const { nodes } = await cluster.status();
      return nodes.every(node => node.keys === 1 && node.dataBytes < 1_000) ? true : undefined;
    });
    assert.is(await at(1, 'SET', 'new', VALUE), 'OK');
    assert.is(await at(2, 'GET', 'lasting'), 'kept');
    assert.is(await at(0, 'EXISTS', 'volatile0'), '0');
    await eventually('equal replicas', async () =>
      haveEqualStates((await cluster.status()).nodes) ? true : undefined,
    );
  },
);

limits(
  'without a setting it follows from the memory of the nodes, and they come up again with all of it',
  async () => {
    const dataDirectory = mkdtempSync(join(tmpdir(), 'raftkv-limit-'));
    const notices: string[] = [];
    const options = {
      nodes: NODES,
      maxHeapMb: 48,
      dataDirectory,
      onNotice: (text: string) => notices.push(text),
      config: PATIENT,
    };
    let small = await startCluster(options);
    try {
      const value = 'x'.repeat(300_000);
      let answer = '';
      let written = 0;
      for (let count = 0; count < 1_000 && !answer.includes('OOM'); count += 1) {
        const put = await small.put(`key${count}`, value);
        answer = put.text;
        if (put.ok) written += 1;
      }
      assert.match(answer, /OOM .*data_limit_mb/);
      assert.is((await small.get('nothing')).ok, true);
      // Nodes check the limit at an interval. Deleting data can end the limit before a node reports it.
      await eventually(
        'the notice',
        async () =>
          notices.some(text =>
            /^node \d: the data has reached its limit of \d+ MiB, set by the memory of host/.test(text),
          ) || undefined,
      );
      assert.is((await small.delete('key0')).ok, true);
      await small.stop();
      small = await startCluster(options);
      const { nodes } = await small.waitForConverged(PATIENTLY);
      for (const { keys, restarts } of nodes) assert.equal([keys, restarts], [written - 1, 0]);
      assert.is((await small.command(['FLUSHALL'])).ok, true);
      await eventually('room for more', async () => (await small.put('new', 'y')).ok || undefined);
    } finally {
      await small.stop();
      rmSync(dataDirectory, { recursive: true, force: true });
    }
  },
);

inLongForm(limits)(
  'scripts that begin with a change end at the reserve, before the heap is full',
  async () => {
    await using small = await startCluster({ nodes: 1, maxHeapMb: 96, config: PATIENT });
    const script =
      "redis.call('expire', 'session', 9999) for i = 1, 300 do redis.call('hsetex', ARGV[1] .. i, 'ex', 9999, 'fields', 1, 'f', i) end";
    await small.put('session', '1');
    let calls = 0;
    const add = () => small.command(['EVAL', script, '0', `user:${calls++}:`]);
    let result = await add();
    while (result.ok) result = await add();
    assert.match(result.text, /OOM .*data_limit_mb/);
    assert.is((await small.delete('user:0:1')).ok, true);
    assert.is((await small.status()).nodes[0]?.restarts, 0);
  },
);

limits.run();
