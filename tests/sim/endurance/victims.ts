/**
 * The roles in which a lasting fault strikes a node.
 *
 * @module
 */
import { nodeIndex, nodeOf, raftIdOf } from '../../../src/store/node/peer-id.ts';
import type { Scene } from './scene.ts';

export interface Victim {
  readonly name: string;
  readonly founders: number;
  readonly node: number;
  /** The nodes that must serve. */
  readonly healthy: readonly number[];
  /** Gives the node its role. Node 0 leads at first. */
  readonly prepare?: (scene: Scene) => Promise<void>;
  /** What happens at the moment at which the fault begins. */
  readonly meanwhile?: (scene: Scene) => Promise<void>;
}

const leaderOf = ({ machine }: Scene) => machine.group.leader()?.driver;

export const LEADER: Victim = { name: 'the leader', founders: 3, node: 0, healthy: [1, 2] };

export const VICTIMS: readonly Victim[] = [
  LEADER,
  { name: 'a follower', founders: 3, node: 1, healthy: [0, 2] },
  {
    name: 'a learner',
    founders: 3,
    node: 3,
    healthy: [0, 1, 2],
    prepare: async scene => {
      const { machine, run, until } = scene;
      const release = machine.network.block('cut', [0], [3]);
      await run('start add 3');
      const isLearner = () => leaderOf(scene)?.configuration.learners.some(id => nodeOf(id) === 3) === true;
      await until(() => isLearner() && machine.group.nodes[3]?.life === 'up', 'no learner starts');
      await machine.time.sleep(100);
      release();
    },
  },
  {
    name: 'the target of a transfer',
    founders: 3,
    node: 1,
    healthy: [0, 2],
    meanwhile: ({ run }) => run('try start transfer 1'),
  },
  {
    name: 'the receiver of a snapshot',
    founders: 3,
    node: 1,
    healthy: [0, 2],
    prepare: async scene => {
      const { machine, run, until } = scene;
      const release = machine.network.block('cut', [0], [1]);
      for (let key = 0; key < 60; key++) await run(`put ballast${key} ${'x'.repeat(200)}`);
      await run('snapshot 0');
      release();
      const receiver = raftIdOf(nodeIndex(1));
      const hasChunk = () =>
        (leaderOf(scene)?.inspect().snapshots.transfers.to(receiver)?.acknowledged ?? 0) > 0;
      await until(hasChunk, 'no snapshot travels', { everyMs: 0.2 });
    },
  },
  {
    name: 'a leader that removes a voter',
    founders: 5,
    node: 0,
    healthy: [2, 3, 4],
    meanwhile: ({ run }) => run('try start remove 1'),
  },
];
