/**
 * Real clients write to three hosts whose leader is killed, and then frozen. Only the master has a password, and it has another name.
 *
 * @module
 */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../../helpers/free-ports.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';
import { workspace } from '../../helpers/serve.ts';
import { ALL, addressOf, ThreeHosts } from '../three-hosts.ts';

const test = suite('clients of the sentinel port');
const PASSWORD = 'of-the-master';
const HOSTS = JSON.stringify(ALL.map(addressOf));
const PYTHON = '/usr/bin/python3';
const PREDIS = '/usr/share/php/Predis/Autoloader.php';
const GEMS = { ...process.env, GEM_PATH: process.env.RAFTKV_TEST_GEMS ?? '' };
const port = await freePorts(10);
const [SENTINEL, PROXY] = [port + 5, port + 8];
const space = workspace(1, port);

const runs = (program: string, ...args: readonly string[]): boolean =>
  spawnSync(program, args, { env: GEMS }).status === 0;

/** Each client prints a dot for each write. */
const inNode = (setUp: string): readonly string[] => [
  process.execPath,
  '--input-type=module',
  '-e',
  `const sentinels = ${HOSTS}.map(host => ({ host, port: ${SENTINEL} }));
  ${setUp}
  redis.on('error', console.error);
  setInterval(() => redis.set('k', 'v').then(() => process.stdout.write('.'), console.error), 200);`,
];

const PROXY_CONFIG = `defaults
  mode tcp
  timeout connect 2s
  timeout client 1m
  timeout server 1m
  timeout check 2s
listen master
  bind 127.0.0.1:${PROXY}
  option tcp-check
  tcp-check send AUTH\\ ${PASSWORD}\\r\\n
  tcp-check expect string +OK
  tcp-check send INFO\\ replication\\r\\n
  tcp-check expect string role:master
${ALL.map(host => `  server n${host} ${addressOf(host)}:${port} check inter 300ms fall 1 rise 1 on-marked-down shutdown-sessions`).join('\n')}
`;

const CLIENTS: readonly {
  readonly name: string;
  readonly isInstalled: boolean;
  readonly command: readonly string[];
}[] = [
  {
    name: 'ioredis',
    isInstalled: true,
    command: inNode(`const { Redis } = await import('ioredis');
      const redis = new Redis({ sentinels, name: 'orders', password: '${PASSWORD}', connectTimeout: 2000, sentinelCommandTimeout: 2000, socketTimeout: 3000 });`),
  },
  {
    name: 'node-redis with its defaults',
    isInstalled: true,
    command: inNode(`const { createSentinel } = await import('redis');
      const redis = createSentinel({ name: 'orders', sentinelRootNodes: sentinels, nodeClientOptions: { password: '${PASSWORD}' } });
      await redis.on('error', console.error).connect();`),
  },
  {
    name: 'redis-py',
    isInstalled: runs(PYTHON, '-c', 'import redis'),
    command: [
      PYTHON,
      '-uc',
      `import redis, time
sentinel = redis.Sentinel([(host, ${SENTINEL}) for host in ${HOSTS}], min_other_sentinels=2, socket_timeout=2)
store = sentinel.master_for("orders", password="${PASSWORD}")
while not time.sleep(0.2):
    try: store.set("k", "v"); print(end=".")
    except redis.RedisError: pass`,
    ],
  },
  {
    name: 'Predis',
    isInstalled: existsSync(PREDIS),
    command: [
      'php',
      '-d',
      'display_errors=stderr',
      '-r',
      `require '${PREDIS}'; Predis\\Autoloader::register();
      $sentinels = array_map(fn($host) => "tcp://$host:${SENTINEL}?timeout=2&read_write_timeout=2", ${HOSTS});
      $options = ['replication' => 'sentinel', 'service' => 'orders', 'parameters' => ['password' => '${PASSWORD}', 'read_write_timeout' => 3]];
      for (;; usleep(200000)) try {
        $redis ??= new Predis\\Client($sentinels, $options);
        $redis->set('k', 'v'); echo '.';
      } catch (Predis\\PredisException) { $redis = null; }`,
    ],
  },
  {
    name: "HAProxy's check",
    isInstalled: runs('haproxy', '-v'),
    command: inNode(`const { Redis } = await import('ioredis');
      const redis = new Redis({ port: ${PROXY}, password: '${PASSWORD}', retryStrategy: () => 200 });`),
  },
  {
    name: "Ruby's cluster client",
    isInstalled: runs('ruby', '-e', 'require "redis/cluster"'),
    command: [
      'ruby',
      '-e',
      `require "redis/cluster"
      $stdout.sync = true
      nodes = ${HOSTS}.map { |host| "redis://#{host}:${port}" }
      redis = Redis::Cluster.new(nodes: nodes, password: "${PASSWORD}", connect_with_original_config: true)
      loop do
        sleep 0.2
        redis.set("k", "v")
        print "."
      rescue Redis::BaseError, RedisClient::Error => error
        warn error
      end`,
    ],
  },
];

for (const { name } of CLIENTS.filter(({ isInstalled }) => !isInstalled)) {
  process.stdout.write(`skipped: needs ${name}\n`);
  test.skip(name, () => {});
}

test('each client writes again after a killed leader, and after a frozen one', async () => {
  const passwordFile = join(space.folder, 'password');
  writeFileSync(passwordFile, PASSWORD);
  const settings = [
    'election_timeout_start: 1',
    'election_timeout_end: 1.5',
    `sentinel_port: ${SENTINEL}`,
    'sentinel_name: orders',
    `password_file: ${passwordFile}`,
  ];
  const hosts = new ThreeHosts(port, settings, PASSWORD);
  using stack = new DisposableStack();
  const start = ([program = '', ...args]: readonly string[]) => {
    const child = stack.adopt(spawn(program, args, { cwd: import.meta.dirname, env: GEMS }), each =>
      each.kill('SIGKILL'),
    );
    const seen = { child, writes: 0, errors: '' };
    child.stdout.on('data', (dots: Buffer) => (seen.writes += dots.length));
    child.stderr.on('data', text => (seen.errors = `${seen.errors}${text}`.slice(-2000)));
    return seen;
  };
  try {
    for (const host of ALL) hosts.launch(host);
    await hosts.settle();
    writeFileSync(join(space.folder, 'haproxy.cfg'), PROXY_CONFIG);
    if (runs('haproxy', '-v')) start(['haproxy', '-db', '-f', join(space.folder, 'haproxy.cfg')]);
    const writers = CLIENTS.filter(({ isInstalled }) => isInstalled).map(({ name, command }) => ({
      name,
      seen: start(command),
    }));
    const allWrite = (when: string) =>
      Promise.all(
        writers.map(async ({ name, seen }) => {
          const before = seen.writes;
          const hasEnded = () => seen.writes > before + 2 || seen.child.exitCode !== null;
          await hosts
            .until(`${name} writes ${when}`, hasEnded)
            .catch((error: Error) => assert.unreachable(`${error.message}\n${seen.errors}`));
          assert.is(seen.child.exitCode, null, `${name}: ${seen.errors}`);
        }),
      );
    await allWrite('at the start');
    const killed = await hosts.leader();
    await hosts.end([killed], 'SIGKILL');
    await allWrite('after the kill');
    hosts.launch(killed);
    await hosts.settle();
    // node-redis listens at one sentinel, and by default does not notice that this sentinel is frozen. It takes the first one.
    const target = killed === 2 ? 1 : 2;
    await hosts.until(
      'the transfer',
      async () =>
        (await hosts.ask(0, 'CHAOS', 'transfer', `${target}`)) !== undefined &&
        (await hosts.leader()) === target,
    );
    await allWrite('after the transfer');
    hosts.signal(target, 'SIGSTOP');
    await allWrite('during the freeze');
  } finally {
    await hosts.close();
    space.remove();
  }
});

runOnPosix(test, 'it needs SIGSTOP');
