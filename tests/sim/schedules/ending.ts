/**
 * Ends a hostile schedule: a majority is healed, and each of its voters must apply a new write. The other nodes may get a lasting fault.
 *
 * @module
 */
import { Violation } from '../../../src/sim/checks/violation.ts';
import { pick, type Random, sample } from '../../../src/sim/random.ts';
import { isQuorum } from '../../../src/sim/spec/log.ts';
import type { World } from '../../../src/sim/spec/protocol.ts';
import type { Rounds } from './rounds.ts';
import type { Subject } from './subject.ts';

/** Sixty election timeouts. With slow disks, several split votes and a failed transfer of a snapshot may come first. */
const DEADLINE_TICKS = 600;
const TICKS_BETWEEN_WRITES = 6;

/**
 * Returns whether these members are a quorum in each membership that a node may count, now or later. A schedule may have replaced so many
 * disks that not even all nodes together are.
 */
function areQuorum({ committed, nodes, leaders }: World, ids: readonly number[]): boolean {
  const newest = [...nodes.filter(Boolean), leaders.at(-1)].map(each => each?.log ?? committed);
  return [committed.previousChange, committed, ...newest]
    .filter(log => log.changes >= committed.changes - 1)
    .every(({ members }) => isQuorum(members, id => ids.includes(id)));
}

/** @throws Violation `no-progress` */
export function demandProgress(subject: Subject, rounds: Rounds, random: Random): void {
  const { judge, recovery } = subject;
  if (recovery === null) return;
  const { world } = judge;
  const without = (faulty: readonly number[]): readonly number[] =>
    rounds.nodes.filter(node => !faulty.includes(node));
  const mayCommit = (nodes: readonly number[]): boolean =>
    areQuorum(
      world,
      nodes.map(node => subject.idOf(node)),
    );
  const faulty = sample(random, rounds.nodes, pick(random, [0, 1, 2]));
  while (faulty.length > 0 && !mayCommit(without(faulty))) faulty.pop();
  const healthy = without(faulty);

  rounds.heal();
  rounds.echoChance = 0;
  rounds.delayChance = 0;
  if (random.chance(0.3)) rounds.cutOff(faulty);
  for (const node of faulty) rounds.frozen[node] = { disk: random.chance(0.5), thread: random.chance(0.2) };
  recovery.begin(faulty);

  // An open change of the members may end the quorum at any time.
  for (let ticks = 0; mayCommit(healthy); ticks++) {
    const voters = healthy.filter(node => world.committed.members.voters.includes(subject.idOf(node)));
    const stalled = voters.filter(node => !recovery.hasMark(node));
    if (stalled.length === 0) return;
    if (ticks === DEADLINE_TICKS) {
      const names = (nodes: readonly number[]): string =>
        nodes.map(node => judge.nameOf(subject.idOf(node))).join(', ');
      const message = `${names(healthy)} have been healthy for ${ticks} ticks, but no new write has reached ${names(stalled)}`;
      throw new Violation('no-progress', 0, message);
    }
    if (ticks % TICKS_BETWEEN_WRITES === 0) recovery.writeMark(pick(random, voters));
    rounds.passTicks(1);
  }
}
