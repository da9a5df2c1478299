/** Tests the runner of the searches with real processes. */
import * as assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import { processInfo } from '../../../src/base/system/process-table.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { eventually } from '../../helpers/serve.ts';
import { summaryText } from './report.ts';
import { ROWS } from './sample-table.ts';
import { type Plan, shareTime } from './share-time.ts';
import { Sweep } from './sweep.ts';

const test = suite('the runner of the searches');
const cursorFolder = mkdtempSync(join(tmpdir(), 'raftkv-cursors-'));
test.after(() => rmSync(cursorFolder, { recursive: true }));

/** The deadline comes when the output matches `until`. */
async function search(names: string, plan: Partial<Plan> = {}, until = /blocks/) {
  const stop = new AbortController();
  let output = '';
  const tallies = await shareTime(
    ROWS.filter(({ name }) => names.split(' ').includes(name)),
    {
      table: new URL('./sample-table.ts', import.meta.url).href,
      signal: stop.signal,
      jobs: 1,
      turnMs: HANG_MS,
      hangMs: HANG_MS,
      cursorFolder,
      onOutput: text => {
        output += text;
        if (until.test(output)) stop.abort();
      },
      onFailure: ({ failure }) => failure && rmSync(failure.folder, { recursive: true }),
      ...plan,
    },
  );
  return { output, summary: summaryText(tallies), failure: tallies[0]?.failure?.text ?? '' };
}

const MAIN = join(import.meta.dirname, '../main.ts');
const main = (...args: string[]) => spawnSync(process.execPath, [MAIN, ...args], { encoding: 'utf8' });

test('each row gets a turn, and each run a new seed', async () => {
  const { output, summary } = await search('passes lacks', { turnMs: 1 }, /(seed \d+\n){3}/);
  assert.ok(new Set(output.match(/\d+/g)).size >= 3);
  assert.match(summary, /^ok +passes .* seeds passed\nnot run lacks .* needs a program\n/);
  assert.match(summary, /\n1 passed, 0 failed, 1 skipped$/);
});

test('the printed seed repeats a failure', async () => {
  const { summary, failure } = await search('throws');
  const seed = Number(/^failed: npm run search -- throws --seed (\d+)$/m.exec(summary)?.[1]);
  assert.ok(failure.includes(`bug at ${seed}.`));
  assert.equal((await search('throws', { seed })).failure, failure);
});

test('a row fails if it exits, leaves a rejection or does not load, and the other rows continue', async () => {
  const { summary } = await search('passes exits rejects broken missing-file', { seed: 1, jobs: 2 });
  assert.match(summary, /^ok +passes .* 1 seed passed\n.*\n1 passed, 4 failed, 0 skipped$/s);
});

test('a cut run neither passes nor fails, and leaves no process or file', async () => {
  const { summary, output } = await search('blocks');
  assert.match(summary, /no run finished in time\ncut after .* --seed \d+\n0 passed, 0 failed, 1 skipped$/);
  const [, pid, folder = ''] = /blocks (\d+) (.+)/.exec(output) ?? assert.fail(output);
  assert.deepEqual([processInfo(Number(pid)), existsSync(folder)], [null, false]);
});

test('a cut test file leaves no server running', async () => {
  const { output, summary } = await search('blocks-in-file');
  const [, pid] = /blocks (\d+)/.exec(output) ?? assert.fail(summary);
  await eventually('the end of the server', async () => processInfo(Number(pid)) === null || undefined);
});

test('a run that hangs before the deadline fails', async () => {
  assert.match((await search('blocks', { hangMs: 500 }, /never/)).failure, /hangs/);
});

test('a sweep resumes at the case that was cut, also after a run of one chosen case', async () => {
  assert.match((await search('sweep')).summary, /2 of 4 cases passed; stopped at case 3\n.* --case 'c d'\n/);
  assert.equal((await search('sweep', { caseText: 'a' })).output, 'a\n');
  assert.match((await search('sweep')).output, /^blocks/);
  assert.match((await search('sweep', { caseText: 'z' })).summary, /^not run .* no case with "z"/);
});

test('a sweep skips no case that a later one has overtaken, and ends after one round', () => {
  const resume = () => Sweep.resumed(['a', 'b', 'c'], join(cursorFolder, 'overtaken'));
  const first = resume();
  first.pass(0);
  first.pass(2);
  const second = resume();
  assert.deepEqual([second.take(), second.take(), second.take(), second.take()], [1, 2, 0, undefined]);
});

test('the command exits with 0 only if a row has passed', () => {
  assert.equal(main('checker', '--seed', '1').status, 0);
  const { status, stdout } = main('sim', 'hosts', '--minutes', '0.0001', '--jobs', '1');
  assert.equal(status, 1);
  assert.match(stdout, /the time ended before its turn.*\n0 passed, 0 failed, 2 skipped\n$/s);
  for (const args of [['smi'], ['--minutes', 'ten']]) assert.equal(main(...args).status, 2);
});

test('a row names the program that it lacks', () => {
  const programs = {
    'blocked-clients': 'redis-server 8',
    'redis-scripts': 'redis-server 8',
    'lua-agreement': 'lua5.1',
    'etcd-engine': 'etcd',
  };
  const { stdout } = spawnSync(process.execPath, [MAIN, ...Object.keys(programs), '--seed', '1'], {
    encoding: 'utf8',
    env: { ...process.env, PATH: cursorFolder },
  });
  for (const [row, program] of Object.entries(programs))
    assert.match(stdout, new RegExp(`^not run ${row} .* needs ${program}$`, 'm'));
});

test.run();
