/**
 * A profile concentrates a seed on one part of the store. Many faults and workloads at once disturb each other, so some rules matter only in
 * runs with few of them.
 *
 * @module
 */
import {
  type AnyWorkloadName,
  DEFAULT_WORKLOADS,
  isProbeWorkload,
} from '../../harness/workloads/workload-names.ts';
import { FAULT_NAMES, type FaultName } from './plan.ts';

/** Each chance is from 0 to 1. */
export interface Profile {
  /** The seed picks one of these numbers of nodes. */
  readonly sizes: readonly number[];
  /** The seed uses each of these kinds of fault with the chance `faultChance`. */
  readonly faults: readonly FaultName[];
  readonly faultChance: number;
  /** Chance of sequences of faults that overthrow leaders. */
  readonly sequenceChance: number;
  /** Beside `register`, the seed runs each of these workloads with the chance `workloadChance`. */
  readonly workloads: readonly AnyWorkloadName[];
  readonly workloadChance: number;
  readonly everyTypeChance: number;
  readonly hasObservers: boolean;
}

const MIXED: Profile = {
  sizes: [3, 3, 3, 4, 5, 5, 5, 7],
  faults: FAULT_NAMES,
  faultChance: 0.5,
  sequenceChance: 0.5,
  workloads: DEFAULT_WORKLOADS,
  workloadChance: 0.25,
  everyTypeChance: 0.25,
  hasObservers: false,
};

const EVERY_FAULT: Profile = { ...MIXED, faultChance: 1, sequenceChance: 0.8 };

const REGISTERS: Profile = { ...MIXED, workloads: [], everyTypeChance: 0, faultChance: 0.7 };

const LEADER_CHANGES: Profile = {
  ...REGISTERS,
  sizes: [3, 3, 4, 5],
  faults: ['partition', 'one-way', 'clog', 'pause', 'crash', 'transfer'],
  faultChance: 0.9,
  sequenceChance: 1,
};

const DISKS_AND_MEMBERS: Profile = {
  ...REGISTERS,
  sizes: [3, 3, 4],
  faults: ['crash', 'slow-disk', 'disk-full', 'disk-error', 'bit-flip', 'snapshot', 'add', 'remove'],
};

const CLOCKS: Profile = {
  ...REGISTERS,
  sizes: [3, 3, 5],
  faults: ['clock', 'transfer', 'crash', 'clog'],
  faultChance: 0.8,
  workloads: ['locks', 'expiry'],
  workloadChance: 0.5,
};

/** The clients that behave like applications, at nodes that lag. */
const APPLICATIONS: Profile = {
  ...REGISTERS,
  sizes: [3],
  faults: ['one-way', 'partition', 'clog', 'transfer', 'crash'],
  workloads: DEFAULT_WORKLOADS.filter(isProbeWorkload),
  workloadChance: 0.5,
};

const STALLS_WITH_OBSERVERS: Profile = {
  ...REGISTERS,
  sizes: [3],
  faults: ['pause', 'clog', 'partition', 'one-way', 'crash', 'slow-disk'],
  faultChance: 0.6,
  hasObservers: true,
};

/** Every node runs the long scripts of the observers, so large clusters cost too much. */
const MIXED_WITH_OBSERVERS: Profile = { ...MIXED, sizes: [3, 3, 3, 4], hasObservers: true };

const PROFILES = [
  MIXED,
  LEADER_CHANGES,
  APPLICATIONS,
  DISKS_AND_MEMBERS,
  STALLS_WITH_OBSERVERS,
  EVERY_FAULT,
  LEADER_CHANGES,
  CLOCKS,
  MIXED,
  MIXED_WITH_OBSERVERS,
];

/** The profiles take turns, so any ten seeds in a row have all of them. */
export const profileOf = (seed: number): Profile => PROFILES[seed % PROFILES.length] ?? MIXED;
