/** Tests the commands that write files: each replaces only its own output, and only the owner can read values of a real store. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { PATIENT_REQUESTS, RAFTKV, startServer, workspace } from '../helpers/serve.ts';

const test = suite('written files');
const PORT = await freePorts(3);
const { folder, remove } = workspace(1, PORT, [PATIENT_REQUESTS]);
const at = (name: string): string => join(folder, name);
writeFileSync(at('fine.chaos'), 'nodes 1\nput a 1\n');
writeFileSync(at('bad.chaos'), 'nodes 3\nkill 0\nput a 1\nexpect value of a is 2\n');
test.after(remove);

function raftkv(line: string, umask = '022'): { readonly code: number | null; readonly said: string } {
  const script = `umask ${umask}; "$0" "$1" ${line}`;
  const options = { cwd: folder, encoding: 'utf8', timeout: HANG_MS } as const;
  const { status, stdout, stderr } = spawnSync('sh', ['-c', script, process.execPath, RAFTKV], options);
  return { code: status, said: stdout + stderr };
}

const modeOf = (name: string): string => (statSync(at(name)).mode & 0o777).toString(8);

const SERIES = 'test static --simulated --vary nodes=1,3 --seconds 1 --clients 1 --repeat 1';
const GRADE = 'grade class --challenge 1';
mkdirSync(at('class/ada'), { recursive: true });

/** Commands that choose the names of their files. */
for (const [line, ...files] of [
  ['deploy config.txt --write-container image', 'image/Dockerfile', 'image/private/config/config.txt'],
  ['deploy config.txt --write-container .', 'compose.yaml'],
  [`${SERIES} --report series`, 'series/series.csv'],
  [GRADE, 'grades/grades.csv', 'grades/index.html'],
] as const) {
  test(`${line} replaces its own files until they are edited`, () => {
    for (const time of ['first', 'second']) {
      // The second run writes other content.
      appendFileSync(at('config.txt'), `# ${time}\n`);
      const { code, said } = raftkv(line);
      assert.is(code, 0, said);
    }
    for (const file of files) {
      const own = readFileSync(at(file));
      appendFileSync(at(file), '# mine\n');
      const { code, said } = raftkv(line);
      assert.is(code, 2, said);
      assert.match(said, `${file}: this file has been edited`);
      assert.match(readFileSync(at(file), 'utf8'), /# mine\n$/);
      writeFileSync(at(file), own);
    }
  });
}

for (const [line, file] of [
  ['lab --out lab.html', 'lab.html'],
  ['run fine.chaos --simulated --html run.html', 'run.html'],
  ['run fine.chaos --simulated --report run', 'run/report.html'],
] as const) {
  test(`${line} replaces no foreign page, and follows the umask`, () => {
    mkdirSync(dirname(at(file)), { recursive: true });
    writeFileSync(at(file), '<!doctype html><title>mine</title>');
    assert.match(raftkv(line).said, 'is not a page of raftkv');
    writeFileSync(at(file), '');
    chmodSync(at(file), 0o644);
    for (const time of ['first', 'second']) assert.is(raftkv(line).code, 0, time);
    assert.is(modeOf(file), '644');
  });
}

test('try replaces no foreign calls.jsonl, and serve no foreign ready file', async () => {
  mkdirSync(at('tried'));
  writeFileSync(at('tried/calls.jsonl'), 'mine\n');
  assert.match(raftkv('try --report tried -- true').said, 'is not a list of calls');
  const server = await startServer(['config.txt', '--memory', '--ready-file', 'tried/calls.jsonl'], {
    folder,
  });
  await server.end('SIGTERM');
  assert.is(readFileSync(at('tried/calls.jsonl'), 'utf8'), 'mine\n');
});

test('--shrink gives its script another name after an edit', () => {
  const shrink = (): string => raftkv('run bad.chaos --simulated --shrink').said;
  for (const time of ['first', 'second']) assert.match(shrink(), 'wrote bad.shrunk.chaos', time);
  appendFileSync(at('bad.shrunk.chaos'), '# mine\n');
  assert.match(shrink(), 'wrote bad.shrunk-2.chaos');
});

test('a folder private with other files keeps its mode', () => {
  mkdirSync(at('project/private'), { recursive: true });
  chmodSync(at('project/private'), 0o755);
  writeFileSync(at('project/private/page.html'), '');
  assert.match(
    raftkv('deploy config.txt --write-container project').said,
    'has other files, such as page.html',
  );
  assert.is(modeOf('project/private'), '755');
});

test('a container reads its mount whatever the umask is, and other users do not', () => {
  assert.is(raftkv('deploy config.txt --write-container strict', '077').code, 0);
  const modes = ['private', 'private/config', 'private/config/config.txt'].map(name =>
    modeOf(`strict/${name}`),
  );
  assert.equal(modes, ['700', '755', '644']);
});

test('only files with values of a real store are private', async () => {
  await using _server = await startServer(['config.txt', '--trace', 'real.jsonl'], { folder });
  for (const [line, file, mode] of [
    ['backup - --config config.txt >piped', 'piped', '600'],
    ['run fine.chaos --trace - >piped.jsonl', 'piped.jsonl', '600'],
    [GRADE, 'grades/grades.csv', '600'],
    ['replay piped.jsonl --html new.html', 'new.html', '644'],
    ['replay real.jsonl --html real.html', 'real.html', '600'],
    ['test static --seconds 1 --nodes 1 --report tested', 'tested/report.html', '644'],
    ['test static --seconds 1 --config config.txt --report tested', 'tested/report.html', '600'],
  ] as const) {
    const { code, said } = raftkv(line);
    assert.equal([code, modeOf(file)], [0, mode], `${line}: ${said}`);
  }
});

test.run();
