/** The watch accuses only what no delay of a report and no crash explains. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SafetyWatch } from '../../../src/cluster/runtime/safety-watch.ts';
import type { RaftStatus } from '../../../src/contract/status/status.ts';

function watching() {
  const found: string[] = [];
  const watch = new SafetyWatch((node, { code }) => found.push(`${code} ${node}`));
  const report = (node: number, tailTerms: readonly number[], fields: Partial<RaftStatus>): void => {
    const raft = {
      role: 'follower',
      vote: null,
      commit: 0,
      lastIndex: tailTerms.length,
      tailTerms,
      ...fields,
    };
    watch.reported(node, raft as RaftStatus, true);
  };
  return { watch, found, report };
}

test('a term has one leader, and each finding is told once', () => {
  const { found, report } = watching();
  report(0, [1], { role: 'leader', term: 1 });
  report(1, [1, 2], { role: 'leader', term: 2 });
  report(0, [1], { role: 'leader', term: 1 });
  assert.equal(found, []);
  for (const _ of [1, 2]) report(2, [1, 2], { role: 'leader', term: 2 });
  assert.equal(found, ['two-leaders 2']);
});

test('logs may differ after their commit index, but not before it', () => {
  const { found, report } = watching();
  report(0, [1, 2], { term: 2, commit: 2 });
  report(1, [1, 1, 1], { term: 1, commit: 1 });
  assert.equal(found, []);
  report(1, [1, 1, 1], { term: 1, commit: 3 });
  assert.equal(found, ['commits-differ 1']);
});

test('only the leader of a later term must have a committed entry', () => {
  const { found, report } = watching();
  report(1, [1, 2, 2], { term: 2, commit: 3 });
  report(0, [1, 2], { role: 'leader', term: 2 });
  assert.equal(found, []);
  report(2, [1, 2, 3], { role: 'leader', term: 3 });
  assert.equal(found, ['leader-lacks-commit 2']);
});

test('a leader may inherit a commit index of an earlier term, but not advance to one', () => {
  const { found, report } = watching();
  for (const commit of [1, 1, 2]) report(0, [1, 1, 2], { role: 'leader', term: 2, commit });
  assert.equal(found, ['old-entry-committed 0']);
});

test('a vote must survive a restart only if it has reached its candidate', () => {
  const { watch, found, report } = watching();
  report(1, [1], { term: 2, vote: 0 });
  watch.ended(1);
  report(1, [1], { term: 1 });
  watch.voted(1, { term: 2, candidate: 2 });
  // This report was sent before the vote.
  report(1, [1], { term: 1 });
  assert.equal(found, []);
  watch.ended(1);
  report(1, [1], { term: 2 });
  watch.voted(1, { term: 2, candidate: 0 });
  assert.equal(found, ['vote-forgotten 1', 'two-votes 1']);
});

test.run();
