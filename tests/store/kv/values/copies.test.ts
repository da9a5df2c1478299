/**
 * Tests that a copy of a collection takes almost no time, whatever its size, and that later changes of one copy do not affect the other.
 *
 * @module
 */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ConsumerGroup } from '../../../../src/store/kv/values/stream/consumer-group.ts';
import { type StreamId, streamId } from '../../../../src/store/kv/values/stream/stream-id.ts';
import type { StreamValue } from '../../../../src/store/kv/values/stream/stream-value.ts';
import {
  COLLECTION_TYPES,
  type CollectionValue,
  typeOfCollection,
} from '../../../../src/store/kv/values/value-types.ts';
import { fc } from '../../../helpers/properties.ts';
import { seededDraw } from '../random/random.ts';
import { Replica, type Words } from '../replica.ts';

const test = suite('copies');

const ELEMENTS = 20_000;
const ELEMENTS_AT_ONCE = 1000;

const FILLINGS: Readonly<Record<string, (number: number) => readonly string[]>> = {
  HSET: number => [`f${number}`, `v${number}`],
  RPUSH: number => [`i${number}`],
  SADD: number => [`m${number}`],
  ZADD: number => [String(number % 100), `m${number}`],
};

const count = { insertions: 0 };

/** Counts the elements that are inserted individually into maps and arrays. */
function counting<Holder extends object, Name extends keyof Holder>(holder: Holder, name: Name): () => void {
  const original = holder[name] as (...args: readonly unknown[]) => unknown;
  holder[name] = function (this: unknown, ...args: readonly unknown[]) {
    count.insertions++;
    return Reflect.apply(original, this, args);
  } as Holder[Name];
  return () => {
    holder[name] = original as Holder[Name];
  };
}

function insertionsDuring(action: () => void): number {
  count.insertions = 0;
  const undo = [
    counting(Map.prototype, 'set'),
    counting(Set.prototype, 'add'),
    counting(Array.prototype, 'push'),
  ];
  try {
    action();
  } finally {
    for (const each of undo) each();
  }
  return count.insertions;
}

const SHARING: Readonly<Record<string, readonly Words[]>> = {
  HSET: [['COPY', 'source', 'copy']],
  RPUSH: [['COPY', 'source', 'copy']],
  SADD: [
    ['COPY', 'source', 'copy'],
    ['SUNIONSTORE', 'copy', 'source'],
    ['SUNIONSTORE', 'copy', 'source', 'few'],
    ['SINTERSTORE', 'copy', 'source', 'source'],
    ['SDIFFSTORE', 'copy', 'source', 'few'],
  ],
  ZADD: [
    ['COPY', 'source', 'copy'],
    ['ZUNIONSTORE', 'copy', '1', 'source'],
    ['ZUNIONSTORE', 'copy', '2', 'few', 'source'],
    ['ZINTERSTORE', 'copy', '1', 'source'],
    ['ZRANGESTORE', 'copy', 'source', '0', '-1'],
    ['ZRANGESTORE', 'copy', 'source', '5', '-5'],
  ],
};

for (const [filling, commands] of Object.entries(SHARING)) {
  for (const words of commands) {
    test(`after ${filling}, ${words.join(' ')} puts in no element anew`, () => {
      const replica = new Replica();
      const numbers = Array.from({ length: ELEMENTS }, (_, number) => number);
      for (let at = 0; at < ELEMENTS; at += ELEMENTS_AT_ONCE) {
        const some = numbers.slice(at, at + ELEMENTS_AT_ONCE);
        replica.run(filling, 'source', ...some.flatMap(number => FILLINGS[filling]?.(number) ?? []));
      }
      replica.run('SADD', 'few', 'm1', 'other');
      const insertions = insertionsDuring(() => replica.run(...words));
      assert.ok(insertions < ELEMENTS / 5, `${insertions} insertions for ${ELEMENTS} elements`);
    });
  }
}

/** Returns the complete content of a collection, with its relevant order. */
const contentOf = (value: CollectionValue) => ({
  texts: [...value.texts()],
  hash: value.contentHash,
  size: value.size,
  bytes: value.byteSize,
});

/** Returns a collection that equals `value` but shares no memory with it. */
function rebuilt(value: CollectionValue): CollectionValue {
  const other = typeOfCollection(value).create();
  other.addTexts([...value.texts()]);
  return other;
}

function change(value: CollectionValue, draw: (bound: number) => number): void {
  const name = `n${draw(300)}`;
  const isAdded = draw(2) === 0;
  if (value.type === 'hash') isAdded ? value.set(name, `v${draw(9)}`) : value.delete(name);
  else if (value.type === 'set') isAdded ? value.add(name) : value.delete(name);
  else if (value.type === 'zset') isAdded ? value.set(name, draw(20)) : value.delete(name);
  else if (value.type === 'list') {
    const places = draw(5);
    if (places === 0) value.pushHead(name);
    else if (places === 1) value.pushTail(name);
    else if (places === 2) value.popHead();
    else if (places === 3) value.popTail();
    else if (value.size > 0) value.replaceAt(draw(value.size), name);
  } else changeStream(value, draw);
}

function changeStream(stream: StreamValue, draw: (bound: number) => number): void {
  const id = streamId(1 + draw(stream.entriesAdded + 1), 0);
  const what = draw(6);
  if (what < 2) stream.append(streamId(stream.entriesAdded + 1, 0), [`n${draw(3)}`, 'value']);
  else if (what === 2) stream.delete(id);
  else changeGroup(stream, id, what === 3, draw);
}

function changeGroup(
  stream: StreamValue,
  id: StreamId,
  isAcknowledged: boolean,
  draw: (bound: number) => number,
): void {
  const name = `group ${draw(2)}`;
  const group = stream.group(name) ?? new ConsumerGroup(id, null);
  if (stream.group(name) === undefined) stream.setGroup(name, group);
  const consumer = group.see(`consumer ${draw(3)}`, draw(9));
  if (isAcknowledged) group.acknowledge(id);
  else if (draw(20) === 0) group.removeConsumer(consumer);
  else group.deliver(id, { consumer: consumer.name, deliveredMs: draw(9), deliveries: draw(9) });
}

test('whatever becomes of a value, its copies stay as they were, and the other way round', async () => {
  const play = (type: (typeof COLLECTION_TYPES)[number], seed: number) => {
    const draw = seededDraw(seed);
    /** Each collection has a model with the same changes that shares no memory. */
    const pairs: [CollectionValue, CollectionValue][] = [[type.create(), type.create()]];
    for (let step = 0; step < 1500; step++) {
      const pair = pairs[draw(pairs.length)];
      if (pair === undefined) throw new RangeError('no such pair');
      const [value, model] = pair;
      if (draw(100) === 0) pairs[Math.min(draw(4), pairs.length)] = [value.copy(), rebuilt(model)];
      else {
        const choice = draw(1_000_000);
        change(value, seededDraw(choice));
        change(model, seededDraw(choice));
      }
    }
    for (const [value, model] of pairs) assert.equal(contentOf(value), contentOf(model));
  };
  await fc.assert(fc.property(fc.constantFrom(...COLLECTION_TYPES), fc.nat(), play), { numRuns: 60 });
});

test('a copied stream and its groups go their own way', () => {
  const machine = new Replica();
  for (let number = 1; number <= 500; number++)
    machine.run('XADD', 'source', `${number}-0`, 'f', `${number}`);
  machine.run('XGROUP', 'CREATE', 'source', 'g', '0');
  machine.run('XREADGROUP', 'GROUP', 'g', 'c', 'COUNT', '10', 'STREAMS', 'source', '>');
  machine.run('COPY', 'source', 'copy');
  const before = machine.run('DUMP', 'source');
  assert.is(machine.run('DUMP', 'copy'), before);
  machine.run('XDEL', 'copy', '250-0', '1-0');
  machine.run('XACK', 'copy', 'g', '3-0');
  machine.run('XADD', 'copy', '501-0', 'f', 'new');
  machine.run('XTRIM', 'copy', 'MAXLEN', '100');
  assert.is(machine.run('DUMP', 'source'), before);
  const copy = machine.run('DUMP', 'copy');
  machine.run('XTRIM', 'source', 'MAXLEN', '7');
  machine.run('XACK', 'source', 'g', '4-0');
  assert.is(machine.run('DUMP', 'copy'), copy);
  assert.is(machine.run('XLEN', 'copy'), 100);
});

test.run();
