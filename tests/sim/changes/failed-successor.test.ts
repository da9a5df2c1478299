/** Tests that a leader which must leave does not insist on a successor that cannot take over. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { Stage } from './stage.ts';

/** The first voter that node 0 chooses answers its roll calls, but never gets the order to campaign. */
function withDeafSuccessor(work: (stage: Stage) => void): Promise<void> {
  return Stage.with('a host per node', 3, async stage => {
    let lost = '';
    stage.onStep = ({ name }) => {
      if (name.startsWith('TimeoutNow')) lost ||= name;
      return name !== lost;
    };
    const node = stage.server.nodes.get(0)?.driver ?? assert.fail();
    work(stage);
    await stage.runUntil(() => node.role !== 'leader' || node.phase === 'draining' || stage.server.hasEnded);
    assert.notEqual(lost, '');
    assert.notEqual(node.role, 'leader', 'the node stops serving while it still leads');
  });
}

test('a planned stop offers the leadership to another voter', () =>
  withDeafSuccessor(stage => stage.server.stop()));

test('a host that gets a new address offers the leadership to another voter', () =>
  withDeafSuccessor(stage => void stage.server.execute('host readdress 127.0.0.1 127.0.0.9')));

test.run();
