/**
 * Gets new incarnations for the refused nodes of a cluster of one host. Such a cluster has no list of hosts in its log, so the grant is the
 * entry that adds the new incarnation as a learner. Only a majority without the node can commit that entry, and no file moves before.
 *
 * @module
 */
import { messageOf } from '../../base/text/errors.ts';
import { nodeIndex } from '../../store/node/peer-id.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import type { ClusterTime } from '../common/time/cluster-time.ts';
import { askLeaderOnce } from './ask-leader.ts';
import { GrantedNodes, type Grants } from './granted-nodes.ts';
import type { RebuildingHost } from './rebuilding-host.ts';
import { incarnationsIn } from './single-host-members.ts';

const LOOK_MS = 500;

interface Request {
  readonly incarnation: number;
  isGranted: boolean;
}

export class SingleHostGrants implements Grants {
  readonly #runtime: RebuildingHost;
  readonly #later: ClusterTime['later'];
  readonly #nodes: GrantedNodes;
  readonly #requests = new Map<number, Request>();
  /** Null while no node waits. */
  #cancelLook: (() => void) | null = null;
  #isClosed = false;
  #lastProblem = '';

  constructor(runtime: RebuildingHost, later: ClusterTime['later']) {
    this.#runtime = runtime;
    this.#later = later;
    this.#nodes = new GrantedNodes({
      runtime,
      grants: this,
      delay: ms => new Promise(resolve => void later(resolve, ms)),
      isClosed: () => this.#isClosed,
      onError: error => this.#report(error),
      say: text => this.#sayOnce(text),
    });
  }

  get granted(): readonly number[] {
    return this.#waiting.filter(node => this.#requests.get(node)?.isGranted);
  }

  begin(node: number): boolean {
    const request = this.#requests.get(node);
    if (request === undefined) return false;
    this.#runtime.roster.rebuild(node, request.incarnation);
    this.#requests.delete(node);
    this.#lastProblem = '';
    return true;
  }

  /** Call this when a node is refused. An earlier request for it may have been withdrawn since. */
  refused(node: number): void {
    this.#requests.delete(node);
    this.#wake();
  }

  #wake(): void {
    if (!this.#isClosed) this.#cancelLook ??= this.#later(() => void this.#look(), LOOK_MS);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelLook?.();
  }

  get #waiting(): readonly number[] {
    const { roster, disks } = this.#runtime;
    return roster.nodes.filter(node => !roster.get(node).record.isRemoved && disks.isRefused(node));
  }

  async #look(): Promise<void> {
    try {
      await this.#runtime.inTurn(() => this.#askLeader());
      await this.#nodes.start();
    } catch (error) {
      this.#report(error);
    }
    this.#cancelLook = null;
    if (this.#waiting.length > 0 || this.#requests.size > 0) this.#wake();
  }

  async #askLeader(): Promise<void> {
    const runtime = this.#runtime;
    const leader = runtime.leader();
    const report = runtime.board.lastReport(leader);
    // A leader that still replays its log does not know all members.
    if (this.#isClosed || report?.phase !== 'serving' || report.raft === null) return;
    this.#forgetNeedless();
    for (const node of this.#waiting) {
      // A learner that never starts would stay a member if the operator put the node's files back.
      if (!this.#requests.has(node) && !runtime.disks.room.mayBegin(node)) continue;
      // An older copy of cluster.json may lack an incarnation that has voted.
      const logged = incarnationsIn(report.raft, node);
      if (logged.length === 0) continue;
      const request = this.#requests.get(node) ?? {
        incarnation: runtime.roster.nextIncarnation(node, logged),
        isGranted: false,
      };
      runtime.roster.markUsed(node, request.incarnation);
      this.#requests.set(node, request);
      await askLeaderOnce(runtime, { kind: 'add', node: nodeIndex(node), incarnation: request.incarnation });
      request.isGranted = true;
    }
  }

  /** Drops the request of a node that an operator has meanwhile repaired, removed or added again. `SingleHostMembers` removes its learner. */
  #forgetNeedless(): void {
    for (const [node, { incarnation }] of this.#requests) {
      const current = this.#runtime.roster.get(node).record.incarnation;
      if (current >= incarnation || !this.#waiting.includes(node)) this.#requests.delete(node);
    }
  }

  #report(error: unknown): void {
    const passes = error instanceof ControlError && error.code !== 'refused' && error.code !== 'port-in-use';
    if (!passes) this.#sayOnce(`a damaged node cannot be rebuilt: ${messageOf(error)}`);
  }

  #sayOnce(message: string): void {
    if (this.#isClosed || message === this.#lastProblem) return;
    this.#lastProblem = message;
    this.#runtime.board.event(null, { code: 'host-problem', message });
  }
}
