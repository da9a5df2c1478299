/**
 * Mutants that exist for a chapter of the essay. Their damage needs the chapter's exact timing, so `raftkv sim --mutants` does not hunt for them.
 *
 * @module
 */
import { NodeDriver } from '../../store/node/driver.ts';
import { nodeOf } from '../../store/node/peer-id.ts';
import { ElectionWatch } from '../../store/raft/election-watch.ts';
import { applyConfChange } from '../../store/raft/membership.ts';
import { proposeAsLeader } from '../../store/raft/proposal.ts';
import { type ConfChange, encodeConfChange } from '../../store/raft/types/conf-change.ts';
import { watchCores } from './core-patches.ts';
import type { Mutant, Patches } from './mutant.ts';

function fixTimeouts(patches: Patches): void {
  const shortest = new WeakMap<ElectionWatch, number>();
  patches.getter(ElectionWatch, 'timeoutTicks', (watch, original) => shortest.get(watch) ?? original());
  patches.method(
    ElectionWatch,
    'draw',
    original =>
      function () {
        // Before its first draw, a watch reports the shortest timeout.
        shortest.set(this, this.timeoutTicks);
        original.call(this);
        return this.timeoutTicks;
      },
  );
}

function removeAtOnce(patches: Patches): void {
  const stateOf = watchCores(patches);
  patches.method(
    NodeDriver,
    'control',
    original =>
      function (request, done) {
        // With an answer, the lab would stop the removed node.
        if (request.kind === 'check-absence') return;
        const ids =
          request.kind === 'remove'
            ? this.configuration.voters.filter(id => nodeOf(id) === request.node)
            : [];
        if (ids.length === 0 || this.role !== 'leader' || ids.includes(this.leader)) {
          original.call(this, request, done);
          return;
        }
        // The operator gets no answer either.
        const state = stateOf({ id: this.leader });
        const change: ConfChange = {
          transition: 'auto',
          operations: ids.map(id => ({ kind: 'remove', id })),
        };
        state.pendingConfIndex = 0;
        proposeAsLeader(state, [{ type: 'conf-change-v2', data: encodeConfChange(change) }]);
        applyConfChange(state, change);
      },
  );
}

export const ESSAY_MUTANTS: readonly Mutant[] = [
  {
    name: 'fixed-timeouts',
    breaks: 'All nodes have the same election timeout.',
    source: 'Raft paper 5.2',
    install: fixTimeouts,
  },
  {
    name: 'members-change-at-once',
    breaks: 'A leader removes any number of members at once, without waiting for a commit.',
    source: 'Raft paper, section 6, figure 10',
    install: removeAtOnce,
  },
];
