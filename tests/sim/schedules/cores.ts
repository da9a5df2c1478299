/**
 * Raft cores without drivers, as the subject of a hostile schedule.
 *
 * @module
 */
import { pick, type Random } from '../../../src/sim/random.ts';
import { type ConfChange, type Message, raftId } from '../../../src/store/raft/index.ts';
import { Cluster, type ClusterNode } from '../../store/raft/cluster.ts';
import type { Parcel, Subject } from './subject.ts';

function drawCluster(random: Random): Cluster {
  const size = pick(random, [3, 3, 4, 5]);
  const checkQuorum = random.chance(0.7);
  return new Cluster({
    size,
    voters: [1, 2, 3, 4, 5].slice(0, pick(random, [1, 2, 3, size, size, size])),
    startsEmpty: random.chance(0.7),
    drawElectionTimeout: () => 10 + random.below(10),
    heartbeatTicks: 2,
    batchTicks: pick(random, [1, 1, 2]),
    concedes: random.chance(0.8),
    preVote: random.chance(0.6),
    checkQuorum,
    votesAfterTicks: checkQuorum && random.chance(0.5) ? 10 : 0,
    disableProposalForwarding: true,
    deferCommitNotice: true,
    lazyCommitNotice: random.chance(0.7),
    optionalReplies: checkQuorum,
    ...pick(random, [
      { flow: 'plain' },
      { flow: 'paced', repeatBytes: 8 },
      { flow: 'paced', repeatBytes: 200 },
    ] as const),
    thriftyBytes: checkQuorum ? pick(random, [0, 20, 20]) : 0,
    maxSizePerMessageBytes: pick(random, [1, 1000]),
    maxInflightMessages: pick(random, [2, 256]),
    maxUncommittedBytes: pick(random, [20, 100_000, 100_000]),
    maxCommittedBytesPerReady: pick(random, [1, 1000]),
  });
}

function drawChange(random: Random, size: number): ConfChange {
  const operations = Array.from({ length: pick(random, [0, 1, 1, 1, 2, 3]) }, () => ({
    kind: pick(random, ['add-voter', 'add-voter', 'add-learner', 'remove'] as const),
    id: raftId(1 + random.below(size)),
  }));
  return { transition: pick(random, ['auto', 'auto', 'auto', 'explicit'] as const), operations };
}

function compact({ storage, core }: ClusterNode): void {
  // The core demands this of its caller (`types/ready.ts`).
  if (storage.hardState?.term !== core.term) return;
  if (storage.available !== null && storage.available.index <= core.appliedIndex)
    storage.compactTo(storage.available);
}

/** Delivers a message as a host does, which passes a quiet heartbeat to the core without a step. */
function receiveAsHost(cluster: Cluster, node: ClusterNode, message: Message): void {
  const isQuiet = message.type === 'Heartbeat' && message.quiet === true;
  if (!isQuiet || !node.core.onLeaderContact(message.from, message.term)) cluster.step(node, message);
}

function actionsOn(cluster: Cluster, random: Random): ((node: ClusterNode, leader: ClusterNode) => void)[] {
  const restart = (node: ClusterNode): void => {
    if (random.chance(0.5)) node.crash();
    else node.tear(pick(random, [0, 1, 2, 100, 100]));
    node.restart();
  };
  return [
    restart,
    () => cluster.nodes.filter(({ appendWork }) => appendWork.length > 0).forEach(restart),
    (_, leader) => restart(leader),
    (node, leader) => leader.core.transferLeadership(node.id),
    ({ core }) => {
      for (let ticks = random.below(22); ticks > 0; ticks--) core.tick();
    },
    (node, leader) => leader.core.reportUnreachable(node.id),
    (node, leader) => {
      // Many resends spend the budget for copies.
      for (let left = pick(random, [1, 1, 1, 40]); left > 0; left--) leader.core.resend();
      leader.core.resendTo(node.id);
      node.core.resendVoteRequests();
    },
    (node, leader) => leader.core.reportSnapshot(node.id, random.chance(0.5)),
    node => {
      const { core } = pick(random, cluster.nodes);
      const index = core.commitIndex;
      node.core.learnCommit({ term: core.term, index, logTerm: core.termAt(index) ?? 0 });
    },
    // The driver lets such a node campaign only as a last resort.
    ({ core }) => {
      core.mayCampaign = random.chance(0.7);
    },
    // A node that reports a slow fsync waits longer for votes.
    ({ core }) => {
      core.syncTicks = pick(random, [0, 3, 8]);
    },
    (_, leader) => {
      for (const message of leader.core.takeCatchUp()) {
        leader.judged.sent(message);
        cluster.inFlight.push(message);
      }
    },
  ];
}

export function drawCores(random: Random): Subject {
  const cluster = drawCluster(random);
  const nodeAt = (node: number): ClusterNode => cluster.node(node + 1);
  // Otherwise one write has the effects of several messages.
  const writesEachMessage = random.chance(0.5);
  const skipsQuietHeartbeats = random.chance(0.3);
  const compactionChance = pick(random, [0, 0, 0.1, 1]);
  let count = 0;
  const parcelOf = (message: Message): Parcel => ({
    from: message.from - 1,
    to: message.to - 1,
    deliver: () => {
      const receiver = cluster.node(message.to);
      if (skipsQuietHeartbeats) receiveAsHost(cluster, receiver, message);
      else cluster.step(receiver, message);
      if (writesEachMessage) cluster.pump(receiver);
      // A driver reports a snapshot once it has arrived, before it is durable.
      if (message.type === 'InstallSnapshot' && random.chance(0.5))
        cluster.node(message.from).core.reportSnapshot(message.to, true);
    },
  });
  return {
    judge: cluster.judge,
    size: cluster.nodes.length,
    actions: actionsOn(cluster, random).map(action => (node, leader) => action(nodeAt(node), nodeAt(leader))),
    // Progress needs the driver, which for example retries snapshots and sends commit hints.
    recovery: null,
    idOf: node => nodeAt(node).id,
    // A probe leaves long entries out.
    write: node => cluster.propose(nodeAt(node), `v${count++}`.padEnd(random.chance(0.1) ? 1100 : 0)),
    read: node => nodeAt(node).core.readIndex(`r${count++}`),
    changeMembers: (_, leader) =>
      cluster.proposeConfChange(nodeAt(leader), drawChange(random, cluster.nodes.length)),
    campaign: node => {
      for (const { core } of cluster.nodes) core.forgetLeader();
      nodeAt(node).core.campaign();
    },
    compact: node => compact(nodeAt(node)),
    leads: node => nodeAt(node).core.role === 'leader',
    tick: () => {
      for (const node of cluster.nodes) cluster.tick(node);
    },
    work: (index, { disk, thread }) => {
      const node = nodeAt(index);
      cluster.pump(node);
      while ((!disk && cluster.completeWrite(node)) || (!thread && cluster.completeApply(node)))
        if (random.chance(0.1)) break;
      if (random.chance(compactionChance)) compact(node);
      return cluster.inFlight.splice(0).map(parcelOf);
    },
  };
}
