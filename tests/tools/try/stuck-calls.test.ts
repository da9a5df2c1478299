/**
 * Tests that the hook tells a call that can never settle from one that a timer may still end.
 *
 * @module
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SourceLines } from '../../../tools/try/source-lines.ts';

test('a process is stuck on a call only if it has no timer, also none that is unreferenced', async () => {
  const server = createServer(socket => socket.resume().on('error', () => {}));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const options = { ...(server.address() as object), family: 4, host: '127.0.0.1', protocol: 2 };
  const quiet = JSON.stringify({ ...options, enableReadyCheck: false, disableClientInfo: true });
  const [timed, stuck] = [new SourceLines(), new SourceLines()];
  const start = (hooks: SourceLines, timer: string) =>
    spawn(process.execPath, ['-e', `new (require('ioredis'))(${quiet}).get('a'); ${timer}; console.log()`], {
      cwd: import.meta.dirname,
      env: { ...process.env, ...hooks.preloadedIn({}) },
    });
  const first = start(timed, 'setTimeout(() => {}, 600000).unref()');
  await once(first.stdout, 'data');
  const second = start(stuck, '');
  try {
    while (stuck.annotate([]).hookReport?.isStuck !== true && second.exitCode === null) await sleep(100);
    assert.equal([second.exitCode, timed.annotate([]).hookReport?.isStuck], [null, false]);
  } finally {
    for (const child of [first, second]) child.kill();
    for (const each of [timed, stuck, server]) each.close();
  }
});

test('the hook notes the timers that are set at the exit, with their owners', async () => {
  const hooks = new SourceLines();
  const code = `new (require('ioredis'))({ lazyConnect: true, commandTimeout: 7000, enableOfflineQueue: true, Connector: class { connect() { return new Promise(() => {}); } } }).get('a');
    clearTimeout(setTimeout(() => {}, 5000));
    require('node:timers/promises').setTimeout(60000);
    process.exit(0)`;
  const env = { ...process.env, ...hooks.preloadedIn({}) };
  await once(spawn(process.execPath, ['-e', code], { cwd: import.meta.dirname, env }), 'exit');
  const { atMs = 0, timers = [] } = hooks.annotate([]).timerNotes?.at(-1) ?? {};
  hooks.close();
  assert.equal(
    timers.map(({ ms, isOwn, dueAtMs }) => [ms, isOwn, dueAtMs > atMs]),
    [
      [7000, false, true],
      [60_000, true, true],
    ],
  );
});

async function waitsOfService(program: string, option: string, code: string) {
  const hooks = new SourceLines(undefined, true);
  const env = { ...process.env, ...hooks.preloadedIn({}) };
  const [exitCode] = await once(spawn(program, [option, code], { env }), 'exit');
  const { timerNotes, hookReport } = hooks.annotate([]);
  hooks.close();
  const { timers = [], isPartial = false } = timerNotes?.at(-1) ?? {};
  return { exitCode, hookReport, isPartial, waitsMs: timers.map(({ ms }) => ms).sort((a, b) => a - b) };
}

test('a service notes its timers also without a known client', async () => {
  const noted = await waitsOfService(process.execPath, '-e', 'setTimeout(() => {}, 300000).unref()');
  assert.equal(noted, { exitCode: 0, hookReport: undefined, isPartial: false, waitsMs: [300_000] });
});

const hasPython = spawnSync('python3', ['-c', '']).status === 0;

(hasPython ? test : test.skip)('a service in Python notes each kind of long wait', async () => {
  const code = `import asyncio, signal, threading, time
class Worker: pause = time.sleep
Worker().pause(0.01)
condition = threading.Condition()
with condition:
    threading.Thread(target=lambda: [condition.acquire(), condition.notify(), condition.release()]).start()
    condition.wait(200)
asyncio.new_event_loop().call_later(300, print)
signal.signal(signal.SIGALRM, lambda *_: exit(0))
signal.alarm(1)
time.sleep(400)`;
  const { waitsMs, ...rest } = await waitsOfService('python3', '-c', code);
  assert.equal(rest, { exitCode: 0, hookReport: undefined, isPartial: true });
  assert.equal(waitsMs, [200_000, 300_000, 400_000]);
});

test.run();
