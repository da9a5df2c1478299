/**
 * Tests strings that are compared before they change. The expected replies are those of Redis 8.8.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { digestOf } from '../../../../src/store/kv/bytes/xxh3.ts';
import { SYNTAX_ERROR } from '../../../../src/store/kv/replies/error-replies.ts';
import { error, OK, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { Replica, START_MS } from '../replica.ts';

const test = suite('strings that are compared');

/** Digests of texts with different lengths, one for each branch of the algorithm. */
const DIGESTS: readonly (readonly [length: number, digest: string])[] = [
  [0, '2d06800538d394c2'],
  [1, 'e12ef9d2eb86ceeb'],
  [3, '28a0ae50c894ce7d'],
  [4, '3b7d48f2aa879b87'],
  [8, 'f9ecfc7f4c902459'],
  [9, 'ad9c4fea7ed98732'],
  [16, '384a45180b84a620'],
  [17, '93bdc220bde737d0'],
  [32, 'c57d961a38cce8fa'],
  [33, 'd77d58d80b25e3be'],
  [64, '34ec23a9cea093a0'],
  [65, 'fa6aaed9ca501fb3'],
  [96, '1a85f279e1c77c0f'],
  [97, 'db4c68c30a5d5936'],
  [128, '48829fb8b7655ce3'],
  [129, 'aca598bafe687c43'],
  [240, 'ab0ef40c9e577572'],
  [241, '16d37d0cbcf0cd41'],
  [1024, 'e55d24b66f0c0ca3'],
  [1025, 'a21047e34d4a36ec'],
  [1088, '636c76f6889db468'],
  [5000, '333eb12ff8a6aa80'],
];

test('digests are those of Redis', () => {
  for (const [length, digest] of DIGESTS) {
    const codes = Array.from({ length }, (_, at) => (at * at * 7 + length) % 256);
    assert.is(digestOf(String.fromCharCode(...codes)), digest, `${length} bytes`);
  }
});

const SHORT_DIGEST = error('ERR must be exactly 16 hexadecimal characters');
const REPLIES: readonly (readonly [string, Reply])[] = [
  ['set k hello', OK],
  ['digest k', '9555e8555c62dcfd'],
  ['digest none', null],
  ['set k other ifne hello', null],
  ['set k other ifdeq 9555E8555C62DCFD', OK],
  ['set k third ifdne 9555e8555c62dcfd get', 'other'],
  ['set k v ifdeq zz', SHORT_DIGEST],
  ['set k v ifeq third ifne x', SYNTAX_ERROR],
  ['set none v ifdeq 9555e8555c62dcfd', null],
  ['set none v ifne x', OK],
  ['delex k ifeq x', 0],
  ['delex k other x', error('ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE')],
  ['delex k ifeq third', 1],
  ['delex k', 0],
  ['msetex 2 a 1 b 2 ex 100', 1],
  ['msetex 2 a 3 c 4 nx', 0],
  ['msetex 2 a 3 c 4 xx', 0],
  ['msetex 2 a 3 b 4 xx keepttl', 1],
  ['ttl a', 100],
  ['msetex 1 a 5', 1],
  ['ttl a', -1],
  ['mget a b c', ['5', '4', null]],
  ['msetex 2 a 1', error('ERR wrong number of key-value pairs')],
  ['msetex 0 a 1', error('ERR invalid numkeys value')],
  ['msetex 1 a 1 nx xx', SYNTAX_ERROR],
  ['msetex 1 a 1 ex 0', error("ERR invalid expire time in 'msetex' command")],
  ['lpush l x', 1],
  ['delex l ifeq x', error('ERR Key should be of string type if conditions are specified')],
  ['delex l', 1],
];

test('replies', () => {
  const replica = new Replica();
  for (const [command, reply] of REPLIES) assert.equal(replica.run(...command.split(' ')), reply, command);
});

test('MSETEX sets thousands of keys in steps, all of them or none', () => {
  const replica = new Replica();
  const keys = Array.from({ length: 20_000 }, (_, at) => `k${at}`);
  const pairs = keys.flatMap(key => [key, 'v']);
  replica.runAll([['msetex', '20000', ...pairs, 'PXAT', String(START_MS + 100), 'NX']]);
  assert.is(replica.read('dbsize'), 20_000);
  assert.equal(replica.runAll([['msetex', '20000', ...pairs, 'NX']]), [0]);
  for (let entry = 0; entry < 20; entry++) replica.tick(100);
  assert.is(replica.read('dbsize'), 0);
});

test.run();
