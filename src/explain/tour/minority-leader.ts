/**
 * Scene: a partition separates the leader from the majority.
 *
 * @module
 */
import { nodeNames } from '../../base/display/format.ts';
import { cutOffLeader, nodesAre } from './moves.ts';
import { raftOf, type Scene } from './stage.ts';

export const MINORITY_LEADER: Scene = {
  name: 'minority-leader',
  title: 'A leader in the minority',
  minNodes: 3,
  panel: 'nodes',
  visible: ['logs', 'terms', 'values'],
  key: 'tour:side',
  end: 'the write of the majority remains, and the write of the minority never got an OK',
  play: stage => {
    let old = 0;
    let minority: readonly number[] = [];
    let next = 0;
    let written = 0;
    return [
      {
        caption: () =>
          'Next, a client writes “before”. Then a partition splits the network into two sides that cannot reach each other. The leader is on ' +
          'the smaller side, the minority. Its clock is slowed down, so it is late to notice that no majority replies.',
        result: () => `${nodesAre(minority)} cut off. n${old} still considers itself the leader.`,
        act: async () => {
          await stage.restore('put tour:side before');
          minority = await cutOffLeader(stage);
          old = minority[0] ?? 0;
        },
      },
      {
        claims: () => [{ node: old, is: 'leader', isCutOff: true }],
        question: {
          text: () =>
            `n${old} still considers itself the leader, but cannot reach a majority. Will it append the next write to its log?`,
          answer: true,
          belief: 'a leader appends only writes that it can commit',
        },
        caption: () =>
          `${minority.length === 1 ? `n${old} is alone` : `${nodeNames(minority)} are no majority`}. Next, n${old} appends a write to its log, but cannot commit it. ` +
          'The client has to wait.',
        result: () =>
          `n${old} has appended the write, but has not committed it. The majority has elected n${next}, which begins its term with an empty entry.`,
        act: async () => {
          written = raftOf(await stage.status(), old).lastIndex + 1;
          stage.start(`try via ${old} put tour:side minority`);
          await stage.until(`last of ${old} >= ${written}`);
          next = await stage.successorOf(old);
        },
      },
      {
        claims: () => [
          { node: old, is: 'leader', uncommitted: written },
          { node: next, is: 'leader' },
        ],
        caption: () =>
          `Of the two leaders, only n${next} can commit. Next, a client writes there, which makes the other side’s value “old”. ` +
          `Then the clock of n${old} runs again, so n${old} notices the partition and steps down.`,
        result: () =>
          `n${next} has committed a write. n${old} refuses clients, and the outcome of its write is unknown.`,
        act: async () => {
          await stage.run(`via ${next} put tour:side majority`, `clock ${old} 0`);
          await stage.until(`node ${old} is not leader`);
          await Promise.all([
            stage.run(`expect unavailable via ${old}`, `try via ${old} get tour:side`),
            stage.givenUpBy(old, 'tour:side'),
          ]);
        },
      },
      {
        claims: () => [{ node: old, isCutOff: true, uncommitted: written }],
        visible: ['logs', 'values'],
        caption: () =>
          'Next, the partition ends. The minority follows the new leader and receives the writes of the majority.',
        result: () => `n${old} has replaced its uncommitted entry with the entries of the majority.`,
        act: async () => {
          await stage.restore();
          await stage.run('expect value of tour:side is majority', 'expect state hashes equal');
        },
      },
    ];
  },
};
