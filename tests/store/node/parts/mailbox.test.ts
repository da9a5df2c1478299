/** @module Tests the limits of the inputs that wait for a turn. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Mailbox } from '../../../../src/store/node/mailbox.js';
import { stub } from '../../../helpers/stubs.js';

test('frames and messages beyond the limit are lost and counted, and the others are taken once', () => {
  const mailbox = new Mailbox(2, 4);
  const inputs = [{ to: 1 }, { to: 2 }, { to: 3 }];
  const kept = inputs.slice(0, 2);
  assert.equal(
    inputs.map(input => mailbox.put(stub(input))),
    [true, true, false],
  );
  assert.equal([mailbox.depth, mailbox.overflowed], [2, 1]);
  assert.equal(
    inputs.map(input => mailbox.putMessage(stub(input))),
    [true, true, false],
  );
  assert.equal([mailbox.depth, mailbox.overflowed], [4, 2]);
  assert.equal([mailbox.takeFrames(), mailbox.takeMessages(), mailbox.depth], [kept, kept, 0]);
  assert.equal([mailbox.takeFrames(), mailbox.takeMessages()], [[], []]);
});

test('ticks add up only to the limit, unless they are reported together', () => {
  const mailbox = new Mailbox(2, 4);
  const after = (...counts: readonly number[]): number => {
    for (const count of counts) mailbox.tick(count);
    return mailbox.takeTicks();
  };
  assert.equal([after(), after(1, 2), after(), after(2, 2, 1), after(1, 9)], [0, 3, 0, 4, 9]);
});

test.run();
