/** Tests Redis commands to the nodes of a session. They pass through real gateways with virtual connections and timers. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { LabSession } from '../../../tools/lab/session/session.ts';
import { sessionOf } from './sessions.ts';

const test = suite('Redis in the lab');

/** Returns the reply to a line within the given virtual time. */
async function ask(session: LabSession, line: string, withinMs = 400): Promise<string> {
  const { answer } = await session.act(line);
  let text = 'no answer';
  void answer.then(result => {
    text = result.text;
  });
  await session.runUntil(session.nowMs + withinMs);
  return text;
}

async function started(): Promise<LabSession> {
  const session = sessionOf({ seed: 7, nodes: 3 });
  await session.runUntil(1_500);
  return session;
}

test('a transaction belongs to its connection, and other nodes see what it did', async () => {
  const session = await started();
  assert.is(await ask(session, 'n0> MULTI'), 'OK');
  assert.is(await ask(session, 'n0> INCR visits'), 'QUEUED');
  assert.is(await ask(session, 'n1> GET visits'), '(nil)');
  assert.is(await ask(session, 'n0> EXEC'), '1) (integer) 1');
  assert.is(await ask(session, 'n1> GET visits'), '"1"');
  assert.is(await ask(session, `n2> EVAL "return redis.call('GET', KEYS[1])" 1 visits`), '"1"');
});

test('what is published at one node is heard at another', async () => {
  const session = await started();
  await ask(session, 'n2> SUBSCRIBE news');
  assert.is(await ask(session, 'n0> PUBLISH news "größer"'), '(integer) 1');
  const told = session.control.status().events.map(({ text }) => text);
  assert.ok(
    told.some(text => text.startsWith('n2> ') && text.includes('größer')),
    told.join('\n'),
  );
});

test('who waits does so in virtual time', async () => {
  const session = await started();
  const begunMs = performance.now();
  assert.is(await ask(session, 'n1> BLPOP jobs 60', 59_000), 'no answer');
  assert.is(await ask(session, 'n0> PING'), 'PONG');
  const waiting = ask(session, 'n0> LPUSH jobs a');
  assert.is(await waiting, '(integer) 1');
  assert.ok(performance.now() - begunMs < 55_000, 'the minute was not waited for');
});

test('a fault of clients strikes, and a connection ends with its node', async () => {
  const session = await started();
  await ask(session, 'clients lose reply of next get');
  assert.is(await ask(session, 'n1> GET x', 2_000), 'no answer');
  const pending = await session.act('n0> SET x 1');
  await session.act('kill 0');
  await session.runUntil(session.nowMs + 100);
  assert.match((await pending.answer).text, /may have been executed/);
  assert.match(await ask(session, 'n0> GET x'), /node 0 is down/);
});

test('outside of its events a session leaves the clock alone', async () => {
  const { setTimeout: timer } = globalThis;
  const now = Date.now();
  const session = await started();
  await ask(session, 'n0> PING');
  assert.is(globalThis.setTimeout, timer);
  assert.ok(Date.now() >= now && Date.now() - now < 600_000);
});

test.run();
