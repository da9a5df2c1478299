/**
 * Tests the test runner: its counts, its tiers, that every failure counts, and that no process keeps it waiting.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, cpSync, mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'uvu';
import { freePorts } from './helpers/free-ports.ts';
import { HANG_MS } from './helpers/hang-limit.ts';
import { TestQueue } from './runner/test-queue.ts';
import { isTier, LIST, parseTiers } from './runner/tiers.ts';
import { readTimes, type Times } from './runner/times.ts';

interface Run {
  readonly code: number | null;
  readonly output: string;
  readonly lastLine: string;
  readonly times: Times;
}

const summary = (total: number, passed: number, skipped = 0): string =>
  `console.log('  Total:     ${total}\\n  Passed:    ${passed}\\n  Skipped:   ${skipped}');`;

const FAILS = `${summary(3, 2)} process.exitCode = 1;`;

/** A test that fails only the first time. */
const RECOVERS = `
  import { existsSync, writeFileSync } from 'node:fs';
  const mark = import.meta.dirname + '/ran';
  const again = existsSync(mark);
  writeFileSync(mark, '');
  if (again) { ${summary(2, 2)} } else { ${summary(2, 1)} process.exitCode = 1; }`;

/** A test that never ends, like the server that it has started. */
const HANGS = `
  import { spawn } from 'node:child_process';
  const serve = 'require("net").createServer().listen(0, function () { console.log("port " + this.address().port); })';
  spawn(process.execPath, ['-e', serve], { stdio: 'inherit' });
  setInterval(() => {}, 1_000);`;

/** A test that takes long but regularly prints progress. */
const SLOW = `
  for (let test = 0; test < 13; test++) {
    await new Promise(resolve => setTimeout(resolve, 500));
    console.log('passed');
  }
  ${summary(13, 13)}`;

/** Runs the test runner with test files of these contents. */
async function run(
  files: Readonly<Record<string, string>>,
  timeoutMs = HANG_MS,
  args: readonly string[] = [],
  seed = '',
): Promise<Run> {
  // The folder is inside this project, so that uvu is found.
  using project = mkdtempDisposableSync(join(import.meta.dirname, '../dist/tried-'));
  const directory = join(project.path, 'tests');
  mkdirSync(directory, { recursive: true });
  mkdirSync(join(project.path, 'dist'));
  const tiers = Object.keys(files)
    .filter(name => name !== 'stray')
    .map(name => `${name} ${isTier(name) ? name : 'quick'}\n`);
  writeFileSync(join(project.path, LIST), tiers.join(''));
  copyFileSync(join(import.meta.dirname, 'run.ts'), join(directory, 'run.ts'));
  cpSync(join(import.meta.dirname, 'helpers/hang-limit.ts'), join(directory, 'helpers/hang-limit.ts'));
  cpSync(join(import.meta.dirname, 'runner'), join(directory, 'runner'), {
    recursive: true,
    // The tests of the runner itself do not belong to the run.
    filter: file => !/\.test\.\w+$/.test(file),
  });
  symlinkSync(join(import.meta.dirname, '../src'), join(project.path, 'src'));
  writeFileSync(join(project.path, 'package.json'), '{"type":"module"}');
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, `${name}.test.ts`), text);
  const child = spawn(process.execPath, [join(directory, 'run.ts'), ...args], {
    env: {
      ...process.env,
      RAFTKV_LONG_TESTS: undefined,
      TEST_FILE_TIMEOUT_MS: String(timeoutMs),
      TEST_SEED: seed,
    },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  }
  const code = await new Promise<number | null>(resolve => child.on('close', resolve));
  return { code, output, lastLine: output.trimEnd().split('\n').at(-1) ?? '', times: readTimes(directory) };
}

test('a file that fails only once fails the run; the second run says which file fails again', async () => {
  const once = await run({ passes: summary(4, 4, 1), recovers: RECOVERS });
  assert.equal(once.code, 1);
  assert.equal(once.lastLine, '5 passed, 1 failed, 1 skipped');
  assert.match(once.output, /^failed: recovers.test.ts \(passes alone/m);
  assert.match((await run({ fails: FAILS })).output, /^failed: fails.test.ts \(also fails alone/m);
});

test('npm test runs only the quick tier; --all runs every file in its long form', async () => {
  const files = {
    nightly: summary(1, 1),
    quick: `if (process.env.RAFTKV_LONG_TESTS === '1') { ${summary(100, 100)} } else { ${summary(10, 10)} }`,
  };
  assert.equal((await run(files)).lastLine, '10 passed, 0 failed, 0 skipped');
  assert.equal((await run(files, HANG_MS, ['--all'])).lastLine, '101 passed, 0 failed, 0 skipped');
  assert.equal((await run(files, HANG_MS, ['nightly', 'quick'])).lastLine, '11 passed, 0 failed, 0 skipped');
});

test('the runner records the processor time of each file', async () => {
  const spins = `const before = process.cpuUsage(); while (process.cpuUsage(before).user < 200_000); ${summary(1, 1)}`;
  const { times } = await run({ spins });
  assert.ok((times.short['spins.test.ts']?.processorMs ?? 0) >= 200, JSON.stringify(times));
});

test('more failed files than an accident explains are not run again', async () => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  const { code, output, lastLine } = await run(Object.fromEntries(names.map(name => [name, FAILS])));
  assert.equal(code, 1);
  assert.equal(lastLine, '10 passed, 5 failed, 0 skipped');
  assert.doesNotMatch(output, /alone/);
});

test('the summary counts, not what the tests print; a file without a summary has run no test', async () => {
  const talks = `console.log('Total: 9 Passed: 9'); console.log('  Total:  9'); ${summary(3, 2)}`;
  const { code, output, lastLine } = await run({ talks, silent: '' });
  assert.equal(code, 1);
  assert.equal(lastLine, '2 passed, 2 failed, 0 skipped');
  assert.match(output, /^FAIL silent.test.ts .*no test was run/m);
});

test('a file that hangs is given up, and what it has started ends with it', async () => {
  const { code, output } = await run({ hangs: HANGS }, 2_000);
  assert.equal(code, 1);
  assert.match(output, /killed after 2000 ms without a word/);
  for (const [, port] of output.matchAll(/^port (\d+)$/gm)) {
    const socket = connect(Number(port), '127.0.0.1');
    const outcome = await new Promise(resolve => {
      socket.once('connect', () => resolve('connected'));
      socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code));
    });
    socket.destroy();
    assert.equal(outcome, 'ECONNREFUSED');
  }
});

test('with --no-skips, a skipped test fails the run', async () => {
  const files = { skips: summary(1, 1, 1), silent: `console.log('skipped: needs x'); ${summary(1, 1)}` };
  assert.equal((await run(files)).code, 0);
  const strict = await run(files, HANG_MS, ['--no-skips']);
  assert.deepEqual([strict.code, strict.lastLine], [1, '2 passed, 2 failed, 1 skipped']);
});

test('a filter may be the path of a source file, and a filter without a file is refused', async () => {
  const files = { one: summary(1, 1), other: summary(5, 5) };
  assert.equal((await run(files, HANG_MS, ['tests/one.test.ts'])).lastLine, '1 passed, 0 failed, 0 skipped');
  const { code, lastLine } = await run(files, HANG_MS, ['one', 'ohter']);
  assert.deepEqual([code, lastLine], [2, 'no test file has "ohter" in its path']);
});

test('a random seed is drawn once, so that the second run of a failed file has it too', async () => {
  const remembers = `
    import { existsSync, writeFileSync } from 'node:fs';
    const mark = import.meta.dirname + '/seed-' + Number(process.env.TEST_SEED);
    const isFirst = !existsSync(import.meta.dirname + '/ran');
    if (isFirst) for (const file of [mark, import.meta.dirname + '/ran']) writeFileSync(file, '');
    if (existsSync(mark) && !mark.endsWith('NaN')) { ${FAILS} } else { ${summary(1, 1)} }`;
  const { output } = await run({ remembers }, HANG_MS, [], 'random');
  assert.match(output, /^this run has TEST_SEED=\d+$.*also fails alone/ms);
  assert.match((await run({ remembers }, HANG_MS, [], 'abc')).lastLine, /^TEST_SEED: .* found "abc"$/);
});

test('a file that leaves a timer open is told so', async () => {
  const leaks = `${summary(1, 1)} setInterval(() => {}, 1_000);`;
  assert.match((await run({ leaks }, 3_000)).output, /its tests had ended, so it has left a timer/);
});

test('--tiers and --part choose files, and refuse a mistyped name', async () => {
  const files = {
    quick: summary(1, 1),
    portable: summary(2, 2),
    slow: summary(4, 4),
    nightly: summary(8, 8),
  };
  const lastLine = async (...args: string[]) => (await run(files, HANG_MS, args)).lastLine;
  assert.equal(await lastLine('--tiers', 'portable,slow'), '6 passed, 0 failed, 0 skipped');
  assert.equal(await lastLine('--all', '--part', 'rest'), '15 passed, 0 failed, 0 skipped');
  assert.equal(await lastLine('--all', '--part', 'store'), '0 passed, 0 failed, 0 skipped');
  assert.match(await lastLine('--tiers', 'quick,slwo'), /^--tiers: .* found "quick,slwo"$/);
  assert.match(await lastLine('--all', '--part', 'stroe'), /^--part: .* found "stroe"$/);
});

test('a file that belongs to no tier fails the run', async () => {
  const { code, lastLine } = await run({ quick: summary(1, 1), stray: summary(1, 1) });
  assert.deepEqual([code, lastLine], [2, 'stray.test.ts belongs to no tier: add a line to tests/tiers.txt']);
});

test('reserved ports are free, and no two callers get the same', async () => {
  const [one, other] = await Promise.all([freePorts(25), freePorts(25)]);
  assert.ok(Math.abs(one - other) >= 25, `${one} and ${other}`);
  const server = createServer().listen(one + 24, '127.0.0.1');
  await once(server, 'listening');
  server.close();
});

test('the longest files start first, then the others with their own process', () => {
  const [first, second] = ['long.test.ts', 'less-long.test.ts'];
  const started = (names: readonly string[]): readonly string[] => {
    const queue = new TestQueue(import.meta.dirname, names, parseTiers('less-long slow 5\nlong slow 50'));
    const found: string[] = [];
    for (let next = queue.forOneProcess(); next !== undefined; next = queue.forOneProcess())
      for (let file = next(); file !== undefined; file = next()) found.push(file);
    return found;
  };
  assert.deepEqual(started(['store/raft/log.test.ts', 'run.test.ts', second, first]), [
    first,
    second,
    'run.test.ts',
    'store/raft/log.test.ts',
  ]);
});

/** A test that changes the state of its process and prints in which process it ran. */
const leaves = (name: string, then = ''): string => `
  import { test } from 'uvu';
  test('${name}', () => { console.log('${name} ran in ' + process.pid); ${then} });
  test.run();`;

test('files that start nothing share a process; one that ends it, or leaves something open, fails alone', async () => {
  const { output, lastLine } = await run(
    {
      a: leaves('a'),
      b: leaves('b', 'setInterval(() => {}, 1_000);'),
      c: leaves('c', "setTimeout(() => { throw new Error('late'); }); return new Promise(() => {});"),
      d: leaves('d'),
      e: leaves('e', "throw new Error('wrong');"),
      f: leaves('f'),
      waits: leaves('waits', 'return new Promise(() => {});'),
      starts: `import 'node:child_process';\n${leaves('starts')}`,
    },
    // Even on a busy machine, a process starts in this time.
    8_000,
  );
  assert.match(output, /^ok {3}a.test.ts 1\/1/m);
  assert.match(output, /^FAIL b.test.ts 1\/1 .*killed after 8000 ms/m);
  assert.match(output, /^FAIL c.test.ts .*exit 1/m);
  assert.match(output, /^FAIL e.test.ts 0\/1/m);
  assert.match(output, /^FAIL waits.test.ts .*exit 1/m);
  assert.equal(lastLine, '5 passed, 4 failed, 0 skipped');
});

test('a file that takes longer than the limit is left alone as long as its tests pass', async () => {
  const { lastLine } = await run({ talks: SLOW }, 6_000);
  assert.equal(lastLine, '13 passed, 0 failed, 0 skipped');
});

test('the runner names the test in which a file has crashed', async () => {
  const crashes = `import { suite } from 'uvu';
    const test = suite('some');
    test('the first passes', () => {});
    test('the second crashes', () => new Promise(() => setTimeout(() => { throw new Error('late'); })));
    test.run();`;
  const { output } = await run({ crashes });
  assert.match(output, /^FAIL crashes.test.ts .*\(exit 1, in the test "the second crashes"\)$/m);
  assert.doesNotMatch(output, /the first passes/);
});

test.run();
