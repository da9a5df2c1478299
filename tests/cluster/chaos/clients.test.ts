/**
 * Tests the commands about clients: what they request from the cluster, and what they reply.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createInterpreter } from '../../../src/cluster/chaos/interpreter.ts';
import { complete } from '../../../src/cluster/chaos/language/complete.ts';
import { parse } from '../../../src/cluster/chaos/language/parse.ts';
import { print } from '../../../src/cluster/chaos/language/print.ts';
import { FakeControl } from './fake-control.ts';

const test = suite('clients in the command language');

const run = async (...lines: readonly string[]) => {
  const control = new FakeControl(3);
  const interpreter = createInterpreter(control, { seed: 7 });
  const results = [];
  for (const line of lines) results.push(await interpreter.execute(line));
  return { calls: control.calls, notes: control.notes, last: results.at(-1)?.text ?? '' };
};

const fault = (fields: object): string =>
  `add ${JSON.stringify({ effect: null, commands: null, next: null, probability: 1, forMs: null, clients: {}, ...fields })}`;

const lpush = { name: 'lpush', key: null };

const FAULTS: readonly (readonly [line: string, fields: object])[] = [
  ['clients lose reply of next lpush', { effect: { kind: 'lose-reply' }, commands: lpush, next: 1 }],
  [
    'clients lose reply of next 3 lpush jobs:*',
    { effect: { kind: 'lose-reply' }, commands: { name: 'lpush', key: 'jobs:*' }, next: 3 },
  ],
  [
    'clients lose command of next set',
    { effect: { kind: 'lose-command' }, commands: { name: 'set', key: null }, next: 1 },
  ],
  [
    'clients break before command of next incr',
    { effect: { kind: 'lose-command', closes: true }, commands: { name: 'incr', key: null }, next: 1 },
  ],
  [
    'clients named worker-* delay 200ms',
    { effect: { kind: 'delay', delayMs: 200 }, clients: { name: 'worker-*' } },
  ],
  [
    'clients at leader from 10.0.0.* as app silence for 5s',
    { effect: { kind: 'silence' }, clients: { address: '10.0.0.*', user: 'app', node: 0 }, forMs: 5000 },
  ],
  [
    'clients break amid reply of CONFIG SET probability 0.5 for 1m',
    {
      effect: { kind: 'break', at: 'amid' },
      commands: { name: 'config|set', key: null },
      probability: 0.5,
      forMs: 60_000,
    },
  ],
  [
    'clients error readonly on next * k',
    { effect: { kind: 'error', code: 'READONLY' }, commands: { name: null, key: 'k' }, next: 1 },
  ],
  ['clients slow 100', { effect: { kind: 'slow', bytesPerSecond: 100 } }],
  ['clients refuse next 2 connections', { effect: { kind: 'no-connections' }, next: 2 }],
];

for (const [line, fields] of FAULTS) {
  test(`${line}`, async () => {
    const { calls, last } = await run(line);
    assert.equal(calls, [fault(fields)]);
    assert.match(last, /^fault 1: clients /);
  });
}

test('heal ends all faults, or one', async () => {
  const { calls } = await run('clients heal', 'clients heal 3');
  assert.equal(calls, ['heal all', 'heal 3']);
});

test('connections are broken now, and where there are none that is said', async () => {
  assert.is((await run('clients named worker-1 break')).last, '1 connection closed');
  assert.is((await run('clients named web break')).last, 'no client named web is connected');
});

test('a fault for clients who are not there waits for them, and says so', async () => {
  const { last } = await run('clients named web lose reply of next get');
  assert.is(last, 'fault 1: clients named web lose reply of next get; no client named web is connected now');
});

test('the list shows who is connected, and the faults that can strike them', async () => {
  const { last } = await run('clients named worker-* lose reply of next 3 get', 'clients');
  const [head, row, told] = last.split('\n');
  assert.match(head ?? '', /^node +address +name/);
  assert.match(row ?? '', /^0 +127\.0\.0\.1:4000 +worker-1 +get +0s +3 +idle +1$/);
  assert.is(told, 'fault 1: named worker-* lose reply of next 3 get, struck 0, 3 left');
});

test('what changed something is noted', async () => {
  const { notes } = await run('clients', 'clients lose command of next set', 'clients heal');
  assert.equal(notes, ['fault: api: clients lose command of next set', 'fault: api: clients heal']);
});

const WRONG: readonly (readonly [line: string, text: string])[] = [
  ['clients lose reply of next lpsuh', 'column 28: expected a Redis command, perhaps lpush, found lpsuh'],
  ['clients lose reply', 'column 19: expected of, and which commands, found the end of the line'],
  ['clients lose', 'column 13: expected reply or command, found the end of the line'],
  ['clients lose reply of next 0 get', 'column 28: expected a number of times 1–1000000000, found 0'],
  [
    'clients error WRONG of get',
    'column 15: expected CLUSTERDOWN, TIMEOUT, LOADING, READONLY, OOM, MOVED, UNBLOCKED, found WRONG',
  ],
  [
    'clients named web heal',
    'column 19: expected lose, break, silence, delay, slow, error, refuse, hold, cause or run, found heal',
  ],
];

for (const [line, text] of WRONG) {
  test(`${line} is refused`, async () => {
    const { last, calls } = await run(line);
    assert.is(last, `Invalid operation: ${text}`);
    assert.equal(calls, []);
  });
}

test('a line is completed word by word', () => {
  const words = (line: string): readonly string[] => complete(line, line.length, { nodes: 2 }).words;
  assert.equal(words('clients lose '), ['reply', 'command']);
  assert.equal(words('clients named worker-* lose reply of next lpu'), ['lpush', 'lpushx']);
  assert.equal(words('clients error R'), ['READONLY']);
  assert.ok(words('clients ').includes('heal'));
});

test('a place in a row names one command alone', () => {
  const line = 'clients break before reply of 22nd lpush for 5s';
  const action = parse(line);
  assert.equal(action?.kind === 'clients-fault' && [action.next, action.after], [1, 21]);
  assert.is(action === null ? '' : print(action), line);
  assert.throws(() => parse('clients break before reply of 0th lpush'), /expected a Redis command/);
});

test.run();
