/**
 * Tests how the list gives each test file its tier.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { judge } from './result.ts';
import { parseTiers, partOf, placementOf, tooSlowForQuickTier, unusedPaths, withDurations } from './tiers.ts';

const test = suite('the tiers of tests');

const TEXT = `# a comment with the word slow 3
store/ quick
store/engine/ portable
store/engine/etcd slow 8 # needs etcd
smoke/ quick
gone slow 2
`;
const LIST = parseTiers(TEXT);
const tierOf = (name: string) => placementOf(LIST, `${name}.test.ts`)?.tier;

test('the longest listed path gives a file its tier', () => {
  assert.equal(['store/raft/log', 'store/engine/etcd-parts', 'store/engine/etcd'].map(tierOf), [
    'quick',
    'portable',
    'slow',
  ]);
});

test('a file outside the listed folders has no tier, and a file without a short form is nightly', () => {
  assert.equal(['tools/store/one', 'storefront', 'store/soak.long'].map(tierOf), [
    undefined,
    undefined,
    'nightly',
  ]);
});

test('a mistyped tier, a repeated path and a path without a file are reported', () => {
  assert.throws(() => parseTiers('a quick\nb slwo 3'), /tiers.txt:2: .* found "slwo"/);
  assert.throws(() => parseTiers('a quick\na slow'), /tiers.txt:2: a has a tier already/);
  assert.equal(unusedPaths(LIST, ['store/engine/etcd.test.ts']), ['smoke/', 'gone']);
});

test('the first folder decides the part of the long run', () => {
  assert.equal(['store/a.test.ts', 'tools/store/a.test.ts', 'cli/a.test.ts'].map(partOf), [
    'store',
    'tools',
    'rest',
  ]);
});

test('an expensive file of the quick tier is reported, unless it is a smoke test', () => {
  const costs = { 'store/cheap': 100, 'store/dear': 9_000, 'store/engine/etcd': 9_000, 'smoke/serve': 9_000 };
  const results = Object.entries(costs).map(([name, processorMs]) => ({
    ...judge(`${name}.test.ts`, '', '', 0),
    processorMs,
  }));
  assert.equal(
    tooSlowForQuickTier(results, LIST).map(({ file }) => file),
    ['store/dear.test.ts'],
  );
});

test('new durations change nothing else in the list', () => {
  const timeOf = (file: string) =>
    file === 'gone.test.ts' ? undefined : { processorMs: 100, elapsedMs: 30_400 };
  assert.is(withDurations(TEXT, timeOf), TEXT.replace('slow 8', 'slow 30'));
});

test.run();
