/**
 * Polls the status of the cluster during a run and records the data for the report: roles over time, leaders, events, and each change of the matrix.
 *
 * @module
 */
import type { ClusterControls } from '../contract/faults/controls.ts';
import type { ClusterEvent, ClusterStatus } from '../contract/status/status.ts';

/** The role of a node from a given time on, or its state if the node is not up. */
export interface RoleChange {
  readonly atMs: number;
  readonly role: string;
  readonly term: number;
}

export interface MatrixChange {
  readonly atMs: number;
  readonly rows: readonly (readonly number[])[];
}

export interface TimelineEvent {
  readonly atMs: number;
  readonly kind: string;
  readonly node: number | null;
  readonly text: string;
}

export interface Timeline {
  readonly roles: readonly (readonly RoleChange[])[];
  readonly matrices: readonly MatrixChange[];
  readonly events: readonly TimelineEvent[];
  readonly electionTimeoutMs: number;
  /** The highest term seen. */
  readonly term: number;
  /** The term of the first leader that was seen. Absent if no leader was seen. */
  readonly firstTerm?: number;
  /** The end is null if no new leader was seen. */
  readonly failovers?: readonly FailoverPeriod[];
}

export interface FailoverPeriod {
  readonly fromMs: number;
  readonly toMs: number | null;
}

const ABSENT_STATES: ReadonlySet<string> = new Set(['starting', 'paused', 'down', 'faulty']);

/** Returns the periods in which a node was not up, or the cluster was electing a new leader. Their cause may be outside the cluster. */
export function outagesIn({
  roles,
  failovers = [],
}: Pick<Timeline, 'roles' | 'failovers'>): readonly { readonly fromMs: number; readonly toMs: number }[] {
  const absences = roles.flatMap(changes =>
    changes.flatMap(({ role, atMs }, at) =>
      ABSENT_STATES.has(role) ? { fromMs: atMs, toMs: changes[at + 1]?.atMs } : [],
    ),
  );
  return [...absences, ...failovers].map(({ fromMs, toMs }) => ({
    fromMs,
    toMs: toMs ?? Number.POSITIVE_INFINITY,
  }));
}

const DEFAULT_INTERVAL_MS = 100;
const MAX_EVENTS = 5_000;
const MAX_MATRICES = 300;
/** Events that the report leaves out, because there are too many of them and they do not help. */
const UNSHOWN_EVENTS: ReadonlySet<string> = new Set(['kv']);

interface ObserverOptions {
  /** Time between two polls. */
  readonly intervalMs?: number;
  readonly onStatus?: (status: ClusterStatus, atMs: number) => void;
}

export class Observer {
  readonly #onStatus: ObserverOptions['onStatus'];
  readonly #controls: ClusterControls;
  readonly #nowMs: () => number;
  readonly #intervalMs: number;
  readonly #roles: RoleChange[][] = [];
  readonly #matrices: MatrixChange[] = [];
  readonly #events: TimelineEvent[] = [];
  #lastSequence = -1;
  #electionTimeoutMs = 0;
  #term = 0;
  #firstTerm: number | null = null;
  /** By sequence number. */
  readonly #failovers = new Map<number, FailoverPeriod>();
  #running = true;
  readonly #done: Promise<void>;

  constructor(
    controls: ClusterControls,
    nowMs: () => number,
    { intervalMs = DEFAULT_INTERVAL_MS, onStatus }: ObserverOptions = {},
  ) {
    this.#onStatus = onStatus;
    this.#intervalMs = intervalMs;
    this.#controls = controls;
    this.#nowMs = nowMs;
    this.#done = this.#poll();
  }

  async stop(): Promise<Timeline> {
    this.#running = false;
    await this.#done;
    return this.timeline;
  }

  get timeline(): Timeline {
    return {
      roles: this.#roles,
      matrices: this.#matrices,
      events: this.#events,
      electionTimeoutMs: this.#electionTimeoutMs,
      term: this.#term,
      ...(this.#firstTerm === null ? {} : { firstTerm: this.#firstTerm }),
      failovers: [...this.#failovers.values()],
    };
  }

  /** Polls once, in addition to the regular interval. */
  async look(): Promise<void> {
    const status = await this.#controls.status().catch(() => null);
    if (status !== null) this.#take(status);
  }

  async #poll(): Promise<void> {
    while (this.#running) {
      await this.look();
      await new Promise(resolve => setTimeout(resolve, this.#intervalMs));
    }
  }

  #take(status: ClusterStatus): void {
    const atMs = this.#nowMs();
    this.#onStatus?.(status, atMs);
    this.#electionTimeoutMs = status.electionTimeoutMs;
    this.#term = Math.max(this.#term, status.term);
    if (status.leader !== null) this.#firstTerm ??= status.term;
    this.#takeFailovers(status, atMs);
    this.#takeRoles(status, atMs);
    this.#takeMatrix(status, atMs);
    for (const event of status.events) this.#takeEvent(event, atMs);
  }

  #takeFailovers(status: ClusterStatus, atMs: number): void {
    for (const { sequence, crashedAtMs, endedAtMs } of status.failovers ?? []) {
      const fromMs = this.#failovers.get(sequence)?.fromMs ?? atMs - (status.atMs - crashedAtMs);
      this.#failovers.set(sequence, {
        fromMs,
        toMs: endedAtMs === null ? null : fromMs + (endedAtMs - crashedAtMs),
      });
    }
  }

  #takeRoles({ nodes }: ClusterStatus, atMs: number): void {
    for (const { node, state, raft } of nodes) {
      const changes = this.#roles[node] ?? [];
      this.#roles[node] = changes;
      const role = state === 'up' && raft !== null ? raft.role : state;
      const term = raft?.term ?? 0;
      const last = changes[changes.length - 1];
      if (last?.role !== role || (role === 'leader' && last.term !== term))
        changes.push({ atMs, role, term });
    }
  }

  #takeMatrix({ nodes, links }: ClusterStatus, atMs: number): void {
    const size = nodes.length;
    const rows: number[][] = Array.from({ length: size }, () => new Array<number>(size).fill(0));
    for (const { from, to, faults } of links) {
      const row = rows[from];
      if (row !== undefined && from !== to) row[to] = faults.drop;
    }
    const last = this.#matrices[this.#matrices.length - 1];
    if (this.#matrices.length >= MAX_MATRICES || JSON.stringify(last?.rows) === JSON.stringify(rows)) return;
    this.#matrices.push({ atMs, rows });
  }

  /** Events carry the time of day. Their age converts this time to the clock of the run. */
  #takeEvent(event: ClusterEvent, polledAtMs: number): void {
    if (event.sequence <= this.#lastSequence) return;
    this.#lastSequence = event.sequence;
    if (UNSHOWN_EVENTS.has(event.kind) || this.#events.length >= MAX_EVENTS) return;
    const ageMs = Math.max(0, Date.now() - event.atMs);
    const { kind, node, text } = event;
    this.#events.push({ atMs: polledAtMs - ageMs, kind, node, text });
  }
}
