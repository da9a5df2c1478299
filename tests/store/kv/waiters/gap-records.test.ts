/** @module Tests what `Gaps` records when a wait takes elements, and how later commands change these records. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NO_DEADLINE } from '../../../../src/store/kv/store/entry.ts';
import { ListValue } from '../../../../src/store/kv/values/list-value.ts';
import { Gaps } from '../../../../src/store/kv/waiters/gaps.ts';
import { DELETED, type Gap, NEVER, NO_RUN } from '../../../../src/store/kv/waiters/key-gaps.ts';
import { NOW_MS, WaiterParts } from './waiter-parts.ts';

/** Runs the lines, and lets wait 1 take elements. */
function taken(lines: string, pop = 'BLPOP q 0') {
  const parts = new WaiterParts();
  parts.run(lines);
  const wait = parts.begin(pop);
  const [gap] = parts.gaps.of(1);
  assert.ok(gap);
  return { parts, gaps: parts.gaps, wait, gap };
}

const placeOf = (gap: Gap): string => `${gap.owner.key}@${gap.owner.positionOf(gap)}`;

test('the gap of a list has the place, the number and the deadline of its items', () => {
  const { gaps, gap } = taken('RPUSH q a b c d e; PEXPIRE q 100', 'BLMPOP 0 1 q RIGHT COUNT 2');
  assert.equal([gaps.of(1).length, placeOf(gap), gap.ordinal, gap.type], [1, 'q@3', 1, 'list']);
  assert.equal([gap.run, gap.deadlineMs], [{ first: 0, count: 2, movedItems: [] }, NOW_MS + 100]);
  assert.equal([gaps.of(2), gaps.isEmpty, gap.owner.deadlineMs], [[], false, NOW_MS + 100]);
});

test('a sorted set has one gap without a run, however many members it loses', () => {
  const { gaps, gap } = taken('ZADD q 1 a 2 b 3 c', 'BZMPOP 0 1 q MAX COUNT 2');
  assert.equal([gaps.of(1).length, placeOf(gap), gap.type, gap.run], [1, 'q@0', 'zset', NO_RUN]);
  assert.is(gap.deadlineMs, NEVER);
});

test('a command that changes a sorted set twice leaves one gap, and none in keys that it does not wait for', () => {
  const { parts, gaps } = taken('ZADD q 1 a 2 b 3 c 4 d', 'BZPOPMIN q 0');
  gaps.take(2, ['q'], () => parts.run('ZPOPMIN q; ZPOPMIN q; ZADD other 1 a'));
  assert.equal(gaps.of(2).map(placeOf), ['q@0']);
});

test('a consumer has one gap in each stream, in the order of their names', () => {
  const create = (key: string) => `XGROUP CREATE ${key} g 0 MKSTREAM; XADD ${key} 1-1 job a`;
  const { gaps } = taken(['b', 'a'].map(create).join('; '), 'XREADGROUP GROUP g c BLOCK 0 STREAMS b a > >');
  assert.equal(gaps.of(1).map(placeOf), ['a@0', 'b@0']);
});

test('items on both sides of an earlier gap leave one gap for each side', () => {
  const { parts, gaps } = taken('RPUSH q a b c');
  parts.run('LPUSH q y x');
  parts.begin('BLMPOP 0 1 q LEFT COUNT 3');
  const runs = gaps.of(2).map(({ run }) => `${run.first}+${run.count}`);
  const ordinals = gaps.keys()[0]?.gaps.values.map(neighbours => neighbours.map(({ ordinal }) => ordinal));
  assert.equal([runs, ordinals], [['0+2', '2+1'], [[2, 1, 2]]]);
});

test('the keys are sorted by database and then by name, and are forgotten with their last gap', () => {
  const parts = new WaiterParts();
  const names = () => parts.gaps.keys().map(({ store, key }) => `${store.database}${key}`);
  for (const [database, key] of [
    [2, 'a'],
    [1, 'c'],
    [1, 'd'],
    [1, 'b'],
    [1, 'b'],
  ] as const) {
    parts.run(`RPUSH ${key} item`, database);
    parts.begin(`BLPOP ${key} 0`, { database });
  }
  assert.equal(names(), ['1b', '1c', '1d', '2a']);
  for (const ordinal of [1, 2, 4, 99]) parts.gaps.close(ordinal);
  assert.equal([names(), parts.gaps.of(4)], [['1b', '1d'], []]);
  for (const ordinal of [3, 5]) parts.gaps.close(ordinal);
  assert.is(parts.gaps.isEmpty, true);
});

test('the keys report their edits while a wait takes, even before the first gap exists', () => {
  const { gaps } = new WaiterParts();
  assert.equal([gaps.take(1, ['q'], () => gaps.isEmpty), gaps.isEmpty], [false, true]);
});

test('only a list with gaps, or one that a wait takes from, records its edits', () => {
  const { parts, gaps } = taken('RPUSH q a b');
  const recordsEdits = (key: string, database = 0): boolean => {
    const list = new ListValue();
    gaps.willChange(parts.context.databases.at(database), key, list);
    list.pushTail('item');
    return list.takeEdits().length > 0;
  };
  assert.equal([recordsEdits('q'), recordsEdits('other'), recordsEdits('q', 1)], [true, false, false]);
  assert.equal(
    gaps.take(2, ['wanted'], () => [recordsEdits('wanted'), recordsEdits('other')]),
    [true, false],
  );
});

test('a sorted set with gaps records no edits', () => {
  const { parts } = taken('ZADD q 1 a 2 b', 'BZPOPMIN q 0');
  parts.run('ZADD q 3 c');
  assert.not.ok(Object.hasOwn(Object(parts.context.databases.at(0).peek('q')?.value), 'edits'));
});

test('a moved item is followed at either end of its destination, until it leaves or expires', () => {
  for (const [end, lines, position] of [
    ['LEFT', 'RPUSH mine z', 0],
    ['RIGHT', 'RPUSH mine z', 2],
    ['RIGHT', 'LPUSH mine z', 3],
    ['RIGHT', 'RPOP mine', null],
    ['RIGHT', 'LSET mine 2 z', null],
    ['LEFT', 'DEL mine; RPUSH mine a', null],
    ['LEFT', 'PEXPIRE mine 10', null],
  ] as const) {
    const { parts, gaps } = taken('RPUSH q a; RPUSH mine x y', `BLMOVE q mine LEFT ${end} 0`);
    parts.run(lines);
    parts.pass(10);
    assert.equal([gaps.positionOfMoved(1), gaps.positionOfMoved(2)], [position, null], `${end} ${lines}`);
  }
});

test('the end of a BLMOVE forgets its own item only, and the destination goes with its last mover', () => {
  const { parts, gaps } = taken('RPUSH q a b c', 'BLMOVE q mine LEFT RIGHT 0');
  for (const _ of [2, 3]) parts.begin('BLMOVE q mine LEFT RIGHT 0');
  const [destination] = gaps.keys();
  gaps.close(2);
  assert.equal(destination?.movedItems.values, [1, 3]);
  assert.equal([...(destination?.movers ?? [])], [1, 3]);
  assert.equal(
    [1, 2, 3].map(ordinal => gaps.positionOfMoved(ordinal)),
    [0, null, 2],
  );
  parts.run('RPOP mine');
  for (const ordinal of [3, 1]) gaps.close(ordinal);
  assert.is(gaps.isEmpty, true);
  assert.not.throws(() => gaps.verify(() => false));
});

test('the gaps of a snapshot belong to their keys and their waits', () => {
  const { parts, gaps, gap } = taken('RPUSH q a; RPUSH mine x', 'BLMOVE q mine LEFT RIGHT 0');
  const loaded = new Gaps(parts.context);
  loaded.load(gaps.keys());
  assert.equal([loaded.keys().map(({ key }) => key), loaded.positionOfMoved(1)], [['mine', 'q'], 1]);
  assert.ok(loaded.of(1)[0] === gap);
});

test('a gap follows the deadline of its value, and ends with that value', () => {
  for (const [items, lines, deadlineMs] of [
    ['a b', 'RPUSH q c', NOW_MS + 100],
    ['a b', 'PEXPIRE q 500', NOW_MS + 500],
    ['a b', 'PERSIST q', NEVER],
    ['a b', 'LPOP q', NOW_MS + 100],
    ['a b', 'LPOP q; RPUSH q new', NOW_MS + 100],
    ['a b', 'DEL q', DELETED],
    ['a b', 'FLUSHDB', DELETED],
    ['a b', 'DEL q; RPUSH q new; PEXPIRE q 500', DELETED],
    ['a', 'RPUSH q new', NOW_MS + 100],
    ['a', 'RPUSH q new; PEXPIRE q 100; PERSIST q', NEVER],
    ['a', 'PEXPIRE q 500', NOW_MS + 500],
    ['a', 'PEXPIRE q 500 LT', NOW_MS + 100],
    ['a', 'PERSIST q', NEVER],
    ['a', 'PERSIST q; PEXPIRE q 500 XX', NEVER],
    ['a', 'PERSIST q; PEXPIRE q 500 NX', NOW_MS + 500],
    ['a', 'ZADD q 1 member', DELETED],
    ['a', 'DEL other; PEXPIRE other 5', NOW_MS + 100],
  ] as const) {
    const { parts, gap } = taken(`RPUSH q ${items}; PEXPIRE q 100`);
    parts.run(lines);
    assert.is(gap.deadlineMs, deadlineMs, `${items}: ${lines}`);
  }
});

test('a flush of another database ends no gap', () => {
  const { parts, gap } = taken('RPUSH q a');
  parts.run('RPUSH q other; FLUSHDB', 1);
  assert.is(gap.deadlineMs, NEVER);
});

test('an emptied key has no deadline', () => {
  assert.is(taken('RPUSH q a; PEXPIRE q 100').gap.owner.deadlineMs, NO_DEADLINE);
});

test('a push to the emptied key goes to its own side of the gap', () => {
  for (const [line, place] of [
    ['LPUSH q x y', 'q@2'],
    ['RPUSH q x y', 'q@0'],
  ] as const) {
    const { parts, gap } = taken('RPUSH q a');
    parts.run(line);
    assert.is(placeOf(gap), place);
  }
});

test('a gap can be filled until the moment of its deadline', () => {
  const { parts, gaps, gap } = taken('RPUSH q a; PEXPIRE q 100');
  parts.pass(99);
  assert.is(gaps.canFill(gap), true);
  parts.pass(1);
  const restore = (): boolean => true;
  assert.equal([gaps.canFill(gap), gaps.fill(gap, restore)], [false, false]);
});

test('a gap does not outlive a key that is due, even if its own deadline is later', () => {
  const { parts, gaps, gap } = taken('RPUSH q a');
  parts.run('LPUSH q new; PEXPIRE q 100');
  gap.deadlineMs = NEVER;
  parts.pass(100);
  assert.equal([gaps.canFill(gap), placeOf(gap)], [false, 'q@0']);
});

test('the gaps behind a gap move only if its items have returned', () => {
  for (const [isFilled, place] of [
    [true, 'q@2'],
    [false, 'q@1'],
  ] as const) {
    const { parts, gaps, gap } = taken('RPUSH q a b c');
    parts.begin('BLPOP q 0');
    parts.run('LPUSH q front');
    const positions: number[] = [];
    const result = gaps.fill(gap, position => positions.push(position) > 0 && isFilled);
    assert.equal([result, positions, gaps.of(2).map(placeOf)], [isFilled, [1], [place]]);
  }
});

test('an element without a deadline creates its key without one', () => {
  const { parts, wait } = taken('RPUSH q a');
  parts.leave(wait);
  assert.equal([parts.list('q'), parts.run('PTTL q')], ['a', -1]);
});

test('a return leaves the deadlines of the other gaps alone, and later edits are followed again', () => {
  const { parts, gaps, wait } = taken('RPUSH q a; PEXPIRE q 100');
  parts.run('RPUSH q b');
  parts.begin('BLPOP q 0');
  parts.leave(wait);
  assert.equal(
    [parts.run('PTTL q'), gaps.of(2)[0]?.deadlineMs, gaps.of(2).map(placeOf)],
    [100, NEVER, ['q@1']],
  );
  parts.run('LPUSH q front');
  assert.equal([gaps.of(2)[0]?.deadlineMs, gaps.of(2).map(placeOf)], [NEVER, ['q@2']]);
});

test('a command saves the gaps of its key before it changes them', () => {
  const { parts, gap } = taken('RPUSH q a b');
  const saved: unknown[] = [];
  parts.context.save = part => void saved.push(part);
  parts.gaps.vacated(gap.owner.store, 'other');
  parts.gaps.vacated(gap.owner.store, 'q');
  assert.ok(saved.length === 1 && saved[0] === gap.owner);
});

test.run();
