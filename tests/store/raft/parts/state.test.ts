/** @module Tests that the check of a core finds each kind of contradiction in its state. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { codeOf, confState, entry } from '../single-node.ts';
import { type Bench, leading } from './bench.ts';

/** The log starts after index 2. Entry 3 is applied, entry 4 is committed, and entry 5 is not stored yet. */
function sound(): Bench {
  const bench = leading({ snapshot: { index: 2, term: 1 }, log: [1, 1], commit: 3 });
  bench.state.log.commitTo(4);
  bench.append('a');
  return bench;
}

const SNAPSHOT = { index: 9, term: 1, confState: confState([1, 2, 3]) };

test('a sound state passes, also with a snapshot that is not stored yet', () => {
  const { state } = sound();
  assert.is(
    codeOf(() => state.verify()),
    undefined,
  );
  state.log.restore(SNAPSHOT);
  assert.is(
    codeOf(() => state.verify()),
    undefined,
  );
});

const CONTRADICTIONS: readonly [found: RegExp, cause: (bench: Bench) => unknown][] = [
  [/applied <= applying/, ({ state }) => Object.assign(state.log, { applying: 2 })],
  [/the log has each committed entry/, ({ state }) => Object.assign(state.log, { committed: 6 })],
  [/offset <= inProgress/, ({ state }) => Object.assign(state.log.unstable, { inProgress: 4 })],
  [/follow the stable ones/, ({ storage }) => storage.append([entry(3, 1)])],
  [/terms of the log never decrease/, ({ state }) => state.log.append([entry(6, 0)])],
  [/takes itself for the leader/, ({ state }) => Object.assign(state, { leader: 2 })],
  [/match < next/, bench => bench.set(3, { next: 3 })],
];

for (const [found, cause] of CONTRADICTIONS) {
  test(`the check finds a violation of "${found.source}"`, () => {
    const bench = sound();
    cause(bench);
    assert.throws(() => bench.state.verify(), found);
  });
}

test('the terms are checked from the applied entry on, and progress only at a leader', () => {
  const bench = sound();
  const { state, storage } = bench;
  storage.append([entry(3, 2), entry(4, 1)]);
  assert.throws(() => state.verify(), /never decrease/);
  state.log.appliedTo(4, 0);
  bench.set(3, { next: 3 });
  Object.assign(state, { role: 'follower', leader: 2 });
  assert.is(
    codeOf(() => state.verify()),
    undefined,
  );
});

test.run();
