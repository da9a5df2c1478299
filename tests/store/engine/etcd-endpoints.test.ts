/** @module Tests how the engine treats the endpoints of etcd: slow ones, those of another cluster, and renewed credentials. */

import { once } from 'node:events';
import { copyFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { Etcd3 } from 'etcd3';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { etcdAccessOf } from '../../../src/cli/serve/etcd-flags.ts';
import { EtcdClient } from '../../../src/store/engine/etcd/etcd-client.ts';
import { EtcdEngine } from '../../../src/store/engine/etcd/etcd-engine.ts';
import type { EtcdOptions } from '../../../src/store/engine/etcd/options.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { eventually, hasProgram } from '../../helpers/serve.ts';
import { Authority } from '../../helpers/servers/certificates.ts';
import { EtcdMembers, hasEtcd } from '../../helpers/servers/etcd-members.ts';
import { EngineClient, repliesOf } from './engine-client.ts';

const withEtcd = hasEtcd ? test : test.skip;
const withOpenssl = hasProgram('openssl') ? withEtcd : test.skip;

async function started(options: EtcdOptions) {
  const engine = new EtcdEngine({ timeoutMs: HANG_MS, ...options });
  await engine.start();
  return Object.assign(engine, { store: new EngineClient(engine), [Symbol.dispose]: () => engine.close() });
}

const untilLed = (engine: EtcdEngine, isLed = true) =>
  eventually('a change of the leader', async () => engine.isLed === isLed || undefined);

test('a slow read runs on, each member gets it once, and the first reply counts', async () => {
  const client = new EtcdClient({ endpoints: ['127.0.0.1:1', '127.0.0.1:2'] });
  const replies: ((reply: string) => void)[] = [];
  const reply = client.read(
    performance.now() + HANG_MS,
    () => new Promise<string>(resolve => replies.push(resolve)),
  );
  // This write is repeated twice in the time that a third read would need.
  let writes = 0;
  await client.repeatably(
    performance.now() + HANG_MS,
    () => new Promise<void>(resolve => ++writes === 3 && resolve()),
  );
  replies[0]?.('first');
  assert.equal([await reply, replies.length], ['first', 2]);
  client.close();
});

withEtcd('the gateway does not start with endpoints of two clusters', async () => {
  await using one = await EtcdMembers.start(1);
  await using other = await EtcdMembers.start(1);
  using engine = await started({ endpoints: [...one.endpoints, ...other.endpoints] });
  await eventually(
    'a reply of both',
    async () => engine.members.some(state => !state.reachable && state.why.includes('belongs')) || undefined,
  );
  assert.match(
    await engine.untilLed(HANG_MS).then(() => 'it has started', String),
    /refuses the endpoint .* belongs to the etcd cluster [\da-f]+, not to/,
  );
});

withEtcd('an endpoint of another cluster that comes up later gets no write', async () => {
  await using one = await EtcdMembers.start(1);
  await using other = await EtcdMembers.start(1);
  await other.kill(0);
  const reports: string[] = [];
  using engine = await started({
    endpoints: [...other.endpoints, ...one.endpoints],
    timeoutMs: 5_000,
    report: text => reports.push(text),
  });
  await untilLed(engine);
  repliesOf(await engine.store.write('SET lock mine NX'));
  other.revive(0);
  assert.match(
    await eventually('the report', async () => reports[0]),
    `refuses the endpoint ${other.endpoints[0]}`,
  );
  await one.kill(0);
  assert.is((await engine.store.write('SET lock yours NX')).kind, 'refused');
  await untilLed(engine, false);
  assert.is(reports.length, 1);
});

withEtcd('the gateway follows its only endpoint to a restored cluster', async () => {
  await using one = await EtcdMembers.start(1);
  await using other = await EtcdMembers.start(1);
  let target = one;
  const proxy = createServer(near => {
    const far = connect(Number(target.endpoints[0]?.split(':')[1]), '127.0.0.1');
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const)
      from
        .on('error', () => {})
        .on('close', () => to.destroy())
        .pipe(to);
  })
    .listen(0, '127.0.0.1')
    .unref();
  await once(proxy, 'listening');
  using engine = await started({ endpoints: [`127.0.0.1:${(proxy.address() as AddressInfo).port}`] });
  await untilLed(engine);
  await one.kill(0);
  await untilLed(engine, false);
  target = other;
  await untilLed(engine);
  assert.equal(repliesOf(await engine.store.write('INCR n')), [1]);
});

withOpenssl(
  'the gateway uses a replaced certificate or password, and keeps the old one while the files are broken',
  async () => {
    const [authority, stranger] = [new Authority(), new Authority()];
    const [server, good] = [
      authority.issue('server', ['IP:127.0.0.1', 'DNS:localhost']),
      authority.issue('client', ['DNS:localhost']),
    ];
    const files = stranger.issue('client', ['DNS:localhost']);
    await using member = await EtcdMembers.startSecured({ ...server, caFile: authority.caFile }, good);
    const flags = { etcdCa: authority.caFile, etcdCert: files.certFile, etcdKey: files.keyFile };
    const reports: string[] = [];
    using engine = await started({
      ...etcdAccessOf(member.endpoints.join(), flags, {}),
      report: text => reports.push(text),
    });
    assert.not.ok(engine.isLed);
    copyFileSync(good.certFile, files.certFile);
    copyFileSync(good.keyFile, files.keyFile);
    await untilLed(engine);
    reports.length = 0;
    writeFileSync(files.keyFile, 'half a key');
    assert.match(await eventually('the report', async () => reports[0]), 'keeps its old credentials');
    assert.equal(repliesOf(await engine.store.write('INCR n')), [1]);

    await using plain = await EtcdMembers.start(1);
    const etcd = new Etcd3({ hosts: [...plain.endpoints] });
    await etcd.role('root').create();
    await (await etcd.user('root').create('new password')).addRole('root');
    await etcd.auth.authEnable({});
    etcd.close();
    const file = join(dirname(authority.caFile), 'password');
    writeFileSync(file, 'old password\n', { mode: 0o600 });
    using user = await started(
      etcdAccessOf(plain.endpoints.join(), { etcdUser: 'root' }, { RAFTKV_ETCD_PASSWORD_FILE: file }),
    );
    assert.not.ok(user.isLed);
    writeFileSync(file, 'new password\n');
    await untilLed(user);
    assert.equal(repliesOf(await user.store.write('INCR n')), [1]);
    for (const each of [authority, stranger]) each.remove();
  },
);

test.run();
