/**
 * Tests that patterns which a correct design also has are risks, and prove no bug.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DESIGNS } from '../../../../../tools/try/verdict/findings/designs/designs.ts';
import { findingsIn } from '../../../../../tools/try/verdict/findings/find.ts';
import { BEGAN_AT_MS, Recording } from './recording.ts';

const levelsIn = ({ events }: Recording, endsAsUsual = false): readonly string[] =>
  findingsIn(events, { baseline: [[]], endsAsUsual }).map(({ kind, level }) => `${kind} ${level}`);

test('a one-time secret may be lost, and a job may not', () => {
  const secret = new Recording().call(0, 'set secret word').lost(10, 'getdel secret');
  assert.equal(levelsIn(secret), ['taken-and-lost risk']);
  assert.equal(levelsIn(new Recording().call(0, 'lpush jobs a').lost(10, 'rpop jobs')), [
    'taken-and-lost wrong',
  ]);
});

test('a program may miss its write at a replica if it then asks the primary', () => {
  const replica = { connection: 2, node: 1 };
  const recording = new Recording().call(0, 'readonly', replica).call(5, 'set k v');
  recording.call(20, 'get k', { ...replica, told: '(nil)' });
  assert.equal(levelsIn(recording), ['stale-read wrong']);
  assert.equal(levelsIn(recording.call(30, 'get k', { told: '"v"' })), ['stale-read risk']);
});

test('a script may log twice that it has found nothing, and must not log one of its arguments twice', () => {
  const levels = ["'drained'", 'ARGV[1]'].map(word => {
    const line = `eval redis.call('xadd',KEYS[1],'*','event',${word}) 1 events paid`;
    return levelsIn(new Recording().lost(0, line).call(10, line, { told: '(nil)' }));
  });
  assert.equal(levels, [['sent-twice risk'], ['sent-twice wrong']]);
});

const other = { connection: 2 };
const retried = (command: string, between: string, before = 'ping'): readonly string[] =>
  levelsIn(new Recording().call(0, before).lost(10, command).call(20, between, other).call(30, command));

test('the last writer may win: a retry that acts like one late command proves no bug', () => {
  for (const [command = '', between = '', before] of [
    ['set status busy', 'set status away'],
    ['hset user status busy', 'hset user status away'],
    ['sadd online ann', 'srem online ann'],
    ['set hits 0', 'incr hits'],
    ['del page', 'set page new', 'set page old'],
  ]) {
    assert.equal(retried(command, between, before), ['sent-twice risk'], command);
  }
});

test('the last writer must not win a key that the program watches', () => {
  assert.equal(retried('set tags a', 'set tags b', 'watch tags'), ['sent-twice wrong']);
});

test('a retry is a bug if another client has relied on the first execution', () => {
  const finish =
    "eval if(redis.call('get',KEYS[1])=='open')then(redis.call)('set',KEYS[1],'done');return(1)end 1 job";
  for (const [command = '', between = '', before] of [
    ['set job open', finish],
    ['set ticket 7', 'getdel ticket'],
    ['del busy', 'set busy b nx', 'set busy a nx'],
    // The other client has read the sum before it removed the key.
    ['incrby sum 5', 'del sum'],
  ]) {
    assert.equal(retried(command, between, before), ['sent-twice wrong'], command);
  }
});

test('a counter may be a version number if it grows by 1 and the program reads it without complaint', () => {
  const weightOf = (command: string, read: string, passesOwnChecks = true): readonly unknown[] => {
    const { events } = new Recording().lost(0, command).call(10, command).call(20, read);
    const [finding] = findingsIn(events, { baseline: [[]], passesOwnChecks });
    return [finding?.level, finding?.doubt !== undefined];
  };
  assert.equal(weightOf('incr n', 'get n'), ['risk', true]);
  assert.equal(weightOf('hincrby n version 1', 'hgetall n'), ['risk', true]);
  assert.equal(weightOf('incr n', 'get n', false), ['wrong', false]);
  assert.equal(weightOf('incr n', 'get other'), ['wrong', false]);
  assert.equal(weightOf('incrby n 5', 'get n'), ['wrong', false]);
  assert.equal(weightOf('decr n', 'get n'), ['wrong', false]);
});

test('a SET that overwrites a later write is not explained as a counter that is too high', () => {
  const recording = new Recording().lost(0, 'set spent 10 ex 60').call(10, 'set spent 20 ex 60');
  const [finding] = findingsIn(recording.call(20, 'set spent 10 ex 60').events);
  assert.match(finding?.remedy ?? '', /^The retry overwrote a later write/);
});

test('a signal may be lost if the program ends as usual', () => {
  const recording = new Recording().call(0, 'lpush wake 1').lost(10, 'rpop wake');
  assert.equal(levelsIn(recording, true), ['taken-and-lost risk']);
});

test('a job that a waiting worker loses is no signal, also if the program ends as usual', () => {
  const doubtOf = (element: string): string | undefined =>
    findingsIn(new Recording().call(0, `lpush jobs ${element}`).lost(10, 'brpop jobs 1').events, {
      baseline: [[]],
      endsAsUsual: true,
    })[0]?.doubt;
  assert.match(doubtOf('mail-to-ann') ?? '', 'wrong for a job');
  assert.is(doubtOf('4711'), doubtOf('mail-to-ann'));
});

test('a lock may expire if both holders store the same and the program ends as usual', () => {
  const overtime = (write: string): Recording =>
    new Recording()
      .call(0, 'set lock a nx px 100')
      .call(200, 'set lock b nx px 100', other)
      .call(210, write, other)
      .call(220, write)
      .call(230, 'eval release 1 lock a');
  assert.equal(levelsIn(overtime('set page html'), true), ['lock-overtime risk']);
  assert.equal(levelsIn(overtime('set page html')), ['lock-overtime wrong']);
  assert.equal(levelsIn(overtime('incr paid'), true), ['lock-overtime wrong']);
});

const excuseOf = (command: string, ...later: readonly string[]): string => {
  const recording = new Recording().lost(0, command).call(10, command);
  for (const [at, line] of later.entries()) recording.call(20 + at, line, { told: '["a"]' });
  const [finding] = findingsIn(recording.events, { baseline: [[]], passesOwnChecks: true });
  return finding?.excuse ?? (finding?.doubt === undefined ? String(finding?.level) : 'undecided');
};

test('only a count that expires within a day is undecided, and a cart is no count', () => {
  const limiter = 'undecided';
  assert.is(excuseOf("eval redis.call('incr',KEYS[1]);redis.call('expire',KEYS[1],60) 1 rate"), limiter);
  assert.is(excuseOf(`lpush times ${BEGAN_AT_MS}`, 'expire times 60'), limiter);
  assert.is(excuseOf('incr rate', 'expire rate 31536000'), 'wrong');
  for (const command of [
    'incrby cart 499',
    'rpush cart milk',
    'rpush cart 4711',
    'hincrby cart milk 1',
    'zincrby cart 1 milk',
  ])
    assert.is(excuseOf(command, 'expire cart 60'), 'wrong', command);
});

test('a duplicate is undecided if the program removes or reads the elements', () => {
  assert.is(excuseOf('rpush jobs a', 'lpop jobs'), 'undecided');
  assert.is(excuseOf('rpush jobs a', 'lrange jobs 0 -1'), 'undecided');
  assert.is(excuseOf('rpush jobs a', 'del jobs'), 'wrong');
});

test('harmless writes in a script do not excuse its harmful one', () => {
  const script = (write: string): string =>
    `eval redis.call('hset','order','a',1);redis.call('sadd','orders','a');redis.call(${write}) 0`;
  assert.is(excuseOf(script("'decrby','balance',30")), 'wrong');
  assert.is(excuseOf(script("'incr','attempts'")), 'undecided');
});

const NIL = { told: '(nil)' };
const int = (value: number) => ({ told: `(integer) ${value}` });
const twice = (line: string, before = new Recording()): Recording => before.lost(10, line).call(20, line);
const consumed = (work: string, again: number): Recording =>
  twice('rpush jobs a')
    .call(30, 'lpop jobs', { told: '"a"' })
    .call(31, work, int(1))
    .call(40, 'lpop jobs', { told: '"a"' })
    .call(41, work, int(again));
const drawn = (then: string): Recording =>
  new Recording().lost(10, 'incr ids').call(20, 'incr ids', int(2)).call(30, then, int(1));
const woken = (second: string): Recording =>
  new Recording().call(0, 'rpush wake 1').call(1, `rpush wake ${second}`);
const popped = (second: string): Recording => woken(second).call(5, 'lpop wake', { told: '"1"' });
const cached = (read: object): Recording =>
  new Recording()
    .call(0, 'get page', read)
    .call(1, 'set page a')
    .lost(10, 'del page')
    .call(12, 'get page', { ...other, ...read })
    .call(13, 'set page b nx', other)
    .call(20, 'del page');
const overwritten = (between: string): Recording =>
  new Recording().lost(10, 'set k a').call(15, between, other).call(20, 'set k a');
const expired = (write: string): Recording =>
  new Recording()
    .call(0, 'set lock a nx px 100')
    .call(200, 'set lock b nx px 100', other)
    .call(210, write, other)
    .call(220, write)
    .call(230, 'eval release 1 lock a');
const stale = (): Recording =>
  new Recording()
    .call(0, 'readonly', { ...other, node: 1 })
    .call(5, 'set k v')
    .call(20, 'get k', { ...other, node: 1, ...NIL });
const adding = (again: string): Recording =>
  twice(
    `eval redis.call('xadd','log','*','is',({'${again}','added'})[redis.call('sadd','ids','a')+1]);redis.call('set','job',1) 0`,
  );
const pushed = (): Recording => new Recording().call(0, 'rpush jobs a b c');

/** For each design that excuses: a correct record, its wrong twin, and what both need besides. */
const TWINS: Record<string, readonly [Recording, Recording, (Recording | 'usual end')?]> = {
  'a counter of ids': [drawn('hset user:2 name ann'), drawn('hset user:ann name ann')],
  'a queue whose consumer skips duplicates': [consumed('sadd done a', 0), consumed('incr sent', 2)],
  'a cache': [cached(NIL), cached({ told: '"old"' })],
  'a key whose last writer wins': [overwritten('set k b'), overwritten('getdel k')],
  'a job that stays in the store': [
    twice('rpoplpush jobs active', pushed()),
    twice("eval redis.call('lpop','jobs') 0", pushed()),
  ],
  'a script that recognises a retry': [adding('duplicated'), adding('added')],
  'a signal': [
    popped('1').lost(10, 'lpop wake'),
    popped('2').lost(10, 'lpop wake'),
    popped('1').call(10, 'lpop wake', { told: '"1"' }).call(12, 'smembers todo', { told: '[]' }),
  ],
  'a lock that only saves work': [expired('set page html'), expired('incr paid'), 'usual end'],
  'a read that may be stale': [stale().call(30, 'get k', { told: '"v"' }), stale()],
};

for (const { name } of DESIGNS.filter(({ rule }) => rule === 'harmless')) {
  test(`${name} is excused, and its wrong twin is not`, () => {
    const [correct, wrong, given] = TWINS[name] ?? [];
    const options = {
      baseline: [given instanceof Recording ? given.events : []],
      endsAsUsual: given === 'usual end',
    };
    const [excused = [], accused = []] = [correct, wrong].map(each =>
      findingsIn(each?.events ?? [], options),
    );
    assert.is(excused[0]?.excuse, name);
    assert.ok(accused.some(({ level, doubt }) => level === 'wrong' || doubt !== undefined));
  });
}

test('equal jobs are no signals, because their worker looks for no other work', () => {
  const baseline = [popped('1').call(10, 'lpop wake', { told: '"1"' }).call(12, 'incr sent').events];
  const pushedAgain = new Recording()
    .call(0, 'rpush wake 1')
    .lost(1, 'rpush wake 1')
    .call(2, 'rpush wake 1')
    .call(5, 'lpop wake', { told: '"1"' });
  assert.equal(
    [popped('1').lost(10, 'lpop wake'), pushedAgain].map(({ events }) =>
      findingsIn(events, { baseline }).map(({ kind, excuse }) => [kind, excuse]),
    ),
    [[['taken-and-lost', undefined]], [['sent-twice', undefined]]],
  );
});

test('a job is lost whichever key of BLPOP has held it', () => {
  for (const keys of ['mails urgent', 'urgent mails']) {
    const recording = new Recording().call(0, 'rpush mails a b').lost(10, `blpop ${keys} 1`);
    assert.equal(levelsIn(recording.call(20, `blpop ${keys} 1`)), ['taken-and-lost wrong']);
  }
});

test('the name of a key decides nothing', () => {
  for (const key of ['page', 'leaderboard', 'lock', 'q:marker']) {
    assert.equal(retried(`del ${key}`, `set ${key} b`, `set ${key} a`), ['sent-twice risk'], key);
    assert.equal(retried(`del ${key}`, `set ${key} b nx`, `set ${key} a nx`), ['sent-twice wrong'], key);
    assert.equal(levelsIn(new Recording().call(0, `zadd ${key} 0 a`).lost(9, `zpopmin ${key}`)), [
      'taken-and-lost wrong',
    ]);
  }
});

test.run();
