/**
 * Queries the status of all etcd members at regular intervals.
 *
 * @module
 */

import { alarmsIn } from './alarms.ts';
import type { EtcdCall, EtcdClient } from './etcd-client.ts';
import { failureOf } from './etcd-failure.ts';
import type { ByteRange } from './key-range.ts';

const INTERVAL_MS = 1_000;
/** Interval while there is no leader. */
const ANXIOUS_INTERVAL_MS = 200;
const TIMEOUT_MS = 900;
/** Each request for the list of alarms is an entry in the log of etcd. */
const ALARM_LIST_INTERVAL_MS = 5_000;

export type MemberState =
  /** `why` is the error message of etcd or of the connection. */
  | { readonly endpoint: string; readonly reachable: false; readonly why: string }
  | {
      readonly endpoint: string;
      readonly reachable: true;
      readonly member: string;
      readonly version: string;
      /** Member id of the leader that this member knows. `0` if it knows none; `?` if there is a leader but this user may not see which. */
      readonly leader: string;
      readonly term: number;
      readonly raftIndex: number;
    };

const isLed = (state: MemberState | undefined): boolean => state?.reachable === true && state.leader !== '0';

/** etcdctl and the log of etcd print ids in this form. */
const hexOf = (id: string): string => BigInt(id).toString(16);

export class MemberWatch {
  readonly #client: EtcdClient;
  readonly #endpoints: readonly string[];
  readonly #keys: ByteRange;
  /** Whether this user may not query the status. Only root may in etcd 3.4.42 and later 3.4, in 3.5.28 to 3.5.31, and in 3.6.0 to 3.6.11. */
  #isForRoot = false;
  #timer: NodeJS.Timeout | null = null;
  #closed = false;
  #listedAtMs = Number.NEGATIVE_INFINITY;
  readonly #report: (text: string) => void;
  /** The cluster of the first member that has answered. */
  #clusterId: string | undefined;
  /** The cluster that each member has named last. */
  readonly #clusterIds: (string | undefined)[];
  /** One sentence for each endpoint that belongs to another cluster. */
  strangers: readonly string[] = [];
  states: readonly MemberState[];
  /** The raised alarms, such as `NOSPACE`, according to the last members that have answered. */
  alarms: readonly string[] = [];
  onAlarms: () => void = () => {};

  /** @param keys keys that this user may read */
  constructor(
    client: EtcdClient,
    endpoints: readonly string[],
    keys: ByteRange,
    report = (_text: string): void => {},
  ) {
    this.#report = report;
    this.#clusterIds = endpoints.map(() => undefined);
    this.#keys = keys;
    this.#client = client;
    this.#endpoints = endpoints;
    this.states = endpoints.map(endpoint => ({ endpoint, reachable: false, why: 'not asked yet' }));
  }

  /** Whether any member knows a leader. */
  get hasLeader(): boolean {
    return this.states.some(isLed);
  }

  /** Whether the member knows no leader, although another one does. */
  isLeftOut(member: number): boolean {
    return this.hasLeader && !isLed(this.states[member]);
  }

  /** The highest Raft term that a member reports, or 0 if no member replies. */
  get term(): number {
    return Math.max(0, ...this.states.map(state => (state.reachable ? state.term : 0)));
  }

  /** Whether a member runs etcd 3.7 or later, which lists keys without their leases. */
  get omitsLeases(): boolean {
    return this.states.some(state => {
      const [major = 0, minor = 0] = state.reachable ? state.version.split('.').map(Number) : [];
      return major > 3 || (major === 3 && minor >= 7);
    });
  }

  /** Short explanation for an operator why there is no leader, according to the members. */
  get trouble(): string {
    const [first] = this.states.filter(state => !state.reachable);
    return first === undefined ? 'none of them knows of a leader' : `${first.endpoint}: ${first.why}`;
  }

  /** Queries all members once, then repeatedly until `close`. */
  async start(): Promise<void> {
    await this.#look();
    if (this.#closed) return;
    this.#timer = setTimeout(() => void this.start(), this.hasLeader ? INTERVAL_MS : ANXIOUS_INTERVAL_MS);
    this.#timer.unref();
  }

  close(): void {
    this.#closed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  async #look(): Promise<void> {
    const errors: string[] = [];
    const states = await Promise.all(
      this.#endpoints.map((endpoint, index) => this.#stateOf(endpoint, index, errors)),
    );
    this.states = this.#admit(states);
    const reached = this.states.findIndex(({ reachable }) => reachable);
    if (reached === -1) return;
    const alarms = this.#isForRoot ? await this.#listAlarms(reached) : alarmsIn(errors);
    if (alarms.join() === this.alarms.join()) return;
    this.alarms = alarms;
    this.onAlarms();
  }

  /** Lets only the members of one cluster get calls, because two clusters would both grant a lock. Other members count as unreachable. */
  #admit(states: readonly MemberState[]): readonly MemberState[] {
    const ids = this.#clusterIds;
    // A restore from a backup gives all members a new id.
    if (this.#clusterId === undefined || new Set(ids).size === 1)
      this.#clusterId = ids.find(id => id !== undefined);
    const own = this.#clusterId;
    if (own === undefined) return states;
    this.#client.admit(ids.map(id => id === own));
    const strangers: string[] = [];
    const admitted = states.map((state, index): MemberState => {
      const { endpoint } = state;
      const id = ids[index] ?? own;
      if (id === own) return state;
      const why = `it belongs to the etcd cluster ${hexOf(id)}, not to ${hexOf(own)}`;
      strangers.push(`the gateway refuses the endpoint ${endpoint}: ${why}`);
      return { endpoint, reachable: false, why };
    });
    // After the first query, the gateway ends with this text instead.
    const news = this.#timer === null ? [] : strangers.filter(text => !this.strangers.includes(text));
    for (const text of news) this.#report(text);
    this.strangers = strangers;
    return admitted;
  }

  #ask<T>(index: number, call: EtcdCall<T>): Promise<T> {
    return this.#client.atMember(index, performance.now() + TIMEOUT_MS, call);
  }

  /** Returns the last known alarms if no request is due, or if etcd refuses it. */
  async #listAlarms(index: number): Promise<readonly string[]> {
    if (performance.now() - this.#listedAtMs < ALARM_LIST_INTERVAL_MS) return this.alarms;
    this.#listedAtMs = performance.now();
    const listed = await this.#ask(index, (etcd, limit) =>
      etcd.maintenance.alarm({ action: 'Get' }, limit),
    ).catch(() => undefined);
    return listed === undefined
      ? this.alarms
      : [...new Set(listed.alarms.map(({ alarm }) => alarm.toUpperCase()))];
  }

  /** @param errors receives the errors that the member reports */
  async #stateOf(endpoint: string, index: number, errors: string[]): Promise<MemberState> {
    if (this.#isForRoot) return this.#stateByReading(endpoint, index);
    try {
      const status = await this.#ask(index, (etcd, limit) => etcd.maintenance.status(limit));
      const { cluster_id: clusterId } = status.header;
      this.#clusterIds[index] = clusterId;
      if (clusterId === (this.#clusterId ?? clusterId)) errors.push(...status.errors);
      return {
        endpoint,
        reachable: true,
        member: status.header.member_id,
        version: status.version,
        leader: status.leader,
        term: Number(status.raftTerm),
        raftIndex: Number(status.raftIndex),
      };
    } catch (error) {
      const { message } = failureOf(error);
      if (!message.includes('permission denied')) return { endpoint, reachable: false, why: message };
      this.#isForRoot = true;
      return this.#stateByReading(endpoint, index);
    }
  }

  /** Determines the state of a member with a linearizable read, which succeeds only while there is a leader. */
  async #stateByReading(endpoint: string, index: number): Promise<MemberState> {
    try {
      const request = { ...this.#keys, limit: 1, keys_only: true };
      const found = await this.#ask(index, (etcd, limit) => etcd.kv.range(request, limit));
      this.#clusterIds[index] = found.header.cluster_id;
      const { member_id: member, raft_term: term } = found.header;
      const unknown = { version: '?', leader: '?', raftIndex: 0 };
      return { endpoint, reachable: true, member, term: Number(term), ...unknown };
    } catch (error) {
      return { endpoint, reachable: false, why: failureOf(error).message };
    }
  }
}
