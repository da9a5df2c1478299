/**
 * The list of all nodes in the cluster, with their hosts, addresses and identities, and with the faults that apply at
 * their next start.
 *
 * @module
 */

import {
  type ClusterConfig,
  type Endpoint,
  hostOfFounder,
  nodeAddress,
  portOnHost,
} from '../../base/config/cluster-config.ts';
import type { NodeStatus } from '../../contract/status/status.ts';
import { type HostList, hostNamed } from '../../store/kv/host-list.ts';
import { nodeIndex, raftIdOf } from '../../store/node/peer-id.ts';
import type { RaftId } from '../../store/raft/types/ids.ts';
import type { Disk } from '../../store/storage/disk/disk.ts';
import { applySharedChange, SharedMemoryDisk } from '../../store/storage/disk/shared-memory-disk.ts';
import type { DiskFault } from '../common/actions/action.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import type { ClockFault, DiskSpec, NodeAddress } from '../control/node-protocol.ts';
import type { NodeRecord } from '../data/cluster-file.ts';
import type { DataDirectory } from '../data/data-directory.ts';
import type { AsideReason } from '../data/directory-files.ts';
import type { Residence } from '../data/residence.ts';

export interface RosterEntry {
  readonly record: NodeRecord;
  /** Server on which the node runs. */
  readonly host: string;
  readonly address: NodeAddress;
  readonly clock: ClockFault;
  readonly diskFault: DiskFault;
  readonly deviceChanges?: NodeStatus['deviceChanges'];
  /** Files of a memory disk. They survive the node's thread. */
  readonly files: Map<string, SharedArrayBuffer>;
}

const TRUE_CLOCK: ClockFault = { offsetMs: 0, rate: 1 };
const SOUND_DISK: DiskFault = { kind: 'ok' };

export interface RosterOptions {
  readonly config: ClusterConfig;
  readonly founders: number;
  /** Null: the cluster keeps all data in memory. */
  readonly directory: DataDirectory | null;
  /** Server whose nodes run in this process. Null: all nodes run in this process. */
  readonly self: string | null;
  /** Returns the current list, if there are several hosts. */
  readonly hosts?: () => HostList;
  /** Without a directory, the nodes at the start. Default: the founders, where the config places them. */
  readonly residences?: readonly Residence[];
}

export class Roster {
  readonly #config: ClusterConfig;
  readonly #founders: number;
  readonly #directory: DataDirectory | null;
  #self: string | null;
  #hosts: (() => HostList) | null;
  readonly #entries = new Map<number, RosterEntry>();
  /** Called when a node was added or removed, moved to another host or started for the first time. */
  onChange: (node: number) => void = () => {};
  /** Called when a node begins again with empty files. @param keepsFiles whether old files were moved aside */
  onRebuild: (node: number, keepsFiles: boolean) => void = () => {};

  constructor({ config, founders, directory, self, hosts, residences }: RosterOptions) {
    this.#config = config;
    this.#founders = founders;
    this.#directory = directory;
    this.#self = self;
    this.#hosts = hosts ?? null;
    if (directory === null && residences !== undefined) {
      for (const { host, ...record } of residences) this.#enter(record, host);
      return;
    }
    for (const record of directory?.nodes ?? memoryFounders(founders)) {
      this.#enter(record, directory === null || self === null ? this.#founderHost(record.node) : self);
    }
    for (const { host, ...record } of directory?.elsewhere ?? []) this.#enter(record, host);
  }

  /** Null: the cluster keeps all data in memory. */
  get directory(): DataDirectory | null {
    return this.#directory;
  }

  get size(): number {
    return this.#entries.size;
  }

  /** Numbers of all current and former nodes, in ascending order. */
  get nodes(): readonly number[] {
    return [...this.#entries.keys()].sort((one, other) => one - other);
  }

  get addresses(): readonly NodeAddress[] {
    return this.nodes.map(node => this.get(node).address);
  }

  /** Members at the beginning of the log. The membership of later nodes is stored in the log itself. */
  get founders(): readonly RaftId[] {
    return Array.from({ length: this.#founders }, (_, founder) => raftIdOf(nodeIndex(founder)));
  }

  /** Locations of all nodes, for the other hosts. */
  get residences(): readonly Residence[] {
    return this.nodes.map(node => this.#residence(node));
  }

  /** True if the node runs in this process. */
  isLocal(node: number): boolean {
    return this.#self === null || this.get(node).host === this.#self;
  }

  has(node: number): boolean {
    return this.#entries.has(node);
  }

  get(node: number): RosterEntry {
    const resident = this.#entries.get(node);
    if (resident === undefined) throw new ControlError('bad-node', `there is no node ${node}`);
    return resident;
  }

  raftId(node: number): RaftId {
    return raftIdOf(nodeIndex(node), this.get(node).record.incarnation);
  }

  disk(node: number): DiskSpec {
    const { files, record } = this.get(node);
    const isUsed = record.hasStarted;
    if (this.#directory === null) return { kind: 'memory', files, isUsed };
    return { kind: 'real', directory: this.#directory.nodeDirectory(node), isUsed };
  }

  /** Opens the disk in memory of a node that does not run. */
  memoryDisk(node: number): Disk {
    const { files } = this.get(node);
    return new SharedMemoryDisk(files, change => applySharedChange(files, change));
  }

  update(node: number, change: Partial<Omit<RosterEntry, 'record'>>): void {
    this.#entries.set(node, { ...this.get(node), ...change });
  }

  /** Whether the node has lost its files, and cannot start before the log gives it a new incarnation. */
  hasLost(node: number): boolean {
    return this.isLocal(node) && this.#directory?.hasLost(this.get(node).record) === true;
  }

  /** Returns an incarnation that the node has never had. @param logged its incarnations in the log */
  nextIncarnation(node: number, logged: readonly number[] = []): number {
    const { incarnation = -1, lastUsed = -1 } = this.#entries.get(node)?.record ?? {};
    return Math.max(incarnation, lastUsed, ...logged) + 1;
  }

  /** Call this before the log gets an incarnation that may never start. */
  markUsed(node: number, incarnation: number): void {
    if (incarnation >= this.nextIncarnation(node)) this.#amend(node, { lastUsed: incarnation });
  }

  /** Lets a removed node of this process run again, with its incarnation and its files. */
  recall(node: number): void {
    this.#amend(node, { isRemoved: false });
    this.onChange(node);
  }

  #amend(node: number, change: Partial<NodeRecord>): void {
    const resident = this.get(node);
    this.#directory?.amendNode(node, change);
    this.#entries.set(node, { ...resident, record: { ...resident.record, ...change } });
  }

  /** Returns the address that `add` would give the node. */
  addressOfNew(node: number): Endpoint {
    return this.#address(node, this.#self ?? this.#founderHost(node));
  }

  /** Adds a new node, or a former node as a new member, to this process. @param incarnation default: the next one */
  add(node: number, incarnation = this.nextIncarnation(node), aside?: AsideReason): void {
    const record = { node, incarnation, hasStarted: false, isRemoved: false };
    this.#directory?.addNode(node, incarnation, aside);
    this.#enter(record, this.#self ?? this.#founderHost(node));
    this.onChange(node);
  }

  /** Gives a node with refused files a new incarnation and empty files. It keeps its port, and the faults of its clock and disk. */
  rebuild(node: number, incarnation: number): void {
    const { address, clock, diskFault, deviceChanges } = this.get(node);
    const keepsFiles = this.#directory !== null && !this.hasLost(node);
    this.add(node, incarnation, 'damaged');
    this.update(node, { address, clock, diskFault, deviceChanges });
    this.onRebuild(node, keepsFiles);
  }

  /** Makes this process the first of several hosts. All nodes stay where they are. */
  becomeHost(self: string, hosts: () => HostList): void {
    this.#self = self;
    this.#hosts = hosts;
  }

  markStarted(node: number): void {
    this.#directory?.markStarted(node);
    const resident = this.get(node);
    if (resident.record.hasStarted) return;
    this.#entries.set(node, { ...resident, record: { ...resident.record, hasStarted: true } });
    this.onChange(node);
  }

  remove(node: number): void {
    const resident = this.get(node);
    this.#entries.set(node, { ...resident, record: { ...resident.record, isRemoved: true } });
    if (this.isLocal(node)) this.#directory?.removeNode(node);
    else this.#directory?.settle(this.#residence(node));
    this.onChange(node);
  }

  /** Records where a node lives now. The files of a node that has left this host are moved aside. */
  place(residence: Residence): void {
    const { host, ...record } = residence;
    const known = this.#entries.get(record.node);
    const isSame = known?.record.incarnation === record.incarnation && known.host === host;
    if (isSame) this.#entries.set(record.node, { ...known, record });
    else this.#enter(record, host);
    this.#directory?.settle(residence);
    this.onChange(record.node);
  }

  /** Follows new addresses of other hosts. The directory must have them already. */
  renameHosts(names: ReadonlyMap<string, string>): void {
    const renamed = [...this.#entries.values()].filter(({ host }) => names.has(host));
    for (const { record, host } of renamed) this.#enter(record, names.get(host) ?? host);
    for (const { record } of renamed) this.onChange(record.node);
  }

  #residence(node: number): Residence {
    const { record, host } = this.get(node);
    return { ...record, host };
  }

  #founderHost(node: number): string {
    return hostOfFounder(this.#config, node);
  }

  #address(node: number, host: string): Endpoint {
    if (this.#hosts === null) return nodeAddress(this.#config, node, host);
    const { portStart, nodesPerServer } = this.#config;
    const listed = hostNamed(this.#hosts(), host);
    // The host has left, and nothing listens there any more.
    if (listed === undefined) return { host, port: portStart + (node % nodesPerServer) };
    return { host, port: portOnHost(portStart, node, listed.nodes, this.#founders) };
  }

  #enter(record: NodeRecord, host: string): void {
    const { node } = record;
    this.#entries.set(node, {
      record,
      host,
      address: { node, ...this.#address(node, host) },
      clock: TRUE_CLOCK,
      diskFault: SOUND_DISK,
      files: new Map(),
    });
  }
}

function memoryFounders(count: number): readonly NodeRecord[] {
  return Array.from({ length: count }, (_, node) => ({
    node,
    incarnation: 0,
    hasStarted: false,
    isRemoved: false,
  }));
}
