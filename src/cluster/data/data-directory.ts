/**
 * The data directory of a cluster: `cluster.json`, which identifies the cluster, and one directory `node-<i>/` per
 * node.
 *
 * If `cluster.json` lists a node but the node's directory is gone, the node has lost its vote and its log. The node
 * then joins again as a new member, under its next incarnation.
 *
 * @module
 */

import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { plainCount } from '../../base/text/count.ts';
import { codeOf } from '../../base/text/errors.ts';
import { shellCommand } from '../../base/text/shell.ts';
import type { HostList } from '../../store/kv/host-list.ts';
import { FIRST_LEVEL, NEWEST_LEVEL } from '../../store/kv/level.ts';
import {
  CLUSTER_FILE,
  type ClusterFile,
  type ClusterRecord,
  currentListOf,
  type NodeRecord,
  wayOut,
} from './cluster-file.ts';
import { DataDirectoryError } from './data-directory-error.ts';
import {
  type AsideReason,
  type DirectoryFiles,
  NODE_NAME,
  nodeDirectoryIn,
  RealFiles,
} from './directory-files.ts';
import type { DiskSpace } from './disk-space.ts';
import { type HostMove, type HostNames, movesBetween, withMoves, withNames } from './host-moves.ts';
import type { Residence } from './residence.ts';

/** A path, or the files behind it. */
type Place = string | DirectoryFiles;

const filesAt = (place: Place): DirectoryFiles => (typeof place === 'string' ? new RealFiles(place) : place);

export class DataDirectory {
  readonly path: string;
  readonly #files: DirectoryFiles;
  #content: ClusterFile;
  /** Receives the error of a failed write whose content the log has too. Null: such a write throws. */
  onCacheError: ((error: unknown) => void) | null = null;

  private constructor(files: DirectoryFiles, content: ClusterFile) {
    this.path = files.path;
    this.#files = files;
    this.#content = content;
  }

  /** Opens an existing directory without changing it, even if nodes have lost their data. @throws DataDirectoryError */
  static existing(place: Place): DataDirectory {
    const files = filesAt(place);
    const content = files.read();
    if (content !== null) return new DataDirectory(files, content);
    if (existsSync(files.path)) demandNoNodes(files.path);
    throw new DataDirectoryError('no-cluster', `${files.path} holds no cluster: ${CLUSTER_FILE} is missing`);
  }

  /**
   * Like `existing`, but if `cluster.json` is lost or damaged, the `meta` files of the nodes take its place. They do not tell the hosts or the
   * removed members, so the result is only for reading. @throws DataDirectoryError
   */
  static salvaged(path: string): DataDirectory {
    try {
      return DataDirectory.existing(path);
    } catch (error) {
      if (codeOf(error) !== 'cluster-file-damaged') throw error;
      const directory = resolve(path);
      const owners = filesAt(path).owners();
      const [first] = owners;
      if (first === undefined) {
        throw new DataDirectoryError(
          'cluster-file-damaged',
          `${directory}: neither ${CLUSTER_FILE} nor the meta file of a node can be read`,
        );
      }
      const { clusterId } = first;
      const other = owners.find(owner => owner.clusterId !== clusterId);
      if (other !== undefined) {
        const message = `${directory} has no usable ${CLUSTER_FILE}, and node-${first.node} and node-${other.node} belong to different clusters: move one of them away`;
        throw new DataDirectoryError('cluster-file-damaged', message);
      }
      const nodes = owners.map(({ node, incarnation }) => ({
        node,
        incarnation,
        hasStarted: true,
        isRemoved: false,
      }));
      // The entries and snapshots raise the level as far as their data needs.
      return new DataDirectory(filesAt(path), {
        format: FIRST_LEVEL,
        clusterId,
        founders: nodes.length,
        nodes,
      });
    }
  }

  /**
   * Opens the directory, or creates it for a new cluster of `founders` nodes. A node whose directory is gone gets its
   * next incarnation here, unless the log gives out the incarnations.
   * @param level level of a new cluster, and the highest level allowed for an existing one
   * @param host host that must own the directory; empty for a cluster of one host
   * @throws DataDirectoryError
   */
  static open(place: Place, founders: number, host = '', level = NEWEST_LEVEL): DataDirectory {
    const files = filesAt(place);
    const directory = files.path;
    const content = files.read();
    if (content === null) {
      files.create();
      if (files instanceof RealFiles) demandNoNodes(directory);
      const nodes = Array.from({ length: founders }, (_, node) => founder(node));
      const created = new DataDirectory(files, { format: level, clusterId: randomUUID(), founders, nodes });
      for (const { node } of nodes) created.#files.createNode(node);
      created.#store();
      return created;
    }
    if (content.isHostRemoved === true)
      throw new DataDirectoryError('host-removed', removedText(content.host ?? '', directory));
    if (content.founders !== founders) {
      throw new DataDirectoryError(
        'wrong-size',
        `${directory} holds a cluster that began with ${plainCount(content.founders, 'node')}, not ${founders}: use the config of its first start, or begin a new cluster in another folder with --data`,
      );
    }
    const opened = new DataDirectory(files, content);
    if (opened.level > level) {
      const message = `${directory} holds a cluster of format level ${opened.level}; it does not go back to ${level} (max_level)`;
      throw new DataDirectoryError('level-passed', message);
    }
    if (opened.host !== host) {
      const of = opened.host === '' ? 'a cluster of one host' : `host ${opened.host}`;
      const wanted = host === '' ? 'a cluster of one host' : `host ${host}`;
      const message = `${directory} holds the data of ${of}, not of ${wanted}${wrongHostAdvice(opened, host)}`;
      throw new DataDirectoryError('wrong-host', message);
    }
    opened.#replaceLost();
    return opened;
  }

  static exists(path: string): boolean {
    return existsSync(join(resolve(path), CLUSTER_FILE));
  }

  /** Creates the directory of one host in a cluster of several hosts, with the nodes that live on this host. */
  static found(
    place: Place,
    cluster: Required<Pick<ClusterRecord, 'clusterId' | 'founders' | 'host'>> &
      Pick<ClusterRecord, 'hosts' | 'moves' | 'servers'>,
    residences: readonly Residence[],
    level = NEWEST_LEVEL,
  ): DataDirectory {
    const files = filesAt(place);
    files.create();
    const nodes = residences
      .filter(({ host }) => host === cluster.host)
      .map(({ host: _here, ...record }) => record);
    const elsewhere = residences.filter(({ host }) => host !== cluster.host);
    const created = new DataDirectory(files, { ...cluster, format: level, nodes, elsewhere });
    for (const { node } of nodes) created.#files.createNode(node);
    created.#store();
    return created;
  }

  get clusterId(): string {
    return this.#content.clusterId;
  }

  /** Highest level of the cluster that is recorded in this directory. */
  get level(): number {
    return this.#content.format;
  }

  /**
   * Durably records that the cluster may reach this level. Call this before any log in this directory contains entries
   * of the level.
   */
  raiseLevel(level: number): void {
    if (level <= this.level) return;
    this.#content = { ...this.#content, format: level };
    this.storeCache();
  }

  /** Host that owns this directory. Empty if all nodes of the cluster live here. */
  get host(): string {
    return this.#content.host ?? '';
  }

  get elsewhere(): readonly Residence[] {
    return this.#content.elsewhere ?? [];
  }

  /** Null below level 8, and in a cluster of one host. */
  get hosts(): HostList | null {
    return this.#content.hosts ?? null;
  }

  get moves(): readonly HostMove[] {
    return this.#content.moves ?? [];
  }

  /** The list with the addresses at which the hosts are now. */
  get currentHosts(): HostList | null {
    return currentListOf(this.#content);
  }

  /** Stores a list. The records of the nodes follow the new addresses in it, in the same write. */
  storeHosts(hosts: HostList, moves: readonly HostMove[] = []): void {
    const current = withMoves(hosts, moves);
    const changes = movesBetween(this.currentHosts ?? current, current);
    this.#rename(new Map(changes.map(({ from, to }) => [from, to])));
    this.#content = { ...this.#content, hosts, moves };
    this.storeCache();
  }

  /** Makes the cluster of one host the first host of a cluster that can have several. Changes nothing if the write fails. */
  becomeHost(host: string, hosts: HostList): void {
    const content = { ...this.#content, host, elsewhere: [], hosts };
    this.#files.write(content);
    this.#content = content;
  }

  /** Null if an older version has started the host last. */
  get servers(): readonly string[] | null {
    return this.#content.servers ?? null;
  }

  storeServers(servers: readonly string[]): void {
    if (this.servers?.join() === servers.join()) return;
    this.#content = { ...this.#content, servers };
    this.storeCache();
  }

  /** @param hosts the list without this host. It leads `deploy` to the remaining hosts. */
  markHostRemoved(hosts: HostList): void {
    this.#content = { ...this.#content, isHostRemoved: true, hosts, moves: [] };
    this.storeCache();
  }

  get founders(): number {
    return this.#content.founders;
  }

  get nodes(): readonly NodeRecord[] {
    return this.#content.nodes;
  }

  nodeDirectory(node: number): string {
    return nodeDirectoryIn(this.path, node);
  }

  /** Whether the node has taken part in the cluster, and its files are gone. */
  hasLost({ node, hasStarted, isRemoved }: NodeRecord): boolean {
    return hasStarted && !isRemoved && !this.#files.hasNodeData(node);
  }

  /** Records a node that joins as a new member. The files of its former incarnation are moved aside. @param incarnation default: the next one */
  addNode(node: number, incarnation?: number, aside: AsideReason = 'removed'): NodeRecord {
    const known = [...this.nodes, ...this.elsewhere].find(record => record.node === node);
    const record = { ...founder(node), incarnation: incarnation ?? (known?.incarnation ?? -1) + 1 };
    // A retry after a failed write finds the empty directory of the last attempt.
    if (this.#files.hasNodeData(node)) this.#files.setAside(node, aside);
    this.#files.createNode(node);
    this.#replace(record);
    return record;
  }

  /** Returns null if the space is unknown. */
  space(): DiskSpace | null {
    return this.#files.space?.() ?? null;
  }

  /** Call this after the node has written its identity to its directory and before the node receives any message. */
  markStarted(node: number): void {
    const known = this.#content.nodes.find(record => record.node === node);
    if (known !== undefined && !known.hasStarted) this.#replace({ ...known, hasStarted: true });
  }

  /**
   * Discards the data of a node: its files are moved aside, and the node joins under its next incarnation at the next
   * start. If a crash interrupts this, it can be repeated safely.
   * @returns the new path of the files, or null if there were none
   */
  replaceNode(node: number): string | null {
    const known = this.#content.nodes.find(record => record.node === node);
    if (known === undefined) return null;
    // If a crash happens before the new incarnation is stored, the missing files then count as lost at the next start.
    this.markStarted(node);
    const aside = this.#files.setAside(node, 'damaged');
    this.#files.createNode(node);
    if (!this.#awaitsGrants)
      this.#replace({ ...known, incarnation: known.incarnation + 1, hasStarted: false });
    return aside;
  }

  /**
   * Records the host on which a node lives. If the node has moved from this host to another one, its files here are
   * moved aside.
   */
  settle({ host, ...record }: Residence): void {
    const isHere = host === this.host;
    const known = this.#content.nodes.find(({ node }) => node === record.node);
    if (isHere && known === undefined && !record.isRemoved) this.#files.createNode(record.node);
    if (!isHere && known !== undefined) this.#files.setAside(record.node, 'moved');
    const others = this.elsewhere.filter(({ node }) => node !== record.node);
    const elsewhere = isHere ? others : [...others, { ...record, host }];
    const nodes = this.#content.nodes.filter(({ node }) => node !== record.node);
    this.#content = { ...this.#content, elsewhere, nodes: isHere ? byNumber([...nodes, record]) : nodes };
    this.storeCache();
  }

  /** Records new addresses of hosts. The nodes stay on the same hosts. */
  renameHosts(names: HostNames): void {
    const { hosts, currentHosts } = this;
    if (hosts === null || currentHosts === null) {
      this.#rename(names);
      this.#store();
      return;
    }
    const renamed = withNames(currentHosts, names);
    if (this.#hasListedNodes) this.storeHosts(hosts, movesBetween(hosts, renamed));
    else this.storeHosts(renamed);
  }

  #rename(names: HostNames): void {
    if (names.size === 0) return;
    const renamed = (host: string): string => names.get(host) ?? host;
    const elsewhere = this.elsewhere.map(residence => ({ ...residence, host: renamed(residence.host) }));
    this.#content = { ...this.#content, host: renamed(this.host), elsewhere };
  }

  /** Whether the log gives out the incarnations. */
  get #awaitsGrants(): boolean {
    return this.host === '' || this.#hasListedNodes;
  }

  get #hasListedNodes(): boolean {
    return this.hosts?.nodes !== undefined;
  }

  removeNode(node: number): void {
    this.amendNode(node, { isRemoved: true });
  }

  amendNode(node: number, change: Partial<NodeRecord>): void {
    const known = this.#content.nodes.find(record => record.node === node);
    if (known !== undefined) this.#replace({ ...known, ...change });
  }

  #replaceLost(): void {
    const members = this.#content.nodes.filter(record => !record.isRemoved);
    const lost = members.filter(record => this.hasLost(record));
    const total = members.length + this.elsewhere.filter(({ isRemoved }) => !isRemoved).length;
    if (lost.length * 2 >= total && lost.length > 0) {
      const names = lost.map(({ node }) => `node-${node}`).join(', ');
      throw new DataDirectoryError(
        'majority-lost',
        `${this.path}: the data of ${names} is gone, the rest is no majority; ` +
          (lost.length === total
            ? 'put it back, or restore a backup'
            : 'restore it, or take out what is left with raftkv backup --data, and begin a new cluster with that'),
      );
    }
    if (this.#awaitsGrants) return;
    for (const record of lost) {
      this.#files.createNode(record.node);
      const incarnation = record.incarnation + 1;
      this.#replace({ ...record, incarnation, hasStarted: false });
    }
  }

  #replace(record: NodeRecord): void {
    const others = this.#content.nodes.filter(other => other.node !== record.node);
    const elsewhere = this.elsewhere.filter(other => other.node !== record.node);
    const places = this.#content.elsewhere === undefined ? {} : { elsewhere };
    const content = { ...this.#content, ...places, nodes: byNumber([...others, record]) };
    // The log does not know whether a node has started, so this write must succeed.
    this.#files.write(content);
    this.#content = content;
  }

  /** Writes the cluster file. Returns false if that has failed, and `onCacheError` has taken the error. */
  storeCache(): boolean {
    try {
      this.#store();
      return true;
    } catch (error) {
      if (this.onCacheError === null || !this.#hasListedNodes) throw error;
      this.onCacheError(error);
      return false;
    }
  }

  #store(): void {
    this.#files.write(this.#content);
  }
}

function wrongHostAdvice({ path, host: owner }: DataDirectory, host: string): string {
  if (host === '') return `: start it with --host ${owner}`;
  if (owner === '')
    return ': start it with only this host in servers, and add the others with raftkv hosts add';
  return `; if the host has a new address: ${shellCommand(['raftkv', 'readdress', path, `${owner}=${host}`])}`;
}

/** @param directory null: the host keeps its data in memory */
export const removedText = (host: string, directory: string | null): string =>
  `host ${host} was removed from its cluster${directory === null ? '' : `, and the data in ${directory} is out of date`}. ` +
  `To use this machine again, run ${shellCommand(['raftkv', 'hosts', 'add', host])}, and start it with --join and an empty data directory`;

/** A new cluster file would give the files of these nodes to another cluster. @throws DataDirectoryError */
function demandNoNodes(directory: string): void {
  const used = readdirSync(directory).find(
    name => NODE_NAME.test(name) && existsSync(join(directory, name, 'meta')),
  );
  if (used === undefined) return;
  const what = `${directory} has the data of ${used}, but no ${CLUSTER_FILE}: ${wayOut(directory)}. Nothing was changed`;
  throw new DataDirectoryError('cluster-file-damaged', what);
}

const byNumber = (records: readonly NodeRecord[]): readonly NodeRecord[] =>
  records.toSorted((one, other) => one.node - other.node);

const founder = (node: number): NodeRecord => ({
  node,
  incarnation: 0,
  hasStarted: false,
  isRemoved: false,
});
