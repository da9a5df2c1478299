/**
 * Leader: changes the membership, one change at a time, and promotes learners that have caught up.
 *
 * The core replaces a change that is not allowed at the moment with an empty entry. The node notices this when it applies that index, and
 * then proposes the change again. A node that returns with another incarnation replaces its former self. Both are members until one joint
 * change promotes the new one.
 *
 * A new list of hosts travels as the context of a membership change, as the address of a member does in etcd. The core accepts a change only
 * when all earlier ones are applied, so the list that the leader has compared it with is the list that it replaces.
 *
 * A node stores that an entry is committed only with a later entry. After a power cut, it may therefore still need the vote of a removed
 * member. So a voter first becomes a learner, which still answers vote requests. The commit of its removal then proves that a majority has
 * stored the commit of the demotion.
 *
 * @module
 */

import { type HostList, listedNode } from '../../kv/host-list.js';
import { HOST_LIST_LEVEL, NODE_LIST_LEVEL } from '../../kv/level.js';
import type { StateMachine } from '../../kv/state-machine.js';
import type { Raft } from '../../raft/raft.js';
import type { ConfChange, ConfChangeOperation } from '../../raft/types/conf-change.js';
import { RaftError } from '../../raft/types/errors.js';
import type { RaftId } from '../../raft/types/ids.js';
import type { ConfState } from '../../raft/types/snapshot.js';
import {
  type ControlDone,
  type ControlRequest,
  type ControlResult,
  controlFailed,
  type LeavingHost,
} from '../control.js';
import type { DriverEvent, Host } from '../host.js';
import { incarnationOf, membersOf, type NodeIndex, nodeIndex, nodeOf, raftIdOf } from '../peer-id.js';
import { hostListProblem } from './host-list-check.js';
import { isMajority, type Leaving, neededText, noMajorityText } from './remaining-majority.js';
import type { RollCall } from './roll-call.js';

/** Maximum number of waiting changes. Further changes are rejected. */
const PENDING_MAX = 64;

type Machine = Pick<StateMachine, 'hosts' | 'level' | 'lastTerm' | 'lastApplied'>;

type Request<Kind> = Omit<Extract<ControlRequest, { kind: Kind }>, 'kind'>;

interface RemovalGuard {
  readonly leaving: Leaving;
  readonly nodes: readonly NodeIndex[];
  readonly rollCall: RollCall;
}

interface PendingChange {
  /**
   * Returns the operations of this change, or null if nothing is left to do. Each attempt computes them again, because the membership may
   * have changed.
   */
  readonly operations: (configuration: ConfState) => readonly ConfChangeOperation[] | null;
  /** Present for a removal that must leave a working majority. */
  readonly guard?: RemovalGuard;
  /** The list of hosts that the same entry sets. */
  readonly list?: HostList | undefined;
  /** The version that `list` replaces, if that is not the previous number. */
  readonly follows?: number | undefined;
  /** Whether a voter becomes a learner before it is removed. */
  readonly demotes?: boolean | undefined;
  /** Whether the proposal at `index` is only that first step. */
  isDemoting?: boolean;
  /** Nodes that must have no vote when the list is set. */
  readonly leaving?: readonly NodeIndex[];
  readonly done: ControlDone;
  readonly deadlineTick: number;
  /** Log index of the proposal. 0 if it is not proposed. */
  index: number;
}

export class Membership {
  readonly #raft: Raft;
  readonly #host: Host;
  readonly #machine: Machine;
  readonly #pending: PendingChange[] = [];
  /** Commit index at the last tick. A learner whose log has passed this index keeps up. */
  #commitSeen = 0;

  #isMember: boolean;
  #hasLeft = false;

  /** `configuration` is the membership at the start. */
  constructor(raft: Raft, host: Host, machine: Machine, configuration: ConfState) {
    this.#machine = machine;
    this.#raft = raft;
    this.#host = host;
    this.#isMember = membersOf(configuration).has(raft.id);
  }

  /** Whether this node was a member and no longer is. */
  get hasLeft(): boolean {
    return this.#hasLeft;
  }

  /** Called when a leader reports that this node is no longer a member. */
  onRemovedNotice(): void {
    this.#hasLeft = true;
  }

  add(node: NodeIndex, incarnation: number, deadlineTick: number, done: ControlDone): void {
    const id = raftIdOf(node, incarnation);
    const operations = (configuration: ConfState): readonly ConfChangeOperation[] | null =>
      membersOf(configuration).has(id) ? null : [{ kind: 'add-learner', id }];
    this.#enqueue({ operations, done, deadlineTick, index: 0 });
  }

  /**
   * Removes all incarnations of the node.
   * @param rollCall null: also if no majority of the remaining voters works
   */
  remove(
    node: NodeIndex,
    rollCall: RollCall | null,
    deadlineTick: number,
    done: ControlDone,
    { list, demotes }: Pick<Request<'remove'>, 'list' | 'demotes'> = {},
  ): void {
    const operations = (now: ConfState): readonly ConfChangeOperation[] | null =>
      this.#removals(idsOfNode(now, node), list);
    const change = { operations, list, demotes, done, deadlineTick, index: 0 };
    if (list !== undefined && idsOfNode(this.#raft.configuration, node).length === 0) this.#enqueue(change);
    else this.#enqueueRemoval({ node }, rollCall, change);
  }

  /** Removes one incarnation of the node, if it is a member. */
  retire(
    { node, incarnation }: Request<'retire'>,
    rollCall: RollCall,
    deadlineTick: number,
    done: ControlDone,
  ): void {
    const id = raftIdOf(node, incarnation);
    const operations = (now: ConfState): readonly ConfChangeOperation[] | null =>
      membersOf(now).has(id) ? [{ kind: 'remove', id }] : null;
    const change = { operations, demotes: true, done, deadlineTick, index: 0 };
    if (id === this.#raft.id) done(controlFailed('refused', `node ${node} is the leader`));
    else if (this.#raft.configuration.voters.includes(id)) this.#enqueueRemoval({ node }, rollCall, change);
    else this.#enqueue(change);
  }

  /** Fails as `remove` would, and changes nothing. */
  checkRemoval(
    leaving: Request<'check-removal'>,
    rollCall: RollCall,
    deadlineTick: number,
    done: ControlDone,
  ): void {
    this.#enqueueRemoval(leaving, rollCall, { operations: () => null, done, deadlineTick, index: 0 });
  }

  /** Fails if no majority of the voters works without the nodes of the host. Changes nothing. */
  checkHostRemoval(leaving: LeavingHost, rollCall: RollCall, deadlineTick: number, done: ControlDone): void {
    const nodes = leaving.residences
      .filter(({ host }) => host === leaving.host)
      .map(({ node }) => nodeIndex(node));
    if (this.#raft.configuration.voters.every(id => nodes.includes(nodeOf(id)))) {
      done(controlFailed('refused', `host ${leaving.host} has the last voters`));
      return;
    }
    this.#enqueue({
      operations: () => null,
      guard: { leaving, nodes, rollCall },
      done,
      deadlineTick: deadlineTick + rollCall.timeoutTicks,
      index: 0,
    });
  }

  setHosts({ list, leaving, follows }: Request<'hosts'>, deadlineTick: number, done: ControlDone): void {
    const isLeaving = (id: RaftId): boolean => leaving.includes(nodeOf(id));
    const operations = (now: ConfState): readonly ConfChangeOperation[] | null =>
      this.#removals(now.learners.filter(isLeaving), list);
    this.#enqueue({ operations, list, leaving, follows, done, deadlineTick, index: 0 });
  }

  #removals(ids: readonly RaftId[], list: HostList | undefined): readonly ConfChangeOperation[] | null {
    const isDone =
      list === undefined ? ids.length === 0 : JSON.stringify(this.#machine.hosts) === JSON.stringify(list);
    if (isDone) return null;
    // A change without operations would leave joint consensus, and `update` changes no member.
    if (ids.length === 0) return [{ kind: 'update', id: this.#raft.id }];
    return ids.map(id => ({ kind: 'remove', id }));
  }

  /** A new leader may first have to apply older entries, or to raise the level. */
  #canJudge({ list }: PendingChange): boolean {
    const { hosts, level, lastTerm } = this.#machine;
    if (list === undefined) return hosts?.nodes === undefined || lastTerm === this.#raft.term;
    const needed = list.nodes === undefined ? HOST_LIST_LEVEL : NODE_LIST_LEVEL;
    return lastTerm === this.#raft.term && level >= needed;
  }

  /** Returns why the change does not fit the list of hosts, or null. */
  #refusalOf(
    { list, leaving = [], follows }: PendingChange,
    operations: readonly ConfChangeOperation[],
  ): ControlResult | null {
    const current = this.#machine.hosts;
    const { configuration } = this.#raft;
    if (list === undefined && current?.nodes === undefined) return null;
    const isNext =
      list === undefined
        ? operations.every(operation => this.#isListed(operation))
        : (follows ?? list.version - 1) === (current?.version ?? 0);
    if (!isNext) {
      return controlFailed(
        'outdated',
        'another command has changed the hosts meanwhile: list the hosts, and try again',
      );
    }
    if (list === undefined) return null;
    const voter = configuration.voters.find(id => leaving.includes(nodeOf(id)));
    if (voter !== undefined) {
      return controlFailed(
        'refused',
        `node ${nodeOf(voter)} has become a voter meanwhile: list the hosts, and try again`,
      );
    }
    const stays = (id: RaftId): boolean => !operations.some(each => each.kind === 'remove' && each.id === id);
    const problem = hostListProblem(list, [...membersOf(configuration)].filter(stays));
    return problem === null
      ? null
      : controlFailed('refused', `the next list of hosts is invalid: ${problem}`);
  }

  /** Whether the list of hosts allows the operation. Only the listed incarnation of a node may join, and only the others may leave. */
  #isListed({ kind, id }: Pick<ConfChangeOperation, 'kind' | 'id'>): boolean {
    if (this.#machine.hosts?.nodes === undefined) return true;
    const listed = listedNode(this.#machine.hosts, nodeOf(id));
    const isCurrent = listed?.isRemoved === false && listed.incarnation === incarnationOf(id);
    return kind === 'remove' ? !isCurrent : isCurrent;
  }

  #enqueueRemoval(leaving: Request<'check-removal'>, rollCall: RollCall | null, change: PendingChange): void {
    const { node } = leaving;
    const { configuration } = this.#raft;
    if (idsOfNode(configuration, node).length === 0) {
      change.done(controlFailed('bad-node', `node ${node} is no member`));
    } else if (configuration.voters.every(id => nodeOf(id) === node)) {
      change.done(controlFailed('refused', `node ${node} is the last voter`));
    } else if (rollCall === null) {
      this.#enqueue(change);
    } else {
      const deadlineTick = change.deadlineTick + rollCall.timeoutTicks;
      this.#enqueue({ ...change, guard: { leaving, nodes: [node], rollCall }, deadlineTick });
    }
  }

  /** Returns whether enough of the remaining voters have answered. Refuses the first pending change if the time for that is over. */
  #leavesMajority({ leaving, nodes, rollCall }: RemovalGuard): boolean {
    const { voters } = this.#raft.configuration;
    const remaining = voters.filter(id => !nodes.includes(nodeOf(id)));
    if (remaining.length === voters.length) return true;
    const working = rollCall.poll();
    const silent = remaining.filter(id => !working.includes(id));
    const { isStop = false } = leaving;
    const answered = remaining.length - silent.length;
    if (isMajority(answered, isStop ? voters.length : remaining.length)) return true;
    if (!rollCall.hasTimedOut) return false;
    // The stop of nodes that do not work costs nothing, and a restart may repair them.
    if (isStop && working.every(id => !nodes.includes(nodeOf(id)))) return true;
    const message = isStop
      ? neededText(leaving, voters.length, answered, silent.map(nodeOf))
      : noMajorityText(leaving, remaining.length, silent.map(nodeOf));
    this.#pending.shift()?.done(controlFailed('refused', message));
    return false;
  }

  /** Proposes the next change. Call this in each turn of a leader. */
  propose(): void {
    const change = this.#pending[0];
    if (change === undefined || change.index > 0 || this.#raft.role !== 'leader') return;
    const { configuration } = this.#raft;
    if (configuration.outgoing.length > 0) return;
    if (change.guard !== undefined && !this.#leavesMajority(change.guard)) return;
    const operations = change.operations(configuration);
    if (operations === null) {
      this.#pending.shift();
      change.done({ ok: true, index: this.#raft.appliedIndex });
      return;
    }
    if (!this.#canJudge(change)) return;
    const refusal = this.#refusalOf(change, operations);
    // A leader that demoted itself could not take the second step.
    const isOtherVoter = ({ id }: ConfChangeOperation): boolean =>
      id !== this.#raft.id && configuration.voters.includes(id);
    const demoted = change.demotes === true ? operations.find(isOtherVoter) : undefined;
    change.isDemoting = demoted !== undefined;
    if (refusal !== null) {
      this.#pending.shift();
      change.done(refusal);
    } else if (demoted !== undefined) {
      this.#tryPropose(change, { transition: 'auto', operations: [{ kind: 'add-learner', id: demoted.id }] });
    } else if (change.list === undefined) {
      this.#tryPropose(change, { transition: 'auto', operations });
    } else {
      const context = new TextEncoder().encode(JSON.stringify(change.list));
      this.#tryPropose(change, { transition: 'auto', operations, context });
    }
  }

  /** Called when `configuration` takes effect with the entry or snapshot at `index`. */
  changed(configuration: ConfState, index: number): void {
    this.#host.event(votersEvent(configuration));
    const isMember = membersOf(configuration).has(this.#raft.id);
    if (this.#isMember && !isMember) this.#hasLeft = true;
    this.#isMember = isMember;
    const change = this.#pending[0];
    if (change?.index !== index) return;
    if (change.isDemoting === true) {
      change.index = 0;
      return;
    }
    this.#pending.shift();
    change.done({ ok: true, index });
  }

  /** Called once per heartbeat interval: handles deadlines, rejected proposals and learners. */
  beat(nowTick: number): void {
    const change = this.#pending[0];
    if (change !== undefined) {
      if (change.index > 0 && change.index <= this.#machine.lastApplied) change.index = 0;
      if (change.deadlineTick <= nowTick) {
        this.#pending.shift();
        change.done(controlFailed('timeout', 'the change was not made within the time limit'));
      }
    }
    this.#promoteLearner(nowTick);
    this.#spareFormerSelves();
  }

  /** Ends all requests, because this node is no longer the leader. The next leader may still complete proposed changes. */
  abandon(): void {
    for (const change of this.#pending.splice(0)) {
      if (change.index > 0) change.done(controlFailed('timeout', 'leadership was lost'));
      else change.done(controlFailed('not-leader', 'leadership was lost'));
    }
  }

  #enqueue(change: PendingChange): void {
    if (this.#pending.length >= PENDING_MAX) {
      change.done(controlFailed('refused', 'too many membership changes at once'));
      return;
    }
    this.#pending.push(change);
  }

  #tryPropose(change: PendingChange, confChange: ConfChange): void {
    try {
      this.#raft.proposeConfChange(confChange);
      change.index = this.#raft.lastIndex;
    } catch (error) {
      // The proposal was dropped. The next turn retries it.
      if (!(error instanceof RaftError) || error.code !== 'proposal-dropped') throw error;
    }
  }

  /** Stops the entries for a member whose node now answers as a learner. They would take half of the link over which that learner catches up. */
  #spareFormerSelves(): void {
    const raft = this.#raft;
    if (raft.configuration.learners.length === 0) return;
    const replicating = raft.status().progress.filter(({ state }) => state === 'replicate');
    const isReplaced = (id: RaftId): boolean =>
      replicating.some(other => other.isLearner && other.id > id && nodeOf(other.id) === nodeOf(id));
    for (const { id } of replicating) if (id !== raft.id && isReplaced(id)) raft.reportUnreachable(id);
  }

  #promoteLearner(nowTick: number): void {
    const caughtUp = this.#commitSeen;
    this.#commitSeen = this.#raft.commitIndex;
    if (this.#pending.length > 0 || this.#raft.role !== 'leader') return;
    const { configuration } = this.#raft;
    if (configuration.learners.length === 0 || configuration.outgoing.length > 0) return;
    for (const progress of this.#raft.status().progress) {
      if (!progress.isLearner || !progress.recentActive || progress.state !== 'replicate') continue;
      if (progress.match < caughtUp) continue;
      const { id } = progress;
      if (!this.#isListed({ kind: 'add-voter', id })) continue;
      const operations = (now: ConfState): readonly ConfChangeOperation[] | null =>
        now.learners.includes(id) ? promotion(now, id) : null;
      const deadlineTick = nowTick + 1000;
      this.#enqueue({ operations, done: () => {}, deadlineTick, index: 0 });
      return;
    }
  }
}

/** Makes the learner a voter and removes the former incarnations of its node. */
function promotion(configuration: ConfState, id: RaftId): readonly ConfChangeOperation[] {
  const former = idsOfNode(configuration, nodeOf(id)).filter(other => other !== id);
  return [{ kind: 'add-voter', id }, ...former.map(other => ({ kind: 'remove' as const, id: other }))];
}

function votersEvent({ voters, outgoing, learners }: ConfState): DriverEvent {
  const nodes = (ids: readonly RaftId[]): readonly number[] => ids.map(id => nodeOf(id));
  return { code: 'voters', voters: nodes(voters), outgoing: nodes(outgoing), learners: nodes(learners) };
}

function idsOfNode(configuration: ConfState, node: NodeIndex): readonly RaftId[] {
  return [...membersOf(configuration)].filter(id => nodeOf(id) === node);
}
