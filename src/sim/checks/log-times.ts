/**
 * Checks the log time, which must be right although single clocks may be wrong. While the clocks of a majority are right, log time is never ahead of
 * the true time, so no key expires early. Once all clocks are right again, the cluster's Unix time is right too.
 *
 * @module
 */

import type { ClockFault } from '../../cluster/control/node-protocol.ts';
import { type NodeIndex, nodeOf } from '../../store/node/peer-id.ts';
import type { RaftId } from '../../store/raft/types/ids.ts';
import { trueUnixMs } from '../event-queue.ts';
import { Violation } from './violation.ts';

/**
 * Tolerances. Clocks count as right if they differ by at most half a second, and the leader's clock may run up to 20 % too fast between two
 * comparisons with the others.
 */
const AHEAD_MAX_MS = 2000;
const WRONG_MAX_MS = 1000;
const LAG_MAX_MS = 500;
const RATE_MAX = 1.2;

export interface TimedNode {
  readonly logTimeMs: number;
  readonly unixMs: number;
  readonly configuration: { readonly voters: readonly RaftId[] };
}

const isWrong = ({ offsetMs, rate }: ClockFault): boolean => offsetMs !== 0 || rate !== 1;

export class LogTimes {
  readonly #nowMs: () => number;
  readonly #clockOf: (node: NodeIndex) => ClockFault;
  /** Set if half of the clocks or more were wrong at the same time, or if one ran faster than the store tolerates. The cluster could not know the time then. */
  wasLost = false;
  /** Set if the cluster's time was behind, beside a wrong clock. That is right if the leader hears no agreeing majority, and may shorten new TTLs later. */
  hasLagged = false;
  #checkedMs = 0;

  constructor(nowMs: () => number, clockOf: (node: NodeIndex) => ClockFault) {
    this.#nowMs = nowMs;
    this.#clockOf = clockOf;
  }

  /** Must be called after each turn of a node. */
  observe(node: NodeIndex, timed: TimedNode): void {
    const { logTimeMs, configuration } = timed;
    const { voters } = configuration;
    const wrong = voters.filter(voter => isWrong(this.#clockOf(nodeOf(voter)))).length;
    this.wasLost ||= (wrong * 2 >= voters.length && wrong > 0) || this.#clockOf(node).rate > RATE_MAX;
    if (logTimeMs <= this.#checkedMs) return;
    this.#checkedMs = logTimeMs;
    this.hasLagged ||= wrong > 0 && timed.unixMs < trueUnixMs(this.#nowMs()) - LAG_MAX_MS;
    const aheadMs = logTimeMs - trueUnixMs(this.#nowMs());
    if (aheadMs <= AHEAD_MAX_MS || this.wasLost) return;
    this.#fail(`log time at n${node} is ${Math.round(aheadMs)} ms ahead, though most clocks were right`);
  }

  /** Checks the leader, some seconds after the last wrong clock was corrected. */
  settled({ unixMs }: TimedNode): void {
    const wrongMs = unixMs - trueUnixMs(this.#nowMs());
    if (Math.abs(wrongMs) > WRONG_MAX_MS) {
      this.#fail(
        `all clocks are right, and the leader takes a time ${Math.round(wrongMs)} ms off for Unix time`,
      );
    }
  }

  #fail(message: string): never {
    throw new Violation('log-time', this.#nowMs(), message);
  }
}
