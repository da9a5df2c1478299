/** Tests the script that the lab's Share shows. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Experiment } from '../../../tools/lab/experiment/experiment.ts';
import { simulated } from '../../cluster/chaos/script/sessions.ts';
import { play } from './sessions.ts';

const actsOf = (...lines: readonly string[]) => lines.map((line, at) => ({ atMs: 2_000 * (at + 1), line }));

async function shared(changes: Partial<Experiment>) {
  const session = await play({ nodes: 3, ...changes }, 2_000 * ((changes.acts?.length ?? 0) + 1));
  try {
    return await session.script();
  } finally {
    session.end();
  }
}

test('the script kills and revives the same node, checks the replies, and leaves a typo out', async () => {
  const made = await shared({
    acts: actsOf('SET price 5', 'kil 3', 'kill leader', 'LPUSH jobs a', 'revive all', 'n1> GET price'),
  });
  assert.ok('script' in made);
  assert.not.match(made.script, /kil 3|kill leader/);
  assert.match(made.script, /^expect reply is 5$/m);
  const { verdict, status } = await simulated(made.script, 1);
  assert.equal([verdict, status.nodes.map(({ state }) => state === 'down')], ['PASS', [false, false, false]]);
  assert.is((await simulated(made.script.replace('price 5', 'price 6'), 1)).verdict, 'FAIL');
});

test('a run goes on unchanged after its script was checked', async () => {
  const statusAfter = async (isShared: boolean) => {
    const session = await play({ nodes: 3, acts: actsOf('SET a 1') }, 3_000);
    if (isShared) await session.script();
    await session.replay([], 4_000);
    session.end();
    return session.control.status().nodes.map(({ raft }) => raft);
  };
  assert.equal(await statusAfter(true), await statusAfter(false));
});

test('a run without a rule has no script', async () => {
  const made = await shared({ rule: 'ack-before-sync' });
  assert.match('refusal' in made ? made.refusal : '', 'cannot turn off a rule');
});

test.run();
