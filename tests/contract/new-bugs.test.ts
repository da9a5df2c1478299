/** Tests which bugs in the status of a running cluster belong to a run. */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { NewBugs } from '../../src/contract/status/new-bugs.ts';
import { stub } from '../helpers/stubs.ts';

const test = suite('new bugs');
const bugAt = (atMs: number) => ({ message: `at ${atMs}`, stack: '', atMs });
const ofHost = (...times: number[]) => [
  { host: 'b', count: times.length, first: bugAt(times[0] ?? 0), last: bugAt(times.at(-1) ?? 0) },
];

/** The run begins at 100. */
const CASES = [
  ['an earlier bug', true, ofHost(5), ofHost(5), null],
  ['a bug after an earlier one', true, ofHost(5), ofHost(5, 110), 110],
  ['two bugs between two looks', true, undefined, ofHost(110, 120), 110],
  ['a bug at a host whose clock is behind', true, undefined, ofHost(90), 90],
  ['a bug after a restart of the host', true, ofHost(5, 6), ofHost(110), 110],
  ['a restart of the host', true, ofHost(5), undefined, null],
  ['an earlier bug of a host that was cut off', false, undefined, ofHost(5), null],
  ['a new bug of a host that was cut off', false, undefined, ofHost(5, 110), 110],
] as const;

for (const [what, isReached, before, after, expected] of CASES) {
  test(`${what} ${expected === null ? 'does not count' : 'counts'}`, () => {
    const bugs = new NewBugs();
    bugs.look(stub({ atMs: 100, hosts: [{ name: 'b', isReached }], bugs: before ?? [] }));
    bugs.look(stub({ atMs: 200, bugs: after ?? [] }));
    assert.equal(bugs.first?.atMs ?? null, expected);
  });
}

test.run();
