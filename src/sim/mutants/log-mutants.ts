/**
 * Mutants that break the rules of the log and of replication.
 *
 * @module
 */

import { RaftLog } from '../../store/raft/log/log.ts';
import { Raft } from '../../store/raft/raft.ts';
import { Progress } from '../../store/raft/tracker/progress.ts';
import type { Mutant } from './mutant.ts';

export const LOG_MUTANTS: readonly Mutant[] = [
  {
    name: 'truncate-on-any-append',
    breaks: 'An AppendEntries replaces all entries after its anchor, even if they already match.',
    source: 'Raft paper, Figure 2, AppendEntries 3; async-raft before 9540c904',
    install: patches =>
      patches.method(
        RaftLog,
        'tryAppend',
        () =>
          function (prevIndex, prevTerm, entries, leaderCommit) {
            if (!this.matches(prevIndex, prevTerm)) return false;
            this.append(entries.filter(entry => entry.index > this.committed));
            this.commitTo(Math.min(leaderCommit, prevIndex + entries.length));
            return true;
          },
      ),
  },
  {
    name: 'ignore-prev-log-term',
    breaks: 'A follower compares only the index of the anchor of an AppendEntries, not its term.',
    source: 'Raft paper, Figure 2, AppendEntries 2',
    needsExactTiming: true,
    install: patches =>
      patches.method(
        RaftLog,
        'tryAppend',
        original =>
          function (prevIndex, _, entries, leaderCommit) {
            const ownTerm = this.term(prevIndex);
            return ownTerm !== undefined && original.call(this, prevIndex, ownTerm, entries, leaderCommit);
          },
      ),
  },
  {
    name: 'accept-older-term',
    breaks: 'A follower accepts AppendEntries of an older term.',
    source: 'Raft paper, Figure 2, AppendEntries 1',
    needsExactTiming: true,
    install: patches =>
      patches.method(
        Raft,
        'step',
        original =>
          function (message) {
            const isStale =
              message.type === 'AppendEntries' && message.term < this.term && this.role !== 'leader';
            original.call(this, isStale ? { ...message, term: this.term } : message);
          },
      ),
  },
  {
    name: 'stale-acknowledgement-counts',
    breaks: 'A leader counts acknowledgements for the leader of an earlier term.',
    source: 'Raft paper 5.1; etcd TestLeaderMsgAppSelfAckAfterTermChange',
    needsExactTiming: true,
    install: patches =>
      patches.method(
        Raft,
        'step',
        original =>
          function (message) {
            const isStale =
              message.type === 'AppendEntriesReply' && message.term < this.term && this.role === 'leader';
            if (isStale && message.index > this.lastIndex) return;
            original.call(this, isStale ? { ...message, term: this.term } : message);
          },
      ),
  },
  {
    name: 'never-back-up',
    breaks: 'A leader does not go back in the log when a follower rejects its entries.',
    source: 'Raft paper 5.3: after a rejection the leader decrements nextIndex and retries',
    install: patches => patches.method(Progress, 'backUp', () => () => false),
  },
  {
    name: 'no-snapshot-for-the-slow',
    breaks: 'A follower gets no snapshot, although the leader no longer has its next entry.',
    source: 'Raft paper, section 7; openraft pull request 1828',
    install: patches => patches.method(RaftLog, 'snapshot', () => () => null),
  },
];
