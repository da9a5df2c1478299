/**
 * Tells the witness of this host what its nodes find on their disks, and logs each rebuild. With several hosts, the witness and the grants
 * belong to the links. A single host keeps its own here.
 *
 * @module
 */
import type { LogEnd } from '../../contract/status/status.ts';
import type { ClusterTime } from '../common/time/cluster-time.ts';
import type { NodeReport } from '../control/status/node-report.ts';
import { DiskWitness, type Refusal } from '../data/disk-witness.ts';
import type { NodeStart } from '../data/node-start.ts';
import { awaitsRebuildText } from '../data/rebuild-texts.ts';
import type { Placement } from './placement.ts';
import { RebuildRoom } from './rebuild-room.ts';
import type { RebuildingHost } from './rebuilding-host.ts';
import { SingleHostGrants } from './single-host-grants.ts';
import { SingleHostMembers } from './single-host-members.ts';

/** A single host stores the progress of its nodes as often as linked hosts exchange it. */
const RECORD_MS = 100;

export class DiskWatch {
  readonly room: RebuildRoom;
  readonly #runtime: RebuildingHost;
  readonly #later: ClusterTime['later'];
  /** Null with several hosts. */
  #single: {
    readonly witness: DiskWitness;
    readonly grants: SingleHostGrants;
    readonly members: SingleHostMembers;
  } | null = null;
  readonly #starts = new Map<number, NodeStart>();
  /** Nodes that have begun again with empty files, and do not vote yet. */
  readonly #rebuilding = new Set<number>();
  #cancelRecord: (() => void) | null = null;

  constructor(runtime: RebuildingHost, placement: Placement, later: ClusterTime['later']) {
    this.#runtime = runtime;
    this.#later = later;
    this.room = new RebuildRoom(runtime);
    placement.roster.onRebuild = (node, keepsFiles) => {
      this.#rebuilding.add(node);
      runtime.board.forget(node);
      runtime.board.event(null, { code: 'rebuilding', node, keepsFiles });
    };
    if (placement.others !== null) return;
    const grants = new SingleHostGrants(runtime, later);
    const witness = new DiskWitness(placement.clusterId, placement.witnessDisk ?? null, (node, refusal) => {
      void runtime.supervisor.fail(node, refusal.message, refusal.code);
      runtime.board.event(null, { code: 'host-problem', message: awaitsRebuildText(node, 'refused') });
      grants.refused(node);
    });
    this.#single = { witness, grants, members: new SingleHostMembers(runtime, later) };
  }

  get #witness(): DiskWitness | null {
    return this.#single?.witness ?? this.#runtime.others?.witness ?? null;
  }

  /** Whether the files of this node are damaged or out of date. It must neither send nor receive a message. */
  isRefused(node: number): boolean {
    return this.#witness?.isRefused(this.#runtime.roster.raftId(node)) === true;
  }

  /** Returns the end of the log that the node has found at its last start. */
  logAtStart(node: number): LogEnd | undefined {
    const start = this.#starts.get(node);
    return start && { lastTerm: start.lastTerm ?? 0, lastIndex: start.lastIndex };
  }

  opened(node: number, start: NodeStart): void {
    this.#starts.set(node, start);
    if (this.#mayRevert) this.#witness?.opened(start);
  }

  reported(node: number, { raft }: NodeReport): void {
    if (raft === null) return;
    if (raft.lacksVote !== true && this.#rebuilding.delete(node))
      this.#runtime.board.event(node, { code: 'rebuilt' });
    this.#single?.members.reported(node);
    this.#witness?.applied(node, raft.applied);
    if (this.#single === null || !this.#mayRevert) return;
    this.#cancelRecord ??= this.#later(() => {
      this.#cancelRecord = null;
      this.#single?.witness.recordOwn();
    }, RECORD_MS);
  }

  failed(node: number, refusal: Refusal): void {
    this.#witness?.failed(this.#runtime.roster.raftId(node), refusal);
  }

  /** Passes all that a single host knows to the witness of its new links. */
  passToLinks(): void {
    const { supervisor } = this.#runtime;
    const refused = supervisor.nodes.filter(node => this.isRefused(node));
    // Pass the claims, which include the entries that each node has applied since its start. The start alone would be older than the stored
    // sighting, and the node would be refused as reverted.
    const starts = this.#mayRevert ? this.#single?.witness.testimony().claims : this.#starts.values();
    this.close();
    this.#single = null;
    for (const start of starts ?? []) this.#witness?.opened(start);
    for (const node of refused) {
      const { lastError, lastErrorCode = null } = supervisor.describe(node);
      this.failed(node, { code: lastErrorCode, message: lastError ?? '' });
    }
  }

  /** Begins no further rebuild, and makes the witness durable. */
  close(): void {
    this.#cancelRecord?.();
    this.#single?.grants.close();
    this.#single?.members.close();
    this.#single?.witness.close();
  }

  /** Nobody can put back an older copy of disks that are all in the memory of this process. */
  get #mayRevert(): boolean {
    return this.#single === null || this.#runtime.roster.directory !== null;
  }
}
