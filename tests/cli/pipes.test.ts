/** @module Tests that the readers of a pipe end at Ctrl-C, and refuse an endless input that is not theirs. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readdirSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { runOnPosix } from '../helpers/needs-posix.ts';
import { eventually, RAFTKV } from '../helpers/serve.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkv-pipes-'));
const temporary = mkdtempSync(join(folder, 'tmp-'));
const env = { ...process.env, TMPDIR: temporary };
test.after(() => rmSync(folder, { recursive: true, force: true }));

const LINE = '{"client":1,"op":"put","key":"a","value":"x","ok":true,"call_ns":0,"return_ns":5}\n';
const copies = (): readonly string[] => readdirSync(temporary).filter(name => name.startsWith('raftkv-'));

for (const isNamed of [true, false])
  test(`check of ${isNamed ? 'a named pipe' : 'standard input'} ends at Ctrl-C without a verdict, and removes its copy`, async () => {
    const fifo = join(folder, `fifo-${isNamed}`);
    execFileSync('mkfifo', [fifo]);
    const writer = openSync(fifo, 'r+');
    const child = spawn(process.execPath, [RAFTKV, 'check', isNamed ? fifo : '-'], {
      env,
      timeout: HANG_MS,
      killSignal: 'SIGKILL',
    });
    const said = child.stderr.toArray();
    if (isNamed) writeSync(writer, LINE);
    else child.stdin.write(LINE);
    await eventually('the copy', async () => copies()[0]);
    child.kill('SIGINT');
    assert.equal(await once(child, 'exit'), [null, 'SIGINT']);
    closeSync(writer);
    assert.match((await said).join(''), 'no verdict');
    assert.equal(copies(), []);
  });

for (const [line, message] of [
  ['raftkv check /dev/zero', 'a zero byte'],
  ['yes | raftkv check -', 'line 1'],
  ['raftkv replay /dev/zero --html page.html', 'a zero byte'],
  ['raftkv status /dev/zero', 'a zero byte'],
  ['raftkv run - --simulated </dev/zero', 'a zero byte'],
] as const)
  test(`${line} is refused`, () => {
    const command = line.replace('raftkv', `"${process.execPath}" "${RAFTKV}"`);
    const { status, stderr } = spawnSync('sh', ['-c', command], {
      env,
      cwd: folder,
      encoding: 'utf8',
      timeout: HANG_MS,
    });
    assert.match(stderr, message);
    assert.is.not(status, 0);
    assert.equal(copies(), []);
  });

runOnPosix(test, 'it needs named pipes and signals');
