/** Tests the key commands of a script as clients: their connections, their faults, their replies and their history. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { circumstanceLines } from '../../../src/cluster/chaos/script/outcome-text.ts';
import { simulateLines } from './simulate-lines.ts';

/** Lines are separated by semicolons. Node 0 leads. */
const HOLDS: Readonly<Record<string, string>> = {
  'the line after `start transfer` interrupts a transfer that has begun':
    'as op start transfer 1; kill 1; expect reply of op is error within 30s; expect leader is 0',
  'the line after `start remove` runs during the removal':
    'start remove 2; expect reply is pending; expect reply is OK within 30s; pause 1',
  'a Redis command needs no prefix':
    'rpush jobs a b; via 1 lrange jobs 0 -1; expect reply is a b; SET k v; expect reply is ok; del k jobs; expect reply is 2',
  'nil, an empty list and their names as values differ':
    'put a nil; mget a b; expect reply is "nil" nil; lrange c 0 -1; expect reply is empty; expect reply is not nil',
  'a long reply is compared whole': `rpush l ${'x '.repeat(30)} é; lrange l 0 -1; expect reply contains x é; let last = reply item 31; expect $last is é`,
  'integers compare with 64 bits': 'incrby n 9007199254740992; let one = reply; incr n; expect reply > $one',
  'a variable is one argument, and a quoted one is text':
    'put a "x y"; get a; let v = reply; rpush l $v "$v" "$w" $5; lrange l 0 -1; expect reply is "x y" "$v" "$w" $5; expect value of a is $v',
  'WATCH sees the write of another client':
    'as ann via 1 watch k; put k 1; as ann multi; as ann incr k; expect reply is QUEUED; as ann exec; expect reply is nil',
  'a transaction does not continue on a new connection':
    'as ann via 1 multi; restart 1; try as ann incr k; expect reply is refused; expect value of k is missing; as ann incr k; expect reply is 1',
  'a client that `via` moves does not continue its transaction':
    'as ann via 0 watch k; transfer 1; try as ann via leader multi; expect reply is refused',
  '`via follower` keeps the node of a transaction':
    'as ann via follower multi; repeat 8; as ann via follower incr k; expect reply is QUEUED; end; as ann exec',
  'a call that finds no node is refused':
    'put k 1; kill followers; wait until no leader; try via leader put k 2; expect reply is refused; try as ann via leader get k; expect reply of ann is refused',
  'a variable is replaced in the key of a condition, in `let` and in a client fault':
    'put k k; get k; let key = reply; let same = $key; expect value of $same is k; clients error OOM of next set $key; put other 1; try put k 2; expect reply is error OOM',
  'a check for absence that has waited needs no note':
    'set k 1 px 200; expect value of k is missing within 1s',
  'a subscriber that has its connection lacks a message without a note':
    'as s via 1 subscribe c; restart 1; wait 100ms; as s subscribe c; publish d m; expect messages of s lack m for 1s',
  'a client does not turn its replies off, because later calls would get the wrong ones':
    'put k 1; put j 2; try as ann start client reply skip; expect reply is refused; try as ann CLIENT REPLY OFF; expect reply is refused; as ann get k; expect reply is 1; as ann client reply on',
  'a timeout of years counts as none': 'try blpop q 99999999; expect reply is unknown',
  'a write that `start` has left open ends when time goes on':
    'speed 0; ping; as ann start put k 1; step event; resume all; expect reply of ann is OK within 1s',
  'a transfer can stay open during a fault':
    'delay * * 20ms; as op start transfer 1; expect reply of op is pending; kill 1; expect reply of op is error within 30s; expect leader within 10s',
  'a node can be cut off while it is added':
    'delay * * 20ms; start add 3; isolate 3; expect reply is pending for 1s; heal; expect reply is OK within 30s; expect node 3 is voter within 5s',
  'a removal that would leave no majority is refused':
    'kill 1; wait 1s; as op start remove 2; expect reply of op is refused within 30s',
  'a client moves when its node has died': 'as ann via 2 incr k; kill 2; as ann incr k; expect reply is 2',
  'an open call is unknown when its node dies':
    'as ann via 2 start blpop q 0; kill 2; expect reply of ann is unknown within 1s',
  'a call waits at a paused node':
    'pause 2; as ann via 2 start incr k; expect reply is pending for 10s; resume 2; expect reply is 1 within 5s',
  'blocked clients queue in the order of their lines':
    'as ann via 2 start blpop q 0; as bob via 0 start blpop q 0; rpush q a; expect reply of ann is q a within 1s; expect reply of bob is pending',
  'a client waits for the timeout of its blocking command': 'blpop q 8; expect reply is nil',
  'a client that has given up takes no job':
    'try blpop q 0; expect reply is unknown; wait 100ms; rpush q a; llen q; expect reply is 1',
  'a subscriber keeps its messages when its node dies':
    'as ann via 1 subscribe a b; as ann psubscribe c*; publish b 1; publish cd 2; wait 200ms; kill 1; publish a 3; expect messages of ann are 1 2 for 200ms',
  'a list that looks like a message is a reply':
    'rpush l message a b; as ann lrange l 0 -1; expect reply is message a b',
  'probes use up no fault':
    'put a 1; clients error LOADING of next *; expect available; expect value of a is 1; expect no acknowledged write lost; try get a; expect reply is error LOADING',
  'a fault can choose a client by its name':
    'clients named ann lose command of next incr; incr k; try as ann incr k; expect reply is unknown; expect value of k is 1',
  'a refused connection is certain': 'clients refuse connections; try incr k; expect reply is refused',
  'every command with a model enters the history':
    'setnx a é; set a 2 nx; append a ü; get a; del a; decrby a 3; cas a -3 x; try incr a; rpush l a a; lrange l 0 -1; sadd s b a; smembers s; expect linearizable; expect no acknowledged write lost',
  'a stale read is not linearizable, and loses no write':
    'put a 1; as ann via 2 readonly; isolate 2; put a 2; as ann get a; expect not linearizable; expect no acknowledged write lost; wait 200ms',
};

for (const [name, script] of Object.entries(HOLDS)) {
  test(name, async () => {
    const { outcome, notes } = await simulateLines(script.split('; '));
    assert.equal([outcome.verdict, notes], ['PASS', []], outcome.failure?.result.text);
  });
}

test('a write without a model never refutes a history', async () => {
  for (const write of [
    'pexpire a 10; wait 100ms',
    'flushall',
    `eval "redis.call('del', 'a')" 0`,
    'as ann multi; as ann incr a; as ann exec',
    'as ann select 1; as ann put a 7',
    'put b 5; rename b a',
    'rpush l 1; sort l store a; del a',
  ]) {
    const { outcome, notes } = await simulateLines(
      `put a 1; get a; ${write}; get a; expect linearizable`.split('; '),
    );
    assert.is(outcome.verdict, 'PASS', `${write}: ${outcome.failure?.result.text}`);
    assert.match(notes.join(), 'the check left out');
  }
});

const DOES_NOT_HOLD = [
  ['put a 1; put a 2; expect linearizable', 'UNDECIDED', 'no call has read a key after'],
  ['set a 1 px 100; get a; expect linearizable', 'UNDECIDED', 'no model for 2 calls'],
  ['as ann start blpop q 0; expect reply is not error', 'UNDECIDED', 'the reply is pending'],
  ['expect linearizable', 'UNDECIDED', 'no key command was sent'],
  ['expect value of a is not nil', 'UNDECIDED', 'write `missing`'],
  ['speed 0; put k 1', 'UNDECIDED', 'because time stands still'],
  ['speed 0; expect value of k is missing', 'UNDECIDED', 'because time stands still'],
  ['speed 0; transfer 1', 'UNDECIDED', 'because time stands still'],
  ['speed 0; try as ann incr k; expect reply is 1', 'FAIL', 'the outcome is unknown: time stands still'],
  ['start transfer 1; kill 1; wait 5s; expect reply is OK', 'FAIL', 'the outcome is unknown: the target'],
  ['put k 1; try multi; expect reply is OK', 'FAIL', 'the command was refused'],
  ['put k 1; cas k 2 3', 'FAIL', 'cas changed nothing: the value of k is not 2'],
  ['blpop q 0', 'FAIL', 'write `as NAME start`'],
  ['multi', 'FAIL', 'begin the line with `as NAME`'],
  ['get a; let v = reply', 'FAIL', 'the reply is nil'],
  ['mget a b; let v = reply', 'FAIL', '`item N`'],
  ['put a x; get a; expect reply != 1', 'FAIL', 'needs two numbers'],
  ['kill 2; as ann via 2 start get a', 'FAIL', 'node 2'],
] as const;

for (const [script, verdict, cause] of DOES_NOT_HOLD) {
  test(`${script}: ${verdict}`, async () => {
    const { outcome } = await simulateLines(script.split('; '));
    assert.is(outcome.verdict, verdict);
    assert.match(outcome.failure?.result.text ?? '', cause);
  });
}

test('the table of a failure shows a node without a vote as a learner', async () => {
  const { outcome } = await simulateLines(['start add 3', 'isolate 3', 'wait 1s', 'expect no leader']);
  assert.match(circumstanceLines(outcome).join('\n'), /3 +up +learner/);
});

test('an open call that no line checks gets a note', async () => {
  assert.match(
    (await simulateLines(['as ann start incr a'])).notes.join(),
    'line 4: no line checked how this call ended',
  );
});

const MAY_HOLD_BY_ACCIDENT = [
  ['put s x; as a start lpush s 1; as a get s; expect reply of a is x', 'line 5: no line checked'],
  ['put s x; get s; as a start incr s; expect linearizable', 'line 6: no line checked'],
  ['start transfer 1', 'line 4: no line checked'],
  ['start transfer 1; wait 1s; kill 2', 'line 6: `transfer 1` had ended before this fault'],
  ['add 3; add 4; partition 0,1,2 | 3,4; add 5', 'line 7: the links of node 5 lack the fault of link 0 → 3'],
  ['delay 1 2 10ms; start add 3', 'line 5: the links of node 3 lack the fault of link 1 → 2'],
  ['info replication; expect reply lacks role:master', 'line 5: this check compares whole items'],
  ['incr n; let token = reply; expect value of n is not $tokn', 'line 6: $tokn was read as text'],
  ['incr n; let id = reply; expect value of job:$id is missing', 'a variable must be a whole word'],
  ['try let v = reply; put k $v', 'line 5: $v was read as text'],
  ['as s subscribe c; expect messages of s lack m within 2s', 'line 5: this held at the first check'],
  ['expect value of k is missing within 2s', 'line 4: this held at the first check'],
  [
    'as s via 1 subscribe c; delay 0 1 50ms; publish c m; expect messages of s are empty',
    'may still be on its way',
  ],
  ['as s via 1 subscribe c; as s via 2 ping', 'no longer has its SUBSCRIBE'],
  ['as s via 1 watch a; as s via 2 watch b', 'no longer has its WATCH'],
  [
    'as s via 1 subscribe c; restart 1; publish c m; expect messages of s are empty for 1s',
    'line 7: s has lost its connection',
  ],
  [
    'as s psubscribe c*; clients named s break; publish c m; expect messages of s lack m for 1s',
    'line 7: s has lost its connection',
  ],
  ['incr n; let v = reply; get none; try let v = reply; expect $v = 1', 'line 7: $v keeps its earlier value'],
  ['put a 1; kill 1; try transfer 1; expect reply is OK', 'line 7: this is the reply to an earlier call'],
] as const;

for (const [script, note] of MAY_HOLD_BY_ACCIDENT) {
  test(`${script}: a note`, async () => {
    const { outcome, notes } = await simulateLines(script.split('; '));
    assert.is(outcome.verdict, 'PASS', outcome.failure?.result.text);
    assert.match(notes.join(), note);
  });
}

test('a step has its line as it was written', async () => {
  const { steps } = await simulateLines(['at 1s  CUT n1 0 # one way', "set 'a' 1", 'wait 1000ms']);
  assert.equal(
    steps.slice(2).map(({ command }) => command),
    ['CUT n1 0', "set 'a' 1", 'wait 1000ms'],
  );
});

test('the store is not blamed for the FLUSHALL of the script', async () => {
  const { outcome } = await simulateLines(
    'workload counter; wait 500ms; flushall; wait 500ms; expect linearizable'.split('; '),
  );
  assert.is(outcome.verdict, 'UNDECIDED');
  assert.match(outcome.failure?.result.text ?? '', 'FLUSHALL');
});

test('an uploaded matrix of another size is reported with both sizes', async () => {
  const { outcome } = await simulateLines(['upload matrix']);
  assert.is(outcome.failure?.result.text, 'matrix: the matrix is 10×10, the cluster has 3 nodes');
});

test('each open call reports its outcome once, in the order of arrival', async () => {
  const { lateReplies } = await simulateLines(
    'as never start blpop none 0; as w start blpop q 0; as a start lpush q; rpush q job; wait 1s'.split('; '),
  );
  assert.equal(
    lateReplies.map(({ line, outcome }) => [line, outcome]),
    [
      [6, 'refused'],
      [5, 'done'],
      [4, 'unknown'],
    ],
  );
});

test.run();
