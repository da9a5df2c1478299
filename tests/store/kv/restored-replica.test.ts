/**
 * Tests that a replica that has loaded a snapshot behaves like one that has replayed the log. That includes the indexes, deadlines and sizes
 * that the hash of the state does not cover.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NEWEST_LEVEL } from '../../../src/store/kv/level.ts';
import type { StateMachine } from '../../../src/store/kv/state-machine.ts';
import { setSmallThresholds } from '../../../src/store/thresholds.ts';
import { isLong } from '../../helpers/long-form.ts';
import { type PlannedEntry, PlannedLog } from './random/planned-log.ts';
import { randomLog } from './random/random-log.ts';
import { Replica, takeChunks } from './replica.ts';

const KEYS = ['a', 'b', 'c', 'd', 'e'];
/** A snapshot of more data takes long, and shows nothing new. */
const MAX_SNAPSHOT_BYTES = 100_000;

/** Returns everything that a node asks its state machine between two entries. */
function observed(machine: StateMachine): unknown {
  const { logTimeMs } = machine;
  const staysValid = (...words: string[]): boolean[] =>
    [30, 500].map(ms => machine.beginIfValidAt(logTimeMs + ms, () => machine.readWords(words)) !== undefined);
  return {
    hash: machine.hash(),
    level: machine.level,
    nextExpiryMs: machine.nextExpiryMs(),
    hasExpiredKeys: machine.hasExpiredKeys,
    byteSize: machine.byteSize,
    keyspace: machine.keyspace,
    counts: [machine.sessionCount, machine.waiterCount, machine.parity, machine.aheadMs],
    hasReservedResults: machine.hasReservedResults,
    origins: [1, 2, 3].map(origin => machine.highestApplied(origin, machine.epochOf(origin))),
    sizeStaysValid: staysValid('dbsize'),
    keys: KEYS.map(key => [
      machine.versionOf(key),
      machine.isWaiting(key),
      machine.readWords(['memory', 'usage', key]),
      machine.readWords(['object', 'encoding', key]),
      staysValid('type', key),
    ]),
  };
}

/** @param levels the log rises through these format levels */
function compare(entries: readonly PlannedEntry[], levels: readonly number[], restoreEvery: number): void {
  const [first = NEWEST_LEVEL] = levels;
  const log = new PlannedLog(first);
  const { machine: replayed } = new Replica(undefined, first);
  const restored = new Replica(undefined, first);
  for (const [number, entry] of entries.entries()) {
    log.level = levels[Math.floor((levels.length * number) / entries.length)] ?? first;
    const what = `entry ${number} at level ${log.level}: ${JSON.stringify(entry.records)}`;
    log.play(entry, data => {
      const index = replayed.lastApplied + 1;
      const applied = replayed.apply(index, entry.term, data);
      assert.equal(restored.machine.apply(index, entry.term, data), applied, what);
      // A snapshot can also fall between two parts of a batch.
      if (index % restoreEvery !== 0 || replayed.byteSize > MAX_SNAPSHOT_BYTES) return applied.replies;
      const expected = observed(replayed);
      assert.equal(observed(restored.machine), expected, `before the snapshot, ${what}`);
      restored.restore(takeChunks(restored.machine, 4096));
      assert.equal(observed(restored.machine), expected, `after the snapshot, ${what}`);
      replayed.verify();
      return applied.replies;
    });
  }
}

for (let seed = 1; seed <= (isLong ? 6 : 1); seed++) {
  test(`a restored replica equals one that has replayed the log, seed ${seed}`, () => {
    compare(randomLog(seed, 1), [NEWEST_LEVEL], 4);
  });

  test(`it does so while the format level rises, and with the paths of large data, seed ${seed}`, () => {
    setSmallThresholds(true);
    try {
      compare(randomLog(-seed, 1), [6, 8, NEWEST_LEVEL - 1, NEWEST_LEVEL], 11);
    } finally {
      setSmallThresholds(false);
    }
  });
}

test('a deadline ends with its field', () => {
  for (const change of ['hdel h f', 'hset h f 3', 'hgetdel h fields 1 f']) {
    const replica = new Replica();
    for (const line of ['hset h f 1 g 2', 'hpexpire h 100 fields 1 f', change])
      replica.run(...line.split(' '));
    assert.is(replica.machine.nextExpiryMs(), null, change);
  }
});

test.run();
