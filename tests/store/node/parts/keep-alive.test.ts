/** @module Tests which messages a node sends during long work, and when. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { KeepAlive } from '../../../../src/store/node/keep-alive.js';
import { stub } from '../../../helpers/stubs.js';
import { CallRecorder } from './call-recorder.js';

/** Node 1 in term 2, whose commit index is 7. */
function setUp(leader: number, heartbeatMs = 40) {
  const calls = new CallRecorder();
  const time = { nowMs: 0 };
  const progress = [9, 5, 8].map((match, at) => ({ id: at + 1, match }));
  const keepAlive = new KeepAlive(
    stub({
      raft: {
        id: 1,
        term: 2,
        leader,
        commitIndex: 7,
        takeCatchUp: () => ['entries'],
        status: () => ({ progress }),
      },
      outbox: calls.part('outbox', 'add', 'flush'),
      host: { monotonicMs: () => time.nowMs },
      heartbeatMs,
    }),
  );
  const workAt = (nowMs: number) => {
    time.nowMs = nowMs;
    keepAlive.working();
    return calls.take();
  };
  /** Works at each of these times, and returns those at which messages leave. */
  const sendTimes = (...times: readonly number[]) => times.filter(nowMs => workAt(nowMs).length > 0);
  return { keepAlive, workAt, sendTimes };
}

test('the first messages leave after half a heartbeat interval or 25 ms, and later ones once per interval', () => {
  assert.equal(setUp(2).sendTimes(1000, 1019, 1020, 1059, 1060), [1020, 1060]);
  assert.equal(setUp(2, 100).sendTimes(1000, 1024, 1025, 1124, 1125), [1025, 1125]);
});

test('each turn counts its own work, up to its last messages', () => {
  const { keepAlive, sendTimes } = setUp(2);
  sendTimes(1000, 1020, 1065, 1070);
  assert.is(keepAlive.workedMs, 65);
  keepAlive.turnBegins();
  assert.is(keepAlive.workedMs, 0);
  assert.equal([sendTimes(2000, 2020), keepAlive.workedMs], [[2020], 20]);
});

test('while the clock stands still, every 32nd call of a turn sends', () => {
  const { keepAlive, workAt } = setUp(2);
  const sendingCalls = (count: number) =>
    Array.from({ length: count }, (_, at) => at + 1).filter(() => workAt(1000).length > 0);
  assert.equal(sendingCalls(70), [32, 64]);
  keepAlive.turnBegins();
  assert.equal(sendingCalls(32), [32]);
});

test('a leader sends entries and heartbeats, a follower a reply, and none of them confirms a read', () => {
  const sentWith = (leader: number) => {
    const { workAt } = setUp(leader);
    workAt(0);
    return workAt(20);
  };
  const envelope = { from: 1, term: 2, readSequence: 0 };
  assert.equal(sentWith(0), [['outbox.flush']]);
  assert.equal(sentWith(3), [
    ['outbox.add', { type: 'HeartbeatReply', ...envelope, to: 3 }],
    ['outbox.flush'],
  ]);
  assert.equal(sentWith(1), [
    ['outbox.add', 'entries'],
    ['outbox.add', { type: 'Heartbeat', ...envelope, to: 2, commit: 5 }],
    ['outbox.add', { type: 'Heartbeat', ...envelope, to: 3, commit: 7 }],
    ['outbox.flush'],
  ]);
});

test.run();
