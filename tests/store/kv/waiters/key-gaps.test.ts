/** @module Tests how the gaps and the moved items of one key follow the edits of its list. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NO_DEADLINE } from '../../../../src/store/kv/store/entry.ts';
import type { ListEdit } from '../../../../src/store/kv/values/list-edit.ts';
import { type Gap, KeyGaps, NEVER, NO_RUN, type Run } from '../../../../src/store/kv/waiters/key-gaps.ts';
import { stub } from '../../../helpers/stubs.ts';

const NOW_MS = 1000;

function setUp() {
  const owner = new KeyGaps(stub({ nowMs: NOW_MS }), 'q');
  const gapOf = (ordinal: number, run: Partial<Run> = {}): Gap => ({
    owner,
    ordinal,
    type: 'list',
    run: { first: 0, count: 1, movedItems: [], ...run },
    deadlineMs: NEVER,
  });
  const move = (ordinal: number, position: number): void => {
    owner.movers.add(ordinal);
    owner.movedItems.add(position, ordinal);
  };
  return { owner, gapOf, move };
}

/** The gaps 1, 2 and 3 lie in front of the items at 2, 4 and 6, which the waits 7, 8 and 9 have moved here. */
function threePlaces() {
  const parts = setUp();
  for (const ordinal of [1, 2, 3]) {
    parts.owner.gaps.add(2 * ordinal, [parts.gapOf(ordinal)]);
    parts.move(6 + ordinal, 2 * ordinal);
  }
  return parts;
}

/** Returns the places as `ORDINALS@POSITION`, first the gaps and then the moved items. */
const placesOf = ({ gaps, movedItems }: KeyGaps): string =>
  [
    ...gaps
      .entries()
      .map(({ position, value }) => `${value.map(({ ordinal }) => ordinal).join()}@${position}`),
    '|',
    ...movedItems.entries().map(({ position, value }) => `${value}@${position}`),
  ].join(' ');

const EDITS: readonly (readonly [ListEdit, string])[] = [
  [{ kind: 'added', position: 4, count: 3, side: 'head' }, '1@2 2@7 3@9 | 7@2 8@7 9@9'],
  [{ kind: 'added', position: 4, count: 3, side: 'tail' }, '1@2 2@4 3@9 | 7@2 8@7 9@9'],
  [{ kind: 'added', position: 3, count: 1, side: 'tail' }, '1@2 2@5 3@7 | 7@2 8@5 9@7'],
  [{ kind: 'added', position: 5, count: 1, side: 'head' }, '1@2 2@4 3@7 | 7@2 8@4 9@7'],
  [{ kind: 'removed', position: 0, count: 1 }, '1@1 2@3 3@5 | 7@1 8@3 9@5'],
  [{ kind: 'removed', position: 2, count: 1 }, '1@2 2@3 3@5 | 8@3 9@5'],
  [{ kind: 'removed', position: 3, count: 1 }, '1@2 2@3 3@5 | 7@2 8@3 9@5'],
  [{ kind: 'removed', position: 2, count: 2 }, '1,2@2 3@4 | 8@2 9@4'],
  [{ kind: 'removed', position: 1, count: 6 }, '1,2,3@1 |'],
  [{ kind: 'removed', position: 7, count: 2 }, '1@2 2@4 3@6 | 7@2 8@4 9@6'],
  [{ kind: 'replaced', position: 4 }, '1@2 2@4 3@6 | 7@2 9@6'],
  [{ kind: 'replaced', position: 3 }, '1@2 2@4 3@6 | 7@2 8@4 9@6'],
];

test('a gap stays between its neighbours, and a moved item is followed until it is removed or replaced', () => {
  for (const [edit, places] of EDITS) {
    const { owner } = threePlaces();
    owner.follow(edit);
    assert.is(placesOf(owner), places, JSON.stringify(edit));
  }
});

test('a removed key has its gaps at position 0, no moved items, and no deadline', () => {
  const { owner } = threePlaces();
  owner.deadlineMs = 5000;
  owner.emptied();
  assert.equal([placesOf(owner), owner.deadlineMs], ['1,2,3@0 |', NO_DEADLINE]);
});

test('a key is unused without gaps and movers', () => {
  const [withGap, withMover] = [setUp(), setUp()];
  withGap.owner.open(withGap.gapOf(1), 0);
  withMover.owner.movers.add(1);
  assert.equal(
    [setUp().owner.isUnused, withGap.owner.isUnused, withMover.owner.isUnused],
    [true, false, false],
  );
});

test('only the gaps between taken items separate their runs', () => {
  const { owner, gapOf } = setUp();
  for (const position of [2, 4, 6]) owner.gaps.add(position, [gapOf(position)]);
  const run = (first: number, count: number): Run => ({ first, count, movedItems: [] });
  assert.equal(owner.runsOf(2, 2), [run(0, 2)]);
  assert.equal(owner.runsOf(3, 2), [run(0, 1), run(1, 1)]);
  assert.equal(owner.runsOf(2, 4), [run(0, 2), run(2, 2)]);
  assert.equal(owner.runsOf(1, 8), [run(0, 1), run(1, 2), run(3, 2), run(5, 3)]);
});

test('a run has the moved items among its items, by their positions in the run', () => {
  const { owner } = threePlaces();
  owner.movedItems.add(5, 10);
  assert.equal(owner.runsOf(2, 2), [{ first: 0, count: 2, movedItems: [{ position: 0, value: 7 }] }]);
  const movedItems = [
    { position: 0, value: 8 },
    { position: 1, value: 10 },
  ];
  assert.equal(owner.runsOf(3, 3), [
    { first: 0, count: 1, movedItems: [] },
    { first: 1, count: 2, movedItems },
  ]);
});

test('a new gap lies behind the gaps in front of its items, and in front of those behind them', () => {
  for (const [position, count, places] of [
    [0, 1, '5@0 1@1 2@3 3@5'],
    [2, 1, '1,5@2 2@3 3@5'],
    [3, 1, '1@2 5,2@3 3@5'],
    [2, 2, '1,5,2@2 3@4'],
    [0, 2, '5,1@0 2@2 3@4'],
  ] as const) {
    const { owner, gapOf } = threePlaces();
    owner.open(gapOf(5, { count }), position);
    owner.follow({ kind: 'removed', position, count });
    assert.is(placesOf(owner).split(' |')[0], places);
  }
});

test('a place disappears with its last gap', () => {
  const { owner, gapOf } = setUp();
  const [first, second, third] = [gapOf(1), gapOf(2), gapOf(3)];
  owner.gaps.add(2, [first, second]);
  owner.gaps.add(3, [third]);
  assert.equal([owner.positionOf(second), owner.positionOf(third)], [2, 3]);
  owner.close(second);
  assert.is(placesOf(owner), '1@2 3@3 |');
  owner.close(first);
  assert.is(placesOf(owner), '3@3 |');
});

test('returned items move everything behind their gap, and bring back the moved items of present waits', () => {
  const { owner, gapOf, move } = setUp();
  const movedItems = [
    { position: 1, value: 7 },
    { position: 2, value: 99 },
  ];
  const gap = gapOf(3, { count: 3, movedItems });
  owner.gaps.add(1, [gapOf(1)]);
  owner.gaps.add(2, [gapOf(2), gap, gapOf(4)]);
  owner.gaps.add(3, [gapOf(5)]);
  owner.movers.add(7);
  move(8, 1);
  move(9, 2);
  owner.filled(gap);
  assert.is(placesOf(owner), '1@1 2,3@2 4@5 5@6 | 8@1 7@3 9@5');
});

test('the return to the last gap of a place adds no place behind it', () => {
  const { owner, gapOf } = setUp();
  const gap = gapOf(2);
  owner.gaps.add(0, [gapOf(1), gap]);
  owner.filled(gap);
  assert.is(placesOf(owner), '1,2@0 |');
});

test('a returned member of a sorted set moves no gap', () => {
  const { owner, gapOf } = setUp();
  const gap = gapOf(1, NO_RUN);
  owner.gaps.add(0, [gap, gapOf(2, NO_RUN)]);
  owner.filled(gap);
  assert.equal([placesOf(owner), NO_RUN], ['1,2@0 |', { first: 0, count: 0, movedItems: [] }]);
});

test('a new deadline reaches only the gaps that have not expired', () => {
  const { owner, gapOf } = setUp();
  const gaps = [NOW_MS - 1, NOW_MS, NOW_MS + 1].map(deadlineMs => ({ ...gapOf(1), deadlineMs }));
  owner.gaps.add(0, gaps);
  owner.expire(({ deadlineMs }) => deadlineMs + 500);
  assert.equal(
    gaps.map(({ deadlineMs }) => deadlineMs),
    [NOW_MS - 1, NOW_MS, NOW_MS + 501],
  );
});

test('an undone record restores the places and all deadlines', () => {
  const { owner } = threePlaces();
  owner.deadlineMs = 5000;
  const undo = owner.save();
  owner.expire(() => 2000);
  owner.emptied();
  undo();
  assert.equal([placesOf(owner), owner.deadlineMs], ['1@2 2@4 3@6 | 7@2 8@4 9@6', 5000]);
  assert.equal(
    owner.gaps.values.flat().map(({ deadlineMs }) => deadlineMs),
    [NEVER, NEVER, NEVER],
  );
});

test('in the example of the module, each element returns to its place', () => {
  const { owner, gapOf } = setUp();
  const take = (ordinal: number, count: number): readonly Gap[] => {
    const gaps = owner.runsOf(0, count).map(run => gapOf(ordinal, run));
    for (const gap of gaps) owner.open(gap, gap.run.first);
    owner.follow({ kind: 'removed', position: 0, count });
    return gaps;
  };
  const ofFirst = take(1, 1);
  owner.follow({ kind: 'added', position: 0, count: 1, side: 'head' });
  assert.is(placesOf(owner), '1@1 |');
  take(2, 2);
  assert.is(placesOf(owner), '2,1,2@0 |');
  for (const gap of ofFirst) {
    owner.filled(gap);
    owner.close(gap);
  }
  assert.is(placesOf(owner), '2@0 2@1 |');
});

test.run();
