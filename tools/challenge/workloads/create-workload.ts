/**
 * Creates a workload by name.
 *
 * @module
 */

import type { NodeWorkloadName } from '../../../src/harness/workloads/node-workload-names.ts';
import { checkEcho } from '../checkers/echo.ts';
import { checkUniqueIds } from '../checkers/unique-ids.ts';
import { createGCounter, createPnCounter } from './counters.ts';
import { createKafka } from './kafka.ts';
import { createLinKv } from './lin-kv.ts';
import { createBroadcast, createGSet } from './sets.ts';
import { createTransactions } from './transactions.ts';
import {
  DEFAULT_TIMEOUT_MS,
  field,
  HIGHEST_RATE,
  isAny,
  single,
  type Workload,
  type WorkloadShape,
} from './workload.ts';

export function createWorkload(name: NodeWorkloadName, shape: WorkloadShape): Workload {
  switch (name) {
    case 'echo':
      return createEcho();
    case 'unique-ids':
      return createUniqueIds();
    case 'broadcast':
      return createBroadcast(shape);
    case 'g-set':
      return createGSet(shape);
    case 'g-counter':
      return createGCounter();
    case 'pn-counter':
      return createPnCounter();
    case 'lin-kv':
      return createLinKv(shape);
    case 'kafka':
      return createKafka(shape);
    case 'txn-list-append':
      return createTransactions('list-append', shape);
    case 'txn-rw-register':
      return createTransactions('rw-register', shape);
  }
}

/** Echo and unique ids: workloads with one kind of request. */
const createEcho = (): Workload => ({
  timeoutMs: DEFAULT_TIMEOUT_MS,
  rate: HIGHEST_RATE,
  converges: false,
  isCumulative: false,
  greeting: () => null,
  session: random => ({
    next: () => {
      const echo = `Please echo ${random.below(1_000_000)}`;
      return single('echo', echo, { type: 'echo', echo }, reply =>
        field(reply, 'echo', 'what was sent', isAny),
      );
    },
    final: () => [],
  }),
  check: (calls, { hadFaults }) => checkEcho(calls, hadFaults),
});

const createUniqueIds = (): Workload => ({
  timeoutMs: DEFAULT_TIMEOUT_MS,
  rate: HIGHEST_RATE,
  converges: false,
  isCumulative: false,
  greeting: () => null,
  session: () => ({
    next: () =>
      single('generate', null, { type: 'generate' }, reply => field(reply, 'id', 'of any kind', isAny)),
    final: () => [],
  }),
  check: checkUniqueIds,
});
