/**
 * Tests the options of reads that Redis 7.2 and 7.4 have added.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SYNTAX_ERROR } from '../../../../src/store/kv/replies/error-replies.ts';
import { NULL_ARRAY } from '../../../../src/store/kv/replies/reply.ts';
import { Replica } from '../replica.ts';

const test = suite('later options');

test('ZRANK and ZREVRANK answer the score as well', () => {
  const replica = new Replica();
  replica.run('ZADD', 'z', '1.5', 'a', '2', 'b', '3', 'c');
  assert.equal(replica.read('ZRANK', 'z', 'a', 'WITHSCORE'), [0, { kind: 'double', value: 1.5 }]);
  assert.equal(replica.read('ZREVRANK', 'z', 'a', 'withscore'), [2, { kind: 'double', value: 1.5 }]);
  assert.is(replica.read('ZRANK', 'z', 'c'), 2);
});

test('who has no rank has no score: an array that is null', () => {
  const replica = new Replica();
  replica.run('ZADD', 'z', '1', 'a');
  assert.equal(replica.read('ZRANK', 'z', 'none', 'WITHSCORE'), NULL_ARRAY);
  assert.equal(replica.read('ZRANK', 'none', 'a', 'WITHSCORE'), NULL_ARRAY);
  assert.is(replica.read('ZRANK', 'none', 'a'), null);
});

test('LPOS refuses the one rank that has no opposite', () => {
  const replica = new Replica();
  replica.run('RPUSH', 'l', 'a');
  assert.equal(replica.read('LPOS', 'l', 'a', 'RANK', '-9223372036854775808'), {
    kind: 'error',
    text: 'ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807',
  });
  assert.is(replica.read('LPOS', 'l', 'a', 'RANK', '-9223372036854775807'), null);
  assert.is(replica.read('LPOS', 'l', 'a', 'RANK', '-1'), 0);
});

test('ZRANK takes no other option', () => {
  const replica = new Replica();
  assert.equal(replica.read('ZRANK', 'z', 'a', 'WITHSCORES'), SYNTAX_ERROR);
  assert.equal(replica.read('ZRANK', 'z', 'a', 'WITHSCORE', 'x'), SYNTAX_ERROR);
});

test('HSCAN leaves values out, whatever the order of its options', () => {
  const replica = new Replica();
  replica.run('HSET', 'h', 'a1', 'NOVALUES', 'a2', 'x', 'b', 'y');
  assert.equal(replica.read('HSCAN', 'h', '0', 'NOVALUES'), ['0', ['a1', 'a2', 'b']]);
  assert.equal(replica.read('HSCAN', 'h', '0', 'novalues', 'MATCH', 'a*', 'COUNT', '5'), ['0', ['a1', 'a2']]);
  assert.equal(replica.read('HSCAN', 'h', '0', 'MATCH', 'a*', 'NOVALUES'), ['0', ['a1', 'a2']]);
  assert.equal(replica.read('HSCAN', 'h', '0', 'MATCH', 'NOVALUES'), ['0', []]);
});

test('XREAD answers the last entry of a stream', () => {
  const replica = new Replica();
  assert.equal(replica.read('XREAD', 'STREAMS', 's', '+'), NULL_ARRAY);
  for (const id of ['1-1', '2-1', '2-5']) replica.run('XADD', 's', id, 'f', id);
  const last = { kind: 'named', items: ['s', [['2-5', ['f', '2-5']]]] };
  assert.equal(replica.read('XREAD', 'COUNT', '3', 'STREAMS', 's', '+'), last);
  replica.run('XDEL', 's', '2-5');
  const before = { kind: 'named', items: ['s', [['2-1', ['f', '2-1']]]] };
  assert.equal(replica.read('XREAD', 'STREAMS', 's', '+'), before);
  replica.run('XTRIM', 's', 'MAXLEN', '0');
  assert.equal(replica.read('XREAD', 'STREAMS', 's', '+'), NULL_ARRAY);
});

test('only fields have values to leave out', () => {
  const replica = new Replica();
  replica.run('SADD', 's', 'a');
  assert.equal(replica.read('SSCAN', 's', '0', 'NOVALUES'), SYNTAX_ERROR);
  assert.equal(replica.read('SCAN', '0', 'NOVALUES'), SYNTAX_ERROR);
});

test.run();
