/** @module Tests the index of a node's waiting clients by their keys. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ClientsByKey } from '../../../../src/store/engine/waiting/clients-by-key.ts';

const FIRST = { keys: ['a', 'b'] };
const SECOND = { keys: ['b', 'c', 'c'] };

function both(): ClientsByKey<typeof FIRST> {
  const clients = new ClientsByKey<typeof FIRST>();
  clients.add(FIRST);
  clients.add(SECOND);
  return clients;
}

test('each key has its clients in the order of their arrival', () => {
  const clients = both();
  assert.equal(
    ['a', 'b', 'c', 'd'].map(key => [...clients.of(key)]),
    [[FIRST], [FIRST, SECOND], [SECOND], []],
  );
  assert.equal([...clients.keys()], ['a', 'b', 'c']);
  assert.equal([clients.has('a'), clients.has('d'), [...clients.all]], [true, false, [FIRST, SECOND]]);
});

test('a key is forgotten with its last client, and a second removal changes nothing', () => {
  const clients = both();
  for (const _ of [1, 2]) {
    clients.delete(SECOND);
    assert.equal(
      [[...clients.keys()], [...clients.of('b')], [...clients.all]],
      [['a', 'b'], [FIRST], [FIRST]],
    );
  }
});

test.run();
