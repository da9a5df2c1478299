/** Tests what the verdict of a script says beyond PASS and FAIL. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { circumstanceLines, stepText } from '../../../src/cluster/chaos/script/outcome-text.ts';
import { fileOf, simulateLines } from './simulate-lines.ts';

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
  // A node writes the commit index a moment after its last entry.
  [['wait 2s', 'disk 2 eio', 'wait 300ms'], /^line 5: .* never hit a write$/],
  [['wait 2s', 'disk 2 full', 'get a', 'disk 2 ok', 'put a 1'], /never hit a write/],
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
  [
    ['wait 1s', 'at 500ms put a 1', 'at 600ms put a 2'],
    /^line 5: ran 0\.\d+ s late.* 1 later line ran late too$/,
  ],
  [['wait 1s', 'at 2s put a 1', 'at 2s put a 2'], null],
  [['random pause every 300ms for 900ms'], null],
  [['put a 1', 'get a', 'expire a 5', 'get a', 'expect linearizable'], /^line 8: the check left out 2 calls/],
  [['workload counter clients 1 rate 10 reads 0', ...CHECK], /the check saw only \d+ acknowledged/],
  [[`${LOAD} reads 0`, 'wait 1s', ...CHECK], /no read of the workload was answered/],
  [['try expect no leader'], /^line 4: this expectation did not hold/],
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

test('a `random` that finds no target says how many faults it drew', async () => {
  const { notes } = await simulateLines(['kill all', 'random pause every 100ms for 300ms']);
  assert.match(notes.join('\n'), 'line 5: `random` drew only 0 of 3 planned faults');
});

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
  assert.is(status.split('\n').length, 6);
  assert.match(list, /10 more lines/);
});

test.run();
