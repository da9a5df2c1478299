/**
 * Tests that `inspect` and `restore` say whether the data of a file will fit, and what a wrong file is.
 *
 * @module
 */

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { planMemory } from '../../../src/cluster/common/threads/memory-plan.ts';
import { threadMemory } from '../../../src/cluster/common/threads/thread-memory.ts';
import { autoLimitBytes } from '../../../src/cluster/node-worker/node-limit.ts';
import { openHistory } from '../../../src/harness/history/history-source.ts';
import type { DataSize } from '../../../src/ops/backup/data-size.ts';
import { fitOf, hostBytesPerNode } from '../../../src/ops/backup/fit.ts';
import { loadBackup } from '../../../src/ops/backup/load-backup.ts';
import { rdbLength, rdbText } from '../../../src/store/kv/rdb/rdb-text.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { RAFTKV, type Ran } from '../../helpers/serve.ts';

const MIB = 2 ** 20;
const GIB = 2 ** 30;
let folder = '';
test.before(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-fit-'));
});
test.after(() => rmSync(folder, { recursive: true, force: true }));

function fileOf(name: string, content: string): string {
  writeFileSync(join(folder, name), content, 'latin1');
  return join(folder, name);
}

const dumpOf = (records: string): string => fileOf('dump.rdb', `REDIS0009${records}\xff${'\0'.repeat(8)}`);
const string = (key: string, value: string): string => `\x00${rdbText(key)}${rdbText(value)}`;
const hash = (key: string, value: string): string =>
  `\x04${rdbText(key)}${rdbLength(1)}${rdbText('field')}${rdbText(value)}`;

function raftkv(args: readonly string[], options: readonly string[] = []): Ran {
  const env = { ...process.env, NODE_OPTIONS: options.join(' ') };
  const ran = spawnSync(process.execPath, [RAFTKV, ...args], { encoding: 'utf8', cwd: folder, env });
  return { code: ran.status, stdout: ran.stdout, stderr: ran.stderr };
}

test('a key that no command could name is refused, and the lines that inspect prints make it fit', () => {
  const dump = dumpOf(string('k'.repeat(70_000), 'v') + hash('profile', 'x'.repeat(9_000_000)));
  const refused = raftkv(['restore', dump, '--data', 'keys', '--nodes', '1']);
  assert.is(refused.code, 1);
  assert.match(refused.stderr, /nothing was written.*\n.*70000 bytes.*«max_key_bytes: 70000»\n.*--config/);
  assert.not(existsSync(join(folder, 'keys')));
  const { stdout, code } = raftkv(['inspect', dump]);
  assert.is(code, 0);
  assert.match(stdout, /largest key: 70000 bytes .* element: 9000000 bytes \(in "profile"\)/);
  const lines = stdout.match(/(?<=^ {2})max_.*/gm) ?? [];
  assert.equal(lines, ['max_key_bytes: 70000', 'max_value_bytes: 9000000']);
  const config = fileOf('wide.txt', ['num_of_nodes_in_each_aws: 1', ...lines].join('\n'));
  const restored = raftkv(['restore', dump, '--data', 'keys', '--config', config, '--json']);
  assert.equal([restored.code, JSON.parse(restored.stdout).configLines], [0, []]);
});

test('inspect fails for a key that no config allows', () => {
  const { code, stdout } = raftkv(['inspect', dumpOf(string('k'.repeat(MIB + 1), 'v'))]);
  assert.equal([code, /rename or delete the key/.test(stdout)], [1, true]);
});

test('a file beyond the heap is refused with an estimate near the measured need', () => {
  const dump = dumpOf(Array.from({ length: 80_000 }, (_, user) => hash(`user:${user}`, 'ann')).join(''));
  const refused = raftkv(['restore', dump, '--data', 'heap', '--nodes', '1'], ['--max-old-space-size=64']);
  assert.is(refused.code, 1, refused.stderr);
  assert.match(refused.stderr, /does not fit into memory.*NODE_OPTIONS/);
  assert.not(existsSync(join(folder, 'heap')));
  const { size } = JSON.parse(raftkv(['inspect', dump, '--json']).stdout) as { size: DataSize };
  assert.ok(size.memoryBytes > 80 * MIB && size.memoryBytes < 160 * MIB, `${size.memoryBytes}`);
  const estimate = Number(/about (\d+) MiB/.exec(refused.stderr)?.[1]) * MIB;
  assert.ok(Math.abs(estimate / size.memoryBytes - 1) < 0.3, refused.stderr);
});

const sizeOf = (bytes: number): DataSize => ({
  memoryBytes: bytes,
  heapBytes: bytes,
  dataBytes: bytes,
  largestKey: null,
  largestValue: null,
});

test('data is refused if its nodes cannot hold it, and gets a warning if they would reject writes', () => {
  const memory = { bytes: 24 * GIB, isLimited: false };
  const verdict = (gib: number, nodes: number): string => {
    const fit = fitOf(sizeOf(gib * GIB), { limits: DEFAULT_CONFIG, nodes, memory }, false);
    return fit.refusals.length > 0 ? 'refused' : fit.warnings.length > 0 ? 'warned' : 'fits';
  };
  assert.equal(
    [verdict(5.3, 1), verdict(8, 1), verdict(17, 1), verdict(2, 3), verdict(5, 3), verdict(6, 3)],
    ['fits', 'warned', 'refused', 'fits', 'warned', 'refused'],
  );
});

test('a host with the memory that is printed has a data limit above the data', () => {
  const plan = planMemory(3, { bytes: 3 * hostBytesPerNode(300 * MIB), isLimited: true });
  const bytes = autoLimitBytes(plan, threadMemory().heapLimitBytes);
  assert.ok(bytes > 300 * MIB && bytes < 330 * MIB, `${bytes}`);
});

test('data above data_limit_mb is refused, except the backup of a cluster that was full', () => {
  const cluster = { limits: { ...DEFAULT_CONFIG, dataLimitMb: 100 }, nodes: 1 };
  const refusals = (mib: number, isOwn: boolean): number =>
    fitOf(sizeOf(mib * MIB), cluster, isOwn).refusals.length;
  assert.equal(
    [
      refusals(99, false),
      refusals(101, false),
      refusals(101, true),
      refusals(132, true),
      refusals(160, true),
    ],
    [0, 1, 0, 0, 1],
  );
  assert.equal(fitOf(sizeOf(200 * MIB), cluster, false).configLines, ['data_limit_mb: 250']);
});

const AOF = '*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$7\r\nhunter2\r\n';

test('a wrong file is named for what it is', () => {
  mkdirSync(join(folder, 'appendonlydir'));
  const files = {
    'an append-only file of Redis': fileOf('a', AOF),
    'the manifest of an append-only': fileOf(
      'appendonlydir/a.aof.manifest',
      'file a.1.base.rdb seq 1 type b\n',
    ),
    'a folder with an append-only file': join(folder, 'appendonlydir'),
    'a tar archive': fileOf('t', `${'dump.rdb'.padEnd(257, '\0')}ustar\x0000`),
    'a zip archive': fileOf('z', 'PK\x03\x04'),
    'an xz file: pipe it through unxz': fileOf('x', '\xfd7zXZ\0'),
    'a config file of Redis': fileOf('c', '# comment\n\nrequirepass hunter2\n'),
  };
  for (const [name, file] of Object.entries(files)) assert.throws(() => loadBackup(file), new RegExp(name));
});

test('no command prints the password of a redis.conf or the values of an append-only file', async () => {
  const files = {
    'config file of Redis': fileOf('redis.conf', 'requirepass hunter2\nport 6379\ncluster-enabled yes\n'),
    'append-only file': fileOf('appendonly.aof', AOF),
  };
  for (const [name, file] of Object.entries(files)) {
    for (const args of [
      ['serve'],
      ['serve', '--memory', '--port', String(await freePorts(10)), '--matrix'],
      ['check'],
      ['inspect'],
    ]) {
      const { code, stdout, stderr } = raftkv([...args, file]);
      assert.ok(code === 1 || code === 2, args.join(' '));
      assert.match(stderr, name);
      assert.not.match(stdout + stderr, 'hunter2');
    }
  }
});

test('a redis.conf with a byte order mark or in UTF-16 is named, and its password is not printed', async () => {
  const text = 'requirepass hunter2\r\n';
  const utf16 = Buffer.from(`\ufeff${text}`, 'utf16le');
  for (const bytes of [Buffer.from(`\ufeff${text}`), utf16, utf16.subarray(2), Buffer.from(utf16).swap16()]) {
    const file = fileOf('saved.conf', bytes.toString('latin1'));
    assert.throws(() => loadBackup(file), /config file of Redis/);
    assert.match(await openHistory(file).then(String, String), /config file of Redis/);
  }
});

test.run();
