/**
 * Scene: a node is so far behind that the leader's log no longer contains all missing entries.
 *
 * @module
 */
import { followersOf, leaderOf, raftOf, type Scene, SceneFailure, type Stage } from './stage.ts';

/** Each round writes twice as much as the one before, because a cluster keeps up to 5,000 entries after a snapshot. */
const FIRST_ROUND_WRITES = 45;
/** Maximum number of rounds. Together they write more entries than any setting keeps after a snapshot. */
const MAX_ROUNDS = 8;

/** Sends one write at a time, because concurrent writes would share a log entry. */
async function writeMany(stage: Stage, round: number): Promise<void> {
  const writes = FIRST_ROUND_WRITES * 2 ** (round - 1);
  const before = writes - FIRST_ROUND_WRITES;
  for (let write = 1; write <= writes; write++) await stage.run(`put tour:count ${before + write}`);
}

export const SNAPSHOT: Scene = {
  name: 'snapshot',
  title: 'Catching up by snapshot',
  minNodes: 3,
  panel: 'log',
  visible: ['logs', 'snapshots'],
  key: 'tour:count',
  end: 'the node that was down has received the data of the others as a snapshot',
  play: stage => {
    let away = 0;
    let leader = 0;
    let last = 0;
    let snapshot = 0;
    return [
      {
        caption: () =>
          'A log cannot grow forever. Next, one node is killed, and the others continue without it.',
        result: () => `n${away} is down. Its log ends at index ${last}.`,
        act: async () => {
          await stage.restore();
          const status = await stage.status();
          leader = leaderOf(status);
          away = followersOf(status).at(-1) ?? 0;
          await stage.run(`kill ${away}`);
          last = raftOf(status, away).lastIndex;
        },
      },
      {
        claims: () => [{ node: away, is: 'down', lastIndex: last }],
        caption: () =>
          'Next, a client writes many times. Then the leader saves a snapshot: a copy of all its keys and values. It deletes its oldest ' +
          'entries, and keeps the recent ones for followers that are only a little behind (Raft paper, §7).',
        result: () =>
          `The leader has a snapshot up to index ${snapshot}, and has deleted the first entries that n${away} needs.`,
        act: async () => {
          for (let round = 1; ; round++) {
            await writeMany(stage, round);
            await stage.settle();
            const status = await stage.status();
            leader = leaderOf(status);
            await stage.run(`snapshot ${leader}`);
            // An earlier snapshot may be the last one reported. The leader will send the newest.
            await stage.until(`snapshot of ${leader} >= ${raftOf(status, leader).applied}`);
            const { firstIndex, snapshotIndex } = raftOf(await stage.status(), leader);
            snapshot = snapshotIndex;
            if (firstIndex > last + 1) return;
            if (round === MAX_ROUNDS) throw new SceneFailure('the leader keeps its whole log');
          }
        },
      },
      {
        claims: () => [
          { node: leader, is: 'leader', snapshotIndex: snapshot },
          { node: away, is: 'down' },
        ],
        caption: () =>
          `Next, n${away} restarts. The leader’s log no longer contains the missing entries. The leader therefore sends its snapshot up to ` +
          `index ${snapshot}, and then the entries after it.`,
        result: () =>
          `n${away} has received the snapshot, and has caught up: its log ends at the same index as the others.`,
        act: async () => {
          await stage.run(`revive ${away}`);
          await stage.until(`snapshot of ${away} > ${last}`);
          await stage.until('converged');
        },
      },
      {
        claims: () => [{ node: away, is: 'follower', snapshotIndex: snapshot }],
        caption: () =>
          `n${away} now has the same data as the others, although it never received the deleted entries.`,
        visible: ['logs', 'values'],
        result: () => 'All nodes have the value of the last write.',
        act: () => stage.run(`expect snapshot of ${away} > ${last}`, 'expect state hashes equal'),
      },
    ];
  },
};
