/**
 * Tests the conversions around the log, and that RESTORE and DUMP in the log give the results of their format level.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { streamTexts } from '../../../../src/ops/migrate/stream-parts.ts';
import { littleEndian, writeListpack } from '../../../../src/store/kv/bytes/listpack.ts';
import { dumpForClient, dumpForLog } from '../../../../src/store/kv/rdb/portable.ts';
import { rdbText } from '../../../../src/store/kv/rdb/rdb-text.ts';
import { error, OK } from '../../../../src/store/kv/replies/reply.ts';
import { Replica } from '../replica.ts';
import { dumpOfVersion } from './newer-dump.ts';

const test = suite('the two generations of listpacks');
const ITEM = 'z'.repeat(16_378);
const LIMIT = 2 ** 23;
const BAD_FORMAT = error('ERR Bad data format');

/** A list with `ITEM` twice in one node, as Redis 8.8 writes it. */
function newList(): string {
  const body = writeListpack([ITEM, 'between', ITEM]).slice(4).replaceAll('z\0\xff\xff', 'z\x7f\xff');
  return dumpOfVersion(`\x12\x01\x02${rdbText(littleEndian(body.length + 4, 4) + body)}`, 14);
}

test('the log rejects the new form, and takes the converted dump', () => {
  const replica = new Replica();
  assert.equal(replica.run('restore', 'k', '0', newList()), BAD_FORMAT);
  assert.is(replica.run('restore', 'k', '0', dumpForLog(newList(), LIMIT)), OK);
  assert.equal(replica.read('lrange', 'k', '0', '-1'), [ITEM, 'between', ITEM]);
});

test('a dump that is damaged, cut or too large is not converted', () => {
  const whole = newList();
  for (const data of ['', `${whole.slice(0, -1)}!`, dumpOfVersion(whole.slice(0, 100), 14)])
    assert.is(dumpForLog(data, LIMIT), data);
  assert.is(dumpForLog(whole, 20_000), whole);
});

test('DUMP in the log has the old form, and the client gets a plain node for that length only', () => {
  const replica = new Replica();
  replica.run('rpush', 'k', ITEM);
  replica.run('rpush', 'longer', `${ITEM}z`);
  const [logged, longer] = [String(replica.run('dump', 'k')), String(replica.run('dump', 'longer'))];
  assert.is(logged, dumpOfVersion(`\x12\x01\x02${rdbText(writeListpack([ITEM]))}`, 10));
  assert.is(dumpForClient(logged), dumpOfVersion(`\x12\x01\x01${rdbText(ITEM)}`, 10));
  assert.is(dumpForClient(longer), longer);
});

test('migrate names an entry that XNACK has released, and the log keeps its reply', () => {
  const id = `${'\0'.repeat(7)}\x01`.repeat(2);
  // A stream of Redis 8.8 without entries. Its group has one pending entry, no consumer, and one released entry.
  const group = `\x01g\x01\x01\x01\x01${id}${'\0'.repeat(8)}\x01\0\x01${id}`;
  const data = dumpOfVersion(`\x1b\0\0\x01\x01\0\0\0\0\x01\x01${group}`, 14);
  assert.throws(() => streamTexts('jobs', data), /stream "jobs": .* XNACK.* XAUTOCLAIM/);
  assert.equal(new Replica().run('restore', 'k', '0', data), BAD_FORMAT);
});

test.run();
