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
import { RdbReader } from '../../../src/store/kv/rdb/rdb-reader.ts';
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
