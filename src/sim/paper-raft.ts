/**
 * Turns off what this store adds to the Raft paper, so that a figure shows only what the paper describes. Like a mutant, it replaces methods for the
 * duration of a run; unlike a mutant, it keeps every rule.
 *
 * @module
 */
import { NodeLoop } from '../cluster/node-worker/node-loop.ts';
import { LogClock } from '../store/node/clock/log-clock.ts';
import { NodeDriver } from '../store/node/driver.ts';
import { Resender } from '../store/node/resend/resender.ts';
import { Proposals } from '../store/node/writes/proposals.ts';
import type { RaftConfig } from '../store/raft/config.ts';
import { refuseVote } from '../store/raft/election.ts';
import { Link } from '../store/raft/flow/link.ts';
import { RaftLog } from '../store/raft/log/log.ts';
import { Raft } from '../store/raft/raft.ts';
import { RaftState } from '../store/raft/state.ts';
import { Progress } from '../store/raft/tracker/progress.ts';
import type { Entry } from '../store/raft/types/entry.ts';
import { NodeStorage } from '../store/storage/node-storage.ts';
import { LogTimes } from './checks/log-times.ts';
import { watchCores } from './mutants/core-patches.ts';
import type { Patches } from './mutants/mutant.ts';

export interface PaperOptions {
  /** Whether a node sends an unanswered command again to the next leader, as the clients of section 8 do. */
  readonly hasRetries?: true;
  /** Whether a new leader appends no no-op, as in figure 2. It can then answer reads only after a write. */
  readonly skipsNoOp?: true;
}

export const PAPER_CONFIG: Partial<RaftConfig> = {
  preVote: false,
  checkQuorum: false,
  concedes: false,
  optionalReplies: false,
  thriftyBytes: 0,
};
/** All nodes tick at the same moments, so that the seed does not decide when a heartbeat leaves. */
const TICK_PHASE = 0.5;

export function installPaperRaft(patches: Patches, { hasRetries, skipsNoOp }: PaperOptions): void {
  patches.method(
    RaftState,
    'changeContext',
    original =>
      function () {
        // A core calls this while it is created, before it reads any of these settings.
        Object.assign(this.config, PAPER_CONFIG);
        return original.call(this);
      },
  );
  plainElections(patches);
  plainReplication(patches);
  fewResends(patches);
  plainTime(patches);
  if (!hasRetries) withoutRetries(patches);
  if (skipsNoOp) withoutNoOp(patches);
}

/** A node sends no write again. A write to an earlier leader ends when the node has applied an entry of the current term without it. */
function withoutRetries(patches: Patches): void {
  const sentToEarlierLeaders = new WeakMap<Proposals, number>();
  patches.method(
    Proposals,
    'leaderChanged',
    () =>
      function () {
        sentToEarlierLeaders.set(this, this.exchange.sent);
      },
  );
  patches.method(
    Proposals,
    'termApplied',
    () =>
      function () {
        const last = sentToEarlierLeaders.get(this) ?? 0;
        this.superseded(sequence => sequence <= last, 'the log of the new leader does not have this write');
      },
  );
}

/** A node tells the sender of every outdated request its term. */
function plainElections(patches: Patches): void {
  const stateOf = watchCores(patches);
  patches.method(
    Raft,
    'step',
    original =>
      function (message) {
        const { id, term } = this;
        const isOutdated = message.term < term;
        if (isOutdated && message.type === 'RequestVote') refuseVote(stateOf(this), message);
        else if (isOutdated && (message.type === 'AppendEntries' || message.type === 'Heartbeat')) {
          stateOf(this).listener.decided({ kind: 'leader-outdated', leader: message.from, term });
          const refusal = {
            from: id,
            to: message.from,
            term,
            index: 0,
            reject: true,
            hintIndex: 0,
            hintTerm: 0,
          };
          stateOf(this).sendAfterAppend({ type: 'AppendEntriesReply', ...refusal });
        } else original.call(this, message);
      },
  );
}

/** An AppendEntries carries all unconfirmed entries, only heartbeats cause resends, and a snapshot replaces all entries that it covers. */
function plainReplication(patches: Patches): void {
  patches.method(
    Progress,
    'sent',
    original =>
      function (count, bytes) {
        original.call(this, count, bytes);
      },
  );
  patches.method(
    Link,
    'sent',
    original =>
      function () {
        original.call(this);
        this.noteLoss();
      },
  );
  patches.method(Resender, 'resendIfDue', () => () => undefined);
  patches.method(
    NodeStorage,
    'compact',
    original =>
      function (index) {
        original.call(this, index, 0);
      },
  );
}

/** The reply to a heartbeat makes the leader send entries again only if they left before that heartbeat. Newer ones are still on their way. */
function fewResends(patches: Patches): void {
  const sentSinceHeartbeat = new Set<string>();
  patches.method(
    RaftState,
    'send',
    original =>
      function (message) {
        if (message.type === 'AppendEntries') sentSinceHeartbeat.add(`${this.id} ${message.to}`);
        if (message.type === 'Heartbeat') sentSinceHeartbeat.delete(`${this.id} ${message.to}`);
        original.call(this, message);
      },
  );
  patches.method(
    Raft,
    'step',
    original =>
      function (message) {
        const isRoutine =
          message.type === 'HeartbeatReply' && message.readSequence === 0 && message.term === this.term;
        if (!isRoutine || !sentSinceHeartbeat.has(`${this.id} ${message.from}`)) original.call(this, message);
      },
  );
}

/** The nodes do not compare their clocks, and count every tick at once, so that a picture of their timers is up to date. */
function plainTime(patches: Patches): void {
  patches.getter(LogClock, 'isKnown', () => true);
  for (const name of ['lead', 'beat'] as const) patches.method(LogClock, name, () => () => undefined);
  // Without that comparison, the store cannot keep its promise about log time.
  patches.method(LogTimes, 'observe', () => () => undefined);
  patches.getter(NodeDriver, 'quietTicks', () => 1);
  patches.method(
    NodeLoop,
    'start',
    original =>
      function () {
        original.call(this, TICK_PHASE);
      },
  );
}

/** The log still takes the empty entries that a leader proposes later, because a membership change waits for them. */
function withoutNoOp(patches: Patches): void {
  const stateOf = watchCores(patches);
  const proposed = new Set<string>();
  const isNoOp = ({ type, data, term, index }: Entry): boolean =>
    type === 'normal' && data.length === 0 && !proposed.has(`${term} ${index}`);
  patches.method(
    Raft,
    'propose',
    original =>
      function (data) {
        proposed.add(`${this.term} ${this.lastIndex + 1}`);
        original.call(this, data);
      },
  );
  patches.method(
    Raft,
    'campaign',
    original =>
      function () {
        original.call(this);
        // Without a no-op, nothing would commit the log after a restart. Nobody can replace the entries of a single node.
        const { tracker, log } = stateOf(this);
        if (tracker.isSoleVoter) log.commitTo(log.lastIndex);
      },
  );
  patches.method(
    RaftLog,
    'append',
    original =>
      function (entries) {
        original.call(
          this,
          entries.filter(entry => !isNoOp(entry)),
        );
      },
  );
  patches.method(
    RaftState,
    'sendAfterAppend',
    original =>
      function (message) {
        const isOwnAck = message.type === 'AppendEntriesReply' && message.to === this.id;
        if (!isOwnAck || message.index <= this.log.lastIndex) original.call(this, message);
      },
  );
}
