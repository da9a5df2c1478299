/**
 * Scene: the leader crashes, and the other nodes elect a new one.
 *
 * @module
 */
import { leaderOf, raftOf, type Scene } from './stage.js';

export const ELECTION: Scene = {
  name: 'election',
  title: 'Election',
  minNodes: 3,
  panel: 'nodes',
  visible: ['terms', 'values'],
  key: 'tour:election',
  end: 'another node leads in a newer term, and the old leader follows it',
  play: stage => {
    let old = 0;
    let term = 0;
    let next = 0;
    let heartbeatMs = 0;
    return [
      {
        visible: ['terms', 'timers'],
        caption: () =>
          'The nodes elect one leader (★), which handles all writes. The others are followers. Each follower has an election timer, which restarts ' +
          'with every heartbeat of the leader.',
        result: () => `n${old} is the leader. Its heartbeats restart the timers of all followers.`,
        act: async () => {
          await stage.restore();
          const status = await stage.status();
          old = leaderOf(status);
          term = status.term;
          heartbeatMs = Math.round(status.heartbeatMs / (status.speed || 1));
        },
      },
      {
        claims: () => [{ node: old, is: 'leader', term }],
        visible: ['terms', 'votes', 'timers'],
        caption: () =>
          `n${old} has won term ${term}, and a leader sends a heartbeat every ${heartbeatMs} ms. Each election begins a new term, and a term has at most ` +
          `one leader. Next, n${old} will be killed. The follower whose timer runs out first becomes a candidate and asks the others for votes.`,
        result: () =>
          `n${old} is down. n${next} asked for votes, and won the election of term ${term} as soon as it had a majority.`,
        act: async () => {
          await stage.run(`kill ${old}`);
          await stage.until(`term > ${term}`);
          await stage.until(`leader is not ${old}`);
          // The next heartbeat tells the followers that the leader's empty entry is committed.
          await stage.settle();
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
          `n${next} received votes from a majority and leads in term ${term}. Each node votes only once per term, so there cannot be ` +
          'two winners (Election Safety, §5.2 of the Raft paper). A new leader first appends an empty entry. Next, a client writes.',
        result: () => `n${next} has copied a write to its followers, and a majority has stored it.`,
        act: () => stage.run('put tour:election hello', 'wait 400ms'),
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
          `n${old} restarts with the log that it had stored. It receives a heartbeat of the newer term, and becomes a follower.`,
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
