/**
 * Tests that one command, one entry and one pipeline of reads have a limited time, and that a short request cannot get an endless reply.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sampleData } from '../../../../bench/loads/command-samples.ts';
import { DEFERRED, ENTRY_STEPS } from '../../../../src/store/kv/execution/entry-budget.ts';
import { finish } from '../../../../src/store/kv/execution/steps.ts';
import { isErrorReply, OK, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { appendWords, Replica, takeChunks, type Words } from '../replica.ts';

const errorOf = (reply: Reply | undefined): string =>
  reply !== undefined && isErrorReply(reply) ? reply.text : 'no error';
const isBusy = (reply: Reply): boolean => errorOf(reply).startsWith('BUSY ');
const copies = <Item>(count: number, item: Item): Item[] => Array<Item>(count).fill(item);
const members = (count: number): string[] => Array.from({ length: count }, (_, at) => `m${at}`);
/** Uses up all its steps at once. */
const LONGEST = 'table.insert({}, -2^63, 1)';
const COUNTING: Words = ['eval', `redis.call('incr', 'runs') ${LONGEST}`, '0'];

/** Level 5 rejected single commands of a full entry. `atomic/` tests the limits of level 6. */
const atLevel5 = (): Replica => new Replica(undefined, 5);

function readAll(replica: Replica, commands: readonly Words[]): Reply[] {
  const { machine } = replica;
  return machine.inPipeline(() => commands.map(words => machine.beginRead(words))).map(finish);
}

test('at level 5, an entry runs 32 scripts of the greatest length, rejects the next ones, and still runs short commands', () => {
  const replica = atLevel5();
  const replies = replica.runAll([...copies(40, COUNTING), ['set', 'k', 'v']]);
  assert.is(replies.findIndex(isBusy), 32);
  assert.is(replies.at(-1), OK);
  assert.is(replica.run('get', 'runs'), '32');
  assert.is(replica.run('eval', 'return 1', '0'), 1);
  assert.not(new Replica(undefined, 4).runAll(copies(40, COUNTING)).some(isBusy));
});

test('at level 5, a transaction after the time of its entry still runs whole', () => {
  const replica = atLevel5();
  for (const words of copies(40, COUNTING)) appendWords(replica.builder, words);
  replica.builder.openGroup([]);
  appendWords(replica.builder, ['eval', 'return 7', '0']);
  replica.builder.closeGroup();
  assert.equal(replica.applyBuilt().replies.at(-1), [7]);
});

test('at level 5, reads in the pauses of an entry do not use up its time', () => {
  const [quiet, busy] = [atLevel5(), atLevel5()];
  const replies = quiet.runAll(copies(40, COUNTING));
  assert.equal(busy.apply(quiet.lastBatch, () => void busy.read('eval_ro', LONGEST, '0')).replies, replies);
});

test('a pipeline of reads defers the reads after the time of one entry', () => {
  const replica = new Replica();
  replica.machine.readLimits = { steps: ENTRY_STEPS / 4, bytes: 2 ** 20 };
  assert.is(readAll(replica, copies(40, ['eval_ro', LONGEST, '0'])).indexOf(DEFERRED), 4);
  assert.is(replica.read('eval_ro', 'return 1', '0'), 1);
});

test('a read-only script has the configured limits', () => {
  const replica = atLevel5();
  replica.machine.readLimits = { steps: 1000, bytes: 1000 };
  assert.match(errorOf(replica.read('eval_ro', 'while true do end', '0')), 'more than 1000 steps');
  assert.match(errorOf(replica.read('eval_ro', "return ('x'):rep(2000)", '0')), 'more than 1000 bytes');
});

/** Values that take long to walk. */
const WALKED: readonly Words[] = [
  ...sampleData(5000),
  ['setbit', 'bits', '8000000', '1'],
  ['xreadgroup', 'group', 'g', 'c', 'streams', 'stream', '>'],
  ...members(300).map(name => ['xgroup', 'create', 'groups', name, '0', 'mkstream']),
];
const WALKS = [
  'lrem list 0 none',
  'lpos list none',
  'linsert list before m2500 x',
  'bitcount bits',
  'bitpos bits 1',
  'digest bits',
  'delex bits ifdeq 0000000000000000',
  'set bits x ifdeq 0000000000000000',
  'copy zset other replace',
  'zrangestore other zset 0 2000',
  'zlexcount zset [a [z',
  'geosearch geo fromlonlat 0 0 byradius 20000 km count 1',
  'xpending stream g idle 99999999 - + 1',
  'xautoclaim stream g d 99999999 0 count 1000',
  'xtrim stream maxlen 1 acked',
  'xadd groups * f v',
  'sunionstore other set set3',
].map(line => line.split(' '));

/** Scripts that leave `steps` of the time of their entry. */
function leaving(steps: number): Words[] {
  // The insertion pays a step for four places, and then fails, because the table is read-only.
  const almost = `table.insert(string, -${4 * (3_000_000 - steps)}, 1)`;
  return [...copies<Words>(31, ['eval', LONGEST, '0']), ['eval', almost, '0']];
}

test('at level 5, a command that walks a large value uses the time of its entry, alike on every replica', () => {
  const [quiet, busy, old] = [atLevel5(), atLevel5(), new Replica(undefined, 4)];
  for (const replica of [quiet, old]) replica.runAll(WALKED);
  busy.apply(quiet.lastBatch);
  for (const words of WALKS) {
    const commands = [...leaving(20_000), ...copies(40, words)];
    const replies = quiet.runAll(commands);
    const executed = replies.slice(32).findIndex(isBusy);
    assert.ok(executed > 0, `${words.join(' ')}: ${executed}`);
    assert.equal(busy.apply(quiet.lastBatch, () => void busy.read('bitcount', 'bits')).replies, replies);
  }
  assert.not(old.runAll([...leaving(0), ...WALKS, ...WALKS]).some(isBusy));
  assert.is(busy.machine.hash(), quiet.machine.hash());
});

test('at level 5, a command that ends early pays only for what it has read', () => {
  const replica = atLevel5();
  replica.runAll(WALKED);
  const early = [
    'lpos list m1',
    'lrem list -1 m4999',
    'rpush list m4999',
    'bitcount bits 0 9',
    'bitpos bits 0',
    'zrangestore other zset 0 1',
    'geosearch geo frommember m1 byradius 1 km',
    'xautoclaim stream g d 0 0 count 1',
  ];
  const commands = copies(40, early)
    .flat()
    .map(line => line.split(' '));
  assert.not(replica.runAll([...leaving(20_000), ...commands]).some(isBusy));
});

test('at level 5, compiling counts once for each script of an entry, whatever a replica has compiled before', () => {
  const script = (at: number): string => `return {${'1,'.repeat(200)}${at}}`;
  const [cold, warm] = [atLevel5(), atLevel5()];
  const distinct = Array.from({ length: 20 }, (_, at) => script(at));
  for (const text of distinct) warm.read('eval_ro', text, '0');
  for (const wordsOf of [(text: string) => ['eval', text, '0'], (text: string) => ['script', 'load', text]]) {
    const replies = cold.runAll([...leaving(100_000), ...distinct.map(wordsOf)]);
    assert.ok(replies.findIndex(isBusy) > 33);
    assert.equal(warm.apply(cold.lastBatch).replies, replies);
    assert.not(cold.runAll([...leaving(100_000), ...copies(20, wordsOf(script(0)))]).some(isBusy));
    warm.apply(cold.lastBatch);
  }
});

test('a new group, consumer, library or function cannot have a very long name, and an old one keeps working', () => {
  const name = 'n'.repeat(4097);
  const stream: Words[] = [
    ['xadd', 'x', '1-0', 'f', 'v'],
    ['xgroup', 'create', 'x', 'g', '0'],
  ];
  const naming: Words[] = [
    ['xgroup', 'create', 'x', name, '0'],
    ['xgroup', 'createconsumer', 'x', 'g', name],
    ['xreadgroup', 'group', 'g', name, 'streams', 'x', '>'],
    ['xclaim', 'x', 'g', name, '0', '1-0'],
    ['xautoclaim', 'x', 'g', name, '0', '0'],
    ['function', 'load', `#!lua name=${name}\nredis.register_function('f', function() end)`],
    ['function', 'load', `#!lua name=l\nredis.register_function('${name}', function() return 1 end)`],
  ];
  const [old, replica] = [new Replica(undefined, 4), new Replica()];
  assert.not(old.runAll([...stream, ...naming]).some(isErrorReply));
  replica.runAll(stream);
  for (const reply of replica.runAll(naming)) assert.match(errorOf(reply), 'exceeds the limit of 4096 bytes');
  assert.match(errorOf(replica.run('restore', 'y', '0', String(old.run('dump', 'x')))), 'exceeds');
  replica.restore(takeChunks(old.machine, 65_536));
  assert.equal(replica.read('xpending', 'x', 'g'), [1, '1-0', '1-0', [[name, '1']]]);
  const replies = replica.runAll([...naming.slice(1, 5), ['fcall', name, '0']]);
  assert.equal(replies.map(isErrorReply), copies(5, false));
});

test('a command that names a large key thousands of times is rejected', () => {
  const replica = new Replica();
  replica.runAll([
    ['sadd', 's', ...members(5000)],
    ['setbit', 'b', '8000000', '1'],
    ['pfadd', 'p', 'a'],
  ]);
  const many = (key: string): string[] => copies(40_000, key);
  const commands: Words[] = [
    ['sunionstore', 'to', ...many('s')],
    ['zinterstore', 'to', '40000', ...many('s')],
    ['bitop', 'xor', 'to', ...many('b')],
    ['pfmerge', 'to', ...many('p')],
    ['sort', 's', 'alpha', ...many('k*').flatMap(pattern => ['get', pattern]), 'store', 'to'],
  ];
  for (const reply of replica.runAll(commands)) assert.match(errorOf(reply), 'too many times');
  assert.match(errorOf(replica.read('sunion', ...many('s'))), 'too many times');
  assert.is(replica.run('exists', 'to'), 0);
});

test('a difference with many small sets takes their sum, not the product', () => {
  const replica = new Replica();
  const all = members(30_000);
  replica.runAll([['sadd', 'all', ...all], ...all.slice(1).map(name => ['sadd', name, name])]);
  assert.equal(replica.read('sdiff', 'all', ...all), { kind: 'set', items: ['m0'] });
  assert.equal(replica.read('zdiff', '30001', 'all', ...all), ['m0']);
});

test('a pattern that backtracks over long names is rejected, and a long plain one is not', () => {
  const replica = new Replica();
  const name = 'a'.repeat(60_000);
  replica.runAll([
    ['hset', name, name, '1'],
    ['zadd', 'z', '1', name],
  ]);
  const slow = `*${'a'.repeat(30_000)}b`;
  for (const words of [
    ['keys'],
    ['scan', '0', 'match'],
    ['hscan', name, '0', 'match'],
    ['zscan', 'z', '0', 'match'],
  ])
    assert.match(errorOf(replica.run(...words, slow)), 'pattern is too slow');
  assert.equal(replica.run('keys', `${'*?'.repeat(50_000)}*`), [name]);
  const script = "for i = 1, 1e4 do redis.call('keys', ARGV[1]) end";
  replica.machine.readLimits = { steps: 1_000_000, bytes: 2 ** 20 };
  assert.match(errorOf(replica.read('eval_ro', script, '0', '*aaaab')), 'steps');
});

test('a reply that repeats a long value without end is an error', () => {
  const replica = new Replica();
  replica.run('hset', 'h', 'f', 'x'.repeat(2 ** 20));
  const fields = copies(1000, 'f');
  assert.match(errorOf(replica.read('hrandfield', 'h', '-100000', 'withvalues')), /^OOM .*larger/);
  assert.match(errorOf(replica.run('hmget', 'h', ...fields)), /^OOM .*larger/);
  assert.match(errorOf(replica.run('hgetex', 'h', 'fields', '1000', ...fields)), /^OOM .*larger/);
  const old = atLevel5();
  old.run('hset', 'h', 'f', 'x'.repeat(2 ** 20));
  assert.match(errorOf(old.run('hgetex', 'h', 'fields', '1000', ...fields)), 'was executed');
});

test('a pipeline of reads holds a limited number of elements', () => {
  const replica = new Replica();
  replica.runAll([['rpush', 'list', ...copies(200_000, 'x')]]);
  const replies = readAll(replica, copies(60, ['lrange', 'list', '0', '-1']));
  assert.is(errorOf(replies[30]), 'no error');
  assert.is(replies[59], DEFERRED);
});

test.run();
