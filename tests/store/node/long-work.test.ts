/**
 * Tests nodes that execute a long script or transaction: they keep their leader, and the requests behind it do not time out.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Cluster } from './cluster.ts';
import { messagesIn } from './script/messages.ts';

test('during a script, the leader sends heartbeats and the followers send replies, which confirm no read', () => {
  const cluster = new Cluster({ seed: 91 });
  const leader = cluster.awaitLeader();
  cluster.converge();
  const sent = new Set<string>();
  cluster.onFrame = frame => {
    // No turn ends within an entry of one script, so only the script can have caused this frame.
    if (cluster.driver(frame.from).isWithinEntry) {
      for (const message of messagesIn(frame)) {
        if ('readSequence' in message)
          sent.add(`${message.type} ${frame.from} ${frame.to} ${message.readSequence}`);
      }
    }
  };
  cluster.execute(leader, ['eval', 'for i = 1, 2e7 do end', '0']);
  cluster.converge();
  const followers = [0, 1, 2].filter(node => node !== leader);
  const wanted = followers.flatMap(node => [
    `Heartbeat ${leader} ${node} 0`,
    `HeartbeatReply ${node} ${leader} 0`,
  ]);
  assert.equal([...sent].sort(), wanted.sort());
});

test('during a script, a heartbeat commits no entry that its follower lacks', () => {
  const cluster = new Cluster({ seed: 95 });
  const leader = cluster.awaitLeader();
  cluster.converge();
  const behind = (leader + 1) % 3;
  const { lastIndex } = cluster.driver(behind);
  cluster.cut([behind], [leader, (leader + 2) % 3]);
  const commits = new Set<number>();
  cluster.onFrame = frame => {
    if (frame.to !== behind || !cluster.driver(frame.from).isWithinEntry) return;
    for (const message of messagesIn(frame)) {
      if (message.type === 'Heartbeat') commits.add(message.commit);
    }
  };
  cluster.execute(leader, ['eval', 'for i = 1, 1e7 do end', '0']);
  assert.equal([...commits], [lastIndex]);
});

test('an audit that begins during a transaction waits for its end, and keeps its pauses', () => {
  const cluster = new Cluster({ seed: 96, limits: { auditTicks: 5 } });
  const leader = cluster.awaitLeader();
  const driver = cluster.driver(leader);
  const script = ['eval', "pcall(table.insert, string, -8e6, 1) return redis.call('incr', 'n')", '0'];
  cluster.transact(leader, ...Array.from({ length: 200 }, () => script));
  cluster.until(() => driver.isWithinEntry, 'the transaction has begun');
  const index = driver.lastIndex;
  let ticks = 0;
  for (; driver.isWithinEntry; ticks++) {
    driver.tick();
    driver.turn();
  }
  assert.ok(ticks > 10, `${ticks} ticks`);
  cluster.until(() => driver.comparison?.index === index, 'the audit');
  assert.is(driver.comparison?.isDifferent, false);
});

const LONG_SCRIPT = ['eval', "for i = 1, 1e7 do end redis.call('incr', 'n')", '0'];

test('every follower begins a long script before the leader has ended it', () => {
  const cluster = new Cluster({ seed: 93 });
  const leader = cluster.awaitLeader();
  cluster.run(1000);
  const { applied } = cluster.driver(leader).status().raft;
  cluster.submit(leader, LONG_SCRIPT);
  cluster.until(
    () => cluster.driver(leader).status().raft.applied > applied,
    'the leader has run the script',
  );
  // To the followers, a leader that is still busy looks like this.
  cluster.kill(leader);
  cluster.run(50);
  for (const node of [0, 1, 2].filter(each => each !== leader))
    assert.is(cluster.get(node, 'n', 'stale'), '1');
});

test('after a long script, a write waits as long again for nodes that are slower', () => {
  const cluster = new Cluster({ seed: 94, limits: { proposalTimeoutTicks: 5 } });
  const leader = cluster.awaitLeader();
  const follower = (leader + 1) % 3;
  cluster.converge();
  cluster.onFrame = ({ from }) => {
    if (from === follower && cluster.driver(from).isWithinEntry) cluster.nowMs += 50;
  };
  cluster.submit(leader, LONG_SCRIPT);
  const startMs = cluster.nowMs;
  cluster.until(() => cluster.nowMs > startMs + 500, 'the follower has run the script');
  cluster.cut([leader], [follower], [(leader + 2) % 3]);
  const endMs = cluster.nowMs;
  assert.is.not(cluster.awaitOutcome(cluster.submit(follower, ['incr', 'n'])).kind, 'done');
  assert.ok(cluster.nowMs - endMs > 200);
});

test('a write and a read do not time out while their node executes a long transaction', () => {
  const cluster = new Cluster({
    seed: 92,
    size: 1,
    limits: { proposalTimeoutTicks: 5, readTimeoutTicks: 5 },
  });
  const node = cluster.awaitLeader();
  const driver = cluster.driver(node);
  const script = ['eval', "pcall(table.insert, string, -8e6, 1) return redis.call('incr', 'n')", '0'];
  const transaction = cluster.transact(node, ...Array.from({ length: 200 }, () => script));
  cluster.until(() => driver.isWithinEntry, 'the transaction has begun');
  const ids = [transaction, cluster.submit(node, ['incr', 'n']), cluster.read(node, ['get', 'n'])];
  let ticks = 0;
  for (; driver.isWithinEntry; ticks++) {
    driver.tick();
    driver.turn();
  }
  assert.ok(ticks > 10, `${ticks} ticks`);
  assert.equal(
    ids.map(id => cluster.awaitOutcome(id).kind),
    ['done', 'done', 'done'],
  );
});

test.run();
