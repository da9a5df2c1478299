/**
 * Tests blocked clients with a store that reports when it has caught up.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { WaitingRoom } from '../../../src/store/engine/waiting/waiting-room.js';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.js';
import { error, NULL_ARRAY, type Reply } from '../../../src/store/kv/replies/reply.js';

test('who reads from `$` on is counted when it is known from where on', () => {
  const command = commandNamed('xread');
  const waiting = command?.waiting;
  if (command === undefined || waiting === undefined) throw new TypeError('XREAD waits');
  const catchingUp: (() => void)[] = [];
  const room = new WaitingRoom({
    supply: () => null,
    look: () => NULL_ARRAY,
    submit: () => undefined,
    level: () => 1,
    requestTimeoutMs: 0,
    catchUp: done => void catchingUp.push(() => done(true)),
    soon: action => action(),
    later: () => () => undefined,
  });
  const args = ['BLOCK', '0', 'STREAMS', 's', '$'];
  const place = room.enter({ command, waiting, args, timeoutMs: 0 }, () => undefined);
  assert.equal([room.size, room.settled], [1, 0]);
  for (const done of catchingUp) done();
  assert.equal([room.size, room.settled], [1, 1]);
  place.leave();
  assert.equal([room.size, room.settled], [0, 0]);
});

for (const [name, type, ...args] of [
  ['blpop', 'list', 'jobs', '1'],
  ['blmove', 'list', 'jobs', 'mine', 'LEFT', 'LEFT', '1'],
  ['bzpopmin', 'zset', 'jobs', '1'],
] as const) {
  for (const end of ['timeout', 'CLIENT UNBLOCK'] as const) {
    test(`${name} replies -TIMEOUT at its ${end} while its pop is in flight`, () => {
      const command = commandNamed(name);
      assert.ok(command?.waiting);
      const timers = new Set<() => void>();
      const room = new WaitingRoom({
        supply: () => ({ type, count: 1 }),
        look: () => NULL_ARRAY,
        submit: (_encode, [word], done) => word === 'raft.session' && done({ kind: 'reply', reply: 1 }),
        level: () => 1,
        requestTimeoutMs: 0,
        catchUp: done => done(true),
        soon: action => action(),
        later: (_delayMs, action) => {
          timers.add(action);
          return () => timers.delete(action);
        },
      });
      const replies: Reply[] = [];
      const place = room.enter({ command, waiting: command.waiting, args, timeoutMs: 1000 }, reply =>
        replies.push(reply),
      );
      if (end === 'CLIENT UNBLOCK') place.unblock(false);
      for (const action of timers) action();
      assert.equal(replies, [error('TIMEOUT outcome unknown: the command may have taken an element')]);
    });
  }
}

test.run();
