import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  countEndings,
  doubtAboutEndings,
  type Ending,
  endingsText,
} from '../../../src/harness/conversations/endings.ts';
import { outagesIn } from '../../../src/harness/observer.ts';

const times = (count: number, ending: Ending) =>
  Array.from({ length: count }, () => ({ ...ending, fromMs: 10_000, toMs: 11_000 }));
const COMPLETE = times(5, { kind: 'complete' });

test('only a fault at their time excuses failed conversations, and none excuses a plain ERR', () => {
  const isDoubted = (ending: Ending, faultMs: number): boolean =>
    doubtAboutEndings(
      countEndings([...COMPLETE, ...times(6, ending)], [{ fromMs: faultMs, toMs: faultMs + 100 }]),
    ) !== null;
  for (const ending of [
    { kind: 'no-reply' },
    { kind: 'disconnected' },
    { kind: 'error', error: 'CLUSTERDOWN' },
  ] as const)
    assert.equal(
      [0, 9_000, 10_500, 12_000].map(ms => isDoubted(ending, ms)),
      [true, false, false, true],
    );
  assert.ok(isDoubted({ kind: 'error', error: 'ERR broken' }, 10_500));
});

test('the conversations that the test has stopped count for neither side', () => {
  const doubtWith = (failed: number) =>
    doubtAboutEndings(
      countEndings(
        [...COMPLETE, ...times(50, { kind: 'stopped' }), ...times(failed, { kind: 'no-reply' })],
        [],
      ),
    );
  assert.is(doubtWith(5), null);
  assert.match(doubtWith(6) ?? '', '6 got no reply');
});

test('a node that is down excuses a lost connection, whoever has stopped it', () => {
  const kindWith = (...changes: readonly (readonly [number, string])[]) => {
    const roles = [changes.map(([atMs, role]) => ({ atMs, role, term: 1 }))];
    return countEndings(times(1, { kind: 'disconnected' }), outagesIn({ roles })).early[0]?.kind;
  };
  assert.is(kindWith([0, 'follower'], [500, 'down']), 'fault');
  assert.is(kindWith([0, 'down'], [500, 'follower']), 'disconnected');
});

test('the text begins with the failures of the store, and joins those with one cause', () => {
  const errors = ['TTL', 'HSET'].flatMap((command, at) =>
    times(1, { kind: 'error', command, error: `ERR bug ${at}` }),
  );
  assert.is(
    endingsText(countEndings([...COMPLETE, ...times(9, { kind: 'stopped' }), ...errors], [])),
    '5 of 16 conversations complete; 2 ended at "ERR bug 0" (TTL, HSET); 9 out of time',
  );
});

test.run();
