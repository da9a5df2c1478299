/**
 * Random transactions, scripts and function calls, many of which run into a limit of the store. The seed determines all of them.
 *
 * @module
 */
import type { Limits } from '../../../../src/store/kv/limits.ts';
import { sha1 } from '../../../../src/store/kv/scripts/sha1.ts';
import { COMPARED_STRING_TEMPLATES } from '../random/compared-strings.ts';
import { HASH_FIELD_TEMPLATES } from '../random/hash-fields.ts';
import type { Random, Template } from '../random/random.ts';
import { FAMILIES } from '../random/random-commands.ts';
import { STREAM_DELETION_TEMPLATES } from '../random/stream-deletions.ts';
import type { Words } from '../replica.ts';

const MIB = 1024 * 1024;
export const LIMITS: Limits = {
  keyBytes: 64 * 1024,
  valueBytes: 2 * MIB,
  script: { steps: 400_000, bytes: 4 * MIB },
};
export const DATA_LIMIT = { bytes: 8 * MIB, isFull: false };

/** Runs the commands in ARGV, each after the number of its words, and then ends as KEYS[1] says. */
const BODY = `
  local at = 1
  while at <= #args do
    local last = at + tonumber(args[at])
    redis.pcall(unpack(args, at + 1, last))
    at = last + 1
  end
  redis.call('publish', 'channel', keys[1])
  if keys[1] == 'steps' then while true do end end
  if keys[1] == 'memory' then string.rep('x', 1e7) end
  if keys[1] == 'stack' then local function f() return 1 + f() end f() end
  if keys[1] == 'own error' then error('OOM of my own') end
  return at`;
const SCRIPT = `local keys, args = KEYS, ARGV ${BODY}`;

/** As in Redis 8.8, an EVAL that gets -OOM still caches its script. The oracle skips refused records, and would lack that script. */
const loadAndRun = (script: string): readonly Words[] => [
  ['script', 'load', script],
  ['evalsha', sha1(script), '0'],
];

/** Each entry begins with these commands, because random commands remove what they create. */
export const PREPARATION: readonly Words[] = [
  ['script', 'load', SCRIPT],
  ['function', 'load', `#!lua name=l\nredis.register_function('run', function(keys, args) ${BODY} end)`],
  ...loadAndRun("if redis.call('exists', 'page') == 0 then redis.call('set', 'page', ('x'):rep(2 ^ 20)) end"),
  ...loadAndRun(
    "if redis.call('exists', 'pages') == 0 then redis.call('hset', 'pages', 'f', ('x'):rep(2 ^ 20)) end",
  ),
  ['xgroup', 'create', 'X', 'g', '0', 'mkstream'],
];

const times = <Item>(count: number, make: (at: number) => Item): Item[] =>
  Array.from({ length: count }, (_, at) => make(at));
const name = (r: Random): string => `n${r.draw(600)}`;
const names = (r: Random): Words => r.several(r.pick([3, 200]), () => name(r));
/** Neighbours, so that whole blocks of a collection become empty. */
const run = (r: Random): Words => {
  const first = r.draw(600);
  return times(1 + r.draw(150), at => `n${first + at}`);
};
const someNames = (r: Random): Words => r.pick([names, run])(r);
const counted = (words: Words): Words => ['fields', String(words.length), ...words];
const soon = (r: Random): string => String(1 + r.draw(300));
const streamId = (r: Random): string => `${1 + r.draw(400)}-0`;

/** Changes of collections with several blocks, of long strings, and of everything that expires soon. */
const LARGE_TEMPLATES: readonly Template[] = [
  r => ['sadd', 'S', ...someNames(r)],
  r => ['srem', 'S', ...someNames(r)],
  r => ['spop', 'S', String(r.draw(20))],
  r => ['hset', 'H', ...someNames(r).flatMap(field => [field, r.value()])],
  r => ['hdel', 'H', ...someNames(r)],
  r => ['hpexpire', 'H', soon(r), ...counted(names(r))],
  r => ['hpersist', 'H', ...counted(names(r))],
  r => ['hincrby', 'H', name(r), '1'],
  r => ['zadd', 'Z', ...someNames(r).flatMap(member => [String(r.draw(50)), member])],
  r => ['zrem', 'Z', ...someNames(r)],
  r => ['zremrangebyrank', 'Z', '0', String(r.draw(30))],
  r => ['zscan', 'Z', '0', 'count', String(1 + r.draw(300))],
  r => [r.pick(['lpush', 'rpush']), 'L', ...someNames(r)],
  r => [r.pick(['lpop', 'rpop']), 'L', String(r.draw(200))],
  r => ['lrem', 'L', '1', name(r)],
  r => ['lset', 'L', r.position(), name(r)],
  r => [
    'xadd',
    'X',
    ...r.sometimes(4, 'maxlen', '~', '30'),
    `${1 + r.draw(400)}-*`,
    'f',
    'v'.repeat(r.draw(3000)),
  ],
  () => ['xadd', 'X', '*', 'f', 'v'],
  r => ['xdel', 'X', streamId(r)],
  r => ['xreadgroup', 'group', 'g', r.key(), 'count', '3', 'streams', 'X', r.pick(['>', '0'])],
  r => ['xautoclaim', 'X', 'g', r.key(), '0', '0', 'count', '2'],
  r => ['xgroup', r.pick(['delconsumer', 'createconsumer']), 'X', 'g', r.key()],
  r => ['setrange', 'T', String(r.draw(300_000)), r.value()],
  r => ['append', 'T', 'x'.repeat(r.draw(3000))],
  r => ['set', r.pick(['T', 'U']), name(r).repeat(r.pick([1, 70_000]))],
  r => ['mset', ...names(r).flatMap(key => [key, r.value()])],
  r => ['del', ...names(r)],
  r => ['pexpire', r.pick([name(r), r.key()]), soon(r)],
  r => [r.pick(['rename', 'copy']), r.pick(['S', 'H', 'Z', 'L', 'X', 'T']), r.key()],
  r => ['move', r.pick(['S', 'H', 'L']), '1'],
];

const SMALL_TEMPLATES: readonly Template[] = [
  ...Object.values(FAMILIES).flat(),
  ...HASH_FIELD_TEMPLATES,
  ...COMPARED_STRING_TEMPLATES,
  ...STREAM_DELETION_TEMPLATES,
];

/** Changes that are rare, because they remove much, or that only a transaction can make. */
const RARE_TEMPLATES: readonly Template[] = [
  r => [r.pick(['flushall', 'flushdb'])],
  r => ['swapdb', '0', String(1 + r.draw(3))],
  () => ['raft.session'],
  r => ['raft.session', 'close', String(2 + r.draw(3))],
  () => ['script', 'flush'],
  r => ['script', 'load', `return ${r.draw(5)}`],
  () => ['function', 'delete', 'l'],
];

/** Commands that reach a limit, by the name of the limit. */
const BEYOND_LIMIT: Readonly<Record<string, () => readonly Words[]>> = {
  data: () => times(26, at => ['copy', 'page', `copy${at}`, 'replace']),
  value: () => [['setrange', 'T2', String(2 * MIB), 'x']],
  bit: () => [['setbit', 'T2', String(16 * MIB), '1']],
  reply: () => [['hgetex', 'pages', 'px', '900000', ...counted(times(200, () => 'f'))]],
  replies: () => times(200, () => ['get', 'page']),
  result: () => [['mget', ...times(200, () => 'page')]],
  work: () => [['bitop', 'or', 'all', ...times(7000, () => 'page')]],
  name: () => [['xgroup', 'create', 'X', 'g'.repeat(5000), '0', 'mkstream']],
};

export interface RandomRecord {
  readonly isTransaction: boolean;
  readonly isOnce: boolean;
  readonly commands: readonly Words[];
}

const command = (r: Random): Words =>
  r.pick(r.draw(40) === 0 ? RARE_TEMPLATES : r.pick([SMALL_TEMPLATES, LARGE_TEMPLATES]))(r);

function commands(r: Random, mayStop: boolean): Words[] {
  const stop = mayStop && r.draw(3) === 0 ? r.pick(Object.values(BEYOND_LIMIT))() : [];
  return [...times(1 + r.draw(12), () => command(r)), ...stop, ...times(r.draw(3), () => command(r))];
}

function script(r: Random): Words {
  const end = r.pick(['steps', 'memory', 'stack', 'own error', 'well', 'well', 'well', 'well']);
  const args = commands(r, true).flatMap(words => [String(words.length), ...words]);
  return [
    ...r.pick([
      ['evalsha', sha1(SCRIPT)],
      ['fcall', 'run'],
    ]),
    '1',
    end,
    ...args,
  ];
}

export function randomRecord(r: Random): RandomRecord {
  const isOnce = r.draw(4) === 0;
  const single = (words: Words): RandomRecord => ({ isTransaction: false, isOnce, commands: [words] });
  const kind = r.draw(20);
  if (kind < 6) return single(command(r));
  if (kind < 7) return single(r.pick(Object.values(BEYOND_LIMIT))()[0] ?? []);
  if (kind < 13) return single(script(r));
  const all = [...commands(r, true), ...(r.draw(3) === 0 ? [script(r), command(r)] : [])];
  return { isTransaction: true, isOnce, commands: all };
}

/** Reads whose replies nearly fill an entry, or fill it. */
export const largeReads = (r: Random): RandomRecord[] =>
  times(120 + r.draw(20), () => ({ isTransaction: false, isOnce: false, commands: [['get', 'page']] }));
