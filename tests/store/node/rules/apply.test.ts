/** Tests how a node applies committed entries: in bounded turns, with fresh stamps, and without late locks. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readHeader } from '../../../../src/store/kv/batch/batch.ts';
import { HEARTBEAT_MS, Script, withLeader } from '../script/script.ts';
import type { ScriptNode } from '../script/script-node.ts';
import { assertAbout, LONG_SCRIPT, longTransaction, statesOf, times } from '../script/steps.ts';

/** Commits the requests of a single node together, and pauses the node before it applies them. */
function committedTogether<Requests>(node: ScriptNode, send: () => Requests): Requests {
  node.disk.holdSyncs();
  const requests = send();
  node.isPaused = true;
  node.disk.releaseSyncs();
  return requests;
}

test('a turn applies a limited number of commands, and the next turns need no input', () => {
  const { a } = withLeader({ voters: 1, limits: { applyCommandsPerTurn: 4 } });
  const writes = committedTogether(a, () => times(50, () => a.write('incr n')));
  a.turn();
  assert.ok(Number(a.value('n')) < 50);
  a.resume();
  assert.equal(
    writes.flatMap(({ replies }) => replies),
    times(50, index => index + 1),
  );
});

test('a long entry takes several turns, and has no reply before its end', () => {
  const { a } = withLeader({ voters: 1 });
  const write = committedTogether(a, () => a.submit(longTransaction()));
  times(2, () => a.turn());
  assert.equal([a.driver.isWithinEntry, write.state], [true, 'waiting']);
  a.resume();
  assert.equal([write.state, a.value('work')], ['done', '8']);
});

test('the reply to a lock leaves before the next entry runs, which waits only for the next turn', () => {
  const { a } = withLeader({ voters: 1 });
  const writes = committedTogether(a, () => [a.write('set lock me nx px 1000'), a.write('incr n')]);
  a.turn();
  assert.is(statesOf(...writes), 'done waiting');
  a.resume();
  assert.is(statesOf(...writes), 'done done');
});

for (const [ttlMs, delayMs, isGranted] of [
  [1200, 590, true],
  [1200, 610, false],
  [100, 490, true],
  [100, 510, false],
] as const) {
  test(`a lock of ${ttlMs} ms is ${isGranted ? 'granted' : 'withheld'} after ${delayMs} ms, and other replies stay`, () => {
    const { script, a } = withLeader({ voters: 1 });
    a.disk.holdSyncs();
    const write = a.write(`set lock me nx px ${ttlMs}`, 'incr n');
    script.advance(delayMs);
    a.disk.releaseSyncs();
    assert.match(JSON.stringify(write.replies?.[0]), isGranted ? 'OK' : 'outcome unknown');
    assert.is(write.replies?.[1], 1);
  });
}

test('a batch behind long work enters the log again with a new stamp, before newer batches', () => {
  const { script, a, b } = withLeader();
  script.hold({ type: 'AppendEntriesReply' });
  a.write(LONG_SCRIPT);
  const postponed = b.write('append order 1', 'set k v px 1000');
  script.advance(100);
  a.isPaused = true;
  script.heal();
  a.turn();
  a.write('append order 2');
  a.resume();
  assert.equal([postponed.state, a.value('order'), a.read('pttl k').replies], ['done', '12', [1000]]);
  const stampsAt = (node: ScriptNode) => node.entries.slice(1, 4).map(({ data }) => readHeader(data).timeMs);
  assert.equal(stampsAt(a), stampsAt(b));
});

for (const succeeds of [false, true]) {
  test(`a postponed batch outlasts a transfer that ${succeeds ? 'succeeds' : 'fails'}`, () => {
    const { script, a, b } = withLeader();
    if (!succeeds) script.drop({ type: 'TimeoutNow' });
    const replies = script.hold({ type: 'AppendEntriesReply' });
    a.write(LONG_SCRIPT);
    const postponed = a.write('incr n');
    a.control({ kind: 'transfer', to: b.node });
    replies.end();
    assert.equal(script.ended(postponed).replies, [1]);
  });
}

test('within a long entry, a leader stamps nothing and keeps forwarded batches for later', () => {
  const { script, a, b } = withLeader();
  script.hold({ type: 'AppendEntriesReply' });
  a.submit(longTransaction());
  a.isPaused = true;
  script.heal();
  a.turn();
  const { lastIndex } = a.driver;
  const writes = [a.write('incr n'), b.write('incr n')];
  a.turn();
  assert.equal([a.driver.isWithinEntry, a.driver.lastIndex], [true, lastIndex]);
  a.resume();
  assert.is(statesOf(...writes), 'done done');
});

test('within a long entry, a follower still forwards writes and acknowledges entries', () => {
  const { a, b } = withLeader({ voters: 2 });
  b.isPaused = true;
  b.submit(longTransaction());
  for (let turn = 0; turn < 9 && !b.driver.isWithinEntry; turn++) {
    b.turn();
    a.wake();
  }
  b.write('incr n');
  times(2, () => [b.turn(), a.wake()]);
  assert.equal([b.driver.isWithinEntry, a.value('n')], [true, '1']);
});

test('a crash of the state machine names the entry and its commands, but none of their arguments', () => {
  const { a } = withLeader({ voters: 1 });
  a.mayFail = true;
  a.machine.observe({
    keyChanged: () => {
      throw new TypeError('a bug');
    },
    allChanged: () => {},
  });
  assert.is(a.write('set password secret', 'incr n').state, 'unknown');
  assert.is(a.faults[0]?.message, `entry ${a.driver.lastIndex} (SET, INCR) cannot be applied: a bug`);
});

test('during a script, a leader sends its first heartbeat early, and then one in each interval', () => {
  let workedMs = 0;
  const sentAtMs: number[] = [];
  const { script, a } = new Script({ voters: 2 });
  a.restart({
    environment: {
      // Each look at the clock during the script takes 5 ms.
      monotonicMs: () => {
        if (a.machine.isWithinEntry) workedMs += 5;
        return script.nowMs + workedMs;
      },
      flush: () => {
        if (a.machine.isWithinEntry) sentAtMs.push(workedMs);
      },
    },
  });
  script.elect(a);
  a.write(['eval', 'for i = 1, 5e6 do end', '0']);
  assert.ok(sentAtMs.length >= 3, `${sentAtMs}`);
  for (const [count, atMs] of sentAtMs.slice(0, 3).entries())
    assertAbout(atMs, (count + 0.5) * HEARTBEAT_MS, 15);
});

test('a new batch does not pass an uncommitted one that will be postponed', () => {
  const { a, b } = withLeader({ voters: 2 });
  b.disk.holdSyncs();
  a.write(LONG_SCRIPT);
  a.write('append order 1');
  b.disk.finishSyncs();
  a.write('append order 2');
  b.disk.releaseSyncs();
  assert.is(a.value('order'), '12');
});

test('a TTL does not run while the leader replays the log of earlier terms', () => {
  const { script, a } = withLeader({ voters: 1, limits: { applyCommandsPerTurn: 1 } });
  times(60, () => a.write('incr n'));
  a.isPaused = true;
  a.restart();
  a.control({ kind: 'campaign' });
  a.write('set k v px 1000');
  times(3, () => a.turn());
  assert.is(a.driver.role, 'leader');
  script.nowMs += 500;
  a.resume();
  assert.equal(a.read('pttl k').replies, [1000]);
});

test.run();
