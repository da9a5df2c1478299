/**
 * Tests which commands are refused before they enter the log.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checkCommand } from '../../../src/store/kv/admission.ts';
import { COMMANDS, commandNamed, commandOfOpcode } from '../../../src/store/kv/commands/all-commands.ts';
import { Duplicates, MAX_ORIGINS } from '../../../src/store/kv/duplicates.ts';
import type { Command } from '../../../src/store/kv/execution/command.ts';
import { keysOf } from '../../../src/store/kv/execution/command.ts';
import {
  COUNTED_KEYS,
  KEY_AND_COUNTED_KEYS,
  type KeyPositions,
  keyPlaces,
} from '../../../src/store/kv/execution/key-places.ts';
import { DEFAULT_LIMITS } from '../../../src/store/kv/limits.ts';
import { StateMachine } from '../../../src/store/kv/state-machine.ts';

const LIMITS = { keyBytes: 4, valueBytes: 8 };

function named(name: string): Command {
  const command = commandNamed(name);
  if (command === undefined) throw new Error(`no command ${name}`);
  return command;
}

test('commands are found by name in any case, and by opcode', () => {
  assert.is(commandNamed('GeT'), named('get'));
  assert.is(commandNamed('nosuch'), undefined);
  for (const command of COMMANDS) assert.is(commandOfOpcode(command.opcode), command);
});

test('keys and values have limits of their own, wherever they stand', () => {
  const refusal = (name: string, ...args: string[]) => checkCommand(named(name), args, LIMITS)?.text ?? null;
  const keyError = 'ERR key of 5 bytes exceeds the limit of 4 bytes (max_key_bytes)';
  const valueError = 'ERR value of 9 bytes exceeds the limit of 8 bytes (max_value_bytes)';
  assert.is(refusal('set', 'abcd', '12345678'), null);
  assert.is(refusal('set', 'abcde', '1'), keyError);
  assert.is(refusal('set', 'abcd', '123456789'), valueError);
  assert.is(refusal('mset', 'a', '12345678', 'abcde', '1'), keyError);
  assert.is(refusal('mset', 'a', '12345678', 'b', '123456789'), valueError);
  assert.is(refusal('del', 'a', 'b', 'abcde'), keyError);
  assert.is(refusal('rpush', 'a', '12345678', '123456789'), valueError);
  assert.is(refusal('object', 'encoding', 'abcde'), keyError);
  assert.is(refusal('raft.once', '1', '1', 'set', 'abcde', '1'), keyError);
});

test('bytes and text are measured alike', () => {
  const args = [Buffer.from('key'), Buffer.alloc(DEFAULT_LIMITS.valueBytes + 1)];
  assert.match(checkCommand(named('set'), args)?.text ?? '', /^ERR value of 8388609 bytes/);
  args[1] = Buffer.alloc(DEFAULT_LIMITS.valueBytes);
  assert.is(checkCommand(named('set'), args), null);
});

test('the table knows where the keys stand', () => {
  const keys = (text: string) => {
    const [name = '', ...args] = text.split(' ');
    return keysOf(named(name), args).join(' ');
  };
  assert.is(keys('get a'), 'a');
  assert.is(keys('mset a 1 b 2 c 3'), 'a b c');
  assert.is(keys('del a b c'), 'a b c');
  assert.is(keys('rename a b'), 'a b');
  assert.is(keys('object encoding a'), 'a');
  assert.is(keys('keys a'), '');
});

test('a number among the words tells how many keys follow it', () => {
  const places = (keys: KeyPositions, ...words: string[]) =>
    keyPlaces(keys, place => words[place], words.length);
  assert.equal(places(COUNTED_KEYS, 'zunion', '2', 'a', 'b', 'weights', '1', '2'), [2, 3]);
  assert.equal(places(KEY_AND_COUNTED_KEYS, 'zunionstore', 'to', '1', 'a', 'b'), [1, 3]);
  for (const count of ['0', '-1', 'x', '4', '9999999999']) {
    assert.equal(places(COUNTED_KEYS, 'zunion', count, 'a', 'b'), [], count);
  }
});

test('every read-only command leaves the state as it is, whatever its arguments', () => {
  const machine = new StateMachine();
  const before = machine.hash();
  for (const command of COMMANDS.filter(({ access }) => access === 'read')) {
    const least = Math.abs(command.arity) - 1;
    for (const word of ['0', '-1', 'x', '']) {
      machine.read(
        command,
        Array.from({ length: least }, () => word),
      );
    }
  }
  assert.is(machine.hash(), before);
});

test('origins of batches are bounded; the one silent longest is forgotten', () => {
  const duplicates = new Duplicates();
  for (let origin = 0; origin < MAX_ORIGINS; origin++) duplicates.admit(origin, 1, 1, origin + 1);
  assert.is(duplicates.admit(0, 1, 1, 1000), 'duplicate');
  assert.is(duplicates.admit(MAX_ORIGINS, 1, 1, 1001), 'new');
  assert.is([...duplicates.windows()].length, MAX_ORIGINS);
  assert.is(duplicates.admit(0, 1, 1, 1002), 'duplicate');
  assert.is(duplicates.admit(2, 1, 1, 1003), 'duplicate');
});

test.run();
