/**
 * Checks a condition repeatedly until it holds, or until it fails.
 *
 * A single check may take long, for example if a write is never acknowledged. So a new check starts at every interval, even while earlier checks are
 * still running. The number of running checks is limited.
 *
 * @module
 */

import { CaughtUp } from '../../../control/status/caught-up.ts';
import { reportsReach } from '../../../control/status/conditions.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import { NotLogged, VacantRole } from '../execution/resolve-nodes.ts';
import type { Caller } from '../execution/session-clients.ts';
import type { Until } from './condition-row.ts';
import { type Condition, checkCondition, conditionRowOf } from './condition-table.ts';
import { willCatchUp } from './lagging-replicas.ts';
import { type Observation, undecided } from './observation.ts';

const INTERVAL_MS = 25;
/** Maximum number of checks that run at the same time. At this limit, the next check starts when another has ended. */
const MAX_UNDER_WAY = 40;

/** A node answers within its request timeout. This limit ends the wait for one that does not. */
const LAST_ANSWERS_MS = 120_000;

const STALE = undecided('no node has reported its last applied entry yet');

export interface PollResult extends Observation {
  readonly elapsedMs: number;
  /** Set if the first check has decided. */
  readonly isFirst?: boolean;
}

class Poll {
  /** The observation that decided, otherwise the newest one. Null: no check has ended. */
  last: PollResult | null = null;
  isDecided = false;
  underWay = 0;
  readonly #check: () => Promise<Observation>;
  readonly #until: Until;
  readonly #clock: Pick<ExecutionContext, 'now' | 'sleep'>;
  readonly #startedAt: number;
  #failure: { readonly error: unknown } | null = null;

  constructor(check: () => Promise<Observation>, until: Until, clock: ExecutionContext) {
    this.#check = check;
    this.#until = until;
    this.#clock = clock;
    this.#startedAt = clock.now();
  }

  get elapsedMs(): number {
    return this.#clock.now() - this.#startedAt;
  }

  /** Starts checks for `ms`. An answer after `answersMs` does not count. @throws any error of a check */
  async ask(ms: number, answersMs: number): Promise<void> {
    do {
      const began = this.underWay < MAX_UNDER_WAY ? this.#runCheck(answersMs) : null;
      const pause = this.#clock.sleep(Math.max(1, Math.min(INTERVAL_MS, ms - this.elapsedMs)));
      await (began === null ? pause : Promise.race([began, pause]));
      if (this.#isOver()) return;
      await pause;
    } while (!this.#isOver() && this.elapsedMs <= ms);
  }

  /** Waits for the checks that are still running. @throws any error of a check */
  async awaitAnswers(): Promise<void> {
    const endMs = this.elapsedMs + LAST_ANSWERS_MS;
    while (!this.#isOver() && this.underWay > 0 && this.elapsedMs < endMs)
      await this.#clock.sleep(INTERVAL_MS);
  }

  #isOver(): boolean {
    if (this.#failure !== null) throw this.#failure.error;
    return this.isDecided;
  }

  async #runCheck(answersMs: number): Promise<void> {
    this.underWay++;
    try {
      const observation = await this.#check();
      const { elapsedMs } = this;
      if (this.isDecided || elapsedMs > answersMs) return;
      this.last = { ...observation, elapsedMs, isFirst: this.last === null };
      this.isDecided = observation.isEarly !== true && observation.holds === (this.#until === 'holds');
    } catch (error) {
      this.#failure ??= { error };
    } finally {
      this.underWay--;
    }
  }
}

/** Returns what it means for a condition that the store has not answered. */
function ofSilence({ kind }: Condition, seen: string): Observation {
  return kind === 'available' || kind === 'unavailable'
    ? { holds: kind === 'unavailable', seen }
    : undecided(seen);
}

/**
 * Checks a condition of the command language until it holds, or until it fails.
 *
 * A check that is open at the end of the time is no evidence. If its answer can change the result, the poll waits for that answer.
 */
export async function pollFor(
  condition: Condition,
  ms: number,
  until: Until,
  context: ExecutionContext,
  caller: Caller,
): Promise<PollResult> {
  const startedAt = context.now();
  const ofPeriod = conditionRowOf(condition).checkPeriod?.(condition, context, ms, until);
  if (ofPeriod !== undefined) return { ...(await ofPeriod), elapsedMs: context.now() - startedAt };
  // `within` promises a reply in time. Only a write that fails may need its whole timeout.
  const takesLateAnswers = until === 'fails' || condition.kind === 'unavailable';
  const poll = new Poll(checkOf(condition, until, context, caller), until, context);
  const silence = (seen: string): PollResult => ({
    ...ofSilence(condition, seen),
    elapsedMs: poll.elapsedMs,
  });
  await poll.ask(ms, takesLateAnswers ? Number.POSITIVE_INFINITY : ms);
  // No request ends while time stands still.
  if (poll.last === null && context.control.status().speed === 0)
    return silence('no answer in this time, and time stands still');
  if (takesLateAnswers) {
    await poll.awaitAnswers();
    if (!poll.isDecided && poll.underWay > 0) return silence('a request got no answer');
  }
  const hasLeader = context.control.status().leader !== null;
  return poll.last ?? silence(`no answer in this time${hasLeader ? '' : ', and there is no leader'}`);
}

/** A condition on the leader does not hold during an election, but may hold after it. */
function notYet(error: unknown, until: Until): Observation {
  if (error instanceof NotLogged) {
    if (until === 'fails') throw error;
    return undecided(error.message);
  }
  if (error instanceof VacantRole) return { holds: false, seen: error.message };
  throw error;
}

function checkOf(
  condition: Condition,
  until: Until,
  context: ExecutionContext,
  caller: Caller,
): () => Promise<Observation> {
  const isOfReplicas = condition.kind === 'converged';
  const sinceStart = new CaughtUp();
  const applied = isOfReplicas && until === 'holds' ? context.control.appliedIndex?.() : undefined;
  const isFresh = applied === undefined ? () => true : reportsReach(applied);
  return async () => {
    if (applied !== undefined) await applied;
    if (!isFresh(context.control.status())) return STALE;
    const observation = await checkCondition(condition, context, caller).catch(error => notYet(error, until));
    if (observation.holds || !isOfReplicas) return observation;
    const index = until === 'holds' ? sinceStart.look(context.control.status()) : await willCatchUp(context);
    if (index === null) return observation;
    const at = index === 0 ? '' : `, and their states were equal at entry ${index}`;
    return { holds: true, seen: `all have applied what was committed before${at}` };
  };
}
