/** @module Tests that the fastest followers decide the time of a call, whatever their numbers are. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ELECTION_MS, type Script, withLeader } from '../store/node/script/script.ts';
import type { Request } from '../store/node/script/script-node.ts';

type Call = (script: Script, number: number) => Request;

const write: Call = ({ a }) => a.write('set k v');
const read: Call = ({ a }) => a.read('get k');
const mixed: Call = (script, number) => (number % 3 === 0 ? write : read)(script, number);

/** Gives each follower its round trip, and waits for the next quorum check. */
function setRoundTrips(script: Script, roundTripsMs: readonly number[]): void {
  script.heal();
  for (const [at, from] of script.nodes.slice(1).entries()) script.delay(roundTripsMs[at] ?? 0, { from });
  script.advance(ELECTION_MS);
}

function slowestMs(script: Script, call: Call, pauseMs: number): number {
  const timesMs = Array.from({ length: 30 }, (_, number) => {
    script.advance(pauseMs);
    const request = call(script, number);
    return script.until(() => request.state === 'done');
  });
  return Math.max(...timesMs);
}

for (const [roundTripsMs, limitMs] of [
  [[1, 2], 1],
  [[4, 30], 4],
  [[24, 40], 24],
  [[2, 40, 5, 7], 5],
  [[3, 3, 30, 30], 3],
] as const) {
  for (const [name, call] of Object.entries({ write, read, mixed })) {
    test(`${name}: round trips of ${roundTripsMs} ms give ${limitMs} ms, also after the links are swapped`, () => {
      const script = withLeader({ voters: roundTripsMs.length + 1 });
      for (const layout of [roundTripsMs, roundTripsMs.toReversed()]) {
        setRoundTrips(script, layout);
        for (const pauseMs of [3, 47]) assert.is(slowestMs(script, call, pauseMs), limitMs);
      }
    });
  }
}

test('a follower that confirms reads at once but stores slowly does not decide a write', () => {
  const { script, b, c } = withLeader();
  script.delay(30, { from: b, type: 'AppendEntriesReply' });
  script.delay(4, { from: c });
  script.advance(ELECTION_MS);
  assert.is(slowestMs(script, mixed, 7), 4);
});

test('a leader whose sync ends after the commit replies at once, without a tick', () => {
  const { script, a } = withLeader();
  a.disk.holdSyncs();
  const request = a.write('set k v');
  script.until(() => a.status.raft.commit === a.driver.lastIndex);
  a.disk.releaseSyncs();
  assert.is(request.state, 'done');
});

test('on short links, the slower follower gets far fewer messages', () => {
  for (const [call, type] of [
    [write, 'AppendEntries'],
    [read, 'Heartbeat'],
  ] as const) {
    const { script, a, b, c } = withLeader();
    setRoundTrips(script, [2, 1]);
    script.forget();
    slowestMs(script, call, 0);
    assert.ok(3 * a.sent(type, b).length < a.sent(type, c).length, type);
  }
});

test('writes at four followers in turn wait for no tick, and take 7 messages each', () => {
  const { script, a, b, c, d, e } = withLeader({ voters: 5 });
  script.advance(ELECTION_MS);
  a.write('set k v');
  script.forget();
  for (const node of [b, c, d, e, b, c, d, e]) assert.is(node.write('set k v').state, 'done');
  const messages = script.nodes.flatMap(node => node.frames).flatMap(frame => frame.kinds);
  assert.is(messages.length / 8, 7);
});

test.run();
