/** The question before a typed command that deletes all keys. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { User } from '../user.ts';

function userOf(kind: 'durable' | 'attached' | 'own'): User {
  const user = new User();
  const { status, facts } = user.state;
  assert.ok(status);
  user.state = {
    ...user.state,
    status: { ...status, durable: kind === 'durable' },
    facts: { ...facts, isAttached: kind === 'attached' },
  };
  return user;
}

const paste = (user: User, text: string): User =>
  user.learns({ kind: 'input', event: { kind: 'paste', text }, nowMs: 0 });

test('each form of a flush waits for a yes on a durable or attached cluster', () => {
  for (const [kind, yes] of [
    ['durable', 'y'],
    ['attached', 'ctrl-y'],
  ] as const) {
    for (const line of [
      'flushall',
      'FLUSHDB async',
      'n1> FlushAll',
      'try redis flushdb',
      'as ann via 1 flushall',
    ]) {
      const user = paste(userOf(kind), `${line}\n`);
      assert.match(user.screen(), 'this deletes all keys');
      assert.equal(user.press('n').sent(), [], line);
      assert.equal(paste(user, `${line}\n`).press(yes).sent(), [line]);
    }
  }
});

test('a cluster in memory and other commands get no question', () => {
  assert.equal(paste(userOf('own'), 'flushall\n').sent(), ['flushall']);
  assert.equal(paste(userOf('durable'), 'set flushall 1\nscript flush\n').sent().length, 2);
});

test('the lines after a flush wait for its answer, and none of their letters is an answer', () => {
  const pasted = (): User => paste(userOf('durable'), 'set a 1\nflushall\nset key y\n');
  const user = pasted();
  assert.equal(user.sent(), ['set a 1']);
  assert.equal(user.press('y').sent(), ['flushall', 'set key y']);
  assert.equal(pasted().press('n').sent(), ['set a 1']);
  const ahead = paste(userOf('durable'), 'flushall\n');
  for (const name of [...'incr', 'space', 'y', 'enter']) {
    const text = name === 'enter' ? '' : name.replace('space', ' ');
    ahead.learns({ kind: 'input', event: { kind: 'key', name, text }, nowMs: 0 });
  }
  assert.equal(ahead.sent(), []);
  assert.equal(ahead.press('y').sent(), ['flushall', 'incr y']);
});

test.run();
