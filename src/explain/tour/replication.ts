/**
 * Scene: diverged logs become equal again (figure 7 of the Raft paper).
 *
 * @module
 */
import { writeAlone } from './moves.ts';
import { followersOf, leaderOf, membersOf, raftOf, type Scene } from './stage.ts';

/** A small screen has room for three calls: two lost writes, and the one that replaces them. */
const NUMBERS = [1, 2];

export const REPLICATION: Scene = {
  name: 'log-repair',
  title: 'Logs that differ (Raft paper, figure 7)',
  minNodes: 3,
  panel: 'log',
  visible: ['logs', 'lengths'],
  key: 'tour:log',
  end: 'all logs are equal, and only entries that were never committed are gone',
  play: stage => {
    let old = 0;
    let behind: number | null = null;
    let next = 0;
    let end = 0;
    let hasOrphans = false;
    return [
      {
        caption: () =>
          'The leader appends each write to its log, and sends the entry to all nodes. The client gets its OK when the entry is committed. ' +
          'The position of an entry in the log is its index. Next, a client writes twice.',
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
          `Next, a filter in the network drops the messages that carry the entries of n${old} (AppendEntries). Another filter drops all ` +
          'pre-votes (PreVote), so that no election starts. Two more writes arrive, and their clients wait.',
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
          `Next, n${old} is cut off from all other nodes${behind === null ? '' : `, and so is n${behind}`}. A leader that hears from no majority ` +
          'steps down: it stops leading. The majority elects a new leader, and a client writes there. Then another node takes over.',
        result: () =>
          `n${next} leads, and has committed other entries at the same indexes. The clients of n${old} got no OK: their outcome is unknown.`,
        act: async () => {
          await stage.run(`isolate ${behind === null ? old : `${old},${behind}`}`);
          await stage.allowElections();
          next = await stage.successorOf(old);
          await stage.givenUpBy(old, 'tour:log');
          await stage.run('put tour:log kept');
          // A leader first offers what follows its log at its election. That fits the old log, unless a later leader makes the offer.
          const heir = followersOf(await stage.status()).find(node => node !== old && node !== behind);
          await stage.run(`try transfer ${heir}`, 'wait 400ms');
          next = await stage.successorOf(old);
        },
      },
      {
        claims: () => [
          { node: old, isCutOff: true, uncommitted: end + 1 },
          { node: next, is: 'leader' },
        ],
        question: {
          text: () =>
            `n${old} is still cut off. It has entries from ${end + 1} on that the new leader, n${next}, does not have. Will n${old} delete them from its log when the network heals?`,
          answer: true,
          belief: 'an entry in a log stays there',
        },
        entry: () => ({ node: old, index: end + 1 }),
        caption: () =>
          `Next, the network heals. If a follower rejects its offer, n${next} goes back to the last entry that both share. The follower deletes its entries ` +
          'after that one, and receives those of the leader (Raft paper, §5.3).',
        result: () => `n${old} has replaced both “lost” entries with those of n${next}.`,
        act: async () => {
          await stage.run('heal');
          await stage.until('converged');
          await stage.run('expect value of tour:log is kept', 'expect state hashes equal');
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
