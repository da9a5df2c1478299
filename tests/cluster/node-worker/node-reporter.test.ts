/** Tests how often a busy node reports its status. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { NodeReporter } from '../../../src/cluster/node-worker/node-reporter.ts';

interface Setting {
  readonly isCrowded: boolean;
  readonly isWatched?: boolean;
  /** The node becomes the leader at this time. */
  readonly leadsAtMs?: number;
}

/** Returns the times of the reports in a second with one write per millisecond. */
function reportTimes({ isCrowded, isWatched = false, leadsAtMs }: Setting): readonly number[] {
  const times: number[] = [];
  let nowMs = 0;
  const engines = { writes: 0, reads: 0, writeLatency: { take: () => null } };
  const driver = {
    role: 'follower',
    leader: 1,
    phase: 'running',
    appliedIndex: 0,
    snapshotError: null,
    status: () => ({ raft: { role: 'follower' } }),
  };
  const emit = ({ kind }: { kind: string }): unknown => kind === 'report' && times.push(nowMs);
  const reporter = new NodeReporter({
    place: { spec: { reportIntervalMs: 50 }, flags: { isWatched }, load: {}, emit },
    driver,
    engines,
    disk: { syncs: { sample: () => ({ percentileMs: () => 0 }) } },
    ownLimit: { isReached: () => false, room: () => undefined },
    clusterLimit: { news: () => null, status: () => undefined },
    trouble: () => undefined,
    pace: { speed: 1 },
    timerLag: {},
    sharing: { isOn: () => isCrowded },
    gateway: () => null,
    now: () => nowMs,
  } as unknown as ConstructorParameters<typeof NodeReporter>[0]);
  for (; nowMs <= 1_000; nowMs++) {
    engines.writes++;
    if (nowMs === leadsAtMs) driver.role = 'leader';
    reporter.reportIfDue();
  }
  return times;
}

test('a node reports less often while the processors limit its writes', () => {
  assert.equal(reportTimes({ isCrowded: false }).length, 21);
  assert.deepEqual(reportTimes({ isCrowded: true }), [0, 250, 500, 750, 1_000]);
});

test('a client that watches the status gets every report, also under full load', () =>
  assert.deepEqual(reportTimes({ isCrowded: true, isWatched: true }), reportTimes({ isCrowded: false })));

test('a new role is reported at once, also under full load', () =>
  assert.deepEqual(reportTimes({ isCrowded: true, leadsAtMs: 260 }).slice(0, 3), [0, 250, 260]));

test.run();
