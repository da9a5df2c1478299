/**
 * Tests the key `listen` on hosts whose public addresses exist only in a router's address translation. All of it runs in network namespaces.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Cluster, Redis } from 'ioredis';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import type { CheckRequest } from '../../../src/ops/deploy/server-protocol.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import {
  eventually,
  hasProgram,
  PATIENT_REQUESTS,
  RAFTKV,
  type Server,
  startServer,
  type Workspace,
  workspace,
} from '../../helpers/serve.ts';
import { enter, hostsBehindNat, isInside, type TestHost } from '../../helpers/servers/host-network.ts';
import { skipFile } from '../../helpers/skip-file.ts';

const test = suite('hosts behind NAT');
const [PORT, CONTROL_PORT, METRICS_PORT] = [5001, 16_001, 9100];
const password = '0123456789abcdef';
const [PASSWORD, SECRET, LISTEN] = ['password_file: secret', 'link_secret_file: secret', 'listen: 0.0.0.0'];
const hosts = isInside() ? hostsBehindNat() : [];
const SERVERS = `servers: ${hosts.map(({ address }) => address).join(' ')}`;
const hostAt = (at: number): TestHost => hosts[at] as TestHost;

const places: Workspace[] = [];
const servers: Server[] = [];
test.after.each(async () => {
  await Promise.all(servers.splice(0).map(server => server.end('SIGKILL')));
  for (const place of places.splice(0)) place.remove();
});

function configWith(...lines: readonly string[]): string {
  const place = workspace(1, PORT, [PATIENT_REQUESTS, ...lines]);
  places.push(place);
  writeFileSync(join(place.folder, 'secret'), password, { mode: 0o600 });
  return place.config;
}

const argsOf = (config: string, name: string): readonly string[] => [
  config,
  '--host',
  name,
  '--data',
  `${config}-${name}`,
];

const start = ({ address, prefix }: TestHost, config: string, ...more: readonly string[]): Promise<Server> =>
  startServer([...argsOf(config, address), ...more], { prefix, onSpawn: server => servers.push(server) });

function runOn({ prefix }: TestHost, args: readonly string[], variables = {}): string {
  const command = [...prefix.slice(1), process.execPath, RAFTKV, ...args];
  const env = { ...process.env, ...variables };
  const { stdout, stderr } = spawnSync('ip', command, { encoding: 'utf8', timeout: HANG_MS, env });
  return stdout + stderr;
}

async function ask(host: string, port: number, ...command: readonly string[]): Promise<string> {
  const connection = await connect({ host, port, password, timeoutMs: HANG_MS });
  return String(plain(await connection.command(command).finally(() => connection.close())));
}

const leaderAt = ({ address }: TestHost): Promise<string> =>
  ask(address, PORT, 'SENTINEL', 'get-master-addr-by-name', 'mymaster');

const probe = ({ address }: TestHost, path: string): Promise<number | undefined> =>
  fetch(`http://${address}:${METRICS_PORT}${path}`, { method: 'HEAD' }).then(
    ({ status }) => status,
    () => undefined,
  );

test('three hosts form a cluster, and clients outside follow a failover by the announced addresses', async () => {
  const config = configWith(SERVERS, LISTEN, PASSWORD, SECRET, 'follower_writes: redirect');
  const running = await Promise.all(hosts.map(host => start(host, config)));
  for (const [node, { address }] of hosts.entries()) {
    await eventually(
      `a direct link of node ${node}`,
      async () =>
        /\[\s*\d/.test(await ask(address, CONTROL_PORT, 'CHAOS', `debug direct ${node}`)) || undefined,
    );
  }
  const leader = await eventually('a leader', async () => {
    const announced = await leaderAt(hostAt(0));
    return [0, 1, 2].find(at => announced === `${hostAt(at).address},${PORT}`);
  });
  // The clients get only the address that will die.
  const seeds = [{ host: hostAt(leader).address, port: PORT }];
  const clients = [
    new Redis({ sentinels: [...seeds], name: 'mymaster', password, sentinelPassword: password }),
    new Cluster(seeds, { redisOptions: { password } }),
  ];
  const write = (key: string) =>
    Promise.all(clients.map(client => eventually(key, () => client.set(key, 'kept').catch(() => undefined))));
  try {
    for (const client of clients) client.on('error', () => {});
    await write('before');
    await running[leader]?.end('SIGKILL');
    await write('after');
    for (const client of clients)
      assert.is(await eventually('a read', () => client.get('before').catch(() => undefined)), 'kept');
  } finally {
    for (const client of clients) client.disconnect();
  }
  await start(hostAt(leader), config);
  assert.match(runOn(hostAt(0), ['hosts', config]), /(203\.0\.113\.\d +\d +(leader|voter).*){3}/s);
});

inLongForm(test)(
  'a single host that cannot reach its own public address takes local commands, and adds a host',
  async () => {
    const [first, second] = [hostAt(0), hostAt(1)];
    const config = configWith(`servers: ${first.address}`, LISTEN, PASSWORD, SECRET);
    await start(first, config);
    assert.is(await ask(first.address, PORT, 'CONFIG', 'GET', 'bind'), 'bind,0.0.0.0');
    runOn(first, ['hosts', '--connect', `127.0.0.1:${PORT}`, 'add', second.address], {
      RAFTKV_PASSWORD: password,
    });
    assert.match((await start(second, config, '--join', first.address)).output(), '2 on 2 hosts');
  },
);

test('announce_host names a single host that has 0.0.0.0 in servers', async () => {
  const host = hostAt(0);
  await start(
    { ...host, address: '0.0.0.0' },
    configWith('servers: 0.0.0.0', `announce_host: ${host.address}`, PASSWORD),
  );
  assert.is(await leaderAt(host), `${host.address},${PORT}`);
});

test('with the settings for Kubernetes, a host that waits for the others is live, and ready only with them', async () => {
  const config = configWith(
    SERVERS,
    LISTEN,
    PASSWORD,
    SECRET,
    'metrics_host: 0.0.0.0',
    `metrics_port: ${METRICS_PORT}`,
  );
  const first = start(hostAt(0), config);
  assert.is(await eventually('an answer', () => probe(hostAt(0), '/live')), 200);
  assert.is(await probe(hostAt(0), '/health'), 503);
  await Promise.all([first, start(hostAt(1), config), start(hostAt(2), config)]);
  await eventually('readiness', async () => (await probe(hostAt(0), '/health')) === 200 || undefined);
});

test('serve and the check of deploy judge the address that is really open', async () => {
  const host = hostAt(0);
  const request: CheckRequest = {
    isInstallOnly: false,
    running: null,
    linkedConfigFile: '',
    hasEditedFiles: false,
  };
  const check = ['--deploy-check', JSON.stringify(request)];
  const single = `servers: ${host.address}`;
  for (const [name, lines, refusal] of [
    [host.address, [single, PASSWORD], /EADDRNOTAVAIL.*«listen: 0\.0\.0\.0»/],
    [host.address, [SERVERS, PASSWORD, SECRET], /EADDRNOTAVAIL.*«listen: 0\.0\.0\.0»/],
    ['localhost', [LISTEN], /0\.0\.0\.0.* outside loopback.* password/],
    ['127.0.0.1', ['servers: 127.0.0.1 127.0.0.2', LISTEN, PASSWORD], /\(0\.0\.0\.0\) without a secret/],
  ] as const) {
    for (const flags of [check, []])
      assert.match(runOn(host, ['serve', ...argsOf(configWith(...lines), name), ...flags]), refusal);
  }
  const local = configWith(single, 'listen: 127.0.0.1');
  for (const config of [local, configWith(SERVERS, LISTEN, PASSWORD, SECRET)])
    assert.match(runOn(host, ['serve', ...argsOf(config, host.address), ...check]), '"linkConflict":null');
  await start(host, local);
  assert.is(await leaderAt(host).catch(({ code }) => code), 'refused');
});

if (isInside()) test.run();
else if (!hasProgram('nft')) skipFile('hosts behind NAT');
else {
  const ran = enter(fileURLToPath(import.meta.url), 280_000);
  const outside = suite('network namespaces');
  if (ran === null) process.stdout.write('skipped: needs network namespaces\n');
  (ran === null ? outside.skip : outside)('hosts behind NAT', () => assert.is(ran?.code, 0, ran?.output));
  outside.run();
}
