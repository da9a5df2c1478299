/** Tests one history for each anomaly. The judge must report the anomaly at levels that forbid it, and ignore it at other levels. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeCall } from '../../../../tools/challenge/checkers/call.ts';
import {
  checkTransactions,
  type TransactionKind,
} from '../../../../tools/challenge/checkers/transactions/check.ts';
import type { LevelName } from '../../../../tools/challenge/checkers/transactions/levels.ts';
import type { Json } from '../../../../tools/challenge/protocol/message.ts';
import { call, failed, together, unknown } from './calls.ts';

const test = suite('transactions');

const txn = (steps: Json, more: Partial<NodeCall> = {}): NodeCall => call('txn', steps, steps, more);
const same = (steps: Json): NodeCall => txn(steps, together);

const names = (calls: readonly NodeCall[], level: LevelName, kind: TransactionKind = 'list-append') =>
  checkTransactions(calls, kind, level).faults.map(({ name }) => name);

interface Anomaly {
  readonly name: string;
  readonly calls: readonly NodeCall[];
  readonly kind?: TransactionKind;
  readonly forbiddenAt: LevelName;
  readonly allowedAt: LevelName | null;
}

const anomalies: readonly Anomaly[] = [
  {
    name: 'G0',
    calls: [
      same([
        ['append', 1, 1],
        ['append', 2, 1],
      ]),
      same([
        ['append', 1, 2],
        ['append', 2, 2],
      ]),
      same([
        ['r', 1, [1, 2]],
        ['r', 2, [2, 1]],
      ]),
    ],
    forbiddenAt: 'read-uncommitted',
    allowedAt: null,
  },
  {
    name: 'G1a',
    calls: [call('txn', [['append', 1, 1]], null, failed), txn([['r', 1, [1]]])],
    forbiddenAt: 'read-committed',
    allowedAt: 'read-uncommitted',
  },
  {
    name: 'G1b',
    calls: [
      same([
        ['append', 1, 1],
        ['append', 1, 2],
      ]),
      same([['r', 1, [1]]]),
    ],
    forbiddenAt: 'read-committed',
    allowedAt: 'read-uncommitted',
  },
  {
    name: 'G1c',
    calls: [
      same([
        ['append', 1, 1],
        ['r', 2, [1]],
      ]),
      same([
        ['append', 2, 1],
        ['r', 1, [1]],
      ]),
    ],
    forbiddenAt: 'read-committed',
    allowedAt: 'read-uncommitted',
  },
  {
    name: 'G-single',
    calls: [
      same([
        ['append', 1, 1],
        ['append', 2, 1],
      ]),
      same([
        ['r', 1, [1]],
        ['r', 2, null],
      ]),
      same([['r', 2, [1]]]),
    ],
    forbiddenAt: 'snapshot-isolation',
    allowedAt: 'read-committed',
  },
  {
    name: 'G-nonadjacent',
    // Two readers see two writes in different orders.
    calls: [
      same([['append', 1, 1]]),
      same([['append', 2, 1]]),
      same([
        ['r', 1, [1]],
        ['r', 2, null],
      ]),
      same([
        ['r', 1, null],
        ['r', 2, [1]],
      ]),
    ],
    forbiddenAt: 'snapshot-isolation',
    allowedAt: 'read-committed',
  },
  {
    name: 'G2',
    calls: [
      same([
        ['r', 1, null],
        ['append', 2, 1],
      ]),
      same([
        ['r', 2, null],
        ['append', 1, 1],
      ]),
      same([
        ['r', 1, [1]],
        ['r', 2, [1]],
      ]),
    ],
    forbiddenAt: 'serializable',
    allowedAt: 'snapshot-isolation',
  },
  {
    name: 'G-single-realtime',
    calls: [txn([['append', 1, 1]]), txn([['r', 1, null]])],
    forbiddenAt: 'strict-serializable',
    allowedAt: 'serializable',
  },
  {
    name: 'G-single-process',
    calls: [txn([['append', 1, 1]], { client: 1 }), txn([['r', 1, null]], { client: 1 })],
    forbiddenAt: 'strong-session-serializable',
    allowedAt: 'serializable',
  },
  {
    name: 'internal',
    calls: [
      txn([
        ['append', 1, 1],
        ['r', 1, null],
      ]),
    ],
    forbiddenAt: 'read-atomic',
    allowedAt: 'read-committed',
  },
  {
    name: 'incompatible-order',
    calls: [
      same([['append', 1, 1]]),
      same([['append', 1, 2]]),
      same([['r', 1, [1, 2]]]),
      same([['r', 1, [2]]]),
    ],
    forbiddenAt: 'read-committed',
    allowedAt: 'read-uncommitted',
  },
  {
    name: 'lost-update',
    kind: 'rw-register',
    calls: [
      same([
        ['r', 1, null],
        ['w', 1, 1],
      ]),
      same([
        ['r', 1, null],
        ['w', 1, 2],
      ]),
    ],
    forbiddenAt: 'snapshot-isolation',
    allowedAt: 'read-committed',
  },
  {
    name: 'G1c',
    kind: 'rw-register',
    calls: [
      same([
        ['w', 1, 1],
        ['r', 2, 1],
      ]),
      same([
        ['w', 2, 1],
        ['r', 1, 1],
      ]),
    ],
    forbiddenAt: 'read-committed',
    allowedAt: 'read-uncommitted',
  },
  {
    name: 'G-single-realtime',
    kind: 'rw-register',
    calls: [txn([['w', 1, 1]]), txn([['w', 1, 2]]), txn([['r', 1, 1]])],
    forbiddenAt: 'strict-serializable',
    allowedAt: 'serializable',
  },
];

test('a list in another order than the longest says nothing of what came next: no finding names an element as missing that it has', () => {
  const calls = [
    same([['append', 1, 1]]),
    same([['append', 1, 2]]),
    same([['append', 1, 3]]),
    same([['r', 1, [2, 1, 3]]]),
    same([['r', 1, [1, 3]]]),
  ];
  assert.equal(names(calls, 'strict-serializable', 'list-append'), ['incompatible-order']);
});

for (const { name, calls, kind = 'list-append', forbiddenAt, allowedAt } of anomalies) {
  test(`${kind}: ${name} is forbidden at ${forbiddenAt}${allowedAt === null ? '' : ` and allowed at ${allowedAt}`}`, () => {
    assert.ok(names(calls, forbiddenAt, kind).includes(name), names(calls, forbiddenAt, kind).join(' '));
    if (allowedAt !== null) assert.equal(names(calls, allowedAt, kind), []);
  });
}

test('a cycle is told with its transactions and why each comes before the next', () => {
  const calls = [txn([['append', 'x', 1]]), txn([['r', 'x', null]])];
  const text = checkTransactions(calls, 'list-append', 'strict-serializable').faults[0]?.text ?? '';
  assert.match(text, 'read skew');
  assert.match(text, /T1 = client \d+ at n0.*txn \[\["r","x",null\]\]/);
  assert.match(text, 'T1 before T2: T1 read key "x" without 1, which T2 appended');
  assert.match(text, 'T2 before T1: T2 had ended before T1 began');
});

test('an unknown transaction may have happened at any later time, or never', () => {
  const lost = txn([['append', 1, 1]], unknown);
  lost satisfies NodeCall;
  const asked = { ...lost, value: [['append', 1, 1]] as Json };
  assert.equal(names([asked, txn([['r', 1, null]]), txn([['r', 1, [1]]])], 'strict-serializable'), []);
  assert.equal(names([asked, txn([['r', 1, null]])], 'strict-serializable'), []);
  assert.ok(names([asked, txn([['r', 1, [1]]]), txn([['r', 1, null]])], 'strict-serializable').length > 0);
});

test('ten thousand transactions in order are judged in seconds', () => {
  const lists = new Map<number, number[]>();
  const calls = Array.from({ length: 10_000 }, (_, index) => {
    const key = Math.floor(index / 100);
    const list = lists.get(key) ?? [];
    lists.set(key, list);
    if (index % 2 === 0)
      return txn([
        ['r', key, [...list]],
        ['r', key + 1_000, null],
      ]);
    list.push(index);
    return txn([['append', key, index]]);
  });
  assert.equal(names(calls, 'strict-serializable'), []);
});

test('one value that nobody wrote is the initial state of a key', () => {
  const zero = txn([['r', 'k', 0]]);
  const written = txn([['w', 'k', 1]]);
  const levels = ['read-uncommitted', 'strict-serializable'] as const;
  const judged = (...calls: readonly NodeCall[]) =>
    levels.map(level => names(calls, level, 'rw-register').join());
  assert.equal(judged(zero, written, txn([['r', 'k', 1]])), ['', '']);
  // Another key shows how this program represents a missing key. A replica may be behind.
  const late = txn([['r', 'j', 0]]);
  assert.equal(judged(zero, written, { ...txn([['w', 'j', 1]]), callNs: 1, returnNs: 2 }, late), [
    '',
    'G-single-realtime',
  ]);
  assert.equal(judged(zero, txn([['r', 'k', 7]]), written)[0], 'invented');
  assert.equal(judged({ ...written, callNs: 1, returnNs: 2 }, txn([['r', 'k', 9]]))[0], 'invented');
});

test.run();
