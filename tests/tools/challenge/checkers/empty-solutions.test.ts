/** Tests that programs which leave out their task do not pass, and that a stalled machine is not blamed on a program. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeCall } from '../../../../tools/challenge/checkers/call.ts';
import {
  neverAcknowledged,
  thinEvidence,
  type WorkloadCheck,
} from '../../../../tools/challenge/checkers/check-result.ts';
import { checkKafka } from '../../../../tools/challenge/checkers/kafka.ts';
import { registerFaults } from '../../../../tools/challenge/checkers/lin-kv.ts';
import { checkTransactions } from '../../../../tools/challenge/checkers/transactions/check.ts';
import type { Json } from '../../../../tools/challenge/protocol/message.ts';
import { traceOfLog } from '../../../../tools/challenge/trace-of-log.ts';
import { runWorkload } from '../../../../tools/challenge/workloads/run-workload.ts';
import { isDueToStalls } from '../../../../tools/challenge/workloads/stalls.ts';
import { type Machine, machinePort, rightMachine } from '../machine-port.ts';
import { call, failed, unknown } from './calls.ts';

const times = (count: number, make: () => NodeCall): readonly NodeCall[] =>
  Array.from({ length: count }, make);
const namesIn = ({ faults }: WorkloadCheck): readonly string[] => faults.map(({ name }) => name);

test('a cas that never matches fails, and a few that do not match decide nothing', () => {
  const refused = (): NodeCall => call('cas', { key: 1, from: 1, to: 2 }, null, { ...failed, errorCode: 22 });
  assert.is(neverAcknowledged(times(60, refused))?.name, 'never-acknowledged');
  assert.is(neverAcknowledged(times(3, refused)), null);
  assert.match(thinEvidence(times(3, refused)) ?? '', 'no cas was acknowledged');
  assert.is(neverAcknowledged([...times(60, refused), call('cas', {})]), null);
});

test('transactions that never read a write fail at the weakest level', () => {
  const txn = (f: string, value: Json): NodeCall =>
    call('txn', [[f, 1, f === 'r' ? null : value]], [[f, 1, value]]);
  const stale = [txn('w', 5), ...times(25, () => txn('r', null))];
  assert.equal(namesIn(checkTransactions(stale, 'rw-register', 'read-uncommitted')), ['never-read']);
  assert.equal(namesIn(checkTransactions([...stale, txn('r', 5)], 'rw-register', 'read-uncommitted')), []);
});

test('a log must list the offsets that were committed', () => {
  const listing = (offsets: Json): readonly string[] =>
    namesIn(
      checkKafka([
        call('send', ['k', 7], 3),
        call('poll', null, { k: [[3, 7]] }),
        ...times(12, () => call('assign', ['k'], offsets)),
      ]),
    );
  assert.equal([{}, { k: 3 }, { k: 4 }, { k: 90 }].map(listing), [
    ['lost-commit'],
    [],
    [],
    ['invented-commit'],
  ]);
});

/** Runs a workload until this number of calls. */
function runCalls(
  machine: Machine,
  count: number,
  options: Omit<Parameters<typeof runWorkload>[1], 'durationMs' | 'seed'>,
) {
  const enough = new AbortController();
  let calls = 0;
  const onCall = (): void => {
    if (++calls === count) enough.abort();
  };
  const load = { durationMs: 60_000, seed: 3, rate: 5_000, clients: 1, convergeMs: 0 };
  return runWorkload(machinePort(machine, 1, 0), { ...load, ...options, signal: enough.signal, onCall });
}

test('the final polls read a log to its end, even one message at a time', async () => {
  const log = rightMachine('kafka');
  const onePerPoll: Machine = (body, node) => {
    const reply = log(body, node);
    if (reply?.type !== 'poll_ok') return reply;
    const pages = Object.entries(reply.msgs as Readonly<Record<string, readonly Json[]>>);
    return { ...reply, msgs: Object.fromEntries(pages.map(([key, pairs]) => [key, pairs.slice(0, 1)])) };
  };
  assert.equal(namesIn(await runCalls(onePerPoll, 80, { workload: 'kafka', keyCount: 1 })), []);
});

test('with a single final read, a counter that is right only the second time fails', async () => {
  const lagging = (): Machine => {
    const counter = rightMachine('g-counter');
    let requests = 0;
    return (body, node) => (++requests === 31 ? { type: 'read_ok', value: -1 } : counter(body, node));
  };
  const options = { workload: 'g-counter', convergeMs: 2_000 } as const;
  assert.equal(namesIn(await runCalls(lagging(), 30, { ...options, readsOnce: true })), ['wrong-sum']);
});

test('a stall explains a missing reply during it, but no other one and no wrong reply', () => {
  const missing = (fromS: number): NodeCall =>
    call('generate', null, null, { ...unknown, callNs: fromS * 1e9, returnNs: (fromS + 5) * 1e9 });
  const isExcused = (name: string, calls: readonly NodeCall[]): boolean =>
    isDueToStalls({ name, count: 1, text: '', calls }, calls, [{ fromNs: 1e9, toNs: 8e9 }]);
  assert.ok(isExcused('not-available', [missing(1)]));
  assert.not.ok(isExcused('not-available', [missing(1), missing(20)]));
  assert.not.ok(isExcused('given-twice', [missing(1)]));
});

test('a proof names the node of each call and keeps the clock of the run', () => {
  const write = call('write', { key: 1, value: 5 }, true, { client: 1, callNs: 8e9, returnNs: 8.1e9 });
  const read = call('read', { key: 1 }, null, {
    ...failed,
    errorCode: 20,
    client: 2,
    node: 'n3',
    callNs: 9e9,
    returnNs: 9.1e9,
  });
  const [fault] = registerFaults([write, read]).faults;
  assert.match(fault?.text ?? '', 'client 2 at n3 called read at 9000.000 ms');
  assert.is(fault?.atNs, 9e9);
});

test('a log with two leaders in one term is pointed out, but not across two tests', () => {
  const leads = (node: number): string => `raft {"node": ${node}, "role": "leader", "term": 4}`;
  const broken: string[] = [];
  traceOfLog([leads(0), '=== RUN Next', leads(1), leads(2), leads(2)].join('\n'), text => broken.push(text));
  assert.equal(broken, ['line 4: broken-rule: n1 and n2 both lead in term 4']);
});

test.run();
