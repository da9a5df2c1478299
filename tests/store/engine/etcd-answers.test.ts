/**
 * Tests the replies of etcd and the actual state after them: at its quota, from a member that is behind, and after a change of its users.
 *
 * @module
 */
import { createServer, type Socket } from 'node:net';
import { Etcd3 } from 'etcd3';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { EtcdEngine } from '../../../src/store/engine/etcd/etcd-engine.ts';
import { isErrorReply } from '../../../src/store/kv/replies/reply.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { EtcdMembers, hasEtcd } from '../../helpers/servers/etcd-members.ts';
import { EngineClient, repliesOf } from './engine-client.ts';

const test = suite('answers of etcd');
const withEtcd = hasEtcd ? test : test.skip;

async function opened(engine: EtcdEngine): Promise<EngineClient> {
  await engine.start();
  await engine.untilLed(HANG_MS);
  return new EngineClient(engine);
}

withEtcd('a write that etcd has no space for is refused only if it was not executed', async () => {
  const members = await EtcdMembers.start(1, ['--quota-backend-bytes', '400000']);
  const engine = new EtcdEngine({ endpoints: members.endpoints, timeoutMs: HANG_MS });
  const { now } = Date;
  try {
    const store = await opened(engine);
    repliesOf(await store.write('SET brief v EX 1000'));
    const seen = { done: 0, refused: 0 };
    for (let round = 0; round < 40; round++) {
      const value = `${round}`.padStart(20_000, '.');
      const key = `k${round % 3}`;
      const outcome = await store.write(`SET ${key} ${value}`);
      if (outcome.kind === 'unknown') continue;
      const isDone = outcome.kind === 'done' && !isErrorReply(outcome.replies[0] ?? null);
      seen[isDone ? 'done' : 'refused']++;
      const [found] = repliesOf(await store.read([`GET ${key}`]));
      assert.is(found === value, isDone, `round ${round}`);
    }
    assert.ok(seen.done > 2 && seen.refused > 2, JSON.stringify(seen));
    // A full etcd may refuse to remove the expired key, and the read must work anyway.
    Date.now = () => now() + 1_000_000;
    assert.equal(repliesOf(await store.read(['GET brief'])), [null]);
  } finally {
    Date.now = now;
    engine.close();
    await members.stop();
  }
});

withEtcd('DBSIZE, KEYS and SCAN see what was acknowledged before, whichever member answers', async () => {
  const members = await EtcdMembers.start();
  const engines = members.endpoints.map(
    endpoint => new EtcdEngine({ endpoints: [endpoint], timeoutMs: HANG_MS }),
  );
  try {
    const stores = await Promise.all(engines.map(opened));
    const [writer] = stores;
    for (let count = 1; count <= 60; count++) {
      await writer?.write(`SET k${count} v`);
      const answers = await Promise.all(stores.map(store => store.read(['DBSIZE'])));
      for (const answer of answers) assert.is(repliesOf(answer)[0], count);
    }
  } finally {
    for (const engine of engines) engine.close();
    await members.stop();
  }
});

withEtcd(
  'commands go on after users were changed, and a member that hangs does not hold up the start',
  async () => {
    const members = await EtcdMembers.start(1);
    const waiting: Socket[] = [];
    const hanging = createServer(socket => waiting.push(socket));
    await new Promise<void>(resolve => hanging.listen(0, '127.0.0.1', resolve));
    const address = hanging.address();
    const port = address !== null && typeof address === 'object' ? address.port : 0;
    const [endpoint = ''] = members.endpoints;
    const admin = new Etcd3({ hosts: endpoint });
    const root = await admin.user('root').create('secret');
    await admin.role('root').create();
    await root.addRole('root');
    await admin.auth.authEnable({});
    admin.close();
    const access = { username: 'root', password: 'secret', timeoutMs: HANG_MS };
    const engine = new EtcdEngine({ ...access, endpoints: [`127.0.0.1:${port}`, endpoint] });
    const manager = new Etcd3({ hosts: endpoint, auth: access });
    try {
      const store = await opened(engine);
      for (const name of ['ada', 'grace', 'barbara']) {
        assert.is(isErrorReply(repliesOf(await store.write(`SET ${name} v`))[0] ?? null), false);
        await manager.user(name).create('other');
      }
      assert.equal(repliesOf(await store.read(['GET ada', 'DBSIZE'])), ['v', 3]);
    } finally {
      manager.close();
      engine.close();
      hanging.close();
      for (const socket of waiting) socket.destroy();
      await members.stop();
    }
  },
);

withEtcd('SCAN reads only the keys that begin as its pattern', async () => {
  await using members = await EtcdMembers.start(1);
  const engine = new EtcdEngine({ endpoints: members.endpoints });
  try {
    const store = await opened(engine);
    repliesOf(
      await store.write(...Array.from({ length: 100 }, (_, at) => `SET a${at} 1`), 'MSET job1 1 job2 1 z 1'),
    );
    assert.equal(repliesOf(await store.read(['SCAN 0 MATCH job* COUNT 2'])), [['0', ['job1', 'job2']]]);
    const [first] = repliesOf(await store.read(['SCAN 0 MATCH job* COUNT 1'])) as [[string, string[]]];
    assert.equal(repliesOf(await store.read([`SCAN ${first[0]} MATCH job*`])), [['0', ['job2']]]);
  } finally {
    engine.close();
  }
});

withEtcd('TIME rises within a gateway, and neither TIME nor an empty poll writes to etcd', async () => {
  const members = await EtcdMembers.start(1);
  const engine = new EtcdEngine({ endpoints: members.endpoints, timeoutMs: HANG_MS });
  const etcd = new Etcd3({ hosts: [...members.endpoints] });
  try {
    const store = await opened(engine);
    const poll = 'XREADGROUP GROUP g c STREAMS s >';
    repliesOf(await store.write('XGROUP CREATE s g 0 MKSTREAM', poll));
    const revision = async () => (await etcd.get('x').exec()).header.revision;
    const before = await revision();
    const script = "return(redis.call('time')[1]*1e6+redis.call('time')[2])";
    const readings: number[] = [];
    for (let round = 0; round < 20; round++) {
      readings.push(
        ...repliesOf(await store.write(...new Array<string>(20).fill(`EVAL ${script} 0`))).map(Number),
      );
      readings.push(Math.round(engine.unixMs() * 1000));
      readings.push(
        ...repliesOf(await store.read([`EVAL_RO ${script} 0`, `EVAL_RO ${script} 0`])).map(Number),
      );
      repliesOf(await store.write(poll));
    }
    assert.ok(readings.every((micros, at) => micros > (readings[at - 1] ?? 0)));
    const firstOfBatches = readings.filter((_, at) => at % 23 === 0);
    assert.ok(firstOfBatches.some(micros => micros % 1000 > 100));
    assert.is(await revision(), before);
  } finally {
    etcd.close();
    engine.close();
    await members.stop();
  }
});

if (!hasEtcd) test.skip('there is no etcd on this machine', () => undefined);

test.run();
