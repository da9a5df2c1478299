/** Tests that a node repairs each lost message for which a client waits, and does not flood a slow link. */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../../src/base/random.ts';
import { readHeader } from '../../../../src/store/kv/batch/batch.ts';
import { ELECTION_MS, HEARTBEAT_MS, Script, type ScriptOptions, withLeader } from '../script/script.ts';
import { times } from '../script/steps.ts';

/** With these options, no tick or heartbeat repairs a loss in the time of a test. */
const RARE_HEARTBEATS = { voters: 2, heartbeatTicks: 500, electionTicks: 1000 };

function quietPair(options: ScriptOptions = {}): Script {
  const script = new Script({ ...RARE_HEARTBEATS, ...options });
  script.elect(script.a);
  script.advance(HEARTBEAT_MS);
  return script;
}

/** Loses a write of `b` several times. @returns the pauses between its copies */
function pausesOfResends({ script, b }: Script, count: number): readonly number[] {
  const loss = script.drop({ type: 'Propose' });
  const write = b.write('incr n');
  const pausesMs = times(count, () => {
    b.forget();
    return script.until(() => b.sent('Propose').length > 0);
  });
  loss.end();
  script.ended(write);
  return pausesMs;
}

/** Shows `b` that its link loses messages. */
function loseProbe(script: Script): void {
  let count = 0;
  const loss = script.drop({ from: script.b, type: 'ClockQuery', where: () => count++ === 0 });
  pausesOfResends(script, 1);
  loss.end();
}

for (const name of ['a', 'b'] as const) {
  for (const call of ['write', 'read'] as const) {
    test(`a ${call} at ${name} outlasts the loss of any one of its messages, without a heartbeat`, () => {
      for (let lost = 0; lost < 6; lost++) {
        const script = quietPair();
        let count = 0;
        script.drop({ where: () => count++ === lost });
        const request = call === 'write' ? script[name].write('incr n') : script[name].read('get n');
        assert.equal(script.ended(request, 200).replies, [call === 'write' ? 1 : null]);
      }
    });
  }
}

test('a follower whose read waits for lost entries asks for them', () => {
  const { script, a, c } = quietPair({ voters: 3 });
  const loss = script.drop({ to: c, where: ({ type }) => type !== 'ReadIndexReply' });
  script.ended(a.write('set k v'));
  script.advance(HEARTBEAT_MS);
  const read = c.read('get k');
  script.advance(HEARTBEAT_MS);
  loss.end();
  assert.equal(script.ended(read, 400).replies, ['v']);
});

test('a resend has the oldest open batches, up to the size of a large batch', () => {
  const { script, b } = quietPair({ limits: { largeBatchBytes: 300 } });
  script.drop({ type: 'Propose' });
  const writes = times(5, () => b.write(`append k ${'v'.repeat(80)}`));
  b.forget();
  script.until(() => b.sent('Propose').length > 0);
  assert.equal(
    b.lastSent('Propose').entries.map(({ data }) => readHeader(data).sequence),
    [1, 2],
  );
  script.heal();
  assert.equal(
    writes.flatMap(write => script.ended(write).replies),
    [80, 160, 240, 320, 400],
  );
});

test('a follower without a budget resends only its oldest write, and under loss with doubling pauses', () => {
  const script = quietPair();
  const { b } = script;
  loseProbe(script);
  script.drop({ type: 'Propose' });
  const writes = times(3, () => b.write(`append k ${'v'.repeat(40_000)}`));
  const batchesOfResends = times(9, () => {
    b.forget();
    script.until(() => b.sent('Propose').length > 0);
    return b.lastSent('Propose').entries.length;
  });
  assert.equal(batchesOfResends, [2, 1, 0, 1, 0, 0, 0, 1, 0]);
  script.heal();
  assert.equal(
    writes.flatMap(write => script.ended(write).replies),
    [40_000, 80_000, 120_000],
  );
});

test('no timer runs while nothing waits', () => {
  const { script, b } = quietPair();
  pausesOfResends(script, 1);
  b.read('get n');
  for (const { driver } of script.nodes) assert.is(driver.turnDueMs, Number.POSITIVE_INFINITY);
});

test('without known loss, the timeout doubles up to an election timeout, until a write needs no resend', () => {
  const { script, b } = withLeader();
  b.write('incr n');
  assert.equal(pausesOfResends(script, 7), [10, 20, 40, 80, 160, 200, 200]);
  assert.equal(pausesOfResends(script, 1), [200]);
  b.write('incr n');
  assert.equal(pausesOfResends(script, 1), [10]);
});

test('a new leader gets the shortest timeout again', () => {
  const { script, b, c } = withLeader();
  b.write('incr n');
  pausesOfResends(script, 5);
  script.advance(HEARTBEAT_MS);
  script.elect(c);
  assert.equal(pausesOfResends(script, 1), [10]);
});

test('further writes do not delay the resend of a lost one', () => {
  const { script, b } = quietPair();
  const loss = script.drop({ type: 'Propose' });
  const lost = b.write('incr n');
  loss.end();
  times(30, () => [b.write('incr other'), script.advance(5)]);
  assert.is(lost.state, 'done');
});

test('after a link has become slow, the resends end within a few writes, also under loss', () => {
  for (const isLossy of [false, true]) {
    const { script, b } = quietPair();
    b.write('incr n');
    if (isLossy) loseProbe(script);
    script.delay(30);
    times(6, () => script.ended(b.write('incr n')));
    b.forget();
    times(5, () => script.ended(b.write('incr n')));
    assert.is(b.sent('Propose').length, 5);
  }
});

test('after a lost probe, resends come early and slow down gradually, until 64 have shown no further loss', () => {
  const script = quietPair();
  loseProbe(script);
  const pausesMs = pausesOfResends(script, 26);
  assert.equal([pausesMs[0], pausesMs[11], pausesMs[12], pausesMs[24]], [1, 1, 2, 4]);
  times(4, () => pausesOfResends(script, 10));
  assert.ok(Math.min(...pausesOfResends(script, 1)) >= 10);
});

test('late probes, repeated replies and a silent peer prove no loss', () => {
  const { script, a, b } = quietPair();
  script.hold({ type: 'ClockReading' });
  assert.ok(Math.min(...pausesOfResends(script, 2)) >= 10);
  script.heal();
  for (const reply of a.sent('ClockReading')) b.receive(a, reply);
  assert.ok(Math.min(...pausesOfResends(script, 1)) >= 10);
});

test('in slow motion, a request gets the time of four messages more', () => {
  const [usualMs = 0] = pausesOfResends(quietPair(), 1);
  assert.equal(pausesOfResends(quietPair({ environment: { addedTravelMs: () => 100 } }), 1), [usualMs + 400]);
});

test('a candidate resends its requests only for a while after a lost probe', () => {
  for (const [sinceLossMs, resends] of [
    [0, true],
    [5 * ELECTION_MS, false],
  ] as const) {
    const { script, b, c } = withLeader();
    loseProbe(script);
    script.advance(sinceLossMs);
    script.drop();
    b.control({ kind: 'campaign' });
    script.advance(HEARTBEAT_MS);
    assert.is(b.sent('PreVote', c).length > 1, resends);
    script.heal();
    script.until(() => b.driver.turnDueMs === Number.POSITIVE_INFINITY, 2 * HEARTBEAT_MS);
  }
});

test('a candidate resends no request over slow links that lose nothing', () => {
  const { script, b, c } = withLeader();
  script.delay(20, { from: script.a });
  pausesOfResends(script, 2);
  script.advance(HEARTBEAT_MS);
  script.heal();
  script.drop();
  script.advance(HEARTBEAT_MS);
  b.control({ kind: 'campaign' });
  script.advance(ELECTION_MS / 2);
  assert.is(b.sent('PreVote', c).length, 1);
});

test('a read ends also if its leader ignores empty proposals, as versions before 0.5 do', () => {
  const { script, a, c } = withLeader();
  script.drop({ type: 'Propose' });
  const loss = script.drop({ to: c, type: 'AppendEntries' });
  script.ended(a.write('set k v'));
  const read = c.read('get k');
  script.advance(HEARTBEAT_MS);
  loss.end();
  assert.equal(script.ended(read).replies, ['v']);
});

/** Each function starts a trouble, and returns what the trouble does in each millisecond. */
const SLOWNESS: Readonly<Record<string, (script: Script) => () => void>> = {
  'slow links': script => {
    script.delay(20);
    return () => {};
  },
  'links with jitter': script => {
    const random = new Random(1);
    let dueMs = 0;
    script.delay(() => {
      // A link keeps the order of its messages.
      dueMs = Math.max(dueMs, script.nowMs + 2 + 30 * random.unit());
      return dueMs - script.nowMs;
    });
    return () => {};
  },
  'slow disks': script => {
    for (const { disk } of script.nodes) disk.holdSyncs();
    return () => {
      if (script.nowMs % 20 === 0) script.together(() => script.nodes.map(({ disk }) => disk.finishSyncs()));
    };
  },
  'slow nodes': script => () => {
    for (const node of script.nodes) node.isPaused = script.nowMs % 5 !== 4 - node.node;
  },
};

for (const [trouble, begin] of Object.entries(SLOWNESS)) {
  test(`with ${trouble}, resends add less than a quarter to the messages`, () => {
    const messagesOf = (call: string, addedMs: number): number => {
      const { script, b } = withLeader({ environment: { addedTravelMs: () => addedMs } });
      const eachMs = begin(script);
      for (let count = 0; count < 50; count++) {
        const request = call === 'write' ? b.write('incr n') : b.read('get n');
        script.until(() => {
          eachMs();
          return request.state === 'done';
        });
      }
      return script.nodes.flatMap(({ frames }) => frames.flatMap(({ kinds }) => kinds)).length;
    };
    for (const call of ['write', 'read']) {
      // A node that expects messages to take a minute resends none.
      const ratio = messagesOf(call, 0) / messagesOf(call, 60_000);
      assert.ok(ratio < 1.25, `${call}s take ${ratio} times the messages`);
    }
  });
}

test('a leader resends at the time that it has named to its environment, without a tick', () => {
  const { script, a } = quietPair();
  const loss = script.drop();
  const write = a.write('incr n');
  script.drop({ type: 'ClockQuery' });
  script.nowMs = a.driver.turnDueMs;
  loss.end();
  assert.is(write.state, 'done');
});

for (const bytes of [10, 8_000]) {
  test(`all writes of ${bytes} bytes that a cut has lost reach the leader, although their resends have spent the budget`, () => {
    const { script, b } = withLeader({ environment: { verifiesEntry: () => false } });
    for (let round = 0; round < 3; round++) {
      const cut = script.drop({ from: b });
      const writes = times(300, () => b.write(`set k ${'v'.repeat(bytes)}`));
      script.advance(2 * ELECTION_MS);
      cut.end();
      assert.equal([...new Set(writes.map(write => script.ended(write).state))], ['done']);
    }
  });
}

test.run();
