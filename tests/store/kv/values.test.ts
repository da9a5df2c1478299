/**
 * Tests the data structures of the store against simple models.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { resultOf } from '../../../src/store/kv/pausing.ts';
import { hashBytes, hashText, RADIX, RADIX_INVERSE } from '../../../src/store/kv/values/content-hash.ts';
import { HashValue } from '../../../src/store/kv/values/hash-value.ts';
import { ListValue } from '../../../src/store/kv/values/list-value.ts';
import { SetValue } from '../../../src/store/kv/values/set-value.ts';
import { fc } from '../../helpers/properties.ts';

const latin1 = fc.uint8Array({ maxLength: 40 }).map(bytes => Buffer.from(bytes).toString('latin1'));

test('the hash of a concatenation follows from its parts, for texts and for bytes', async () => {
  const property = fc.property(latin1, latin1, (a, b) => {
    const whole = hashText(a + b);
    assert.is(hashText(b, hashText(a)), whole);
    const bytes = Buffer.from(a + b, 'latin1');
    const half = hashBytes(bytes, 0, a.length);
    assert.is(hashBytes(bytes, a.length, bytes.length, half), whole);
  });
  await fc.assert(property);
  const long = Array.from({ length: 70_001 }, (_, at) => String.fromCharCode((at * 31) % 256)).join('');
  assert.is(hashText(long, 7), hashText(long.slice(60_000), hashText(long.slice(0, 60_000), 7)));
  assert.is(Math.imul(RADIX, RADIX_INVERSE), 1);
});

test('one changed byte always changes the hash', async () => {
  const at = fc.nat({ max: 39 });
  const property = fc.property(fc.uint8Array({ minLength: 40, maxLength: 40 }), at, (bytes, i) => {
    const before = hashBytes(bytes, 0, bytes.length);
    const changed = bytes.slice();
    changed[i] = (changed[i] ?? 0) ^ 1;
    assert.is.not(hashBytes(changed, 0, bytes.length), before);
  });
  await fc.assert(property);
});

test('a list behaves as an array, and its hash depends on its content only', async () => {
  const step = fc.oneof(
    fc.record({ kind: fc.constantFrom('pushHead', 'pushTail'), item: latin1 }),
    fc.record({ kind: fc.constantFrom('popHead', 'popTail'), item: fc.constant('') }),
    fc.record({ kind: fc.constantFrom('replaceAt', 'insertAt', 'removeAt'), item: latin1 }),
  );
  const property = fc.property(fc.array(step, { maxLength: 120 }), fc.nat(), (steps, seed) => {
    const list = new ListValue();
    const model: string[] = [];
    for (const { kind, item } of steps) {
      if (kind === 'pushHead') {
        list.pushHead(item);
        model.unshift(item);
      } else if (kind === 'pushTail') {
        list.pushTail(item);
        model.push(item);
      } else if (kind === 'popHead') assert.is(list.popHead(), model.shift());
      else if (kind === 'popTail') assert.is(list.popTail(), model.pop());
      else if (model.length > 0) {
        const place = seed % model.length;
        if (kind === 'replaceAt') {
          list.replaceAt(place, item);
          model[place] = item;
        } else if (kind === 'insertAt') {
          resultOf(list.insertAt(place, item));
          model.splice(place, 0, item);
        } else {
          const places = [...new Set([place >> 1, place])];
          resultOf(list.removeAt(places));
          for (const gone of places.reverse()) model.splice(gone, 1);
        }
      }
    }
    assert.equal(list.slice(0, list.size), model);
    assert.is(list.byteSize, model.join('').length);
    const rebuilt = new ListValue();
    for (const item of model) rebuilt.pushTail(item);
    assert.is(list.contentHash, rebuilt.contentHash);
    assert.is(list.copy().contentHash, rebuilt.contentHash);
  });
  await fc.assert(property, { numRuns: 300 });
});

test('lists of the same items in another order have another hash', () => {
  const list = new ListValue();
  const reversed = new ListValue();
  for (const item of ['a', 'b', 'c']) {
    list.pushTail(item);
    reversed.pushHead(item);
  }
  assert.is.not(list.contentHash, reversed.contentHash);
});

test('the hash of a hash or set depends on its content only', async () => {
  const name = fc.constantFrom('a', 'b', 'c', 'd');
  const step = fc.record({ remove: fc.boolean(), name, value: latin1 });
  const property = fc.property(fc.array(step, { maxLength: 60 }), steps => {
    const hash = new HashValue();
    const set = new SetValue();
    const model = new Map<string, string>();
    for (const { remove, name: field, value } of steps) {
      if (remove) {
        assert.is(hash.delete(field), model.has(field));
        assert.is(set.delete(field), model.delete(field));
      } else {
        assert.is(hash.set(field, value), !model.has(field));
        assert.is(set.add(field), !model.has(field));
        model.set(field, value);
      }
    }
    const freshHash = new HashValue();
    const freshSet = new SetValue();
    for (const [field, value] of [...model].reverse()) {
      freshHash.set(field, value);
      freshSet.add(field);
    }
    assert.equal([...hash.entries()], [...model]);
    assert.equal([...set.values()], [...model.keys()]);
    assert.is(hash.contentHash, freshHash.contentHash);
    assert.is(hash.byteSize, freshHash.byteSize);
    assert.is(set.contentHash, freshSet.contentHash);
    assert.is(set.byteSize, freshSet.byteSize);
  });
  await fc.assert(property);
});

test.run();
