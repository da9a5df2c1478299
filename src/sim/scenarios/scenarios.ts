/**
 * All scenarios by name.
 *
 * @module
 */
import { ELECTION_SCENARIOS } from './elections.js';
import { LOG_SCENARIOS } from './logs.js';
import { MEMBERSHIP_SCENARIOS } from './memberships.js';
import { READ_SCENARIOS } from './reads.js';
import type { Scenario } from './scenario.js';
import { SNAPSHOT_SCENARIOS } from './snapshots.js';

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
