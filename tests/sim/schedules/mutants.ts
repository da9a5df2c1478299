/** The mutants that a few hundred schedules catch. */
export const MUTANTS_OF_SCHEDULES = {
  cores: [
    'request-before-sync',
    'two-votes-in-a-term',
    'vote-ignores-log-term',
    'stale-vote-counts',
    'truncate-on-any-append',
    'ignore-prev-log-term',
    'accept-older-term',
    'stale-acknowledgement-counts',
    'commit-old-term',
    'commit-on-append',
    'heartbeat-commits-unmatched',
    'learner-counts',
    'read-at-once-after-election',
    'late-echo-confirms-read',
  ],
  drivers: [
    'vote-not-stored',
    'sync-does-nothing',
    'ack-before-sync',
    'stale-membership-in-snapshot',
    'reuse-read-context',
  ],
};

/** These need some thousand schedules of cores, and have no directed script. */
export const RARE_MUTANTS = ['torn-batch-forgets-members', 'new-term-ends-promise', 'haste-ends-promise'];
