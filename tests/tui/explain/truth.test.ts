/**
 * Tests that the explanations of nodes and entries are true. Each situation is created again, and the test then tries what the explanation
 * predicts.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { nodeNames } from '../../../src/base/display/format.ts';
import { copiesOf } from '../../../src/cluster/router/message-tap.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { explainNode } from '../../../src/explain/texts/explain-node.ts';
import { decodeMessage } from '../../../src/store/node/wire/codec.ts';
import { explainEntry } from '../../../tui/explain/explain-entry.ts';
import type { ObservedCluster } from './observed-cluster.ts';
import { SITUATIONS, type Situation } from './situations.ts';

const test = suite('explanations compared with what happens');

function nodeText(status: ClusterStatus, node: number): string {
  const found = status.nodes[node];
  assert.ok(found);
  return explainNode(found, status).lines.join('\n');
}

function entryText(status: ClusterStatus, node: number, index: number): string {
  const text = explainEntry({ node, index }, status, { kind: 'asking' });
  return text?.lines.join('\n') ?? '';
}

const isUp = (status: ClusterStatus, node: number): boolean => status.nodes[node]?.state === 'up';

interface Election {
  readonly isWon: boolean;
  /** The nodes that would vote for this node, including itself. */
  readonly voters: readonly number[];
}

function election({ arrange }: Situation, node: number): Election {
  const cluster = arrange();
  const voters = new Set([node]);
  cluster.onFrame = frame => {
    for (const { kind, bytes } of copiesOf(frame)) {
      const message = decodeMessage(kind, bytes);
      if (message.type === 'PreVoteReply' && !message.reject && frame.to === node) voters.add(frame.from);
    }
  };
  const links = cluster.all.map(to => cluster.router.faults(node, to));
  // Waits until all nodes have forgotten their leader.
  cluster.vacate();
  cluster.run(700);
  for (const [to, faults] of links.entries()) cluster.router.setFaults(node, to, faults);
  const isWon = cluster.elects(node);
  cluster.run(10);
  return { isWon, voters: [...voters].sort() };
}

function writesGoOnWithout({ arrange }: Situation, node: number | null): boolean {
  const cluster = arrange();
  if (node !== null) cluster.stop(node);
  return cluster.commits();
}

/** Returns the final log if all nodes return and this node is elected first, or null if it cannot be elected. */
function logAfter({ arrange }: Situation, first: number): readonly number[] | null {
  const cluster = arrange();
  cluster.revive(...cluster.all);
  cluster.heal();
  cluster.vacate(first);
  if (!cluster.elects(first)) return null;
  cluster.heal();
  cluster.converge();
  return termsOf(cluster, first);
}

function termAt(status: ClusterStatus, node: number, index: number): number | undefined {
  const { lastIndex = 0, tailTerms = [] } = status.nodes[node]?.raft ?? {};
  return tailTerms[tailTerms.length - 1 - lastIndex + index];
}

/** Returns the terms of the entries by index. */
function termsOf(cluster: ObservedCluster, node: number): readonly number[] {
  const { lastIndex, tailTerms } = cluster.driver(node).status().raft;
  const terms: number[] = [];
  for (const [at, term] of tailTerms.entries()) terms[lastIndex - tailTerms.length + 1 + at] = term;
  return terms;
}

/** The future of an entry, determined by experiments. */
interface EntryTruth {
  readonly node: number;
  readonly leader: number | null;
  /** Nodes that can win an election when all nodes are running. */
  readonly electable: readonly number[];
  /** Nodes among them that would replace the entry as leader. */
  readonly replacing: readonly number[];
  readonly holders: readonly number[];
}

const ENTRY_CLAIMS: readonly (readonly [RegExp, (truth: EntryTruth, names: string) => boolean])[] = [
  [/It is committed:/, ({ replacing }) => replacing.length === 0],
  [/no node without the entry can be elected/, ({ replacing }) => replacing.length === 0],
  [/contradicts the committed log/, ({ replacing, electable }) => replacing.length === electable.length],
  [/contradicts the leader's log/, ({ replacing, leader }) => leader !== null && replacing.includes(leader)],
  [/sends it to the others/, ({ replacing, leader }) => leader !== null && !replacing.includes(leader)],
  [/But n\d could still be elected/, ({ electable, node }) => electable.includes(node)],
  [
    /(n\d(?:, n\d)*) could still be elected, because/,
    ({ replacing }, names) => names === nodeNames(replacing),
  ],
  [
    /(?:It is on|on a majority \(|in the logs? of) ?(n\d(?:, n\d)*)/,
    ({ holders }, names) => names === nodeNames(holders),
  ],
];

for (const situation of SITUATIONS) {
  const { name, arrange } = situation;

  test(`${name}: who could be elected, and what the loss of a node costs`, () => {
    const status = arrange().status();
    const goesOn = writesGoOnWithout(situation, null);
    for (const { node, raft } of status.nodes) {
      if (!isUp(status, node)) continue;
      const text = nodeText(status, node);
      if (raft?.role !== 'leader') {
        const { isWon, voters } = election(situation, node);
        assert.is(text.includes('It could win an election'), isWon, text);
        assert.is(/(n\d(?:, n\d)*) would vote for it/.exec(text)?.[1], nodeNames(voters), text);
      }
      assert.is(text.includes('No write can commit now'), !goesOn, text);
      if (goesOn)
        assert.is(text.includes('Without it, writes continue'), writesGoOnWithout(situation, node), text);
    }
  });

  test(`${name}: which entries stay, and who could replace the others`, () => {
    const status = arrange().status();
    const members = status.nodes.filter(({ state }) => state !== 'removed').map(({ node }) => node);
    const logs = new Map(members.map(node => [node, logAfter(situation, node)]));
    const electable = members.filter(node => logs.get(node) !== null);
    for (const node of members) {
      const raft = status.nodes[node]?.raft;
      assert.ok(raft);
      for (const [at, term] of raft.tailTerms.entries()) {
        const index = raft.lastIndex - raft.tailTerms.length + 1 + at;
        const text = entryText(status, node, index);
        const replacing = electable.filter(by => logs.get(by)?.[index] !== term);
        const holders = members.filter(one => termAt(status, one, index) === term);
        const truth = { node, leader: status.leader, electable, replacing, holders };
        for (const [claim, isSo] of ENTRY_CLAIMS) {
          const found = claim.exec(text);
          if (found !== null)
            assert.ok(
              isSo(truth, found[1] ?? ''),
              `${text}\nn${node}, entry ${index}: ${JSON.stringify(truth)}`,
            );
        }
      }
    }
  });
}

test.run();
