/** @module Runs the samples of all commands after a mistake, and compares the plan of the undo with a run without that mistake. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { SAMPLES, sampleData, sampleWords } from '../../../bench/loads/command-samples.ts';
import { hasConflict } from '../../../src/ops/undo/changed-key.ts';
import { type KeyState, stateOf } from '../../../src/ops/undo/key-state.ts';
import { Mistake } from '../../../src/ops/undo/mistake.ts';
import { Selector } from '../../../src/ops/undo/selection.ts';
import { isCommandWith, scriptFormOf } from '../../../src/store/kv/command-facts.ts';
import { COMMANDS, commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { fc } from '../../helpers/properties.ts';
import { Replica, START_MS, takeChunks, type Words } from '../../store/kv/replica.ts';

const words = (line: string): Words[] => sampleWords(line, 1);
const filled = new Replica();
filled.runAll([
  ...sampleData(52),
  ...words('mset a 0 n 5 copy old m1 7;hexpire hash 500 fields 1 m1;expire string3 500'),
]);
const SNAPSHOT = takeChunks(filled.machine, 2 ** 20);

/** The samples leave out these forms, which often find nothing to do. */
const OTHER_FORMS = `set string v xx;set string v nx;getex string exat 1;delex string3 ifeq abc;delifeq string3 abc;persist string3;expire list 0;hexpire hash 0 fields 1 m2
hsetex hash fxx fields 1 m2 5;xack stream g 1-0;xackdel stream g ids 1 2-0;xtrim stream maxlen 0;xgroup destroy stream g;zadd zset xx 9 m1
copy list list db 1;move list 1;swapdb 0 2;flushdb;sunionstore set none;renamenx a n;msetnx a 1 new 1
xreadgroup group g other claim 0 streams stream >
lrem list 0 none;linsert list after none v;smove set3 set m2;smove set set3 none;rpush names string3 n;sort names by * store sorted;sort set3 alpha get * store sorted`;
const CALLS: readonly Words[] = [
  ...COMMANDS.filter(({ family }) => family !== 'raft').flatMap(({ name }) =>
    words(SAMPLES[name] ?? '')
      .filter(([word]) => word === name)
      .slice(0, 1),
  ),
  ...words(OTHER_FORMS.replaceAll('\n', ';')),
].filter(([name]) => name !== 'select');

const MISTAKES: readonly (readonly Words[])[] = [
  'flushall',
  'swapdb 0 1',
  'del string list set stream copy',
  'del m1 n',
  'mset string 0 list 0 hash 0 set 0 zset 0 stream 0 geo 0 hll 0 string3 0 new 0 b 0',
  'ltrim list 20 -1;hdel hash m1 m2;srem set m1 m4;zremrangebyrank zset 0 9;xtrim stream maxlen 9;xack stream g 1-0 2-0;persist string3;setbit string 11 1',
].map(words);

const inScript = (call: Words): Words => ['eval', 'return redis.pcall(unpack(ARGV))', '0', ...call];

function newReplica(): Replica {
  const replica = new Replica();
  replica.restore(SNAPSHOT);
  replica.epoch = 2;
  return replica;
}

function contentOf({ machine }: Replica): Map<string, KeyState> {
  const content = new Map<string, KeyState>();
  for (const database of [0, 1, 2]) {
    const store = machine.observed(database);
    for (let slot = 0; slot < store.size; slot++) {
      const { key } = store.headAt(slot);
      content.set(`${database} ${key}`, stateOf(machine, database, key));
    }
  }
  return content;
}

const textOf = (state: KeyState = null): string =>
  `${typeof state?.value === 'object' ? state.value.contentHash : state?.value} ${state?.deadlineMs}`;

const differences = (one: Map<string, KeyState>, other: Map<string, KeyState>): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter(id => textOf(one.get(id)) !== textOf(other.get(id)));

const isPop = (call: Words): boolean =>
  isCommandWith((call[1] === inScript([])[1] ? call[3] : call[0]) ?? '', 'returns-elements');

/** Returns the conflicts, and the keys in which the result of the undo differs from the run without the mistake. */
function play(wrong: readonly Words[], later: readonly Words[]) {
  const [real, spared] = [newReplica(), newReplica()];
  const entry = { index: real.machine.lastApplied + 1 };
  const selector = new Selector({ places: [], patterns: [], id: '' }, { first: entry, last: entry });
  const mistake = new Mistake(real.machine, selector, () => START_MS);
  real.runAll(wrong);
  spared.runAll([['dbsize']]);
  for (const call of later) {
    const before = isPop(call) ? contentOf(real) : null;
    real.runAll([call]);
    // A client that has got nothing from a pop knows that, and asks again.
    spared.runAll([before !== null && differences(before, contentOf(real)).length === 0 ? ['dbsize'] : call]);
  }
  const undone = contentOf(real);
  for (const { database, key, before } of mistake.keys()) undone.set(`${database} ${key}`, before);
  const conflicts = [...mistake.keys().filter(hasConflict)].map(({ database, key }) => `${database} ${key}`);
  return { conflicts, wrongKeys: differences(undone, contentOf(spared)) };
}

test('after any one command, the undo has a conflict or the data is right', () => {
  for (const wrong of MISTAKES) {
    for (const call of CALLS.flatMap(each => [each, inScript(each)])) {
      const { conflicts, wrongKeys } = play(wrong, [call]);
      const story = `${wrong[0]?.join(' ')}, then ${call.join(' ')}`;
      if (conflicts.length === 0) assert.deepEqual(wrongKeys, [], story);
      if (commandNamed(call[0] ?? '')?.access === 'read' && scriptFormOf(call[0]) === undefined)
        assert.deepEqual(conflicts, [], story);
    }
  }
});

test('after any sequence of commands, the undo has a conflict or the data is right', async () => {
  const call = fc
    .tuple(fc.constantFrom(...CALLS), fc.nat(5))
    .map(([each, form]) => (form === 0 ? inScript(each) : each));
  const first = fc.oneof(
    fc.constantFrom(...MISTAKES),
    fc.array(fc.constantFrom(...CALLS), { minLength: 1, maxLength: 6 }),
  );
  const seen = { clean: 0, conflicts: 0 };
  const property = fc.property(first, fc.array(call, { minLength: 2, maxLength: 6 }), (wrong, later) => {
    const { conflicts, wrongKeys } = play(wrong, later);
    if (conflicts.length === 0) assert.deepEqual(wrongKeys, []);
    seen[conflicts.length === 0 ? 'clean' : 'conflicts']++;
  });
  await fc.assert(property, { numRuns: 2_000 });
  assert.ok(seen.clean > 50 && seen.conflicts > 50, JSON.stringify(seen));
});

test('only a command that the mistake has misled is a conflict', () => {
  const script = (text: string): Words => ['eval', text, '0'];
  for (const [call, expected] of [
    ...words(
      'lpop list;blpop list 1;lmove list other left left;spop set;xreadgroup group g c streams stream >;srem set none;xack stream g 9-0;set string3 v ifeq other;del none;swapdb 3 4;sort list alpha',
    ).map(each => [each, ''] as const),
    [inScript(['rpop', 'list']), ''],
    [inScript(['blpop', 'list', '0']), ''],
    [inScript(['time']), ''],
    [['xreadgroup', 'group', 'g', 'other', 'claim', '0', 'streams', 'stream', '>'], ''],
    [inScript(['get', 'none']), ''],
    [script("redis.call('get', 'string') while true do end"), ''],
    [script("if not redis.call('rpop', 'list') then redis.call('set', 'idle', 1) end"), '0 list'],
    [inScript(['get', 'string']), '0 string'],
    [inScript(['scan', '0', 'match', 'zset*']), '0 zset,0 zset3'],
    [['xack', 'stream', 'g', '1-0'], '0 stream'],
    [['delifeq', 'string3', 'other'], ''],
    [['delifeq', 'string3', 'abc'], '0 string3'],
    [['set', 'string', 'v', 'xx'], '0 string'],
    [['sunionstore', 'union', 'set3'], '0 set3'],
  ] as const)
    assert.equal(
      play([['flushall']], [call])
        .conflicts.sort()
        .join(),
      expected,
      call.join(' '),
    );
});

test('a key that a pattern has found is a conflict if a write or a script builds on it', () => {
  const conflictsAfter = (wrong: string, call: Words) => play(words(wrong), [call]).conflicts.join();
  const sort = (options: string): Words => `sort set3 alpha ${options}`.split(' ');
  for (const call of [sort('by * store to'), sort('get * store to'), inScript(sort('get *'))])
    assert.equal(conflictsAfter('del m1 n', call), '0 m1', call.join(' '));
  assert.equal(conflictsAfter('hset hm2 f 1', sort('get h*->f store to')), '0 hm2');
  for (const call of [sort('get *'), sort('get # store to'), sort('limit 1 2 get * store to')])
    assert.equal(conflictsAfter('del m1 n', call), '', call.join(' '));
  assert.equal(conflictsAfter('set created 1', inScript(['keys', 'cr*'])), '0 created');
});

test('without --since, a matching command that changes nothing is a conflict, unless it repeats a flush', () => {
  const conflictsOf = (pattern: string, lines: string): string => {
    const replica = newReplica();
    const span = { first: { index: replica.machine.lastApplied + 1 }, last: { index: Infinity } };
    const selector = new Selector({ places: [], patterns: [pattern], id: '' }, span);
    const mistake = new Mistake(replica.machine, selector, () => START_MS);
    for (const call of words(lines)) replica.runAll([call]);
    return [...mistake.keys().filter(hasConflict)].map(({ key }) => key).join();
  };
  assert.equal(conflictsOf('del', 'del set set3;del set3'), 'set3');
  assert.equal(conflictsOf('set*', 'flushall;srem set3 m1'), 'set3');
  assert.equal(conflictsOf('set*', 'srem set3 m1;srem set3 m2'), '');
  assert.equal(conflictsOf('flushall', 'flushall;flushall'), '');
});

test.run();
