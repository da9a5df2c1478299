/**
 * One sample for each row of the command table, and the data that the samples work on.
 *
 * A sample names the values `string`, `list`, `hash`, `set`, `zset`, `geo` and `stream`, whose size varies, and small values with a `3` in their name.
 * It leaves the size of these values as it was, so it can run any number of times. `;` separates its commands, and `%` is the number of the repetition.
 *
 * @module
 */
import { sha1 } from '../../src/store/kv/scripts/sha1.ts';

type Words = readonly string[];

/** Bytes of `string` for each element of the collections. */
const STRING_BYTES = 20;
const ELEMENTS_AT_ONCE = 500;
const SCRIPT = "return(redis.call('getbit',KEYS[1],7))";
const LIBRARY = `#!lua name=samples
redis.register_function{function_name = 'bit', flags = {'no-writes'}, callback = function(keys) return redis.call('getbit', keys[1], 7) end}`;
/** DUMP of the string `v`. It stands for the word `DUMPED` of a sample. */
const DUMPED = Buffer.from('0001760a009108ceb219388ace', 'hex').toString('latin1');

/** Returns the commands that create the values, with `size` elements each. */
export function sampleData(size: number): Words[] {
  const commands: Words[] = [['set', 'string', 'x'.repeat(STRING_BYTES * size)]];
  for (let from = 0; from < size; from += ELEMENTS_AT_ONCE) {
    const numbers = Array.from({ length: Math.min(ELEMENTS_AT_ONCE, size - from) }, (_, at) => from + at);
    const members = numbers.map(number => `m${number}`);
    commands.push(
      ['rpush', 'list', ...members],
      ['sadd', 'set', ...members],
      ['pfadd', 'hll', ...members],
      ['hset', 'hash', ...members.flatMap(member => [member, '1'])],
      ['zadd', 'zset', ...numbers.flatMap(number => [String(number), `m${number}`])],
      [
        'geoadd',
        'geo',
        ...numbers.flatMap(number => [
          String((number % 500) / 4),
          String(Math.floor(number / 500) / 8),
          `m${number}`,
        ]),
      ],
      ...numbers.map(number => ['xadd', 'stream', `${number + 1}-0`, 'f', 'v']),
    );
  }
  const small =
    'set string3 abc;sadd set3 m1 m2 m3;zadd zset3 1 m1 2 m2 3 m3;xgroup create stream g 0;xreadgroup group g c count 3 streams stream >';
  return [
    ...commands,
    ...sampleWords(small, 0),
    ['script', 'load', SCRIPT],
    ['function', 'load', 'replace', LIBRARY],
  ];
}

export const sampleWords = (sample: string, repetition: number): Words[] =>
  sample
    .split(';')
    .map(command =>
      command.split(' ').map(word => (word === 'DUMPED' ? DUMPED : word.replace('%', String(repetition)))),
    );

const FIELD = 'fields 1 m1';
const LATER = '4000000000';
/** A command that removes or replaces a whole value works on a copy. */
const COPY = 'copy string copy replace';
const ENTRY = 'xadd stream * f v';

/** Samples whose first command is the measured one. */
const LINES = `get string|set string3 abc|setnx string v|setex new 100 v|psetex new 100000 v|getset string3 abc|getex string persist|append string x
strlen string|getrange string 100 110|substr string 100 110|setrange string 1% x|mget string3 none|mset a 1 b 2|msetnx string 1 b 2|digest string
delex string ifeq v|delifeq string v|msetex 1 a 1 ex 100|incr n|decr n|incrby n 2|decrby n 2|incrbyfloat float 0.5|increx n|setbit string 1% 1|getbit string 1%
bitcount string 100 110|bitop and copy string string3|bitpos string 1|bitfield string incrby u8 1% 1|bitfield_ro string get u8 1%|pfadd hll m1
pfcount hll|pfmerge merged hll|lcs string3 string3|exists string|touch string|type string|renamenx string list|${COPY}|object encoding set
memory usage hash|dump list|restore new 0 DUMPED replace|expire string ${LATER}|pexpire string ${LATER}|expireat string ${LATER}
pexpireat string ${LATER}000|ttl string|pttl string|expiretime string|pexpiretime string|persist string|keys s*|scan 0|randomkey
lpush list v;lpop list|rpush list v;rpop list|lpop list;lpush list m0|rpop list;rpush list v|llen list|lrange list 100 110|lindex list 100
lpushx list v;lpop list|rpushx list v;rpop list|lrem list 1 m0;lpush list m0|ltrim list 1 -1;lpush list m0|lset list 100 v
linsert list before m0 v;lpop list|lpos list m1|lmove list list left left|rpoplpush list list;lmove list list left right
lmpop 1 list left;lpush list m0|blpop list 1;lpush list m0|brpop list 1;rpush list v|blmove list list left left 1
brpoplpush list list 1;lmove list list left right|blmpop 1 1 list left;lpush list m0|raft.unmove list list left left none
hset hash m1 1|hget hash m1|hdel hash m1;hset hash m1 1|hgetall hash|hincrby hash m2 1|hlen hash|hexists hash m1|hkeys hash|hvals hash
hmget hash m1 m2|hmset hash m1 1|hsetnx hash m1 1|hincrbyfloat hash m3 0.5|hstrlen hash m1|hexpire hash 1000 ${FIELD}|hpexpire hash 1000000 ${FIELD}
hexpireat hash ${LATER} ${FIELD}|hpexpireat hash ${LATER}000 ${FIELD}|httl hash ${FIELD}|hpttl hash ${FIELD}|hexpiretime hash ${FIELD}
hpexpiretime hash ${FIELD}|hpersist hash ${FIELD}|hgetdel hash ${FIELD};hset hash m1 1|hgetex hash persist ${FIELD}|hsetex hash ${FIELD} 1
sadd set v;srem set v|srem set m1;sadd set m1|smembers set|sismember set m1|scard set|sinter set set3|sunion set set3|sdiff set3 set
sinterstore copy set set3|sunionstore copy set set3|sdiffstore copy set3 set|sintercard 2 set set3|smove set set3 m4;smove set3 set m4
smismember set m1 m2|hrandfield hash 3|srandmember set 3|spop set;sadd set new%|hscan hash 0|sscan set 0
${ENTRY};xtrim stream minid 0|xtrim stream minid 0|xdel stream 50-0|xsetid stream 9000000000000-0|xlen stream|xrange stream 100 110
xrevrange stream 110 100|xread count 3 streams stream 100|xreadgroup group g c count 3 streams stream 0|raft.unread stream g
xgroup createconsumer stream g c|xack stream g 50-0|xpending stream g|xdelex stream ids 1 51-0|xackdel stream g ids 1 52-0|xclaim stream g c 0 1-0
xautoclaim stream g c 0 0 count 1|xinfo stream stream|eval ${SCRIPT} 1 string|evalsha ${sha1(SCRIPT)} 1 string|eval_ro ${SCRIPT} 1 string
evalsha_ro ${sha1(SCRIPT)} 1 string|script exists ${sha1(SCRIPT)}|function stats|fcall bit 1 string|fcall_ro bit 1 string|select 0
swapdb 0 1;swapdb 0 1|zadd zset 0.% m0|zincrby zset 0 m1|zrem zset m1;zadd zset 1 m1|zremrangebyrank zset 0 0;zadd zset 0 m0
zremrangebyscore zset 1 1;zadd zset 1 m1|zremrangebylex zset (a (b|zscore zset m1|zmscore zset m1 m2|zcard zset|zrank zset m100|zrevrank zset m100
zcount zset 100 +inf|zlexcount zset - +|zrange zset 100 110|zrevrange zset 100 110|zrangebyscore zset 100 110|zrevrangebyscore zset 110 100
zrangebylex zset - + limit 0 3|zrevrangebylex zset + - limit 0 3|zrangestore copy zset 100 110|zpopmin zset;zadd zset 0 m0|zpopmax zset;zadd zset 1e9 v
zmpop 1 zset min;zadd zset 0 m0|zrandmember zset 3|zscan zset 0|zunion 2 zset zset3|zinter 2 zset zset3|zdiff 2 zset3 zset
zunionstore copy 2 zset zset3|zinterstore copy 2 zset zset3|zdiffstore copy 2 zset3 zset|zintercard 2 zset zset3|bzpopmin zset 1;zadd zset 0 m0
bzpopmax zset 1;zadd zset 1e9 v|bzmpop 1 1 zset min;zadd zset 0 m0|geoadd geo 0.25 0 m1|geopos geo m1|geodist geo m1 m2|geohash geo m1
geosearch geo frommember m1 byradius 1 km|geosearchstore copy geo frommember m1 byradius 1 km|georadius geo 0 0 1 km|georadiusbymember geo m1 1 km
georadius_ro geo 0 0 1 km|georadiusbymember_ro geo m1 1 km|sort list alpha limit 0 3 get # store copy|sort_ro list alpha limit 0 3 get #|dbsize
raft.session|raft.version string|rename string other;rename other string|move string 1;select 1;move string 0;select 0`;

/** Samples by the name of their command. FLUSHALL removes the data, so it comes last. */
export const SAMPLES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(LINES.split(/[|\n]/).map(sample => [sample.split(/[ ;]/)[0] ?? '', sample])),
  getdel: `${COPY};getdel copy`,
  del: `${COPY};del copy`,
  unlink: `${COPY};unlink copy`,
  'raft.once': 'raft.once 1 1% strlen string',
  flushdb: 'copy string copy db 1;select 1;flushdb;select 0',
  flushall: 'flushall',
};
