import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { addSecret, forgetSecrets } from '../../../src/base/text/secrets.ts';
import { FINDING_KINDS } from '../../../src/contract/calls/finding.ts';
import { USUAL_FAULTS } from '../../../tools/try/search/fault-kinds.ts';
import { Search } from '../../../tools/try/search/search.ts';
import { fitted, folded } from '../../../tools/try/session/summary-text.ts';
import type { TryResult } from '../../../tools/try/session/try-result.ts';
import { restText, verdictText } from '../../../tools/try/session/verdict-text.ts';
import { KIND_TITLES } from '../../../tools/try/verdict/titles.ts';
import { fc } from '../../helpers/properties.ts';
import { Recording } from './verdict/findings/recording.ts';

test('the summary fits 100 columns, and its first line says that the search was partial', () => {
  const { events } = new Recording().call(0, 'get a', { told: '"1"' }).call(5, 'set a 2');
  const result = {
    ok: true,
    verdict: 'pass',
    command: `node ${'folder/'.repeat(30)}main.js`,
    coverage: new Search(USUAL_FAULTS, events).coverage,
    suite: { tests: 1, struck: 0, leftOut: [{ test: 'x'.repeat(250), reason: 'fails without faults' }] },
    calm: { elapsedMs: 100 },
    ...{ findings: [], failedSites: [], missed: [], notes: [], race: [], runs: 1, seed: 1, elapsedMs: 200 },
    ...{ doubt: null, failure: null, acceptedFile: null },
  };
  const lines = verdictText(result as unknown as TryResult).split('\n');
  assert.equal(
    lines.filter(line => line.length > 100),
    [],
  );
  assert.match(lines[0] ?? '', /^PASS node .*main\.js: .*; partial/);
  assert.match(restText(result as unknown as TryResult), `${'x'.repeat(250)}: fails without faults`);
});

test('a summary with one proof fits one screen, begins with its worst finding, and drops no part in silence', async () => {
  const words = fc.string({ unit: fc.constantFrom(...'abc /'), minLength: 1, maxLength: 300, size: 'max' });
  const place = fc.record({ site: words, source: words });
  const finding = fc.record({
    kind: fc.constantFrom(...FINDING_KINDS),
    evidence: fc.constantFrom('risk', 'observation'),
    status: fc.constantFrom('fail', 'undecided', 'accepted', 'risk'),
    ...{ harm: words, remedy: words, doubt: words, excuse: words, site: words, calls: fc.constant([]) },
  });
  const many = <Item>(item: fc.Arbitrary<Item>) => fc.array(item, { maxLength: 60, size: 'max' });
  const { coverage } = new Search(USUAL_FAULTS, new Recording().call(0, 'set a 2').events);
  await fc.assert(
    fc.property(many(finding), many(place), many(words), (others, places, names) => {
      const worst = {
        kind: 'half-done',
        status: 'fail',
        evidence: 'proof',
        harm: 'lost',
        remedy: 'MULTI',
        site: 'SREM',
        calls: [],
      };
      const result = {
        ...{ ok: false, verdict: 'fail', command: 'npm test', runs: 1, seed: 1, elapsedMs: 200 },
        ...{
          doubt: null,
          failure: null,
          missed: [],
          notes: [],
          faults: [],
          again: null,
          repeat: 'raftkv',
          accept: 'hang',
        },
        calm: { elapsedMs: 100 },
        findings: [worst, ...others],
        coverage: { ...coverage, untestedRaces: places },
        failedSites: places.map(each => ({ ...each, symptom: 'error' })),
        suite: { tests: 99, struck: 1, leftOut: names.map(test => ({ test, reason: test })) },
        acceptedFile: { path: 'accepted.txt', unused: names, gone: names.slice(3), added: null },
      };
      const text = verdictText(result as unknown as TryResult);
      const lines = text.split('\n');
      assert.ok(lines.length <= 40 && lines.every(line => line.length <= 100), text);
      assert.match(lines.find(line => /^ {2}[✗?] /.test(line)) ?? '', KIND_TITLES['half-done']);
      if (places.length > 0) assert.match(text, /untested races|more in --json/);
      if (names.length > 0) assert.match(text, /left out|more in --json/);
    }),
  );
});

test('the summary lists all places of its proofs first, and a pass counts its risks and observations', () => {
  const { coverage } = new Search(USUAL_FAULTS, new Recording().call(0, 'set a 2').events);
  const finding = (evidence: string, status: string, line: number) => ({
    kind: line % 2 === 0 ? 'sent-twice' : 'half-done',
    evidence,
    status,
    remedy: 'MULTI',
    calls: [{ names: ['rpush'], keys: ['jobs'], source: `a.js:${line}` }],
  });
  const textOf = (verdict: string, findings: readonly object[]): string =>
    verdictText({
      ok: verdict === 'pass',
      verdict,
      findings,
      coverage,
      command: 'npm test',
      runs: 1,
      seed: 1,
      elapsedMs: 200,
      calm: { elapsedMs: 100 },
      failedSites: [{ site: 'GET a', source: null, symptom: 'error' }],
      missed: [],
      notes: [],
      faults: [],
      doubt: null,
      failure: null,
      again: null,
      accept: null,
      suite: null,
      acceptedFile: null,
    } as unknown as TryResult);
  const proofs = Array.from({ length: 60 }, (_, line) => finding('proof', 'fail', line));
  const [beforeCoverage = ''] = textOf('fail', proofs).split('call site');
  assert.is(new Set(beforeCoverage.match(/a\.js:\d+/g)).size, 60);
  const listed = [
    finding('risk', 'risk', 1),
    finding('observation', 'risk', 2),
    finding('risk', 'accepted', 3),
  ];
  assert.match(textOf('pass', listed), /^PASS npm test: .*; 1 risk, 2 observations/);
});

test('a line that is cut or folded shows no part of a secret', () => {
  const line = `node main.js ${addSecret('Zq7'.repeat(50))}`;
  const shown = [fitted(line), ...folded(line)];
  forgetSecrets();
  assert.equal(shown, ['node main.js ***', 'node main.js ***']);
});

test.run();
