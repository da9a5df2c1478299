/**
 * Mutants that break the rules of membership.
 *
 * @module
 */

import { Applier } from '../../store/node/apply/applier.js';
import { Membership } from '../../store/node/membership/membership.js';
import { SnapshotMaker } from '../../store/node/snapshots/snapshot-maker.js';
import { jointCommitted } from '../../store/raft/tracker/quorum.js';
import { Tracker } from '../../store/raft/tracker/tracker.js';
import type { ConfState } from '../../store/raft/types/snapshot.js';
import type { Mutant, Patches } from './mutant.js';

function staleMembershipInSnapshots(patches: Patches): void {
  const atStart = new WeakMap<Applier, ConfState>();
  let isBeginning = false;
  patches.getter(Applier, 'configuration', (applier, original) =>
    isBeginning ? (atStart.get(applier) ?? original()) : original(),
  );
  patches.method(
    Applier,
    'run',
    original =>
      function (budget) {
        if (!atStart.has(this)) atStart.set(this, this.configuration);
        return original.call(this, budget);
      },
  );
  patches.method(
    SnapshotMaker,
    'begin',
    original =>
      function () {
        isBeginning = true;
        try {
          original.call(this);
        } finally {
          isBeginning = false;
        }
      },
  );
}

export const MEMBERSHIP_MUTANTS: readonly Mutant[] = [
  {
    name: 'stale-membership-in-snapshot',
    breaks: 'Snapshots contain the initial membership instead of the current one.',
    source: 'Raft dissertation 5.1; async-raft dba24036',
    install: staleMembershipInSnapshots,
  },
  {
    name: 'removal-ignores-dead-voters',
    breaks: 'A leader removes a running voter although the remaining voters then lack a running majority.',
    source: 'etcd: strict reconfiguration check',
    plan: { nodes: 3, faults: ['crash', 'remove'], allFaults: true },
    install: patches =>
      patches.method(
        Membership,
        'remove',
        original =>
          function (node, _rollCall, deadlineTick, done) {
            original.call(this, node, null, deadlineTick, done);
          },
      ),
  },
  {
    name: 'learner-counts',
    breaks: 'A leader counts learners as voters when it commits entries.',
    source: 'Raft dissertation 4.2.1: new servers catch up without counting',
    install: patches =>
      patches.method(
        Tracker,
        'committedIndex',
        () =>
          function () {
            const { voters, outgoing, learners } = this.configuration;
            const acked = [...voters, ...learners].map(id => this.ackedIndex(id) ?? 0).sort((a, b) => b - a);
            const incoming = acked[Math.floor(voters.length / 2)] ?? 0;
            return outgoing.length === 0
              ? incoming
              : Math.min(incoming, jointCommitted({ voters: outgoing, outgoing: [] }, this));
          },
      ),
  },
];
