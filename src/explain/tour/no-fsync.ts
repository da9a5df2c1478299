/**
 * Scene against the misconception that a write is safe once the nodes have it. It turns a rule off, and loses a write.
 *
 * @module
 */
import { leaderOf, type Scene, type Stage } from './stage.ts';

const KEY = 'tour:price';

async function cutPower(stage: Stage): Promise<void> {
  await stage.run('kill all', 'rule fsync on', 'revive all');
  await stage.settle();
}

export const NO_FSYNC: Scene = {
  name: 'no-fsync',
  title: 'A rule is off, and a write is lost',
  minNodes: 3,
  panel: 'nodes',
  visible: ['values'],
  key: KEY,
  losesUnsynced: true,
  end: 'without fsync, a power failure has undone a write that had its OK',
  play: stage => {
    let leader = 0;
    return [
      {
        caption: () =>
          'A node confirms an entry only after fsync: a request that forces the entry from memory onto the disk. Next, a client writes the price 1. ' +
          'Then the power fails, and all nodes restart.',
        result: () => 'The write has survived: a read returns 1.',
        act: async () => {
          await stage.restore();
          await stage.run(`put ${KEY} 1`);
          await cutPower(stage);
          await stage.read(KEY, '1');
        },
      },
      {
        claims: () => [{ hasLeader: true, isWhole: true }],
        caption: () =>
          'You can turn a rule of Raft off, to see why it exists. Next, the command “rule fsync off” lets all nodes leave out fsync. A client then writes the price 2.',
        result: () => 'The client got its OK, and every node has the price 2.',
        act: async () => {
          await stage.run('rule fsync off', `put ${KEY} 2`);
          await stage.settle();
          leader = leaderOf(await stage.status());
        },
      },
      {
        claims: () => [{ node: leader, is: 'leader' }, { isWhole: true }],
        question: {
          text: () =>
            'Every node has the price 2 in its log. Will that write survive the next power failure?',
          answer: false,
          belief: 'a write is safe once a majority has it',
        },
        caption: () =>
          'The entry is only in memory, and all nodes can lose their memory together. Next, the power fails again.',
        result: () => 'The write is lost: a read returns 1. Type :rule to list all rules.',
        act: async () => {
          await cutPower(stage);
          await stage.read(KEY, '1');
        },
      },
    ];
  },
};
