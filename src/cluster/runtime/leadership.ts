/**
 * Moves the leadership to another node: on command, and before a leader is removed or its host stops.
 *
 * @module
 */
import { noteBug, orElse } from '../../base/text/bug-log.ts';
import { codeOf } from '../../base/text/errors.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { nodeIndex } from '../../store/node/peer-id.ts';
import { waitUntil } from '../common/rpc/wait-until.ts';
import { progressOf } from '../control/status/node-lag.ts';
import { isUnanswered, unknownOutcome } from './ask-leader.ts';
import { leadingRaft, STALL_LIMIT_MS, whileCatchingUp } from './catch-up.ts';
import type { ClusterRuntime } from './cluster-runtime.ts';

/**
 * Timeout for the status to show a new leader. Nodes report a new leader immediately, so this only matters if the
 * cluster loses its majority in the meantime.
 */
const NEW_LEADER_SEEN_LIMIT_MS = 2_000;
/** Time for which a host that stops waits for a handover. The successor may die, so the leader then chooses again. */
const HANDOVER_LIMIT_MS = 1_500;
const HANDOVER_ATTEMPTS = 2;

/** Transfers the leadership. Resolves when the status shows the new leader, so that the next requests go to this node. */
export async function transferLeadership(runtime: ClusterRuntime, to: number): Promise<void> {
  if (to === runtime.leader()) return;
  await untilClose(runtime, to);
  const old = runtime.leader();
  if (to === old) return;
  try {
    await runtime.ask(old, { kind: 'transfer', to: nodeIndex(to) });
    const hasMoved = () => ![null, old].includes(runtime.status().leader);
    await waitUntil(`node ${to} to be seen as the leader`, hasMoved, NEW_LEADER_SEEN_LIMIT_MS);
  } catch (error) {
    throw isUnanswered(error) ? unknownOutcome(error) : error;
  }
}

/**
 * Waits while a voter catches up. A leader accepts no writes during a transfer, and gives it up after an election timeout. If the node makes
 * no progress, the transfer itself reports the failure.
 */
async function untilClose(runtime: ClusterRuntime, node: number): Promise<void> {
  // The status may be older than the last writes, so the nodes are asked for their index.
  const applied = await runtime.appliedIndex();
  const { commit: reportedCommit, electionTimeoutMs } = runtime.status();
  const commit = Math.max(applied, reportedCommit);
  const memberIn = (status: ClusterStatus) => {
    const raft = leadingRaft(status);
    return raft?.voters.includes(node) === true ? progressOf(raft, node) : undefined;
  };
  const isOver = (status: ClusterStatus): boolean => {
    const isUp = status.nodes.some(other => other.node === node && other.state === 'up');
    return !isUp || (memberIn(status)?.match ?? commit) >= commit;
  };
  const stallLimitMs = (status: ClusterStatus): number => {
    const member = memberIn(status);
    return member?.active === true && member.state !== 'replicate' ? STALL_LIMIT_MS : 2 * electionTimeoutMs;
  };
  await whileCatchingUp(() => runtime.status(), node, isOver, stallLimitMs);
}

/** Asks `leader` to hand over, and returns whether it did. After a failed transfer, the leader chooses another voter. */
export async function handOver(
  runtime: ClusterRuntime,
  leader: number,
  leaving: readonly number[] = [],
): Promise<boolean> {
  for (let attempt = 1; ; attempt++) {
    const outcome = await tryHandOver(runtime, leader, leaving);
    const mayRetry = outcome === 'target-failed' && runtime.view.leader() === leader;
    if (!mayRetry || attempt === HANDOVER_ATTEMPTS) return outcome === 'handed-over';
  }
}

/** `nothing-to-do`: the node does not lead, or no other voter can take over. */
type HandOverOutcome = 'handed-over' | 'target-failed' | 'nothing-to-do';

async function tryHandOver(
  runtime: ClusterRuntime,
  leader: number,
  leaving: readonly number[],
): Promise<HandOverOutcome> {
  // Exclude the nodes that have wrong data or are draining. Only the runtime knows these phases; the leader does not.
  const unfit = runtime.status().nodes.filter(({ phase }) => phase === 'differs' || phase === 'draining');
  const excluded = [...leaving, ...unfit.map(({ node }) => node)].map(nodeIndex);
  try {
    await runtime.ask(leader, { kind: 'hand-over', excluded });
    return 'handed-over';
  } catch (error) {
    if (codeOf(error) === null) throw error;
    return codeOf(error) === 'timeout' ? 'target-failed' : 'nothing-to-do';
  }
}

/**
 * Moves the leadership to another host before this host stops, so that clients do not wait for an election timeout. Each running node
 * gets the request, because only its own thread knows for certain whether it leads.
 */
export async function leaveLeadership(runtime: ClusterRuntime): Promise<void> {
  const { roster, supervisor, view } = runtime;
  const local = roster.nodes.filter(node => roster.isLocal(node));
  // Without a majority on the other hosts, no leader could work. Those hosts may be stopping too.
  const isPointless = (): boolean => {
    const others = view.addresses().filter(({ node, isUp }) => isUp === true && !local.includes(node));
    return others.length < Math.max(1, runtime.status().quorum);
  };
  const isLedElsewhere = (): boolean => {
    const leader = view.leader();
    return leader !== null && !local.includes(leader);
  };
  for (let attempt = 0; attempt < HANDOVER_ATTEMPTS && !isPointless(); attempt++) {
    const running = supervisor.nodes.filter(node => supervisor.describe(node).state === 'up');
    let outcome = 'pending' as HandOverOutcome | 'pending';
    const tries = running.map(node =>
      tryHandOver(runtime, node, local).catch(orElse('nothing-to-do' as const)),
    );
    void Promise.all(tries).then(outcomes => {
      outcome = outcomes.find(each => each !== 'nothing-to-do') ?? 'nothing-to-do';
    });
    // After a handover, the host waits until its status and its log show the new leader.
    const isOver = (): boolean => (outcome === 'handed-over' ? isLedElsewhere() : outcome !== 'pending');
    await waitUntil('the handover', () => isOver() || isPointless(), HANDOVER_LIMIT_MS).catch(noteBug);
    if (outcome === 'handed-over' || outcome === 'nothing-to-do') return;
  }
}
