/**
 * Runs the examples of docs/develop/clients.md with three nodes: unchanged, and with their write in a loop while the leader fails.
 *
 * @module
 */
import { spawn, spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { casesOf } from '../helpers/long-form.ts';
import { needsPosix } from '../helpers/needs-posix.ts';
import { eventually } from '../helpers/serve.ts';
import { ALL, addressOf, ThreeHosts } from './three-hosts.ts';

const test = suite('examples for clients');
const manual = readFileSync(shippedFile('docs/develop/clients.md'), 'utf8');
const PYTHON = '/usr/bin/python3';
let cluster: Cluster;
let ports: readonly number[];

async function start(): Promise<void> {
  // Many programs start at once, which must cause no election.
  cluster = await startCluster({
    nodes: 3,
    config: { electionTimeoutMinMs: 1_000, electionTimeoutMaxMs: 1_500 },
  });
  ports = (await cluster.status()).nodes.map(({ port }) => port);
}

test.before(start);
test.after(() => cluster.stop());

type Addresses = (code: string) => string;

const ofCluster: Addresses = code =>
  code.replace(/\b500([123])\b/g, (_, node: string) => String(ports[Number(node) - 1]));

/** The examples have one address and three ports. Three hosts have three addresses and one port. */
const ofHosts =
  (port: number, hosts: readonly number[]): Addresses =>
  code =>
    code
      .replace(
        /"127\.0\.0\.1", 500([123])/g,
        (_, at: string) => `"${addressOf(hosts[Number(at) - 1] ?? 0)}", ${port}`,
      )
      .replace('[5001, 5002, 5003]', JSON.stringify(hosts.map(addressOf)))
      .replace("host: '127.0.0.1', port", `host: port, port: ${port}`)
      .replace("'127.0.0.1', $port", `$port, ${port}`);

function exampleNamed(name: string, withAddresses = ofCluster): string {
  const code = new RegExp(`<!-- example: ${name} -->\\n\`\`\`\\w+\\n([\\s\\S]*?)\`\`\``).exec(manual)?.[1];
  if (code === undefined) throw new Error(`docs/develop/clients.md has no example ${name}`);
  return withAddresses(code);
}

function outputOf(program: string, ending: string, code: string): string {
  const path = join(import.meta.dirname, `client-example-${process.pid}.${ending}`);
  writeFileSync(path, code);
  try {
    const { status, stdout, stderr } = spawnSync(program, [path], { encoding: 'utf8', timeout: HANG_MS });
    assert.is(status, 0, stderr);
    return stdout;
  } finally {
    rmSync(path);
  }
}

const runs = (program: string, ...args: readonly string[]): boolean => {
  const { status, stdout } = spawnSync(program, args, { encoding: 'utf8' });
  return status === 0 && stdout !== '';
};
const withPython = runs(PYTHON, '-c', 'import redis; print(1)') ? test : test.skip;
const withPhp = runs('php', '-r', 'echo class_exists("RedisSentinel");') ? test : test.skip;

test('ioredis', () => assert.is(outputOf(process.execPath, 'mjs', exampleNamed('ioredis')), 'Oslo\n'));

test('node-redis', () => assert.is(outputOf(process.execPath, 'mjs', exampleNamed('node-redis')), 'Oslo\n'));

withPython('redis-py', () => assert.is(outputOf(PYTHON, 'py', exampleNamed('python')), 'Oslo\n'));

withPython('a repeated write is executed once', () =>
  assert.is(outputOf(PYTHON, 'py', exampleNamed('exactly-once')), '5\n5\n10\n'),
);

withPhp('phpredis', () => assert.is(outputOf('php', 'php', exampleNamed('php')), 'Oslo\n'));

interface Writer {
  readonly example: string;
  /** The program, and its flags before the code. */
  readonly command: readonly string[];
  /** The loop replaces the example from this text on. It writes rising numbers to the key `KEY`, and prints a dot for each. */
  readonly from: string;
  readonly loop: string;
}

const IN_NODE = {
  command: [process.execPath, '--input-type=module', '-e'],
  from: 'await redis.set',
  loop: `for (let n = 1; ; n++, await new Promise(done => setTimeout(done, 200)))
    await redis.set('KEY', String(n)).then(() => process.stdout.write('.'), console.error);`,
};

const inPython = (python: string): readonly Writer[] => [
  {
    example: 'python',
    command: [python, '-uc'],
    from: 'store.set',
    loop: `import redis, time
for n in range(1, 10000):
    time.sleep(0.2)
    try: store.set("KEY", n); print(end=".")
    except redis.RedisError: pass`,
  },
  {
    example: 'exactly-once',
    command: [python, '-uc'],
    from: 'print(once',
    loop: `for n in range(1, 10000):
    assert once(n, "INCR", "KEY") == n
    print(end="."); time.sleep(0.2)`,
  },
];

const IN_PHP: Writer = {
  example: 'php',
  command: ['php', '-r'],
  from: '$redis = connectToMaster',
  loop: `for ($n = 1; ; $n++, usleep(200000)) try {
    $redis ??= connectToMaster();
    if ($redis->set('KEY', $n)) echo '.'; else $redis = null;
  } catch (RedisException) { $redis = null; }`,
};

const WRITERS: readonly Writer[] = [
  { example: 'ioredis', ...IN_NODE },
  { example: 'node-redis', ...IN_NODE },
  ...[PYTHON, 'python-redis7']
    .filter(python => runs(python, '-c', 'import redis; print(1)'))
    .flatMap(inPython),
  ...(withPhp === test ? [IN_PHP] : []),
];

function startWriter(
  { example, command: [program = '', ...flags], from, loop }: Writer,
  addresses: Addresses,
) {
  const name = `${example} in ${program}`;
  const [setUp, rest] = exampleNamed(example, addresses).replace('<?php', '').split(from);
  assert.ok(rest, `${example} has no "${from}"`);
  const child = spawn(program, [...flags, `${setUp}${loop.replace('KEY', name)}`], {
    cwd: import.meta.dirname,
  });
  const writer = { name, child, writes: 0, errors: '' };
  child.stdout.on('data', (dots: Buffer) => {
    writer.writes += dots.length;
  });
  child.stderr.on('data', text => {
    writer.errors += text;
  });
  return writer;
}

/** Waits for several writes, because the dot of an earlier one may still be on its way. */
async function writesAgain(writer: ReturnType<typeof startWriter>): Promise<void> {
  const before = writer.writes;
  await eventually(
    `writes of ${writer.name}`,
    async () => writer.writes > before + 2 || writer.child.exitCode !== null || undefined,
  );
  assert.is(writer.child.exitCode, null, writer.errors);
}

const FAULTS = ['kill 0', 'isolate 0', 'disk 0 full', 'disk 0 slow 60s', 'pause 0'];

for (const fault of casesOf(FAULTS, 1)) {
  test(`each example writes again while "${fault}" lasts for the leader, its first sentinel`, async () => {
    await cluster.stop();
    await start();
    await eventually(
      'node 0 to lead',
      async () => (await cluster.execute('transfer 0')).kind === 'done' || undefined,
    );
    await cluster.waitForConverged({ timeoutMs: HANG_MS });
    const writers = WRITERS.map(writer => startWriter(writer, ofCluster));
    try {
      await Promise.all(writers.map(writesAgain));
      assert.is((await cluster.execute(fault)).kind, 'done');
      const beganMs = performance.now();
      await cluster.waitFor(({ leader }) => leader !== null && leader !== 0, { timeoutMs: HANG_MS });
      await Promise.all(writers.map(writesAgain));
      process.stdout.write(`${fault}: all write again after ${Math.round(performance.now() - beganMs)} ms\n`);
    } finally {
      for (const { child } of writers) child.kill('SIGKILL');
    }
  });
}

needsPosix(test, 'it needs SIGSTOP')(
  'each example leaves a frozen leader, and no value goes back when that leader wakes',
  async () => {
    const port = await freePorts(10);
    const hosts = new ThreeHosts(port, ['election_timeout_start: 1', 'election_timeout_end: 1.5']);
    const writers: ReturnType<typeof startWriter>[] = [];
    const valuesAt = async (host: number): Promise<readonly number[]> => {
      await hosts.write(host, 3);
      const values = await eventually('the values', () =>
        hosts.ask(host, 'MGET', ...writers.map(({ name }) => name)),
      );
      return (values as string[]).map(Number);
    };
    try {
      for (const host of ALL) hosts.launch(host);
      await hosts.settle();
      const leader = await hosts.leader();
      const addresses = ofHosts(
        port,
        ALL.map(at => (leader + at) % 3),
      );
      writers.push(...WRITERS.map(writer => startWriter(writer, addresses)));
      await Promise.all(writers.map(writesAgain));
      hosts.signal(leader, 'SIGSTOP');
      await Promise.all(writers.map(writesAgain));
      // A writer that goes on would hide a stale write. A stopped one also keeps its sockets open.
      for (const { child } of writers) child.kill('SIGSTOP');
      const before = await valuesAt((leader + 1) % 3);
      hosts.signal(leader, 'SIGCONT');
      const after = await valuesAt(leader);
      for (const [at, { name }] of writers.entries())
        assert.ok((after[at] ?? 0) >= (before[at] ?? 1), `${name}: ${before[at]} has become ${after[at]}`);
    } finally {
      for (const { child } of writers) child.kill('SIGKILL');
      await hosts.close();
    }
  },
);

test.run();
