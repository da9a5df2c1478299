/** @module Tests the names under which a report lists faults. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ActiveFault } from '../../src/contract/faults/active-faults.ts';
import { commandName, faultNames } from '../../src/harness/fault-names.ts';

const loss = (target: string, value = '1'): ActiveFault => ({ domain: 'links', name: 'edit', target, value });

const between = (one: readonly number[], other: readonly number[]): readonly ActiveFault[] =>
  one.flatMap(from => other.flatMap(to => [loss(`${from} ${to}`), loss(`${to} ${from}`)]));

test('a link that loses everything is a cut, and cuts between groups are one fault', () => {
  assert.equal(faultNames([], 3), []);
  assert.equal(faultNames([loss('0 1'), loss('1 2', '0.1')], 3), ['cut 0 1', 'edit 1 2 0.1']);
  assert.equal(faultNames(between([0], [1]), 3), ['cut 0 1', 'cut 1 0']);
  assert.equal(faultNames(between([0], [1]), 2), ['cut * *']);
  assert.equal(faultNames([...between([2], [0, 1]), loss('0 1', '0.5')], 3), ['isolate 2', 'edit 0 1 0.5']);
  assert.equal(faultNames(between([0, 3], [1, 2, 4]), 5), ['partition 0,3 | 1,2,4']);
  assert.is(
    faultNames(between([0, 3], [1, 2, 4]).slice(1), 5).length,
    11,
    'one link of the partition is open',
  );
  assert.equal(['edit leader * 1', 'edit 0 1 0.1'].map(commandName), ['cut leader *', 'edit 0 1 0.1']);
});

test.run();
