/**
 * Seeds whose runs show the damage of a broken rule quickly. `npm run seeds` updates them.
 *
 * @module
 */

/** For the rules that have their own faults. The default is 1. */
export const RULE_SEEDS: Readonly<Record<string, number>> = {
  'vote-ignores-log-length': 8,
  'two-votes-in-a-term': 1,
  'commit-on-append': 2,
  'heartbeat-commits-unmatched': 1,
  'directory-not-synced': 9,
};

/** For mutants in runs with all kinds of fault. */
export const KNOWN_SEEDS: Readonly<Record<string, number>> = {
  'learner-counts': 2,
  'leader-counts-itself-before-sync': 1,
  'draws-by-itself': 1,
  'own-vote-before-sync': 2,
  'term-not-stored': 2,
  'election-by-half': 2,
};
