/**
 * Scene: diverged logs become equal again (figure 7 of the Raft paper).
 *
 * @module
 */
import { writeAlone } from './moves.js';
import { leaderOf, membersOf, raftOf, type Scene } from './stage.js';

const ORPHANS = 4;
const NUMBERS = Array.from({ length: ORPHANS }, (_, at) => at + 1);

export const REPLICATION: Scene = {
  name: 'log-repair',
  title: 'Logs that differ (figure 7)',
  minNodes: 3,
  panel: 'log',
  visible: ['logs', 'lengths'],
  key: 'tour:log',
  end: 'all logs are equal, and only entries that were never acknowledged are gone',
  play: stage => {
    let old = 0;
    let behind: number | null = null;
    let next = 0;
    let end = 0;
    let hasOrphans = false;
    return [
      {
        caption: () =>
          'A new leader appends an empty entry to its log, and then one entry per write. It sends each entry to all nodes. When a majority has an entry of the current term, ' +
          'the entry is committed and the client gets its reply. Next, a client writes a few times.',
        result: () => `All nodes have the same ${end} entries, and all of them are committed.`,
        act: async () => {
          await stage.restore(...NUMBERS.map(number => `put tour:log ${number}`));
          const status = await stage.status();
          old = leaderOf(status);
          end = raftOf(status, old).lastIndex;
        },
      },
      {
        claims: () => [{ committed: end, isWhole: true }],
        entry: () => ({ node: old, index: hasOrphans ? end + 1 : end }),
        caption: () =>
          `Next, a filter drops the messages that carry the entries of n${old} (AppendEntries). Another prevents elections (PreVote). ` +
          `${ORPHANS} more writes stay uncommitted at the end ` +
          'of the leader’s log, and their clients wait.',
        result: () => `Only n${old} has the entries from ${end + 1} on. They are not committed.`,
        act: async () => {
          const writes = NUMBERS.map(number => `put tour:log "lost ${number}"`);
          const { node, index } = await writeAlone(stage, writes, { isReady: true });
          old = node;
          end = index - 1;
          const others = membersOf(await stage.status()).filter(member => member.node !== old);
          if (others.length >= 4) behind = others.at(-1)?.node ?? null;
          hasOrphans = true;
        },
      },
      {
        claims: () => [{ node: old, uncommitted: end + 1 }],
        entry: () => ({ node: old, index: end + 1 }),
        caption: () =>
          `Next, n${old} will be cut off${behind === null ? '' : `, and so will n${behind}, which will miss entries`}. The majority elects a new leader. ` +
          'The new entries have the same indexes as the uncommitted ones in the log of the old leader.',
        result: () => `n${next} leads the majority, and has committed other entries at the same indexes.`,
        act: async () => {
          await stage.run(`isolate ${behind === null ? old : `${old},${behind}`}`);
          await stage.allowElections();
          next = await stage.successorOf(old);
          for (const value of ['a', 'b', 'c', 'd', 'e']) await stage.run(`put tour:log ${value}`);
          await stage.givenUpBy(old, 'tour:log');
          await stage.run('put tour:log f', 'wait 400ms');
        },
      },
      {
        claims: () => [
          { node: old, isCutOff: true, uncommitted: end + 1 },
          { node: next, is: 'leader' },
        ],
        question: {
          text: () =>
            `n${old} is still cut off. It has entries from ${end + 1} on that the new leader, n${next}, does not have. Will n${old} delete them from its log when the links heal?`,
          answer: true,
          belief: 'an entry in a log stays there',
        },
        entry: () => ({ node: old, index: end + 1 }),
        caption: () =>
          `Next, the links heal. For each follower, n${next} finds the last entry that both logs share (§5.3). The follower deletes its entries ` +
          `after it and receives those of the leader. Watch the log of n${old}.`,
        result: () => `n${old} has replaced its uncommitted entries with those of n${next}.`,
        act: async () => {
          await stage.run('heal');
          await stage.until('converged');
          await stage.run('expect value of tour:log is f', 'expect state hashes equal');
          await stage.see('equal logs', status => {
            const leader = leaderOf(status);
            const tail = raftOf(status, leader).tailTerms.slice(-20).join(' ');
            return membersOf(status).every(
              ({ node }) => raftOf(status, node).tailTerms.slice(-20).join(' ') === tail,
            );
          });
        },
      },
    ];
  },
};
