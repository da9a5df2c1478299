/**
 * Mutants that break what clients observe through stalls, long work, planned stops and changed bits. The observers detect them.
 *
 * @module
 */

import { BlockedClients } from '../../store/engine/waiting/blocked-clients.ts';
import { StreamReaders } from '../../store/engine/waiting/stream-readers.ts';
import { EntryBudget } from '../../store/kv/execution/entry-budget.ts';
import { SnapshotCheck } from '../../store/kv/snapshot/snapshot-restorer.ts';
import { StateMachine } from '../../store/kv/state-machine.ts';
import { Applier } from '../../store/node/apply/applier.ts';
import { LogClock } from '../../store/node/clock/log-clock.ts';
import { LeaderHealth } from '../../store/node/leadership/leader-health.ts';
import { Phases } from '../../store/node/phase.ts';
import type { Mutant } from './mutant.ts';

export const LIFECYCLE_MUTANTS: readonly Mutant[] = [
  {
    name: 'late-query-sets-clock',
    breaks: 'A follower adopts the time in a message, however long the message has waited.',
    source: 'decisions/0010-log-time.md',
    install: patches => patches.method(LogClock, 'isDelayed', () => () => false),
  },
  {
    name: 'expired-lock-granted',
    breaks: 'A node grants a lock whose TTL has run out on its way through the log.',
    source: 'Redis: a TTL starts when its command runs',
    needsExactTiming: true,
    install: patches =>
      patches.method(
        StateMachine,
        'resume',
        original =>
          function (pauseSteps) {
            return { ...original.call(this, pauseSteps), locks: [] };
          },
      ),
  },
  {
    name: 'stamp-before-work',
    breaks: 'A batch keeps its time stamp although it has waited behind long work.',
    source: 'Redis: a TTL starts when its command runs',
    install: patches => patches.getter(StateMachine, 'parity', () => 0 as const),
  },
  {
    name: 'batch-shares-stamp',
    breaks: 'The commands after long work in the same batch keep its time stamp.',
    source: 'Redis: a TTL starts when its command runs',
    install: patches =>
      patches.method(
        EntryBudget,
        'begin',
        original =>
          function (limit) {
            original.call(this, limit);
          },
      ),
  },
  {
    name: 'replay-is-published',
    breaks: 'A loading node sends old messages to its subscribers again.',
    source: 'Redis publishes nothing while it loads',
    install: patches =>
      patches.method(
        Phases,
        'allows',
        original =>
          function (activity) {
            return activity === 'publish' || original.call(this, activity);
          },
      ),
  },
  {
    name: 'dollar-without-catching-up',
    breaks: 'A lagging node resolves `$` although it could not catch up.',
    source: 'Redis, XREAD: `$` asks for entries that are added from now on',
    needsExactTiming: true,
    install: patches =>
      patches.method(
        StreamReaders,
        'catchUp',
        original =>
          function (done, keys) {
            original.call(this, () => done(true), keys);
          },
      ),
  },
  {
    name: 'stop-without-draining',
    breaks: 'A node stops as planned while its pops are in flight.',
    source: 'decisions/0009-waiting.md',
    install: patches => patches.getter(BlockedClients, 'unresolved', () => []),
  },
  {
    name: 'differing-node-answers',
    breaks: 'A node that knows that its data is wrong goes on answering reads.',
    source: 'etcd: a member with a corruption alarm rejects requests',
    install: patches => patches.getter(Phases, 'differs', () => false),
  },
  {
    name: 'snapshots-ignore-work',
    breaks:
      'A node counts only entries and bytes until its next snapshot, so a start repeats all long scripts.',
    source: 'Raft dissertation 5.1.2: when to snapshot',
    needsExactTiming: true,
    install: patches => patches.getter(Applier, 'stepsSinceSnapshot', () => 0),
  },
  {
    name: 'snapshot-unchecked',
    breaks: 'A node replaces its snapshot with bytes that do not match the hash of its state.',
    source: 'Protocol-aware recovery (Alagappan et al. 2018)',
    install: patches => {
      for (const name of ['push', 'finish'] as const) patches.method(SnapshotCheck, name, () => () => {});
    },
  },
  {
    name: 'full-leader-stays',
    breaks: 'A leader keeps leading if only the write of its commit index finds the disk full.',
    source: 'version 0.7.0',
    install: patches => patches.method(LeaderHealth, 'ensureUnstoredEntry', () => () => {}),
  },
];
