/** Tests changes in the middle of a list against an array: the items, the hash, the counted work and the undo. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { resultOf } from '../../../../src/store/kv/pausing.ts';
import { ListEdits } from '../../../../src/store/kv/values/list-edit.ts';
import { ListValue } from '../../../../src/store/kv/values/list-value.ts';
import { fc } from '../../../helpers/properties.ts';

function listOf(items: readonly string[]): ListValue {
  const list = new ListValue();
  list.addTexts(items);
  return list;
}

const factsOf = (list: ListValue) => [list.slice(0, list.size), list.contentHash, list.byteSize];
const workOf = (moved: readonly string[]): number => moved.length + Math.floor(moved.join('').length / 256);

type Change = readonly ['push' | 'pop' | 'set' | 'insert' | 'remove', readonly number[]];
const changes = fc.array(
  fc.tuple(
    fc.constantFrom('push', 'pop', 'set', 'insert', 'remove', 'remove'),
    fc.array(fc.nat(2_000), { minLength: 1, maxLength: 200, size: 'medium' }),
  ),
  { maxLength: 12 },
);

function apply([kind, numbers]: Change, list: ListValue, items: string[]): void {
  const [number = 0] = numbers;
  const item = `new ${numbers}`;
  const meter = { work: 0 };
  if (kind === 'push') {
    list.pushHead(item);
    items.unshift(item);
  } else if (kind === 'insert' || items.length === 0) {
    const at = number % (items.length + 1);
    resultOf(list.insertAt(at, item, meter));
    assert.equal(meter.work, workOf(at <= items.length / 2 ? items.slice(0, at) : items.slice(at)));
    items.splice(at, 0, item);
  } else if (kind === 'pop') assert.equal(list.popTail(), items.pop());
  else if (kind === 'set') {
    list.replaceAt(number % items.length, item);
    items[number % items.length] = item;
  } else {
    const positions = [...new Set(numbers.map(each => each % items.length))].sort((a, b) => a - b);
    const [first = 0, last = 0] = [positions[0], positions.at(-1)];
    const isHead = last < items.length - first;
    const moved = items.filter((_, at) => (isHead ? at < last : at > first) && !positions.includes(at));
    resultOf(list.removeAt(positions, meter));
    assert.equal(meter.work, workOf(moved));
    for (const at of positions.toReversed()) items.splice(at, 1);
  }
}

test('a list equals the array with the same changes, its copy stays, and an undo restores it', () =>
  fc.assert(
    fc.property(
      fc.oneof(fc.nat(5), fc.nat(700), fc.constantFrom(127, 128, 129, 256)),
      changes,
      (size, all) => {
        const before = Array.from({ length: size }, (_, at) => `item ${at}`);
        const [list, items] = [listOf(before), [...before]];
        const copy = list.copy();
        const tracked = list.track();
        for (const change of all) {
          apply(change, list, items);
          assert.deepEqual(factsOf(list), factsOf(listOf(items)));
        }
        assert.deepEqual(factsOf(copy), factsOf(listOf(before)));
        assert.deepEqual(factsOf(tracked.undo()), factsOf(copy));
      },
    ),
    { numRuns: 150 },
  ));

test('a list stays right while many edits at one place fill and empty its blocks', () => {
  for (const place of [0, 0.3, 0.5, 0.7, 1]) {
    const items = Array.from({ length: 300 }, (_, at) => `item ${at}`);
    const list = listOf(items);
    for (let step = 0; items.length > 0; step++) {
      const kind = step < 400 ? 'insert' : 'remove';
      apply([kind, [Math.floor(place * (items.length - 1))]], list, items);
      if (step % 7 === 0) assert.equal(list.popHead(), items.shift());
      if (step % 20 === 0) assert.deepEqual(factsOf(list), factsOf(listOf(items)));
    }
    assert.deepEqual(factsOf(list), [[], 0, 0]);
  }
});

test('a removal of one item is one edit at every distance from the ends, and an undo restores the item', () => {
  const before = Array.from({ length: 300 }, (_, at) => `item ${at}`);
  for (const position of before.keys()) {
    const [list, items] = [listOf(before), [...before]];
    const tracked = list.track();
    list.edits = new ListEdits();
    apply(['remove', [position]], list, items);
    assert.deepEqual(factsOf(list), factsOf(listOf(items)));
    assert.deepEqual(list.takeEdits(), [{ kind: 'removed', position, count: 1 }]);
    assert.deepEqual(factsOf(tracked.undo()), factsOf(listOf(before)));
  }
});

test.run();
