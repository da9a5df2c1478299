/**
 * Counts the ticks of a node, and calls the parts that depend on time.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';

interface HeartbeatTask {
  beat(nowTick: number): void;
}

/** The ticker calls the tasks of each list in order. */
interface Schedule {
  readonly heartbeatTicks: number;
  readonly eachTick: readonly { tick(nowTick: number): void }[];
  readonly eachHeartbeat: readonly HeartbeatTask[];
  readonly eachHeartbeatOfLeader: readonly HeartbeatTask[];
}

export class Ticker {
  readonly #clock: { tick: number };
  readonly #raft: Raft;
  readonly #schedule: Schedule;

  constructor(clock: { tick: number }, raft: Raft, schedule: Schedule) {
    this.#clock = clock;
    this.#raft = raft;
    this.#schedule = schedule;
  }

  tick(roleChanges: { notice(): void }): void {
    const { heartbeatTicks, eachTick, eachHeartbeat, eachHeartbeatOfLeader } = this.#schedule;
    this.#clock.tick += 1;
    const nowTick = this.#clock.tick;
    this.#raft.tick();
    for (const task of eachTick) task.tick(nowTick);
    if (nowTick % heartbeatTicks !== 0) return;
    for (const task of eachHeartbeat) task.beat(nowTick);
    if (this.#raft.role !== 'leader') return;
    // The node may have won its election in this turn. The tasks of a leader must not run with the state of an earlier term.
    roleChanges.notice();
    for (const task of eachHeartbeatOfLeader) task.beat(nowTick);
  }
}
