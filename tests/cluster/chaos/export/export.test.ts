/** Tests that an exported session is a test: it passes alone, and checks the replies. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LOCAL_CONFIG } from '../../../../src/cluster/library/local-config.ts';
import { exported, simulated, type Terminal, typing } from './sessions.ts';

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
    'kill leader',
    `wait until leader is not ${killed}`,
    `transfer ${winner}`,
    'get city',
    'expect reply is Lisbon',
    'try lpop city',
    'expect reply is error WRONGTYPE',
    `revive ${killed}`,
  ];
  assert.match(script, lines.join('\n'));
  assert.match(summary ?? '', /^\d expectations, 0 left as comments, simulated with \d+ seeds$/);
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
    for (const line of ['put old 1', 'wait 1s']) await aside(line);
    for (const line of [
      'get old',
      'expect value of old is 1',
      'set a 1 ex 100',
      'ttl a',
      'sadd s x y',
      'spop s',
      'xadd log * a 1',
    ])
      await type(line);
  });
  assert.equal(script.match(/^# .*?(?=: expect)/gm), [
    '# depends on earlier keys, or on another client',
    '# depends on earlier keys, or on another client',
    '# depends on timing',
    '# depends on chance',
    '# depends on timing',
  ]);
  assert.match(summary ?? '', '5 left as comments');
  assert.is((await simulated(script, 1)).verdict, 'PASS');
});

/** Returns the lines after the header. */
const bodyOf = (script: string): readonly string[] =>
  script
    .trimEnd()
    .split(/^seed \d+\n/m)[1]
    ?.split('\n') ?? [];

test('a changed write of any type fails the script, although nobody has read its key', async () => {
  const writes = [
    'put a old',
    'rpush l x old',
    'hset h f old',
    'sadd s old',
    'zadd z 1 old',
    'xadd x * f old',
    'mset m 1 n old',
  ];
  const inTransaction = ['as ann multi', 'as ann set t old', 'as ann exec'];
  const { script } = await exported(typing(...writes, ...inTransaction, 'put gone 1', 'del gone'));
  assert.is(bodyOf(script).at(-1), 'expect converged within 10s');
  assert.is((await simulated(script, 1)).verdict, 'PASS');
  for (const line of [...writes, 'as ann set t old'])
    assert.is((await simulated(script.replace(line, line.replace('old', 'new')), 1)).verdict, 'FAIL', line);
  assert.match(script, 'expect value of gone is missing');
});

test('many keys and large values get a sample that has their last writes', async () => {
  const many = Array.from({ length: 300 }, (_, at) => `v${at}`);
  const large = ['rpush l', 'sadd s', 'hset h'].map(start => `${start} ${many.join(' ')}`);
  const lastWrites = ['rpush l last', 'sadd s last', 'hset h f last', 'append text last'];
  const { script } = await exported(
    typing(`mset ${many.join(' ')}`, ...large, `put text ${'x'.repeat(5_000)}`, ...lastWrites),
  );
  assert.match(script, '# A sample of 50 of the 154 written keys follows.');
  assert.ok(script.slice(script.indexOf('# A sample')).length < 3_000, script);
  for (const line of lastWrites)
    assert.is((await simulated(script.replace(line, line.replace('last', 'lost')), 1)).verdict, 'FAIL', line);
});

test('without a majority, the script checks the copy of a running node, and expects no convergence', async () => {
  const { script } = await exported(typing('put a old', 'rpush l old', 'kill followers'));
  assert.not.match(script, 'converged');
  assert.is((await simulated(script, 1)).verdict, 'PASS');
  for (const start of ['put a', 'rpush l'])
    assert.is((await simulated(script.replace(`${start} old`, `${start} new`), 1)).verdict, 'FAIL');
});

test('no line judges a key that another client has written, even at a node that is dead by now', async () => {
  const { script, summary } = await exported(async ({ type, redisCli }) => {
    for (const line of ['put cart 1', 'put own 1', 'put read 1']) await type(line);
    for (const words of [
      ['incr', 'cart'],
      ['get', 'read'],
      ['set', 'new', '1'],
    ])
      await redisCli(...words);
    for (const line of ['kill leader', 'get cart', 'expect reply is 1', 'get new', 'get own'])
      await type(line);
    assert.is((await type('expect linearizable')).kind, 'done');
  });
  assert.not.match(summary ?? '', 'failing');
  assert.match(script, /^# Another client has written these keys, .*: cart, new$/m);
  assert.equal(script.match(/^expect (?:value|reply).*/gm), [
    'expect reply is 1',
    'expect value of own is 1',
    'expect value of read is 1',
  ]);
});

test('a key that another client has written just before the session causes no accusation', async () => {
  const { script } = await exported(async ({ type, redisCli }) => {
    await redisCli('set', 'early', '1');
    for (const line of ['incr early', 'put a 1', 'get a']) await type(line);
  });
  assert.not.match(script, 'has failed');
  assert.match(script, /^expect linearizable$/m);
});

test('a line at another host counts as another client', async () => {
  const { script } = await exported(async ({ type, aside }) => {
    await type('put a 1');
    await aside('put a 2');
    await type('get a');
  });
  assert.match(script, /^# Another client has written these keys, .*: a$/m);
});

test('another client that writes keys without naming them causes no accusation', async () => {
  for (const words of [['flushall'], ['eval', "redis.call('set', 'a', '2')", '0']]) {
    const { script } = await exported(async ({ type, redisCli }) => {
      await type('put a 1');
      await redisCli(...words);
      await type('get a');
    });
    assert.not.match(script, 'has failed');
    assert.match(script, 'Another client may have written further keys');
    assert.is((await simulated(script, 1)).verdict, 'PASS');
  }
});

test('the script has the lines as they were typed, one wait for an election, and no idle pause', async () => {
  const { script } = await exported(
    typing(
      'SET a 1 EX 100',
      'wait 3s',
      'let old = leader',
      'kill $old',
      'wait 2s',
      'wait until leader is not $old',
      'wait 1s',
      'redis lpush l x  # a job',
    ),
  );
  assert.equal(bodyOf(script).slice(1, 6), [
    'SET a 1 EX 100',
    'let old = leader',
    'kill $old',
    'wait until leader is not $old',
    'lpush l x',
  ]);
});

test('a pause stays if a reply needs it', async () => {
  const { script } = await exported(
    typing('wait 1s', 'set a 1 px 300', 'wait 500ms', 'get a', 'wait 1s', 'get a'),
  );
  assert.equal(script.match(/^wait .*/gm), ['wait 500ms']);
});

const inStoppedTime =
  (steps: number, ...later: readonly string[]) =>
  async ({ type }: Terminal): Promise<void> => {
    for (const line of ['transfer 0', 'speed 0']) await type(line);
    const write = type('set greeting bye');
    for (let step = 0; step < steps; step++) await type('step event');
    for (const line of later) await type(line);
    await write;
  };

test('steps that have only shown a write leave the script', async () => {
  const { script } = await exported(inStoppedTime(3, 'resume all'));
  assert.equal(
    bodyOf(script).filter(line => !line.startsWith('transfer')),
    ['set greeting bye', 'expect value of greeting is bye', 'expect converged within 10s'],
  );
});

test('a fault in stopped time keeps its moment', async () => {
  const { script } = await exported(inStoppedTime(1, 'kill 0', 'resume all', 'wait 3s', 'get greeting'));
  assert.match(script, /^speed 0.*\n.*start set greeting bye\nstep event\nkill 0\n/m);
  assert.is((await simulated(script, 1)).verdict, 'PASS');
});

test('a refusal in the minority stays an expectation, and a refused fault leaves the script', async () => {
  const { script } = await exported(
    typing('put a 1', 'transfer 0', 'isolate 0', 'via 0 get a', 'revive 1', 'try revive 2'),
  );
  assert.match(script, 'try via 0 get a\nexpect reply is refused\n');
  assert.not.match(script, 'revive');
});

test('a lost write must be lost in the same way: its outcome is unknown, and its entry is replaced', async () => {
  const { script } = await exported(
    typing(
      'transfer 0',
      'put a 1',
      'isolate 0',
      'via 0 set a lost',
      'wait until leader is not 0',
      'put a 2',
      'heal',
      'wait until converged',
    ),
    { source: 'script' },
  );
  assert.match(script, /^try as writer-1 via 0 set a lost\nexpect reply is unknown\n(?!expect reply)/m);
  assert.match(script, 'expect fate of writer-1 is replaced within 10s');
  assert.is((await simulated(script, 1)).verdict, 'PASS');
  assert.is((await simulated(script.replace('isolate 0', 'isolate 0\nwait 8s'), 1)).verdict, 'FAIL');
});

test('writes that were open at the same time each get their fate', async () => {
  const { script } = await exported(async ({ type }) => {
    for (const line of ['transfer 0', 'put a 1', 'isolate 0']) await type(line);
    await Promise.all(['via 0 set a x', 'via 0 set b y', 'as ann via 0 set c z'].map(type));
    for (const line of ['wait until leader is not 0', 'put a 2', 'heal', 'wait until converged'])
      await type(line);
  });
  assert.equal(
    script.match(/(?<=^expect fate of )\S+(?= is replaced)/gm),
    ['writer-1', 'writer-2', 'ann'],
    script,
  );
});

test('a TTL has two bounds, which need no pause, and a removed TTL stays removed', async () => {
  const { script } = await exported(typing('set a 1 ex 100', 'wait 10s', 'set b 1 ex 100', 'persist b'));
  assert.not.match(script, /^wait/m);
  assert.is((await simulated(script, 1)).verdict, 'PASS');
  for (const seconds of [50, 200])
    assert.is((await simulated(script.replace('a 1 ex 100', `a 1 ex ${seconds}`), 1)).verdict, 'FAIL');
  assert.match(script, 'ttl b\nexpect reply is -1\n');
});

test('a script names the writes that it does not check, and checks an infinite score', async () => {
  const { script } = await exported(
    typing(
      'as ann select 2',
      'as ann set far 1',
      `eval "redis.call('set', 'hidden', '1')" 0`,
      'hsetex h ex 100 fields 1 f 1',
      'xadd log 1-1 f 1',
      'zadd z inf top',
    ),
  );
  for (const remark of [
    /database 2: far$/m,
    /Lua script writes/,
    /fields of these keys: h$/m,
    /^# Of log, .* only/m,
  ])
    assert.match(script, remark);
  assert.match(script, /^expect reply is top inf$/m);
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

test('a session that ends with the check of its history and a pause gets no second check', async () => {
  const { script } = await exported(typing('put a 1', 'get a', 'expect linearizable', 'wait 1s'));
  assert.is(script.match(/^expect linearizable$/gm)?.length, 1);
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

test('no earlier value, size or type of a written key enters the script, with or without the simulator', async () => {
  const many = Array.from({ length: 321 }, (_, at) => `sesame${at}`);
  const earlier = [
    ['hset', 'user', 'password', 'sesame'],
    ['rpush', 'audit', ...many],
    ['zadd', 'ranks', '4711', 'sesame'],
    ['xadd', 'log', '*', 'card', 'sesame'],
    ['set', 'token', 'sesame'],
    ['set', 'brief', 'sesame'],
    ['set', 'long', 'sesame'.repeat(1_000)],
  ];
  const typed = ['hset user plan pro', 'lset audit 50 x', 'zadd ranks 1 a', 'xtrim log maxlen 9'];
  for (const isSimulated of [true, false]) {
    const { script } = await exported(
      async terminal => {
        for (const words of earlier) await terminal.aside(words.join(' '));
        await typing('wait 1s')(terminal);
        await typing(...typed, 'setnx token x', 'expire brief 5', 'persist long', 'put own 1')(terminal);
      },
      { isSimulated },
    );
    assert.not.match(bodyOf(script).join('\n'), /sesame|321|4711|6000|hgetall|range|strlen|size/);
    assert.is(/^expect value of own is 1$/m.test(script), isSimulated);
  }
});

test('a script names a key whose final value it cannot check', async () => {
  const { script } = await exported(typing('set brief 1 ex 5'));
  assert.match(script, /^# expires soon: the value of brief$/m);
});

test('a session gets the faults of another admin, but neither the values nor the replies', async () => {
  const { script } = await exported(async ({ type, asAdmin }) => {
    for (const line of ['transfer 0', 'put cart 1', 'put own 1']) await type(line);
    for (const line of [
      'put token sesame',
      'get token',
      'expect value of token is sesame',
      'incr cart',
      'kill 2',
    ])
      assert.is((await asAdmin(line)).kind, 'done', line);
  });
  assert.not.match(script, /sesame|token/);
  assert.match(script, /^kill 2\n# Another client has written these keys, .*: cart$/m);
  assert.is((await simulated(script, 1)).verdict, 'PASS');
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
