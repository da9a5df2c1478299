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
import { HANG_MS } from '../helpers/hang-limit.ts';
import { casesOf } from '../helpers/long-form.ts';
import { eventually } from '../helpers/serve.ts';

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

/** Returns an example with the ports of this cluster. */
function exampleNamed(name: string): string {
  const code = new RegExp(`<!-- example: ${name} -->\\n\`\`\`\\w+\\n([\\s\\S]*?)\`\`\``).exec(manual)?.[1];
  if (code === undefined) throw new Error(`docs/develop/clients.md has no example ${name}`);
  return code.replace(/\b500([123])\b/g, (_, node: string) => String(ports[Number(node) - 1]));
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
  /** The loop replaces the example from this text on. It prints a dot for each write. */
  readonly from: string;
  readonly loop: string;
}

const IN_NODE = {
  command: [process.execPath, '--input-type=module', '-e'],
  from: 'await redis.set',
  loop: `for (;; await new Promise(done => setTimeout(done, 200)))
    await redis.set('city', 'Oslo').then(() => process.stdout.write('.'), console.error);`,
};

const inPython = (python: string): readonly Writer[] => [
  {
    example: 'python',
    command: [python, '-uc'],
    from: 'store.set',
    loop: `import redis, time
while not time.sleep(0.2):
    try: store.set("city", "Oslo"); print(end=".")
    except redis.RedisError: pass`,
  },
  {
    example: 'exactly-once',
    command: [python, '-uc'],
    from: 'print(once',
    loop: `for n in range(1, 10000):
    assert once(n, "INCR", f"count{session}") == n
    print(end="."); time.sleep(0.2)`,
  },
];

const IN_PHP: Writer = {
  example: 'php',
  command: ['php', '-r'],
  from: '$redis = connectToMaster',
  loop: `for (;; usleep(200000)) try {
    $redis ??= connectToMaster();
    if ($redis->set('city', 'Oslo')) echo '.'; else $redis = null;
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

function startWriter({ example, command: [program = '', ...flags], from, loop }: Writer) {
  const [setUp, rest] = exampleNamed(example).replace('<?php', '').split(from);
  assert.ok(rest, `${example} has no "${from}"`);
  const child = spawn(program, [...flags, `${setUp}${loop}`], { cwd: import.meta.dirname });
  const writer = { name: `${example} in ${program}`, child, writes: 0, errors: '' };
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
    const writers = WRITERS.map(startWriter);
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

test.run();
