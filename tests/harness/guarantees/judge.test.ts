/** Handwritten histories at the edges of the checks. Each allowed history has a twin that is not. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GuaranteeName } from '../../../src/harness/guarantees/guarantees.ts';
import type { Operation } from '../../../src/harness/history/history.ts';
import { runNote } from '../../../src/harness/history/run-notes.ts';
import { judgeHistory } from '../../../src/harness/judge.ts';

/** A call without an end has an unknown outcome. */
const call = (op: string, fromMs: number, toMs: number | null, more: Partial<Operation> = {}): Operation => ({
  client: 0,
  node: 0,
  op: op.includes('/') ? `probe/${op}` : op,
  key: 'k',
  ok: toMs === null ? 'unknown' : true,
  callNs: fromMs * 1e6,
  returnNs: toMs === null ? null : toMs * 1e6,
  ...more,
});

const statusOf = (name: GuaranteeName, ...history: readonly Operation[]): string | undefined =>
  judgeHistory(history).guarantees.find(({ guarantee }) => guarantee === name)?.status;

test('only a read after a write is evidence', () => {
  const put = call('put', 2, 3, { value: 'a' });
  assert.is(statusOf('linearizability', call('get', 0, 1, { output: null }), put), 'not-tested');
  assert.is(statusOf('linearizability', put, call('get', 4, 5, { output: 'a' })), 'held');
});

test('slow calls accuse no TTL', () => {
  const set = (toMs: number) => call('ttl/set', 0, toMs, { value: 1_000, output: 'OK' });
  const alive = call('ttl/get', 9_000, 9_001, { output: '1' });
  assert.is(statusOf('expiry', set(1), alive), 'broken');
  assert.is(statusOf('expiry', set(8_500), alive), 'not-tested');
  assert.is(statusOf('expiry', set(1), alive, runNote('clocks', [])), 'not-tested');
  assert.is(statusOf('expiry', set(1), call('ttl/get', 2, 3, { output: null })), 'broken');
  assert.is(statusOf('expiry', set(1), call('ttl/get', 2, 9_000, { output: null })), 'not-tested');
});

test('a write with an unknown outcome has no place in the order of its connection', () => {
  const rest = [
    call('pipeline/append', 1, 5, { value: '01,', output: 3 }),
    call('pipeline/read', 2, 6, { output: '01,00,' }),
  ];
  assert.is(
    statusOf('connection-order', call('pipeline/append', 0, null, { value: '00,' }), ...rest),
    'held',
  );
  assert.is(
    statusOf('connection-order', call('pipeline/append', 0, 4, { value: '00,', output: 6 }), ...rest),
    'broken',
  );
});

test('a message is owed only to a connected subscriber that it has counted', () => {
  const subscribe = call('channel/subscribe', 0, 1);
  const offer = (node: number, count: number) =>
    call('channel/offer', 2, 3, { client: 1, node, value: 'a', output: count });
  const caughtUp = call('channel/caught-up', 4, 5);
  assert.is(statusOf('no-message-gap', subscribe, offer(1, 1), caughtUp), 'broken');
  assert.is(statusOf('no-message-gap', subscribe, offer(0, 1), caughtUp), 'broken');
  assert.is(statusOf('no-message-gap', subscribe, offer(1, 0), caughtUp), 'not-tested');
  assert.is(statusOf('no-message-gap', subscribe, offer(1, 1)), 'not-tested');
});

test('a release with an unknown outcome may have freed its lock', () => {
  const holders = [
    call('lock/take', 0, 1, { output: 'OK' }),
    call('lock/take', 4, 5, { client: 1, output: 'OK' }),
  ];
  assert.is(statusOf('locks', ...holders), 'broken');
  assert.is(statusOf('locks', ...holders, call('lock/release', 2, null)), 'not-tested');
});

test('an invalidation ahead of the old value does not count', () => {
  const calls = [
    call('cache/get', 0, 4, { output: 'old' }),
    call('cache/change', 1, 2, { client: 1, value: 'new' }),
    call('cache/caught-up', 8, 9),
  ];
  assert.is(statusOf('invalidation', ...calls, call('cache/invalidation', 3, 3)), 'broken');
  assert.is(statusOf('invalidation', ...calls, call('cache/invalidation', 5, 5)), 'held');
});

test('a store that refuses its work gives no evidence', () => {
  const race = (output: readonly string[] | null) => [
    call('watch/exec', 0, 2, { value: 0, output }),
    call('watch/exec', 1, 3, { client: 1, value: 0, output: null }),
  ];
  assert.equal(
    [statusOf('isolation', ...race(null)), statusOf('isolation', ...race(['1']))],
    ['not-tested', 'held'],
  );
  const overrun = [
    call('limit/overrun', 0, 1, { key: 'l', ok: false }),
    call('limit/get', 2, 3, { key: 'l', output: null }),
  ];
  assert.is(statusOf('atomicity', ...overrun, ...race(null)), 'not-tested');
  assert.is(statusOf('atomicity', ...overrun, ...race(['1'])), 'held');
  const denied = call('lock/take', 4, 5, { client: 1, output: null });
  assert.is(statusOf('locks', call('lock/take', 0, null), denied), 'not-tested');
  assert.is(statusOf('locks', call('lock/take', 0, 1, { output: 'OK' }), denied), 'held');
  const change = [
    call('cache/get', 0, 1, { output: 'old' }),
    call('cache/change', 3, 4, { client: 1, value: 'new' }),
  ];
  assert.is(statusOf('invalidation', ...change, call('cache/invalidation', 2, 2)), 'not-tested');
});

test('a probe of a newer version is rejected, not ignored', () => {
  assert.throws(() => judgeHistory([call('future/get', 0, 1)]), /unknown probe future/);
});

test.run();
