/**
 * Tests the sequence of a list against an array, while its blocks move at both ends.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ItemDeque } from '../../../../src/store/kv/values/item-deque.ts';
import { seededDraw } from '../random/random.ts';

test('a deque equals an array while it grows and shrinks at both ends, and a copy stays as it was', () => {
  const draw = seededDraw(1);
  const deque = new ItemDeque();
  const model: string[] = [];
  for (let round = 0; round < 200; round++) {
    const [copy, before] = [deque.copy(), model.join()];
    const kind = draw(4);
    for (let left = draw(900); left > 0; left--) {
      const item = `${round}.${left}`;
      if (kind === 0) {
        deque.pushHead(item);
        model.unshift(item);
      } else if (kind === 1) {
        deque.pushTail(item);
        model.push(item);
      } else if (kind === 2) assert.is(deque.popHead(), model.shift());
      else assert.is(deque.popTail(), model.pop());
    }
    if (model.length > 0) {
      const position = draw(model.length);
      assert.is(deque.at(position), model[position]);
      deque.replaceAt(position, 'new');
      model[position] = 'new';
    }
    assert.is([...deque.frozen()].join(), model.join());
    assert.is([...copy.frozen()].join(), before);
  }
});

test.run();
