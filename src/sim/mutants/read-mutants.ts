import { EmbeddedEngines } from '../../store/engine/embedded.ts';
import { Raft } from '../../store/raft/raft.ts';
import { ReadOnly } from '../../store/raft/read-only.ts';
import { RaftState } from '../../store/raft/state.ts';
import { NONE } from '../../store/raft/types/ids.ts';
import type { Mutant, Patches } from './mutant.ts';

function readWithoutQuorum(patches: Patches): void {
  patches.method(
    Raft,
    'readIndex',
    original =>
      function (context) {
        if (this.role !== 'leader') return original.call(this, context);
        this.inspect().readStates.push({ index: this.commitIndex, context });
      },
  );
}

/** Gives all read rounds of a core the same name in messages, so every reply counts for the newest round. */
function reuseReadContexts(patches: Patches): void {
  const newest = new WeakMap<Raft, string>();
  const shared = (core: Raft): string => `${core.id}.0`;
  patches.method(
    Raft,
    'readIndex',
    original =>
      function (context) {
        newest.set(this, context);
        original.call(this, shared(this));
      },
  );
  patches.method(
    Raft,
    'ready',
    original =>
      function () {
        const ready = original.call(this);
        const readStates = ready.readStates.map(state => ({
          ...state,
          context: state.context === shared(this) ? (newest.get(this) ?? state.context) : state.context,
        }));
        return { ...ready, readStates };
      },
  );
}

/** Rejecting a pre-vote shortens the timeout itself, and the end of a timeout ignores the promise. */
function hastenBeyondPromise(patches: Patches): void {
  const ticking = new WeakSet<RaftState>();
  patches.getter(RaftState, 'isBoundByPromise', (state, original) => !ticking.has(state) && original());
  patches.method(
    Raft,
    'tick',
    original =>
      function () {
        ticking.add(this.inspect());
        original.call(this);
        ticking.delete(this.inspect());
      },
  );
  patches.method(
    Raft,
    'step',
    original =>
      function (message) {
        const state = this.inspect();
        const { electionElapsed } = state;
        original.call(this, message);
        if (message.type !== 'PreVote' || state.electionElapsed <= electionElapsed) return;
        state.electionTimeout -= state.electionElapsed - electionElapsed;
        state.electionElapsed = electionElapsed;
      },
  );
}

export const READ_MUTANTS: readonly Mutant[] = [
  {
    name: 'read-without-quorum',
    breaks: 'A leader answers reads at its commit index without asking the other nodes.',
    source: 'Raft paper, section 8; RedisRaft issue 19',
    install: readWithoutQuorum,
  },
  {
    name: 'read-before-apply',
    breaks: 'A node answers a read before it has applied the log up to the read index.',
    source: 'Raft dissertation 6.4; etcd issue 13464',
    install: patches =>
      patches.method(
        Raft,
        'ready',
        original =>
          function () {
            const ready = original.call(this);
            return { ...ready, readStates: ready.readStates.map(state => ({ ...state, index: 0 })) };
          },
      ),
  },
  {
    name: 'reuse-read-context',
    breaks: 'All reads of a node use the same id, so the reply to an old read confirms a new one.',
    source: 'etcd issue 20418',
    needsExactTiming: true,
    install: reuseReadContexts,
  },
  {
    name: 'read-at-once-after-election',
    breaks: 'A new leader answers reads before an entry of its own term is committed.',
    source: 'Raft paper, section 8; etcd issue 7331',
    needsExactTiming: true,
    install: patches => patches.getter(RaftState, 'hasCommittedInTerm', () => true),
  },
  {
    name: 'late-echo-confirms-read',
    breaks:
      'Every heartbeat reply confirms all waiting reads, even if the heartbeat was sent before the read.',
    source: 'Raft dissertation 6.4: a round of heartbeats after the read arrived',
    needsExactTiming: true,
    install: patches =>
      patches.method(
        ReadOnly,
        'acknowledge',
        original =>
          function (id, _, quorum) {
            return original.call(this, id, this.heartbeatPosition, quorum);
          },
      ),
  },
  {
    name: 'new-term-ends-promise',
    breaks: 'A follower forgets its promise together with its leader, when any message has a higher term.',
    source: 'A past bug of this store: a lease read was stale',
    needsExactTiming: true,
    install: patches =>
      patches.getter(
        RaftState,
        'isBoundByPromise',
        ({ leader, now, config }, original) =>
          original() && (leader !== NONE || now < config.votesAfterTicks),
      ),
  },
  {
    name: 'haste-ends-promise',
    breaks:
      'A follower that has rejected a pre-vote keeps its shortened timeout, and campaigns during its promise.',
    source: 'A past bug of this store: a lease read was stale',
    needsExactTiming: true,
    install: hastenBeyondPromise,
  },
  {
    name: 'timeout-means-refused',
    breaks: 'A node reports a write that timed out as certainly not executed.',
    source: 'RedisRaft issue 23 (aborted reads): the outcome is unknown',
    install: patches =>
      patches.method(
        EmbeddedEngines,
        'settle',
        original =>
          function (outcome) {
            const refused = { kind: 'refused', code: 'no-leader' } as const;
            original.call(this, outcome.kind === 'unknown' ? { ...outcome, ...refused } : outcome);
          },
      ),
  },
];
