/**
 * Transactions on several keys: txn-list-append and txn-rw-register.
 *
 * @module
 */
import type { LoadRandom } from '../../../src/base/load-random.ts';
import { brief } from '../checkers/call.ts';
import { checkTransactions, type TransactionKind } from '../checkers/transactions/check.ts';
import type { Json, RpcBody } from '../protocol/message.ts';
import { KeyPool } from './key-pool.ts';
import {
  DEFAULT_TIMEOUT_MS,
  listField,
  MalformedAnswer,
  single,
  type Workload,
  type WorkloadRequest,
  type WorkloadShape,
} from './workload.ts';

const KEYS = 10;
const WRITES_PER_KEY = 16;
const MAX_STEPS = 4;
const READ_SHARE = 0.5;
const RATE = 200;
/** Number of keys that are read again at the end, a few per transaction. */
const FINAL_KEYS = 40;

type Steps = readonly (readonly [string, Json, Json])[];

export function createTransactions(kind: TransactionKind, shape: WorkloadShape): Workload {
  const { keyCount = KEYS, maxWritesPerKey = WRITES_PER_KEY, maxTxnLength = MAX_STEPS, first } = shape;
  const keys = new KeyPool(keyCount, maxWritesPerKey, first);
  const write = kind === 'list-append' ? 'append' : 'w';
  const drawn = (random: LoadRandom): Steps =>
    Array.from({ length: 1 + random.below(maxTxnLength) }, () => {
      const key = keys.pick(random);
      return random.next() < READ_SHARE ? ['r', key, null] : [write, key, keys.write(key)];
    });
  return {
    timeoutMs: DEFAULT_TIMEOUT_MS,
    rate: RATE,
    converges: false,
    isCumulative: false,
    greeting: () => null,
    session: random => ({
      next: () => transaction(drawn(random), kind),
      final: () => {
        const reads = keys.latest(FINAL_KEYS).map(key => ['r', key, null] as const);
        const parts = Array.from({ length: Math.ceil(reads.length / MAX_STEPS) }, (_, part) =>
          reads.slice(part * MAX_STEPS, (part + 1) * MAX_STEPS),
        );
        return parts.map(steps => transaction(steps, kind));
      },
    }),
    check: (calls, { level }) => checkTransactions(calls, kind, level),
  };
}

const transaction = (txn: Steps, kind: TransactionKind): WorkloadRequest =>
  single('txn', txn, { type: 'txn', txn }, reply => completed(txn, reply, kind));

/** Checks that the reply contains the same steps, completed with the values that were read. */
function completed(asked: Steps, reply: RpcBody, kind: TransactionKind): Json {
  const reported = listField(reply, 'txn');
  const isSame =
    reported.length === asked.length &&
    asked.every(([f, key, value], index) => {
      const step = reported[index];
      if (!Array.isArray(step) || step.length !== 3 || step[0] !== f || step[1] !== key) return false;
      if (f !== 'r') return step[2] === value;
      return kind === 'rw-register' || step[2] === null || Array.isArray(step[2]);
    });
  if (isSame) return reported;
  const [wanted, got] = [brief(asked), brief(reported)];
  throw new MalformedAnswer(`expected the steps ${wanted} with what was read, got ${got}`);
}
