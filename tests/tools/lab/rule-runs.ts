/** The runs in which the lab turns a rule off, and the damage that each run must show. */
import type { ViolationKind } from '../../../src/sim/checks/violation.ts';
import type { Experiment } from '../../../tools/lab/experiment/experiment.ts';
import { KNOWN_SEEDS } from '../../../tools/lab/rules/known-seeds.ts';
import { experimentWithMutant } from '../../../tools/lab/rules/mutant-experiment.ts';
import { experimentWithout, RULES, type Rule } from '../../../tools/lab/rules/rules.ts';
import { sessionOf } from './sessions.ts';

export const LIMIT_MS = 10_000;
const MISLED = 'clients are misled';
/** The page shows this rule with two increments that get the same count, and marks both entries. */
const SAME_COUNT_RULE = 'vote-ignores-log-length';

/** The first guarantee that breaks without each rule. The page explains the rule with this damage, so the damage must follow from the rule. */
const DAMAGE: Readonly<Record<string, ViolationKind>> = {
  'two-votes-in-a-term': 'vote-changed',
  'vote-not-stored': 'vote-changed',
  'vote-before-sync': 'election-not-durable',
  'commit-old-term': 'leader-completeness',
  'truncate-on-any-append': 'committed-entry-truncated',
  'duplicates-executed': 'applied-twice',
  'ack-before-sync': 'commit-not-durable',
  'sync-does-nothing': 'alarm',
  'learner-counts': 'commit-not-durable',
  'leader-counts-itself-before-sync': 'commit-not-durable',
  'draws-by-itself': 'state-differs',
  'own-vote-before-sync': 'election-not-durable',
  'term-not-stored': 'vote-changed',
  'election-by-half': 'election-not-durable',
};

export interface RuleRun extends Pick<Rule, 'name' | 'harm'> {
  readonly experiment: Experiment;
}

export const RULE_RUNS: readonly RuleRun[] = RULES.map(rule => ({
  ...rule,
  experiment: experimentWithout(rule),
}));

export const MUTANT_RUNS: readonly RuleRun[] = Object.keys(KNOWN_SEEDS).map(name => ({
  name,
  harm: 'promise',
  experiment: experimentWithMutant(name),
}));

export const expectedDamage = (name: string, harm: Rule['harm']): string | undefined =>
  harm === 'clients' ? MISLED : DAMAGE[name];

/** Plays the experiment until its first damage. @returns null if there is none in time */
export async function damageIn(experiment: Experiment, harm: Rule['harm']): Promise<string | null> {
  const session = sessionOf(experiment);
  const damage = (): string | null => {
    if (harm === 'promise') return session.violation?.kind ?? null;
    if (session.verdict.violation === null) return null;
    const isPlain =
      experiment.rule !== SAME_COUNT_RULE || session.blame?.calls.every(({ op }) => op === 'incr');
    return isPlain ? MISLED : 'a read exposes the damage first';
  };
  await session.replay(experiment.acts, LIMIT_MS, () => damage() !== null);
  session.end();
  return damage();
}
