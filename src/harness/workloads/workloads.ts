/**
 * All workloads by name.
 *
 * @module
 */

import { BankWorkload } from './bank.ts';
import { BlockingQueueWorkload } from './blocking-queue.ts';
import { CounterWorkload, ListAppendWorkload, SetAddWorkload } from './collections.ts';
import { JobQueueWorkload } from './job-queue.ts';
import { LimitTransfersWorkload } from './limit-transfers.ts';
import { PriorityQueueWorkload } from './priority-queue.ts';
import { GetWorkload, PutThenGetWorkload, PutWorkload, RegisterWorkload } from './register.ts';
import { StreamAddWorkload } from './stream.ts';
import type { Workload } from './workload.ts';
import type { WorkloadName } from './workload-names.ts';

/**
 * `keys` is the number of keys in use at the same time, and `writesPerKey` the number of writes after which a key is replaced. Lists and sets are
 * compared as a whole, so they must stay short.
 */
interface WorkloadEntry {
  readonly create: () => Workload;
  /** Workloads of the same family share their keys. */
  readonly family: string;
  readonly keys: number;
  readonly writesPerKey: number;
}

const register = { family: 'register', keys: 20, writesPerKey: 2_000 } as const;

export const WORKLOADS = {
  register: { create: () => new RegisterWorkload(), ...register },
  put: { create: () => new PutWorkload(), ...register },
  get: { create: () => new GetWorkload(), ...register },
  'put-then-get': { create: () => new PutThenGetWorkload(), ...register },
  counter: { create: () => new CounterWorkload(), family: 'counter', keys: 5, writesPerKey: 1_000 },
  'list-append': { create: () => new ListAppendWorkload(), family: 'list', keys: 10, writesPerKey: 60 },
  'set-add': { create: () => new SetAddWorkload(), family: 'set', keys: 10, writesPerKey: 60 },
  'stream-add': { create: () => new StreamAddWorkload(), family: 'stream', keys: 10, writesPerKey: 60 },
  'priority-queue': {
    create: () => new PriorityQueueWorkload(),
    family: 'queue',
    keys: 10,
    writesPerKey: 60,
  },
  'job-queue': { create: () => new JobQueueWorkload(), family: 'jobs', keys: 10, writesPerKey: 60 },
  'blocking-queue': {
    create: () => new BlockingQueueWorkload(),
    family: 'blocking',
    keys: 5,
    writesPerKey: 40,
  },
  bank: { create: () => new BankWorkload(), family: 'bank', keys: 3, writesPerKey: 300 },
  'limit-transfers': {
    create: () => new LimitTransfersWorkload(),
    family: 'bank',
    keys: 3,
    writesPerKey: 300,
  },
} satisfies Readonly<Record<WorkloadName, WorkloadEntry>>;
