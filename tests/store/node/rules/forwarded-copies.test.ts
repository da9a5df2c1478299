/** Tests that a follower sends a large write again only if it is lost. */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ELECTION_MS, withLeader } from '../script/script.ts';
import type { ScriptNode } from '../script/script-node.ts';

const copiesOf = (node: ScriptNode): number => node.sent('Propose').flatMap(({ entries }) => entries).length;
const LOG_LANE = { where: ({ type }: { type: string }) => type === 'Propose' || type === 'ProposeQuery' };

for (const bytes of [10_000, 200_000, 1_000_000]) {
  const append = ['append', 'k', 'v'.repeat(bytes)];

  test(`a write of ${bytes} bytes leaves once on a slow link`, () => {
    const { script, b } = withLeader();
    script.delay(4 * ELECTION_MS, LOG_LANE);
    const write = script.ended(b.write(append));
    assert.equal([write.replies, copiesOf(b)], [[bytes], 1]);
  });

  test(`a write of ${bytes} bytes leaves once while its commit is slow`, () => {
    const { script, a, b } = withLeader();
    script.delay(3 * ELECTION_MS, { from: a, type: 'AppendEntries' });
    const write = script.ended(b.write(append));
    assert.equal([write.replies, copiesOf(b)], [[bytes], 1]);
  });

  test(`a lost write of ${bytes} bytes gets one copy, however many queries find it missing`, () => {
    const { script, a, b } = withLeader();
    const loss = script.drop({ type: 'Propose' });
    const write = b.write(append);
    loss.end();
    script.delay(ELECTION_MS, LOG_LANE);
    script.ended(write);
    assert.ok(a.sent('ProposeRefused').length > 1);
    assert.equal([write.replies, copiesOf(b)], [[bytes], 2]);
  });
}

test('below format level 15, a follower sends no query, and repeats a lost large write after an election timeout', () => {
  const { script, b } = withLeader({ level: 14 });
  const loss = script.drop({ type: 'Propose' });
  const write = b.write(['append', 'k', 'v'.repeat(300_000)]);
  loss.end();
  assert.ok(script.until(() => write.state === 'done') >= ELECTION_MS / 2);
  assert.equal([b.sent('ProposeQuery'), copiesOf(b)], [[], 2]);
});

test('below format level 15, a follower repeats a lost write of medium size long before an election timeout', () => {
  const { script, b } = withLeader({ level: 14 });
  const loss = script.drop({ type: 'Propose' });
  const write = b.write(['append', 'k', 'v'.repeat(8_000)]);
  loss.end();
  assert.ok(script.until(() => write.state === 'done') < ELECTION_MS / 2);
});

test.run();
