/** Runs every condition in every form on a cluster where it is true, on one where it is false, and on one that does not answer. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type Condition,
  isOfHistory,
} from '../../../src/cluster/chaos/language/conditions/condition-table.ts';
import { parse } from '../../../src/cluster/chaos/language/parse.ts';
import type { ScriptOutcome } from '../../../src/cluster/chaos/script/run-on-cluster.ts';
import { lostWritesFinding } from '../../../src/harness/load/history-verdict.ts';
import { simulateLines } from './simulate-lines.ts';

type Verdict = ScriptOutcome['verdict'];
type Lines = readonly string[];

interface Row {
  readonly condition: string;
  /** The negated form, if the language has one. */
  readonly opposite?: string;
  /** Lines between the set-up and the expectation. */
  readonly calls?: Lines;
  readonly trueAfter: Lines;
  /** Null: no command can make a correct cluster break the condition. */
  readonly falseAfter: Lines | null;
  /** The verdicts of the condition and of its opposite while nodes 1 and 2 are dead. */
  readonly withoutAnswer: readonly [Verdict, Verdict?];
}

const HEALTHY: Lines = [];
const SPLIT = ['partition 0 | 1 | 2', 'wait 1s'];
const NODE_1_LEADS = ['transfer 1', 'wait until converged'];
const CHANGED = ['put a 2', 'put b 2', 'wait until converged'];
const LOAD = ['workload register rate 100', 'wait 500ms'];
const STALE_LOAD = ['workload register rate 200 reads 0.8 stale', 'isolate 2', 'wait 2s'];
const SILENT = ['kill 1,2'];
const SILENT_UNDER_LOAD = ['workload register rate 100', ...SILENT, 'wait 3s'];

/** The compiler asks for the rows of each new kind of condition. */
const ROWS: Readonly<Record<Condition['kind'], readonly [Row, ...Row[]]>> = {
  'leader-exists': [
    {
      condition: 'leader',
      opposite: 'no leader',
      trueAfter: HEALTHY,
      falseAfter: SPLIT,
      withoutAnswer: ['FAIL', 'PASS'],
    },
  ],
  'no-leader': [
    { condition: 'no leader', trueAfter: ['kill all'], falseAfter: ['kill 2'], withoutAnswer: ['PASS'] },
  ],
  'leader-is': [
    {
      condition: 'leader is 0',
      opposite: 'leader is not 0',
      trueAfter: HEALTHY,
      falseAfter: NODE_1_LEADS,
      withoutAnswer: ['FAIL', 'FAIL'],
    },
  ],
  'node-is': [
    {
      condition: 'node 1 is follower',
      opposite: 'node 1 is not follower',
      trueAfter: HEALTHY,
      falseAfter: NODE_1_LEADS,
      withoutAnswer: ['FAIL', 'PASS'],
    },
    {
      condition: 'node 1 is up',
      opposite: 'node 1 is not up',
      trueAfter: HEALTHY,
      falseAfter: ['pause 1'],
      withoutAnswer: ['FAIL', 'PASS'],
    },
  ],
  compare: [
    {
      condition: 'up >= 3',
      opposite: 'up < 3',
      trueAfter: HEALTHY,
      falseAfter: ['kill 2'],
      withoutAnswer: ['FAIL', 'PASS'],
    },
    // A dead node counts with its last report.
    {
      condition: 'keys of 1 = 1',
      opposite: 'keys of 1 != 1',
      trueAfter: HEALTHY,
      falseAfter: CHANGED,
      withoutAnswer: ['PASS', 'FAIL'],
    },
    {
      condition: 'commit of 1 = commit of 2',
      opposite: 'commit of 1 != commit of 2',
      trueAfter: HEALTHY,
      falseAfter: ['isolate 2', 'put a 2', 'wait until applied of 1 = applied of 0'],
      withoutAnswer: ['PASS', 'FAIL'],
    },
    {
      condition: 'elections = 0',
      opposite: '0 < elections',
      trueAfter: HEALTHY,
      falseAfter: NODE_1_LEADS,
      withoutAnswer: ['PASS', 'FAIL'],
    },
    {
      condition: 'lag of 2 < 1',
      opposite: 'lag of 2 >= 1',
      trueAfter: HEALTHY,
      falseAfter: ['isolate 2', 'put a 2'],
      withoutAnswer: ['PASS', 'FAIL'],
    },
    {
      condition: 'lag = 2',
      opposite: 'lag != 2',
      trueAfter: ['kill 1', 'put a 2', 'put a 3'],
      falseAfter: HEALTHY,
      withoutAnswer: ['FAIL', 'PASS'],
    },
  ],
  'same-log': [
    {
      condition: 'log of 0 is log of 2',
      opposite: 'log of 0 is not log of 2',
      trueAfter: ['snapshot 0'],
      falseAfter: ['isolate 2', 'put a 2'],
      withoutAnswer: ['PASS', 'FAIL'],
    },
    // Both logs have three entries.
    {
      condition: 'log of 0 is not log of 1',
      trueAfter: ['isolate 0', 'try via 0 put a 2'],
      falseAfter: HEALTHY,
      withoutAnswer: ['FAIL'],
    },
  ],
  throughput: [
    {
      condition: 'throughput > 50',
      opposite: 'throughput <= 50',
      trueAfter: ['workload register rate 200', 'wait 500ms'],
      falseAfter: [...LOAD, 'kill 1,2'],
      withoutAnswer: ['UNDECIDED', 'UNDECIDED'],
    },
  ],
  fate: [
    {
      condition: 'fate of ann is replaced',
      opposite: 'fate of ann is not replaced',
      calls: ['try as ann via 0 put a 2', 'heal', 'try wait until converged within 2s', 'try as ann get a'],
      trueAfter: ['isolate 0'],
      falseAfter: HEALTHY,
      withoutAnswer: ['FAIL', 'UNDECIDED'],
    },
    {
      condition: 'fate is committed',
      calls: ['try put a 2'],
      trueAfter: ['clients lose reply of next set'],
      falseAfter: ['clients error OOM of next set'],
      withoutAnswer: ['FAIL'],
    },
    {
      condition: 'fate of ann is unknown',
      opposite: 'fate of ann is not unknown',
      calls: ['as ann via 0 start put a 2'],
      trueAfter: ['isolate 0'],
      falseAfter: ['clients lose reply of next set'],
      withoutAnswer: ['PASS', 'FAIL'],
    },
  ],
  log: [
    {
      condition: 'log of 1 is 1 1',
      opposite: 'log of 1 is not 1 1',
      trueAfter: HEALTHY,
      falseAfter: CHANGED,
      withoutAnswer: ['PASS', 'FAIL'],
    },
  ],
  vote: [
    {
      condition: 'vote of 0 is 0',
      opposite: 'vote of 0 is not 0',
      trueAfter: HEALTHY,
      falseAfter: NODE_1_LEADS,
      withoutAnswer: ['PASS', 'FAIL'],
    },
  ],
  latency: [
    {
      condition: 'latency p90 < 20ms',
      opposite: 'latency p90 >= 20ms',
      trueAfter: LOAD,
      falseAfter: ['delay * * 20ms', ...LOAD],
      withoutAnswer: ['UNDECIDED', 'UNDECIDED'],
    },
  ],
  converged: [
    {
      condition: 'converged',
      trueAfter: HEALTHY,
      falseAfter: ['isolate 2', 'put a 2'],
      withoutAnswer: ['FAIL'],
    },
  ],
  // `conditions.test.ts` gives the nodes of a fake cluster different hashes.
  'hashes-equal': [
    { condition: 'state hashes equal', trueAfter: HEALTHY, falseAfter: null, withoutAnswer: ['UNDECIDED'] },
  ],
  available: [
    {
      condition: 'available',
      opposite: 'unavailable',
      trueAfter: HEALTHY,
      falseAfter: SPLIT,
      withoutAnswer: ['FAIL', 'PASS'],
    },
  ],
  unavailable: [
    {
      condition: 'unavailable via 2',
      opposite: 'available via 2',
      trueAfter: ['isolate 2'],
      falseAfter: HEALTHY,
      withoutAnswer: ['PASS', 'FAIL'],
    },
  ],
  value: [
    {
      condition: 'value of a is 1',
      opposite: 'value of a is not 1',
      trueAfter: HEALTHY,
      falseAfter: CHANGED,
      withoutAnswer: ['UNDECIDED', 'UNDECIDED'],
    },
    {
      condition: 'value of b at 1 is missing',
      opposite: 'value of b at 1 is not missing',
      trueAfter: HEALTHY,
      falseAfter: CHANGED,
      withoutAnswer: ['UNDECIDED', 'UNDECIDED'],
    },
  ],
  reply: [
    {
      condition: 'reply is error WRONGTYPE',
      opposite: 'reply is not error WRONGTYPE',
      calls: ['try lpop a'],
      trueAfter: HEALTHY,
      falseAfter: ['del a'],
      withoutAnswer: ['FAIL', 'PASS'],
    },
    {
      condition: 'reply is refused',
      opposite: 'reply is not refused',
      calls: ['try lpop a'],
      trueAfter: HEALTHY,
      falseAfter: ['del a'],
      withoutAnswer: ['FAIL', 'PASS'],
    },
    {
      condition: 'reply is unknown',
      opposite: 'reply is not unknown',
      calls: ['try incr a'],
      trueAfter: ['clients lose reply of next incr'],
      falseAfter: HEALTHY,
      withoutAnswer: ['PASS', 'FAIL'],
    },
    {
      condition: 'reply of ann is pending',
      opposite: 'reply of ann is not pending',
      calls: ['as ann start blpop jobs 0'],
      trueAfter: HEALTHY,
      falseAfter: ['rpush jobs a'],
      withoutAnswer: ['PASS', 'FAIL'],
    },
    ...[
      ['is 1', 'is not 1'],
      ['contains 1', 'lacks 1'],
      ['= 1', '!= 1'],
    ].map(
      ([own, opposite]): Row => ({
        condition: `reply ${own}`,
        opposite: `reply ${opposite}`,
        calls: ['try get a'],
        trueAfter: HEALTHY,
        falseAfter: CHANGED,
        withoutAnswer: ['FAIL', 'UNDECIDED'],
      }),
    ),
  ],
  messages: [
    {
      condition: 'messages of ann are hello',
      opposite: 'messages of ann are not hello',
      calls: ['try as ann via 1 ping', 'try publish news hello', 'wait 100ms'],
      trueAfter: ['as ann via 1 subscribe news'],
      falseAfter: ['as ann via 1 subscribe sport'],
      withoutAnswer: ['UNDECIDED', 'UNDECIDED'],
    },
  ],
  variable: [
    {
      condition: '$who < 1',
      opposite: '$who >= 1',
      calls: ['let who = 0', 'try let who = leader'],
      trueAfter: HEALTHY,
      falseAfter: NODE_1_LEADS,
      withoutAnswer: ['PASS', 'FAIL'],
    },
  ],
  linearizable: [
    { condition: 'linearizable', trueAfter: LOAD, falseAfter: STALE_LOAD, withoutAnswer: ['UNDECIDED'] },
  ],
  'not-linearizable': [
    { condition: 'not linearizable', trueAfter: STALE_LOAD, falseAfter: LOAD, withoutAnswer: ['UNDECIDED'] },
  ],
  'write-lost': [
    {
      condition: 'acknowledged write lost',
      trueAfter: ['rule fsync off', 'put a 2', 'kill all', 'revive all'],
      falseAfter: LOAD,
      withoutAnswer: ['UNDECIDED'],
    },
  ],
  'nothing-lost': [
    {
      condition: 'no acknowledged write lost',
      trueAfter: LOAD,
      falseAfter: [...LOAD, 'workload stop', 'redis FLUSHALL'],
      withoutAnswer: ['UNDECIDED'],
    },
  ],
};

/** Both times are shorter than the timeout of a request. */
const FORMS = ['', 'within 200ms', 'for 200ms'];

async function assertVerdict(setUp: Lines, expectation: string, wanted: Verdict | undefined): Promise<void> {
  const { outcome, steps } = await simulateLines([
    'put a 1',
    'wait until converged',
    ...setUp,
    `expect ${expectation}`,
  ]);
  const last = steps.at(-1);
  assert.equal(
    [last?.action.kind, outcome.verdict],
    ['expect', wanted],
    `${setUp.join('; ')}; ${last?.command}: ${last?.result.text}`,
  );
}

for (const [kind, rows] of Object.entries(ROWS)) {
  for (const { condition, opposite, calls = [], trueAfter, falseAfter, withoutAnswer } of rows) {
    test(condition, async () => {
      const action = parse(`expect ${condition}`);
      assert.ok(action?.kind === 'expect' && action.condition.kind === kind);
      assert.not.equal(withoutAnswer, ['PASS', 'PASS']);
      const needsLoad = isOfHistory(action.condition);
      const clusters = [
        [trueAfter, ['PASS', 'FAIL']],
        [falseAfter, ['FAIL', 'PASS']],
        [needsLoad ? SILENT_UNDER_LOAD : SILENT, withoutAnswer],
      ] as const;
      for (const [setUp, [own, ofOpposite]] of clusters) {
        if (setUp === null) continue;
        for (const form of needsLoad ? [''] : FORMS) {
          await assertVerdict([...setUp, ...calls], `${condition} ${form}`, own);
          if (opposite !== undefined)
            await assertVerdict([...setUp, ...calls], `${opposite} ${form}`, ofOpposite);
        }
      }
    });
  }
}

test('a cluster that answers after the window is slow, but not unavailable', async () => {
  const slow = ['delay * * 40ms'];
  await assertVerdict(slow, 'available for 30ms', 'PASS');
  await assertVerdict(slow, 'available within 30ms', 'FAIL');
  await assertVerdict(slow, 'unavailable for 30ms', 'FAIL');
  await assertVerdict(slow, 'unavailable within 30ms', 'FAIL');
  await assertVerdict(slow, 'value of a is 999 for 30ms', 'FAIL');
});

test('a failover within the timeout of a request is available, for a window and for each of its parts', async () => {
  for (const fault of ['kill 0', 'isolate 0', 'pause 0']) {
    for (const form of ['', 'for 50ms', 'for 1s']) {
      await assertVerdict([fault], `available ${form}`, 'PASS');
      await assertVerdict([fault], `unavailable ${form}`, 'FAIL');
    }
    await assertVerdict([fault], 'value of a is 1', 'PASS');
    await assertVerdict([fault], 'unavailable via 0', 'PASS');
  }
});

test('an outage at the end of a window counts', async () => {
  // The lease takes back the tiny loss, which has replaced the partition.
  const cutAfter500Ms = ['partition 0 | 1 | 2', 'lease cut 500ms', 'edit * * 0.000001'];
  await assertVerdict(cutAfter500Ms, 'available for 400ms', 'PASS');
  await assertVerdict(cutAfter500Ms, 'available for 900ms', 'FAIL');
  await assertVerdict(cutAfter500Ms, 'value of a is 1 for 900ms', 'UNDECIDED');
});

test('`for` asks each second for its throughput, so a good average hides no outage', async () => {
  const outage = ['workload register rate 200', 'lease cut 1500ms', 'partition 0 | 1 | 2'];
  await assertVerdict(outage, 'throughput > 50 for 10s', 'FAIL');
  await assertVerdict(outage, 'throughput > 50 within 10s', 'PASS');
  await assertVerdict([...LOAD, 'workload stop'], 'throughput < 1', 'UNDECIDED');
});

test('a client without a write has no fate', () =>
  assertVerdict(['as ann get a'], 'fate of ann is not replaced', 'UNDECIDED'));

test('reads alone show no lost write', () =>
  assertVerdict(
    ['workload register rate 100 reads 1', 'wait 1s'],
    'no acknowledged write lost',
    'UNDECIDED',
  ));

test('a lost write refutes the expectation, however few calls there were', () => {
  const evidence = { calls: 100, acknowledged: 1, writes: 50, acknowledgedWrites: 1 };
  assert.is(lostWritesFinding([{ text: 'lost' }], evidence).isRefuted, true);
});

test.run();
