/**
 * Scene against the misconception that a leader may read from its own memory.
 *
 * @module
 */
import type { CommandResult } from '../../cluster/control/handle.ts';
import { cutOffLeader, nodesAre } from './moves.ts';
import { type Scene, SceneFailure } from './stage.ts';

export const OWN_MEMORY: Scene = {
  name: 'own-memory',
  title: 'A read at a leader that is cut off',
  minNodes: 3,
  panel: 'nodes',
  visible: ['terms', 'values'],
  key: 'tour:balance',
  end: 'the old leader still had the old value in memory, but did not return it to any client',
  play: stage => {
    let old = 0;
    let next = 0;
    let minority: readonly number[] = [];
    let read: Promise<CommandResult> | null = null;
    return [
      {
        caption: () =>
          'Next, a client writes a balance of 100. Then the leader will be cut off from the majority. Its clock almost stands still, so it does not notice that.',
        result: () =>
          `${nodesAre(minority)} cut off, with a balance of 100. n${old} still considers itself the leader.`,
        act: async () => {
          await stage.restore('put tour:balance 100');
          minority = await cutOffLeader(stage);
          old = minority[0] ?? 0;
        },
      },
      {
        claims: () => [{ node: old, is: 'leader', isCutOff: true }],
        question: {
          text: () =>
            `n${old} still considers itself the leader, and has a balance of 100 in memory. A client is about to read the balance. Will ` +
            `n${old} wait for other nodes before it replies?`,
          answer: true,
          belief: 'a leader may read from its own memory',
        },
        caption: () =>
          `Next, the others elect a new leader, and the balance changes to 90. n${old} still has 100 in memory. A client reads the balance from ` +
          `n${old}.`,
        result: () =>
          `n${next} has changed the balance to 90. n${old} still considers itself the leader, but has not returned its 100.`,
        act: async () => {
          next = await stage.successorOf(old);
          await stage.run(`via ${next} put tour:balance 90`, `expect value of tour:balance at ${old} is 100`);
          read = stage.ask(`via ${old} get tour:balance`);
          await stage.run('wait 300ms', `expect node ${old} is leader`);
        },
      },
      {
        claims: () => [{ node: old, is: 'leader', isCutOff: true }],
        caption: () =>
          'Before a leader answers a read, a majority (a quorum) must confirm that it still leads (Raft paper, §8). ' +
          `n${old} gets no such confirmation, so the read waits. Next, the clock of n${old} runs again.`,
        result: () => `n${old} has stepped down. It replied with an error, and not with its 100.`,
        act: async () => {
          await stage.run(`clock ${old} 0`);
          const result = await read;
          if (result?.kind === 'done') throw new SceneFailure(`n${old} answered ${result.text}`);
          await stage.until(`node ${old} is not leader`);
          await stage.run(`expect value of tour:balance at ${next} is 90`);
        },
      },
      {
        claims: () => [{ node: old, isCutOff: true }],
        caption: () => `Next, the partition ends. n${old} hears from n${next} and receives the new balance.`,
        result: () => `n${old} follows the new leader, and has the balance of 90.`,
        act: async () => {
          await stage.restore();
          await stage.run(`expect value of tour:balance at ${old} is 90`);
        },
      },
    ];
  },
};
