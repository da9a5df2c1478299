/**
 * Treats the nodes of a run as one Raft group: determines the leader and the members, and which nodes can be lost without making progress impossible.
 *
 * @module
 */

import type { NodeDriver } from '../../store/node/driver.ts';
import { nodeIndex, nodeOf, raftIdOf } from '../../store/node/peer-id.ts';
import type { RaftId } from '../../store/raft/types/ids.ts';
import type { ConfState } from '../../store/raft/types/snapshot.ts';
import { watchRemoval } from '../checks/removal.ts';
import type { SimulationCoverage } from '../coverage.ts';
import type { SimulatedNode } from './simulated-node.ts';

interface OpenChange {
  /** Node that the change removes. Null if it adds one. */
  readonly removed: number | null;
  /** Term in which the change was requested. */
  readonly term: number;
  /** Whether the leader has given up the change. */
  isGivenUp: boolean;
}

/**
 * Tracks membership changes that may still happen although there was no reply: the reply timed out, or the leader died.
 *
 * A change proposed in one term is decided as soon as a leader of a later term has applied an entry of its own term. All entries of earlier terms in
 * its log are applied by then, and entries that are missing there will never be applied. While the same leader stays in office, a change is decided
 * when its whole log is applied.
 */
class OpenChanges {
  readonly #open = new Set<OpenChange>();

  /** Records a request to the leader of `term`. Call one of the returned functions when the leader replies. */
  ask(term: number, removed: number | null): { readonly decided: () => void; readonly givenUp: () => void } {
    const change: OpenChange = { removed, term, isGivenUp: false };
    this.#open.add(change);
    return {
      decided: () => this.#open.delete(change),
      givenUp: () => {
        change.isGivenUp = true;
      },
    };
  }

  /** Returns whether any change is still undecided, as far as this leader can tell. */
  has(leader: NodeDriver | null): boolean {
    if (leader !== null) this.#settle(leader);
    return this.#open.size > 0;
  }

  /** Returns whether a removal of this node is still undecided, as far as this leader can tell. */
  removes(node: number, leader: NodeDriver): boolean {
    return this.has(leader) && [...this.#open].some(({ removed }) => removed === node);
  }

  #settle({ term, appliedTerm, appliedIndex, lastIndex }: NodeDriver): void {
    if (this.#open.size === 0 || appliedTerm !== term) return;
    for (const change of this.#open) {
      const isReplaced = change.term < term;
      const isApplied = change.term === term && change.isGivenUp && appliedIndex === lastIndex;
      if (isReplaced || isApplied) this.#open.delete(change);
    }
  }
}

interface AppliedMembership {
  /** Index of the log entry that introduced the membership. */
  readonly index: number;
  readonly configuration: ConfState;
}

export class Group {
  readonly nodes: readonly SimulatedNode[];
  /** Number of commands that add or remove a node and have not ended. They may still ask a leader. */
  openCommands = 0;
  readonly #coverage: SimulationCoverage;
  readonly #onWrongRemoval: (message: string) => void;
  readonly #changes = new OpenChanges();
  readonly #founders: AppliedMembership;
  /** All memberships that were ever in effect, by index. */
  readonly #memberships: AppliedMembership[];
  /** Cache of the voting nodes by membership, because they are needed at every commit. */
  readonly #votersOf = new WeakMap<ConfState, readonly number[]>();

  constructor(
    founders: number,
    coverage: SimulationCoverage,
    nodes: readonly SimulatedNode[],
    onWrongRemoval: (message: string) => void,
  ) {
    this.#onWrongRemoval = onWrongRemoval;
    this.#coverage = coverage;
    this.nodes = nodes;
    const voters = Array.from({ length: founders }, (_, founder) => raftIdOf(nodeIndex(founder)));
    const configuration = { voters, outgoing: [], learners: [], learnersNext: [], autoLeave: false };
    this.#founders = { index: 0, configuration };
    this.#memberships = [this.#founders];
  }

  /** Returns the leader. If several nodes believe that they lead, returns the one with the highest term. */
  leader(): SimulatedNode | null {
    let best: SimulatedNode | null = null;
    let bestTerm = 0;
    for (const node of this.nodes) {
      const { driver } = node;
      if (driver === null || driver.role !== 'leader' || driver.term <= bestTerm) continue;
      best = node;
      bestTerm = driver.term;
    }
    return best;
  }

  /** Follows the membership changes that the runtime requests from a node. */
  watchChanges(driver: NodeDriver): void {
    const control = driver.control.bind(driver);
    driver.control = (request, done) => {
      if (request.kind !== 'add' && request.kind !== 'remove') return control(request, done);
      // A retry may only confirm what an earlier leader has proposed, while the other voters still worked.
      const isRetry = this.#changes.removes(request.node, driver);
      const change = this.#changes.ask(driver.term, request.kind === 'remove' ? request.node : null);
      const problemOf =
        request.kind === 'remove' && request.force !== true && !isRetry
          ? watchRemoval(this.nodes, request.node, driver.configuration.voters)
          : null;
      control(request, result => {
        const problem = result.ok ? (problemOf?.(driver.configuration.voters) ?? null) : null;
        if (problem !== null) this.#onWrongRemoval(problem);
        if (result.ok || result.code !== 'timeout') change.decided();
        else change.givenUp();
        if (result.ok) this.#coverage.add('membership-applied');
        done(result);
      });
    };
  }

  /** Must be called when the membership of a node has changed through an entry or a snapshot. */
  noteMembership(node: SimulatedNode): void {
    const { running } = node;
    if (running === null) return;
    const { configuration, appliedIndex: index } = running;
    if (configuration.voters.includes(node.raftId)) node.isMember = true;
    if (index > this.#newest.index) this.#memberships.push({ index, configuration });
  }

  /** Returns whether the current identity of the node is a member or learner, according to the leader. */
  hasMember(node: SimulatedNode): boolean {
    const configuration = this.leader()?.driver?.configuration ?? this.#newest.configuration;
    return everybodyIn(configuration).includes(node.raftId);
  }

  /** Returns whether the node is a member that no fault has put out for good. */
  isLastingMember(node: SimulatedNode): boolean {
    return this.hasMember(node) && !isGone(node);
  }

  /** Returns whether the node runs, and its current identity is a voter according to the leader. */
  isVoting(node: SimulatedNode): boolean {
    return node.driver !== null && this.leader()?.driver?.configuration.voters.includes(node.raftId) === true;
  }

  /** Returns null if the voters are unknown, or if a joint configuration with two sets of voters is in effect. */
  votersSeenBy(node: number): readonly number[] | null {
    const configuration = this.nodes[node]?.driver?.configuration;
    if (configuration === undefined || configuration.outgoing.length > 0) return null;
    let voters = this.#votersOf.get(configuration);
    if (voters === undefined) {
      voters = nodesOf(configuration.voters);
      this.#votersOf.set(configuration, voters);
    }
    return voters;
  }

  get #newest(): AppliedMembership {
    return this.#memberships.at(-1) ?? this.#founders;
  }

  /**
   * Returns the memberships that a member uses now, or may use after a restart. A restarted node knows only what was durable, so it may use an
   * earlier membership for a while. That excuses nothing once a majority of the newest voters has stored their commit.
   */
  #configurations(): ConfState[] {
    const newest = this.#newest;
    const { voters } = newest.configuration;
    const knowing = nodesOf(voters).filter(
      voter => (this.nodes[voter]?.disk.durableIndex ?? 0) >= newest.index,
    );
    if (2 * knowing.length > voters.length) return [newest.configuration];
    const members = nodesOf(everybodyIn(this.#newest.configuration));
    const floors = members.map(member => this.nodes[member]).filter(node => !isGone(node));
    const floor = Math.min(...floors.map(node => node?.disk.durableIndex ?? 0));
    const first = this.#memberships.findLastIndex(({ index }) => index <= floor);
    return this.#memberships.slice(Math.max(0, first)).map(({ configuration }) => configuration);
  }

  /**
   * Returns whether every membership keeps a quorum if the nodes in `more` are lost in addition to those already lost. Learners count as voters too,
   * because they may be promoted before the next check.
   */
  #canLose(more: readonly number[]): boolean {
    const gone = new Set([...more, ...this.nodes.filter(isGone).map(node => node.index as number)]);
    const hasQuorum = (ids: readonly RaftId[]): boolean => {
      const nodes = nodesOf(ids);
      const left = nodes.filter(node => !gone.has(node));
      return left.length * 2 > nodes.length && left.length >= 2;
    };
    return this.#configurations().every(configuration => {
      const { voters, outgoing } = configuration;
      return (
        hasQuorum(voters) &&
        hasQuorum(everybodyIn(configuration)) &&
        (outgoing.length === 0 || hasQuorum(outgoing))
      );
    });
  }

  /** Returns whether this node can be lost now. Returns false during a membership change, which may move the quorum. */
  mayLose(node: number): boolean {
    return !this.#hasOpenChange() && this.#canLose([node]);
  }

  /** Returns whether no membership change is in progress or can start by itself. */
  isMembershipDecided(): boolean {
    const { learners, learnersNext, outgoing } = this.#newest.configuration;
    return learners.length + learnersNext.length + outgoing.length === 0 && !this.#hasOpenChange();
  }

  #hasOpenChange(): boolean {
    return this.openCommands > 0 || this.#changes.has(this.leader()?.driver ?? null);
  }

  /** Chooses as many nodes as every configuration can lose, in this order. */
  minorityOf(order: readonly SimulatedNode[]): SimulatedNode[] {
    const minority: SimulatedNode[] = [];
    for (const node of order)
      if (this.#canLose([...minority, node].map(({ index }) => index))) minority.push(node);
    return minority;
  }

  /** Returns whether the learner will be promoted. Its current identity must take part, even if it has not been told that it was added. */
  #isLearning(learner: number): boolean {
    const node = this.nodes[learner];
    return !isGone(node) || (node?.driver != null && learnersOf(node.driver).includes(learner));
  }

  /** Returns whether all nodes that are up have the same voters, and no node is joining or leaving. */
  isMembershipAtRest(): boolean {
    const leader = this.leader()?.driver;
    if (leader == null || this.openCommands > 0 || leader.configuration.outgoing.length > 0) return false;
    if (learnersOf(leader).some(learner => this.#isLearning(learner))) return false;
    const nodes = nodesOf(leader.configuration.voters);
    const voters = nodes.join();
    return nodes.every(voter => {
      const node = this.nodes[voter];
      const driver = isGone(node) ? null : node?.driver;
      return driver == null || nodesOf(driver.configuration.voters).join() === voters;
    });
  }

  /** Returns whether all members that are up have applied the same entries and have the same state. */
  isConverged(): boolean {
    const leader = this.leader()?.driver;
    if (leader == null) return false;
    const { lastIndex, stateHash } = leader;
    const members = nodesOf(everybodyIn(leader.configuration));
    return this.nodes.every(node => {
      const { driver } = node;
      if (driver === null || isGone(node) || !members.includes(node.index)) return true;
      return driver.appliedIndex === lastIndex && driver.stateHash === stateHash;
    });
  }

  /** Returns the nodes from which all keys are read at the end. */
  members(): SimulatedNode[] {
    const voters = nodesOf(this.leader()?.driver?.configuration.voters ?? []);
    return this.nodes.filter(node => node.driver !== null && !isGone(node) && voters.includes(node.index));
  }

  describe(): string {
    return this.nodes
      .map(({ index, life, driver }) => {
        if (driver === null) return `n${index} ${life}`;
        const { role, term, appliedIndex, lastIndex } = driver;
        const { commit } = driver.status().raft;
        return `n${index} ${life} ${role} t${term} ${appliedIndex}/${commit}/${lastIndex}`;
      })
      .join(', ');
  }
}

const nodesOf = (ids: readonly RaftId[]): number[] => [...new Set(ids.map(id => nodeOf(id) as number))];

const everybodyIn = ({ voters, learners, learnersNext }: ConfState): RaftId[] => [
  ...voters,
  ...learners,
  ...learnersNext,
];

const learnersOf = ({ configuration }: NodeDriver): number[] =>
  nodesOf([...configuration.learners, ...configuration.learnersNext]);

/** Returns whether the member with this number will not come back: it was removed, its files were rejected, or it is a different member now. */
const isGone = (node: SimulatedNode | undefined): boolean =>
  node === undefined || node.life === 'lost' || node.life === 'removed' || node.isDamaged || !node.isMember;
