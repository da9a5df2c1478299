/**
 * The chapters about what a cluster needs to run for years: snapshots, and changes of its members.
 *
 * @module
 */
import { DISSERTATION, type RuleChapter } from './chapter.ts';
import { ANSWERED, attempt, call, elect, inStep, PRICE_IS_5, QUIET } from './story.ts';

export const UPKEEP_CHAPTERS: readonly RuleChapter[] = [
  {
    name: 'no-snapshot-for-the-slow',
    title: 'Must the log grow forever?',
    text: [
      'The log gains an entry with every write, although the data is still one price. So from time to time each node saves its data to a file, a {snapshot!snapshot}, and deletes the entries that the snapshot covers. A snapshot covers only applied entries. It keeps the index and the term of its last entry, because the next AppendEntries is checked against them.',
      'Now a follower can be so far behind that the leader has already deleted the entries that it needs.',
    ],
    rule: {
      title: 'Send snapshots',
      text: 'If the leader no longer has the next entry for a follower, it sends its snapshot with {word!InstallSnapshot}. The follower replaces its data and its log with it.',
      without: 'The leader sends only entries, never its snapshot.',
      paper: 'section 7',
      kept: 'n2 caught up from the snapshot, and was there when the majority needed it. Client A got its OK.',
    },
    legend: ['snapshot', 'committed', 'uncommitted', 'down'],
    story: {
      setting: { nodes: 3 },
      setup: PRICE_IS_5,
      steps: [
        {
          say: 'n2 crashes, and misses two writes.',
          run: ['kill 2', ...call('n0> SET price 6'), ...call('n0> SET price 7'), inStep()],
        },
        {
          say: 'n0 and n1 each save the price 7 in a snapshot, and delete entries 1 to 4.',
          run: ['snapshot 0', 30, 'snapshot 1', 30],
        },
        {
          say: {
            on: 'n2 restarts, and needs entry 3. n0 has deleted it, and sends its snapshot instead.',
            off: 'n2 restarts, and needs entry 3. n0 has deleted it, so n2 stays behind. Nobody notices yet.',
          },
          run: ['revive 2', { ...inStep(), atMostMs: 350 }],
        },
        {
          say: {
            on: 'n1 crashes. Client A sets the price to 9. n2 stores entry 5 after its snapshot, and that makes a majority.',
            off: 'n1 crashes. Client A sets the price to 9. n2 lacks entries 3 and 4, and cannot store entry 5. So there is no majority.',
          },
          run: ['kill 1', 'n0> SET price 9', { ...ANSWERED, atMostMs: 250 }],
        },
      ],
    },
    after: [
      'A snapshot also speeds up a restart: the node loads it, and applies only the newer entries. The snapshot must contain the whole state, including the serial numbers of the commands.',
    ],
  },
  {
    name: 'members-change-at-once',
    title: 'How does a cluster change its size?',
    text: [
      'Machines wear out, so the list of {members!members} must be able to change. That list defines what a majority is, and the nodes cannot all switch to a new one at the same instant. For a while some count by the old list, and some by the new one. If the lists differ too much, their majorities need not share a node.',
      'A change is therefore an entry in the log. A new node first copies the log as a {word!learner}, which does not count for majorities. A second entry makes it a member. The figure shows these entries as `learn n4` and `add n4`, a removal as `drop n4`, and the members that each node knows beside its log.',
    ],
    rule: {
      title: 'Change one member at a time',
      text: 'The members change by one node at a time. The next change waits until the previous one is committed.',
      without: 'The leader switches to any new list at once.',
      paper: 'section 6, figure 10',
      kept: 'Client C read 5, and client A still waits. Two of five nodes could not declare themselves a majority.',
    },
    legend: ['members', 'committed', 'uncommitted', 'term', 'cut'],
    story: {
      setting: { nodes: 4, spares: 1 },
      setup: PRICE_IS_5,
      steps: [
        {
          say: 'An operator adds n4. Entry 3 makes it a learner. When it has caught up, entry 6 makes it the fifth member. An empty entry confirms each change.',
          run: [
            'add 4',
            { until: ({ nodes }) => nodes.length === 5 && nodes.every(({ voters }) => voters === 5) },
            inStep(),
          ],
        },
        {
          say: {
            on: 'The network splits. The operator believes that n3 and n4 are dead, and removes both. The first removal finds no majority, so the second waits.',
            off: 'The network splits. The operator believes that n3 and n4 are dead, and removes both. n0 counts by the new list at once: two of three suffice.',
          },
          run: ['partition 0,1 | 2,3,4', 30, 'remove 3 force', 'remove 4 force', QUIET, 20],
        },
        {
          say: {
            on: 'Client A sets the price to 9. Two of five nodes have the entry, so the client waits.',
            off: 'Client A sets the price to 9. n0 and n1 are a majority of the new list, so the client gets OK.',
          },
          run: attempt('n0> SET price 9'),
        },
        {
          say: 'n2, n3 and n4 have heard of no removal. They are a majority of the old list, and elect n2.',
          run: elect(2),
        },
        { say: 'Client C reads the price at n2.', run: call('n2> GET price') },
      ],
    },
    after: [
      `If two lists differ by one node, their majorities always overlap. This way comes from chapter 4 of [Ongaro’s dissertation](${DISSERTATION}). The paper itself allows any change, through a phase called {word!joint consensus}: during it, every decision needs a majority of the old list and a majority of the new one.`,
      'In the paper, a node counts by a new list as soon as the entry is in its log. The store in this figure waits until the entry is committed.',
      'The leader can be removed too. In the paper, it adds the entry like any other, and leads until that entry is committed. Then it steps down, and the remaining members elect a new leader. This store hands the leadership over first.',
    ],
  },
];
