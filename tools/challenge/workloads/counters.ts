/**
 * The workloads g-counter, which only grows, and pn-counter.
 *
 * @module
 */
import { checkCounter } from '../checkers/counter.ts';
import {
  acknowledged,
  DEFAULT_TIMEOUT_MS,
  field,
  isWhole,
  single,
  type Workload,
  type WorkloadRequest,
} from './workload.ts';

const RATE = 100;
const READ_SHARE = 0.5;
const LARGEST = 4;

const read = (): WorkloadRequest =>
  single('read', null, { type: 'read' }, reply => field(reply, 'value', 'a whole number', isWhole));

function createCounter(smallest: number): Workload {
  return {
    timeoutMs: DEFAULT_TIMEOUT_MS,
    rate: RATE,
    converges: true,
    isCumulative: true,
    greeting: () => null,
    session: random => ({
      next: () => {
        if (random.next() < READ_SHARE) return read();
        const delta = smallest + random.below(LARGEST + 1 - smallest);
        return single('add', delta, { type: 'add', delta }, acknowledged);
      },
      final: () => [read()],
    }),
    check: (calls, { before }) => checkCounter(calls, before),
  };
}

export const createGCounter = (): Workload => createCounter(0);
export const createPnCounter = (): Workload => createCounter(-5);
