/**
 * Tests that wrong passwords are answered with a delay and reported, with limited resources, and never lock out other clients.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { WrongPasswords } from '../../../../src/cluster/gateway/config/wrong-passwords.ts';
import { accountOf } from '../../../helpers/accounts.ts';
import { RawClient, startGateway, until } from '../helpers.ts';

const test = suite('wrong passwords');
/** So many that their waits take longer than any test. */
const GUESSES = 100;

test('who guesses on waits longer and longer, and begins anew after a quiet minute; others do not wait', () => {
  let nowMs = 0;
  const attempts = new WrongPasswords(
    () => {},
    () => nowMs,
  );
  const waits = Array.from({ length: 10 }, () => attempts.add('10.0.0.1', null));
  assert.equal(waits, [0, 0, 0, 50, 100, 200, 400, 800, 1000, 1000]);
  assert.is(attempts.add('10.0.0.2', null), 0);
  nowMs = 60_001;
  assert.is(attempts.add('10.0.0.1', null), 0);
});

test('one network of IPv6 is one guesser, however it is written', () => {
  const attempts = new WrongPasswords(() => {});
  for (const address of ['2001:db8::1', '2001:db8:0:0:1::2', '2001:db8:0:0:9:9:9:9'])
    attempts.add(address, null);
  assert.is(attempts.add('2001:db8::ffff', null), 50);
  assert.is(attempts.add('2001:db8:0:1::1', null), 0);
  assert.is(attempts.add('::1', null), 0);
});

test('a flood from everywhere costs one line a minute, and memory for a thousand addresses', () => {
  let nowMs = 0;
  const told: string[] = [];
  const attempts = new WrongPasswords(
    text => told.push(text),
    () => nowMs,
  );
  for (let at = 0; at < 5_000; at += 1) attempts.add(`10.0.${at >> 8}.${at & 255}`, 'default');
  nowMs = 60_000;
  attempts.add('10.0.0.1', null);
  assert.equal(told, [
    'wrong password from 10.0.0.0 for the user default',
    '5000 wrong passwords, the last from 10.0.0.1 for no known user',
  ]);
  for (let at = 0; at < 3; at += 1) attempts.add('10.0.0.9', null);
  for (let at = 0; at < 1_000; at += 1) attempts.add(`10.1.${at >> 8}.${at & 255}`, null);
  assert.is(attempts.add('10.0.0.9', null), 0, 'it was forgotten');
});

test('the right password is answered at once while wrong ones of the same address wait', async () => {
  const told: string[] = [];
  const { gateway, port } = await startGateway({
    users: [accountOf('default', 'admin', 'right')],
    notify: text => told.push(text),
  });
  const guesser = await RawClient.open(port);
  for (let at = 0; at < GUESSES; at += 1) guesser.command('AUTH', `wrong-${at}`);
  await until('it is slowed down', () => gateway.metrics().authFailures >= 5);
  const friend = await RawClient.open(port);
  friend.command('HELLO', '2', 'AUTH', 'default', 'right');
  await until('the friend is let in', () => friend.received.startsWith('*14\r\n'));
  assert.ok(gateway.metrics().authFailures < GUESSES, 'the guesser still waits');
  assert.equal(told, ['wrong password from 127.0.0.1 for the user default']);
  guesser.close();
  friend.close();
  await gateway.close();
});

test.run();
