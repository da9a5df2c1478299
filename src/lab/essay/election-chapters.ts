/**
 * The chapters about commits by a majority, and about votes.
 *
 * @module
 */
import { type Chapter, PRICE_IS_5 } from './chapter.js';
import { campaign, cutBetween, type SceneStep } from './directed-scene.js';

/** n0 and n2 cannot reach each other. If both lead in the same term, each commits its own write with the help of n1. */
const TWO_WRITES: readonly SceneStep[] = [
  {
    say: 'Client A sets the price to 5 at n0. n1 stores the entry, so it is committed.',
    run: ['n0> SET price 5', 200],
  },
  {
    say: {
      on: 'Client C sets the price to 9 at n2. n2 knows no leader, so the client waits.',
      off: 'Client C sets the price to 9 at n2. n1 already has an entry with this index and term, and confirms it.',
    },
    run: ['n2> SET price 9', 200],
  },
  { say: 'Client A reads the price at n0.', run: ['n0> GET price', 120] },
];

const ONE_LEADER = 'Term 1 had one leader. Client A read its own 5, and nobody promised client C anything.';

export const ELECTION_CHAPTERS: readonly Chapter[] = [
  {
    name: 'commit-without-quorum',
    title: 'When may the leader say OK?',
    paper: 'section 5.3',
    text: [
      'One node is the leader. It appends each command to its log, and sends the new entry to the followers with AppendEntries. Every node applies the same entries in the same order, so all nodes compute the same data.',
      'Each cell in the figure is an entry. Its number and colour show its term, the period of one leader. A leader begins its term with a no-op, an entry without a command.',
      'The leader could answer as soon as the entry is in its own log. That would be fast. But the leader may be cut off at that very moment, and the others will carry on without it.',
    ],
    rule: 'The leader commits an entry of its own term when a majority has stored it. Only then does it answer the client.',
    scene: {
      nodes: 3,
      setup: PRICE_IS_5,
      steps: [
        {
          say: 'n0 leads, and the price is 5 on all nodes. Now the network cuts n0 off.',
          run: [40, 'isolate 0', 60],
        },
        {
          say: {
            on: 'Client A sets the price to 9. The entry reaches nobody, so n0 does not answer.',
            off: 'Client A sets the price to 9. The entry reaches nobody, but n0 answers OK.',
          },
          run: ['n0> SET price 9', 120],
        },
        { say: 'n1 and n2 hear nothing from n0. They elect n1 for term 2.', run: [...campaign(1, 2), 200] },
        { say: 'Client B reads the price at the new leader.', run: ['n1> GET price', 120] },
      ],
    },
    kept: 'Client B read 5. Client A still waits, so it knows that its write may not have happened.',
  },
  {
    name: 'two-votes-in-a-term',
    title: 'Two candidates ask. Who gets the vote?',
    paper: 'section 5.2, Election Safety',
    text: [
      'Raft divides time into numbered terms. A follower that hears from no leader becomes a candidate: it starts a new term and sends RequestVote to all nodes. With the votes of a majority it becomes the leader of that term.',
      'Two candidates can ask at the same time. Any two majorities share a node, and everything depends on what this node does.',
    ],
    rule: 'A node votes for at most one candidate in a term, and remembers that candidate in votedFor.',
    scene: {
      nodes: 3,
      setup: cutBetween(0, 2),
      steps: [
        {
          say: {
            on: 'n0 and n2 cannot reach each other, and both ask n1 for its vote in term 1. n1 votes for the first.',
            off: 'n0 and n2 cannot reach each other, and both ask n1 for its vote in term 1. n1 votes for both.',
          },
          run: ['timeout 0', 8, 'timeout 2', 200],
        },
        ...TWO_WRITES,
      ],
    },
    kept: ONE_LEADER,
  },
  {
    name: 'vote-not-stored',
    title: 'What must a voter remember?',
    paper: 'figure 2, persistent state',
    text: [
      'Nodes crash and restart, and a restart takes less time than you might think. The election can still be running when the voter is back.',
      'A node that comes back with an empty votedFor believes that it has not voted yet.',
    ],
    rule: 'currentTerm and votedFor are persistent state: a node keeps them on its disk.',
    scene: {
      nodes: 3,
      setup: cutBetween(0, 2),
      steps: [
        {
          say: 'n0 and n2 cannot reach each other. n0 wins term 1 with the vote of n1.',
          run: ['timeout 0', 50, 'cut 0 1', 70],
        },
        {
          say: {
            on: 'n1 crashes and restarts. Its disk says that it voted for n0.',
            off: 'n1 crashes and restarts. It has forgotten its vote.',
          },
          run: ['kill 1', 60, 'revive 1', 40],
        },
        {
          say: {
            on: 'n2 also wants to lead term 1. n1 refuses.',
            off: 'n2 also wants to lead term 1. n1 votes again, and term 1 has two leaders.',
          },
          run: ['timeout 2', 150, 'edit 0 1 0', 250],
        },
        ...TWO_WRITES,
      ],
    },
    kept: ONE_LEADER,
  },
  {
    name: 'vote-before-sync',
    title: 'When may the vote leave?',
    paper: 'figure 2, "updated on stable storage before responding to RPCs"',
    text: [
      'Writing to a disk takes time. Until fsync returns, the data may exist only in memory, and a power failure erases it.',
      'A voter could save this time, and answer while its disk is still working.',
    ],
    rule: 'A node answers RequestVote only after fsync has made its vote durable.',
    scene: {
      nodes: 3,
      setup: [...cutBetween(0, 2), 'disk 1 slow 2s'],
      steps: [
        {
          say: {
            on: 'n0 and n2 cannot reach each other. n0 asks n1 for its vote. The disk of n1 is slow, so n0 has to wait.',
            off: 'n0 and n2 cannot reach each other. The disk of n1 is slow, but n1 votes at once, and n0 wins term 1.',
          },
          run: ['timeout 0', 50, 'cut 0 1', 70],
        },
        {
          say: 'n1 loses power before the vote is on its disk, and restarts.',
          run: ['kill 1', 60, 'revive 1', 40],
        },
        {
          say: {
            on: 'n2 asks n1, and wins term 1. n0 never got a vote.',
            off: 'n2 asks n1, and wins term 1 as well.',
          },
          run: ['timeout 2', 150, 'edit 0 1 0', 250],
        },
        {
          say: {
            on: 'Client A sets the price to 5 at n0. n0 knows no leader, so the client waits.',
            off: 'Client A sets the price to 5 at n0. n1 stores the entry, so it is committed.',
          },
          run: ['n0> SET price 5', 200],
        },
        { say: 'Client C reads the price at n2.', run: ['n2> GET price', 120] },
      ],
    },
    kept: 'Term 1 had one leader. Client C found no price, and nobody had promised client A that there is one.',
  },
  {
    name: 'vote-ignores-log-length',
    title: 'Who may become the leader?',
    paper: 'section 5.4.1, Leader Completeness',
    text: [
      'A majority is enough to commit, so some nodes may lack a committed entry. Entries flow only from the leader to the followers. If such a node became the leader, the entry would be gone.',
      'Every majority of voters contains a node that has the entry. RequestVote therefore carries lastLogTerm and lastLogIndex of the candidate.',
    ],
    rule: 'A node votes only for a candidate whose log is at least as up-to-date as its own: the last term is later, or it is the same and the log is at least as long.',
    scene: {
      nodes: 3,
      setup: PRICE_IS_5,
      steps: [
        {
          say: 'n2 is cut off. Client A sets the price to 9. n0 and n1 are a majority, so the client gets OK.',
          run: ['isolate 2', 20, 'n0> SET price 9', 10, 'cut 0 1', 70],
        },
        {
          say: 'n0 crashes, and n2 is connected again. n2 lacks the new entry.',
          run: ['kill 0', 40, 'heal', 40],
        },
        {
          say: {
            on: 'n2 times out first. n1 has a longer log, and refuses.',
            off: 'n2 times out first, and n1 votes for it. The new leader overwrites the entry on n1.',
          },
          run: [...campaign(2, 1), 200],
        },
        {
          say: {
            on: 'n1 times out next. It wins, and sends the entry to n2.',
            off: 'n1 times out, but n2 already leads.',
          },
          run: [...campaign(1), 260],
        },
        { say: 'Client C reads the price.', run: ['n2> GET price', 160] },
      ],
    },
    kept: 'Client C read 9. The acknowledged write survived the crash of its leader.',
  },
];
