import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { addSecret, forgetSecrets } from '../../src/base/text/secrets.js';
import { USUAL_FAULTS } from '../../src/try/search/fault-kinds.js';
import { Search } from '../../src/try/search/search.js';
import { fitted, folded } from '../../src/try/session/summary-text.js';
import type { TryResult } from '../../src/try/session/try-result.js';
import { verdictText } from '../../src/try/session/verdict-text.js';
import { Recording } from './verdict/findings/recording.js';

test('the summary fits 100 columns, and its first line says that the search was partial', () => {
  const { events } = new Recording().call(0, 'get a', { told: '"1"' }).call(5, 'set a 2');
  const result = {
    ok: true,
    verdict: 'pass',
    command: `node ${'folder/'.repeat(30)}main.js`,
    coverage: new Search(USUAL_FAULTS, events).coverage,
    suite: { tests: 1, struck: 0, leftOut: [{ test: 'x'.repeat(250), reason: 'fails without faults' }] },
    calm: { elapsedMs: 100 },
    ...{ findings: [], failedSites: [], missed: [], runs: 1, seed: 1, elapsedMs: 200 },
    ...{ doubt: null, failure: null, acceptedFile: null },
  };
  const lines = verdictText(result as unknown as TryResult).split('\n');
  assert.equal(
    lines.filter(line => line.length > 100),
    [],
  );
  assert.match(lines[0] ?? '', /^PASS node .*main\.js: .*; partial/);
  assert.is(lines.join('').match(/x{2,}/g)?.join('').length, 250);
});

test('a line that is cut or folded shows no part of a secret', () => {
  const line = `node main.js ${addSecret('Zq7'.repeat(50))}`;
  const shown = [fitted(line), ...folded(line)];
  forgetSecrets();
  assert.equal(shown, ['node main.js ***', 'node main.js ***']);
});

test.run();
