/**
 * Tests `raftkv grade` with a whole class. Correct programs are distinguished from wrong ones, programs that cannot be judged are named,
 * and no process or file is left behind.
 */

import { spawn, spawnSync } from 'node:child_process';
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Grade } from '../../tools/challenge/grade/grade.ts';
import { commandLines } from '../helpers/processes.ts';
import { RAFTKV } from '../helpers/serve.ts';
import { writeFiles } from '../tools/challenge/course/lab-folder.ts';
import { tarOf } from '../tools/challenge/grade/archives.ts';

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

const gradeEcho = (cwd: string) =>
  spawnSync('node', [RAFTKV, 'grade', 'class', '--challenge', '1', '--time-limit', '1', '--json'], {
    cwd,
    encoding: 'utf8',
  });

run('a name may pass a student, who fails only if all programs fail', () => {
  const [right, wrong] = [program('', RIGHT), program('', 'answer(message, { echo: 1 });')];
  const lacksLibrary = "import 'no-such-library';";
  const ofClass = ['ada_11_501_a.mjs', 'bob_12_502_a.mjs'].map(name => ({ name, text: right }));
  type Files = Readonly<Record<string, string | Buffer>>;
  const handIns: readonly (readonly [
    Files,
    outcome: Grade['outcome'],
    file: string | null,
    text?: RegExp,
  ])[] = [
    [{ 'echo.mjs': wrong, 'main.mjs': right }, 'passed', 'main.mjs'],
    [{ 'echo.mjs': right, 'main.mjs': wrong }, 'passed', 'echo.mjs'],
    [{ 'a.mjs': right, 'b.mjs': right }, 'passed', 'a.mjs'],
    [{ 'echo.mjs': wrong, 'b.mjs': wrong, 'library.mjs': '' }, 'failed', 'echo.mjs'],
    [{ 'echo.mjs': wrong, 'plot.mjs': lacksLibrary }, 'failed', 'echo.mjs'],
    [{ 'echo.mjs': wrong, 'echo (1).mjs': right }, 'not tested', null, /echo \(1\)\.mjs: PASS/],
    [{ 'echo.mjs': wrong, 'main.mjs': lacksLibrary }, 'not tested', null, /no-such-library/],
    [{ 'demo/echo.mjs': right, 'mine.mjs': wrong }, 'not tested', null],
    [
      { 'node.mjs': 'throw new Error()', 'mine.mjs': lacksLibrary },
      'not tested',
      'node.mjs',
      /no-such-library/,
    ],
    [{ 'class.tar': tarOf(ofClass) }, 'not tested', null, /several students/],
    [{ 'node.mjs': wrong, 'later.tar': tarOf([{ name: 'node.mjs', text: right }]) }, 'not tested', null],
  ];
  const cwd = mkdtempSync(join(folder, 'several-'));
  for (const [at, [files]] of handIns.entries()) writeFiles(join(cwd, 'class', `s${at}`), files);
  const { grades } = JSON.parse(gradeEcho(cwd).stdout) as { readonly grades: readonly Grade[] };
  for (const [at, [files, outcome, file, text = /./]] of handIns.entries()) {
    const grade = grades.find(({ name }) => name === `s${at}`);
    const row = JSON.stringify(grade);
    assert.equal([grade?.outcome, grade?.file], [outcome, file], row);
    assert.match(row, text);
    if (!('class.tar' in files)) for (const name of Object.keys(files)) assert.match(row, name);
  }
});

run('grade replaces only its own unedited files, and only their owner can read them', () => {
  const cwd = writeFiles(mkdtempSync(join(folder, 'edited-')), {
    'class/ada.mjs': program('', RIGHT),
    'grades/ada.mjs/feedback.txt': 'well done',
  });
  const pathOf = (name: string): string => join(cwd, 'grades', name);
  assert.equal([gradeEcho(cwd).status, gradeEcho(cwd).status], [0, 0]);
  assert.is(readFileSync(pathOf('ada.mjs/feedback.txt'), 'utf8'), 'well done');
  const written = readdirSync(pathOf(''), { recursive: true, encoding: 'utf8' }).filter(
    name => statSync(pathOf(name)).isFile() && !name.endsWith('feedback.txt'),
  );
  assert.equal(new Set(written.map(name => statSync(pathOf(name)).mode & 0o777)), new Set([0o600]));
  for (const name of [
    'grades.csv',
    'grades.json',
    'index.html',
    'ada.mjs/report.html',
    'ada.mjs/node-logs/n0.log',
  ]) {
    appendFileSync(pathOf(name), '17 points');
    const { status, stderr } = gradeEcho(cwd);
    assert.is(status, 2, name);
    assert.match(stderr, `${name}: this file has been edited`);
    assert.ok(readFileSync(pathOf(name), 'utf8').endsWith('17 points'));
    rmSync(pathOf(name));
  }
  assert.is(gradeEcho(cwd).status, 0);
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
  assert.match(readFileSync(join(folder, 'limited', grade?.page ?? ''), 'utf8'), 'after 10 s (--max-time)');
});

run('an archive that may be cut off gets no failing grade', () => {
  const cut = (source: string): Buffer => tarOf([{ name: 'node.mjs', text: source }]).subarray(0, -1024);
  const handIns = writeFiles(mkdtempSync(join(folder, 'cut-')), {
    'ada.tar': cut(program('', RIGHT)),
    'bob.tar': cut(`${program('', RIGHT)}import './helper.mjs';`),
  });
  const words = ['grade', handIns, '--challenge', '1', '--report', mkdtempSync(join(folder, 'cut-report-'))];
  const { stdout } = spawnSync('node', [RAFTKV, ...words], { encoding: 'utf8' });
  assert.match(stdout, /ada.*PASS/);
  assert.match(stdout, /bob.*no end marker/);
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
