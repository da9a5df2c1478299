/**
 * Gives each owner clients of its own, and closes them when the owner ends.
 *
 * An owner in this process ends when it says so, or with the cluster. An owner in another process holds a lease, so that it may be killed.
 * The single `CHAOS` commands of all connections share one lease.
 *
 * @module
 */
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ClusterControl } from '../../../control/cluster-control.ts';
import { CallLog } from './call-log.ts';
import { type LeaseClock, LOOK_EVERY_MS } from './fault-leases.ts';
import { SessionClients, type SharedByOwners } from './session-clients.ts';

export interface OwnerId {
  readonly kind: 'local' | 'remote' | 'single-commands';
  readonly name: string;
}

interface Owner {
  readonly kind: OwnerId['kind'];
  readonly isScript: boolean;
  readonly clients: SessionClients;
  /** Whether the owner needs the log of calls. */
  isClient: boolean;
  renewedAtMs: number;
  /** For each running line that keeps the lease, the time until which it may do so. */
  readonly holds: Set<{ readonly untilMs: number }>;
  isWatched: boolean;
}

/** A program that is attached sends a line every second. */
const REMOTE_LEASE_MS = 5_000;
/** Enough to start the next `raftkv chaos` of a shell script on a busy machine. */
const WAITING_LEASE_MS = 8_000;
/** An idle connection takes nothing from other programs, so a person may type a transaction in a shell. */
const IDLE_LEASE_MS = 300_000;
/** A further owner is refused. */
const MAX_OWNERS = 256;
/** An owner whose lease has run out may only have been suspended, and must then learn what it has lost. The oldest is forgotten. */
const MAX_EXPIRED = 16;
/** A paused node closes its connections only when it runs again. */
const CLOSE_LIMIT_MS = 1_000;

/** An attached program names its typed lines `PROGRAM/`, and each of its scripts `PROGRAM/RUN`. */
export const isScript = ({ name }: OwnerId): boolean => name !== '' && !name.endsWith('/');

const keyOf = ({ kind, name }: OwnerId): string => `${kind} ${name}`;

export class ClientOwners implements SharedByOwners {
  readonly control: ClusterControl;
  /** One log has the calls of all owners, because they may write the same keys. */
  log: CallLog | null = null;
  readonly #clock: LeaseClock;
  readonly #owners = new Map<string, Owner>();
  #lastId = 0;

  constructor(control: ClusterControl, clock: LeaseClock) {
    this.control = control;
    this.#clock = clock;
  }

  readonly nextId = (): number => ++this.#lastId;

  /** Returns the clients of an owner. Each line of an attached program renews its lease. @throws ControlError `refused` */
  clientsOf(id: OwnerId, isClient: boolean): SessionClients {
    const owner = this.#ownerOf(id);
    owner.isClient ||= isClient;
    if (isClient) this.log ??= this.#newLog();
    if (id.kind === 'remote') this.#renew(keyOf(id), owner);
    return owner.clients;
  }

  /** Keeps the lease of the single commands while one of them runs, but at most for `takesMs`, because its program may be gone. */
  async holdDuring<Result>(id: OwnerId, takesMs: number, work: Promise<Result>): Promise<Result> {
    const owner = this.#ownerOf(id);
    const hold = { untilMs: this.#clock.now() + takesMs };
    owner.holds.add(hold);
    if (owner.clients.names.length > 0) this.#renew(keyOf(id), owner);
    try {
      return await work;
    } finally {
      owner.holds.delete(hold);
      owner.renewedAtMs = this.#clock.now();
    }
  }

  /** Closes and forgets the clients of an owner. Returns their names. */
  async end(id: OwnerId): Promise<readonly string[]> {
    const owner = this.#owners.get(keyOf(id));
    if (owner === undefined) return [];
    this.#owners.delete(keyOf(id));
    this.#dropUnusedLog();
    const { names } = owner.clients;
    const closed = owner.clients.close('all', 'the call was still open when its client ended');
    if (names.length > 0) await Promise.race([closed, this.#clock.sleep(CLOSE_LIMIT_MS)]);
    await owner.clients.end.stopTasks();
    return names;
  }

  endAll(): void {
    for (const { clients } of this.#owners.values()) void clients.close('all', 'the cluster has stopped');
    this.#owners.clear();
  }

  #ownerOf(id: OwnerId): Owner {
    const known = this.#owners.get(keyOf(id));
    if (known !== undefined) return known;
    if (id.kind === 'remote' && this.#owners.size >= MAX_OWNERS)
      throw new ControlError('refused', `${MAX_OWNERS} programs are attached already`);
    const owner: Owner = {
      kind: id.kind,
      isScript: isScript(id),
      clients: new SessionClients(this),
      isClient: false,
      renewedAtMs: 0,
      holds: new Set(),
      isWatched: false,
    };
    this.#owners.set(keyOf(id), owner);
    return owner;
  }

  #newLog(): CallLog {
    const { nodes, durable } = this.control.status();
    // A status may be older than the last write, and than the data that a node is loading.
    const isEmpty = !durable && this.#lastId === 0 && nodes.every(({ keys }) => keys === 0);
    return new CallLog(this.#clock.now, isEmpty);
  }

  /** A server that only answers its operator keeps no calls. */
  #dropUnusedLog(): void {
    if (![...this.#owners.values()].some(({ isClient }) => isClient)) this.log = null;
  }

  #renew(key: string, owner: Owner): void {
    owner.renewedAtMs = this.#clock.now();
    if (!owner.isWatched) void this.#watch(key, owner);
  }

  async #watch(key: string, owner: Owner): Promise<void> {
    const { now, sleep } = this.#clock;
    const isRemote = owner.kind === 'remote';
    const reason = (ms: number): string =>
      `the server has closed the client, because ${isRemote ? 'its program was silent' : 'no command came'} for ${ms / 1000} s`;
    const leaseMs = isRemote ? REMOTE_LEASE_MS : IDLE_LEASE_MS;
    owner.isWatched = true;
    for (let silentMs = 0; silentMs < leaseMs;) {
      await sleep(LOOK_EVERY_MS);
      if (this.#owners.get(key) !== owner) return;
      silentMs = now() - Math.max(owner.renewedAtMs, ...Array.from(owner.holds, ({ untilMs }) => untilMs));
      if (!isRemote && silentMs >= WAITING_LEASE_MS)
        void owner.clients.close('waiting', reason(WAITING_LEASE_MS));
    }
    owner.isWatched = false;
    owner.isClient = false;
    void owner.clients.close('all', reason(leaseMs));
    this.#dropUnusedLog();
    if (isRemote) void owner.clients.end.stopTasks();
    if (owner.clients.names.length === 0 && !owner.isScript) this.#owners.delete(key);
    const expired = [...this.#owners].filter(([, { kind, isWatched }]) => kind === 'remote' && !isWatched);
    for (const [oldest] of expired.slice(0, -MAX_EXPIRED)) this.#owners.delete(oldest);
  }
}
