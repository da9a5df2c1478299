/** @module Tests which files of a host's history are deleted. */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { expendableFiles, type NodeFiles } from '../../../src/cluster/data/history-plan.ts';

const test = suite('the plan of the history');
const MINUTE_MS = 60_000;
const NO_LIMIT = Number.POSITIVE_INFINITY;

interface Snapshot {
  readonly index: number;
  readonly minutesAgo?: number;
  readonly bytes?: number;
  readonly isReceived?: true;
}

/** Each segment has 100 bytes. The last segment and the last snapshot are in use. @param starts index before each segment */
const node = (
  name: string,
  starts: readonly number[],
  snapshots: readonly Snapshot[],
  downMinutes = 0,
): NodeFiles => ({
  segments: starts.map((index, at) => ({
    path: `${name}-log${index}`,
    index,
    bytes: 100,
    writtenAtMs: -downMinutes * MINUTE_MS,
    isHistory: at < starts.length - 1,
  })),
  snapshots: snapshots.map(({ index, minutesAgo = 0, bytes = 10, isReceived }, at) => ({
    path: `${name}-snap${index}`,
    index,
    bytes,
    writtenAtMs: -minutesAgo * MINUTE_MS,
    isHistory: at < snapshots.length - 1,
    receivedMark: isReceived ? 'mark' : null,
  })),
});

const deleted = (limitBytes: number, ...nodes: readonly NodeFiles[]): string =>
  expendableFiles(nodes, limitBytes, 0)
    .map(({ path }) => path)
    .join(' ');

const STARTS = [0, 10, 20, 30];
const SNAPSHOTS = [{ index: 15 }, { index: 25 }, { index: 35 }];

test('the newest snapshot that is older than an hour stays, with the log after it', () => {
  const aged = (...minutes: readonly number[]) =>
    node(
      'a',
      STARTS,
      SNAPSHOTS.map(({ index }, at) => ({ index, minutesAgo: minutes[at] ?? 0 })),
    );
  assert.equal(deleted(NO_LIMIT, aged(59, 30, 0)), '');
  assert.equal(deleted(NO_LIMIT, aged(5_000, 59, 0)), 'a-log0');
  assert.equal(deleted(NO_LIMIT, aged(5_000, 61, 0)), 'a-log0 a-log10 a-snap15');
  assert.equal(deleted(NO_LIMIT, aged(5_000, 90, 61)), 'a-log0 a-log10 a-log20 a-snap15 a-snap25');
});

test('above the limit, the oldest spans go', () => {
  const one = node('a', STARTS, SNAPSHOTS);
  assert.equal(deleted(320, one), '');
  assert.equal(deleted(319, one), 'a-log0');
  assert.equal(deleted(219, one), 'a-log0 a-log10 a-snap15');
  assert.equal(deleted(0, one), 'a-log0 a-log10 a-log20 a-snap15 a-snap25');
});

test('a log without a snapshot before it goes at once', () => {
  assert.equal(deleted(NO_LIMIT, node('a', [10, 20, 30], SNAPSHOTS.slice(1))), 'a-log10');
});

test('copies go before the oldest span does', () => {
  const [short, long] = [node('a', STARTS.slice(1), SNAPSHOTS), node('b', STARTS, SNAPSHOTS)];
  assert.equal(deleted(540, short, long), '');
  assert.equal(deleted(320, short, long), 'a-log10 a-log20 a-snap15 a-snap25');
});

test('a node that is down, or has a gap, does not replace the history of another', () => {
  const working = node('b', [20, 30, 40], [{ index: 25 }, { index: 45 }]);
  const down = node('a', [0, 10, 20], [{ index: 15 }, { index: 25 }], 2);
  const withGap = node('a', [0, 10, 20], [{ index: 15 }, { index: 45, isReceived: true }]);
  for (const other of [down, withGap]) assert.equal(deleted(320, other, working), 'a-log0');
});

test('frequent snapshots do not shorten the history', () => {
  const backups = (minutes: number) =>
    node(
      'a',
      [0],
      [3, 2, 1, 0].map(age => ({ index: 9 - age, minutesAgo: age * minutes, bytes: 1_000 })),
    );
  assert.equal(deleted(NO_LIMIT, backups(1)), 'a-snap7 a-snap8');
  assert.equal(deleted(NO_LIMIT, backups(15)), '');
  assert.equal(deleted(1_000, backups(15)), 'a-snap7 a-snap8');
});

test('a received snapshot stays, because no log leads to it', () => {
  assert.equal(
    deleted(NO_LIMIT, node('a', [0], [{ index: 5 }, { index: 7, isReceived: true }, { index: 9 }])),
    '',
  );
});

test.run();
