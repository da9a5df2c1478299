/**
 * Tests three nodes in a container with little memory. They refuse data that does not fit, and are never killed for lack of memory.
 *
 * @module
 */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { eventually, type Server, startServer, workspace } from '../../helpers/serve.ts';

const test = suite('a small container');
const PORT = await freePorts(10);
const MIB = 2 ** 20;
const VALUE = 'x'.repeat(2_000);
const BATCH = 250;

/** Creates a control group (version 1 or 2) with a memory limit. Returns null if this machine does not allow that. */
function limitedGroup(mebibytes: number): string | null {
  for (const [root, limit] of [
    ['/sys/fs/cgroup/memory', 'memory.limit_in_bytes'],
    ['/sys/fs/cgroup', 'memory.max'],
  ] as const) {
    const group = join(root, `raftkv-test-${process.pid}-${mebibytes}`);
    try {
      mkdirSync(group);
      writeFileSync(join(group, limit), String(mebibytes * MIB));
      return group;
    } catch {
      if (existsSync(group)) rmdirSync(group);
    }
  }
  return null;
}

const [small, tiny] = [limitedGroup(300), limitedGroup(100)];
const limited = small === null || tiny === null ? test.skip : test;
if (small === null || tiny === null)
  process.stdout.write('skipped: needs root and control groups for memory\n');
const space = workspace(3, PORT);

test.after(async () => {
  space.remove();
  for (const group of [small, tiny]) {
    if (group === null) continue;
    await eventually('the end of its processes', async () =>
      readFileSync(join(group, 'cgroup.procs'), 'utf8') === '' ? true : undefined,
    );
    rmdirSync(group);
  }
});

const startIn = (group: string | null): Promise<Server> =>
  startServer([space.config, '--data', space.data], {
    prefix: ['sh', '-c', `echo $$ >'${group}/cgroup.procs'; exec "$@"`, 'sh'],
  });

/**
 * Writes keys until writes are refused, then overwrites them.
 *
 * @returns the number of successful writes
 */
async function fill(): Promise<number> {
  const client = await connect({ host: '127.0.0.1', port: PORT, timeoutMs: HANG_MS });
  let taken = 0;
  let rounds = 0;
  for (let refused = 0; refused < 40 && rounds < 400; rounds++) {
    const first = refused === 0 ? taken : 0;
    const outcomes = await Promise.all(
      Array.from({ length: BATCH }, (_, i) => client.execute(['SET', `key${first + i}`, VALUE])),
    );
    const isRefused = outcomes.some(
      outcome => outcome.kind === 'failed' && /^OOM/.test(outcome.error.message),
    );
    if (isRefused) refused += 1;
    else if (refused === 0) taken += BATCH;
    else refused += 0.25;
  }
  client.close();
  return taken;
}

async function ask(...command: readonly string[]): Promise<unknown> {
  const client = await connect({ host: '127.0.0.1', port: PORT, timeoutMs: HANG_MS });
  const outcome = await client.execute(command);
  client.close();
  return outcome.kind === 'ok' ? plain(outcome.reply) : outcome.error.message;
}

limited('writes are refused in time, reads and deletes go on, also after a restart', async () => {
  const server = await startIn(small);
  const taken = await fill();
  assert.ok(taken > 0);
  assert.is(server.child.exitCode, null, server.output());
  assert.is(await ask('GET', 'key0'), VALUE);
  assert.is(await server.end('SIGTERM'), 0);
  const again = await startIn(small);
  assert.is(await ask('GET', 'key1'), VALUE);
  assert.is(await ask('DEL', 'key1'), 1);
  assert.is(await again.end('SIGTERM'), 0);
});

limited('where not even empty nodes fit the server says so', async () => {
  const refused = await startIn(tiny).then(String, String);
  assert.match(refused, /may use 100 MiB of memory; 3 nodes need \d+ MiB/);
});

test.run();
