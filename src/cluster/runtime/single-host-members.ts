/**
 * Makes the roster, the threads and the ports of a cluster of one host follow the members in its log. They differ after an interrupted
 * change. Several hosts follow the list in their log instead (`hosts/listed-nodes.ts`).
 *
 * @module
 */
import { codeOf, messageOf } from '../../base/text/errors.ts';
import type { RaftStatus } from '../../contract/status/status.ts';
import { nodeIndex } from '../../store/node/peer-id.ts';
import type { ClusterTime } from '../common/time/cluster-time.ts';
import { askLeader } from './ask-leader.ts';
import type { RebuildingHost } from './rebuilding-host.ts';

const LOOK_MS = 200;

type Repair =
  /** The log has no incarnation of the node. */
  | { readonly kind: 'dismiss'; readonly node: number }
  /** The roster has the node as removed, but the last other voter needs its vote to learn that. A forced removal, or any one before version 0.10, can leave this state. */
  | { readonly kind: 'recall'; readonly node: number }
  /** `add`: an older version has given out an incarnation without the log. `retire`: no node runs as this learner, or ever will. */
  | { readonly kind: 'add' | 'retire'; readonly node: number; readonly incarnation: number };

/** Returns the incarnations of the node that the leader has as members. */
export const incarnationsIn = (leader: RaftStatus | null, node: number): readonly number[] =>
  (leader?.progress ?? []).filter(member => member.node === node).map(({ incarnation = 0 }) => incarnation);

/** Ends the node if a majority confirms that it is no member. A report alone may come from a deposed leader. @throws ControlError */
export async function dismissIfAbsent(runtime: RebuildingHost, node: number): Promise<void> {
  try {
    await askLeader(runtime, { kind: 'check-absence', node: nodeIndex(node) });
  } catch (error) {
    if (codeOf(error) === 'refused') return;
    throw error;
  }
  await runtime.supervisor.remove(node);
  runtime.roster.remove(node);
  runtime.interrupted.add(node);
  runtime.spreadAddresses();
}

export class SingleHostMembers {
  readonly #runtime: RebuildingHost;
  readonly #later: ClusterTime['later'];
  /** Null while nothing differs. */
  #cancelLook: (() => void) | null = null;
  #isClosed = false;
  #lastProblem = '';
  /** Each failure moves on to the next repair, so that one which always fails holds up no other. */
  #failures = 0;

  constructor(runtime: RebuildingHost, later: ClusterTime['later']) {
    this.#runtime = runtime;
    this.#later = later;
  }

  /** Call this after each report of a node. */
  reported(node: number): void {
    if (this.#cancelLook === null && this.#repairsAfter(node).length > 0)
      this.#cancelLook = this.#later(() => void this.#look(), LOOK_MS);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelLook?.();
  }

  async #look(): Promise<void> {
    const runtime = this.#runtime;
    try {
      // Wait until no `add` or `remove` runs. During such a command, the roster differs from the log without needing a repair.
      await runtime.inTurn(async () => {
        const repairs = runtime.roster.nodes.flatMap(node => this.#repairsAfter(node));
        const repair = repairs[this.#failures % repairs.length];
        if (repair !== undefined) await this.#carryOut(repair);
      });
    } catch (error) {
      this.#failures++;
      const message = `the nodes cannot follow the members in the log: ${messageOf(error)}`;
      if (!this.#isClosed && message !== this.#lastProblem)
        runtime.board.event(null, { code: 'host-problem', message });
      this.#lastProblem = message;
    }
    this.#cancelLook = null;
    for (const node of runtime.roster.nodes) this.reported(node);
  }

  /** Returns what the last report of this node calls for. */
  #repairsAfter(reporter: number): readonly Repair[] {
    const { board, roster, view } = this.#runtime;
    const raft = board.lastReport(reporter)?.raft ?? null;
    if (this.#isClosed || raft === null || !this.#isUp(reporter)) return [];
    if (raft.role === 'leader') {
      const repairs = this.#differencesFrom(raft);
      return repairs.length > 0 && view.leader() === reporter ? repairs : [];
    }
    if (raft.role === 'follower' || raft.voters.length !== 2) return [];
    const members = roster.nodes.filter(node => !roster.get(node).record.isRemoved);
    const node = raft.voters.find(voter => roster.has(voter) && !members.includes(voter));
    return node === undefined || members.length > 1 ? [] : [{ kind: 'recall', node }];
  }

  #differencesFrom(leader: RaftStatus): readonly Repair[] {
    const { roster } = this.#runtime;
    return roster.nodes.flatMap((node): readonly Repair[] => {
      const { incarnation, isRemoved } = roster.get(node).record;
      const logged = incarnationsIn(leader, node);
      if (logged.length === 0) return isRemoved ? [] : [{ kind: 'dismiss', node }];
      const newest = Math.max(...logged);
      if (!isRemoved && newest < incarnation) return [{ kind: 'add', node, incarnation }];
      // A node that runs with its old files needs no rebuild any more.
      const isNeedless = isRemoved || (newest > incarnation && this.#isUp(node));
      return isNeedless && leader.learners.includes(node)
        ? [{ kind: 'retire', node, incarnation: newest }]
        : [];
    });
  }

  #isUp(node: number): boolean {
    const { supervisor, disks } = this.#runtime;
    return (
      supervisor.process(node) !== null && supervisor.describe(node).state === 'up' && !disks.isRefused(node)
    );
  }

  async #carryOut(repair: Repair): Promise<void> {
    const runtime = this.#runtime;
    const node = nodeIndex(repair.node);
    switch (repair.kind) {
      case 'dismiss':
        await dismissIfAbsent(runtime, node);
        return;
      case 'recall':
        // The node keeps its identity and its files, so to Raft this is a restart.
        runtime.roster.recall(node);
        await runtime.supervisor.start(node);
        return;
      case 'add':
      case 'retire':
        runtime.roster.markUsed(node, repair.incarnation);
        await askLeader(runtime, { kind: repair.kind, node, incarnation: repair.incarnation });
        return;
    }
  }
}
