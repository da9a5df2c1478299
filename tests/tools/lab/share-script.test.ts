/** Tests the script that the lab's Share shows. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Experiment } from '../../../tools/lab/experiment/experiment.ts';
import { simulated } from '../../cluster/chaos/export/sessions.ts';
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
  assert.not.match(made.script, /kil 3/);
  assert.match(made.script, /^expect reply is 5$/m);
  const { verdict, status } = await simulated(made.script, 1);
  assert.equal([verdict, status.nodes.map(({ state }) => state === 'down')], ['PASS', [false, false, false]]);
  assert.is((await simulated(made.script.replace('price 5', 'price 6'), 1)).verdict, 'FAIL');
});

test('the script keeps text beyond ASCII, and checks the final values', async () => {
  const made = await shared({ acts: actsOf('SET name José', 'GET name', 'SET city 東京', 'GET city') });
  assert.ok('script' in made);
  for (const line of ['reply is José', 'reply is 東京', 'value of name is José', 'value of city is 東京'])
    assert.match(made.script, new RegExp(`^expect ${line}$`, 'm'));
});

test('a fault that the lab has refused leaves the script', async () => {
  const acts = [
    { atMs: 2_000, line: 'kill leader' },
    { atMs: 2_100, line: 'kill leader' },
  ];
  const made = await shared({ acts });
  assert.equal('script' in made && made.script.match(/^.*kill.*/gm), ['kill leader']);
});

test('the script does not judge a key of the simulated clients', async () => {
  const made = await shared({ acts: actsOf('SET _x hello', 'GET _x') });
  assert.ok('script' in made);
  assert.match(made.script, /^# Another client has written these keys.*: _x$/m);
  assert.not.match(made.script, /expect (?:reply|value)/);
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
  assert.match('refusal' in made ? made.refusal : '', 'would lack the rule');
});

test.run();
