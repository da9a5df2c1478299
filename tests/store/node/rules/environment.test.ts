/** Tests the contract between a driver and its environment: options, ticks, frames, and the end of a node. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readHeader } from '../../../../src/store/kv/batch/batch.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { WAIT_OPCODES } from '../../../../src/store/kv/commands/log-commands.ts';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from '../cluster.ts';
import { frameOf, messagesIn } from '../script/messages.ts';
import { ELECTION_MS, HEARTBEAT_MS, Script, withLeader } from '../script/script.ts';
import { batchOf } from '../script/script-node.ts';
import { statesOf, times } from '../script/steps.ts';

const HEARTBEAT = { type: 'Heartbeat', commit: 0, readSequence: 0 } as const;

/** Returns `BLPOP jobs` as the wait with the id 1. */
function blockingPop() {
  const wait = batchOf([]);
  wait.append(WAIT_OPCODES.wait, [
    '0',
    '',
    '1',
    '1',
    '0',
    String(commandNamed('blpop')?.opcode),
    'jobs',
    '0',
  ]);
  return wait;
}

test('each invalid option is refused by name', () => {
  for (const [options, message] of [
    [{ tickMs: 0 }, /tickMs must be positive/],
    [{ limits: { clientBytes: Number.NaN } }, /clientBytes must be positive/],
    [{ electionTicks: HEARTBEAT_TICKS }, /greater than heartbeatTicks/],
    [{ electionTicksMax: ELECTION_TICKS - 1 }, /electionTicksMax/],
    [{ leaseReads: true, checkQuorum: false }, /leaseReads needs checkQuorum/],
  ] as const)
    assert.throws(() => new Script(options), message);
  withLeader({ voters: 1, electionTicks: HEARTBEAT_TICKS + 1, electionTicksMax: HEARTBEAT_TICKS + 1 });
});

test('ticks that a node could not handle start no election, but ticks that are reported together do', () => {
  const { script, b } = withLeader();
  script.together(() => times(100, () => b.tick()));
  assert.equal(b.sent('PreVote'), []);
  b.tick(b.driver.quietTicks - 1);
  assert.equal(b.sent('PreVote'), []);
  b.tick();
  assert.is(b.sent('PreVote').length, 2);
});

test('a message comes after the ticks that have passed, but before the tick at which the election timeout ends', () => {
  const { script, a, b } = withLeader();
  script.together(() => {
    b.tick(b.driver.quietTicks);
    b.receive(a, HEARTBEAT);
  });
  assert.equal(b.sent('PreVote'), []);
  assert.ok(b.driver.quietTicks >= ELECTION_TICKS - 1);
});

const WAITS: Readonly<Record<string, (script: Script) => void>> = {
  'a write': ({ b }) => b.write('incr n'),
  'a read': ({ b }) => b.read('get n'),
  'an audit': ({ b }) => b.control({ kind: 'audit' }),
  'a full disk': ({ a, b }) => {
    b.disk.becomes('full');
    b.receive(a, { ...HEARTBEAT, term: 9 });
  },
};

for (const [what, begin] of Object.entries(WAITS)) {
  test(`a node that waits for ${what} sleeps only for a batch of ticks`, () => {
    const { script, b } = withLeader({ batchTicks: 2 });
    assert.ok(b.driver.quietTicks > HEARTBEAT_TICKS);
    script.drop();
    begin(script);
    assert.is(b.driver.quietTicks, 2);
  });
}

test('a quiet heartbeat is alone in its frame, and restarts the timeout only at a follower of that leader', () => {
  const { script, a, b, c } = withLeader();
  script.advance(6000);
  const quiet = a.frames.filter(frame => frame.quiet !== undefined);
  assert.equal(
    [
      ...new Set(
        quiet.map(frame =>
          messagesIn(frame)
            .map(({ type }) => type)
            .join(),
        ),
      ),
    ],
    ['Heartbeat'],
  );
  const { term } = a.driver;
  b.tick(10);
  assert.equal(
    [b.driver.onLeaderContact(c.id, term), b.driver.onLeaderContact(a.id, term + 1)],
    [false, false],
  );
  assert.ok(b.driver.onLeaderContact(a.id, term) && b.driver.quietTicks >= ELECTION_TICKS);
});

for (const sharesMemory of [false, true]) {
  const kind = sharesMemory ? 'shared' : 'encoded';

  test(`${kind} frames keep the order of their messages, and all are flushed at the end of the turn`, () => {
    let flushed = 0;
    const { script, a, b } = withLeader();
    b.restart({
      environment: {
        sharesMemory,
        flush: () => {
          flushed = b.frames.length;
        },
      },
    });
    script.advance(HEARTBEAT_MS);
    script.forget();
    script.drop();
    script.together(() => {
      b.receive(a, { type: 'ClockQuery', askedMs: 1, logTimeMs: 0, unixMs: 0 });
      b.write('incr n');
      b.read('get n');
    });
    assert.equal(
      b.frames.flatMap(messagesIn).map(({ type }) => type),
      ['ClockReading', 'Propose', 'ReadIndex'],
    );
    assert.is(flushed, b.frames.length);
    if (!sharesMemory) assert.is(flushed, 1);
  });

  test(`${kind} frames end after a mebibyte and one message, and a leader does not stamp the bytes of the sender`, () => {
    const { script, b } = withLeader({ voters: 2, environment: { sharesMemory } });
    const writes = script.together(() => times(16, () => b.write(['set', 'k', 'v'.repeat(200_000)])));
    assert.ok(writes.every(({ state }) => state === 'done'));
    assert.ok(b.frames.every(({ body }) => body.length <= 2 * 2 ** 20));
    assert.ok(b.lastSent('Propose').entries.every(({ data }) => readHeader(data).timeMs === 0));
  });

  test(`a new incarnation acknowledges no ${kind} frame for the former one`, () => {
    const { script, a, b } = withLeader({ voters: 2, environment: { sharesMemory } });
    b.replaceDisk();
    const write = a.write('incr n');
    script.advance(HEARTBEAT_MS);
    assert.equal([write.state, b.frames], ['waiting', []]);
    assert.ok(b.status.malformed > 0);
  });
}

test('a malformed message, one of another sender, and a snapshot without its bytes are dropped alone and counted', () => {
  const { a, b, c } = withLeader();
  const heartbeat = { ...HEARTBEAT, from: a.id, to: b.id, term: a.driver.term };
  const snapshot = { index: 99, term: 1, confState: a.driver.configuration };
  const frame = frameOf(
    heartbeat,
    { ...heartbeat, from: c.id },
    { ...heartbeat, type: 'InstallSnapshot', snapshot },
    heartbeat,
  );
  b.receiveFrame({ ...frame, kinds: [200, ...frame.kinds.slice(1)] });
  assert.equal([b.status.malformed, b.sent('HeartbeatReply').length], [3, 1]);
});

test('a reply of a stranger does no harm, and a follower forwards no request for the leader', () => {
  const { a, b, c, d } = withLeader();
  a.receive(d, { type: 'HeartbeatReply', readSequence: 0 });
  b.receive(c, { type: 'ReadIndex', term: 0, context: 'x' });
  b.receive(c, { type: 'TransferLeader', term: 0 });
  assert.equal([b.frames.length, a.write('incr n').state], [0, 'done']);
});

test('a message that contradicts the log stops the node', () => {
  const { a, b } = withLeader();
  b.mayFail = true;
  b.receive(a, { ...HEARTBEAT, commit: 99 });
  assert.equal([b.faults.length, b.driver.isRunning], [1, false]);
});

test('inputs beyond the limit are lost and counted, and the queue takes new ones after the turn', () => {
  const { a, b } = withLeader({ limits: { mailboxFrames: 5 } });
  const heartbeat = { ...HEARTBEAT, from: a.id, to: b.id, term: a.driver.term };
  const put = () => b.driver.receive(frameOf(heartbeat));
  assert.is(times(6, put).indexOf(false), 5);
  b.wake();
  assert.ok(put());
  b.wake();
  assert.equal([b.status.framesLost, b.sent('HeartbeatReply').length], [1, 6]);
});

test('a follower refuses the requests for a leader, and any request after 256 waiting ones', () => {
  const { script, b } = withLeader();
  const requests = script.together(() => times(257, () => b.control({ kind: 'hand-over', excluded: [] })));
  assert.is(statesOf(...requests), `${'not-leader '.repeat(256)}refused`);
});

test('a draining node finishes its work, and can serve again', () => {
  const { b } = withLeader();
  b.driver.drain();
  assert.equal([b.driver.phase, b.write('incr n').state], ['draining', 'done']);
  b.driver.drain(false);
  assert.is(b.driver.phase, 'serving');
});

test('a stop ends each request of an operator, and the node then sends and writes nothing', () => {
  const { script, a, b, d } = withLeader();
  script.drop();
  const requests = [
    a.control({ kind: 'add', node: d.node, incarnation: 0 }),
    a.control({ kind: 'audit' }),
    a.control({ kind: 'hand-over', excluded: [] }),
    a.control({ kind: 'transfer', to: b.node }),
  ];
  a.driver.stop();
  assert.is(statesOf(...requests), 'timeout stopping stopping stopping');
  script.forget();
  script.heal();
  const { syncCount } = a.disk;
  assert.is(
    statesOf(a.write('incr n'), a.read('get n'), a.control({ kind: 'campaign' })),
    'stopping stopping stopping',
  );
  script.advance(3 * ELECTION_MS);
  assert.equal([a.frames, a.disk.syncCount, a.status.mailboxDepth], [[], syncCount, 0]);
});

test('a node that has caught up ends the waits of its earlier start with one entry, so that they take no job', () => {
  const { script, a, b } = withLeader();
  b.submit(blockingPop());
  assert.ok(a.machine.isWaiting('jobs'));
  const { lastIndex } = a.driver;
  b.restart({ startPhase: 'loading' });
  script.advance(ELECTION_MS);
  assert.is(a.driver.lastIndex, lastIndex + 1);
  assert.equal(a.write('rpush jobs one', 'llen jobs').replies, [1, 1]);
});

test('the progress mark stays the same while the cluster is idle', () => {
  const { script, a } = withLeader();
  const { progressMark } = a.driver;
  script.advance(2000);
  assert.is(a.driver.progressMark, progressMark);
  a.write('incr n');
  assert.is.not(a.driver.progressMark, progressMark);
});

test('an observer gets each decision once with the numbers of nodes, and a node keeps 128 for an observer that has gone', () => {
  const { a } = withLeader({ voters: 2 });
  a.write('incr unobserved');
  const first = a.driver.observe({ decisionsAfter: { epoch: 0, number: 50 } });
  assert.equal(
    first.decisions.flatMap(each => (each.kind === 'elected' ? each.votes : [])),
    [0, 1],
  );
  const { lastIndex } = a.driver;
  times(200, () => a.write('incr n'));
  const { decisions, decisionMark } = a.driver.observe({ decisionsAfter: first.decisionMark });
  assert.equal(
    decisions.map(each => each.kind === 'committed' && [each.previousCommit, each.acknowledgedBy]),
    times(128, index => [lastIndex + index, [0, 1]]),
  );
  assert.equal(a.driver.observe({ decisionsAfter: decisionMark }).decisions, []);
});

test('the status has the newest refusal of each candidate until a later term', () => {
  const { script, a, b, c } = withLeader();
  script.drop();
  for (const term of [4, 5])
    b.receive(c, { type: 'PreVote', term, lastLogIndex: 0, lastLogTerm: 0, forced: false });
  assert.equal(
    b.status.raft.refusals?.map(({ candidate, term, reason }) => [candidate, term, reason]),
    [[2, 5, { why: 'hears-leader', leader: 0 }]],
  );
  b.receive(a, { ...HEARTBEAT, term: 6 });
  assert.is(b.status.raft.refusals, undefined);
});

test('a write in the first turn of a start waits until the undelivered elements have returned', () => {
  const { script, a, b } = withLeader();
  a.write('rpush jobs one');
  b.submit(blockingPop());
  b.driver.stop();
  assert.ok(b.driver.keepUndelivered([1]));
  const write = script.together(() => {
    b.restart();
    b.receive(a, HEARTBEAT);
    return b.write('lpop jobs');
  });
  assert.equal(script.ended(write).replies, ['one']);
});

test.run();
