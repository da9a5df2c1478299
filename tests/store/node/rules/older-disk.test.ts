/** Tests a node that returns with an older copy of its disk, when no host has exposed the copy. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { codeOf } from '../../../../src/base/text/errors.ts';
import { readWholeFile } from '../../../../src/store/storage/disk/disk.ts';
import { ELECTION_MS, withLeader } from '../script/script.ts';
import type { ScriptNode } from '../script/script-node.ts';

/** Returns a function that starts the node from a copy of its present files. */
function takeImage(node: ScriptNode): (chance: number) => void {
  const { disk } = node;
  const files = disk.list().map(name => [name, readWholeFile(disk, name)] as const);
  return chance => {
    for (const name of disk.list()) disk.remove(name);
    for (const [name, bytes] of files) {
      const file = disk.create(name, 'log');
      file.write(bytes, 0);
      file.syncNow();
    }
    disk.syncDirectory();
    node.mayFail = true;
    node.restart({ chance });
  };
}

for (const [order, chance] of [
  ['lower', 0.1],
  ['higher', 0.9],
] as const) {
  test(`a start with a ${order} epoch than a forgotten start gets none of its replies`, () => {
    const { script, a, b, c } = withLeader({ chance: 0.5 });
    const revert = takeImage(c);
    c.restart();
    assert.equal(script.ended(c.write('incrby old 7')).replies, [7]);
    c.crash();
    a.restart();
    script.until(() => [a, b].some(({ driver }) => driver.role === 'leader'));
    script.drop({ type: 'Propose' });
    revert(chance);
    assert.is(script.ended(c.write('incrby new 1')).replies, undefined);
    assert.equal(c.faults.map(codeOf), ['disk-outdated']);
  });
}

test('a node ends as outdated if its leader has an acknowledgement of an entry that it lacks', () => {
  const { script, a, c } = withLeader({ chance: 0.5 });
  const revert = takeImage(c);
  a.write('set k v');
  script.advance(ELECTION_MS);
  revert(0.5);
  script.advance(ELECTION_MS);
  assert.equal(c.faults.map(codeOf), ['disk-outdated']);
});

test('after an undetected revert, the node with the only copy of a write ends and keeps it', () => {
  const { script, a, b, c } = withLeader({ chance: 0.5 });
  c.crash();
  const revert = takeImage(b);
  script.ended(a.write('set k 1'));
  script.ended(a.write('set k 2'));
  script.isolate(a);
  revert(0.5);
  c.restart();
  script.until(() => [b, c].some(({ driver }) => driver.role === 'leader'));
  a.mayFail = true;
  script.heal();
  script.until(() => a.faults.length > 0);
  assert.equal([a.faults.map(codeOf), a.log], [['history-differs'], ['set k 1', 'set k 2']]);
});

test.run();
