/**
 * Scene: several nodes become candidates at the same time, and none of them is elected.
 *
 * @module
 */
import type { RecordedElection } from '../../cluster/common/actions/recorded-election.ts';
import { detailOf } from '../../cluster/old-data/old-texts.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { retried } from './moves.ts';
import { leaderOf, membersOf, type Scene, type Stage } from './stage.ts';

/** Returns the terms with several candidates and no leader, from the events after number `after`. */
export function splitTerms({ events }: ClusterStatus, after: number): readonly number[] {
  const candidates = new Map<number, number>();
  const led = new Set<number>();
  for (const event of events) {
    const detail = event.sequence > after ? detailOf(event) : null;
    if (detail?.code === 'campaign') candidates.set(detail.term, (candidates.get(detail.term) ?? 0) + 1);
    if (detail?.code === 'leader') led.add(detail.term);
  }
  return [...candidates].filter(([term, count]) => count >= 2 && !led.has(term)).map(([term]) => term);
}

/** Kills the leader and holds all messages until every other node has requested votes. @returns the killed node */
async function gather(stage: Stage): Promise<number> {
  await stage.restore();
  const status = await stage.status();
  const dead = leaderOf(status);
  await stage.run(`kill ${dead}`, 'clog * *');
  for (const { node } of membersOf(status)) {
    if (node !== dead) await stage.until(`node ${node} is pre-candidate`);
  }
  return dead;
}

/** Releases the held messages. @returns the term without a leader; null: a leader was elected in the first term */
async function release(stage: Stage, delayMs: number): Promise<number | null> {
  const after = (await stage.status()).events.at(-1)?.sequence ?? 0;
  await stage.run(`delay * * ${delayMs}`, 'clog * * off');
  let split: number | null = null;
  await stage.see('an election, won or not', status => {
    const isOver = status.leader !== null || status.events.some(isLaterCampaign(status, after));
    split = splitTerms(status, after)[0] ?? null;
    return isOver && (split !== null || status.leader !== null);
  });
  return split;
}

/** Whether an event shows that a split vote is over: a node started an election after `after`, and no running node is still a candidate. */
function isLaterCampaign(status: ClusterStatus, after: number) {
  return (event: ClusterStatus['events'][number]): boolean =>
    event.sequence > after &&
    event.kind === 'election' &&
    status.nodes.every(({ state, raft }) => state !== 'up' || raft?.role !== 'candidate');
}

export const SPLIT_VOTE: Scene = {
  name: 'split-vote',
  title: 'Several candidates at once',
  minNodes: 3,
  panel: 'nodes',
  visible: ['terms', 'timers'],
  end: 'a term ended without a leader, and a later term has one',
  play: stage => {
    let split = 0;
    let waiting: readonly number[] = [];
    let delayMs = 0;
    let dead = 0;
    let winner = 0;
    let election: RecordedElection | null = null;
    return [
      {
        caption: () =>
          'Timers have random lengths, so usually one node starts first. Before an election, a node asks whether the others would vote for it. ' +
          'That is a pre-vote, and the node is a pre-candidate (◌). Next, the leader is killed, and the network holds all messages back (“clog”).',
        result: () => `n${dead} is down. All others wait for the answers to their pre-votes.`,
        act: async () => {
          const { electionTimeoutMs } = await stage.status();
          delayMs = Math.max(40, Math.round(electionTimeoutMs / 4));
          dead = await gather(stage);
          waiting = membersOf(await stage.status())
            .map(({ node }) => node)
            .filter(node => node !== dead);
        },
      },
      {
        claims: () => waiting.map(node => ({ node, is: 'pre-candidate' })),
        question: {
          text: () =>
            'All running nodes are about to ask for votes at the same moment. Will it take more than one term to elect a leader?',
          answer: true,
          belief: 'every election has a winner',
        },
        caption: () =>
          'Next, all messages arrive together. The nodes become candidates (◐) at the same moment. Each candidate votes for itself, ' +
          'so it has no vote left for another one.',
        election: () => election,
        result: () =>
          `The votes of term ${split} are split. The candidates refuse each other, and none gets a majority.`,
        act: async () => {
          let attempts = 0;
          // One candidate may still win by chance.
          split = await retried('a leader was elected every time', async () => {
            if (attempts++ > 0) await gather(stage);
            let term = null as number | null;
            election = await stage.electionDuring(async () => {
              term = await release(stage, delayMs);
            });
            return term;
          });
        },
      },
      {
        claims: () => [{ termAtLeast: split }],
        caption: () =>
          `Term ${split} has no leader: a split vote (Raft paper, §5.2). Each node restarts its timer with a new random length. ` +
          'Next, the network is fast again, so the first node to ask usually wins.',
        election: () => election,
        result: () => `n${winner} asked for votes, and won a later term.`,
        act: async () => {
          election = await stage.electionDuring(async () => {
            await stage.run('heal');
            await stage.until('leader');
            await stage.settle();
          });
          winner = leaderOf(await stage.status());
          await stage.run(`expect term > ${split}`);
        },
      },
      {
        claims: () => [{ hasLeader: true, termAtLeast: split + 1 }],
        panel: 'roles',
        caption: () =>
          'There is a leader again. The split vote has only cost time: without a leader, the cluster accepts no writes. Next, the killed node restarts.',
        result: () => `All nodes run, and follow the same leader. Term ${split} never had one.`,
        act: async () => {
          await stage.restore();
          await stage.run(`expect term > ${split}`);
        },
      },
    ];
  },
};
