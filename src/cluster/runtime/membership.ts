/**
 * Adds and removes nodes of a running cluster. This includes the node's thread, port and links as well as its Raft
 * membership.
 *
 * @module
 */

import { setTimeout as delay } from 'node:timers/promises';
import { codeOf } from '../../base/text/errors.js';
import type { ClusterStatus } from '../../contract/status/status.js';
import type { ControlRequest } from '../../store/node/control.js';
import { isMajority, noMajorityText } from '../../store/node/membership/remaining-majority.js';
import { nodeIndex } from '../../store/node/peer-id.js';
import { ControlError } from '../common/rpc/control-error.js';
import { describeError } from '../common/rpc/rpc.js';
import { leadingRaft, STALL_LIMIT_MS, whileCatchingUp } from './catch-up.js';
import type { ClusterRuntime } from './cluster-runtime.js';
import { handOver } from './leadership.js';
import { unresolvedPopsText } from './unresolved-pops.js';

/** Timeout for committing a membership change, including elections in the meantime. */
export const CHANGE_TIME_LIMIT_MS = 15_000;
/**
 * Timeout for an election, long enough for a busy machine. Without a majority there is no leader, and the caller gets
 * an error after this time.
 */
const ELECTION_TIME_LIMIT_MS = 3_000;
export const RETRY_MS = 50;
const REPAIR_RETRY_MS = 5_000;

/**
 * Starts `node`, which must be the next number or that of a removed node. The node joins as a learner. When this
 * function resolves, it has a vote.
 * @throws any error that prevented the start, after the node was removed again; ControlError: after a timeout, the node
 *   stays, and the change may still take effect
 */
export async function addNode(runtime: ClusterRuntime, node: number): Promise<void> {
  checkAddable(runtime, node);
  await leaderSoon(runtime);
  const nodeList = runtime.others?.nodeList ?? null;
  if (nodeList === null) runtime.roster.add(node);
  else await nodeList.add(node);
  runtime.router.grow(node + 1);
  try {
    await runtime.supervisor.start(node);
  } catch (error) {
    await runtime.supervisor.remove(node);
    if (nodeList === null) runtime.roster.remove(node);
    else await nodeList.remove(node, true);
    throw error;
  }
  runtime.spreadAddresses();
  await join(runtime, node);
}

/**
 * Removes a member and ends its thread. The node first transfers its leadership, and drains while it still gets the log.
 * @param force also if no majority of the remaining voters works, or if the node has unresolved pops
 * @throws ControlError `unresolved-pops` after a forced removal that may have lost elements
 */
export async function removeNode(runtime: ClusterRuntime, node: number, force: boolean): Promise<void> {
  const { record } = runtime.roster.get(node);
  // Version 0.5 could mark a voter as removed.
  const isVoter = leadingRaft(runtime.status())?.voters.includes(node) === true;
  if (record.isRemoved && (runtime.others === null || runtime.others.nodeList === null || !isVoter))
    throw new ControlError('node-down', `node ${node} is removed already`);
  await leaderSoon(runtime);
  // The removal repeats this check. But a node that stays must not lose its leadership and its clients first.
  if (!force) await checkRemoval(runtime, node);
  if ((await leaderSoon(runtime)) === node) await handOver(runtime, node);
  // The leader refuses to remove the last voter.
  const isLastVoter = leadingRaft(runtime.status())?.voters.every(voter => voter === node) === true;
  const pops = isLastVoter ? [] : await runtime.drain([node]);
  // Only a member can return the elements, once it reaches a majority again.
  if (pops.length > 0 && !force) {
    const remedy = `Repair its links, or accept the loss with "remove ${node} force"`;
    throw new ControlError('refused', `node ${node} stays: it has ${unresolvedPopsText(pops)}. ${remedy}`);
  }
  const nodeList = runtime.others?.nodeList ?? null;
  // A forced removal may leave no majority for a second entry.
  const demotes = !force && runtime.roster.directory !== null;
  if (nodeList === null) await askLeader(runtime, { kind: 'remove', node: nodeIndex(node), force, demotes });
  else await nodeList.remove(node, force);
  // For a node on another host, that host ends the thread when it receives the change.
  if (runtime.supervisor.nodes.includes(node) && runtime.roster.isLocal(node))
    await runtime.supervisor.remove(node);
  if (nodeList === null) runtime.roster.remove(node);
  runtime.spreadAddresses();
  if (pops.length > 0)
    throw new ControlError('unresolved-pops', `node ${node} was removed with ${unresolvedPopsText(pops)}`);
}

/** @throws ControlError `refused` if no majority of the remaining voters works */
async function checkRemoval(runtime: ClusterRuntime, node: number): Promise<void> {
  try {
    await askLeader(runtime, { kind: 'check-removal', node: nodeIndex(node) });
  } catch (error) {
    if (codeOf(error) !== 'unsupported') throw error;
    // The leader runs an older version, so the status must decide.
    const status = runtime.status();
    const remaining = (leadingRaft(status)?.voters ?? []).filter(voter => voter !== node);
    const down = remaining.filter(voter => status.nodes.find(each => each.node === voter)?.state !== 'up');
    if (down.length === 0 || isMajority(remaining.length - down.length, remaining.length)) return;
    throw new ControlError('refused', noMajorityText({ node }, remaining.length, down));
  }
}

/** Lets the nodes of a new host join, and nodes with lost directories. Each of the latter replaces its former member. */
async function replaceLostMembers(runtime: ClusterRuntime): Promise<void> {
  const replaced = runtime.roster.nodes.filter(node => {
    const { record } = runtime.roster.get(node);
    return (
      runtime.supervisor.nodes.includes(node) &&
      runtime.roster.isLocal(node) &&
      !record.isRemoved &&
      record.incarnation > 0
    );
  });
  for (const node of replaced) await join(runtime, node);
}

/** Replaces lost members in the background, because this needs a leader and there may be none for a while. */
export async function repairMembership(runtime: ClusterRuntime): Promise<void> {
  for (let isFirstTry = true; ; isFirstTry = false) {
    try {
      await replaceLostMembers(runtime);
      return;
    } catch (error) {
      const { message } = describeError(error);
      if (isFirstTry) runtime.board.event(null, { code: 'members-not-replaced', error: message });
    }
    await delay(REPAIR_RETRY_MS);
  }
}

async function join(runtime: ClusterRuntime, node: number): Promise<void> {
  const { incarnation } = runtime.roster.get(node).record;
  // A host that was down hears of a removal or of a later incarnation only when its links are up.
  const isRemoved = (): boolean => {
    const { record } = runtime.roster.get(node);
    return record.isRemoved || record.incarnation !== incarnation;
  };
  await askLeader(runtime, { kind: 'add', node: nodeIndex(node), incarnation }, isRemoved);
  const votes = (status: ClusterStatus): boolean => {
    const raft = leadingRaft(status);
    return raft !== null && !raft.joint && raft.voters.includes(node) && !raft.learners.includes(node);
  };
  if (
    await whileCatchingUp(
      () => runtime.status(),
      node,
      status => votes(status) || isRemoved(),
    )
  )
    return;
  const message = `node ${node} has come no closer to the leader for ${STALL_LIMIT_MS / 1000} s. It stays a learner, and votes once it has caught up`;
  throw new ControlError('timeout', message);
}

/** Returns the leader. Waits for a running election, for example after the previous change. @throws ControlError `no-leader` */
export async function leaderSoon(runtime: ClusterRuntime): Promise<number> {
  const endMs = performance.now() + ELECTION_TIME_LIMIT_MS;
  while (runtime.status().leader === null && performance.now() < endMs) await delay(RETRY_MS);
  return runtime.leader();
}

function checkAddable(runtime: ClusterRuntime, node: number): void {
  const next = Math.max(...runtime.roster.nodes) + 1;
  if (node === next) return;
  const known = runtime.roster.nodes.includes(node);
  if (known && runtime.roster.get(node).record.isRemoved) return;
  if (known) throw new ControlError('node-up', `node ${node} exists already`);
  throw new ControlError('bad-node', `the next node to add is ${next}, not ${node}`);
}

/**
 * Sends the change to the current leader until it is in force. A change that is already in force counts as success.
 * @param isNeedless ends the retries
 */
export async function askLeader(
  runtime: ClusterRuntime,
  request: ControlRequest,
  isNeedless: () => boolean = () => false,
): Promise<void> {
  const endMs = performance.now() + CHANGE_TIME_LIMIT_MS;
  while (!isNeedless()) {
    try {
      await runtime.ask(runtime.leader(), request);
      return;
    } catch (error) {
      if (performance.now() > endMs || !isTransient(error)) throw error;
    }
    await delay(RETRY_MS);
  }
}

/** Lets the leader append an empty entry. The status then shows which nodes apply it, so the leader's own verdict is not needed. */
export function beginRollCall(runtime: ClusterRuntime, leader: number): null {
  runtime.ask(leader, { kind: 'check-removal', node: nodeIndex(leader), isStop: true }).catch(() => {});
  return null;
}

/** True for errors that justify a retry: there is no leader at the moment, or the leader has changed or died. */
const isTransient = (error: unknown): boolean =>
  error instanceof ControlError &&
  (error.code === 'no-leader' || error.code === 'node-down' || error.code === 'timeout');
