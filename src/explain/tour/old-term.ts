/**
 * Scene: an entry of an older term is not committed by counting its copies (figure 8 of the Raft paper).
 *
 * Kills and filters bring the cluster into the state of the figure: an old entry is on a majority, but another node can
 * still win an election and replace the entry. Further writes follow that entry, and the leader's first window holds all of them except the
 * last one. This delays the entries that the leader writes in its new term. The picture shows no calls of these writes.
 *
 * @module
 */

import { nodeNames } from '../../base/display/format.ts';
import type { RecordedElection } from '../../cluster/common/actions/recorded-election.ts';
import { COUNTS_OWN_TERM } from '../../cluster/common/reasons/reason-text.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { nodesAre, writeAlone } from './moves.ts';
import { leaderOf, membersOf, raftOf, type Scene, SceneFailure, type Stage } from './stage.ts';

/** A long value fills the first window of a follower that is behind (`SendWindow`). */
const LONG_VALUE = 'x'.repeat(10_000);
const LATER_VALUES = ['x', 'x', 'x', LONG_VALUE, LONG_VALUE];
const IN_FIRST_WINDOW = LATER_VALUES.indexOf(LONG_VALUE) + 1;
/** Delay of the disk, long enough to see an entry that is written but not acknowledged. */
const SLOW_DISK_MS = 3_000;

interface Cast {
  readonly first: number;
  /** Index and term of the old entry. */
  readonly index: number;
  readonly term: number;
  /** Node that is elected in between and has another entry at this index. */
  readonly rival: number;
  /** Nodes that form an exact majority together with the first node. */
  readonly copies: readonly number[];
  readonly bystanders: readonly number[];
}

/** Assigns the roles of the scene while `first` is down and `rival` leads. @throws SceneFailure */
function castOf(status: ClusterStatus, known: Pick<Cast, 'first' | 'index' | 'term'>): Cast {
  const rival = leaderOf(status);
  const plain = membersOf(status)
    .map(node => node.node)
    .filter(node => node !== known.first && node !== rival)
    .filter(node => raftOf(status, node).lastIndex < known.index);
  const copies = plain.slice(0, status.quorum - 1);
  if (copies.length < status.quorum - 1) throw new SceneFailure('too many nodes have led in between');
  const bystanders = membersOf(status)
    .map(node => node.node)
    .filter(node => node !== known.first && node !== rival && !copies.includes(node));
  return { ...known, rival, copies, bystanders };
}

/** Lets the first window of old entries reach `copies`, and blocks the leader before it sends more. */
async function copyOldEntriesOnly(stage: Stage, { first, index, copies }: Cast): Promise<void> {
  const last = index + IN_FIRST_WINDOW;
  for (const copy of copies) await stage.run(`disk ${copy} slow ${SLOW_DISK_MS}`);
  for (const copy of copies) await stage.run(`filter ${first} ${copy} AppendEntries off`);
  for (const copy of copies) {
    await stage.until(`last of ${copy} >= ${index}`);
    await stage.run(`filter ${first} ${copy} AppendEntries`, `expect last of ${copy} = ${last}`);
  }
  for (const copy of copies) await stage.run(`disk ${copy} ok`);
  await stage.see('the leader knows of the copies', status =>
    raftOf(status, first)
      .progress.filter(({ node }) => copies.includes(node))
      .every(({ match }) => match >= last),
  );
}

export const OLD_TERM: Scene = {
  name: 'old-term',
  title: 'An entry of an older term (Raft paper, figure 8)',
  minNodes: 3,
  panel: 'log',
  visible: ['logs', 'terms'],
  end: 'an entry on a majority of the nodes was replaced, but its client had never got an OK',
  play: stage => {
    let first = 0;
    let cast: Cast | null = null;
    let term = 0;
    let index = 0;
    let election: RecordedElection | null = null;
    const players = (): Cast => {
      if (cast === null) throw new SceneFailure('the scene was not begun');
      return cast;
    };
    return [
      {
        caption: () =>
          'A majority is not always enough to commit an entry. Next, a client writes “draft”, and other writes follow. ' +
          'The leader appends them, and is killed before another node has them. Watch the entry of “draft” (▼).',
        entry: () => (index === 0 ? null : { node: first, index }),
        result: () => `n${first} is down. No other node has its entry ${index}, and the client got no OK.`,
        act: async () => {
          await stage.restore();
          // A cluster that is used again may have the key from an interrupted scene.
          const { text } = await stage.ask('get tour:old', 'api');
          if (text.includes('draft')) await stage.ask('del tour:old', 'api');
          const unseen = LATER_VALUES.map(value => `put tour:filler ${value}`);
          ({ node: first, index, term } = await writeAlone(stage, ['put tour:old draft'], { unseen }));
          await stage.run('wait 300ms', 'filter * * AppendEntries', `kill ${first}`);
          await stage.settled();
          await stage.allowElections();
        },
      },
      {
        claims: () => [{ node: first, is: 'down', uncommitted: index }],
        entry: () => ({ node: first, index }),
        caption: () =>
          'Next, another node is elected. It appends the empty entry of its own term at the same index, and is killed before ' +
          'another node has that entry.',
        result: () =>
          `n${players().rival} was elected, and wrote its own entry ${index}. Now ${nodesAre([players().rival, ...players().bystanders])} down too.`,
        act: async () => {
          await stage.until(`leader is not ${first}`);
          await stage.forbidElections();
          cast = castOf(await stage.status(), { first, index, term });
          const { rival, bystanders } = cast;
          await stage.until(`last of ${rival} >= ${index}`);
          await stage.run('wait 300ms', `kill ${[rival, ...bystanders].join(',')}`);
        },
      },
      {
        claims: () => [
          { node: first, is: 'down', uncommitted: index },
          { node: players().rival, is: 'down', uncommitted: index },
        ],
        entry: () => ({ node: first, index }),
        caption: () =>
          `Next, n${first} restarts and is elected again, because no running node has a log that is more up to ` +
          `date. It copies old entries of term ${term} to its followers. Then a filter drops the rest, so the empty entry of its new term stays on n${first}.`,
        result: () =>
          `n${first} leads again, and has copied its old entry ${index} to ${nodeNames(players().copies)}.`,
        act: async () => {
          await stage.allowElections();
          await stage.run(`revive ${first}`);
          await stage.until(`leader is ${first}`);
          await copyOldEntriesOnly(stage, players());
        },
      },
      {
        claims: () => [
          { node: first, is: 'leader', uncommitted: index },
          ...players().copies.map(node => ({ node, lastIndex: index + IN_FIRST_WINDOW })),
        ],
        question: {
          text: () =>
            `${nodeNames([first, ...players().copies])}, a majority, have entry ${index} of term ${term}. n${first} leads in a newer term and ` +
            'knows about the copies. Is the entry committed?',
          answer: false,
          belief: 'an entry on a majority is committed, whatever its term',
        },
        entry: () => ({ node: first, index }),
        caption: () =>
          `n${first} does not commit entry ${index}. ${COUNTS_OWN_TERM}, and commits older entries together with those ` +
          `(Raft paper, §5.4.2). The reason is n${players().rival}: it has another entry there, and can still win an election.`,
        result: () => `A majority has entry ${index}, but it is not committed.`,
        act: () => stage.run(`expect commit < ${index} for 1500ms`),
      },
      {
        claims: () => [
          { node: first, uncommitted: index },
          { node: players().rival, is: 'down', uncommitted: index },
        ],
        entry: () => ({ node: players().rival, index }),
        caption: () =>
          `Next, n${first} is killed, and n${players().rival} restarts. Its last entry has a newer term than those of ` +
          `${nodeNames(players().copies)}. So its log is more up to date, although it lacks “draft”.`,
        election: () => election,
        result: () => `n${first} is down. n${players().rival} asked for votes, and won.`,
        act: async () => {
          const { rival } = players();
          election = await stage.electionDuring(async () => {
            await stage.run(`kill ${first}`, `revive ${rival}`);
            await stage.until(`leader is ${rival}`);
          });
        },
      },
      {
        claims: () => [{ node: players().rival, is: 'leader', uncommitted: index }],
        entry: () => ({ node: players().rival, index }),
        caption: () =>
          `Next, the filter ends. The followers replace their entries from ${index} on with those of the leader. Then a client reads the key.`,
        result: () =>
          `n${players().rival} leads, and has replaced entry ${index}. The read found no value (nil).`,
        act: async () => {
          await stage.run('heal');
          await stage.until(`commit >= ${index}`);
          await stage.run('expect value of tour:old is missing', 'get tour:old', 'wait 400ms');
        },
      },
      {
        claims: () => [{ committed: index }, { node: first, is: 'down', uncommitted: index }],
        caption: () =>
          'An OK for “draft” would have been a broken promise. An entry of the leader’s own ' +
          'term on a majority is safe: that majority refuses every candidate that lacks it. Next, the killed nodes restart.',
        result: () => 'All nodes run again. None has the old entry.',
        act: async () => {
          await stage.restore();
          await stage.run('expect value of tour:old is missing', 'expect state hashes equal');
        },
      },
    ];
  },
};
