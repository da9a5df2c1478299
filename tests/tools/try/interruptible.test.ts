import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';

const test = suite('interruptible search');

function outputOf(statements: string): string {
  const program = `
    import { interruptibly } from ${JSON.stringify(import.meta.resolve('../../../tools/try/session/interruptible.ts'))};
    const calling = new AbortController();
    process.on('SIGINT', signal => { console.log(signal); calling.abort(); });
    const run = work => interruptibly(work, calling.signal);
    const interrupt = () => process.kill(process.pid, 'SIGINT');
    ${statements}`;
  const options = { encoding: 'utf8', timeout: HANG_MS, killSignal: 'SIGKILL' } as const;
  return spawnSync(process.execPath, ['--input-type=module', '-e', program], options).stdout;
}

test('Ctrl-C ends a computation that never returns, and reaches the handler of the signal', () => {
  const output = outputOf('console.log(await run(() => 7), await run(() => { interrupt(); for (;;); }));');
  assert.is(output, 'SIGINT\n7 null\n');
});

test('a Ctrl-C that came during earlier work is not lost', () => {
  const afterIo = "await (await import('node:fs/promises')).stat('.');";
  assert.is(outputOf(`${afterIo} interrupt(); console.log(await run(() => 7));`), 'SIGINT\nnull\n');
});

runOnPosix(test, 'it needs a SIGINT that a process sends to itself');
