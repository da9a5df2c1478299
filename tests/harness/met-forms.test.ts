/** @module Tests the count of the forms that a test has met. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { formsText, MetForms } from '../../src/harness/met-forms.ts';

test('a form counts once its reply has been compared, and a row once it has run', () => {
  const forms = new MetForms();
  const { known, missed } = forms.count([]);
  assert.equal(missed.length, known);
  const call = { client: 0, key: 'k', ok: true, callNs: 0, returnNs: 1 };
  forms.note({ ...call, op: 'probe/conversation/send', value: ['SET a 1 NX', 'SET b 2 NX'] });
  forms.note({ ...call, op: 'probe/race/set-up', value: ['GET k'] });
  forms.note({ ...call, op: 'probe/race/alone', value: ['ZADD k GT CH 1 x'] });
  const counts = forms.count([0, 256, 512].map(calls => ({ name: `row ${calls}`, calls })));
  assert.deepEqual(
    ['SET NX', 'GET', 'row 0', 'row 256'].map(form => counts.missed.includes(form)),
    [false, true, true, false],
  );
  assert.equal(
    formsText(counts),
    `met 4 of ${known + 3} forms of commands; a race or drill ran about 256 times`,
  );
});

test.run();
