/** Tests how a benchmark tells its own load from that of other programs. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { busyText, secondsOfOthers } from '../../bench/busy-machine.ts';
import { processTimesOf } from '../../bench/process-usage.ts';

/** Returns a process with 1 s of its own, and with `childTicks` of ended children. */
const processOf = (pid: number, parent: number, { flags = 0x40_0000, childTicks = 0 } = {}) =>
  processTimesOf(`${pid} (a (b) c) S ${parent} 1 1 0 -1 ${flags} 9 9 9 9 60 40 ${childTicks} 0 20 0 1`);

test('the benchmark, its stores and the kernel are no other programs', () => {
  const own = [processOf(10, 1), processOf(11, 10), processOf(12, 11), processOf(3, 2, { flags: 0x20_8040 })];
  assert.is(secondsOfOthers(own, 10), 0);
});

test('other programs count with their ended children', () => {
  const processes = [processOf(1, 0), processOf(10, 1), processOf(20, 1, { childTicks: 250 })];
  assert.is(secondsOfOthers(processes, 10), 4.5);
});

test('a machine is busy if other programs use more than a fifth of a core', () => {
  assert.is(busyText(0.2), null);
  assert.match(busyText(0.25) ?? '', 'other programs used 0.25 cores');
});

test.run();
