/** Runs the conditions on logs, votes, elections and latency where they hold and where they fail, in real and in virtual time. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MESSAGE_TYPES } from '../../../src/cluster/router/message-language.ts';
import { runScript } from '../../../src/index.ts';

/** No election starts by itself, also on a busy machine. */
const CALM =
  'nodes 3; config election_timeout_start 1s; config election_timeout_end 2s; transfer 0; wait until converged';
const SECOND_TERM =
  'let one = term; put a 1; wait until converged; transfer 2; let two = term; wait until converged';
const LAGGING = 'isolate 2; put a 1; wait until applied of 1 = applied of 0';
const LOAD = 'workload register clients 4 rate 100; wait 300ms';

const run = (lines: string, simulated = true) =>
  runScript(`${CALM}; ${lines}`.replaceAll('; ', '\n'), { simulated, seed: 1 });

/** The lines before a condition, conditions that then hold, and one that fails. */
const CLAIMS: readonly (readonly [string, readonly string[], string])[] = [
  [
    SECOND_TERM,
    ['vote of 0 is 2', 'vote of 2 is leader for 50ms', 'vote of 0 is not none'],
    'vote of 0 is 0',
  ],
  [LAGGING, ['commit of 1 > commit of 2', 'last of 0 = last of 1 for 50ms'], 'commit of 1 = commit of 2'],
  [
    'let won = elections; transfer 1; let once = elections',
    ['$won < elections', 'elections = $once for 50ms'],
    'elections <= $won',
  ],
  [`delay * * 20ms; ${LOAD}`, ['latency p50 > 30ms', 'latency p10 >= 30ms for 1s'], 'latency p99 < 30ms'],
  ['let a = follower; let b = follower except $a', ['$a != $b', 'node $b is follower'], '$a = $b'],
];

for (const simulated of [true, false]) {
  const time = simulated ? 'virtual' : 'real';
  for (const [before, holding, failing] of CLAIMS) {
    test(`${holding[0]}, and not ${failing}, in ${time} time`, async () => {
      const lines = [before, ...[...holding, failing].map(condition => `expect ${condition}`)];
      const { verdict, failure, expectations } = await run(lines.join('; '), simulated);
      assert.equal([verdict, expectations], ['FAIL', holding.length], failure?.result.text);
    });
  }

  test(`a log has the terms of its entries, in ${time} time`, async () => {
    // A single node is the only one whose first term is certain in real time.
    const log = 'expect log of 0 is 1 1 2 within 5s; expect log of 0 is not 1 1; expect log of 0 is 1 2 2';
    const lines = `nodes 1; put a 1; restart 0; ${log}`.replaceAll('; ', '\n');
    const { verdict, failure } = await runScript(lines, { simulated });
    assert.equal(
      [verdict, failure?.result.text],
      ['FAIL', 'expected log of 0 is 1 2 2; seen: log of 0 is 1 1 2'],
    );
  });
}

async function assertEnds(lines: string, verdict: string, answer: RegExp): Promise<void> {
  const result = await run(lines);
  const last = result.replies.at(-1);
  assert.equal([result.verdict, last?.command], [verdict, lines.split('; ').at(-1)], last?.answer);
  assert.match(last?.answer ?? '', answer);
}

test('a log that is longer than the tail of the status is compared whole', async () => {
  const long = 'transfer 1; repeat 40; incr a; end; wait until converged; expect log of 2 is';
  await assertEnds(`${long} 1${' 2'.repeat(41)}`, 'PASS', /entries 1 to 42/);
  await assertEnds(`${long} 2${' 2'.repeat(41)}`, 'FAIL', /entries 1 to 42/);
});

test('only won elections count, from the first line on', async () => {
  await assertEnds('transfer 1; transfer 2; expect elections = 2', 'PASS', /elections is 2/);
  const lost =
    'nodes 3\nconfig pre_vote no\nisolate follower\nwait 2s\nexpect term > 3\nexpect elections = 0';
  assert.is((await runScript(lost, { simulated: true })).verdict, 'PASS');
});

test('a failed call and an open call do not count as fast', async () => {
  const refused = 'clients error OOM of set';
  await assertEnds(`${LOAD}; ${refused}; wait 1s; expect latency p90 < 60s`, 'FAIL', /p90 is a failed call/);
  await assertEnds(`${LOAD}; clog * *; wait 200ms; expect latency p100 < 100ms`, 'FAIL', /a failed call/);
});

test('with `for` and `within`, only the later calls count for the latency', async () => {
  const healed = `delay * * 50ms; ${LOAD}; heal; wait 100ms`;
  await assertEnds(`${healed}; expect latency p99 < 20ms`, 'FAIL', /p99 is \d+ ms/);
  await assertEnds(`${healed}; expect latency p99 < 20ms for 1s`, 'PASS', /p99 is/);
  const slow = `lease slow 1500ms; delay * * 50ms; ${LOAD}`;
  await assertEnds(`${slow}; expect latency p99 < 20ms within 1s`, 'FAIL', /p99 is/);
  await assertEnds(`${slow}; expect latency p99 < 20ms within 4s`, 'PASS', /p99 is/);
  await assertEnds(`${LOAD}; workload stop; expect latency p99 < 20ms for 1s`, 'UNDECIDED', /no call/);
});

test('`except` fails if no follower is left', () =>
  assertEnds('let b = follower except 1,2', 'FAIL', /no further follower/));

const BEHIND = 'config snapshot_entries 20\ntransfer 0\nisolate 2\nrepeat 50\nincr n\nend\nsnapshot 0';

test('both names of a snapshot match its messages', async () => {
  for (const [name, other] of [
    ['InstallSnapshot', 'SnapshotChunk'],
    ['SnapshotChunk', 'InstallSnapshot'],
  ]) {
    const lines = `heal; filter * * ${name}; expect snapshot of 2 = 0 for 1s; speed 0; filter * * ${other} off; step ${name}`;
    const { verdict, notes, failure } = await runScript(
      `nodes 3\n${BEHIND}\n${lines.replaceAll('; ', '\n')}`,
      { simulated: true },
    );
    assert.equal([verdict, notes], ['PASS', []], failure?.result.text);
  }
});

test('`step` stops at a message of the clocks, and a type that no node sends is refused', async () => {
  for (const type of MESSAGE_TYPES.filter(name => name.startsWith('Clock')))
    await assertEnds(`speed 0; step ${type}`, 'PASS', new RegExp(type));
  assert.match((await run('filter * * Removed').catch(String)) as string, /expected a message type/);
});

test.run();
