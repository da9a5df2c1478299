/**
 * The chapters about clients: retries and reads.
 *
 * @module
 */
import { RAFT_RULES } from '../../../src/contract/raft-rules.ts';
import type { RuleChapter } from './chapter.ts';
import { ANSWERED, attempt, call, elect, inStep, nodeIn, PRICE_IS_5, QUIET } from './story.ts';

export const CLIENT_CHAPTERS: readonly RuleChapter[] = [
  {
    name: 'duplicates-executed',
    title: 'What happens to a retry?',
    text: [
      'Several clients above never got an answer. A leader can even commit a command and crash before it tells anybody. The sender cannot know whether the command was lost, so it sends it to the next leader: a {word!retry}. Now the log may contain the command twice.',
      'In the paper, each client numbers its commands and retries them. Here the follower that forwards a command numbers it and retries it.',
    ],
    rule: {
      ...RAFT_RULES['execute-once'],
      kept: 'Client C read 1: one sale, counted once.',
    },
    legend: ['committed', 'uncommitted', 'term', 'down', 'cut'],
    story: {
      setting: { nodes: 3, hasRetries: true },
      setup: [...elect(0), inStep()],
      steps: [
        {
          say: 'Client B counts one sale at n1, which forwards the command. n0 commits it with n2, but its messages to n1 are lost.',
          run: ['cut 0 1', 20, 'n1> INCR sold', QUIET],
        },
        {
          say: 'n0 crashes, and n2 wins term 2. n1 has had no answer, so it sends the command again.',
          run: ['kill 0', 'heal', 20, 'timeout 2', { until: facts => nodeIn(facts, 2)?.last === 4 }],
        },
        {
          say: {
            on: 'The log contains the command twice. The nodes skip the second copy.',
            off: 'The log contains the command twice. The nodes apply both copies.',
          },
          run: [ANSWERED, inStep()],
        },
        { say: 'Client C reads the counter.', run: call('n2> GET sold') },
      ],
    },
    after: [
      'The applied numbers are part of the data. Every node derives them from the same log, so all nodes skip the same entries.',
    ],
  },
  {
    name: 'read-without-quorum',
    title: 'What does a read cost?',
    text: [
      'A read needs no entry. Once its no-op is committed, a leader has applied every acknowledged write, and could answer from its own data.',
      'But we have seen that nobody tells a leader that it was replaced. While it is cut off, its data only gets older.',
    ],
    rule: {
      ...RAFT_RULES['read-needs-majority'],
      kept: 'Client A gets no answer from n0, and can ask another node. Nobody read the old price.',
    },
    legend: ['heartbeat', 'committed', 'uncommitted', 'term', 'cut'],
    story: {
      setting: { nodes: 3 },
      setup: PRICE_IS_5,
      steps: [
        {
          say: 'n0 is cut off, and still believes that it leads. The others elect n1.',
          run: ['isolate 0', 30, ...elect(1)],
        },
        { say: 'Client B sets the price to 9 at the new leader, and gets OK.', run: call('n1> SET price 9') },
        {
          say: {
            on: 'Client A reads the price at n0. No majority confirms n0, so it does not answer.',
            off: 'Client A reads the price at n0, which answers from its own data.',
          },
          run: attempt('n0> GET price'),
        },
      ],
    },
    after: [
      'So a read costs one round trip, but no disk write. A follower cannot answer from its own data either, because it may be behind.',
    ],
  },
];
