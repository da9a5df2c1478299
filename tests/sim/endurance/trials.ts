/**
 * All trials of the endurance sweep.
 *
 * @module
 */
import { FAULTS, FULL_STORE, NO_FAULT } from './faults.ts';
import { type Habit, NEW_NAMES, READS, VISITS, WRITES } from './habits.ts';
import type { Load, Trial } from './trial.ts';
import { LEADER, VICTIMS } from './victims.ts';

const LOADS: readonly Load[] = [
  { name: 'idle', habits: [], everyMs: 0, times: 0, connections: 0, writesNothing: true },
  { name: 'under reads', habits: READS, everyMs: 220, times: 4, connections: 8, writesNothing: true },
  { name: 'under writes', habits: [...WRITES, ...VISITS, ...WRITES], everyMs: 275, times: 2, connections: 8 },
];

/** Without a fault, a habit runs alone and often, so that a leak of a few words for each name shows. */
const loadOf = (habit: Habit): Load => ({
  name: `with ${habit.name}`,
  habits: [habit],
  everyMs: 1_100,
  times: 20,
  connections: 1,
});

/** Where calls fail, so many of them show a leak of one record for each call. */
const CROWD: Load = {
  name: 'under many calls',
  habits: WRITES.slice(0, 2),
  everyMs: 55,
  times: 1,
  connections: 48,
};
const FAILING_CALLS = FAULTS.filter(({ name }) => name === 'disk NODE full');

export const TRIALS: readonly Omit<Trial, 'seed'>[] = [
  ...[...READS, ...WRITES, ...VISITS, ...NEW_NAMES].map(habit => ({
    fault: NO_FAULT,
    victim: LEADER,
    load: loadOf(habit),
  })),
  ...FAILING_CALLS.map(fault => ({ fault, victim: LEADER, load: CROWD })),
  ...LOADS.flatMap(load => [
    ...[NO_FAULT, FULL_STORE].map(fault => ({ fault, victim: LEADER, load })),
    ...VICTIMS.flatMap(victim => FAULTS.map(fault => ({ fault, victim, load }))),
  ]),
];

export const nameOf = ({ fault, victim, load }: Omit<Trial, 'seed'>): string =>
  `${fault.name}, at ${victim.name}, ${load.name}`;
