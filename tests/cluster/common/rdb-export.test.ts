/**
 * Tests the export of snapshots that the tests with real servers do not produce.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { messageOf } from '../../../src/base/text/errors.ts';
import { exportRdb } from '../../../src/cluster/common/rdb-export.ts';
import { readRecord } from '../../../src/ops/backup/rdb-records.ts';
import { expiringFields } from '../../../src/store/kv/rdb/field-deadlines.ts';
import { RdbReader } from '../../../src/store/kv/rdb/rdb-reader.ts';
import { KIND } from '../../../src/store/kv/rdb/value-kinds.ts';
import { Replica, START_MS, takeChunks } from '../../store/kv/replica.ts';

const test = suite('the export of a snapshot');

/** Returns a line for each key of the exported file: database, key, deadline and texts. */
async function exported(chunks: readonly Uint8Array[]): Promise<string[]> {
  const file = await exportRdb(() => chunks, START_MS);
  const pieces: Buffer[] = [];
  for await (const piece of file.pieces()) pieces.push(piece);
  assert.is(Buffer.concat(pieces).length, file.bytes);
  const reader = new RdbReader(Buffer.concat(pieces).toString('latin1', 'REDIS0007'.length));
  const lines: string[] = [];
  let [database, deadline] = [-1, '-'];
  for (let record = readRecord(reader, false); record.kind !== 'end'; record = readRecord(reader, false)) {
    if (record.kind === 'database') database = record.database;
    if (record.kind === 'deadline') deadline = String(record.unixMs);
    if (record.kind !== 'key') continue;
    const { key, value } = record;
    lines.push([database, key, deadline, ...(typeof value === 'string' ? [value] : value.texts())].join(' '));
    deadline = '-';
  }
  return lines.sort();
}

test('keys that change during the snapshot come between the parts of a list, and all keep their old values', async () => {
  const replica = new Replica();
  const items = Array.from({ length: 3000 }, (_, at) => String(at).padEnd(100, '.'));
  replica.run('rpush', 'list', ...items);
  replica.database = 2;
  replica.run('set', 'text', 'old', 'pxat', String(START_MS + 5000));
  replica.run('zadd', 'scores', '-inf', 'a', '0.25', 'b');
  const cursor = replica.machine.beginSnapshot();
  const chunks: Uint8Array[] = [];
  for (let chunk = cursor.next(1000); chunk !== null; chunk = cursor.next(1000)) {
    chunks.push(chunk);
    replica.database = chunks.length % 2 === 0 ? 0 : 2;
    replica.runAll([
      ['lpop', 'list'],
      ['del', 'text', 'scores'],
    ]);
  }
  assert.equal(await exported(chunks), [
    `0 list - ${items.join(' ')}`,
    '2 scores - a -inf b 0.25',
    `2 text ${START_MS + 5000} old`,
  ]);
});

test('a stream and a hash with TTLs are converted part by part, also between the parts of other keys', async () => {
  const replica = new Replica();
  for (let at = 1; at <= 3000; at++) {
    replica.run('xadd', 'stream', `${at}-1`, 'body', String(at).padEnd(100, '.'));
    replica.run(
      'hsetex',
      'hash',
      'pxat',
      String(START_MS + 9_000_000 - at),
      'fields',
      '1',
      `f${at}`,
      'v'.repeat(100),
    );
  }
  replica.run('hset', 'hash', 'lasting', 'v');
  replica.run('xdel', 'stream', '1-1');
  replica.run('xgroup', 'create', 'stream', 'group', '0');
  for (let at = 0; at < 900; at++)
    replica.run('xreadgroup', 'group', 'group', `c${at % 3}`, 'count', '2', 'streams', 'stream', '>');
  const dump = String(replica.run('dump', 'stream'));
  const cursor = replica.machine.beginSnapshot();
  const chunks: Uint8Array[] = [];
  for (let chunk = cursor.next(1000); chunk !== null; chunk = cursor.next(1000))
    if (chunks.push(chunk) === 3)
      replica.runAll([
        ['xtrim', 'stream', 'maxlen', '0'],
        ['hdel', 'hash', 'f1'],
      ]);
  const file = Buffer.concat(
    await Array.fromAsync((await exportRdb(() => chunks, START_MS)).pieces()),
  ).toString('latin1');
  assert.ok(file.includes(dump.slice(1, -10)), 'the stream has the bytes of DUMP');
  const reader = new RdbReader(file.slice(file.indexOf('\x18\x04hash') + 6));
  const fields = new Map(
    expiringFields(reader, KIND.hashExpiring).map(({ field, unixMs }) => [field, unixMs]),
  );
  assert.equal(
    [fields.size, ...['f1', 'f3000', 'lasting'].map(name => fields.get(name))],
    [3001, START_MS + 8_999_999, START_MS + 8_997_000, null],
  );
});

test('a deadline is a Unix time, also if the time of the log is ahead', async () => {
  const replica = new Replica();
  replica.run('set', 'k', 'v', 'px', '60000');
  replica.databases.setAhead(7000);
  assert.equal(await exported(takeChunks(replica.machine, 100)), [`0 k ${START_MS + 53_000} v`]);
});

test('a damaged snapshot is refused before the first byte', async () => {
  const replica = new Replica();
  replica.run('set', 'k', 'value');
  const text = Buffer.concat(takeChunks(replica.machine, 100)).toString('latin1');
  const chunks = () => [Buffer.from(text.replace('value', 'VALUE'), 'latin1')];
  assert.match(await exportRdb(chunks, START_MS).then(String, messageOf), 'snapshot is damaged');
});

test.run();
