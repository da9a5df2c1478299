/** Tests what the verdict of a script says beyond PASS and FAIL, and how a failure shrinks. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shrinkScript } from '../../../src/cli/run/shrink-script.js';
import { circumstanceLines, stepText } from '../../../src/cluster/chaos/script/outcome-text.js';
import { fileOf, SEED, simulateLines } from './simulate-lines.js';

const LOAD = 'workload register rate 100';
const CHECK = ['wait 300ms', 'expect linearizable'];

const NOTES: readonly (readonly [lines: readonly string[], note: RegExp | null])[] = [
  [[LOAD, 'clients lose reply of next lpush', ...CHECK], /^line 5: .*lpush.* never hit a client$/],
  [[LOAD, 'clients lose reply of next get', ...CHECK], null],
  [[LOAD, 'clients named nobody delay 5ms for 100ms', ...CHECK], /never hit a client/],
  [[LOAD, 'clients delay 5ms for 100ms', ...CHECK], null],
  [['filter * * SnapshotChunk', 'put a 1', 'wait 300ms'], /never hit a message/],
  [['filter 0 2 Heartbeat', 'wait 300ms', 'heal'], null],
  [['isolate 2', 'heal', 'wait 300ms'], /never hit a message/],
  [['isolate 2', 'wait 300ms', 'heal'], null],
  [['disk 2 eio', 'wait 300ms'], /^line 4: .* never hit a write$/],
  [['disk 2 full', 'get a', 'disk 2 ok', 'put a 1'], /never hit a write/],
  [['kill 2', 'disk 2 slow 50ms', 'put a 1'], /never hit a write/],
  [['disk 2 eio', 'put a 1'], null],
  [['disk 2 full', 'put a 1', 'wait 300ms', 'disk 2 ok'], null],
  [['disk 0 full', 'try put a 1', 'disk 0 ok'], null],
  [['put a 1', 'disk 0 full', 'disk 1 full', 'disk 2 full', 'wait 200ms', 'expect unavailable'], null],
  [['disk 0 slow 50ms', 'put a 1', 'disk 0 ok'], null],
  [['kill all', 'pause all'], /^line 5: .* never hit a node$/],
  [['kill 2', 'try kill 2'], /^line 5: .* failed/],
  [['repeat 2', 'try kill 2', 'end'], null],
  [[LOAD, 'wait 300ms'], /^line 4: no line checked the history/],
  [[LOAD, ...CHECK, 'kill 2'], /^line 7: no line checked the history/],
  [[LOAD, 'wait 1s', 'kill all', ...CHECK], /^line 8: the cluster had no leader at this check/],
  [[LOAD, ...CHECK, 'wait 1s', 'partition 0 | 1 | 2', 'wait 1s', ...CHECK], /^line 11: .* no leader/],
  [[LOAD, 'wait 1s', 'kill all', ...CHECK, 'revive all', 'expect no acknowledged write lost'], null],
  [[LOAD, 'wait 1s', 'kill 2', ...CHECK], null],
  [[LOAD, 'wait 1s', 'workload stop', 'restart 2', ...CHECK], /^line 9: the workload had stopped before/],
  [[LOAD, 'wait 1s', 'workload stop', 'restart 2', 'expect no acknowledged write lost', ...CHECK], null],
  [[LOAD, 'wait 1s', 'workload stop', 'restart 2', LOAD, ...CHECK], null],
  [['partition 0 1', 'wait 300ms'], /one group.* 0 \| 1 /],
  [['partition 0, 1', 'wait 300ms'], null],
  [['let old = leader', `expect leader is \${old}`], null],
];

for (const [lines, note] of NOTES) {
  test(`notes of: ${lines.join('; ')}`, async () => {
    const { outcome, notes } = await simulateLines(lines);
    assert.equal([outcome.verdict, notes.length], ['PASS', note === null ? 0 : 1], notes.join('\n'));
    if (note !== null) assert.match(notes[0] ?? '', note);
  });
}

test('a variable without a value names the two ways to set it', () => {
  for (const line of ['wait $down', `wait \${down}`, 'delay * * $down', '$down'])
    assert.throws(() => fileOf([line]), /nothing has set \$down: use `let`, or .* --vary down=/);
});

test('a failure names its faults with their nodes, the last events and each node', async () => {
  const { outcome } = await simulateLines([
    'random pause every 20ms for 20ms',
    'delay 0 1 5ms',
    'kill followers',
    'expect available',
  ]);
  const text = circumstanceLines(outcome).join('\n');
  for (const part of [
    /pause \d — random, until/,
    /kill followers — killed: 1,2/,
    /last events:\n.* node \d: /,
    /1 of 3 up/,
    /^ +2 +down/m,
    /still active: delay 0 1 5ms/,
  ])
    assert.match(text, part);
});

test('the table of nodes counts a clogged link as unreachable', async () => {
  const { outcome } = await simulateLines(['clog 0 2', 'expect up = 0']);
  assert.match(circumstanceLines(outcome).join('\n'), /^ +0 +up .* 2$/m);
});

test('a simulated node stays down after a disk error, as a real one does', async () => {
  const lines = [
    'disk 2 eio',
    'put a 1',
    'wait 2s',
    'expect node 2 is faulty',
    'disk 2 ok',
    'revive 2',
    'expect converged within 2s',
    'expect up = 3',
  ];
  assert.is((await simulateLines(lines)).outcome.verdict, 'PASS');
});

test('a simulated script can wait for a message or a term', async () => {
  const { outcome } = await simulateLines([
    'let before = term',
    'step Heartbeat',
    'kill 0',
    'step term',
    'step RequestVoteReply',
    'expect term > $before',
  ]);
  assert.is(outcome.verdict, 'PASS', outcome.failure?.result.text);
});

test('a reply is printed whole, or marked as cut', async () => {
  const items = Array.from({ length: 70 }, (_, item) => item).join(' ');
  const { steps } = await simulateLines([`redis RPUSH list ${items}`, 'status', 'redis LRANGE list 0 -1']);
  const [status = '', list = ''] = steps.slice(-2).map(stepText);
  assert.is(status.split('\n').length, 5);
  assert.match(list, /10 more lines/);
});

async function shrunk(...lines: readonly string[]): Promise<readonly string[] | undefined> {
  const { steps } = await simulateLines(lines);
  return (await shrinkScript(fileOf(lines), SEED, steps))?.lines.slice(2);
}

test('shrinking keeps the faults that caused the failure, not those that were repaired', async () => {
  const lines = ['kill 1', 'kill 0', 'revive 0', 'put a 1', 'kill 2', 'expect up >= 2'];
  assert.equal(await shrunk(...lines), ['kill 1', 'kill 2', 'expect up >= 2']);
});

test('shrinking keeps the wrong value, although an empty script would fail too', async () => {
  const lines = ['repeat 5', 'incr a', 'incr b', 'end', 'expect value of a is 1'];
  assert.equal(await shrunk(...lines), ['repeat 5', '  incr a', 'end', 'expect value of a is 1']);
});

test('shrinking replaces random with the fault that matters', async () => {
  const lines = await shrunk(
    'let before = term',
    'random isolate,duplicate every 1s for 20s',
    'expect term = $before',
  );
  assert.equal(
    lines?.filter(line => /random|isolate|duplicate/.test(line)).map(line => line.split(' ')[0]),
    ['isolate'],
    lines?.join('\n'),
  );
});

test.run();
