/**
 * Asks the leader for the time, on behalf of reads such as `TTL`.
 *
 * A node that has just started does not know log time for some seconds, and its own clock may be wrong. The leader's reply bounds that clock,
 * because the leader has read the time between the query and the reply.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import type { ResolvedOptions } from '../driver-options.ts';
import { type Environment, keysMsOf } from '../environment.ts';
import type { Outbox } from '../messages/outbox.ts';
import type { ClockReading } from '../wire/messages.ts';
import { queryStamp } from './query-stamps.ts';

/** After this time, the node asks again, because its monotonic clock may run at a wrong rate. */
const MAX_AGE_MS = 2_000;

interface LeaderTimeParts {
  readonly raft: Raft;
  readonly environment: Environment;
  readonly outbox: Outbox;
  readonly options: Pick<ResolvedOptions, 'tickMs' | 'epoch'>;
}

interface Answer {
  /** Bounds of Unix time minus this node's monotonic time. */
  readonly lowMs: number;
  readonly highMs: number;
  readonly term: number;
  readonly readAtMs: number;
}

export class LeaderTime {
  readonly #parts: LeaderTimeParts;
  #answer: Answer | null = null;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: LeaderTimeParts) {
    this.#parts = parts;
  }

  get hasAnswer(): boolean {
    return this.#answer !== null;
  }

  /** Whether the leader of the current term has replied recently. */
  get isFresh(): boolean {
    const { raft, environment } = this.#parts;
    return this.#answer?.term === raft.term && keysMsOf(environment) - this.#answer.readAtMs <= MAX_AGE_MS;
  }

  /** Unix time by this node's clock, within the bounds of the leader's last reply. */
  get unixMs(): number {
    const { environment } = this.#parts;
    if (this.#answer === null) return environment.nowMs();
    const nowMs = keysMsOf(environment);
    return Math.min(Math.max(environment.nowMs(), nowMs + this.#answer.lowMs), nowMs + this.#answer.highMs);
  }

  /** Sends at most one query per tick. */
  ask(): void {
    const { environment, raft, outbox, options } = this.#parts;
    const nowMs = Math.floor(keysMsOf(environment));
    if (nowMs - this.#askedAtMs < options.tickMs) return;
    this.#askedAtMs = nowMs;
    const askedMs = queryStamp(options.epoch, nowMs);
    const { id: from, leader: to, term } = raft;
    outbox.add({ type: 'ClockQuery', from, to, term, askedMs, logTimeMs: 0, unixMs: 0 });
  }

  answered({ from, term, askedMs, unixMs }: ClockReading): void {
    const { environment, raft } = this.#parts;
    const readAtMs = keysMsOf(environment);
    if (from !== raft.leader || term !== raft.term || unixMs === 0 || readAtMs < askedMs) return;
    this.#answer = { term, readAtMs, lowMs: unixMs - readAtMs, highMs: unixMs + 1 - askedMs };
  }

  forget(): void {
    this.#answer = null;
  }
}
