/** Tests a session in virtual time. The same seed and the same actions cause the same events, however often the session is paused. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { play, sessionOf } from './sessions.ts';

const test = suite('lab session');

test('the same acts give the same events, in one go or in many small steps', async () => {
  const live = sessionOf({ seed: 21 });
  for (let atMs = 0; atMs < 1_500; atMs += 16.7) await live.runUntil(atMs);
  await live.act('kill leader');
  for (let atMs = live.nowMs; atMs < 3_000; atMs += 3.3) await live.runUntil(atMs);
  await live.act('put colour green');
  await live.act('edit * 0 0.5');
  await live.runUntil(5_000);

  const again = await play({ seed: 21, acts: live.experiment.acts }, 5_000);
  assert.is(live.experiment.acts.length, 3);
  assert.is(again.simulation.traceHash, live.simulation.traceHash);
  const other = await play({ seed: 21, acts: live.experiment.acts.slice(0, 2) }, 5_000);
  assert.is.not(other.simulation.traceHash, live.simulation.traceHash);
});

test('after the leader was killed another one leads, and what was written is still there', async () => {
  const session = sessionOf({ seed: 3 });
  await session.runUntil(1_500);
  const { answer } = await session.act('put account 100');
  await session.runUntil(2_000);
  assert.is((await answer).kind, 'done');
  const old = session.control.status().leader;
  assert.type(old, 'number');
  await session.act('kill leader');
  await session.runUntil(4_500);
  const { leader, nodes } = session.control.status();
  assert.type(leader, 'number');
  assert.is.not(leader, old);
  assert.is(nodes[old ?? 0]?.state, 'down');
  const read = await session.act('get account');
  await session.runUntil(5_000);
  assert.is((await read.answer).text, '"100"');
});

test('the load is judged while it runs: all answers can be explained, through crashes and cuts', async () => {
  const session = sessionOf({ seed: 11 });
  await session.runUntil(2_000);
  await session.act('isolate leader');
  await session.runUntil(5_000);
  await session.act('heal');
  await session.act('kill leader');
  await session.runUntil(12_000);
  assert.ok(session.verdict.operations > 20, `${session.verdict.operations} operations`);
  assert.is(session.verdict.violation, null);
  assert.is(session.violation, null);
  assert.ok(session.leaders >= 2);
});

test('a rule that is off misleads clients, and the session says so; at its end the rule is kept again', async () => {
  const session = sessionOf({ seed: 5, rule: 'commit-without-quorum' });
  await session.runUntil(3_000, () => session.violation !== null);
  assert.is(session.violation?.kind, 'commit-not-durable');
  session.end();
  const sound = await play({ seed: 5 }, 3_000);
  assert.is(sound.violation, null);
});

test('whoever asks a node that dies hears that the outcome is unknown', async () => {
  const session = sessionOf({ seed: 8 });
  await session.runUntil(1_500);
  const { leader } = session.control.status();
  const { answer } = await session.act(`via ${leader} put key value`);
  await session.act(`kill ${leader}`);
  const result = await answer;
  assert.is(result.kind, 'failed');
  assert.match(result.text, /node-\d ended/);
});

test('nodes join and leave', async () => {
  const session = sessionOf({ seed: 2, nodes: 3 });
  await session.runUntil(1_500);
  const added = await session.act('add 3');
  await session.runUntil(4_000);
  assert.is((await added.answer).text, 'node 3 is a member');
  const removed = await session.act('remove 0');
  await session.runUntil(7_000);
  assert.is((await removed.answer).text, 'node 0 is removed');
  const { nodes, leader } = session.control.status();
  assert.equal(nodes[leader ?? -1]?.raft?.voters, [1, 2, 3]);
});

test.run();
