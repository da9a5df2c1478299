/** @module Tests how a node opens, replaces and releases the session in which its commands are executed once. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OnceCaller } from '../../../../src/store/engine/waiting/once-caller.js';
import { error, replySize } from '../../../../src/store/kv/replies/reply.js';
import { MAX_RESULTS_PER_SESSION } from '../../../../src/store/kv/sessions.js';
import { REFUSED, REJECTED, replied, requestOf, ScriptedStore, STOPPED, UNKNOWN } from './scripted-store.js';

const NO_SESSION = replied(error('NOSESSION gone'));
const JOB = replied('job');
const RELEASE_BYTES = 256 * 1024;
const resultOfSize = (bytes: number) => replied('x'.repeat(bytes - replySize('')));

function setUp(level = 7) {
  const store = new ScriptedStore();
  store.reachedLevel = level;
  const once = new OnceCaller(store);
  const { command } = requestOf('BLPOP q 0');
  const call = (key: string) => once.call(command, [key, '0'], store.answer);
  return { store, once, call };
}

/** Session 7 is open, and has one command in flight for each key. */
function inFlight(keys: readonly string[], level = 7) {
  const parts = setUp(level);
  for (const key of keys) parts.call(key);
  parts.store.settle(replied(7));
  return parts;
}

test('a prepared session lets the first command go to the log at once', () => {
  for (const [level, opening] of [
    [6, 'raft.session'],
    [7, 'log.hold'],
  ] as const) {
    const { store, once, call } = setUp(level);
    for (const _ of [1, 2]) once.prepare();
    assert.equal([store.open.length, store.open[0]?.words, once.canHold], [1, [opening], level === 7]);
    assert.equal(store.open[0]?.reported, ['raft.session']);
    store.settle(replied(7));
    once.prepare();
    call('a');
    assert.equal([store.lines, store.open[0]?.reported], [['7.1 blpop a 0'], ['blpop', 'a', '0']]);
  }
});

test('the opening of a session is repeated with growing pauses until its reply is a number', () => {
  const { store, once, call } = setUp();
  call('a');
  for (const [result, pauseMs] of [
    [REFUSED, 100],
    [UNKNOWN, 200],
    [replied(error('ERR too many sessions')), 400],
  ] as const) {
    store.settle(result);
    once.prepare();
    assert.equal([store.timers, store.lines, store.answers], [[pauseMs], [], []]);
    store.pass(pauseMs);
  }
  store.settle(replied(7));
  assert.equal(store.lines, ['7.1 blpop a 0']);
});

test('a stop during the opening ends all commands, and is not followed by a retry', () => {
  const { store, once, call } = setUp();
  for (const key of ['a', 'b']) call(key);
  store.settle(STOPPED);
  assert.equal([store.answers, store.timers, once.pending], [['CLUSTERDOWN', 'CLUSTERDOWN'], [], []]);
});

test('a session that holds no results is replaced only for a new command, and while none is in flight', () => {
  const { store, call } = inFlight(['a'], 6);
  store.reachedLevel = 7;
  call('b');
  assert.equal(store.lines, ['7.1 blpop a 0', '7.2 blpop b 0']);
  for (const _ of ['a', 'b']) store.settle(JOB);
  assert.equal(store.lines, []);
  call('c');
  assert.equal(store.lines, ['log.hold']);
});

test('a session counts as holding only if its opening has asked for that', () => {
  const { store, once } = setUp(6);
  once.prepare();
  store.reachedLevel = 7;
  store.settle(replied(7));
  once.prepare();
  assert.equal(store.lines, ['log.hold']);
});

test('the pause before the retry of a command doubles', () => {
  const { store } = inFlight(['a']);
  for (const pauseMs of [100, 200, 400]) {
    store.settle(REFUSED);
    assert.equal(store.timers, [pauseMs]);
    store.pass(pauseMs);
  }
});

test('a withdrawal removes only its own command, which gets its error later', () => {
  const { store, once, call } = setUp();
  const [, second] = [call('a'), call('b'), call('c')];
  assert.equal([second(), second(), store.answers, once.pending], [true, false, [], ['BLPOP a', 'BLPOP c']]);
  store.settle(replied(7));
  assert.equal([store.answers, store.lines], [['CLUSTERDOWN'], ['7.1 blpop a 0', '7.2 blpop c 0']]);
});

test('a refused command cannot be withdrawn once its retry is on its way', () => {
  const { store, call } = setUp();
  const withdraw = call('a');
  store.settle(replied(7));
  store.settle(REFUSED);
  store.pass(100);
  assert.is(withdraw(), false);
});

test('the withdrawal of the oldest command makes room for a queued one', () => {
  const limit = MAX_RESULTS_PER_SESSION / 2;
  const { store, once, call } = setUp();
  const withdraw = call('oldest');
  for (let number = 1; number < limit; number++) call('a');
  call('last');
  store.settle(replied(7));
  assert.equal([store.open.length, once.pending.at(-1)], [limit, 'BLPOP last']);
  store.settle(REFUSED);
  withdraw();
  store.pass(0);
  assert.is(store.lines.at(-1), `7.${limit + 1} blpop last 0`);
});

test('a command of a lost session stays pending beside the one that has its number in the next session', () => {
  const { store, once, call } = inFlight(['a', 'b']);
  store.settle(NO_SESSION);
  call('c');
  store.settle(replied(8), 1);
  assert.equal(store.lines, ['7.2 blpop b 0', '8.1 blpop a 0', '8.2 blpop c 0']);
  assert.equal(once.pending, ['BLPOP b', 'BLPOP a', 'BLPOP c']);
  store.settle(NO_SESSION);
  assert.equal(once.pending, ['BLPOP a', 'BLPOP c', 'BLPOP b']);
  store.settle(resultOfSize(RELEASE_BYTES));
  assert.equal(store.lines, ['8.2 blpop c 0', '8.3 blpop b 0', 'log.hold 8 1']);
});

test('a command of a lost session is the first one in the next session', () => {
  const { store, once, call } = inFlight(['a', 'b']);
  store.settle(NO_SESSION);
  call('c');
  store.settle(NO_SESSION);
  assert.equal([store.lines, once.pending], [['log.hold'], ['BLPOP b', 'BLPOP a', 'BLPOP c']]);
  store.settle(replied(8));
  assert.equal(store.lines, ['8.1 blpop b 0', '8.2 blpop a 0', '8.3 blpop c 0']);
});

test('late news of the lost session does not end the next one', () => {
  const { store } = inFlight(['a', 'b']);
  store.settle(NO_SESSION);
  store.settle(replied(8), 1);
  store.settle(NO_SESSION);
  assert.equal(store.lines, ['8.1 blpop a 0', '8.2 blpop b 0']);
});

test('an element whose text resembles the error of a lost session is a result', () => {
  const { store } = inFlight(['a']);
  store.settle(replied('NOSESSION'));
  assert.equal([store.answers, store.lines], [['NOSESSION'], []]);
});

test('results are released when they add up to 256 KiB, and the count then begins anew', () => {
  const { store, call } = inFlight(['a']);
  store.settle(resultOfSize(RELEASE_BYTES / 2));
  call('b');
  assert.equal(store.lines, ['7.2 blpop b 0']);
  store.settle(resultOfSize(RELEASE_BYTES / 2));
  assert.equal([store.lines, store.open[0]?.reported], [['log.hold 7 2'], ['raft.session']]);
  store.settle(REFUSED);
  call('c');
  store.settle(resultOfSize(RELEASE_BYTES - 1));
  assert.equal([store.lines, store.timers], [[], []]);
});

test('a lost session releases nothing', () => {
  const { store } = inFlight(['a', 'b']);
  store.settle(UNKNOWN);
  store.settle(resultOfSize(RELEASE_BYTES));
  store.pass(100);
  store.settle(NO_SESSION);
  assert.equal([store.lines, store.answers.at(-1)], [[], 'TIMEOUT']);
});

test('a command that the node has rejected is not sent when the session opens after all', () => {
  const { store, call } = setUp();
  call('a');
  store.settle(REJECTED);
  store.pass(100);
  store.settle(replied(7));
  assert.equal([store.answers, store.lines], [['READONLY'], []]);
});

test('a stop leaves a command pending if a log may hold it, or if it carries an element', () => {
  const { store, once } = inFlight(['exposed', 'refused']);
  const { command, args } = requestOf('BLPOP carried 0');
  once.call(command, args, store.answer, 'until-executed');
  for (const result of [UNKNOWN, REFUSED, REFUSED]) store.settle(result);
  store.pass(100);
  for (const _ of [1, 2, 3]) store.settle(STOPPED);
  assert.equal(once.pending, ['BLPOP exposed', 'BLPOP carried']);
});

test.run();
