/**
 * Tests an etcd that requires certificates and passwords. A gateway with both can connect, and any other gateway receives the reason.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { dirname } from 'node:path';
import { createServer } from 'node:tls';
import { Etcd3, Range } from 'etcd3';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { etcdAccessOf } from '../../../src/cli/serve/etcd-flags.ts';
import { EtcdClient } from '../../../src/store/engine/etcd/etcd-client.ts';
import { EtcdEngine } from '../../../src/store/engine/etcd/etcd-engine.ts';
import { KeyRange } from '../../../src/store/engine/etcd/key-range.ts';
import { MemberWatch } from '../../../src/store/engine/etcd/member-watch.ts';
import type { EtcdOptions } from '../../../src/store/engine/etcd/options.ts';
import { isErrorReply } from '../../../src/store/kv/replies/reply.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { eventually, hasProgram, RAFTKV, startServer } from '../../helpers/serve.ts';
import { Authority, pemOf } from '../../helpers/servers/certificates.ts';
import { EtcdMembers, hasEtcd } from '../../helpers/servers/etcd-members.ts';
import { EngineClient, repliesOf } from './engine-client.ts';

const test = suite('access to etcd');
const withOpenssl = hasProgram('openssl') ? test : test.skip;
const withEtcd = hasEtcd ? withOpenssl : test.skip;

const APP = { username: 'app', password: 'app password', prefix: 'allowed/', timeoutMs: HANG_MS };

/** Creates the users. `app` has full access below `allowed/`, and `viewer` may read there. */
async function enableUsers(
  endpoint: string,
  credentials?: { ca: string; cert: string; key: string },
): Promise<void> {
  const etcd = new Etcd3(
    credentials === undefined
      ? { hosts: [endpoint] }
      : {
          hosts: [`https://${endpoint}`],
          credentials: {
            rootCertificate: Buffer.from(credentials.ca),
            certChain: Buffer.from(credentials.cert),
            privateKey: Buffer.from(credentials.key),
          },
        },
  );
  const root = await etcd.user('root').create('root password');
  await etcd.role('root').create();
  await root.addRole('root');
  const app = await etcd.user('app').create('app password');
  await (await etcd.role('app').create()).grant({ permission: 'Readwrite', range: Range.prefix('allowed/') });
  await app.addRole('app');
  const viewer = await etcd.user('viewer').create('viewer password');
  await (await etcd.role('viewer').create()).grant({ permission: 'Read', range: Range.prefix('allowed/') });
  await viewer.addRole('viewer');
  await etcd.auth.authEnable({});
  etcd.close();
}

/** Returns the reason for the refusal. On a slow machine this takes more than one attempt. */
async function refusalOf(options: EtcdOptions): Promise<string> {
  const engine = new EtcdEngine(options);
  try {
    await engine.start();
    for (const endMs = performance.now() + HANG_MS; ;) {
      const why = await engine.untilLed(100).then(() => 'it got in', String);
      if (!/Deadline exceeded/.test(why) || performance.now() > endMs) return why;
    }
  } finally {
    engine.close();
  }
}

const withPlainEtcd = hasEtcd ? test : test.skip;
withPlainEtcd('members whose status is for root only are known by their answers to reads', async () => {
  const members = await EtcdMembers.start(1);
  const { endpoints } = members;
  const client = new EtcdClient({ endpoints });
  const watch = new MemberWatch(client, endpoints, new KeyRange('raftkv/').beginningWith(''));
  try {
    let asked = 0;
    // etcd 3.4.42, 3.5.28 and 3.6.0 send this error to an ordinary user.
    for (const { maintenance } of client.members) {
      maintenance.status = () => {
        asked += 1;
        return Promise.reject(new Error('7 PERMISSION_DENIED: etcdserver: permission denied'));
      };
    }
    await watch.start();
    const [state] = watch.states;
    assert.ok(watch.hasLeader, watch.trouble);
    assert.ok(state?.reachable === true && state.member !== '0' && state.term > 0);
    await members.stop();
    await eventually('its end', async () => (watch.hasLeader ? undefined : true));
    assert.is(asked, 1);
  } finally {
    watch.close();
    client.close();
    await members.stop();
  }
});

withPlainEtcd(
  'an etcd on this machine is never asked for through a proxy, not for a login either',
  async () => {
    const members = await EtcdMembers.start(1);
    await enableUsers(members.endpoints[0] ?? '');
    const before = { ...process.env };
    for (const name of ['http_proxy', 'https_proxy', 'grpc_proxy']) process.env[name] = 'http://127.0.0.1:9';
    delete process.env.no_proxy;
    const engine = new EtcdEngine({ endpoints: members.endpoints, ...APP });
    try {
      await engine.start();
      await engine.untilLed(HANG_MS);
      assert.equal(repliesOf(await new EngineClient(engine).write('SET k v')).length, 1);
    } finally {
      process.env = before;
      engine.close();
      await members.stop();
    }
  },
);

withEtcd(
  'a user with certificate and password does what its role allows; others are told why not',
  async () => {
    const authority = new Authority();
    const [server, client] = ['server', 'client'].map(name =>
      authority.issue(name, ['IP:127.0.0.1', 'DNS:localhost']),
    );
    if (server === undefined || client === undefined) throw new Error('no certificates');
    const member = await EtcdMembers.startSecured({ ...server, caFile: authority.caFile }, client);
    const tls = { ca: authority.ca, ...pemOf(client) };
    const { endpoints } = member;
    const warnings: string[] = [];
    const onWarning = ({ message }: Error): void => void warnings.push(message);
    process.on('warning', onWarning);
    try {
      await enableUsers((endpoints[0] ?? '').replace('127.0.0.1', 'localhost'), tls);
      const access = { endpoints, tls, username: 'app', password: 'app password', timeoutMs: HANG_MS };
      const engine = new EtcdEngine({ ...access, prefix: 'allowed/' });
      await engine.start();
      await engine.untilLed(HANG_MS);
      const store = new EngineClient(engine);
      assert.equal(repliesOf(await store.write('SET k v EX 100', 'TTL k', 'DBSIZE')).slice(1), [100, 1]);
      engine.close();

      const byName = endpoints.map(endpoint => endpoint.replace('127.0.0.1', 'localhost'));
      const named = new EtcdEngine({ ...access, endpoints: byName, prefix: 'allowed/' });
      assert.equal(repliesOf(await new EngineClient(named).write('GET k')), ['v']);
      named.close();
      assert.equal(
        warnings.filter(text => text.includes('ServerName')),
        [],
        'what newer versions of Node refuse',
      );

      const beyond = new EtcdEngine({ ...access, prefix: 'forbidden/' });
      const outcome = await new EngineClient(beyond).write('SET k v');
      const reply = outcome.kind === 'done' ? (outcome.replies[0] ?? null) : null;
      assert.ok(isErrorReply(reply));
      assert.match(isErrorReply(reply) ? reply.text : '', /^ERR etcdserver: permission denied/);
      beyond.close();

      assert.match(await refusalOf({ ...access, password: 'wrong' }), /authentication failed/);
      assert.match(await refusalOf({ ...access, tls: { ca: authority.ca } }), /certificate|alert/);
      const stranger = new Authority();
      assert.match(await refusalOf({ ...access, tls: { ...tls, ca: stranger.ca } }), /certificate/);
      stranger.remove();
    } finally {
      process.off('warning', onWarning);
      await member.stop();
      authority.remove();
    }
  },
);

withPlainEtcd('a user works while authentication is off, and after it is switched on and off', async () => {
  const members = await EtcdMembers.start(1);
  const { endpoints } = members;
  const engine = new EtcdEngine({ endpoints, ...APP });
  const root = new Etcd3({ hosts: [...endpoints], auth: { username: 'root', password: 'root password' } });
  try {
    await engine.start();
    await engine.untilLed(HANG_MS);
    const store = new EngineClient(engine);
    assert.equal(repliesOf(await store.write('INCR n')), [1]);
    await enableUsers(endpoints[0] ?? '');
    assert.equal(repliesOf(await store.write('INCR n')), [2]);
    await root.auth.authDisable({});
    assert.equal(repliesOf(await store.write('INCR n')), [3]);
  } finally {
    root.close();
    engine.close();
    await members.stop();
  }
});

withPlainEtcd('the keys of one deadline spread over leases, which no other prefix shares', async () => {
  await using members = await EtcdMembers.start(1);
  const { endpoints } = members;
  await enableUsers(endpoints[0] ?? '');
  const login = { username: 'root', password: 'root password' };
  const root = new Etcd3({ hosts: [...endpoints], auth: login });
  const engines = [
    new EtcdEngine({ endpoints, ...APP, ...login, prefix: 'other/' }),
    new EtcdEngine({ endpoints, ...APP }),
  ];
  const deadline = Math.floor(Date.now() / 1000) + 1000;
  try {
    for (const store of engines.map(engine => new EngineClient(engine))) {
      await Promise.all(
        Array.from({ length: 40 }, (_, at) => store.write(`SET quota${at} 0 EXAT ${deadline}`)),
      );
      assert.equal(repliesOf(await store.write('INCR quota7', 'EXPIRETIME quota7')), [1, deadline]);
    }
    const { kvs } = await root.kv.range({ key: Buffer.from('a'), range_end: Buffer.from('z') });
    const leases = [...Map.groupBy(kvs, ({ lease }) => lease).values()];
    assert.is(kvs.length, 80);
    assert.ok(leases.every(keys => keys.length < 10 && new Set(keys.map(({ key }) => key[0])).size === 1));
  } finally {
    for (const each of [root, ...engines]) each.close();
  }
});

withPlainEtcd('a user who may only read sees an expired key as missing', async () => {
  const members = await EtcdMembers.start(1);
  const { endpoints } = members;
  await enableUsers(endpoints[0] ?? '');
  const writer = new EtcdEngine({ endpoints, ...APP });
  const viewer = new EtcdEngine({ endpoints, ...APP, username: 'viewer', password: 'viewer password' });
  const { now } = Date;
  try {
    repliesOf(await new EngineClient(writer).write('SET k v EX 1000'));
    Date.now = () => now() + 1_000_000;
    assert.equal(repliesOf(await new EngineClient(viewer).read(['GET k', 'KEYS *', 'DBSIZE'])), [
      null,
      [],
      1,
    ]);
  } finally {
    Date.now = now;
    writer.close();
    viewer.close();
    await members.stop();
  }
});

withEtcd('serve and migrate use TLS for an endpoint with https://, without any other option', async () => {
  const authority = new Authority();
  const certificate = authority.issue('server', ['IP:127.0.0.1']);
  const member = await EtcdMembers.startSecured({ ...certificate, caFile: authority.caFile }, null);
  const endpoint = `https://${member.endpoints[0]}`;
  const env = { ...process.env, SSL_CERT_FILE: authority.caFile };
  try {
    const server = await startServer(['--engine', 'etcd', '--endpoints', endpoint, '--port', '0'], {
      environment: env,
    });
    try {
      const port = Number(/^ready: gateway at localhost:(\d+)/m.exec(server.output())?.[1]);
      const client = await connect({ host: 'localhost', port, timeoutMs: HANG_MS });
      assert.is(plain(await client.command(['INCR', 'n'])), 1);
      client.close();
    } finally {
      await server.end('SIGTERM');
    }
    const stores = [`etcd://${endpoint}`, `etcd://${endpoint}?prefix=copy/`];
    const { status, stdout, stderr } = spawnSync(process.execPath, [RAFTKV, 'migrate', ...stores], {
      env,
      cwd: dirname(authority.caFile),
      encoding: 'utf8',
      timeout: HANG_MS,
    });
    assert.is(status, 0, stderr);
    assert.match(stdout, /\b1 key\b/);
  } finally {
    await member.stop();
    authority.remove();
  }
});

withPlainEtcd('an endpoint with https:// never falls back to plain text', async () => {
  await using members = await EtcdMembers.start(1);
  const [endpoint = ''] = members.endpoints;
  for (const endpoints of [`https://${endpoint}`, `${endpoint}, https://${endpoint}`])
    assert.match(await refusalOf(etcdAccessOf(endpoints, {}, {})), /TLS|SSL|ECONNRESET/);
  assert.is(await refusalOf(etcdAccessOf(`http://${endpoint}`, {}, {})), 'it got in');
  assert.throws(
    () => etcdAccessOf(`http://${endpoint},https://${endpoint}`, {}, {}),
    /use either https:\/\/ or http:\/\//,
  );
});

withOpenssl('a certificate must be for the address that is called', async () => {
  const authority = new Authority();
  const server = createServer({
    ...pemOf(authority.issue('server', ['DNS:localhost'])),
    ALPNProtocols: ['h2'],
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  try {
    const access = { endpoints: [`127.0.0.1:${port}`], tls: { ca: authority.ca }, timeoutMs: HANG_MS };
    assert.match(await refusalOf(access), /does not match certificate's altnames/);
  } finally {
    server.close();
    authority.remove();
  }
});

if (!hasEtcd) test.skip('there is no etcd on this machine', () => undefined);

inLongForm(withPlainEtcd)(
  'EXEC streams a long history of missing keys, also for a user who may read only the prefix',
  async () => {
    const members = await EtcdMembers.start(1);
    const { endpoints } = members;
    await enableUsers(endpoints[0] ?? '');
    const root = new Etcd3({ hosts: [...endpoints], auth: { username: 'root', password: 'root password' } });
    const reads = async (): Promise<number> => {
      const metrics = await (await fetch(`http://${endpoints[0]}/metrics`)).text();
      return Number(/^etcd_(?:debugging_)?mvcc_range_total (\S+)/m.exec(metrics)?.[1]);
    };
    const keys = Array.from({ length: 40 }, (_, at) => `seat${at}`);
    const engines = ['root', 'app'].map(
      username =>
        new EtcdEngine({ endpoints, prefix: 'allowed/', username, password: `${username} password` }),
    );
    try {
      for (const engine of engines) {
        await engine.start();
        await engine.untilLed(HANG_MS);
        const client = new EngineClient(engine);
        const costs: number[] = [];
        for (const changed of ['allowed/other', 'allowed/seat7', 'another/seat7']) {
          const versions = await engine.watchVersions(keys);
          assert.ok(Array.isArray(versions));
          await Promise.all(keys.map(key => root.put(`allowed/${key}-price`).value('1').exec()));
          await root.put(changed).value('1');
          await root.delete().key(changed);
          const before = await reads();
          const watched = keys.map((key, at) => ({ key, version: Number(versions[at]) }));
          const [reply] = repliesOf(await client.transaction(watched, 'INCR paid'));
          assert.is(Array.isArray(reply), changed !== 'allowed/seat7', changed);
          costs.push((await reads()) - before);
        }
        // On a busy machine, a single stream may count as silent.
        assert.ok(Math.min(...costs) < 10 * keys.length, String(costs));
      }
    } finally {
      for (const each of [root, ...engines]) each.close();
      await members.stop();
    }
  },
);

test.run();
