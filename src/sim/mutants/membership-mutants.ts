/**
 * Mutants that break the rules of membership.
 *
 * @module
 */

import { NodeDriver } from '../../store/node/driver.ts';
import { RaftLog } from '../../store/raft/log/log.ts';
import { jointCommitted } from '../../store/raft/tracker/quorum.ts';
import { Tracker } from '../../store/raft/tracker/tracker.ts';
import type { ConfState } from '../../store/raft/types/snapshot.ts';
import { NodeStorage } from '../../store/storage/node-storage.ts';
import type { Mutant, Patches } from './mutant.ts';

function staleMembershipInSnapshots(patches: Patches): void {
  const atStart = new WeakMap<NodeStorage, ConfState>();
  patches.method(
    NodeStorage,
    'snapshotWriter',
    original =>
      function (snapshot) {
        const confState = atStart.get(this) ?? this.initialState().confState;
        atStart.set(this, confState);
        return original.call(this, { ...snapshot, confState });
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
    name: 'torn-batch-forgets-members',
    breaks:
      'A starting node trusts its stored commit index, although its log has two changes of the members beyond it.',
    source: 'A past bug of this store: two of five nodes elected a second leader',
    needsExactTiming: true,
    install: patches => patches.method(RaftLog, 'commitSupersededChanges', () => () => undefined),
  },
  {
    name: 'removal-ignores-dead-voters',
    breaks: 'A leader removes a running voter although the remaining voters then lack a running majority.',
    source: 'etcd: strict reconfiguration check',
    install: patches =>
      patches.method(
        NodeDriver,
        'control',
        original =>
          function (request, done) {
            if (request.kind === 'check-removal') done({ ok: true, index: 0 });
            else original.call(this, request.kind === 'remove' ? { ...request, force: true } : request, done);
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
