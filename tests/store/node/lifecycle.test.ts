/**
 * Tests clocks and locks through delays and long work, and the node whose data differs.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFERRED } from '../../../src/store/kv/execution/entry-budget.ts';
import { isErrorReply, OK } from '../../../src/store/kv/replies/reply.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import { Cluster, PERFECT, repliesOf } from './cluster.ts';

const SCRIPT_TIME = ['eval', "local t = redis.call('time') return t[1] * 1000 + t[2] / 1000", '0'];
const LONG_SCRIPT = ['eval', 'for i = 1, 12e6 do end', '0'];

/** Makes each entry with long work take `ms` at `node`. */
function slowDown(cluster: Cluster, node: number, ms: number): void {
  const { machine } = cluster.member(node);
  if (machine === null) throw new Error('the node is down');
  const resume = machine.resume.bind(machine);
  machine.resume = pauseSteps => {
    const { executedSteps } = machine;
    const batch = resume(pauseSteps);
    if (machine.executedSteps - executedSteps > 1e6) cluster.nowMs += ms;
    return batch;
  };
}

test('scripts and stream ids show Unix time after the clocks were set, and showed log time below level 7', () => {
  for (const level of [6, 7]) {
    const cluster = new Cluster({ seed: 1, level });
    const leader = cluster.awaitLeader();
    cluster.execute(leader, ['set', 'k', 'v']);
    for (const node of cluster.nodes) node.clockOffsetMs = 60_000;
    cluster.run(7000);
    const [time, id] = cluster.execute(leader, SCRIPT_TIME, ['xadd', 'entries', '*', 'f', 'v']);
    const expectedMs = cluster.nowMs + (level === 7 ? 60_000 : 0);
    for (const shownMs of [Number(time), Number.parseInt(String(id), 10)])
      assert.ok(Math.abs(shownMs - expectedMs) < 600, `level ${level}: ${shownMs - expectedMs} ms off`);
  }
});

test('a follower that hears its leader late keeps the right time', () => {
  const cluster = new Cluster({ seed: 2 });
  const leader = cluster.awaitLeader();
  const follower = (leader + 1) % 3;
  cluster.run(3000);
  cluster.link = (from, to) => (from === leader && to === follower ? { ...PERFECT, delayMs: 3000 } : PERFECT);
  for (let passedMs = 0; passedMs < 12_000; passedMs += 500) {
    cluster.run(500);
    assert.ok(Math.abs(cluster.driver(follower).unixMs - cluster.nowMs) < 100, `after ${passedMs} ms`);
  }
});

test('a batch that is in the log behind long work runs once, with a later stamp', () => {
  for (const offset of [0, 1]) {
    const cluster = new Cluster({ seed: 3 });
    const node = (cluster.awaitLeader() + offset) % 3;
    cluster.converge();
    slowDown(cluster, cluster.awaitLeader(), 100);
    const ids = [
      cluster.submit(node, SCRIPT_TIME, LONG_SCRIPT),
      cluster.submit(node, SCRIPT_TIME, ['incr', 'n']),
    ];
    const [[before] = [], [after, count] = []] = ids.map(id => repliesOf(cluster.awaitOutcome(id)));
    assert.ok(Number(after) - Number(before) >= 100, `${Number(after) - Number(before)} ms later`);
    assert.is(count, 1);
    cluster.converge();
    assert.is(cluster.get(node, 'n'), '1');
  }
});

test('clients that send long work again and again do not starve a postponed batch', () => {
  const cluster = new Cluster({ seed: 3 });
  const leader = cluster.awaitLeader();
  cluster.converge();
  const submitLong = (): number => cluster.submit(leader, ['eval', 'for i = 1, 3e6 do end', '0']);
  let running = [submitLong(), submitLong()];
  const small = cluster.submit(leader, ['incr', 'n']);
  for (let ended = 0; !cluster.outcomes.has(small); cluster.step()) {
    ended += running.filter(id => cluster.outcomes.has(id)).length;
    assert.ok(ended <= 2, 'only the two earlier scripts go first');
    running = running.map(id => (cluster.outcomes.has(id) ? submitLong() : id));
  }
  assert.equal(repliesOf(cluster.awaitOutcome(small)), [1]);
});

test('a node that starts from a snapshot after long work postpones the same batches as its peers', () => {
  const cluster = new Cluster({ seed: 3 });
  const leader = cluster.awaitLeader();
  const follower = (leader + 1) % 3;
  cluster.execute(follower, LONG_SCRIPT);
  assert.ok(cluster.control(follower, { kind: 'snapshot' }).ok);
  cluster.kill(follower);
  cluster.start(follower);
  cluster.execute(leader, ['incr', 'n']);
  cluster.converge();
  assert.is(cluster.get(follower, 'n'), '1');
});

test('the records after long work in their own batch are deferred, and have no effect', () => {
  const cluster = new Cluster({ seed: 3 });
  const node = cluster.awaitLeader();
  const [, lock] = cluster.execute(node, LONG_SCRIPT, ['set', 'lock', 'me', 'px', '1000']);
  assert.is(lock, DEFERRED);
  assert.is(cluster.get(node, 'lock'), null);
});

test('batches in parts wait for a later stamp too, and each runs once and gets its lock', () => {
  const value = 'x'.repeat(1000);
  for (const offset of [0, 1]) {
    const cluster = new Cluster({ seed: 3, limits: { largeBatchBytes: 700 } });
    const node = (cluster.awaitLeader() + offset) % 3;
    cluster.converge();
    slowDown(cluster, cluster.awaitLeader(), 100);
    const large = (key: string): number =>
      cluster.submit(node, SCRIPT_TIME, ['incr', key], ['set', `${key}:lock`, value, 'nx', 'px', '60000']);
    const ids = [cluster.submit(node, SCRIPT_TIME, LONG_SCRIPT), large('a'), large('b')];
    const [[before] = [], ...others] = ids.map(id => repliesOf(cluster.awaitOutcome(id)));
    for (const [after, ...replies] of others) {
      assert.ok(Number(after) - Number(before) >= 100, `${Number(after) - Number(before)} ms later`);
      assert.equal(replies, [1, OK]);
    }
  }
});

test('long work after a lock delays its reply only in the same batch, and the lock is then not granted', () => {
  const cluster = new Cluster({ seed: 3, size: 1 });
  const node = cluster.awaitLeader();
  cluster.converge();
  slowDown(cluster, node, 2000);
  const lock = (key: string): string[] => ['set', key, 'me', 'nx', 'px', '1000'];
  const askedMs = cluster.nowMs;
  const [early, long] = [cluster.submit(node, lock('early')), cluster.submit(node, LONG_SCRIPT)];
  const driver = cluster.driver(node);
  while (!cluster.outcomes.has(early)) if (!driver.turn()) cluster.step();
  assert.equal(repliesOf(cluster.awaitOutcome(early)), [OK]);
  assert.ok(cluster.nowMs - askedMs < 500, `granted after ${cluster.nowMs - askedMs} ms`);
  cluster.awaitOutcome(long);
  const [shared = null] = cluster.execute(node, lock('shared'), LONG_SCRIPT);
  assert.ok(isErrorReply(shared) && shared.text.startsWith('TIMEOUT'));
  const own = "redis.call('set', 'own', 'me', 'nx', 'px', 1000) for i = 1, 12e6 do end return 1";
  assert.equal(cluster.execute(node, ['eval', own, '0']), [1]);
});

test('a lock whose commit took more than half of its TTL is not granted', () => {
  const cluster = new Cluster({ seed: 4, limits: { proposalTimeoutTicks: 1000 } });
  const leader = cluster.awaitLeader();
  const follower = (leader + 1) % 3;
  cluster.run(2000);
  cluster.link = (from, to) => (from === leader && to === follower ? { ...PERFECT, delayMs: 150 } : PERFECT);
  assert.equal(cluster.execute(follower, ['set', 'early', 'me', 'nx', 'px', '200']), [OK]);
  const lock = (key: string, ttl: string): string[] => ['set', key, 'me', 'nx', 'px', ttl];
  const id = cluster.submit(follower, lock('short', '1000'), lock('long', '60000'), [
    'set',
    'cache',
    'v',
    'px',
    '100',
  ]);
  cluster.link = (_from, to) => (to === follower ? { ...PERFECT, delayMs: 900 } : PERFECT);
  const [short = null, ...others] = repliesOf(cluster.awaitOutcome(id));
  assert.ok(isErrorReply(short) && short.text.startsWith('TIMEOUT'));
  assert.equal(others, [OK, OK]);
});

test('long scripts that write nothing cause a snapshot', () => {
  const cluster = new Cluster({ seed: 5, size: 1, limits: { snapshotSteps: 20_000_000 } });
  const node = cluster.awaitLeader();
  const snapshotIndex = (): number => cluster.driver(node).status().raft.snapshotIndex;
  cluster.execute(node, LONG_SCRIPT);
  cluster.run(200);
  assert.is(snapshotIndex(), 0);
  cluster.execute(node, LONG_SCRIPT);
  cluster.until(() => snapshotIndex() > 0, 'a snapshot');
});

test('a script counts towards a snapshot only when the node really compiles it', () => {
  const cluster = new Cluster({ seed: 5, size: 1, limits: { snapshotSteps: 5_000_000 } });
  const node = cluster.awaitLeader();
  const snapshotIndex = (): number => cluster.driver(node).status().raft.snapshotIndex;
  const text = `local a = 0 if a > 0 then ${'a = a + 1 '.repeat(2_000)} end`;
  for (let call = 0; call < 60; call++) cluster.execute(node, ['eval', text, '0']);
  cluster.run(200);
  assert.is(snapshotIndex(), 0);
  for (let call = 0; call < 60; call++) cluster.execute(node, ['eval', `${text} return ${call}`, '0']);
  // The stored scripts would make the snapshot costlier than the replay.
  cluster.execute(node, ['script', 'flush']);
  cluster.until(() => snapshotIndex() > 0, 'a snapshot');
});

/** Returns a cluster whose leader reports other hashes than its followers. */
function withWrongLeader(
  size: number,
  auditTicks = 10,
): { readonly cluster: Cluster; readonly wrong: number } {
  const cluster = new Cluster({ seed: 6, size, limits: { auditTicks } });
  const wrong = cluster.awaitLeader();
  cluster.converge();
  Object.assign(cluster.member(wrong).machine ?? {}, { hash: () => 'wrong' });
  cluster.execute(wrong, ['set', 'k', 'v']);
  return { cluster, wrong };
}

test('a leader whose data differs hands over, and does not lead, answer or make snapshots again', () => {
  const { cluster, wrong } = withWrongLeader(3);
  cluster.until(() => ![null, wrong].includes(cluster.leader()), 'another leader');
  assert.is(cluster.driver(wrong).phase, 'differs');
  const requests = [
    cluster.read(wrong, ['get', 'k'], 'stale'),
    cluster.read(wrong, ['get', 'k']),
    cluster.submit(wrong, ['incr', 'n']),
  ];
  for (const id of requests) assert.is(cluster.awaitOutcome(id).kind, 'refused');
  assert.not.ok(cluster.control(wrong, { kind: 'snapshot' }).ok);
  assert.not.ok(cluster.control(cluster.awaitLeader(), { kind: 'transfer', to: nodeIndex(wrong) }).ok);
  cluster.kill(cluster.awaitLeader());
  assert.is.not(cluster.awaitLeader(), wrong);
});

test('a node whose data differs passes on its longer log, so that a healthy node can lead', () => {
  const { cluster, wrong } = withWrongLeader(3);
  cluster.until(() => ![null, wrong].includes(cluster.leader()), 'another leader');
  const leader = cluster.awaitLeader();
  const healthy = 3 - leader - wrong;
  cluster.cut([leader, wrong]);
  cluster.execute(leader, ['set', 'last', '1']);
  cluster.kill(leader);
  cluster.heal();
  cluster.until(() => cluster.leader() === healthy, 'the healthy node to lead');
  assert.is(cluster.get(healthy, 'last'), '1');
  assert.is(cluster.awaitOutcome(cluster.read(wrong, ['get', 'last'])).kind, 'refused');
});

test('two nodes that disagree go on serving, because neither is known to be wrong', () => {
  const { cluster, wrong } = withWrongLeader(2);
  cluster.until(() => cluster.driver(wrong).comparison?.isDifferent === true, 'the comparison');
  assert.equal(
    cluster.nodes.map(({ running }) => running.phase),
    ['serving', 'serving'],
  );
});

test('any node gets an audit on request, also while a member is down', () => {
  for (const offset of [0, 1]) {
    const cluster = new Cluster({ seed: 7 });
    const leader = cluster.awaitLeader();
    const node = (leader + offset) % 3;
    for (const isDown of [false, true]) {
      if (isDown) cluster.kill((leader + 2) % 3);
      cluster.execute(node, ['incr', 'n']);
      const index = cluster.driver(node).appliedIndex;
      assert.equal(cluster.control(node, { kind: 'audit' }), { ok: true, index });
    }
  }
});

test('a requested audit fails at a node that is outvoted, tied or alone', () => {
  const codes = [3, 2].map(size => {
    const { cluster, wrong } = withWrongLeader(size, 1e9);
    const result = cluster.control(wrong, { kind: 'audit' });
    return [result.ok || result.code, cluster.driver(wrong).phase];
  });
  assert.equal(codes, [
    ['refused', 'differs'],
    ['refused', 'serving'],
  ]);
  const cluster = new Cluster({ seed: 7, size: 2 });
  const node = cluster.awaitLeader();
  cluster.kill(1 - node);
  let code = '';
  cluster.driver(node).control({ kind: 'audit' }, result => {
    code = result.ok ? 'ok' : result.code;
  });
  cluster.run(11_000);
  assert.is(code, 'timeout');
});

test('a leader whose wrong data no audit has found yet sends no snapshot of it', () => {
  const limits = { auditTicks: 1e9, logTailEntries: 1, stateHashEvery: 1e9 };
  const cluster = new Cluster({ seed: 8, size: 4, limits });
  const wrong = cluster.awaitLeader();
  const lagging = (wrong + 1) % 4;
  cluster.kill(lagging);
  for (let count = 0; count < 20; count++) cluster.execute(wrong, ['incr', 'n']);
  assert.ok(cluster.control(wrong, { kind: 'snapshot' }).ok);
  Object.assign(cluster.member(wrong).machine ?? {}, { hash: () => 'wrong' });
  cluster.start(lagging);
  cluster.until(() => cluster.driver(lagging).appliedIndex > 20, 'the lagging node to catch up');
  assert.is(cluster.driver(wrong).phase, 'differs');
  assert.not.ok(cluster.member(wrong).details.some(({ code }) => code === 'snapshot-sent'));
});

test.run();
