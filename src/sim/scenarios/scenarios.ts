/**
 * All scenarios by name.
 *
 * @module
 */
import { ELECTION_SCENARIOS } from './elections.ts';
import { LOG_SCENARIOS } from './logs.ts';
import { MEMBERSHIP_SCENARIOS } from './memberships.ts';
import { READ_SCENARIOS } from './reads.ts';
import type { Scenario } from './scenario.ts';
import { SNAPSHOT_SCENARIOS } from './snapshots.ts';

/** Seeds with which the situation of a scenario arises. The default is 1. `npm run seeds` updates them. */
const SCENARIO_SEEDS: Readonly<Record<string, number>> = {
  'follower-cannot-hear': 3,
  'isolated-follower-returns': 2,
};

export const SCENARIOS: readonly Scenario[] = [
  ...ELECTION_SCENARIOS,
  ...LOG_SCENARIOS,
  ...SNAPSHOT_SCENARIOS,
  ...MEMBERSHIP_SCENARIOS,
  ...READ_SCENARIOS,
].map(scenario => ({ ...scenario, plan: { ...scenario.plan, seed: SCENARIO_SEEDS[scenario.name] ?? 1 } }));

export const scenarioNamed = (name: string): Scenario | undefined =>
  SCENARIOS.find(scenario => scenario.name === name);
