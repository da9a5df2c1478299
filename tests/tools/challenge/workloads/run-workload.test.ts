import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type NodeWorkloadName,
  WORKLOAD_NAMES,
} from '../../../../src/harness/workloads/node-workload-names.ts';
import type { ClientPort } from '../../../../tools/challenge/protocol/client-port.ts';
import type { Json, RpcBody } from '../../../../tools/challenge/protocol/message.ts';
import { runWorkload, type WorkloadResult } from '../../../../tools/challenge/workloads/run-workload.ts';
import { untilEnoughCalls } from '../enough-calls.ts';
import { type Machine, machinePort, rightMachine } from '../machine-port.ts';

const test = suite('workloads');

/** Enough calls to reveal every bug below, however long they take. */
const CALLS = 250;

const run = (name: NodeWorkloadName, machine: Machine): Promise<WorkloadResult> =>
  runAt(machinePort(machine), name);

function runAt(port: ClientPort, name: NodeWorkloadName): Promise<WorkloadResult> {
  const enough = new AbortController();
  let calls = 0;
  return runWorkload(port, {
    workload: name,
    durationMs: 60_000,
    seed: 7,
    rate: 2_000,
    timeoutMs: 50,
    convergeMs: 600,
    signal: enough.signal,
    onCall: () => {
      calls += 1;
      if (calls === CALLS) enough.abort();
    },
  });
}

for (const name of WORKLOAD_NAMES) {
  test(`${name}: nodes that keep every promise pass`, async () => {
    const { ok, faults, calls, undecided } = await run(name, rightMachine(name));
    assert.equal(faults, []);
    assert.is(undecided, null);
    assert.ok(ok);
    assert.ok(calls.filter(({ outcome }) => outcome === 'ok').length > CALLS / 2);
  });
}

for (const name of WORKLOAD_NAMES) {
  test(`${name}: what nodes had before the load is not counted`, async () => {
    const port = machinePort(rightMachine(name));
    // Requests that a user sends by hand, with the same numbers that a new load uses first.
    const byHand: Readonly<Partial<Record<NodeWorkloadName, RpcBody>>> = {
      broadcast: { type: 'broadcast', message: 1_000_000 },
      'g-set': { type: 'add', element: 'mine' },
      'g-counter': { type: 'add', delta: 700 },
      'pn-counter': { type: 'add', delta: -700 },
      'lin-kv': { type: 'write', key: 1, value: 'mine' },
      kafka: { type: 'send', key: '1', msg: 'mine' },
      'txn-list-append': { type: 'txn', txn: [['append', 1, 'mine']] },
      'txn-rw-register': { type: 'txn', txn: [['w', 1, 'mine']] },
    };
    const request = byHand[name];
    if (request !== undefined) await port.request('c1', 'n0', request, 100);
    for (const turn of ['first', 'second']) {
      const { ok, faults, undecided } = await runAt(port, name);
      assert.equal(faults, [], turn);
      assert.ok(ok, `${turn}: ${undecided}`);
    }
  });
}

test('what is lost is still found after an earlier load', async () => {
  const right = rightMachine('g-counter');
  const port = machinePort(right);
  await runAt(port, 'g-counter');
  const losing = machinePort(everyTenth('add', right, body => void right(body, '')));
  const { faults } = await runAt({ ...losing, past: port.past }, 'g-counter');
  assert.equal(
    faults.map(({ name }) => name),
    ['wrong-sum'],
  );
});

test('keys that somebody else writes meanwhile are left out', async () => {
  const meddled = (): Machine => {
    const store = rightMachine('lin-kv');
    let count = 0;
    return (body, node) => {
      if (++count % 5 === 0) store({ type: 'write', key: 1, value: 'mine' }, node);
      return store(body, node);
    };
  };
  assert.not.ok((await runAt(machinePort(meddled()), 'lin-kv')).ok);
  assert.ok((await runAt(machinePort(meddled(), 3, 1, ['1']), 'lin-kv')).ok);
});

test('few answers among many calls decide nothing', async () => {
  const right = rightMachine('lin-kv');
  let count = 0;
  const { ok, faults, undecided } = await run('lin-kv', (body, node) =>
    ++count % 20 < 2 || count > CALLS ? right(body, node) : { type: 'error', code: 11, text: 'no leader' },
  );
  assert.equal(faults, []);
  assert.not.ok(ok);
  assert.match(undecided ?? '', /only \d+ of 2\d\d calls .*were answered/);
});

test('where every call must be acknowledged one refusal is too much', async () => {
  const right = rightMachine('unique-ids');
  let count = 0;
  const machine: Machine = (body, node) =>
    ++count === 50 ? { type: 'error', code: 11, text: 'cut off' } : right(body, node);
  const judged = (availability: number): Promise<WorkloadResult> => {
    count = 0;
    const options = { workload: 'unique-ids', seed: 1, rate: 1_000, availability } as const;
    return runWorkload(machinePort(machine), { ...options, ...untilEnoughCalls() });
  };
  assert.ok((await judged(0.9)).ok);
  const { faults } = await judged(1);
  assert.match(faults[0]?.text ?? '', /every call must be acknowledged, 99\.\d+ % of \d+ were/);
});

/** The first answer of each kind is correct. A bug is therefore found by its effect, not by a missing answer. */
const bugs: readonly (readonly [NodeWorkloadName, string, string, (right: Machine) => Machine])[] = [
  ['echo', 'answers something else', 'changed', () => () => ({ type: 'echo_ok', echo: 'hello' })],
  ['unique-ids', 'counts on each node alone', 'given-twice', countingAlone],
  ['broadcast', 'keeps messages to itself', 'not-converged', eachForItself('broadcast')],
  ['g-set', 'forgets one of ten elements', 'lost', forgetful],
  [
    'g-counter',
    'adds one of ten twice',
    'wrong-sum',
    right => everyTenth('add', right, body => void right(body, '')),
  ],
  ['lin-kv', 'answers reads from an old copy', 'not-linearizable', staleReads],
  ['kafka', 'acknowledges one of ten without keeping it', 'inconsistent-offsets', losingSends],
  ['txn-list-append', 'reads an old copy', 'G-single', staleReads],
  ['txn-rw-register', 'reads an old copy', 'G-single', staleReads],
];

function countingAlone(): Machine {
  const next = new Map<string, number>();
  return (_, node) => {
    next.set(node, (next.get(node) ?? 0) + 1);
    return { type: 'generate_ok', id: next.get(node) };
  };
}

function eachForItself(name: NodeWorkloadName): () => Machine {
  return () => {
    const machines = new Map<string, Machine>();
    return (body, node) => {
      const own = machines.get(node) ?? rightMachine(name);
      machines.set(node, own);
      return own(body, node);
    };
  };
}

function everyTenth(type: string, right: Machine, act: (body: RpcBody) => void): Machine {
  let count = 0;
  return (body, node) => {
    if (body.type === type && ++count % 10 === 0) act(body);
    return right(body, node);
  };
}

function forgetful(right: Machine): Machine {
  let count = 0;
  return (body, node) => (body.type === 'add' && ++count % 10 === 0 ? { type: 'add_ok' } : right(body, node));
}

function losingSends(right: Machine): Machine {
  let count = 0;
  return (body, node) =>
    body.type === 'send' && ++count % 10 === 0 ? { type: 'send_ok', offset: 0 } : right(body, node);
}

/** Makes node n0 return its first value of each key forever. */
function staleReads(right: Machine): Machine {
  const told = new Map<Json, Json>();
  const first = (key: Json, value: Json): Json => {
    if (!told.has(key)) told.set(key, value);
    return told.get(key) ?? null;
  };
  return (body, node) => {
    const answer = right(body, node);
    if (node !== 'n0' || answer === null) return answer;
    if (answer.type === 'read_ok') return { ...answer, value: first(body.key as Json, answer.value as Json) };
    const steps = (answer.txn ?? []) as readonly (readonly [string, Json, Json])[];
    if (steps.length === 0 || steps.some(([f]) => f !== 'r')) return answer;
    return { ...answer, txn: steps.map(([f, key, value]) => [f, key, first(key, value)]) };
  };
}

for (const [name, bug, fault, plant] of bugs) {
  test(`${name}: a node that ${bug} is caught: ${fault}`, async () => {
    const { ok, faults } = await run(name, plant(rightMachine(name)));
    assert.not.ok(ok);
    const names = faults.map(one => one.name);
    assert.ok(
      names.some(found => found.startsWith(fault)),
      `found ${names.join(', ')}`,
    );
  });
}

test('an answer that is not of the published form is shown with what was expected', async () => {
  const { faults } = await run('g-set', body => ({ type: `${body.type}_ok`, elements: [1] }));
  assert.is(faults[0]?.name, 'malformed');
  assert.match(faults[0]?.text ?? '', 'expected "value", a list, got {"type":"read_ok","elements":[1]}');
});

test('null stands for an empty list, as programs in Go write one', async () => {
  const emptied = (value: Json | undefined): Json =>
    Array.isArray(value) && value.length === 0 ? null : (value ?? null);
  for (const name of ['broadcast', 'g-set', 'kafka', 'txn-list-append'] as const) {
    const right = rightMachine(name);
    const { faults } = await run(name, (body, node) => {
      const answer = right(body, node);
      const fields = Object.entries(answer ?? {}).map(([field, value]) => [field, emptied(value)]);
      const msgs = Object.entries((answer?.msgs ?? {}) as object).map(([key, pairs]) => [
        key,
        emptied(pairs as Json),
      ]);
      return {
        ...Object.fromEntries(fields),
        ...(answer?.msgs === undefined ? {} : { msgs: Object.fromEntries(msgs) }),
      } as RpcBody;
    });
    assert.equal(faults, [], name);
  }
});

test('what nobody acknowledges proves nothing', async () => {
  const { ok, faults } = await run('lin-kv', () => ({ type: 'error', code: 11, text: 'no leader' }));
  assert.not.ok(ok);
  assert.is(faults[0]?.name, 'never-acknowledged');
});

test('broadcast tells every node its neighbours before the first message', async () => {
  const first = new Map<string, RpcBody>();
  const right = rightMachine('broadcast');
  await run('broadcast', (body, node) => {
    if (!first.has(node)) first.set(node, body);
    return right(body, node);
  });
  const topology = { n0: ['n1', 'n2'], n1: ['n0'], n2: ['n0'] };
  assert.equal([...first.values()], Array(3).fill({ type: 'topology', topology }));
});

test.run();
