/** @module Compares the queue with an array. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { Fifo } from '../../../src/cluster/common/fifo.js';
import { fc } from '../../helpers/properties.js';

test('a queue behaves like an array with push and shift', () => {
  const operations = fc.array(fc.constantFrom('push', 'push', 'shift', 'replaceLast'), { size: 'medium' });
  fc.assert(
    fc.property(operations, names => {
      const [queue, array] = [new Fifo<number>(), [] as number[]];
      for (const [item, name] of names.entries()) {
        if (name === 'shift') assert.equal(queue.shift(), array.shift());
        else queue[name](item);
        if (name === 'push') array.push(item);
        if (name === 'replaceLast' && array.length > 0) array[array.length - 1] = item;
        assert.deepEqual(
          [queue.toArray(), queue.length, queue.first, queue.last],
          [array, array.length, array[0], array.at(-1)],
        );
      }
    }),
  );
});

test.run();
