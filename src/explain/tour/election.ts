/**
 * Scene: the leader crashes, and the other nodes elect a new one. The scene also explains the words that all later scenes use.
 *
 * @module
 */
import type { RecordedElection } from '../../cluster/common/actions/recorded-election.ts';
import { leaderOf, raftOf, type Scene } from './stage.ts';

export const ELECTION: Scene = {
  name: 'election',
  title: 'Election',
  minNodes: 3,
  panel: 'nodes',
  visible: ['logs', 'terms', 'values'],
  key: 'tour:election',
  end: 'another node leads in a newer term, and the old leader follows it',
  play: stage => {
    let old = 0;
    let term = 0;
    let next = 0;
    let election: RecordedElection | null = null;
    return [
      {
        visible: [],
        caption: () =>
          'A node is a server with a copy of the data. Together, the nodes (n0, n1, …) are a cluster. Raft is the set of rules that keeps their ' +
          'copies equal. One node is the leader (★), and the others are its followers. The leader keeps sending them a heartbeat: a message ' +
          'that says “I am alive”.',
        result: () => `n${old} is the leader. Lines lead to its followers.`,
        act: async () => {
          await stage.restore();
          const status = await stage.status();
          old = leaderOf(status);
          term = status.term;
        },
      },
      {
        claims: () => [{ node: old, is: 'leader', term }],
        visible: ['logs', 'values'],
        caption: () =>
          'A client is a program that uses the cluster. It writes a value under a name, the key (put), and reads it (get). Each node has a log: ' +
          'the list of all writes in their order. One item of the log is an entry, drawn as one digit. Next, a client writes.',
        result: () => `n${old} has copied the new entry to all logs. The client got its OK.`,
        act: () => stage.run('put tour:election hello', 'wait 400ms'),
      },
      {
        claims: () => [{ node: old, is: 'leader', term }],
        visible: ['terms', 'timers'],
        caption: () =>
          'Each heartbeat restarts a follower’s timer. If the timer runs out, the node starts an election. It becomes a candidate (◐), and needs ' +
          'the votes of a majority: more than half of all nodes. Elections are numbered, and that number is the term. ' +
          `Next, n${old} is killed.`,
        election: () => election,
        result: () => `n${old} is down. n${next} asked for votes, and won as soon as it had a majority.`,
        act: async () => {
          election = await stage.electionDuring(async () => {
            await stage.run(`kill ${old}`);
            await stage.until(`term > ${term}`);
            await stage.until(`leader is not ${old}`);
            // The next heartbeat tells the followers that the leader's empty entry is committed.
            await stage.settle();
          });
          const status = await stage.status();
          next = leaderOf(status);
          term = status.term;
        },
      },
      {
        claims: () => [
          { node: next, is: 'leader', term },
          { node: old, is: 'down' },
        ],
        caption: () =>
          'A node votes once per term, so a term has at most one leader. The digit of an entry is the term in which a leader appended it. ' +
          'When a majority has the leader’s newest entry, the log is committed up to there: it is final. ' +
          'So a new leader first appends an empty entry. Next, a client reads.',
        result: () => `n${next} leads, and the read returned “hello”.`,
        act: () => stage.read('tour:election', 'hello'),
      },
      {
        claims: () => [
          { node: next, is: 'leader' },
          { node: old, is: 'down' },
        ],
        question: {
          text: () =>
            `n${next} leads now. The old leader, n${old}, is about to restart. Will n${old} lead again?`,
          answer: false,
          belief: 'a leader that restarts leads again',
        },
        caption: () =>
          `Next, n${old} restarts with the log that it had stored. It receives a heartbeat of the newer term, and becomes a follower.`,
        result: () => `n${old} runs again, as a follower. It has received the entries that it missed.`,
        act: async () => {
          await stage.run(`revive ${old}`);
          await stage.see(`n${old} follows another node`, status => {
            const raft = raftOf(status, old);
            const followsAnother = raft.role === 'follower' && raft.leader !== null && raft.leader !== old;
            return followsAnother && raft.term >= term;
          });
          await stage.until('converged');
          await stage.run(`expect term of ${old} >= ${term}`);
        },
      },
    ];
  },
};
