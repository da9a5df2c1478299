/** @module Tests when the timeouts of idle workers end, and how their next waits are gathered. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SharedTimeouts } from '../../../../src/store/engine/waiting/shared-timeouts.ts';
import { Calls } from '../../../helpers/stubs.ts';
import { ScriptedStore } from './scripted-store.ts';

/** The clock shows 30 ms. */
function setUp() {
  const store = new ScriptedStore();
  const calls = new Calls();
  const timeouts = new SharedTimeouts(store);
  const start = (name: string, timeoutMs: number) =>
    timeouts.start(timeoutMs, isShared => calls.add(name, isShared ? 'shared' : 'alone'));
  const begin = (name: string, timeoutMs: number) => timeouts.begin(timeoutMs, () => calls.add(name));
  store.pass(30);
  return { store, calls, timeouts, start, begin };
}

test('a timeout ends at the next multiple of the longest step that is at most a tenth of it', () => {
  for (const [timeoutMs, endMs] of [
    [1, 31],
    [999, 1029],
    [1000, 1100],
    [1070, 1100],
    [1071, 1200],
    [1999, 2100],
    [2000, 2200],
    [60_000, 60_200],
  ] as const) {
    const { store, calls, start } = setUp();
    start('a', timeoutMs);
    assert.equal(store.timers, [endMs - 30], `${timeoutMs}`);
    store.pass(endMs - 30);
    assert.is(calls.take(), 'a alone');
  }
});

test('long timeouts with the same end share one timer, but short ones do not', () => {
  const { store, calls, start } = setUp();
  start('a', 1000);
  start('b', 1050);
  start('c', 1100);
  for (const name of ['d', 'e']) start(name, 500);
  assert.equal(store.timers, [500, 500, 1070, 1170]);
  store.pass(2000);
  assert.is(calls.take(), 'd alone; e alone; a shared; b shared; c alone');
});

test('the timer runs until the last of its timeouts is cancelled', () => {
  const { store, calls, start } = setUp();
  start('short', 500)();
  const [first, second] = [start('a', 1000), start('b', 1000)];
  first();
  first();
  assert.equal(store.timers, [1070]);
  second();
  assert.equal(store.timers, []);
  start('c', 1000);
  store.pass(2000);
  assert.is(calls.take(), 'c alone');
});

test('a repeated cancellation does not separate later timeouts with the same end', () => {
  const { store, calls, start } = setUp();
  const cancel = start('a', 1000);
  cancel();
  start('b', 1000);
  cancel();
  start('c', 1000);
  store.pass(2000);
  assert.is(calls.take(), 'b shared; c shared');
});

test('a timer that has fired is neither cancelled nor used again', () => {
  const calls = new Calls();
  const due: (() => void)[] = [];
  const timeouts = new SharedTimeouts({
    nowMs: () => 0,
    later: (_delayMs, action) => {
      due.push(action);
      return () => calls.add('cancel');
    },
  });
  const cancel = timeouts.start(1000, () => calls.add('a'));
  due.shift()?.();
  cancel();
  timeouts.start(1000, () => calls.add('b'));
  due.shift()?.();
  assert.is(calls.take(), 'a; b');
});

test('for 10 ms after a shared timeout, the waits with long timeouts begin together', () => {
  const { store, calls, timeouts, begin } = setUp();
  begin('before', 1000);
  timeouts.gather();
  begin('a', 1000);
  begin('short', 999);
  begin('endless', 0);
  store.pass(9);
  timeouts.gather();
  begin('b', 5000);
  assert.equal([calls.take(), store.timers], ['before; short; endless', [1]]);
  store.pass(1);
  begin('after', 1000);
  assert.is(calls.take(), 'a; b; after');
});

test.run();
