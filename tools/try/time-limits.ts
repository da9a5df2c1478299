/**
 * Chooses the time limit of each run.
 *
 * A program that recovers late looks like one that hangs, so every run gets the full limit until the program has hung once. The runs
 * that repeat a hang get less, and so does the rest of the search, which would otherwise spend all its time waiting. For the same reason,
 * the search stops a slow run at first, and repeats it with its whole limit after the fast ones.
 *
 * @module
 */

import type { Script } from '../../src/cluster/chaos/script/script.ts';
import { EVENT_MS } from '../../src/contract/calls/client-fault.ts';
import { type ObservedRun, USUAL_LIMIT_S } from './verdict/run.ts';

/** Nothing says how long the first run should take, and a suite may be long. */
export const FIRST_LIMIT_MINUTES = 30;
/** A program that needs most of the usual limit without faults gets this multiple of its time. */
const LIMIT_FACTOR = 3;
/** A run is slow after this multiple of the longest run without faults, and after this time at least. */
const SLOW_FACTOR = 10;
const MIN_SLOW_MS = 10_000;
/** A program that still talks to the store may recover with a periodic check. Job queues need two checks, 30 s apart. */
const RECOVERY_MS = 60_000;

/** A run is postponed after this multiple of the longest run without faults, and after the same minimum. */
const POSTPONE_FACTOR = 4;
/** Postponing a run only saves time if its limit is at least this multiple of the time that it has had. */
const MIN_SAVING_FACTOR = 3;

const wholeSecondsMs = (ms: number): number => 1000 * Math.ceil(ms / 1000);

export class TimeLimits {
  readonly #givenMs: number | null;
  /** Time of the longest run without faults that has ended by itself. Null before the first. */
  baselineMs: number | null = null;

  /** @param givenS the user's limit, which holds for every run */
  constructor(givenS: number | undefined) {
    this.#givenMs = givenS === undefined ? null : 1000 * givenS;
  }

  noteBaseline({ end }: Pick<ObservedRun, 'end'>): void {
    if (end.how === 'exited') this.baselineMs = Math.max(this.baselineMs ?? 0, end.elapsedMs);
  }

  /** Limit of a run without faults. */
  get baselineLimitMs(): number {
    return this.baselineMs === null ? (this.#givenMs ?? FIRST_LIMIT_MINUTES * 60_000) : this.fullMs;
  }

  get fullMs(): number {
    return (
      this.#givenMs ?? Math.max(1000 * USUAL_LIMIT_S, wholeSecondsMs(LIMIT_FACTOR * (this.baselineMs ?? 0)))
    );
  }

  /** Time after which a run is unusually long. */
  get slowMs(): number {
    return Math.max(MIN_SLOW_MS, wholeSecondsMs(SLOW_FACTOR * (this.baselineMs ?? 0)));
  }

  /**
   * Returns the limit for a run of this script.
   *
   * @param hung an earlier run that has reached its limit
   */
  limitMs(
    { statements }: Pick<Script, 'statements'>,
    hung?: Pick<ObservedRun, 'events' | 'beganAtMs' | 'end'>,
  ): number {
    if (hung === undefined || this.#givenMs !== null) return this.fullMs;
    const lastAtMs = hung.events.findLast(({ kind }) => kind !== 'closed')?.atMs ?? 0;
    const wasSilent = lastAtMs - hung.beganAtMs < Math.min(this.slowMs, hung.end.elapsedMs / 2);
    return Math.min(this.fullMs, this.slowMs + waitsMsOf(statements) + (wasSilent ? 0 : RECOVERY_MS));
  }

  /** Returns the longest time for which a service runs beyond its usual end. @param wantedMs null: as long as a whole run */
  runOnMs({ statements }: Pick<Script, 'statements'>, wantedMs: number | null): number {
    return (wantedMs ?? this.fullMs) + Math.min(this.fullMs, waitsMsOf(statements));
  }

  /** Returns the time after which a run with this limit is postponed. Null: the run gets its whole limit at once. */
  postponeMs({ statements }: Pick<Script, 'statements'>, limitMs: number): number | null {
    const usualMs = Math.max(MIN_SLOW_MS, wholeSecondsMs(POSTPONE_FACTOR * (this.baselineMs ?? 0)));
    const shortMs = usualMs + waitsMsOf(statements);
    return MIN_SAVING_FACTOR * shortMs <= limitMs ? shortMs : null;
  }
}

const waitsMsOf = (statements: Script['statements']): number =>
  statements.reduce((sumMs, statement) => sumMs + waitMsOf(statement), 0);

/** Returns the time for which a fault itself may keep the program waiting. */
function waitMsOf(statement: Script['statements'][number]): number {
  if (statement.kind !== 'command' || statement.action.kind !== 'clients-fault') return 0;
  const { effect } = statement.action;
  if (effect.kind === 'hold') return effect.withinMs ?? Number.POSITIVE_INFINITY;
  if (effect.kind === 'cause') return 1000 * Math.floor((EVENT_MS[effect.event] ?? 0) / 1000);
  return effect.kind === 'delay' ? effect.delayMs : 0;
}
