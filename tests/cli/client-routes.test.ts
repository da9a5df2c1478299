/** @module Tests that the operations of `raftkv client` work at every port of a server, and enter its recording. */
import { rejects } from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createConnection, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { loadConfig } from '../../src/base/config/load-config.ts';
import { type LocatedCluster, runOnControl } from '../../src/cli/remote/connection.ts';
import { runKeyOperation } from '../../src/cli/remote/key-operation.ts';
import type { KvAction } from '../../src/cluster/chaos/language/kv-action.ts';
import type { Recording } from '../../src/cluster/chaos/language/session-recording.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { LASTING_LEADER, PATIENT_REQUESTS, workspace } from '../helpers/serve.ts';

const test = suite('routes of raftkv client');
const FOLLOWER = await freePorts(4);
const CONTROL = FOLLOWER + 3;
const settings = [
  PATIENT_REQUESTS,
  ...LASTING_LEADER,
  'follower_writes: redirect',
  `control_port: ${CONTROL}`,
];
const space = workspace(3, FOLLOWER, settings);
const { config } = loadConfig({ path: space.config });
let cluster: Cluster;

test.before(async () => {
  cluster = await startCluster({ config, threads: 'one' });
  if ((await cluster.waitForLeader()) !== 2) await cluster.transferLeadership(2);
});
test.after(async () => {
  await cluster.stop();
  space.remove();
});

/** Behind a tunnel, the client knows only one address. */
const onlyAt = (port: number): LocatedCluster => ({
  ...config,
  reported: { nodes: config.servers.map(host => ({ host, port })), control: [] },
});

/** Also waits for the recording, as the process of `raftkv client` does. */
async function operate(at: LocatedCluster, action: KvAction, database: number): Promise<string> {
  const recordings: Promise<void>[] = [];
  try {
    return (await runKeyOperation(at, action, database, recordings)).text;
  } finally {
    await Promise.all(recordings);
  }
}

const run = (at: LocatedCluster, line: string, database = 0): Promise<string> =>
  operate(at, { kind: 'redis', args: line.split(' ') }, database);

for (const [key, port] of Object.entries({ follower: FOLLOWER, control: CONTROL }))
  test(`each command runs once through the ${key} port`, async () => {
    const at = onlyAt(port);
    const value = '$a "\xff'.repeat(5_000);
    await runKeyOperation(at, { kind: 'put', key, value }, 0);
    assert.is((await runKeyOperation(at, { kind: 'get', key }, 0)).value, value);
    assert.is(await run(at, `set ${key} 1`), 'OK');
    assert.is(await run(at, `incr ${key}`), '(integer) 2');
  });

test('the control port refuses another database and a wait', async () => {
  await rejects(run(onlyAt(CONTROL), 'incr other', 2));
  await rejects(run(onlyAt(CONTROL), 'blpop none 0'), /connect to the leader/);
  assert.is((await cluster.get('other')).value, null);
});

async function withServer(
  accept: (socket: Socket) => void,
  use: (at: LocatedCluster) => Promise<void>,
): Promise<void> {
  const server = createServer(accept).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await use({ ...config, reported: { nodes: [{ host: '127.0.0.1', port }], control: [] } }).finally(() =>
    server.close(),
  );
}

test('a command that no server can relay waits until a load balancer chooses the leader', async () => {
  let connections = 0;
  await withServer(
    socket =>
      pipeline(
        socket,
        createConnection(++connections > 3 ? FOLLOWER + 2 : FOLLOWER, config.servers[0]),
        socket,
        () => {},
      ),
    async at => assert.is(await run(at, 'incr balanced', 2), '(integer) 1'),
  );
});

test('a refused login is not repeated for the recording', async () => {
  let connections = 0;
  await withServer(
    socket => {
      connections++;
      socket.on('error', () => {}).once('data', () => socket.write('-WRONGPASS invalid password\r\n'));
    },
    at => rejects(run(at, 'incr a'), /WRONGPASS/),
  );
  assert.is(connections, 1);
});

test('the answer does not wait for a control port that hangs', () =>
  withServer(
    socket => socket.on('error', () => {}).resume(),
    async silent => {
      const reported = {
        nodes: onlyAt(FOLLOWER + 2).reported?.nodes ?? [],
        control: silent.reported?.nodes ?? [],
      };
      const recordings: Promise<void>[] = [];
      await runKeyOperation({ ...config, reported }, { kind: 'incr', key: 'early' }, 0, recordings);
      assert.is(await Promise.race([...recordings, setImmediate('waits')]), 'waits');
      assert.is(recordings.length, 1);
      await Promise.all(recordings);
    },
  ));

test('a script runs once, although its error looks like a redirection', async () => {
  await rejects(
    run(config, "eval redis.call('incr',KEYS[1]);return{err='MOVED\\0321\\32a:1'} 1 runs"),
    /MOVED/,
  );
  assert.is((await cluster.get('runs')).value, '1');
});

test('a recording has each operation once', async () => {
  await runOnControl(config, 'record session.chaos');
  await operate(config, { kind: 'put', key: 'a', value: '$x' }, 0);
  await run(onlyAt(CONTROL), 'rpush jobs 1');
  await run(config, 'blpop jobs 0');
  await run(config, 'set b 2', 3);
  await rejects(run(config, 'lpop a'));
  const { script } = (await runOnControl(config, 'record stop')).data as Recording;
  assert.equal(
    script.replaceAll(`-${process.pid}`, '').match(/^(?!nodes|config|seed|transfer|wait|expect|#).+/gm),
    [
      'put a "$x"',
      'rpush jobs 1',
      'as client start blpop jobs 0',
      'as client select 3',
      'as client set b 2',
      'try lpop a',
    ],
  );
});

test.run();
