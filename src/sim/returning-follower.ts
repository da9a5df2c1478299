/**
 * The last scene of some runs: a follower returns over a slow link, and needs a snapshot. The rest of a run shrinks sizes but not times,
 * so it cannot show a timer that takes slowness for death.
 *
 * In half of the scenes the link fails late in the transfer, and the leader compacts its log meanwhile. The follower must still catch up
 * at about the speed of the link, with about the bytes that it lacks, and without an election.
 *
 * @module
 */
import { Violation } from './checks/violation.ts';
import type { FaultRunner } from './fault-runner.ts';
import type { Machine } from './machine/machine.ts';
import type { SimulatedNode } from './machine/simulated-node.ts';
import { logUniform, randomFor } from './random.ts';

const BYTES_PER_SECOND = { min: 50_000, max: 300_000 };
/** Time that the link needs for the data. */
const TRANSFER_MS = 6_000;
/** The link fails after this share of the snapshot. */
const CUT_SHARE = 0.75;
const CUT_ELECTIONS = 8;
/** The follower may take this many times the ideal time, and `START_MS` for its start, an audit and its syncs. */
const TIME_RATIO = 1.5;
const START_MS = 3_000;
/** The link may carry this many times the data, and the usual messages of an idle leader. */
const BYTES_RATIO = 1.4;
const IDLE_BYTES_PER_SECOND = 2_000;
const POLL_MS = 50;

/** Resolves when one of the nodes has executed the command. */
type Call = (nodes: readonly SimulatedNode[], words: readonly string[]) => Promise<void>;

export class ReturningFollower {
  readonly #machine: Machine;
  readonly #faults: FaultRunner;
  readonly #call: Call;

  constructor(machine: Machine, faults: FaultRunner, call: Call) {
    this.#machine = machine;
    this.#faults = faults;
    this.#call = call;
  }

  /** Needs a healed cluster in which all nodes are equal. @throws Violation `slow-catch-up` */
  async observe(): Promise<void> {
    const { plan, group, runtime, time, coverage } = this.#machine;
    const random = randomFor(plan.seed, 'faults', 2);
    const bytesPerSecond = Math.round(logUniform(random, BYTES_PER_SECOND.min, BYTES_PER_SECOND.max));
    const leader = group.leader();
    const follower = group.members().find(node => node !== leader && group.mayLose(node.index));
    if (leader?.driver == null || follower === undefined) return;
    const { term } = leader.driver;
    this.#faults.impose({ kind: 'crash', nodes: [follower.index], atMs: 0, forMs: 0 });
    await this.#compact(leader, ['SETRANGE', 'ballast', String((bytesPerSecond * TRANSFER_MS) / 1000), 'x']);
    if (leader.driver?.term !== term) return;

    const { dataBytes } = leader.driver.status();
    const sentBytes = (): number => runtime.router.counters(leader.index, follower.index).bytes;
    const [startMs, startBytes] = [time.now(), sentBytes()];
    const isShared = random.chance(0.5);
    for (const { index } of isShared ? [follower, ...group.members()] : [follower])
      runtime.router.setFaults(leader.index, index, { bytesPerSecond });
    this.#faults.heal(group.nodes);
    let limitMs = (TIME_RATIO * 1000 * dataBytes) / bytesPerSecond + START_MS;
    const fail = (problem: string): never => {
      const scene = `n${follower.index} returns for ${dataBytes} bytes at ${bytesPerSecond} B/s`;
      throw new Violation('slow-catch-up', time.now(), `${scene}: ${problem}; ${group.describe()}`);
    };
    const until = async (holds: () => boolean): Promise<void> => {
      for (; !holds(); await time.sleep(POLL_MS)) {
        if (leader.driver?.role !== 'leader' || leader.driver.term !== term)
          fail('the leader has lost its term');
        if (time.now() - startMs > limitMs) fail(`it has not caught up in ${Math.round(limitMs)} ms`);
      }
    };
    const isDone = (): boolean => follower.driver !== null && group.isConverged();
    if (random.chance(0.5)) {
      await until(() => isDone() || receivedShare(leader, follower) >= CUT_SHARE);
      limitMs += await this.#cut(leader, follower);
    }
    await until(isDone);
    const allowedBytes = BYTES_RATIO * dataBytes + (IDLE_BYTES_PER_SECOND * (time.now() - startMs)) / 1000;
    if (sentBytes() - startBytes > allowedBytes)
      fail(`the leader has sent ${sentBytes() - startBytes} bytes`);
    coverage.add('follower-returned');
  }

  /** Resolves with the length of the cut. */
  async #cut(leader: SimulatedNode, follower: SimulatedNode): Promise<number> {
    const { runtime, time } = this.#machine;
    const { electionTicks, tickMs } = leader.driver?.inspect().options ?? { electionTicks: 0, tickMs: 0 };
    const startMs = time.now();
    runtime.router.setFaults(leader.index, follower.index, { drop: 1 });
    await time.sleep(CUT_ELECTIONS * electionTicks * tickMs);
    await this.#compact(leader, ['SET', 'last', 'yes']);
    runtime.router.setFaults(leader.index, follower.index, { drop: 0 });
    return time.now() - startMs;
  }

  /** Writes more entries than the usual tail of the log, and lets the leader take a snapshot. */
  async #compact(leader: SimulatedNode, lastWrite: readonly string[]): Promise<void> {
    const { plan, control } = this.#machine;
    for (let count = 0; count <= plan.tailEntries; count++)
      await this.#call([leader], ['SET', 'alive', 'yes']);
    await this.#call([leader], lastWrite);
    await control.perform({ kind: 'request', node: leader.index, request: { kind: 'snapshot' } });
  }
}

function receivedShare(leader: SimulatedNode, follower: SimulatedNode): number {
  const members = leader.driver?.status().raft.progress ?? [];
  const { snapshotBytes = 0, snapshotTotalBytes = 1 } =
    members.find(({ node }) => node === follower.index) ?? {};
  return snapshotBytes / snapshotTotalBytes;
}
