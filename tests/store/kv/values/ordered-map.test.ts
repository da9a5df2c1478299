/**
 * Tests that an ordered map behaves like a `Map`, finds entries by position, and never changes its frozen entries.
 *
 * @module
 */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { OrderedMap } from '../../../../src/store/kv/values/ordered-map.ts';
import { fc } from '../../../helpers/properties.ts';
import { seededDraw } from '../random/random.ts';

const test = suite('ordered map');

/**
 * Makes random changes. The map grows from a few names, which need no index, to several index blocks. At first more names are added than
 * removed, later the reverse.
 */
function play(seed: number, names: number): void {
  const draw = seededDraw(seed);
  const map = new OrderedMap<number>();
  const model = new Map<string, number>();
  let frozen = map.frozenEntries();
  let expected = [...model];
  for (let step = 0; step < 6 * names; step++) {
    const name = `n${draw(names)}`;
    if (draw(10) < (step < 3 * names ? 3 : 7)) assert.is(map.delete(name), model.delete(name));
    else if (draw(2) === 0) {
      assert.is(map.add(name, step), !model.has(name));
      if (!model.has(name)) model.set(name, step);
    } else {
      map.set(name, step);
      model.set(name, step);
    }
    if (draw(names) === 0) {
      assert.equal([...frozen], expected, 'what was frozen');
      frozen = map.frozenEntries();
      expected = [...model];
    }
    const other = `n${draw(names)}`;
    assert.is(map.get(other), model.get(other));
    assert.is(map.has(other), model.has(other));
    assert.is(map.size, model.size);
  }
  const entries = [...model];
  assert.equal([...map.entries()], entries);
  assert.equal([...map.copy().entries()], entries);
  assert.equal(map.names(), [...model.keys()]);
  const start = draw(names);
  const end = start + draw(names);
  assert.equal(map.slice(start, end), entries.slice(start, end));
  const places = entries.map(() => draw(entries.length));
  assert.equal(
    map.at(places),
    places.map(place => entries[place]),
  );
}

test('it is a Map whose places can be asked for', async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.constantFrom(3, 20, 100, 700), (seed, names) => play(seed, names)),
    { numRuns: 40 },
  );
});

test.run();
