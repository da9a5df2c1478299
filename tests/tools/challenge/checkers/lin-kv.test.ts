import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkLinearizable, formatOperation, parseHistory } from '../../../../src/harness/check.ts';
import { checkLinKv, linearHistory } from '../../../../tools/challenge/checkers/lin-kv.ts';
import { call, failed, unknown } from './calls.ts';

const test = suite('lin-kv');

const missing = { ...failed, errorCode: 20 };
const before = call('read', { key: 1 }, null, missing);
const write = call('write', { key: 1, value: 5 });

test('a read that is told there is no such key has read nothing', () => {
  assert.equal(checkLinKv([before, write]).faults, []);
  assert.is(checkLinKv([write, call('read', { key: 1 }, null, missing)]).faults[0]?.name, 'not-linearizable');
});

test('keys and values of another kind are others', () => {
  const other = call('read', { key: '1' }, null, missing);
  assert.equal(checkLinKv([write, other]).faults, []);
  assert.is(checkLinKv([write, call('read', { key: 1 }, '5')]).faults.length, 1);
});

test('a value whose only write was refused is named as such', () => {
  const refused = call('write', { key: 2, value: 8 }, null, { ...failed, errorCode: 11 });
  const [fault] = checkLinKv([refused, call('read', { key: 2 }, 8)]).faults;
  assert.is(fault?.name, 'refused-but-there');
  assert.match(
    fault?.text ?? '',
    /^8 was read, though the only request that wrote it was refused with error 11/,
  );
  // Another request wrote the same value, or the same value belongs to another key.
  const again = call('write', { key: 2, value: 8 }, null, unknown);
  assert.equal(checkLinKv([refused, again, call('read', { key: 2 }, 8)]).faults, []);
  assert.equal(
    checkLinKv([refused, call('write', { key: 3, value: 8 }), call('read', { key: 3 }, 8)]).faults,
    [],
  );
});

test('its history can be kept and judged again', () => {
  const calls = [
    write,
    call('cas', { key: 1, from: 5, to: 6 }, null, unknown),
    call('cas', { key: 1, from: 9, to: 7 }, null, { ...failed, errorCode: 22 }),
    call('read', { key: 1 }, 6),
    call('read', { key: 2 }, null, missing),
  ];
  const kept = linearHistory(calls).map(formatOperation).join('\n');
  assert.is(checkLinearizable(parseHistory(kept)).verdict, 'linearizable');
});

test.run();
