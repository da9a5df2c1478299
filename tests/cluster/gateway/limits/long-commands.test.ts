/**
 * Tests that long commands pass a gateway separately, one at a time. Commands that read a few elements of a large collection are not long.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { LongCommands } from '../../../../src/cluster/gateway/batching/long-commands.ts';
import type { Engine } from '../../../../src/store/engine/engine.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { LONG_ELEMENTS } from '../../../../src/store/kv/pausing.ts';
import { Replica, type Words } from '../../../store/kv/replica.ts';

const test = suite('long commands of a gateway');

const SIZE = 2 * LONG_ELEMENTS;
const numbers = Array.from({ length: SIZE }, (_, number) => String(number));

const replica = new Replica();
replica.runAll([
  ['RPUSH', 'list', ...numbers],
  ['SADD', 'set', ...numbers],
  ['HSET', 'hash', ...numbers.flatMap(number => [number, 'v'])],
  ['ZADD', 'zset', ...numbers.flatMap(number => [number, `m${number}`])],
  ['SET', 'text', 'x'.repeat(2 ** 21)],
  ...numbers.map(number => ['XADD', 'stream', `${number}-1`, 'field', 'v']),
]);

const { machine } = replica;
const long = new LongCommands({
  supply: (key, database) => machine.supplyOf(key, database),
  look: (words, database) => machine.readWords(words, 0, database),
} as Partial<Engine> as Engine);

const isLong = (words: Words): boolean =>
  long.has({ commands: [commandNamed(words[0] ?? '')], args: [words], grouped: [], database: 0 } as never);

const most = String(SIZE - 10);

for (const [short, whole] of [
  ['LPOP list', `LPOP list ${most}`],
  ['RPOP list 100', `RPOP list ${most}`],
  ['LRANGE list 0 9', 'LRANGE list 0 -1'],
  ['LRANGE list -10 -1', 'LRANGE list 5 -5'],
  ['LTRIM list 0 -2', 'LTRIM list 0 9'],
  ['SPOP set', `SPOP set ${most}`],
  ['SRANDMEMBER set -5', `SRANDMEMBER set -${most}`],
  ['HRANDFIELD hash', `HRANDFIELD hash ${most} WITHVALUES`],
  ['ZRANDMEMBER zset 3', `ZRANDMEMBER zset ${most}`],
  ['ZRANGE zset 0 9 REV WITHSCORES', 'ZRANGE zset 0 -1 REV'],
  ['ZRANGE zset 0 +inf BYSCORE LIMIT 0 10', 'ZRANGE zset 0 10 BYSCORE'],
  ['ZREVRANGE zset 0 9', `ZREVRANGE zset 0 ${most}`],
  ['ZRANGEBYSCORE zset -inf +inf limit 0 10', 'ZRANGEBYSCORE zset -inf +inf LIMIT 0 -1'],
  ['ZREMRANGEBYSCORE zset -inf 10', 'ZREMRANGEBYSCORE zset -inf +inf'],
  ['ZREMRANGEBYRANK zset 0 -16000', 'ZREMRANGEBYRANK zset 0 -16'],
  ['XREVRANGE stream + - COUNT 1', 'XRANGE stream - +'],
  ['SADD set a b', `SADD new ${numbers.join(' ')}`],
  ['ZADD zset 1 a', `ZADD new ${numbers.join(' ')}`],
  ['BITOP NOT to none', 'BITOP NOT to text'],
  ['DUMP none', 'DUMP text'],
  ['XACK stream group 1-1', `XACK stream group ${numbers.join(' ')}`],
  ['PFADD log a b', `PFADD log ${numbers.join(' ')}`],
  ['RESTORE to 0 short', `RESTORE to 0 ${'x'.repeat(2 ** 18)}`],
] as const) {
  test(`${whole.slice(0, 50)} is long, and ${short} is not`, () => {
    assert.ok(isLong(whole.split(' ')));
    assert.not(isLong(short.split(' ')));
  });
}

test('a command that tells nothing by its words is long when its key holds much', () => {
  assert.ok(isLong(['SMEMBERS', 'set']));
  assert.not(isLong(['SMEMBERS', 'missing']));
  assert.not(isLong(['SISMEMBER', 'set', '1']));
});

test.run();
