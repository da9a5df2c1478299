/**
 * Leader: lets the batches of several nodes share one round of messages and syncs (`Environment.sharesRounds`).
 *
 * **The next round waits for a batch from each node of the last round.** Those nodes answer their clients after the commit, and busy clients
 * write again at once. The wait for a single node ends with the commit, so a client that writes to one node after the other never waits.
 *
 * A wait equals a late message, so no rule of safety depends on it.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import { type Environment, pacedMsOf } from '../environment.ts';
import type { Arrival } from './large-batches.ts';
import type { DueBatch } from './proposals.ts';

/** The wait ends this long after the commit of the last round, because its clients may have nothing more to write. */
const AFTER_COMMIT_MS = 3;
/** The wait ends this long after the begin of the last round, even without a commit. */
const AFTER_BEGIN_MS = 25;
/** Timers may fire this much too early. */
const TIMER_SLACK_MS = 1;
/** From this size on, the content of a round costs more than the round itself. So no more than this ever waits. */
const ENOUGH_BYTES = 16 * 1024;

interface RoundParts {
  readonly raft: Pick<Raft, 'id' | 'lastIndex' | 'commitIndex'>;
  readonly environment: Pick<Environment, 'monotonicMs' | 'pacedMs' | 'sharesRounds'>;
}

export class Rounds {
  readonly #parts: RoundParts;
  /** The nodes whose batches were in the last round. */
  #origins: RaftId[] = [];
  /** Index of the last entry of that round. Infinite after its commit. */
  #openIndex = Number.POSITIVE_INFINITY;
  #untilMs = 0;
  #isHolding = false;

  constructor(parts: RoundParts) {
    this.#parts = parts;
  }

  /** Time (`Environment.pacedMs`) at which the waiting batches leave in any case. Infinite if none wait. */
  get dueMs(): number {
    return this.#isHolding ? this.#untilMs : Number.POSITIVE_INFINITY;
  }

  /** Call this in each turn, after the messages. */
  beginTurn(): void {
    const { raft, environment } = this.#parts;
    this.#isHolding = false;
    if (raft.commitIndex < this.#openIndex) return;
    this.#openIndex = Number.POSITIVE_INFINITY;
    if (this.#origins.length === 1) this.#origins = [];
    else this.#untilMs = Math.min(this.#untilMs, pacedMsOf(environment) + AFTER_COMMIT_MS);
  }

  /** Returns whether these batches must wait for more. */
  holds(own: readonly DueBatch[], arrivals: readonly Arrival[]): boolean {
    const { raft, environment } = this.#parts;
    const hasBatch = (id: RaftId): boolean =>
      id === raft.id ? own.length > 0 : arrivals.some(({ from }) => from === id);
    const bytes = bytesOf(own) + bytesOf(arrivals);
    if (bytes === 0 || bytes >= ENOUGH_BYTES || this.#origins.every(hasBatch)) return false;
    const isInTime = pacedMsOf(environment) + TIMER_SLACK_MS < this.#untilMs;
    // Ask the environment again, because the clock of this node may stand still.
    this.#isHolding = isInTime && environment.sharesRounds?.() === true;
    return this.#isHolding;
  }

  /** Call this when the batches have left the queue. */
  begun(own: readonly DueBatch[], arrivals: readonly Arrival[]): void {
    const { raft, environment } = this.#parts;
    if (own.length === 0 && arrivals.length === 0) return;
    this.#origins = [];
    if (environment.sharesRounds?.() !== true) return;
    if (own.length > 0) this.#origins.push(raft.id);
    for (const { from } of arrivals) if (!this.#origins.includes(from)) this.#origins.push(from);
    this.#openIndex = raft.lastIndex;
    this.#untilMs = pacedMsOf(environment) + AFTER_BEGIN_MS;
  }
}

function bytesOf(batches: readonly { readonly data: Uint8Array }[]): number {
  let bytes = 0;
  for (const { data } of batches) bytes += data.length;
  return bytes;
}
