/**
 * Mutants that break the rules of elections.
 *
 * @module
 */

import { RaftLog } from '../../store/raft/log/log.ts';
import { Raft } from '../../store/raft/raft.ts';
import { RaftState } from '../../store/raft/state.ts';
import { Tracker } from '../../store/raft/tracker/tracker.ts';
import { NONE } from '../../store/raft/types/ids.ts';
import { NodeStorage } from '../../store/storage/node-storage.ts';
import { leavesBeforeSync } from './core-patches.ts';
import type { Mutant } from './mutant.ts';

export const ELECTION_MUTANTS: readonly Mutant[] = [
  {
    name: 'vote-before-sync',
    breaks: 'A node sends its vote before the vote is durable.',
    source: 'Raft paper, Figure 2: persistent state is updated before answering',
    install: patches => leavesBeforeSync(patches, 'RequestVoteReply'),
  },
  {
    name: 'vote-not-stored',
    breaks: 'A node stores the term but not its vote, so it can vote again after a restart.',
    source: 'Raft paper 5.2; persistence bugs of JRaft (votes)',
    install: patches =>
      patches.method(
        NodeStorage,
        'append',
        original =>
          function (entries, hardState, done) {
            original.call(this, entries, hardState === null ? null : { ...hardState, vote: NONE }, done);
          },
      ),
  },
  {
    name: 'term-not-stored',
    breaks:
      'A node does not store its hard state. After a restart it knows the term only from the log entries.',
    source: 'Raft paper, Figure 2, currentTerm',
    install: patches =>
      patches.method(
        NodeStorage,
        'append',
        original =>
          function (entries, _, done) {
            original.call(this, entries, null, done);
          },
      ),
  },
  {
    name: 'two-votes-in-a-term',
    breaks: 'A node forgets its vote when another candidate asks in the same term.',
    source: 'Raft paper 5.2: at most one candidate in a given term, first come, first served',
    install: patches => {
      patches.method(
        Raft,
        'step',
        original =>
          function (message) {
            const state = this.inspect();
            if (message.type === 'RequestVote' && message.term === this.term && this.role !== 'leader') {
              state.vote = NONE;
              state.leader = NONE;
            }
            original.call(this, message);
          },
      );
    },
  },
  {
    name: 'vote-ignores-log-term',
    breaks: 'A voter compares logs only by their length.',
    source: 'Raft paper 5.4.1; async-raft before a48a3282, skiff',
    needsExactTiming: true,
    install: patches =>
      patches.method(
        RaftLog,
        'isUpToDate',
        () =>
          function (index) {
            return index >= this.lastIndex;
          },
      ),
  },
  {
    name: 'vote-ignores-log-length',
    breaks: 'A voter compares logs only by their last term.',
    source: 'Raft paper 5.4.1',
    install: patches =>
      patches.method(
        RaftLog,
        'isUpToDate',
        () =>
          function (_, term) {
            return term >= this.lastTerm;
          },
      ),
  },
  {
    name: 'election-by-half',
    breaks: 'A candidate wins with half of the votes.',
    source: 'Raft paper 5.2: a majority of the servers in the full cluster',
    install: patches => {
      const grantedTo = new WeakMap<Tracker, Set<number>>();
      patches.method(
        Tracker,
        'forgetVotes',
        original =>
          function () {
            grantedTo.delete(this);
            original.call(this);
          },
      );
      patches.method(
        Tracker,
        'recordVote',
        original =>
          function (id, granted) {
            const outcome = original.call(this, id, granted);
            const votes = grantedTo.getOrInsert(this, new Set());
            if (granted) votes.add(id);
            return outcome === 'pending' && votes.size * 2 >= this.voters.length ? 'won' : outcome;
          },
      );
    },
  },
  {
    name: 'stale-vote-counts',
    breaks: 'A candidate counts votes of an earlier term.',
    source: 'Raft paper 5.1: what carries a stale term is rejected',
    needsExactTiming: true,
    install: patches =>
      patches.method(
        Raft,
        'step',
        original =>
          function (message) {
            const isStale = message.type === 'RequestVoteReply' && message.term < this.term;
            original.call(this, isStale ? { ...message, term: this.term } : message);
          },
      ),
  },
  {
    name: 'own-vote-before-sync',
    breaks: 'A candidate counts its own vote before the vote is on its disk.',
    source: 'jraft issue 1245: elected before the term and the vote were stored',
    install: patches =>
      patches.method(
        RaftState,
        'sendAfterAppend',
        original =>
          function (message) {
            if (message.type === 'RequestVoteReply' && message.to === this.id) this.send(message);
            else original.call(this, message);
          },
      ),
  },
  {
    name: 'request-before-sync',
    breaks: 'A candidate asks for votes before its term and its log are durable.',
    source: 'A past bug of this store: late votes elected a node that lacked a committed entry',
    install: patches =>
      patches.method(
        RaftState,
        'hardState',
        original =>
          function () {
            Object.assign(this.config, { earlyVoteRequests: true });
            return original.call(this);
          },
      ),
  },
  {
    name: 'any-message-resets-timer',
    breaks: 'Every message restarts the election timer, even vote requests of a node that cannot win.',
    source: 'Raft paper, Figure 2, Followers: only AppendEntries of the leader or a granted vote',
    install: patches => {
      patches.method(
        Raft,
        'step',
        original =>
          function (message) {
            if (this.role !== 'leader' && message.from !== this.id) this.inspect().electionElapsed = 0;
            original.call(this, message);
          },
      );
    },
  },
];
