/** Tests that the checker sees what a user types, or says that it does not. It never blames a cluster that keeps all rules. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import { COMMAND_TABLE } from '../../../src/cluster/gateway/commands/lookup.ts';
import type { Act, Experiment } from '../../../tools/lab/experiment/experiment.ts';
import { Projector } from '../../../tools/lab/session/lab-view.ts';
import { isLong } from '../../helpers/long-form.ts';
import { fc } from '../../helpers/properties.ts';
import { play } from './sessions.ts';

const test = suite('typed commands');

/** Ends a run in which a leader sends without a pause. */
const MAX_EVENTS = 20_000;

const every = (gapMs: number, lines: readonly string[], fromMs = 1_500): readonly Act[] =>
  lines.map((line, at) => ({ atMs: fromMs + at * gapMs, line }));

test('a typed SET on a key of the background load is part of the history, also after the load has left the key', async () => {
  const acts = [
    ...every(700, ['SET _x 1', 'SET _x mine', 'n2> INCR _y', 'SET _x2 early']),
    ...every(300, ['GET _x', 'GET _x2'], 9_000),
  ];
  const session = await play({ acts }, 10_000);
  assert.equal([session.verdict.violation, session.verdict.unjudged], [null, []]);
  assert.ok(session.calls.calls.every(({ end }) => end?.result.kind === 'done'));
});

test('a typed read that returns a stale value is blamed, although the background load runs', async () => {
  const before = await play({ rule: 'read-without-quorum' }, 1_500);
  const old = before.machine.group.leader()?.index;
  before.end();
  const acts = [
    ...every(200, ['SET price 5', `clock ${old} 0 0.01`, `isolate ${old}`]),
    // The clients of the load must not meet the old leader, because they would be misled first.
    { atMs: 1_901, line: 'redis DEL _x _y _list _count' },
    ...every(400, ['SET price 9', `n${old}> GET price`], 4_500),
  ];
  const session = await play({ rule: 'read-without-quorum', acts }, 5_200);
  session.end();
  assert.match(
    session.blame?.sentence ?? '',
    /^Client \w read 5 after client \w had been told that 9 was stored/,
  );
});

test('a typed write that still waits for its reply explains a read of its value', async () => {
  const acts = every(300, ['timeout 0', 'cut 0 1', 'n1> SET price 9', 'n0> GET price'], 10);
  const session = await play({ nodes: 3, plan: { directed: { sendsSingleEntries: false } }, acts }, 1_300);
  assert.equal(
    [...session.calls.calls.map(({ end }) => end?.result.text ?? null), session.blame],
    [null, '"9"', null],
  );
});

test('a typed write whose connection has closed explains a read of its value', async () => {
  const acts = every(300, ['timeout 0', 'cut 0 1', 'n1> SET price 9', 'kill 1', 'n0> GET price'], 10);
  const session = await play({ nodes: 3, plan: { directed: { sendsSingleEntries: false } }, acts }, 1_600);
  const [set, get] = session.calls.calls.map(({ end }) => end?.result);
  assert.equal([set?.kind, get?.text, session.blame], ['failed', '"9"', null]);
});

test('the check at the end of a plan does not blame the nodes for what the user wrote', async () => {
  const plan = { drawn: { nodes: 3, safetyMs: 3_000, operationsPerSecond: 30, faults: ['drop'] } } as const;
  const session = await play({ plan, acts: every(200, Array(10).fill('FLUSHALL')) }, 120_000);
  assert.equal([session.hasEnded, session.violation], [true, null]);
});

for (const story of ['opening', 'replication', 'election', 'commit']) {
  test(`the figure "${story}" has no no-op, and still changes its members`, async () => {
    const session = await play({ plan: { story }, acts: every(1_000, ['timeout 0'], 0) }, 1_000);
    try {
      assert.is(session.control.status().nodes[0]?.raft?.lastIndex, 0);
      for (const line of ['SET x 1', 'add', 'remove follower']) {
        let result: CommandResult | undefined;
        void (await session.act(line)).answer.then(answer => {
          result = answer;
        });
        let events = 0;
        await session.runUntil(session.nowMs + 2_000, () => ++events > MAX_EVENTS);
        assert.is(result?.kind, 'done', `${line}: ${result?.text ?? `no reply after ${events} events`}`);
      }
      assert.equal([session.blame, session.violation], [null, null]);
    } finally {
      session.end();
    }
  });
}

const EXCLUDED: readonly (readonly [lines: readonly string[], unjudged: readonly string[] | 'all'])[] = [
  [['APPEND _x 0'], ['_x']],
  [['put _x 6'], ['_x']],
  [['via 1 incr _y'], ['_y']],
  [['SET _x 1 PX 300'], ['_x']],
  [['RENAME _x _y'], ['_x', '_y']],
  [['n0> MULTI', 'n0> SET _x 1', 'n0> GET _y', 'n0> EXEC'], ['_x']],
  [['n0> SELECT 1', 'n0> GET _x', 'n1> SET _x 1'], []],
  [['n0> SELECT 1', 'n0> QUIT', 'n0> SET _x 1', 'n0> GET _x'], []],
  [['clients lose reply of next get', 'GET _x', 'SET _y 1'], ['_y']],
  [['PING', 'INFO', 'KEYS *', 'get _x', 'status', 'SET'], []],
  [['FLUSHALL'], 'all'],
  [[`EVAL "redis.call('SET', '_x', 0)" 0`], 'all'],
];

for (const [lines, unjudged] of EXCLUDED) {
  test(`after ${lines.join(', ')}, the checker judges all keys except: ${String(unjudged) || 'none'}`, async () => {
    const session = await play({ nodes: 3, acts: every(150, lines) }, 3_500);
    const frame = new Projector(session).frame();
    assert.equal([frame.broken, frame.unjudged], [null, unjudged]);
    assert.is(
      frame.lines.some(({ kind }) => kind === 'unjudged'),
      unjudged.length > 0,
    );
  });
}

test('the console reads RESP3, and names the keys that the changed connection leaves unjudged', async () => {
  const session = await play({ nodes: 3, acts: every(200, ['HELLO 3', 'SET x 4']) }, 2_000);
  const [hello, set] = session.calls.calls.map(({ end }) => end?.result.text ?? '');
  assert.match(hello ?? '', /"proto"\n\s*\d+\) \(integer\) 3/);
  assert.equal([set, session.violation, session.verdict.unjudged], ['OK', null, ['x']]);
});

test('no command of the gateway makes the verdict red', async () => {
  const names = COMMAND_TABLE.all.filter(({ kind }) => kind !== 'store').map(({ command }) => command.name);
  for (const name of names) {
    const lines = [
      `n0> ${name}`,
      `n1> ${name} 3`,
      `n2> ${name} _x 1`,
      'n0> SET _x 1',
      'n1> GET _x',
      'n2> GET _x',
    ];
    const session = await play({ nodes: 3, acts: every(10, lines, 700) }, 1_000);
    assert.is(session.blame?.sentence ?? session.violation?.message ?? null, null, name);
  }
});

const node = fc.nat(2);
const key = fc.constantFrom('_x', '_x', '_y', '_x2', 'r0', 'c0', 'a0', 'price');
const value = fc.constantFrom(
  '1',
  '2',
  '007',
  '-0',
  '1.5',
  '1e3',
  '""',
  '" 1"',
  'ü',
  'null',
  '9007199254740993',
);
const filled = (...forms: readonly string[]): fc.Arbitrary<string> =>
  fc
    .tuple(fc.constantFrom(...forms), key, key, value, node, node)
    .map(([form, one, other, text, from, to]) =>
      Object.entries({ $K: one, $L: other, $V: text, $N: from, $M: to }).reduce(
        (line, [name, word]) => line.replaceAll(name, String(word)),
        form,
      ),
    );

const PLAIN = filled('SET $K $V', 'GET $K', 'INCR $K', 'n$N> SET $K $V', 'n$N> GET $K', 'n$N> incr $K');
const OTHER = filled(
  ...[
    'DEL $K',
    'APPEND $K $V',
    'LPUSH $K $V',
    'BLPOP $K 1',
    'SET $K $V NX',
    'PEXPIRE $K 200',
    'MSET $K $V $L $V',
    'RENAME $K $L',
  ],
  ...[
    'COPY $K $L REPLACE',
    'MOVE $K 1',
    'GETDEL $K',
    'SORT $K STORE $L',
    'FLUSHALL',
    'SWAPDB 0 1',
    `EVAL "redis.call('DEL','$K')" 0`,
  ],
  ...[
    'MULTI',
    'EXEC',
    'SELECT 1',
    'READONLY',
    'HELLO 3',
    'SUBSCRIBE news',
    'CLIENT REPLY OFF',
    'QUIT',
    'CHAOS put $K $V',
  ].map(line => `n$N> ${line}`),
  ...[
    'put $K $V',
    'del $K',
    'cas $K 1 2',
    'via $N incr $K',
    'try redis SET $K $V',
    'clients lose reply of next get',
  ],
);
const FAULT = filled(
  ...[
    'kill $N',
    'kill leader',
    'revive all',
    'restart $N',
    'isolate leader',
    'isolate $N',
    'cut $N $M',
    'heal',
    'heal',
    'pause $N',
  ],
  ...[
    'resume all',
    'timeout $N',
    'transfer $N',
    'snapshot $N',
    'edit * * 0.3',
    'duplicate * * 0.5',
    'delay $N * 200ms',
    'add 3',
  ],
  ...[
    'remove $N',
    'add $N',
    'clock $N 60s',
    'clock $N 0 3',
    'disk $N full',
    'disk $N eio',
    'disk $N slow 300ms',
    'disk $N ok',
  ],
);
const LINE = fc.oneof(
  { arbitrary: PLAIN, weight: 5 },
  { arbitrary: OTHER, weight: 1 },
  { arbitrary: FAULT, weight: 3 },
);

const RUNS: readonly Partial<Experiment>[] = [
  {},
  {},
  { plan: { directed: { sendsSingleEntries: false } } },
  { plan: { story: 'two-votes-in-a-term' } },
  { plan: { story: 'election' } },
  { plan: { drawn: { nodes: 3, safetyMs: 3_000, operationsPerSecond: 10, faults: ['drop'] } } },
];

test('a typed kill that takes the majority during the last reads of a drawn plan is no violation', async () => {
  const plan = { drawn: { nodes: 3, safetyMs: 3_000, operationsPerSecond: 10, faults: ['drop'] } } as const;
  const acts = [{ atMs: 7_700, line: 'kill leader' }];
  const session = await play({ plan, seed: 890, nodes: 3, acts }, 30_000);
  session.end();
  assert.equal([session.hasEnded, session.violation], [true, null]);
});

test('with all rules on, no mix of typed commands and faults makes the verdict red', async () => {
  let judged = 0;
  const steps = fc.array(fc.tuple(fc.constantFrom(0, 5, 40, 300, 900), LINE), {
    minLength: 20,
    maxLength: 40,
  });
  await fc.assert(
    fc.property(fc.nat(1_000), fc.constantFrom(...RUNS), steps, async (seed, run, typed) => {
      let atMs = 1_000;
      const acts = [[0, 'timeout 0'] as const, ...typed].map(([gapMs, line]) => {
        atMs += gapMs;
        return { atMs, line };
      });
      const session = await play({ ...run, seed, nodes: 3, acts }, atMs + 4_000);
      session.end();
      assert.is(session.blame?.sentence ?? session.violation?.message ?? null, null);
      judged += session.verdict.operations;
    }),
    { numRuns: isLong ? 150 : 25, endOnFailure: true },
  );
  assert.ok(judged > 100, `only ${judged} calls were judged`);
});

test.run();
