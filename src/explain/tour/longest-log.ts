/**
 * Scene against the misconception that the longest log wins.
 *
 * @module
 */
import type { RecordedElection } from '../../cluster/common/actions/recorded-election.ts';
import { factText } from '../../cluster/common/reasons/step-text.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { writeAlone } from './moves.ts';
import { leaderOf, membersOf, raftOf, type Scene } from './stage.ts';

/** One more than the entries of the next leader, and as many calls as a small screen shows. */
const ALONE = 3;

/** Words the reason that the running voters have reported for refusing the candidate's log; null: not all of them have reported it yet. */
function refusalOf(status: ClusterStatus, candidate: number): string | null {
  const voters = membersOf(status).filter(({ node, state }) => state === 'up' && node !== candidate);
  const refusals = voters.map(({ raft }) => raft?.refusals?.find(one => one.candidate === candidate));
  const [first] = refusals;
  if (first === undefined || refusals.some(one => one?.reason.why !== 'log-behind')) return null;
  return factText({ ...first, nodes: voters.map(({ node }) => node) }, membersOf(status).length);
}

export const LONGEST_LOG: Scene = {
  name: 'longest-log',
  title: 'Which log wins an election',
  minNodes: 3,
  panel: 'log',
  visible: ['logs', 'terms', 'lengths'],
  key: 'tour:long',
  end: 'a node with a shorter log was elected, and the extra entries of the longest log are gone',
  play: stage => {
    let long = 0;
    let length = 0;
    let next = 0;
    let others = 0;
    let term = 0;
    let refusal = '';
    let election: RecordedElection | null = null;
    return [
      {
        caption: () =>
          `Next, the leader appends ${ALONE} writes to its log, but they reach no other node. Then the leader is killed. Its log will be the longest.`,
        result: () => `n${long} is down, with ${length} entries. The last ${ALONE} are in no other log.`,
        act: async () => {
          const writes = Array.from({ length: ALONE }, (_, at) => `put tour:long ${at + 1}`);
          long = (await writeAlone(stage, writes)).node;
          length = raftOf(await stage.status(), long).lastIndex;
          await stage.run(`kill ${long}`, 'heal');
          await stage.settled();
        },
      },
      {
        claims: () => [{ node: long, is: 'down', lastIndex: length }],
        caption: () =>
          `n${long} has ${length} entries. Next, the others elect a new leader, which commits its empty entry and one write. Then this leader is ` +
          'killed too, and the network drops all pre-votes to delay the next election.',
        result: () => `n${next} committed a write in term ${term}, and is down too. No node leads.`,
        act: async () => {
          await stage.until(`leader is not ${long}`);
          await stage.run('put tour:long newer');
          await stage.settle();
          const status = await stage.status();
          next = leaderOf(status);
          term = status.term;
          others = Math.max(
            ...membersOf(status)
              .filter(({ state }) => state === 'up')
              .map(({ node }) => raftOf(status, node).lastIndex),
          );
          await stage.forbidElections();
          await stage.run(`kill ${next}`);
        },
      },
      {
        caption: () =>
          `Next, n${long} restarts and asks who would vote for it. The network still drops the pre-votes of the others.`,
        claims: () => [
          { node: long, is: 'down', lastIndex: length },
          { node: next, is: 'down' },
        ],
        question: {
          text: () =>
            `n${long} is about to restart with ${length} entries. The others have ${others} entries, the last one of a newer term. Will they vote ` +
            `for n${long}?`,
          answer: false,
          belief: 'the longest log wins',
        },
        entry: () => ({ node: long, index: length }),
        election: () => election,
        result: () => refusal,
        act: async () => {
          election = await stage.electionDuring(async () => {
            await stage.run(`revive ${long}`, `filter ${long} * PreVote off`);
            // There is no leader, and no other node can ask for votes. Only a refusal can tell it the newer term.
            await stage.until(`term of ${long} >= ${term}`);
            await stage.see('the voters have compared the logs', status => refusalOf(status, long) !== null);
          });
          refusal = refusalOf(await stage.status(), long) ?? '';
          await stage.run('expect no leader for 500ms');
        },
      },
      {
        claims: () => [
          { hasLeader: false },
          { node: next, is: 'down' },
          { node: long, term, lastIndex: length },
        ],
        caption: () =>
          'A log is more up to date if its last entry has a newer term. The length counts only if both logs end in the same ' +
          'term (Raft paper, §5.4.1). Next, the network heals, and all nodes run again.',
        result: () => `Another node leads, and n${long} has replaced its last entries.`,
        act: async () => {
          await stage.run('heal');
          await stage.until('leader');
          await stage.run(`expect leader is not ${long}`);
          await stage.restore();
          await stage.run('expect value of tour:long is newer', 'expect state hashes equal');
        },
      },
    ];
  },
};
