import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LogTimes } from '../../../src/cluster/control/status/log-times.ts';
import type { RaftStatus } from '../../../src/contract/status/status.ts';

const report = (tailTerms: readonly number[], commit: number, role = 'follower'): RaftStatus =>
  ({ tailTerms, lastIndex: tailTerms.length, lastTerm: tailTerms.at(-1), commit, role }) as RaftStatus;

test('a log with an entry of an earlier or a later term at the same index does not store the entry', () => {
  const times = new LogTimes();
  for (const node of [0, 1, 2, 3]) times.add(node, report([1], 1), 0);
  times.add(0, report([1, 1], 1, 'leader'), 10);
  times.add(1, report([1, 2], 1, 'leader'), 20);
  times.add(2, report([1, 3], 1, 'leader'), 30);
  times.add(3, report([1, 2, 4], 3, 'leader'), 40);
  const { term, stored, leader } = times.of(times.committedAt(2));
  assert.equal([term, stored.map(({ node }) => node), leader], [2, [1, 3], 1]);
});

test.run();
