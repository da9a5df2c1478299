/**
 * Runs the examples of docs/develop/clients.md unchanged with three nodes.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../src/base/config/load-config.js';
import { type Cluster, startCluster } from '../../src/index.js';
import { HANG_MS } from '../helpers/hang-limit.js';

const test = suite('examples for clients');
const manual = readFileSync(shippedFile('docs/develop/clients.md'), 'utf8');
const PYTHON = '/usr/bin/python3';
let cluster: Cluster;
let ports: readonly number[];

test.before(async () => {
  cluster = await startCluster({ nodes: 3 });
  ports = (await cluster.status()).nodes.map(({ port }) => port);
});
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

test.run();
