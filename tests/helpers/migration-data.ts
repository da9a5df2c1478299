/**
 * Keys of every type with any bytes, some of them with a time to live, for tests of the migration.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { NO_FIELD_DEADLINES, type StoredRecord } from '../../src/ops/migrate/moving-key.ts';
import type { StoreEnd } from '../../src/ops/migrate/store-end.ts';
import { canonicalOf, commandsFor, readRecords } from '../../src/ops/migrate/stored-record.ts';
import { dump } from '../../src/store/kv/rdb/dump.ts';
import { ConsumerGroup } from '../../src/store/kv/values/stream/consumer-group.ts';
import { FIRST_ID, streamId } from '../../src/store/kv/values/stream/stream-id.ts';
import { StreamValue } from '../../src/store/kv/values/stream/stream-value.ts';

const BATCH_KEYS = 500;
const HOUR_MS = 3_600_000;

const repeat = (count: number, text: (at: number) => string): string[] =>
  Array.from({ length: count }, (_, at) => text(at));

/** Returns record number `at`. It is always the same except for its deadline, which is hours away. */
function recordOf(at: number): StoredRecord {
  const key = `key\0\xff${at}\r\n`;
  const deadlineMs = at % 7 === 0 ? Date.now() + HOUR_MS + at : null;
  const ends = { deadlineMs, fieldDeadlines: NO_FIELD_DEADLINES };
  switch (at % 16) {
    case 0:
      return { key, type: 'list', texts: repeat(1 + (at % 40), item => `\0raftkv\0${item % 5}`), ...ends };
    case 1:
      return { key, type: 'hash', texts: repeat(2 * (1 + (at % 20)), item => `field ${item}`), ...ends };
    case 2:
      return { key, type: 'set', texts: repeat(1 + (at % 30), item => `${(item * 37) % 101}`), ...ends };
    case 3:
      return { key, type: 'string', texts: [`\0raftkv\0S${at}`], ...ends };
    case 4:
      return { key, type: 'stream', texts: [dump(streamOf(at))], ...ends };
    case 5:
      return { key, type: 'zset', texts: repeat(2 * (1 + (at % 20)), item => `${item / 7}`), ...ends };
    default:
      return { key, type: 'string', texts: [String.fromCharCode(at % 256).repeat(at % 120)], ...ends };
  }
}

/** Creates a stream with a group that has read half of it. */
function streamOf(at: number): StreamValue {
  const stream = new StreamValue();
  const ids = repeat(1 + (at % 150), String).map(entry => streamId(1 + Number(entry), at));
  for (const id of ids) stream.append(id, ['\xff', `value ${at}`, 'n', String(at)]);
  const half = ids.slice(0, ids.length / 2);
  const group = new ConsumerGroup(half.at(-1) ?? FIRST_ID, half.length);
  const consumer = group.see('reader\r\n', at);
  for (const id of half) group.deliver(id, { consumer: consumer.name, deliveredMs: at, deliveries: 1 });
  stream.setGroup('group', group);
  return stream;
}

export async function fillStore(store: StoreEnd, count: number): Promise<void> {
  for (let from = 0; from < count; from += BATCH_KEYS) {
    const records = repeat(Math.min(BATCH_KEYS, count - from), String).map(at => recordOf(from + Number(at)));
    await store.write(records.flatMap(commandsFor));
  }
}

/** Returns a hash of the whole store, computed without the migration code. */
export async function hashOfStore(store: StoreEnd, count: number): Promise<string> {
  const digest = createHash('sha256');
  for (let from = 0; from < count; from += BATCH_KEYS) {
    const keys = repeat(Math.min(BATCH_KEYS, count - from), String).map(
      at => recordOf(from + Number(at)).key,
    );
    for (const record of await readRecords(store, keys))
      digest.update([...canonicalOf(record)].join(''), 'latin1');
  }
  const [size] = await store.read([['DBSIZE']]);
  return `${size} ${digest.digest('hex')}`;
}
