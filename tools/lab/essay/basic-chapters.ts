/**
 * The opening figure and the chapters that show Raft working. Each adds one idea.
 *
 * @module
 */
import type { Chapter } from './chapter.ts';
import { ANSWERED, call, elect, type Facts, inStep, leads, PRICE_IS_5, QUIET, withRole } from './story.ts';

/** The figure on the first screen. Its captions use no term of Raft. */
export const OPENING: Chapter = {
  name: 'opening',
  title: 'Raft at work',
  text: [],
  legend: [],
  story: {
    setting: { nodes: 5, skipsNoOp: true },
    setup: elect(0),
    steps: [
      {
        say: 'Five computers keep one price. The one with the star takes a change, and passes it on.',
        run: [...call('n0> SET price 5'), inStep()],
      },
      {
        say: 'All of them write every change down, in the same order.',
        run: [...call('n0> SET price 7'), inStep()],
      },
      { say: 'Then the one with the star crashes.', run: ['kill 0', 60] },
      {
        say: 'The others choose a new one, and carry on.',
        run: [...elect(1), ...call('n1> SET price 9'), inStep()],
      },
      {
        say: 'The crashed one comes back, and catches up. Nothing was lost.',
        run: ['revive 0', inStep(), 40],
      },
    ],
  },
  after: [],
};

const nameOf = (facts: Facts, role: 'leader' | 'candidate'): string => `n${withRole(facts, role)[0]?.node}`;

export const BASIC_CHAPTERS: readonly Chapter[] = [
  {
    name: 'log',
    title: 'How does one computer remember?',
    text: [
      'Let us begin with a single computer, a {node!node} named n0. It keeps the price of one product. A {client!client} is a program that sends it commands: `SET price 5` writes the price, and `GET price` reads it.',
      'The node holds its {data!data} in memory, where a {down!crash} erases it. So before it changes anything, it adds the command to the end of a file on its disk, the {word!log}. Each command in the log is an {entry!entry}, and the position of an entry is its {index!index}. Only then does the node {word!apply} the entry: it executes the command on its data. Until then, the figures draw the entry {unapplied!dashed}.',
    ],
    legend: ['entry', 'unapplied', 'down'],
    story: {
      setting: { nodes: 1, skipsNoOp: true, syncMs: 30 },
      setup: [leads(0)],
      steps: [
        {
          say: 'Client A sets the price to 5. n0 adds an entry at index 1, applies it, and answers OK.',
          run: [...call('n0> SET price 5'), 20],
        },
        {
          say: 'The next write gets index 2. The old entry stays, and only the data changes.',
          run: [...call('n0> SET price 7'), 20],
        },
        { say: 'A read changes nothing, so it adds no entry.', run: [...call('n0> GET price'), 20] },
        { say: 'n0 crashes. Its data is gone, but its log is on the disk.', run: ['kill 0', 50] },
        {
          say: 'n0 restarts, and applies its log again, entry by entry. Then the price is 7 once more.',
          run: ['revive 0', leads(0), 60],
        },
      ],
    },
    after: [
      'The log is the truth, and the data is only its result. Whoever applies the same entries in the same order gets the same data; such a program is called a {word!state machine}. But while n0 is down nobody gets an answer, and if its disk dies, the price dies with it.',
    ],
  },
  {
    name: 'replication',
    title: 'How do three computers agree?',
    text: [
      'So let us keep the log on three nodes, a {word!cluster}. If each of them took commands by itself, they would write them down in different orders. Raft avoids this in the simplest way: one node, the {leader!leader}, decides the order. The others are {follower!followers}, and only copy.',
      'Clients talk to the leader; a follower that is asked tells them where it is. The leader adds each command to its own log, and sends the new entry to the followers in a message called {append!AppendEntries}. A follower stores the entry at the same index, and confirms it. Until it does, the leader keeps sending the entry.',
    ],
    legend: ['leader', 'follower', 'append', 'unapplied'],
    story: {
      setting: { nodes: 3, skipsNoOp: true },
      setup: elect(0),
      steps: [
        {
          say: 'No node has a price yet. Client A sets it to 5 at the leader. n0 adds the entry to its log, and sends it to both followers.',
          run: ['n0> SET price 5', { until: ({ nodes }) => nodes.every(({ last }) => last === 1) }],
        },
        {
          say: 'The followers confirm the entry. n0 applies it and answers OK. A moment later, the followers apply it too.',
          run: [ANSWERED, inStep()],
        },
        {
          say: 'The next write takes the same way. Three equal logs give three equal prices.',
          run: [...call('n0> SET price 7'), inStep()],
        },
      ],
    },
    after: [
      'That is all Raft does on a good day. Making several nodes agree on one log, also on a bad day, is called {word!consensus}. The first thing that can go wrong is that the leader crashes.',
    ],
  },
  {
    name: 'election',
    title: 'Who replaces the leader?',
    text: [
      'A follower cannot see a crash. It only notices silence. So the leader keeps sending an AppendEntries without entries, a {heartbeat!heartbeat}. Each follower runs a timer, its {timeout!election timeout}, and restarts it at every message from the leader. The length of the timeout is random.',
      'If its timer runs out, a follower becomes a {candidate!candidate}. It begins a new {term!term}, a numbered period with at most one leader. It votes for itself, and asks the others with a {vote!RequestVote} message. Each node has one vote per term, for the first suitable candidate. With the votes of a {word!majority}, more than half of all nodes, it becomes the leader. Crashed nodes count among all nodes: of three, it always takes two.',
    ],
    legend: ['heartbeat', 'timeout', 'candidate', 'vote', 'term', 'unapplied'],
    story: {
      setting: { nodes: 3, skipsNoOp: true, hasTimers: true },
      setup: PRICE_IS_5,
      steps: [
        {
          say: 'n0 leads in term 1. Each heartbeat refills the rings of the followers before they run out.',
          run: [330],
        },
        {
          say: 'n0 crashes. No more heartbeats come, and the rings run down. The shorter timeout ends first.',
          run: ['kill 0', { until: facts => withRole(facts, 'candidate').length > 0 }],
        },
        {
          say: facts =>
            `${nameOf(facts, 'candidate')} is a candidate in term 2. It votes for itself, and asks the others. One more vote makes a majority.`,
          run: [{ until: facts => withRole(facts, 'leader').length > 0 }, QUIET],
        },
        {
          say: facts =>
            `${nameOf(facts, 'leader')} leads now, and takes a write. The colour of an entry shows the term in which a leader added it.`,
          run: [...call('SET price 9'), inStep()],
        },
        {
          say: 'n0 restarts as a follower. A heartbeat tells it the newer term, and the leader sends it the entry that it has missed.',
          run: ['revive 0', inStep(), 40],
        },
      ],
    },
    after: [
      'Every message carries the term of its sender. A node that sees a higher term adopts it and becomes a follower, even if it was the leader. A node that gets a request with a lower term refuses it. This is how an old leader finds out that its time is over.',
      'A candidate that hears from the winner becomes its follower. If nobody wins, the timers run out again, and a new term begins.',
      'And the clients? Each knows the addresses of all nodes. When its node stops answering, a client gives up after a while and tries another one. That node either leads, or names the leader whose heartbeats it gets. During an election nobody knows a leader, so the client waits and asks again.',
    ],
  },
  {
    name: 'commit',
    title: 'When is a write safe?',
    text: [
      'The leader cannot wait for all followers, because one crashed node would then stop the cluster. And the network can fail too: a {cut!cut link} loses every message, although both nodes are running.',
      'So the leader waits only for a majority. A new entry that it has stored on a majority, counting itself, is {committed!committed}: Raft will never lose it. Until a node knows this, the entry is {uncommitted!only a proposal} for that node, and stays dashed. A node applies committed entries only, and remembers how far they reach in its {word!commitIndex}. Followers learn this number from the leader, which puts it into every AppendEntries.',
    ],
    legend: ['committed', 'uncommitted', 'cut', 'heartbeat'],
    story: {
      setting: { nodes: 5, skipsNoOp: true },
      setup: [...PRICE_IS_5, 'partition 0,1 | 2,3,4'],
      steps: [
        {
          say: 'The leader n0 reaches only n1. Client A sets the price to 9. Two of five nodes have the entry, so the client waits.',
          run: ['n0> SET price 9', QUIET, 30],
        },
        {
          say: 'n2 is connected again, and gets the entry. Three of five are a majority: n0 commits the entry, applies it, and answers OK.',
          run: ['partition 0,1,2 | 3,4', ANSWERED, 10],
        },
        {
          say: 'The next heartbeat carries the leader’s commitIndex. Now n1 and n2 apply the entry too.',
          run: [inStep(0, 1, 2)],
        },
        {
          say: 'n3 and n4 are connected again, and catch up. Nobody had to wait for them.',
          run: ['heal', inStep()],
        },
      ],
    },
    after: [
      'If the leader crashes before the commit, the entry may survive or not. That depends on whether the next leader has it. Either is fine, because the client was told nothing.',
      'Why a majority? Because any two majorities share a node. The majority that stored an entry and the majority that elects the next leader always overlap. Most of the rules below make sure that this shared node protects the entry.',
      'It also tells you how many nodes to buy. Three nodes keep working with one down, and five with two. Four nodes need three for a majority, so they too survive only one failure. Without a majority, the cluster stops answering rather than guess. More nodes survive more failures, but are not faster: every write still passes through one leader.',
    ],
  },
];
