/**
 * Commands that apply a network shape. A shape replaces the whole matrix, but delays and other faults stay.
 *
 * @module
 */

import { PERFECT_LINK } from '../../../../contract/link-faults.ts';
import { bridgeMatrix, ringMatrix, SMALLEST_RING } from '../../../router/shapes.ts';
import { ArgumentReader } from '../argument-reader.ts';
import { faultTargets } from '../execution/fault-targets.ts';
import { resolvePick, resolveSet } from '../execution/resolve-nodes.ts';
import { restInPieces } from '../matrix-argument.ts';
import { words } from '../quote.ts';
import {
  type NodePick,
  type NodeSet,
  printNodeSet,
  printPick,
  readNodeSet,
  readPick,
  readPickList,
} from '../selector.ts';
import type { Token } from '../tokenizer.ts';
import { command } from './command-row.ts';
import {
  type Group,
  isolate,
  membersOf,
  needs,
  onEveryLink,
  type PartitionShape,
  partition,
  setMatrix,
} from './shape-links.ts';

const SHAPE_WORDS = ['majority', 'minority', 'random'] as const;

const readPartition = (reader: ArgumentReader): PartitionShape => {
  const isLastWord = reader.peekText(1) === null;
  const word = SHAPE_WORDS.find(candidate => reader.peekIs(candidate));
  if (word !== undefined && isLastWord) {
    reader.expectKeyword(word);
    return { kind: word };
  }
  if (reader.peekIs('leader') && isLastWord) {
    reader.expectKeyword('leader');
    return { kind: 'leader' };
  }
  if (/^\d+$/.test(reader.peekText() ?? '') && isLastWord) {
    // At least one node must be left for the other side.
    const max = Math.max(1, (reader.context.nodes ?? 255) - 1);
    return { kind: 'count', nodes: reader.integer(1, max, 'a number of nodes') };
  }
  return { kind: 'groups', groups: readGroups(reader) };
};

/** Reads groups of nodes, such as `0,1 | 2,3,4`. A single group is cut off from all other nodes. */
const readGroups = (reader: ArgumentReader): readonly Group[] => {
  if (reader.atEnd) reader.failHere('groups such as 0,1 | 2,3, leader, majority, minority or random');
  const groups: NodePick[][] = [[]];
  const seen = new Map<string, true>();
  let end = 0;
  for (const { text, start } of restInPieces(reader, '|')) {
    const group = groups.at(-1) ?? [];
    end = start + text.length;
    if (text === '|') {
      if (group.length === 0) reader.fail(start, reader.nodeExpectation(), '|');
      groups.push([]);
      continue;
    }
    group.push(...picksIn(reader, text, start, seen));
  }
  if (groups.at(-1)?.length === 0) reader.fail(end, reader.nodeExpectation(), 'the end of the line');
  checkSecondGroup(reader, groups, end);
  checkCoverage(reader, groups, end);
  return groups;
};

/** Reads a piece of a word as a list of nodes. A leading or trailing comma joins the list to the next or previous piece. */
const picksIn = (
  reader: ArgumentReader,
  text: string,
  start: number,
  seen: Map<string, true>,
): readonly NodePick[] => {
  const lead = /^,*/.exec(text)?.[0].length ?? 0;
  const bare = text.slice(lead).replace(/,+$/, '');
  if (bare === '') return [];
  const from = start + lead;
  const token: Token = { bytes: bare, text: bare, quoted: false, start: from, end: from + bare.length };
  const picks = readPickList(new ArgumentReader([token], reader.context));
  let at = from;
  for (const part of bare.split(',')) {
    if (seen.has(part)) reader.fail(at, 'each node once', part);
    if (!/^(follower|random)$/i.test(part)) seen.set(part, true);
    at += part.length + 1;
  }
  return picks;
};

/** Several groups of plain numbers must contain every member. */
const checkCoverage = (reader: ArgumentReader, groups: readonly Group[], end: number): void => {
  const named = groups.flat().map(pick => (pick.kind === 'node' ? pick.node : null));
  if (groups.length === 1 || named.includes(null)) return;
  const missing = reader.context.members?.().find(node => !named.includes(node));
  if (missing !== undefined)
    reader.fail(end, `every node in a group, also ${missing}`, 'the end of the line');
};

/** A single group must leave out a node. */
const checkSecondGroup = (reader: ArgumentReader, [first, second]: readonly Group[], end: number): void => {
  if (second === undefined && first?.length === reader.context.nodes)
    reader.fail(
      end,
      'a second group after a bar, as in 0,1 | 2: all nodes are in this one',
      'the end of the line',
    );
};

const printPartition = (shape: PartitionShape): string => {
  if (shape.kind === 'count') return String(shape.nodes);
  if (shape.kind !== 'groups') return shape.kind;
  const text = shape.groups.map(group => group.map(printPick).join(',')).join(' | ');
  // A single word would be parsed as another partition shape. The trailing comma marks it as a group.
  return /^(\d+|leader|random)$/.test(text) ? `${text},` : text;
};

export const SHAPE_COMMANDS = {
  partition: command<{ readonly kind: 'partition'; readonly shape: PartitionShape }>({
    group: 'shapes',
    forms: {
      GROUPS: 'Cuts the network into groups, separated by a bar.',
      leader: 'Cuts the leader off from all others.',
      majority: 'Leaves the leader in the smallest group that can commit.',
      minority: 'Leaves the leader in the largest group that cannot commit.',
      random: 'Cuts the network into two random groups.',
      COUNT: 'Cuts off COUNT nodes, including the leader.',
    },
    examples: ['partition 0,1 | 2,3,4', 'partition leader', 'partition 2', 'partition minority'],
    change: 'links',
    parse: reader => ({ kind: 'partition', shape: readPartition(reader) }),
    print: ({ shape }) => words('partition', printPartition(shape)),
    run: ({ shape }, context) => partition(shape, context),
    logs: { partition: 'fault' },
  }),
  isolate: command<{ readonly kind: 'isolate'; readonly nodes: NodeSet }>({
    group: 'shapes',
    forms: { NODES: 'Cuts all links of these nodes.' },
    examples: ['isolate 2', 'isolate leader', 'isolate random 2'],
    change: 'links',
    parse: reader => ({ kind: 'isolate', nodes: readNodeSet(reader) }),
    print: ({ nodes }) => words('isolate', printNodeSet(nodes)),
    run: ({ nodes }, context) => isolate(nodes, context),
    logs: { isolate: 'fault' },
  }),
  bridge: command<{ readonly kind: 'bridge'; readonly node: NodePick | null }>({
    group: 'shapes',
    forms: {
      '[NODE]':
        'Cuts the cluster into two halves that are connected only through one node (default: the middle one).',
    },
    examples: ['bridge', 'bridge 2'],
    change: 'links',
    parse: reader => ({ kind: 'bridge', node: reader.atEnd ? null : readPick(reader) }),
    print: ({ node }) => words('bridge', node === null ? '' : printPick(node)),
    run: async ({ node }, context) => {
      const members = membersOf(context);
      if (members.length < 3) throw needs('a bridge', 3);
      const middle = members[Math.floor(members.length / 2)] ?? 0;
      const bridge = node === null ? middle : resolvePick(node, context, { among: 'member' });
      await setMatrix(size => bridgeMatrix(size, members, bridge), context);
      return {
        text: `two halves see each other only through node ${bridge}`,
        data: faultTargets('bridge', [bridge]),
      };
    },
    logs: { bridge: 'fault' },
  }),
  ring: command<{ readonly kind: 'ring' }>({
    group: 'shapes',
    forms: { '': 'Connects each node only to its nearest neighbours, just enough for a majority.' },
    examples: ['ring'],
    change: 'links',
    parse: () => ({ kind: 'ring' }),
    print: () => 'ring',
    run: async (_, context) => {
      const members = membersOf(context);
      if (members.length < SMALLEST_RING) throw needs('a ring', SMALLEST_RING);
      await setMatrix(size => ringMatrix(size, members), context);
      return { text: 'every node sees only its nearest neighbours' };
    },
    logs: { ring: 'fault' },
  }),
  heal: command<{ readonly kind: 'heal'; readonly nodes: NodeSet | null }>({
    group: 'shapes',
    forms: {
      '[NODES]': 'Removes the faults of all links, or of these nodes’ links. Held messages are delivered.',
    },
    examples: ['heal', 'heal 2'],
    change: 'links',
    parse: reader => ({ kind: 'heal', nodes: reader.atEnd ? null : readNodeSet(reader) }),
    print: ({ nodes }) => words('heal', nodes === null ? '' : printNodeSet(nodes)),
    run: async ({ nodes: set }, context) => {
      if (set === null) {
        await context.control.perform({ kind: 'heal' });
        return { text: 'all links are perfect' };
      }
      const nodes = resolveSet(set, context, 'member');
      await onEveryLink(nodes, PERFECT_LINK, context);
      return { text: `links of ${nodes.join(',')} are perfect` };
    },
    logs: { heal: 'fault' },
  }),
};
