/**
 * Tests `raftkv grade` with a whole class. Correct programs are distinguished from wrong ones, programs that cannot be judged are named,
 * and no process or file is left behind.
 */

import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Watchdog } from '../../src/base/system/watchdog.js';
import { chooseProgram } from '../../tools/challenge/grade/choose-program.js';
import type { Grade } from '../../tools/challenge/grade/grade.js';
import { HANG_MS } from '../helpers/hang-limit.js';
import { commandLines } from '../helpers/processes.js';
import { RAFTKV } from '../helpers/serve.js';
import { writeFiles } from '../tools/challenge/course/lab-folder.js';
import { tarOf } from '../tools/challenge/grade/archives.js';

const test = suite('grade');
const run = process.platform === 'linux' ? test : test.skip;
const folder = mkdtempSync(join(tmpdir(), 'raftkv-grade-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const MARK = `left-${process.pid}`;
const START = `#!/usr/bin/env node
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import { createInterface } from 'node:readline';
const held = [];
const answer = ({ src, dest, body }, fields) =>
  console.log(JSON.stringify({ src: dest, dest: src, body: { ...fields, type: body.type + '_ok', in_reply_to: body.msg_id } }));
createInterface({ input: process.stdin }).on('line', line => {
  const message = JSON.parse(line);
  const { type, echo } = message.body;
`;
/** Source of a program, with its code for `init` and for every other request. */
const program = (atInit: string, atEcho: string): string =>
  `${START}  if (type === 'init') { answer(message, {}); ${atInit} }\n  else { ${atEcho} }\n});\n`;

const RIGHT = 'answer(message, { echo });';
const CLASS: Readonly<Record<string, readonly [files: Readonly<Record<string, string>>, result: RegExp]>> = {
  'Ada <b>': [{ 'node.mjs': program('', RIGHT) }, /^PASS$/],
  wrong: [{ 'main.mjs': program('', 'answer(message, { echo: 1 });') }, /^FAIL: changed/],
  hangs: [{ 'main.mjs': program('', '') }, /^hangs: no answer/],
  'forgets in_reply_to': [
    {
      'main.mjs': program(
        '',
        "console.log(JSON.stringify({ src: message.dest, dest: message.src, body: { type: 'echo_ok', echo } }));",
      ),
    },
    /^no answer that its clients understand: node 0: line 2: expected in_reply_to .* missing for c1$/,
  ],
  'does not start': [{ 'main.mjs': 'this is no program' }, /^does not start: .*SyntaxError/],
  floods: [
    { 'main.mjs': program("setInterval(() => console.log('x\\n'.repeat(5_000)), 10);", RIGHT) },
    /^floods: node 0: /,
  ],
  daemon: [
    {
      'main.mjs': program(
        `spawn('sh', ['-c', 'sleep 600; : ${MARK}'], { detached: true, stdio: 'ignore' }).unref();`,
        RIGHT,
      ),
    },
    /^PASS$/,
  ],
  'library beside the program': [
    { 'node.mjs': '', 'solution.mjs': program('', RIGHT), 'test.sh': '' },
    /^PASS$/,
  ],
  source: [{ 'go.mod': 'module x' }, /^no program, but go\.mod: build it first/],
  several: [{ 'one.mjs': '', 'two.mjs': '' }, /^several programs \(one\.mjs, two\.mjs\): --run/],
};

const UNTESTABLE: Readonly<Record<string, string>> = {
  'does not start': 'did not run',
  source: 'no program',
  several: 'no program',
};

const isRunning = (mark: string): boolean => commandLines().some(line => line.includes(mark));

run('each program gets its line and its page, and none leaves a process', () => {
  const programs = join(folder, 'class');
  for (const [name, [files]] of Object.entries(CLASS)) {
    mkdirSync(join(programs, name), { recursive: true });
    for (const [file, text] of Object.entries(files)) {
      writeFileSync(join(programs, name, file), text);
      if (name === 'wrong') chmodSync(join(programs, name, file), 0o755);
    }
  }
  const report = join(folder, 'grades');
  const words = [
    'grade',
    programs,
    '--challenge',
    '1',
    '--time-limit',
    '6',
    '--memory',
    '600',
    '--report',
    report,
    '--json',
  ];
  const { stdout, stderr } = spawnSync('node', [RAFTKV, ...words], { encoding: 'utf8' });
  const { grades } = JSON.parse(stdout || '{"grades":[]}') as {
    readonly grades: readonly Grade[];
  };
  assert.is(grades.length, Object.keys(CLASS).length, stderr);
  for (const { name, result, isMet, outcome, why } of grades) {
    const [, wanted] = CLASS[name] ?? [];
    assert.match(result, wanted ?? /nobody of that name/, name);
    assert.is(isMet, result === 'PASS');
    if (name in UNTESTABLE) assert.equal([outcome, why], ['not tested', UNTESTABLE[name]], name);
  }
  assert.not.ok(isRunning(MARK));
  const page = readFileSync(join(report, 'index.html'), 'utf8');
  assert.match(page, 'Ada &lt;b&gt;');
  const summary = JSON.parse(readFileSync(join(report, 'wrong', 'summary.json'), 'utf8')) as {
    program: string;
  };
  assert.is(summary.program, './main.mjs');
});

run('of several programs, only a stated rule chooses one, and the row names the others', async () => {
  const [right, other] = [program('', RIGHT), program('', '')];
  const options = {
    ...{ wrapper: '', startTimeoutMs: HANG_MS, names: ['echo'], takesLabs: false, scratch: folder },
    ...{
      memoryMib: 600,
      timeMs: 60_000,
      watchdog: new Watchdog(mkdtempSync(join(folder, 'watched-'))),
      signal: new AbortController().signal,
    },
  };
  const handIns: readonly (readonly [Readonly<Record<string, string | Buffer>>, string | null])[] = [
    [{ 'node.mjs': other, 'node (1).mjs': right }, null],
    [{ 'starter/node.mjs': other, 'solution.mjs': right }, null],
    [{ 'ada/run.mjs': right, 'bob/node.mjs': other }, null],
    [{ 'ada_11_501_a.mjs': right, 'bob_12_502_a.mjs': '' }, null],
    [{ 'echo.mjs': other, 'echo-2.mjs': right }, null],
    [{ 'node.mjs': other, 'later.tar': tarOf([{ name: 'node.mjs', text: right }]) }, null],
    [{ 'node.mjs': right, 'same.tar': tarOf([{ name: 'node.mjs', text: right }]) }, 'node.mjs'],
    [{ 'echo.mjs': right, 'counter.mjs': other }, 'echo.mjs'],
    [{ 'echo.mjs': other, 'echo (1).mjs': right }, null],
    [{ 'echo.mjs': other, 'echo - Copy.mjs': right }, null],
    [{ 'echo.mjs': other, 'echo_v2.mjs': right }, null],
    [{ 'echo.mjs': other, 'echo_solution.mjs': right }, null],
    [{ 'src/echo.mjs': right, 'src/epidemic_echo.mjs': other, 'src/main.mjs': other }, 'src/echo.mjs'],
    [{ 'echo.mjs': right, [`echo_${'20240115'.repeat(6)}_old.mjs`]: other }, 'echo.mjs'],
    [{ 'run.mjs': "import './node.mjs';", 'node.mjs': right }, 'run.mjs'],
  ];
  for (const [files, wanted] of handIns) {
    const chosen = await chooseProgram(writeFiles(mkdtempSync(join(folder, 'one-')), files), options).catch(
      (error: Error) => ({ file: null, note: error.message }),
    );
    assert.is(chosen.file, wanted, chosen.note);
    if (!('same.tar' in files)) for (const name of Object.keys(files)) assert.match(chosen.note ?? '', name);
  }
  await options.watchdog.end();
});

const SYSTEMS = { with: [], without: ['-r', resolve('tests/runner/without-proc.cjs')] };

for (const [system, nodeFlags] of Object.entries(SYSTEMS)) {
  run(`${system} /proc, the memory limit holds`, () => {
    const programs = writeFiles(join(folder, `${system}-proc`), {
      'class/ada.mjs': program(
        'setInterval(() => held.length < 100 && held.push(Buffer.alloc(1e7, 1)), 10);',
        RIGHT,
      ),
    });
    // A busy machine fills memory slowly. The memory limit ends the test long before this time limit.
    const words = ['grade', 'class', '--challenge', '1', '--memory', '600', '--time-limit', '100', '--json'];
    const { stdout, stderr } = spawnSync('node', [...nodeFlags, RAFTKV, ...words], {
      cwd: programs,
      encoding: 'utf8',
    });
    assert.not.match(stderr, '--memory');
    assert.match(
      (JSON.parse(stdout) as { readonly grades: readonly Grade[] }).grades[0]?.result ?? '',
      /^uses too much memory: \d+ MiB, limit 600 MiB/,
    );
  });
}

run('Ctrl-C ends a class within seconds, and leaves no process and no file', async () => {
  const scratch = join(folder, 'scratch');
  const programs = join(folder, 'interrupted');
  mkdirSync(scratch);
  const mark = `${MARK}-interrupted`;
  for (const name of ['a', 'b']) {
    mkdirSync(join(programs, name), { recursive: true });
    const daemon = `spawn('sh', ['-c', 'sleep 600; : ${mark}'], { detached: true, stdio: 'ignore' }).unref();`;
    writeFileSync(join(programs, name, 'main.mjs'), program(daemon, RIGHT));
  }
  const words = ['grade', programs, '--challenge', '1', '--report', join(folder, 'cut')];
  const child = spawn('node', [RAFTKV, ...words], {
    env: { ...process.env, TMPDIR: scratch },
    stdio: 'ignore',
  });
  const ended = new Promise<number | null>(resolve => child.once('exit', resolve));
  while (!isRunning(mark)) await sleep(100);
  child.kill('SIGINT');
  assert.is(await ended, 1);
  assert.not.ok(isRunning(mark));
  assert.equal(readdirSync(scratch), []);
});

run('a closed terminal keeps the grades so far, and the same command grades only the others', async () => {
  const starts = join(folder, 'starts.txt');
  const gate = join(folder, 'gate');
  const noted = (name: string): string => `fs.appendFileSync('${starts}', '${name}');`;
  const gated = `if (fs.existsSync('${gate}')) ${RIGHT}`;
  const programs = writeFiles(join(folder, 'resumed'), {
    'a.mjs': program(noted('a'), RIGHT),
    'b.mjs': program(noted('b'), gated),
  });
  const report = join(folder, 'resumed-grades');
  const words = [
    RAFTKV,
    'grade',
    programs,
    '--challenge',
    '1',
    '--time-limit',
    '2',
    '--jobs',
    '1',
    '--report',
    report,
  ];
  const rows = (): Grade[] => JSON.parse(readFileSync(join(report, 'grades.json'), 'utf8')) as Grade[];
  writeFileSync(starts, '');
  const child = spawn('node', words, { stdio: 'ignore' });
  const ended = new Promise(resolve => child.once('exit', resolve));
  while (!readFileSync(starts, 'utf8').includes('b')) await sleep(20);
  child.kill('SIGHUP');
  assert.is(await ended, 1);
  const [first, second] = rows();
  assert.ok(first?.file);
  assert.match(second?.result ?? '', 'to resume');
  writeFileSync(gate, '');
  const { stderr, status } = spawnSync('node', words, { encoding: 'utf8' });
  assert.is(status, 0);
  assert.match(stderr, /^resuming: 1 of 2 .*\n2 of 2: b\.mjs: /m);
});

run('a time limit keeps the scenes and the page of the test so far, and is no failing grade', () => {
  const programs = join(folder, 'slow');
  mkdirSync(programs);
  // It answers `init` and nothing else, so the first scene waits for longer than the limit.
  writeFileSync(join(programs, 'ada.mjs'), program('', ''));
  const words = [
    'grade',
    programs,
    '--challenge',
    'raft',
    '--max-time',
    '10',
    '--report',
    join(folder, 'limited'),
    '--json',
  ];
  const { stdout } = spawnSync('node', [RAFTKV, ...words], { encoding: 'utf8' });
  const [grade] = (JSON.parse(stdout) as { readonly grades: readonly Grade[] }).grades;
  assert.equal(
    [grade?.outcome, grade?.page, grade?.scenes?.['no-faults']],
    ['not tested', 'ada.mjs/report.html', 'not reached'],
  );
  assert.match(grade?.result ?? '', 'not finished after 10 s');
});

test('a folder without programs is refused', () => {
  const { status, stderr } = spawnSync(
    'node',
    [RAFTKV, 'grade', join(folder, 'nowhere'), '--challenge', '4'],
    {
      encoding: 'utf8',
    },
  );
  assert.is(status, 2);
  assert.match(stderr, /nowhere.*no such file/);
});

test.run();
