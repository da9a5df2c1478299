/**
 * Tests that the data limit counts what each shape of data takes in memory.
 *
 * @module
 */
import { getHeapStatistics } from 'node:v8';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { collectGarbage } from '../../../../src/base/system/collect-garbage.ts';
import { isErrorReply } from '../../../../src/store/kv/replies/reply.ts';
import { eventually } from '../../../helpers/serve.ts';
import { Replica, takeChunks } from '../replica.ts';

/** Memory per counted byte. Appended strings come close to the maximum. */
const MAX_FACTOR = 1.5;
const MIN_FACTOR = 0.5;
/** Each shape grows to this size, so that the fixed costs of a store do not matter. */
const COUNTED_BYTES = 2 * 2 ** 20;
const MAX_STEPS = 20_000;

const text = (number: number): string => `text:${String(number).padStart(6, '0')}`;
const texts = (count: number, step: number): string =>
  Array.from({ length: count }, (_, at) => text(count * step + at)).join(' ');

/** Each shape returns the commands of one step, separated by semicolons. */
const SHAPES: Readonly<Record<string, (step: number) => string>> = {
  'small lists': at => `rpush k${at} ${texts(2, at)}`,
  'small sets': at => `sadd k${at} ${texts(2, at)}`,
  'small sorted sets': at => `zadd k${at} 1.5 ${text(at)}`,
  'small hashes': at => `hset k${at} ${texts(2, at)}`,
  'small hashes with a field TTL': at => `hsetex k${at} ex 999 fields 1 ${texts(2, at)}`,
  'hashes that have lost their field TTL': at =>
    `hsetex k${at} ex 999 fields 1 f v;hpersist k${at} fields 1 f`,
  'a large hash with field TTLs': at => `hsetex k ex 999 fields 10 ${texts(20, at)}`,
  'small collections that have grown': at => `hset k${at} ${texts(2, at)};hset k${at >> 1} ${texts(2, -at)}`,
  'a long stream': at => `xadd k * field ${text(at)};`.repeat(10).slice(0, -1),
  'stream entries with many fields': at => `xadd k * ${texts(40, at)}`,
  'deleted stream entries': at => `xadd k ${at + 1} ${texts(10, at)};xdel k ${at % 50 === 0 ? 0 : at + 1}`,
  'small streams with a pending entry': at =>
    `xadd k${at} * f v;xgroup create k${at} g 0;xreadgroup group g c streams k${at} >`,
  'consumer groups': at => `xgroup create k${at >> 4} ${text(at)} 0 mkstream`,
  'destroyed consumer groups': at =>
    `xadd k${at} * f v;xgroup create k${at} g 0;xreadgroup group g c streams k${at} >;xgroup destroy k${at} g`,
  consumers: at => `xgroup create k${at >> 6} g${at} 0 mkstream;${consumers(at)}`,
  'results of sessions': at => `raft.session;${results(at + 1)}`,
  'strings that grow by single bytes': at =>
    `set k${at} ${'x'.repeat(2100)};${`append k${at} x;`.repeat(100)}strlen k${at}`,
};

const consumers = (at: number): string =>
  texts(10, at)
    .split(' ')
    .map(name => `xgroup createconsumer k${at >> 6} g${at} ${name}`)
    .join(';');

const results = (session: number): string =>
  Array.from({ length: 10 }, (_, at) => `raft.once ${session} ${at + 1} getset k ${text(at)}`).join(';');

const library = (at: number): string =>
  `#!lua name=l${at}\nredis.register_function('f${at}', function() end)`;

function filled(shape: (step: number) => string): Replica {
  const replica = new Replica();
  replica.machine.limitOpenCollections(COUNTED_BYTES / 20);
  for (let step = 0; replica.machine.byteSize < COUNTED_BYTES && step < MAX_STEPS; step++) {
    const lines = shape(step).split(';');
    assert.equal(replica.runAll(lines.map(line => line.split(' '))).filter(isErrorReply), []);
  }
  return replica;
}

function heapBytes(): number {
  collectGarbage();
  return getHeapStatistics().used_heap_size;
}

/** Returns the memory of the keys outside the heap, without the free parts of the chunks. */
function tableBytes({ databases }: Replica): number {
  const { log, slots, index } = databases.at(0).table;
  const chunks = new Set(Array.from({ length: slots.length }, (_, slot) => log.chunkOf(slots.get(slot))));
  return [...chunks].reduce((sum, { live }) => sum + live, index.memoryBytes + slots.memoryBytes);
}

/** Returns the memory that the replica frees when it is dropped, per counted byte. */
async function factorOf(
  make: () => Replica,
  size: 'byteSize' | 'memoryBytes' = 'byteSize',
  minFactor = MIN_FACTOR,
): Promise<number> {
  const held = [make()];
  const countedBytes = held[0]?.machine[size] ?? 0;
  const before = heapBytes() + (held.map(tableBytes)[0] ?? 0);
  held.pop();
  // The optimizing compiler can hold any part of the replica for a while.
  return eventually(`the replica frees more than ${minFactor} bytes per counted byte`, async () => {
    const factor = (before - heapBytes()) / countedBytes;
    return factor > minFactor ? factor : undefined;
  });
}

for (const [name, shape] of Object.entries(SHAPES)) {
  test(`the store counts the memory of ${name}`, async () => {
    const factor = await factorOf(() => filled(shape));
    assert.ok(factor < MAX_FACTOR, `${factor.toFixed(2)} bytes per counted byte`);
  });
}

const OVERCOUNTED: typeof SHAPES = {
  'lists of digits': at => `rpush k${at}${' 1'.repeat(1000)}`,
  'stream entries of digits': () => `xadd k * ${texts(40, 0).replaceAll(' ', ' 1 ')} 1`,
  'sets of a few members': at => `sadd k${at} ${texts(16, at)}`,
  'hashes of a few flags': at => `hset k${at} ${texts(16, at).replaceAll(' ', ' 1 ')} 1`,
};

for (const [name, shape] of Object.entries(OVERCOUNTED)) {
  test(`the limit auto does not overestimate ${name}`, async () => {
    const factor = await factorOf(() => filled(shape), 'memoryBytes', 0.8);
    assert.ok(factor < MAX_FACTOR, `${factor.toFixed(2)} bytes per estimated byte`);
  });
}

test('the store counts the memory of scripts and functions', async () => {
  const source = new Replica();
  for (let at = 0; at < 1500; at++)
    source.runAll([
      ['script', 'load', `return ${at}`],
      ['function', 'load', library(at)],
    ]);
  // A restored replica has no compiled scripts, whose cache has a limit of its own.
  const factor = await factorOf(() => {
    const replica = new Replica();
    replica.restore(takeChunks(source.machine, 64 * 1024));
    return replica;
  });
  assert.ok(factor < MAX_FACTOR, `${factor.toFixed(2)} bytes per counted byte`);
});

test('SCRIPT FLUSH and FUNCTION FLUSH free the compiled code too', () => {
  const replica = new Replica();
  const padding = `--${'x'.repeat(100_000)}`;
  for (const [flush, load] of [
    ['script', (at: number) => ['eval', `return ${at} ${padding}`, '0']],
    ['function', (at: number) => ['function', 'load', `${library(at)} ${padding}`]],
  ] as const) {
    for (let at = 0; at < 40; at++) replica.run(...load(at));
    const before = heapBytes();
    replica.run(flush, 'flush');
    assert.ok(before - heapBytes() > 30 * padding.length, flush);
  }
});

test.run();
