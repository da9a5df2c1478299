/**
 * The chapters about commits by a majority, and about votes.
 *
 * @module
 */
import { RAFT_RULES } from '../../../src/contract/raft-rules.ts';
import type { RuleChapter } from './chapter.ts';
import {
  attempt,
  call,
  cutBetween,
  type Direction,
  elect,
  joinUp,
  nodeIn,
  onItsWay,
  PRICE_IS_5,
  QUIET,
  withRole,
} from './story.ts';

/** n0 and n1 can talk again. If n0 leads, its no-op gets committed. */
const REJOIN: readonly Direction[] = [
  ...joinUp(0, 1),
  { until: facts => nodeIn(facts, 0)?.role !== 'leader' || nodeIn(facts, 0)?.commit === 1 },
];

export const ELECTION_CHAPTERS: readonly RuleChapter[] = [
  {
    name: 'commit-without-quorum',
    title: 'Why not answer at once?',
    text: [
      'Waiting for a majority costs a round trip on every write. The {leader:leader} could answer as soon as the entry is in its own log, and copy it afterwards. Nearly always, nobody would notice.',
      'But the leader may be cut off at that very moment, and the others will carry on without it.',
    ],
    rule: {
      ...RAFT_RULES['commit-needs-majority'],
      kept: 'Client B read 5. Client A still waits, so it knows that its write may not have happened.',
    },
    legend: ['committed', 'uncommitted', 'term', 'cut'],
    story: {
      setting: { nodes: 3 },
      setup: PRICE_IS_5,
      steps: [
        {
          say: 'n0 leads. Every log has its no-op and the price 5. Now the network cuts n0 off.',
          run: [20, 'isolate 0', 40],
        },
        {
          say: {
            on: 'Client A sets the price to 9. The entry reaches nobody, so n0 does not answer.',
            off: 'Client A sets the price to 9. The entry reaches nobody, but n0 answers OK.',
          },
          run: attempt('n0> SET price 9'),
        },
        {
          say: 'n1 and n2 hear nothing from n0. They elect n1 for term 2, which begins with its own no-op.',
          run: elect(1),
        },
        { say: 'Client B reads the price at the new leader.', run: call('n1> GET price') },
      ],
    },
    after: [
      'Notice that the figure ends with two stars, also with the rule on. Nobody can tell n0 that it was replaced. That is harmless: the two lead in different terms, and only the newer one can reach a majority.',
    ],
  },
  {
    name: 'two-votes-in-a-term',
    title: 'Two candidates ask. Who gets the vote?',
    text: [
      'Two timers can run out at nearly the same time. Then two {candidate:candidates} ask for votes in the same term. Each needs a majority, the two majorities share a node, and everything depends on what this node does.',
    ],
    rule: {
      ...RAFT_RULES['vote-once'],
      text: 'A node votes for at most one candidate in a term, and remembers that candidate in {word!votedFor}.',
      kept: 'Term 1 had one leader. Client A read its own 5, and nobody promised client C anything.',
    },
    legend: ['candidate', 'vote', 'committed', 'uncommitted', 'cut'],
    story: {
      setting: { nodes: 3 },
      setup: cutBetween(0, 2),
      steps: [
        {
          say: {
            on: 'n0 and n2 cannot reach each other, and both ask n1 for its vote in term 1. n1 votes for the first.',
            off: 'n0 and n2 cannot reach each other, and both ask n1 for its vote in term 1. n1 votes for both.',
          },
          run: ['timeout 0', 8, 'timeout 2', QUIET],
        },
        {
          say: 'Client A sets the price to 5 at n0. n1 stores the entry, so it is committed.',
          run: call('n0> SET price 5'),
        },
        {
          say: {
            on: 'Client C sets the price to 9 at n2. n2 is still a candidate, so the client waits.',
            off: 'Client C sets the price to 9 at n2. n1 already has an entry with this index and term, and confirms it.',
          },
          run: attempt('n2> SET price 9'),
        },
        { say: 'Client A reads the price at n0.', run: call('n0> GET price') },
      ],
    },
    after: [
      'With one leader in a term, an index and a term together name exactly one entry. Nodes never compare commands, only these two numbers. Without the rule, n1 could not tell two different entries apart.',
    ],
  },
  {
    name: 'vote-not-stored',
    title: 'What must a voter remember?',
    text: [
      'A node can crash and be back while the election is still running. If votedFor was only in its memory, it now believes that it has not voted yet.',
      'This time the clients draw tickets. `INCR ticket` adds one to a counter and returns it, so no two clients should get the same number.',
    ],
    rule: {
      ...RAFT_RULES['store-vote'],
      kept: 'Term 1 had one leader, and ticket 1 has one owner. Client C still waits.',
    },
    legend: ['candidate', 'vote', 'committed', 'uncommitted', 'down', 'cut'],
    story: {
      setting: { nodes: 3 },
      setup: cutBetween(0, 2),
      steps: [
        {
          say: 'n0 cannot reach n2, but wins term 1 with the vote of n1. Then its link to n1 fails too.',
          run: ['timeout 0', onItsWay('RequestVoteReply', 1, 0), 15, ...cutBetween(0, 1), QUIET],
        },
        {
          say: {
            on: 'n1 crashes and restarts. Its disk says that it voted for n0.',
            off: 'n1 crashes and restarts. It has forgotten its vote.',
          },
          run: ['kill 1', 50, 'revive 1', 20],
        },
        {
          say: {
            on: 'n2 also wants to lead term 1. n1 refuses.',
            off: 'n2 also wants to lead term 1. n1 votes again, and term 1 has two leaders.',
          },
          run: ['timeout 2', QUIET],
        },
        {
          say: 'The link between n0 and n1 works again. Client A draws a ticket at n0.',
          run: [...REJOIN, ...call('n0> INCR ticket')],
        },
        {
          say: {
            on: 'Client C asks n2 for a ticket. n2 is still a candidate, so the client waits.',
            off: 'Client C draws a ticket at n2. n1 confirms this entry too, because index and term look the same.',
          },
          run: attempt('n2> INCR ticket'),
        },
      ],
    },
    after: [
      'Everything else may be forgotten. A node can learn again who leads and what is committed, but nobody can remind it of a promise. So a node that has lost its disk must not simply return. It has to [join as a new node](#rule=members-change-at-once).',
    ],
  },
  {
    name: 'vote-before-sync',
    title: 'When may the vote leave?',
    text: [
      'Writing to a disk takes time. The operating system first keeps the bytes in memory, where a power failure erases them. They are safe only when a call named {word!fsync} has returned.',
      'A voter could save this time, and answer while its disk is still working.',
    ],
    rule: {
      ...RAFT_RULES['sync-before-vote'],
      kept: 'Term 1 had one leader. Client C found no price. That is correct, because client A never got an OK.',
    },
    legend: ['candidate', 'vote', 'committed', 'uncommitted', 'down', 'cut'],
    story: {
      setting: { nodes: 3 },
      setup: [...cutBetween(0, 2), 'disk 1 slow 2s'],
      steps: [
        {
          say: {
            on: 'n0 cannot reach n2, and asks n1 for its vote. The disk of n1 is slow, so n0 has to wait. Then their link fails too.',
            off: 'n0 cannot reach n2. The disk of n1 is slow, but n1 votes at once, and n0 wins term 1. Then their link fails too.',
          },
          run: [
            'timeout 0',
            { until: facts => nodeIn(facts, 1)?.term === 1 },
            15,
            ...cutBetween(0, 1),
            QUIET,
          ],
        },
        {
          say: 'n1 loses power before the term and the vote are on its disk. It restarts without them.',
          run: ['kill 1', 50, 'disk 1 ok', 'revive 1', 20],
        },
        {
          say: {
            on: 'n2 asks n1, and wins term 1. n0 never got a vote.',
            off: 'n2 asks n1, and wins term 1 as well.',
          },
          run: elect(2),
        },
        {
          say: {
            on: 'The link between n0 and n1 works again. Client A sets the price to 5 at n0. n0 is still a candidate, so the client waits.',
            off: 'The link between n0 and n1 works again. Client A sets the price to 5 at n0. n1 stores the entry, so it is committed.',
          },
          run: [...REJOIN, ...attempt('n0> SET price 5')],
        },
        { say: 'Client C reads the price at n2.', run: call('n2> GET price') },
      ],
    },
    after: [
      'A message is a promise, and a node must be able to keep it after a crash. We will meet the same idea again for entries.',
    ],
  },
  {
    name: 'fixed-timeouts',
    title: 'Why are the timeouts random?',
    text: [
      'One vote per node keeps an election safe, but does not guarantee a winner. If all candidates vote for themselves, nobody gets a majority. After such a {word!split vote} they wait for another {timeout:election timeout}, and try again in the next term.',
      'The followers got the last heartbeat at the same moment. With equal timeouts they will also become candidates at the same moment, and the next time too.',
    ],
    rule: {
      title: 'Draw timeouts at random',
      text: 'For every election, a node draws its timeout at random from a range.',
      without: 'All nodes have the same timeout.',
      paper: 'sections 5.2 and 5.6',
      kept: 'One timer ran out first, and the cluster had a leader again. The client got its OK.',
    },
    legend: ['timeout', 'heartbeat', 'candidate', 'vote', 'term', 'down'],
    story: {
      setting: { nodes: 3, hasTimers: true },
      setup: PRICE_IS_5,
      steps: [
        {
          say: {
            on: 'The leader n0 crashes. n1 and n2 have drawn different timeouts, so one ring runs out before the other.',
            off: 'The leader n0 crashes. n1 and n2 have the same timeout, so their rings run out together.',
          },
          run: [60, 'kill 0', { until: facts => withRole(facts, 'candidate').length > 0 }],
        },
        {
          say: {
            on: facts =>
              `n${withRole(facts, 'candidate')[0]?.node} asks while the other node is still a follower. It gets the vote, and leads.`,
            off: 'Both are candidates in term 2. Each has voted for itself, and refuses the other.',
          },
          run: [{ until: facts => !facts.isRuleOn || withRole(facts, 'leader').length > 0 }, QUIET],
        },
        {
          say: {
            on: 'A client sets the price to 9 at the new leader.',
            off: 'A client wants to set the price to 9, and waits for a leader. The vote splits again in term 3, and in term 4.',
          },
          run: [
            'SET price 9',
            { until: ({ isAnswered, nodes }) => isAnswered || nodes.some(({ term }) => term >= 4) },
            QUIET,
          ],
        },
      ],
    },
    after: [
      'Random timeouts can still collide, but the next draw will probably separate them. The paper suggests 150 to 300 milliseconds. The range must lie well above the time that a message takes, or followers would give up on a healthy leader. It should not be much longer, because after a crash the cluster is silent for about this time.',
      'Without this rule nobody got a wrong answer. Clocks decide only how soon Raft answers, never what it answers.',
    ],
  },
  {
    name: 'vote-ignores-log-length',
    title: 'Who may become the leader?',
    text: [
      'A majority is enough to commit, so some nodes may lack a {committed:committed} entry. Entries flow only from the leader to the followers. If such a node became the leader, the entry would be gone.',
      'But every majority of voters contains a node that has the entry, and this node can say no. {vote:RequestVote} therefore carries the index and the term of the candidate’s last entry, `lastLogIndex` and `lastLogTerm`.',
    ],
    rule: {
      ...RAFT_RULES['vote-for-newer-log'],
      kept: 'Client B read 9. The acknowledged write survived the crash of its leader.',
    },
    legend: ['candidate', 'vote', 'committed', 'uncommitted', 'term', 'down', 'cut'],
    story: {
      setting: { nodes: 3 },
      setup: PRICE_IS_5,
      steps: [
        {
          say: 'n2 is cut off. Client A sets the price to 9. n0 and n1 are a majority, so the client gets OK.',
          run: ['isolate 2', ...call('n0> SET price 9')],
        },
        {
          say: 'n0 crashes before it can tell n1 about the commit. n2 is connected again, and lacks the entry.',
          run: ['kill 0', 40, 'heal', 20],
        },
        {
          say: {
            on: 'n2 times out first, and begins term 2. n1 has a longer log, and refuses.',
            off: 'n2 times out first, and n1 votes for it. The no-op of the new leader replaces the entry on n1.',
          },
          run: ['timeout 2', QUIET],
        },
        {
          say: {
            on: 'n1 times out next, and wins term 3. It sends n2 the missing entry, and its no-op.',
            off: 'Later, n1 wins term 3. That is too late: its copy of the entry is gone.',
          },
          run: elect(1),
        },
        { say: 'Client B reads the price at n1.', run: call('n1> GET price') },
      ],
    },
    after: [
      'So a new leader already has every committed entry, although it may not know yet which ones they are. It never has to fetch anything from a follower.',
    ],
  },
];
