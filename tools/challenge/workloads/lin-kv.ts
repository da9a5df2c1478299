/**
 * The workload lin-kv: registers with read, write and compare-and-set.
 *
 * @module
 */
import { checkLinKv } from '../checkers/lin-kv.ts';
import type { Json } from '../protocol/message.ts';
import { KeyPool } from './key-pool.ts';
import {
  acknowledged,
  field,
  HIGHEST_RATE,
  isAny,
  single,
  type Workload,
  type WorkloadRequest,
  type WorkloadShape,
} from './workload.ts';

const TIMEOUT_MS = 1_000;
const KEYS = 5;
const WRITES_PER_KEY = 100;
const READ_SHARE = 0.5;
/** Share of compare-and-set among the operations that change something. */
const CAS_SHARE = 0.5;
/** Number of keys that every client reads again at the end. */
const FINAL_KEYS = 20;

export function createLinKv(shape: WorkloadShape): Workload {
  const { keyCount = KEYS, maxWritesPerKey = WRITES_PER_KEY, first } = shape;
  const keys = new KeyPool(keyCount, maxWritesPerKey, first);
  /** Last value read for each key, so that some of the comparisons succeed. */
  const seen = new Map<number, Json>();
  /** Last acknowledged value of each key. Every second comparison uses it. */
  const written = new Map<number, number>();
  let hasSwapped = false;
  const read = (key: number): WorkloadRequest =>
    single('read', { key }, { type: 'read', key }, reply => {
      const value = field(reply, 'value', 'of any kind', isAny);
      seen.set(key, value);
      return value;
    });
  const change = (key: number, compares: boolean): WorkloadRequest => {
    const value = keys.write(key);
    const onReply = (): true => {
      written.set(key, value);
      return acknowledged();
    };
    if (!compares) return single('write', { key, value }, { type: 'write', key, value }, onReply);
    const swap = { key, from: (value % 2 === 0 ? written : seen).get(key) ?? value - 1, to: value };
    return single('cas', swap, { type: 'cas', ...swap }, () => {
      hasSwapped = true;
      return onReply();
    });
  };
  /** In a short run, every `cas` or read may miss by chance. These calls on an unused key succeed with any correct program. */
  const certain = (): readonly WorkloadRequest[] => {
    if (hasSwapped && seen.size > 0) return [];
    const key = (keys.latest(1)[0] ?? first) + 1;
    const swap = { key, from: 1, to: 1 };
    return [
      single('write', { key, value: 1 }, { type: 'write', key, value: 1 }, acknowledged),
      single('cas', swap, { type: 'cas', ...swap }, acknowledged),
      read(key),
    ];
  };
  return {
    timeoutMs: TIMEOUT_MS,
    rate: HIGHEST_RATE,
    converges: false,
    isCumulative: false,
    greeting: () => null,
    session: random => ({
      next: () => {
        const key = keys.pick(random);
        return random.next() < READ_SHARE ? read(key) : change(key, random.next() < CAS_SHARE);
      },
      final: () => [...keys.latest(FINAL_KEYS).map(read), ...certain()],
    }),
    check: checkLinKv,
  };
}
