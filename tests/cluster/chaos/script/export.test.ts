/** Tests that an exported session is a test: it passes alone, and checks the replies. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LOCAL_CONFIG } from '../../../../src/cluster/library/local-config.ts';
import { exported, simulated, typing } from './sessions.ts';

test('replies become expectations, elections become waits, and the killed node is the one that revives', async () => {
  let [killed, winner]: (number | null)[] = [];
  const { script, summary } = await exported(async ({ type, status }) => {
    killed = status().leader;
    for (const line of ['put city Lisbon', 'kil 3', 'kill leader', 'wait 1m', 'get city', 'lpop city'])
      await type(line);
    winner = status().leader;
    await type(`revive ${killed}`);
  });
  const lines = [
    'put city Lisbon',
    `kill ${killed}`,
    `wait until leader is not ${killed}`,
    `transfer ${winner}`,
    'get city',
    'expect reply is Lisbon',
    'try redis lpop city',
    'expect reply is error WRONGTYPE',
    `revive ${killed}`,
  ];
  assert.match(script, lines.join('\n'));
  assert.match(summary ?? '', /^\d expectations, 0 left as comments$/);
  assert.is((await simulated(script, 1)).verdict, 'PASS');
  assert.is((await simulated(script.replace('put city Lisbon', 'put city Porto'), 1)).verdict, 'FAIL');
});

test('the script has the nodes, the settings and the matrix', async () => {
  const config = {
    ...LOCAL_CONFIG,
    snapshotEntries: 20,
    electionTimeoutMaxMs: 400,
    switches: { preVote: false },
  };
  const { script } = await exported(
    async ({ type, aside }) => {
      await aside('edit 0 1 1');
      await type('put a 1');
    },
    { nodes: 5, config },
  );
  for (const line of ['nodes 5', 'snapshot_entries 20', 'election_timeout_end 400ms', 'pre_vote no'])
    assert.match(script, line);
  assert.is((await simulated(script, 1)).status.links[1]?.faults.drop, 1);
});

test('a reply that depends on earlier keys, on timing or on chance becomes a comment with that reason', async () => {
  const { script, summary } = await exported(async ({ type, aside }) => {
    await aside('put old 1');
    for (const line of [
      'get old',
      'expect value of old is 1',
      'set a 1 ex 100',
      'ttl a',
      'sadd s x y',
      'spop s',
    ])
      await type(line);
  });
  assert.equal(script.match(/^# .*?(?=: expect)/gm), [
    '# depends on earlier keys, or on another client',
    '# depends on earlier keys, or on another client',
    '# depends on timing',
    '# depends on chance',
  ]);
  assert.match(summary ?? '', '4 left as comments');
  assert.is((await simulated(script, 1)).verdict, 'PASS');
});

test('a stale read stays an expectation that fails', async () => {
  const { script, summary } = await exported(
    typing(
      'transfer 0',
      'put a 1',
      'as old via 2 readonly',
      'wait 1s',
      'isolate 2',
      'put a 2',
      'as old get a',
    ),
  );
  assert.match(summary ?? '', '(1 failing)');
  assert.is((await simulated(script, 1)).failure?.command, 'expect linearizable');
});

test('a check that has failed in the session fails in the script', async () => {
  const { script } = await exported(typing('kill 0,1', 'expect available within 1s'));
  assert.is((await simulated(script, 1)).failure?.command, 'expect available within 1s');
});

test('the late reply to an open call is expected where it has arrived', async () => {
  const { script } = await exported(typing('as w start blpop jobs 0', 'wait 1s', 'rpush jobs a', 'wait 1s'));
  assert.match(script, /rpush jobs a\n[\s\S]*expect reply of w is jobs a\n/);
});

test('no password enters the script', async () => {
  const { script } = await exported(
    typing(
      'auth sesame1',
      'as ann auth ann sesame2',
      'via 1 hello 3 auth ann sesame3',
      'redis config set requirepass sesame4',
      'acl setuser bob >sesame5',
    ),
  );
  assert.not.match(script, 'sesame');
});

test('a session beyond the limit keeps its end, and says that its beginning is gone', async () => {
  const long = 'x'.repeat(1_000_000);
  const { script, summary } = await exported(
    typing('kill 2', ...Array.from({ length: 18 }, () => `say ${long}`), 'put a 1', 'get a'),
  );
  assert.match(summary ?? '', 'the beginning of the session is gone');
  assert.match(script.replaceAll(long, ''), /kill 2\n[\s\S]*expect reply is 1/);
});

test.run();
