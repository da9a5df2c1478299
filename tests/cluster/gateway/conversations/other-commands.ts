/**
 * Random commands of the command table that no family of the agreement tests draws.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import type { Random, Template } from '../../../store/kv/random/random.ts';

/** Unix times in the distant future or in the past. */
const second = (r: Random) => r.pick(['4000000000', '4100000000', '1', 'x']);
const condition = (r: Random) => r.sometimes(2, r.pick(['nx', 'xx', 'gt', 'lt']));
const text = (r: Random) => r.pick(['ohmytext', 'mynewtext', '', '5']);

/** What DUMP of Redis 7.0 returns for the string "bar". */
const DUMPED = '\x00\x03bar\n\x00\xe6\xbeI`\xeef\xfd\x17';
export const SCRIPTS = [
  "return redis.call('APPEND', KEYS[1], ARGV[1])",
  "return redis.pcall('STRLEN', KEYS[1])",
];
export const shaOf = (script: string): string => createHash('sha1').update(script).digest('hex');
const LIBRARY = `#!lua name=pair
  redis.register_function('push', function(keys, args) return redis.call('RPUSH', keys[1], args[1]) end)
  redis.register_function{
    function_name = 'length', flags = { 'no-writes' }, callback = function(keys) return redis.call('LLEN', keys[1]) end }`;

export const OTHER_FAMILIES: Readonly<Record<string, readonly Template[]>> = {
  'other strings': [
    r => [r.pick(['set', 'setnx']), r.key(), r.pick([r.value(), text(r)])],
    r => ['setex', r.key(), r.pick([r.seconds(), '0']), r.value()],
    r => ['psetex', r.key(), `${r.seconds()}000`, r.value()],
    r => ['getex', r.key(), ...r.pick([[], ['persist'], ['ex', r.seconds()], ['exat', second(r)]])],
    r => ['decr', r.key()],
    // Redis rounds other sums, and this store adds them exactly.
    r => ['incrbyfloat', r.key(), r.pick(['1', '-3.5', '0.125', 'x'])],
    r => ['substr', r.key(), r.position(), r.position()],
    r => ['lcs', r.key(), r.key(), ...r.pick([[], ['len'], ['idx', 'withmatchlen']])],
  ],
  deadlines: [
    r => ['set', r.key(), r.value()],
    r => ['rpush', r.key(), r.value()],
    r => ['pexpire', r.key(), `${r.seconds()}000`, ...condition(r)],
    r => ['expireat', r.key(), second(r), ...condition(r)],
    r => ['pexpireat', r.key(), `${second(r)}000`, ...condition(r)],
    r => [r.pick(['pttl', 'expiretime', 'pexpiretime', 'dump']), r.key()],
    r => [r.pick(['touch', 'unlink']), r.key(), r.key()],
    r => ['restore', r.key(), r.pick(['0', '1000000']), DUMPED, ...r.sometimes(2, 'replace')],
  ],
  'whole store': [
    r => ['set', r.key(), r.value()],
    r => ['script', 'load', r.pick(SCRIPTS)],
    r => ['script', r.pick(['exists', 'exists', 'flush']), ...r.sometimes(2, shaOf(r.pick(SCRIPTS)))],
    r => [r.pick(['eval', 'eval_ro']), r.pick(SCRIPTS), '1', r.key(), r.value()],
    r => [r.pick(['evalsha', 'evalsha_ro']), shaOf(r.pick(SCRIPTS)), '1', r.key(), r.value()],
    r => [
      'function',
      ...r.pick([
        ['load', LIBRARY],
        ['load', 'replace', LIBRARY],
        ['delete', 'pair'],
      ]),
    ],
    r => [r.pick(['fcall', 'fcall_ro']), r.pick(['push', 'length']), '1', r.key(), r.value()],
    r => ['scan', '0', 'count', '1000', ...r.sometimes(2, 'type', r.pick(['string', 'list']))],
    r => [r.pick(['flushall', 'flushdb', 'dbsize'])],
  ],
};

/** Relative TTLs of fields, which Redis supports since 7.4. */
export const FIELD_TTLS: readonly Template[] = [
  r => ['hset', r.key(), r.pick(['f1', 'f2']), r.value()],
  r => ['hexpire', r.key(), r.seconds(), ...condition(r), 'fields', '1', r.pick(['f1', 'f2'])],
  r => [r.pick(['httl', 'hpttl']), r.key(), 'fields', '2', 'f1', 'f2'],
];
