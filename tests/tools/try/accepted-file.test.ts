/**
 * Tests a job in CI from red to green and back: the file of accepted findings, and the cases in which `try` itself could be the cause.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inLongForm } from '../../helpers/long-form.ts';
import { RAFTKV } from '../../helpers/serve.ts';

const test = suite('accepted findings');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
test.after(() => rmSync(folder, { recursive: true }));
symlinkSync(resolve(import.meta.dirname, '../../../node_modules'), join(folder, 'node_modules'));
const FILE = join(folder, 'raftkv-accepted.txt');

function tryWith(lines: readonly string[], flags: readonly string[] = [], env = {}) {
  const begin = "const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});";
  writeFileSync(
    join(folder, 'shop.cjs'),
    [begin, '(async () => {', ...lines, 'redis.disconnect(); })();'].join('\n'),
  );
  const words = [
    'try',
    '--nodes',
    '1',
    '--faults',
    'reply',
    '--shorten',
    '0',
    ...flags,
    process.execPath,
    'shop.cjs',
  ];
  const { status, stdout, stderr } = spawnSync(process.execPath, [RAFTKV, ...words], {
    cwd: folder,
    encoding: 'utf8',
    env: { ...process.env, ...env },
  });
  return { status, text: stdout + stderr };
}

const [AUDIT, CHARGE] = ["await redis.rpush('audit', 'login');", "await redis.incrby('owes', 5);"];

test('a committed file makes the job green, survives moved lines, and lets a new finding fail', () => {
  const first = tryWith([AUDIT], ['--accept-all']);
  assert.is(first.status, 0);
  assert.match(first.text, '    sent-twice: RPUSH audit at shop.cjs:3\n');
  assert.match(
    readFileSync(FILE, 'utf8'),
    /^(#.*\n)+sent-twice:rpush in shop\.cjs at `await redis\.rpush\('audit', 'login'\)`\n$/,
  );
  const moved = tryWith(['', '', AUDIT]);
  assert.is(moved.status, 0, moved.text);
  assert.match(moved.text, 'accepted: 1 finding');
  const { status, text } = tryWith([CHARGE]);
  assert.is(status, 1, text);
  assert.match(text, /✗ a retry took effect twice:\n {4}INCRBY owes at shop\.cjs:3\n/);
  assert.match(text, /no longer occur.*:\n {4}sent-twice:rpush in shop\.cjs at /);
});

inLongForm(test)(
  'an entry hides no other line, also with the same code, and stays if its fault was not tried',
  () => {
    assert.is(tryWith([AUDIT, AUDIT]).status, 1);
    const before = readFileSync(FILE, 'utf8');
    assert.is(tryWith([AUDIT], ['--accept-all', '--faults', 'delay', '--runs', '1']).status, 0);
    assert.is(readFileSync(FILE, 'utf8'), before);
  },
);

test('--accept-all removes the entries that no longer occur, and keeps the comments of a file from Windows', () => {
  writeFileSync(
    FILE,
    '\uFEFF# ours\r\nsent-twice:rpush:audit in ./shop.cjs:3  # harmless\r\nhang:get:old\r\nsent-twice:incr in shop.cjs\r\n',
  );
  assert.is(tryWith([AUDIT, CHARGE], ['--accept-all']).status, 0);
  assert.is(
    readFileSync(FILE, 'utf8'),
    "# ours\nsent-twice:rpush:audit in ./shop.cjs:3  # harmless\nhang:get:old\nsent-twice:incrby in shop.cjs at `await redis.incrby('owes', 5)`\n",
  );
});

inLongForm(test)('--accept-all with --test keeps the entries of the other tests', () => {
  writeFileSync(FILE, 'hang:get:other\n');
  writeFileSync(join(folder, 'read.cjs'), "module.exports = redis => redis.get('a');");
  const lines = ["await require('node:test')('reads', () => require('./read.cjs')(redis));"];
  const { status, text } = tryWith(lines, ['--accept-all', '--test', 'reads']);
  assert.equal([status, readFileSync(FILE, 'utf8')], [0, 'hang:get:other\n'], text);
});

test('a file that has other lines is refused with the line, and is not overwritten', () => {
  writeFileSync(FILE, '# ours\ntwice\n');
  const { status, text } = tryWith([AUDIT], ['--accept-all']);
  assert.equal([status, readFileSync(FILE, 'utf8')], [2, '# ours\ntwice\n']);
  assert.match(text, /raftkv-accepted\.txt:2: expected a finding/);
  rmSync(FILE);
});

test('a program that fails only with the hook runs without it, and Yarn 1 gets a warning', () => {
  const lines = ["await redis.get('a');", "if (process.env.NODE_OPTIONS?.includes('hook')) process.exit(3);"];
  const { status, text } = tryWith(lines, [], { npm_config_user_agent: 'yarn/1.22.22 npm/? node/v20' });
  assert.is(status, 0, text);
  assert.match(text, 'goes on as with --no-source-lines');
  assert.match(text, 'Yarn 1 drops the options');
});

test.run();
