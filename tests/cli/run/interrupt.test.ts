/** Tests Ctrl-C during `raftkv run`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { casesOf } from '../../helpers/long-form.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';
import { eventually, RAFTKV } from '../../helpers/serve.ts';

const RUNS = [
  ['wait 50m', '--threads=one'],
  ['at 50m heal', '--threads=one'],
  ['random pause every 1s for 50m', '--threads=many'],
] as const;

for (const [longLine, option] of casesOf(RUNS, 1)) {
  test(`Ctrl-C explains the run, and leaves no history behind: ${longLine} ${option}`, async () => {
    const folder = mkdtempSync(join(tmpdir(), 'raftkv-interrupt-test-'));
    const temporary = join(folder, 'tmp');
    mkdirSync(temporary);
    const lines = ['nodes 3', 'workload register rate 20', 'delay 0 1 1ms', longLine];
    writeFileSync(join(folder, 'long.chaos'), lines.join('\n'));
    const child = spawn(process.execPath, [RAFTKV, 'run', 'long.chaos', '--report', 'out', option], {
      cwd: folder,
      env: { ...process.env, TMPDIR: temporary },
    });
    const ended = once(child, 'close');
    let output = '';
    child.stdout.on('data', data => {
      output += data;
    });
    try {
      await eventually('the fault', async () => output.includes('delay 0 1') || undefined);
      child.kill('SIGINT');
      assert.equal(await ended, [130, null]);
      assert.match(output, /^UNDECIDED long\.chaos.*\n.*\n {2}interrupted\n[\s\S]*again with/m);
      assert.ok(existsSync(join(folder, 'out', 'report.html')));
      assert.equal(
        readdirSync(temporary).filter(name => name.startsWith('raftkv-workload')),
        [],
      );
    } finally {
      child.kill('SIGKILL');
      rmSync(folder, { recursive: true, force: true });
    }
  });
}

runOnPosix(test, 'it sends SIGINT');
