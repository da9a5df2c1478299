/**
 * The chapters about the log: what a follower accepts, removes and applies, and what a leader may count.
 *
 * @module
 */
import { RAFT_RULES } from '../../../src/contract/raft-rules.ts';
import type { RuleChapter } from './chapter.ts';
import { attempt, call, elect, inStep, leads, nodeIn, onItsWay, PRICE_IS_5, QUIET } from './story.ts';

export const LOG_CHAPTERS: readonly RuleChapter[] = [
  {
    name: 'ack-before-sync',
    title: 'What does “stored” mean?',
    text: [
      'For each follower, the leader notes the highest index that this follower has confirmed: its {match!matchIndex}. It commits by counting these marks.',
      'The count is only as good as each confirmation. A follower that confirms from memory is faster, until its power fails.',
    ],
    rule: {
      ...RAFT_RULES['sync-before-ack'],
      kept: 'Client B read 5. Client A lost its connection without an OK, so it knows that its write may not have happened.',
    },
    legend: ['match', 'committed', 'uncommitted', 'term', 'down', 'cut'],
    story: {
      setting: { nodes: 3 },
      setup: PRICE_IS_5,
      steps: [
        { say: 'n2 is cut off, and the disk of n1 is slow.', run: ['isolate 2', 'disk 1 slow 2s', 30] },
        {
          say: {
            on: 'Client A sets the price to 9. n1 waits for its disk, so its matchIndex stays, and the client waits too.',
            off: 'Client A sets the price to 9. n1 confirms at once, its matchIndex moves, and the client gets OK.',
          },
          run: attempt('n0> SET price 9'),
        },
        {
          say: 'n0 and n1 lose power. Only n1 restarts, without the entry. It has no data until it learns again which entries are committed.',
          run: ['kill 0,1', 50, 'disk 1 ok', 'revive 1', 30],
        },
        {
          say: 'n2 is connected again, and elects n1. n1 commits its no-op, and rebuilds its data from its log.',
          run: ['heal', ...elect(1)],
        },
        { say: 'Client B reads the price.', run: call('n1> GET price') },
      ],
    },
    after: ['With the rule, even a power failure of all nodes at once loses no acknowledged write.'],
  },
  {
    name: 'commit-on-append',
    title: 'When may a follower apply an entry?',
    text: [
      'An entry in a log is {uncommitted:only a proposal}, and a later leader may replace it. But a command that was applied and answered cannot be taken back.',
      'To see a follower’s data, we let a client talk to one. In the paper, a follower sends such a client to the leader. Here it {word!forwards} the command instead, and answers when it has applied the entry itself.',
    ],
    rule: {
      ...RAFT_RULES['apply-after-commit'],
      kept: 'Client C read 5. Client B still waits, and no node has applied its write.',
    },
    legend: ['committed', 'uncommitted', 'term', 'cut'],
    story: {
      setting: { nodes: 5 },
      setup: PRICE_IS_5,
      steps: [
        { say: 'The network splits. The leader n0 reaches only n1.', run: [20, 'partition 0,1 | 2,3,4', 30] },
        {
          say: {
            on: 'Client B sets the price to 9 at n1, which forwards the command. Two of five nodes have the entry, so the client waits.',
            off: 'Client B sets the price to 9 at n1, which forwards the command. n1 applies the entry when it arrives, and answers OK.',
          },
          run: attempt('n1> SET price 9'),
        },
        { say: 'The other three nodes are a majority. They elect n2.', run: elect(2) },
        { say: 'Client C reads the price at the new leader.', run: call('n2> GET price') },
      ],
    },
    after: ['A follower cannot see how many other nodes have an entry. Only the leader can count them.'],
  },
  {
    name: 'ignore-prev-log-term',
    title: 'How does a log get repaired?',
    text: [
      'A leader that crashes may have entries that no other node has. Later leaders put other entries at the same indexes. When the node returns, its log must be repaired.',
      'For each follower, the leader guesses where to continue: the {next!nextIndex}. Each {append:AppendEntries} also names the index and the term of the entry just before that place, `prevLogIndex` and `prevLogTerm`. If the follower has another entry there, or none, it refuses. The leader then steps back and tries again, until they agree. From there on, its entries replace the follower’s.',
    ],
    rule: {
      title: 'Check the preceding entry',
      text: 'A follower refuses AppendEntries unless its own log has the preceding entry, with the same index and the same term.',
      without: 'A follower checks only that its log is long enough.',
      paper: 'section 5.3',
      kept: 'Both clients read 5. The write without an OK is gone from every log.',
    },
    legend: ['next', 'committed', 'uncommitted', 'term', 'down', 'cut'],
    story: {
      setting: { nodes: 3 },
      setup: PRICE_IS_5,
      steps: [
        {
          say: 'n0 is cut off. Client A sets the price to 9. n0 adds the entry at index 3, and crashes before anybody else has it.',
          run: ['isolate 0', ...attempt('n0> SET price 9'), 'kill 0', 'heal', 20],
        },
        {
          say: 'n1 wins term 2, and puts its no-op at index 3. Then n2 wins term 3. Its nextIndex for n0 is 4.',
          run: [...elect(1), ...elect(2)],
        },
        {
          say: {
            on: 'n0 restarts. Its entry 3 is not of term 2, so it refuses entry 4. The leader steps back to index 3, and replaces the entry.',
            off: 'n0 restarts. Its log is long enough, so it keeps its stale entry 3, adds entry 4, and applies both.',
          },
          run: ['revive 0', inStep()],
        },
        {
          say: 'n0 wins term 4. Client A reads the price there.',
          run: [...elect(0), ...call('n0> GET price')],
        },
        {
          say: 'n2 wins term 5. Client C reads the price there.',
          run: [...elect(2), ...call('n2> GET price')],
        },
      ],
    },
    after: [
      'Nobody got an OK for 9, so that write was free to vanish. But once client A had read it, it had to stay.',
      'A follower accepts an entry only if the entry before it matches. The same was true for that earlier entry. So if two logs agree on one entry, they agree on all earlier ones.',
    ],
  },
  {
    name: 'truncate-on-any-append',
    title: 'What if a message arrives late?',
    text: [
      'To repair its log, a follower has to delete entries. The simplest way is to delete every entry after `prevLogIndex`, and then to add the entries of the message.',
      'But the network can delay a message, and let newer ones overtake it. An old message carries fewer entries than the follower has confirmed since.',
    ],
    rule: {
      ...RAFT_RULES['truncate-on-conflict'],
      kept: 'Client A read 9, the last acknowledged write.',
    },
    legend: ['append', 'committed', 'uncommitted', 'term', 'down', 'cut'],
    story: {
      setting: { nodes: 3 },
      setup: PRICE_IS_5,
      steps: [
        {
          say: 'n2 is cut off, and n1 wins term 2. The network delays the AppendEntries with its no-op.',
          run: [
            'isolate 2',
            'timeout 1',
            onItsWay('RequestVoteReply', 0, 1),
            15,
            'delay 1 0 260ms',
            'reorder 1 0 1',
            leads(1),
            'delay 1 0 0',
            'reorder 1 0 0',
            20,
          ],
        },
        {
          say: 'Client B sets the price to 9. n1 sends both entries in a new message, which overtakes the old one. n0 confirms them, and client B gets OK.',
          run: call('n1> SET price 9'),
        },
        {
          say: {
            on: 'n1 crashes. The late message reaches n0. Nothing conflicts, so n0 keeps its log.',
            off: 'n1 crashes. The late message reaches n0, and n0 deletes the entry after the no-op: the new price.',
          },
          run: ['kill 1', QUIET],
        },
        { say: 'n2 is connected again, and elects n0.', run: ['heal', ...elect(0)] },
        { say: 'Client A reads the price.', run: call('n0> GET price') },
      ],
    },
    after: [
      'With the rule, a message that comes late or twice changes nothing. That is why the leader may simply send again whatever was not confirmed.',
    ],
  },
  {
    name: 'commit-old-term',
    title: 'When is an old entry safe?',
    text: [
      'This is the subtlest rule. A new leader may find an entry of an earlier {term:term} in its log, and copy it to a majority. The entry looks as safe as any other.',
      'But voters compare the term of the last entry first. A node whose entry at that index has a later term can still win an election, and will then replace all copies. This is figure 8 of the paper, with three nodes in place of five. Each AppendEntries carries one entry here.',
    ],
    rule: {
      ...RAFT_RULES['commit-own-term'],
      kept: 'Client C read 5. The entry was on a majority and was still replaced, but client A never got an OK for it.',
    },
    legend: ['match', 'committed', 'uncommitted', 'term', 'down', 'cut'],
    story: {
      setting: { nodes: 3, sendsSingleEntries: true },
      setup: PRICE_IS_5,
      steps: [
        {
          say: 'n0 is cut off. Client A sets the price to 9, and the entry of term 1 stays on n0.',
          run: ['isolate 0', ...attempt('n0> SET price 9')],
        },
        {
          say: 'n2 wins term 2, and puts its no-op at the same index. Its link fails before it can send the entry, and it crashes.',
          run: ['timeout 2', onItsWay('RequestVoteReply', 1, 2), 15, 'isolate 2', QUIET, 'kill 2', 20],
        },
        {
          say: 'All links work again. n0 learns of term 2, and wins term 3. Its no-op gets index 4.',
          run: ['heal', { until: facts => nodeIn(facts, 0)?.term === 2 }, 'timeout 0', leads(0)],
        },
        {
          say: {
            on: 'n0 copies its old entry to n1. Then their link fails. A majority has the entry, but it is of term 1, so the client waits.',
            off: 'n0 copies its old entry to n1. Then their link fails. A majority has the entry, so n0 commits it and answers OK.',
          },
          run: [{ until: facts => nodeIn(facts, 1)?.last === 3 }, 15, 'isolate 0', QUIET],
        },
        {
          say: 'n0 crashes, and n2 restarts. n1 has already voted in term 3, so n2 tries again in term 4. Its last entry has the later term, and it wins.',
          run: ['kill 0', 'revive 2', 'heal', 20, 'timeout 2', QUIET, 'timeout 2', leads(2)],
        },
        {
          say: 'n2 replaces the entry on n1 with its own. Client C reads the price.',
          run: [QUIET, ...call('n2> GET price')],
        },
      ],
    },
    after: [
      'Suppose that the no-op of term 3 reaches n1 too. Then n1 refuses n2, and the old entry is safe. This is what the no-op is for: with it, a new leader commits the entries of earlier terms without waiting for a client’s write.',
    ],
  },
];
