/**
 * Scene against the misconception that a committed entry is on all nodes.
 *
 * @module
 */

import { nodeNames } from '../../base/display/format.ts';
import type { Claim } from './claims.ts';
import { nodesAre } from './moves.ts';
import { followersOf, membersOf, type Scene } from './stage.ts';

export const NOT_EVERYWHERE: Scene = {
  name: 'not-everywhere',
  title: 'A write while nodes are down',
  minNodes: 3,
  panel: 'log',
  visible: ['logs', 'values'],
  key: 'tour:majority',
  end: 'a write got its OK while some nodes were down, and now they have it, too',
  play: stage => {
    let dead: readonly number[] = [];
    let alive: readonly number[] = [];
    /** Index of the written entry. */
    let written = 0;
    const lacking = (): readonly Claim[] => [
      { committed: written },
      ...dead.map((node): Claim => ({ node, is: 'down', lacks: written })),
    ];
    return [
      {
        caption: () =>
          'The leader copies each write to its followers. Next, some of the followers will be killed.',
        result: () => `${nodeNames(alive)} still run.`,
        act: async () => {
          await stage.restore();
          const status = await stage.status();
          dead = followersOf(status).slice(status.quorum - 1);
          alive = membersOf(status).flatMap(({ node }) => (dead.includes(node) ? [] : node));
          await stage.run(`kill ${dead.join(',')}`);
        },
      },
      {
        claims: () => dead.map(node => ({ node, is: 'down' })),
        question: {
          text: () =>
            `${nodesAre(dead)} down, and a client is about to write. Must the client wait for its reply until all nodes have the write?`,
          answer: false,
          belief: 'committed means everywhere',
        },
        entry: () => (written === 0 ? null : { node: alive[0] ?? 0, index: written }),
        caption: () =>
          `${nodesAre(dead)} down; ${nodeNames(alive)} are exactly a majority. Next, a client writes.`,
        result: () => `The client got its OK. Only ${nodeNames(alive)} have entry ${written}.`,
        act: async () => {
          const before = await stage.status();
          await stage.run('put tour:majority enough');
          // The reports of the nodes can be older than the reply.
          await stage.until(`commit > ${before.commit}`);
          for (const node of alive) await stage.until(`value of tour:majority at ${node} is enough`);
          written = (await stage.status()).commit;
        },
      },
      {
        claims: lacking,
        caption: () =>
          'The write is safe. Any two majorities share a node, so every later leader needs the vote of a node that has the entry. ' +
          'That node refuses a candidate that lacks the entry (Raft paper, §5.4.1). Next, a client reads.',
        result: () => 'A read returns “enough”, although not all nodes have it.',
        act: () => stage.read('tour:majority', 'enough'),
      },
      {
        claims: lacking,
        caption: () =>
          `Next, ${nodeNames(dead)} ${dead.length === 1 ? 'restarts' : 'restart'}, and the leader sends the missing entries.`,
        result: () => 'All nodes run, and all have the value.',
        act: async () => {
          await stage.restore();
          for (const node of dead) await stage.run(`expect value of tour:majority at ${node} is enough`);
        },
      },
    ];
  },
};
