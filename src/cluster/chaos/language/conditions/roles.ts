/**
 * The conditions on the leader, and on the role and the state of a node.
 *
 * @module
 */
import type { ClusterStatus } from '../../../../contract/status/status.ts';
import { isLearner, isVoter } from '../../../control/status/votes.ts';
import { resolvePick, statusOf, withRoles } from '../execution/resolve-nodes.ts';
import { type NodePick, printPick, readPick } from '../selector.ts';
import { type ConditionRow, not } from './condition-row.ts';

export const ROLE_WORDS = ['leader', 'follower', 'candidate', 'pre-candidate', 'voter', 'learner'] as const;
export const STATE_WORDS = ['up', 'down', 'paused', 'faulty', 'starting', 'removed'] as const;

type LeaderCondition =
  | { readonly kind: 'leader-exists' | 'no-leader' }
  | { readonly kind: 'leader-is'; readonly node: NodePick; readonly negated: boolean };

export interface NodeCondition {
  readonly kind: 'node-is';
  readonly node: NodePick;
  readonly word: (typeof ROLE_WORDS | typeof STATE_WORDS)[number];
  readonly negated: boolean;
}

export const leaderSeen = ({ leader, term, leaderSource }: ClusterStatus): string =>
  `${leader === null ? 'no leader' : `leader ${leader}`}, term ${term}${leaderSource === 'inferred' ? ' (inferred)' : ''}`;

export const LEADER: ConditionRow<LeaderCondition> = {
  kinds: ['leader-exists', 'no-leader', 'leader-is'],
  forms: ['leader', 'no leader', 'leader is NODE', 'leader is not NODE'],
  manual: {
    '`leader`, `no leader`': 'A majority of the nodes follows one leader, or no node has such a majority.',
    '`leader is NODE`, `leader is not NODE`': 'This node leads, or another node leads.',
  },
  reads: 'cluster',
  parse(reader) {
    if (reader.keyword('no')) {
      reader.expectKeyword('leader');
      return { kind: 'no-leader' };
    }
    if (!reader.keyword('leader')) return null;
    if (/^==?$/.test(reader.peekText() ?? '')) reader.failHere('is');
    if (!reader.keyword('is')) return { kind: 'leader-exists' };
    const negated = reader.keyword('not');
    return { kind: 'leader-is', node: readPick(reader), negated };
  },
  print(condition) {
    if (condition.kind === 'leader-is')
      return `leader is ${not(condition.negated)}${printPick(condition.node)}`;
    return condition.kind === 'no-leader' ? 'no leader' : 'leader';
  },
  check(condition, context) {
    const status = withRoles(context.control.status());
    const [{ leader }, seen] = [status, leaderSeen(status)];
    if (condition.kind !== 'leader-is')
      return { holds: (leader === null) === (condition.kind === 'no-leader'), seen };
    const is = leader === resolvePick(condition.node, context);
    return { holds: condition.negated ? leader !== null && !is : is, seen };
  },
  needsRoles: ({ kind }) => kind === 'no-leader',
};

export const NODE: ConditionRow<NodeCondition> = {
  kinds: ['node-is'],
  forms: ['node NODE is STATE', 'node NODE is not STATE'],
  parameters: { STATE: [...ROLE_WORDS, ...STATE_WORDS] },
  manual: {
    '`node NODE is STATE`, `is not STATE`':
      'STATE is `leader`, `follower`, `candidate`, `pre-candidate`, `voter`, `learner`, `up`, `down`, `paused`, `starting`, `removed` or `faulty`. A `faulty` node is kept down because of repeated crashes or a bad disk.',
  },
  reads: 'cluster',
  parse(reader) {
    if (!reader.keyword('node')) return null;
    const node = readPick(reader);
    reader.expectKeyword('is');
    const negated = reader.keyword('not');
    return { kind: 'node-is', node, word: reader.choice([...ROLE_WORDS, ...STATE_WORDS]), negated };
  },
  print: ({ node, negated, word }) => `node ${printPick(node)} is ${not(negated)}${word}`,
  check(condition, context) {
    const node = resolvePick(condition.node, context);
    const cluster = context.control.status();
    const status = statusOf(node, cluster);
    const role = status.state === 'up' ? ((status.raft ?? status.inferred)?.role ?? null) : null;
    const words = [status.state, role, isLearner(cluster, status) ? 'learner' : null].filter(
      word => word !== null,
    );
    const is = condition.word === 'voter' ? isVoter(cluster, status) : words.includes(condition.word);
    const seen = `node ${node} is ${words.join(', ')}`;
    return { holds: is !== condition.negated, seen };
  },
  needsRoles: ({ word }) => ['leader', 'follower', 'candidate'].includes(word),
};
