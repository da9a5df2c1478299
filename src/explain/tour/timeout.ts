/**
 * Scene against the misconception that a write has failed if it timed out.
 *
 * @module
 */
import type { CommandResult } from '../../cluster/control/handle.ts';
import { leaderOf, membersOf, raftOf, type Scene, SceneFailure } from './stage.ts';

export const TIMEOUT: Scene = {
  name: 'timeout',
  title: 'A write without a reply',
  minNodes: 3,
  panel: 'log',
  visible: ['logs', 'terms', 'values'],
  key: 'tour:order',
  end: 'a write without a reply was executed',
  play: stage => {
    let old = 0;
    let next = 0;
    let index = 0;
    let reported: Promise<CommandResult> | null = null;
    return [
      {
        caption: () =>
          'Next, a client writes “open”, and then “placed”. All logs receive “placed”, but a filter drops the followers’ replies (AppendEntriesReply). ' +
          'Another filter prevents elections (PreVote).',
        entry: () => (index === 0 ? null : { node: old, index }),
        result: () => `All nodes have entry ${index}, but n${old} has not committed it.`,
        act: async () => {
          await stage.restore('put tour:order open');
          const status = await stage.status();
          old = leaderOf(status);
          const { lastIndex } = raftOf(status, old);
          index = lastIndex + 1;
          await stage.forbidElections();
          await stage.run(`filter * ${old} AppendEntriesReply`);
          reported = stage.ask(`via ${old} put tour:order placed`);
          for (const { node } of membersOf(status)) await stage.until(`last of ${node} > ${lastIndex}`);
        },
      },
      {
        claims: () => [{ node: old, lastIndex: index, uncommitted: index }],
        entry: () => ({ node: old, index }),
        caption: () =>
          `All nodes have the entry, but n${old} does not know that. It cannot commit the entry or reply to the client. Next, n${old} will be killed.`,
        result: () => `n${old} is down. The client got no OK: the outcome of its write is unknown.`,
        act: async () => {
          await stage.run(`expect value of tour:order at ${old} is open`, `kill ${old}`, 'heal');
          const result = await reported;
          if (result?.kind === 'done') throw new SceneFailure('the write was acknowledged');
        },
      },
      {
        claims: () => [{ node: old, is: 'down', uncommitted: index }],
        question: {
          text: () =>
            `n${old} is down and has not committed the write. The client got no OK. Will a later read return the value of this write?`,
          answer: true,
          belief: 'a write without an OK has failed',
        },
        caption: () =>
          'Next, the others elect a new leader. That node has the entry. Then a client reads the key.',
        result: () => `n${next} leads, and the read returned “placed”, the value of that write.`,
        act: async () => {
          next = await stage.successorOf(old);
          await stage.read('tour:order', 'placed');
        },
      },
      {
        claims: () => [{ committed: index }, { node: old, is: 'down', uncommitted: index }],
        caption: () =>
          `The write did not fail: n${next} committed it together with the empty entry of its own term. A client without a reply cannot know that, ` +
          `and if it sends the write again, the write runs twice. Next, n${old} restarts.`,
        result: () => `n${old} runs again, and has the value too.`,
        act: async () => {
          await stage.restore();
          await stage.run('expect value of tour:order is placed');
        },
      },
    ];
  },
};
