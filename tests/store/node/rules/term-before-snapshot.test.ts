/**
 * A follower acknowledges its committed entries without comparing them. So no snapshot may outlive the term in which the node has learned of
 * their commit: a leader of an earlier term may have other entries there.
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ELECTION_MS, withLeader } from '../script/script.ts';

for (const trouble of ['frozen', 'full'] as const) {
  test(`a node with a ${trouble} log makes no snapshot of a commit from a term that it has not stored`, () => {
    const { script, a, b, c } = withLeader();
    script.drop({ type: 'AppendEntriesReply' });
    a.write('incr n');
    const { lastIndex: index, term } = a.driver;
    script.until(() => b.driver.lastIndex === index);
    script.isolate(b);
    if (trouble === 'frozen') b.disk.holdSyncs('log');
    else b.disk.becomes('full');
    b.receive(c, { type: 'CommitHint', term: term + 2, index, logTerm: term });
    b.disk.becomes('ok');
    assert.equal([b.value('n'), b.control({ kind: 'snapshot' }).state], ['1', 'refused']);
    b.restart();
    assert.equal([b.driver.term, b.status.raft.commit], [term, index - 1]);
  });
}

test('a node takes a snapshot only from a leader whose term it has stored', () => {
  const { script, a, b, c } = withLeader({ limits: { logTailEntries: 1 } });
  const cut = script.isolate(c);
  for (let count = 0; count < 5; count++) script.ended(a.write('incr n'));
  script.until(() => b.value('n') === '5');
  script.ended(b.control({ kind: 'snapshot' }));
  script.elect(b);
  script.drop({ from: b, to: c, type: 'SnapshotChunk' });
  cut.end();
  script.until(() => b.sent('SnapshotChunk').length > 0);
  script.isolate(c);
  const chunk = { ...b.lastSent('SnapshotChunk'), term: b.driver.term + 1 };
  c.disk.holdSyncs('log');
  c.receive(b, chunk);
  c.restart();
  assert.equal([c.driver.term, c.value('n')], [b.driver.term, null]);
  script.heal();
  script.until(() => c.value('n') === '5', 10 * ELECTION_MS);
});

test('a node that cannot store its new term may still make a snapshot of earlier commits', () => {
  const { script, a, b, c } = withLeader();
  a.write('incr n');
  script.until(() => c.value('n') === '1');
  c.disk.becomes('full');
  script.elect(b);
  c.disk.becomes('ok');
  assert.is(c.control({ kind: 'snapshot' }).state, 'done');
});

test.run();
