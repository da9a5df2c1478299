/** @module Tests which texts a call counts as replacing or reading. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { itemsReadBy, replacedTexts } from '../../../tools/try/search/probed-texts.ts';

const replaced = (line: string): string =>
  replacedTexts(line.split(' '))
    .map(({ key, field, text }) => `${key}.${field ?? ''}=${text}`)
    .join(' ');

test('each spelling of a plain write replaces its texts', () => {
  for (const line of ['set k 5', 'SET k 5 XX KEEPTTL', 'psetex k 9 5', 'getset k 5', 'msetex 1 k 5 ex 9'])
    assert.equal(replaced(line), 'k.=5', line);
  for (const line of ['hset k f 5', 'hmset k f 5', 'hsetex k fxx ex 9 fields 1 f 5', 'zadd k xx ch 5.0 f'])
    assert.equal(replaced(line), 'k.f=5', line);
  assert.equal(replaced('mset a 1 b 2'), 'a.=1 b.=2');
  assert.equal(replaced('LSET k 3 5'), 'k.3=5');
});

test('an atomic or guarded write replaces nothing', () => {
  const lines = `incr k;incrbyfloat k 1;increx k;append k 5;setnx k 5;set k 5 nx;set k 5 ifeq 4;msetnx k 5;getex k ex 9;setrange k 0 5;setbit k 7 1
    bitop xor k k k;hincrby k f 1;hsetnx k f 5;hsetex k fnx fields 1 f 5;hdel k f;zincrby k 1 f;zadd k incr 1 f;zadd k gt 5 f;zadd k nx 5 f;set k;json.set k $ 5`;
  for (const line of lines.split(/;|\n */)) assert.equal(replaced(line), '', line);
});

test('a read tells which item of its reply has a text', () => {
  for (const [line, field, item] of [
    ['getex k ex 9', null, 0],
    ['mget a k', null, 1],
    ['hgetex k persist fields 2 e f', 'f', 1],
    ['zmscore k e f', 'f', 1],
    ['lindex k 3', '3', 0],
    ['lindex k 2', '3', undefined],
    ['lindex k -1', '-1', 0],
    ['lrange k 1 -1', '3', 2],
    ['lrange k 0 2', '3', undefined],
    ['lrange k -5 -1', '-5', undefined],
    ['hgetall k', 'f', 'after-field'],
    ['hget k e', 'f', undefined],
    ['hvals k', 'f', undefined],
    ['getdel k', null, undefined],
  ] as const)
    assert.equal(itemsReadBy(line.split(' '))({ key: 'k', field }), item, line);
});

test.run();
