/**
 * Tests that the check of a snapshot agrees with a restore.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sampleData, sampleWords } from '../../../bench/loads/command-samples.ts';
import { SnapshotCheck } from '../../../src/store/kv/snapshot/snapshot-restorer.ts';
import { Replica, takeChunks } from './replica.ts';

function check({ machine }: Replica): void {
  const snapshot = new SnapshotCheck();
  for (const chunk of takeChunks(machine, 10_000)) snapshot.push(chunk);
  snapshot.finish();
}

test('values of every type pass, also those that are written in several parts', () => {
  const replica = new Replica();
  const more =
    'hexpire hash 100 fields 2 m1 m4000;expire set 9;pexpireat list 4000000000000;setrange string 9 x;copy zset z db 3;xgroup create empty g $ mkstream;raft.session';
  for (const words of [...sampleData(5000), ...sampleWords(more, 0)]) replica.run(...words);
  assert.not.throws(() => check(replica));
});

for (const part of ['key', 'value'] as const) {
  test(`a bit that has changed in a ${part} fails the check, although the running hash is the same`, () => {
    const replica = new Replica();
    replica.run('set', 'balance', '1000');
    const hash = replica.machine.hash();
    const { log, slots } = replica.databases.at(0).table;
    const { bytes } = log.chunkOf(slots.get(0));
    const at = part === 'key' ? log.keyStart(slots.get(0)) : log.valueStart(slots.get(0));
    bytes[at] = (bytes[at] ?? 0) ^ 8;
    assert.is(replica.machine.hash(), hash);
    assert.throws(
      () => check(replica),
      (error: { code: string }) => error.code === 'snapshot-corrupt',
    );
  });
}

test.run();
