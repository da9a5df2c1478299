/**
 * Determines the cluster of this host: from the data on its disk, or from the other hosts once enough of them are
 * connected.
 *
 * @module
 */
import { randomUUID } from 'node:crypto';
import { type ClusterConfig, hostOfFounder } from '../../base/config/cluster-config.js';
import { FIRST_LEVEL } from '../../store/kv/level.js';
import { DataDirectory } from '../data/data-directory.js';
import { newNamesIn, renameHosts } from '../data/host-names.js';
import type { Residence } from '../data/residence.js';
import { newestLevelOf } from '../runtime/placement.js';
import { Roster } from '../runtime/roster.js';
import { clustersHeard, type Founding, type FoundingState, found, missingHosts } from './bootstrap.js';
import { type HostIdentity, newestLevelOfHost } from './identity.js';
import type { LinkVersions } from './wire.js';

export interface HostClusterOptions {
  readonly self: string;
  readonly config: ClusterConfig;
  readonly founders: number;
  /** Null: the host keeps all data in memory. */
  readonly dataDirectory: string | null;
  /** Receives messages about the data for the operator. */
  readonly say?: (text: string) => void;
}

/** A host without data waits this long for further hosts before it joins a cluster. Running hosts connect at least once per second. */
const OTHERS_WITHIN_MS = 1_500;

interface Founded {
  readonly clusterId: string;
  /** Null: the host keeps all data in memory. */
  readonly directory: DataDirectory | null;
  readonly roster: Roster;
}

export class HostCluster {
  readonly #options: HostClusterOptions;
  readonly #instance = randomUUID();
  readonly #heard = new Map<string, HostIdentity>();
  #founded: Founded | null = null;
  /** Highest level that the cluster may have reached. Hosts that do not support this level are rejected. */
  #level = FIRST_LEVEL;
  #waiting: NodeJS.Timeout | null = null;
  #hasWaited = false;
  /** Called once when the host joins or creates a cluster. Not called if the host already had data. */
  onFounded: () => void = () => {};
  /** Called when the cluster may have reached a new level. */
  onLevel: () => void = () => {};

  /** @throws DataDirectoryError */
  constructor(options: HostClusterOptions) {
    this.#options = options;
    const { self, config, founders, dataDirectory } = options;
    if (dataDirectory === null || !DataDirectory.exists(dataDirectory)) return;
    this.#takeOverAddresses(dataDirectory);
    const directory = DataDirectory.open(dataDirectory, founders, self, newestLevelOf(config));
    this.#level = directory.level;
    this.#founded = {
      clusterId: directory.clusterId,
      directory,
      roster: new Roster({ config, founders, directory, self }),
    };
  }

  /** Null if the cluster is not known yet. */
  get founded(): Founded | null {
    return this.#founded;
  }

  get level(): number {
    return this.#level;
  }

  get linkVersions(): LinkVersions {
    return { newest: newestLevelOf(this.#options.config), oldest: this.#level };
  }

  /**
   * Hosts that keep the cluster at its current level. They have members, but do not support a higher level or are
   * unreachable.
   */
  get heldBackBy(): readonly string[] {
    const { self, config } = this.#options;
    const isBehind = (host: string): boolean => {
      const heard = this.#heard.get(host);
      return heard === undefined || newestLevelOfHost(heard) <= this.#level;
    };
    if (this.#level >= newestLevelOf(config)) return [];
    return this.#memberHosts.filter(host => host !== self && isBehind(host));
  }

  /** Connected hosts that do not support this level. */
  hostsBelow(level: number): readonly string[] {
    return [...this.#heard.values()].filter(host => newestLevelOfHost(host) < level).map(({ host }) => host);
  }

  get isDurable(): boolean {
    return this.#options.dataDirectory !== null;
  }

  /** Hosts that must connect before this host can start. */
  get missing(): readonly string[] {
    return missingHosts(this.#state());
  }

  identity(): HostIdentity {
    const { self, config } = this.#options;
    return {
      host: self,
      instance: this.#instance,
      clusterId: this.#founded?.clusterId ?? '',
      level: this.#level,
      newestLevel: newestLevelOf(config),
      layout: `${config.servers.join(',')} × ${config.nodesPerServer} from port ${config.portStart}`,
      residences: this.#founded?.roster.residences ?? this.#configured(),
    };
  }

  receive(identity: HostIdentity): void {
    this.#heard.set(identity.host, identity);
    if (this.#founded === null) this.#tryToFind();
    else for (const residence of identity.residences) this.#founded.roster.receive(residence);
    this.#riseTo(identity.level ?? FIRST_LEVEL);
    this.rise();
  }

  /** Raises the cluster to the highest level that all hosts with members support, if all of them are reachable. */
  rise(): void {
    if (this.#founded === null || this.heldBackBy.length > 0) return;
    const { self, config } = this.#options;
    const others = this.#memberHosts
      .filter(host => host !== self)
      .flatMap(host => this.#heard.get(host) ?? []);
    this.#riseTo(Math.min(newestLevelOf(config), ...others.map(newestLevelOfHost)));
  }

  /** Raises the level. The new level is stored durably before this host can have any log entry of that level. */
  #riseTo(level: number): void {
    if (this.#founded === null || level <= this.#level) return;
    this.#founded.directory?.raiseLevel(level);
    this.#level = level;
    this.onLevel();
  }

  get #memberHosts(): readonly string[] {
    const residences = this.#founded?.roster.residences ?? [];
    return [...new Set(residences.filter(({ isRemoved }) => !isRemoved).map(({ host }) => host))];
  }

  lose(host: string): void {
    this.#heard.delete(host);
    if (this.#founded === null) this.#findLater();
  }

  /** Tries again when the other running hosts have had time to connect. One of them may belong to another cluster. */
  #findLater(): void {
    this.#hasWaited = false;
    this.#waiting ??= setTimeout(() => {
      this.#waiting = null;
      this.#hasWaited = true;
      for (const identity of [...this.#heard.values()]) this.receive(identity);
    }, OTHERS_WITHIN_MS).unref();
  }

  #tryToFind(): void {
    const { dataDirectory, say } = this.#options;
    const founding = found(this.#state());
    const clusters = [...clustersHeard(this.#state())];
    if (clusters.length > 1) {
      const list = clusters.map(([id, hosts]) => `${hosts.join(', ')}: ${id}`).join('; ');
      say?.(`the other hosts belong to different clusters (${list}): stop the hosts that have old data`);
    }
    if (founding === null) return;
    if (this.missing.length > 0 && !this.#hasWaited) {
      this.#findLater();
      return;
    }
    this.#level = founding.level;
    this.#founded = { clusterId: founding.clusterId, ...this.#openRoster(founding) };
    if (dataDirectory !== null) say?.(this.#foundingText(founding, dataDirectory));
    this.onFounded();
  }

  #foundingText({ clusterId, residences }: Founding, dataDirectory: string): string {
    const { self } = this.#options;
    const isBack = residences.some(({ host, incarnation }) => host === self && incarnation > 0);
    return isBack
      ? `there was no data in ${dataDirectory}: the nodes of ${self} join cluster ${clusterId} again, empty`
      : `there was no data in ${dataDirectory}: it now belongs to the new cluster ${clusterId}`;
  }

  /**
   * Applies new host addresses from the config to the data directory. Every host does this on its own when it starts
   * with the new config.
   */
  #takeOverAddresses(dataDirectory: string): void {
    const { config, say } = this.#options;
    const names = newNamesIn(DataDirectory.existing(dataDirectory), config);
    if (names.size === 0) return;
    renameHosts(dataDirectory, names);
    const list = [...names].map(([old, name]) => `${old} is ${name}`).join(', ');
    say?.(`hosts have new addresses in the config: ${list}. Nodes and data stay the same`);
  }

  #openRoster({ clusterId, level, residences }: Founding): Omit<Founded, 'clusterId'> {
    const { self, config, founders, dataDirectory } = this.#options;
    if (dataDirectory === null) {
      const roster = new Roster({ config, founders, directory: null, self });
      for (const residence of residences) roster.receive(residence);
      return { directory: null, roster };
    }
    const directory = DataDirectory.found(
      dataDirectory,
      { clusterId, founders, host: self },
      residences,
      level,
    );
    return { directory, roster: new Roster({ config, founders, directory, self }) };
  }

  #state(): FoundingState {
    const { self, config } = this.#options;
    return {
      self,
      hosts: config.servers,
      residences: this.#configured(),
      heard: this.#heard,
      drawClusterId: randomUUID,
      newestLevel: newestLevelOf(config),
    };
  }

  #configured(): readonly Residence[] {
    const { config, founders } = this.#options;
    return Array.from({ length: founders }, (_, node) => ({
      node,
      host: hostOfFounder(config, node),
      incarnation: 0,
      hasStarted: false,
      isRemoved: false,
    }));
  }
}
