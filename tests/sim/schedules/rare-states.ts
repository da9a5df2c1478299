/**
 * Notices the rare states that schedules must reach. A schedule that no longer reaches them would still pass.
 *
 * @module
 */
import type { Patches } from '../../../src/sim/mutants/mutant.ts';
import { AppendPipeline } from '../../../src/store/node/loop/append-pipeline.ts';
import { Rounds } from '../../../src/store/node/writes/rounds.ts';
import { slowVoteTicks } from '../../../src/store/raft/election.ts';
import { type Message, Raft, type RaftId } from '../../../src/store/raft/index.ts';

const OF_BOTH = [
  'snapshot over a longer, conflicting log',
  'late reply from a follower with a stale tail',
  'slow vote outlasts the election timeout',
] as const;

export const RARE_STATES = {
  cores: [...OF_BOTH, 'snapshot overtakes an unstored snapshot', 'snapshot overtakes an unapplied change'],
  drivers: [
    ...OF_BOTH,
    'long queue drops a reply',
    'disk is too far behind for more entries',
    'batch waits for a round',
  ],
} as const;

export type RareState = (typeof RARE_STATES)[keyof typeof RARE_STATES][number];

type Reach = (state: RareState) => void;

/** A follower acknowledges index 0 when it gets a message that the same leader has sent in an earlier term. */
const isLateReply = (leader: Raft, message: Message): boolean =>
  message.type === 'AppendEntriesReply' &&
  !message.reject &&
  message.index === 0 &&
  message.term === leader.term &&
  leader.role === 'leader';

const hasStaleTail = (follower: Raft, leader: Raft): boolean =>
  follower.lastIndex > follower.commitIndex &&
  follower.lastIndex >= leader.firstIndex &&
  follower.termAt(follower.lastIndex) !== leader.termAt(follower.lastIndex);

function watchMessages(patches: Patches, reach: Reach): void {
  const cores = new Map<RaftId, Raft>();
  patches.method(
    Raft,
    'step',
    step =>
      function (message) {
        cores.set(this.id, this);
        const sender = cores.get(message.from);
        if (isLateReply(this, message) && sender?.term === this.term && hasStaleTail(sender, this))
          reach('late reply from a follower with a stale tail');
        const { lastIndex, unstable } = this.inspect().log;
        const unstored = unstable.snapshot;
        step.call(this, message);
        if (unstable.snapshot === null || unstable.snapshot === unstored) return;
        if (lastIndex > unstable.snapshot.index) reach('snapshot over a longer, conflicting log');
        if (unstored !== null) reach('snapshot overtakes an unstored snapshot');
      },
  );
}

function watchTicksAndChanges(patches: Patches, reach: Reach): void {
  patches.method(
    Raft,
    'tick',
    tick =>
      function () {
        tick.call(this);
        const state = this.inspect();
        if (slowVoteTicks(state) > 0 && state.electionElapsed > state.electionTimeout)
          reach('slow vote outlasts the election timeout');
      },
  );
  patches.method(
    Raft,
    'applyConfChange',
    apply =>
      function (change, index) {
        if (index !== undefined && index < this.firstIndex) reach('snapshot overtakes an unapplied change');
        return apply.call(this, change, index);
      },
  );
}

function watchPipelines(patches: Patches, reach: Reach): void {
  /** The responses of each piece of work that is not durable yet, oldest first. */
  const waiting = new WeakMap<AppendPipeline, (readonly Message[])[]>();
  patches.method(
    AppendPipeline,
    'push',
    push =>
      function (work) {
        if (work.responses.length > 0) waiting.set(this, [...(waiting.get(this) ?? []), work.responses]);
        push.call(this, work);
        if (this.isBehind) reach('disk is too far behind for more entries');
      },
  );
  patches.method(
    AppendPipeline,
    'takeDurable',
    take =>
      function (nowTick) {
        const durable = take.call(this, nowTick);
        const queue = waiting.get(this) ?? [];
        for (const { responses } of durable)
          if (queue.splice(0, queue.indexOf(responses) + 1).length > 1) reach('long queue drops a reply');
        return durable;
      },
  );
}

function watchRounds(patches: Patches, reach: Reach): void {
  patches.method(
    Rounds,
    'holds',
    holds =>
      function (own, arrivals) {
        const isHeld = holds.call(this, own, arrivals);
        if (isHeld) reach('batch waits for a round');
        return isHeld;
      },
  );
}

/** Calls `reach` whenever a node is in a rare state, until the patches are undone. */
export function watchRareStates(patches: Patches, reach: Reach): void {
  watchMessages(patches, reach);
  watchTicksAndChanges(patches, reach);
  watchPipelines(patches, reach);
  watchRounds(patches, reach);
}
