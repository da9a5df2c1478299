/**
 * Runs one table of programs through `raftkv try`, `explore` and `--spawn`, and expects the same verdict from all three.
 *
 * Each program also runs in disguise: with renamed keys, a TTL of a year, and reworded errors. The three take turns with the disguise.
 * `RAFTKV_PROGRAMS=all` runs both forms through all three.
 *
 * @module
 */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { casesOf } from '../../helpers/long-form.ts';
import { ExploreError, startRedis } from '../../helpers/start-redis.ts';
import { tryResult } from '../../helpers/try-result.ts';
import { isRedisInstalled } from '../../store/kv/redis-process.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const HELPERS = ['patiently.mjs', 'plain-connection.mjs'];

/** A file of `examples/programs` or a program of `verdicts.mjs`, the name or prefix of its key, its fault, and its verdict. */
const PROGRAMS: readonly (readonly [name: string, key: string, fault: string, verdict: string])[] = [
  ['counter-twice.mjs', 'sold', 'break before reply of 5th incr', 'fail'],
  ['passes-on', 'data', 'break before reply of next get', 'pass'],
  ['job-twice.mjs', 'mails', 'break before reply of 5th lpush', 'fail'],
  ['stalls', 'data', 'break before reply of next rpoplpush', 'pass'],
  ['swallows', 'data', 'break before reply of next set', 'fail'],
  ['claims', 'data', 'break before reply of next set', 'fail'],
  ['cart', 'data', 'break before reply of 2nd rpush', 'fail'],
  ['invoices', 'data', 'break before reply of next rpush', 'fail'],
  ['signal', 'data', 'break before reply of next rpop', 'pass'],
  ['loads-once', 'data', 'cause noscript at next evalsha', 'fail'],
  ['subscribes-once', 'data', 'cause break-others at next set', 'fail'],
  ['repeats', 'data', 'break before reply of next get', 'pass'],
  ['job-once.mjs', 'mails', 'break before reply of 5th evalsha', 'pass'],
  ['counter-once.mjs', 'sold', 'break before reply of 5th sadd', 'pass'],
  ['lock-by-two.mjs', 'lock', 'break before reply of 2nd del', 'fail'],
  ['lock-by-one.mjs', 'lock', 'break before reply of 5th evalsha', 'pass'],
  ['pay-twice.mjs', 'charges', 'delay 600ms of next get paid:3', 'fail'],
  ['pay-once.mjs', 'charges', 'delay 600ms of next set paid:3', 'pass'],
  ['mail-new-id.mjs', 'mails', 'break before reply of 5th hset', 'fail'],
  ['mail-same-id.mjs', 'mails', 'break before reply of 5th hset', 'pass'],
  ['page-of-other.mjs', 'address', 'delay 1250ms of next get', 'fail'],
  ['page-of-own.mjs', 'address', 'delay 1250ms of next get', 'pass'],
];

const test = suite('the same verdicts');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
test.after(() => rmSync(folder, { recursive: true }));
cpSync(join(ROOT, 'examples/programs'), folder, { recursive: true });
cpSync(join(ROOT, 'tests/e2e/programs/verdicts.mjs'), join(folder, 'verdicts.mjs'));
symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));

/** Returns the file and the arguments of the program. */
function wordsOf(name: string, key: string, isDisguised: boolean): readonly string[] {
  const [file, args] = name.endsWith('.mjs') ? [name, []] : ['verdicts.mjs', [name]];
  if (!isDisguised) return [join(folder, file), ...args];
  // A lock gets the name of data, and data the name of a lock or a signal.
  const renamed = key === 'lock' ? 'price' : 'leader-lock:marker';
  const source = readFileSync(join(folder, file), 'utf8')
    .replace(new RegExp(`(?<=['\`])${key}(?=[':])`, 'g'), renamed)
    .replace(/^process\.exit\(0\);$/m, '');
  assert.match(source, renamed);
  const path = join(folder, `disguised-${name.replace('.mjs', '')}.mjs`);
  writeFileSync(
    path,
    `import { PlainConnection as Plain } from './plain-connection.mjs';
    console.error('ok: logs ECONNRESET, NOSCRIPT and an AssertionError');
    process.on('uncaughtException', () => (console.error('The shop is not available'), process.exit(1)));
    ${source}
    await new Plain().call(['EXPIRE', '${renamed}', '31536000'], 30_000);
    process.exit(0);`,
  );
  return [path, ...args];
}

async function explored(words: readonly string[], fault: string): Promise<string> {
  await using server = await startRedis();
  const { hostname, port } = new URL(server.url);
  const env = { ...process.env, REDIS_URL: server.url, REDIS_HOST: hostname, REDIS_PORT: port };
  const body = async (): Promise<void> => {
    const { stdout } = await promisify(execFile)(process.execPath, words, { env });
    // A function has no output, so the test checks the pages that `try` compares.
    assert.not.match(stdout, /^page of (\w+): (?!\1)\w+@/m);
  };
  try {
    await server.explore(body, { schedule: [`clients ${fault}`], timeoutMs: HANG_MS });
    return 'pass';
  } catch (error) {
    if (!(error instanceof ExploreError)) throw error;
    return error.code === 'explore-failed' ? 'fail' : 'undecided';
  }
}

const tried =
  (...flags: readonly string[]) =>
  async (words: readonly string[], fault: string): Promise<string> =>
    (await tryResult({ program: [process.execPath, ...words], fault, flags })).verdict;

const EXECUTORS = Object.entries({
  try: tried(),
  explore: explored,
  ...(isRedisInstalled(7) ? { spawn: tried('--spawn', 'redis-server') } : {}),
});
const isAll = process.env.RAFTKV_PROGRAMS === 'all';

test('the table has every program of the examples', () => {
  const files = [...PROGRAMS.map(([name]) => name).filter(name => name.endsWith('.mjs')), ...HELPERS];
  assert.equal(readdirSync(join(ROOT, 'examples/programs')).sort(), files.sort());
});

for (const [row, [name, key, fault, verdict]] of (isAll ? PROGRAMS : casesOf(PROGRAMS, 1)).entries()) {
  test(`${name}: ${verdict}`, async () => {
    const forms = [wordsOf(name, key, false), wordsOf(name, key, true)] as const;
    const turns = isAll ? [0, 1] : [0];
    for (const turn of turns) {
      const runs = EXECUTORS.map(async ([executor, verdictOf], at) => {
        const isDisguised = (at === row % EXECUTORS.length) === (turn === 0);
        const label = `${executor}${isDisguised ? ', in disguise' : ''}`;
        return [`${label}: ${await verdictOf(forms[isDisguised ? 1 : 0], fault)}`, `${label}: ${verdict}`];
      });
      const results = await Promise.all(runs);
      assert.equal(
        results.map(([found]) => found),
        results.map(([, wanted]) => wanted),
      );
    }
  });
}

test.run();
