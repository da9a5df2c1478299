/** What the screen shows while a rule of Raft is off, and after its damage. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { BrokenRules } from '../../src/contract/raft-rules.ts';
import { stateWith, statusOf } from './fixtures.ts';
import { screenLines } from './screen-lines.ts';

const headerWith = (rules: BrokenRules): string =>
  screenLines(stateWith([{ ...statusOf(), rules }]))[0] ?? '';

test('the header names each rule that is off, and remembers one whose damage may stay', () => {
  const off = ['check-quorum', 'read-needs-majority'] as const;
  assert.match(headerWith({ off, everOff: off }), /2 OFF: read-needs-majority.*check-quorum/);
  assert.match(headerWith({ off: [], everOff: off }), 'a rule was off');
  assert.not.match(headerWith({ off: [], everOff: ['pre-vote'] }), /off/i);
});

test.run();
