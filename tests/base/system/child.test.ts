/**
 * Tests that child processes are found and ended, with /proc or with `ps`.
 *
 * @module
 */
import { once } from 'node:events';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Child } from '../../../src/base/system/child.ts';
import { processInfo } from '../../../src/base/system/process-table.ts';
import { isMissingProgram } from '../../../src/base/system/search-path.ts';
import { Watchdog } from '../../../src/base/system/watchdog.ts';
import { until } from '../../cluster/echo-process.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';

const test = suite('child processes');

/** Starts a second process, prints its id, and waits. */
const parentOf = (detached: boolean): readonly string[] => [
  '-e',
  `const wait = 'setTimeout(() => {}, ${2 * HANG_MS})';
  console.log(String(child_process.spawn(process.execPath, ['-e', wait], { detached: ${detached}, stdio: 'ignore' }).pid));
  eval(wait);`,
];

const printedPid = async (child: Child): Promise<number> => Number(await once(child.stdout, 'data'));

test('the watchdog kills a whole process group', async () => {
  const watchdog = new Watchdog(null);
  const child = new Child(process.execPath, parentOf(false), { watchdog });
  const second = await printedPid(child);
  await watchdog.end();
  assert.is((await child.exited).signal, 'SIGKILL');
  assert.ok(await child.isGoneWithin(HANG_MS));
  assert.is(processInfo(second), null);
});

test('a daemon that has left the group is listed and ended with its child', async () => {
  const child = new Child(process.execPath, parentOf(true), { followsDaemons: true });
  const daemon = await printedPid(child);
  const processes = child.processes();
  child.signalFirst('SIGKILL');
  await child.finished(HANG_MS);
  assert.equal(
    processes.map(({ pid }) => pid),
    [child.pid, daemon],
  );
  await until('the end of the daemon', () => processInfo(daemon) === null);
});

test('a program that does not exist ends with the error of its start', async () => {
  const { code, error } = await new Child('no-such-program', []).finished(HANG_MS);
  assert.equal([code, isMissingProgram('no-such-program', error)], [null, true]);
});

test('the process table knows the parent, the memory and the processor time', () => {
  const own = processInfo(process.pid);
  assert.is(own?.parent, process.ppid);
  assert.ok((own?.residentBytes ?? 0) > 10 * 2 ** 20);
  assert.ok(Number.isFinite(own?.processorMs));
});

runOnPosix(test, 'it needs process groups, and /proc or ps');
