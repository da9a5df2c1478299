/**
 * Checks whether a condition holds now, and reports what was observed.
 *
 * @module
 */

import type { ClusterStatus, NodeStatus } from '../../../../contract/status/status.ts';
import { lastInheritedIndex } from '../../../control/status/conditions.ts';
import { isLearner, isVoter } from '../../../control/status/votes.ts';
import type { Condition } from '../condition.ts';
import { compare } from '../operator.ts';
import { quoteBytes } from '../quote.ts';
import { checkFate } from './check-fate.ts';
import { checkHistory } from './check-history.ts';
import { checkLatency } from './check-latency.ts';
import { checkLog, checkSameLog, checkVote } from './check-raft-state.ts';
import { checkReply, MAX_SHOWN_BYTES } from './check-reply.ts';
import { checkThroughput } from './check-throughput.ts';
import type { ExecutionContext } from './execution-context.ts';
import { type Observation, undecided } from './observation.ts';
import { probeCluster, probeNode } from './probe.ts';
import { readMeasure, statusOf } from './read-measure.ts';
import { NotLogged, resolvePick, withRoles } from './resolve-nodes.ts';
import type { Caller } from './session-clients.ts';

/** A key that no client uses. Deleting it goes through the log like any other write, but changes nothing. */
const PROBE_KEY = 'raftkv:probe';

/** Checks a condition once. @throws ControlError if the condition names a node that does not exist or a name that is not set */
export const checkCondition = async (
  condition: Condition,
  context: ExecutionContext,
  caller: Caller,
): Promise<Observation> => {
  const status = context.control.status();
  if (condition.kind === 'leader-exists' || condition.kind === 'leader-is') withRoles(status);
  // Such a condition may be about the time before the first election, so its line must not wait for that election.
  if (status.leaderSource === 'unknown' && isOfRoles(condition))
    return { ...undecided(new NotLogged('an election').message), isEarly: true };
  switch (condition.kind) {
    case 'leader-exists':
      return { holds: status.leader !== null, seen: leaderSeen(status) };
    case 'no-leader':
      return { holds: status.leader === null, seen: leaderSeen(status) };
    case 'leader-is': {
      const node = resolvePick(condition.node, context);
      const is = status.leader === node;
      const holds = condition.negated ? status.leader !== null && !is : is;
      return { holds, seen: leaderSeen(status) };
    }
    case 'node-is':
      return nodeIs(condition, context);
    case 'compare':
      return comparison(condition, context);
    case 'log':
      return checkLog(condition, context);
    case 'same-log':
      return checkSameLog(condition, context);
    case 'throughput':
      return checkThroughput(condition, context);
    case 'fate':
      return checkFate(condition, context, caller.clients);
    case 'vote':
      return checkVote(condition, context);
    case 'latency':
      return checkLatency(condition, context);
    case 'converged':
      if (status.leaderSource !== undefined) throw new NotLogged('the applied entries');
      return converged(status);
    case 'hashes-equal': {
      const members = status.nodes.filter(({ state }) => state !== 'removed');
      const up = members.filter(({ state }) => state === 'up');
      // A hash comparison proves nothing unless at least two nodes are up.
      return up.length < Math.min(2, members.length)
        ? undecided(`${up.length} of ${members.length} nodes are up`)
        : hashesEqual(up);
    }
    case 'available':
    case 'unavailable':
      return availability(condition, context);
    case 'value': {
      const key = context.bytesOf(condition.key);
      const wanted = condition.value === null ? null : context.bytesOf(condition.value);
      const observation = await value({ ...condition, key, value: wanted }, context);
      return key === caller.clients.doubtedKey ? withDoubt(observation, caller) : observation;
    }
    case 'linearizable':
    case 'nothing-lost':
      return checkHistory(condition.kind, context, caller);
    case 'not-linearizable':
    case 'write-lost': {
      const question = condition.kind === 'write-lost' ? 'nothing-lost' : 'linearizable';
      const opposite = await checkHistory(question, context, caller);
      return opposite.isUndecided === true ? opposite : { holds: !opposite.holds, seen: opposite.seen };
    }
    case 'reply':
    case 'messages':
    case 'variable':
      return withDoubt(checkReply(condition, context, caller.clients), caller);
  }
};

/** The program is not to blame for a value that the repetition of an early write may explain. */
const withDoubt = (observation: Observation, { clients: { doubtedKey } }: Caller): Observation =>
  observation.holds || doubtedKey === null
    ? observation
    : undecided(
        `${observation.seen}, but the first write of ${quoteBytes(doubtedKey)} was sent twice, and may have taken effect late: begin the script with \`wait until leader\``,
      );

type Of<K extends Condition['kind']> = Extract<Condition, { readonly kind: K }>;

/** A condition on a value, with its variables replaced. */
type OfValue = Of<'value'> & { readonly key: string };

const ROLES: readonly string[] = ['leader', 'follower', 'candidate'];

const isOfRoles = (condition: Condition): boolean =>
  condition.kind === 'no-leader' ||
  (condition.kind === 'node-is' && ROLES.includes(condition.word)) ||
  (condition.kind === 'compare' && condition.measure === 'term');

const leaderSeen = ({ leader, term, leaderSource }: ClusterStatus): string =>
  `${leader === null ? 'no leader' : `leader ${leader}`}, term ${term}${leaderSource === 'inferred' ? ' (inferred)' : ''}`;

const nodeIs = (condition: Of<'node-is'>, context: ExecutionContext): Observation => {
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
};

const comparison = (condition: Of<'compare'>, context: ExecutionContext): Observation => {
  const { operator, operand } = condition;
  const own = readMeasure(condition, context);
  if (!own.isKnown) return undecided(own.seen);
  if (typeof operand === 'number' || 'name' in operand) {
    const wanted = typeof operand === 'number' ? operand : context.valueOf(operand.name);
    return { holds: compare(own.value, operator, wanted), seen: own.seen };
  }
  const other = readMeasure(operand, context);
  if (!other.isKnown) return undecided(other.seen);
  return { holds: compare(own.value, operator, other.value), seen: `${own.seen}, ${other.seen}` };
};

/** Holds if all nodes that are up follow the same leader and have applied every committed entry, with equal state hashes. */
const converged = (status: ClusterStatus): Observation => {
  const up = status.nodes.filter(node => node.state === 'up');
  if (status.leader === null) return { holds: false, seen: leaderSeen(status) };
  const commit = Math.max(...up.map(node => node.raft?.commit ?? 0));
  const inherited = lastInheritedIndex(status);
  if (commit < inherited)
    return {
      holds: false,
      seen: `commit ${commit}; the new leader has not yet committed entry ${inherited}`,
    };
  const behind = up.filter(node => {
    const { raft } = node;
    return raft === null || raft.applied !== commit || raft.leader !== status.leader;
  });
  if (behind.length === 0) {
    const unhashed = up.find(({ hashedIndex }) => hashedIndex !== commit);
    if (unhashed === undefined) return hashesEqual(up);
    const { node, hashedIndex } = unhashed;
    return { holds: false, seen: `the state of node ${node} is hashed up to index ${hashedIndex}` };
  }
  const seen = behind.map(
    ({ node, raft }) => `node ${node} applied ${raft?.applied ?? 0}, leader ${raft?.leader ?? '-'}`,
  );
  return { holds: false, seen: `commit ${commit}; ${seen.join('; ')}` };
};

/** Nodes that applied the same entries must have equal state hashes. Nodes at different log positions are not compared. */
const hashesEqual = (up: readonly NodeStatus[]): Observation => {
  const byIndex = new Map<number, NodeStatus[]>();
  for (const node of up) {
    byIndex.set(node.hashedIndex, [...(byIndex.get(node.hashedIndex) ?? []), node]);
  }
  for (const [index, nodes] of byIndex) {
    const hashes = new Set(nodes.map(node => node.stateHash));
    if (hashes.size > 1) {
      const seen = nodes.map(node => `node ${node.node} has ${node.stateHash}`).join(', ');
      return { holds: false, seen: `at index ${index}: ${seen}` };
    }
  }
  const compared = [...byIndex.values()].some(nodes => nodes.length > 1);
  if (!compared && up.length > 1) return undecided('no two nodes applied equally far');
  return { holds: true, seen: 'state hashes are equal' };
};

const availability = async (
  condition: Of<'available' | 'unavailable'>,
  context: ExecutionContext,
): Promise<Observation> => {
  const write = ['DEL', PROBE_KEY];
  const { via } = condition;
  const result = await (via === null
    ? probeCluster(write, context)
    : probeNode(write, resolvePick(via, context), context));
  const seen = result.ok ? 'a write was acknowledged' : `a write failed: ${result.text}`;
  return { holds: result.ok === (condition.kind === 'available'), seen };
};

const value = async (condition: OfValue, context: ExecutionContext): Promise<Observation> => {
  if (condition.at !== undefined) return ownValue(condition, resolvePick(condition.at, context), context);
  const result = await probeCluster(['GET', condition.key], context);
  if (result.ok) return compareValue(condition, result.value, '');
  const seen = `the read failed: ${result.text}`;
  // An error reply, such as WRONGTYPE, is evidence about the key.
  return result.reply === undefined ? undecided(seen) : { holds: false, seen };
};

/** Checks the node's own copy of the value, which may be stale. */
const ownValue = async (
  condition: OfValue,
  node: number,
  { control }: ExecutionContext,
): Promise<Observation> => {
  const { state } = statusOf(node, control.status());
  if (state !== 'up') return undecided(`node ${node} is ${state}`);
  const found = await control.perform({ kind: 'debug', node, variable: `value:${condition.key}` });
  const where = ` at ${node}`;
  if (found === null || typeof found === 'string') return compareValue(condition, found, where);
  return { holds: false, seen: `${quoteBytes(condition.key)}${where} holds no text` };
};

const compareValue = (condition: OfValue, actual: string | null, where: string): Observation => {
  const key = quoteBytes(condition.key) + where;
  const cut = (actual?.length ?? 0) > MAX_SHOWN_BYTES ? '…' : '';
  const seen = `${key} is ${actual === null ? 'missing' : quoteBytes(actual.slice(0, MAX_SHOWN_BYTES))}${cut}`;
  if (actual === null && condition.value === 'nil')
    return undecided(`${seen}, and \`nil\` is a text here: write \`missing\``);
  return { holds: (actual === condition.value) !== condition.negated, seen };
};
