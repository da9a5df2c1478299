/**
 * Plays the shapes of faults on a cluster, in an order that the seed decides.
 *
 * @module
 */

import { LoadRandom } from '../base/load-random.ts';
import type { ClusterControls } from '../contract/faults/controls.ts';
import { SHAPE_NAMES, type ShapeName } from '../contract/faults/fault-kinds.ts';
import type { FaultPeriod } from '../contract/faults/fault-period.ts';
import type { ClusterStatus } from '../contract/status/status.ts';
import { unlessAborted } from './deadline.ts';
import { SHAPES, type Stage } from './fault-shapes.ts';
import type { Witness } from './load/witness.ts';
import { pause } from './pause.ts';

export interface ShapeParts {
  readonly controls: ClusterControls;
  readonly witness: Witness;
  readonly seed: number;
  readonly nowMs: () => number;
  /** Removes the test's faults of the nodes or links. */
  readonly lift: (of: 'nodes' | 'links') => Promise<void> | undefined;
}

/** A shape needs a leader and a majority without it. */
export const MIN_SHAPE_NODES = 3;
const STREAM = 0x05a;
const POLL_MS = 10;
/** In election timeouts. */
const SETTLE_TIMEOUTS = 5;
const STALL_TIMEOUTS = 100;

/** Returns the status if all nodes run and follow one leader. */
const ifSettled = (status: ClusterStatus): ClusterStatus | null =>
  status.leader !== null &&
  status.nodes.every(({ state, raft }) => state === 'up' && raft?.leader === status.leader)
    ? status
    : null;

export class ShapePlayer {
  readonly #parts: ShapeParts;
  readonly #random: LoadRandom;
  /** Every shape has its turn before any comes again. */
  #left: readonly ShapeName[] = [];
  #played = 0;
  #isEnding = false;

  constructor(parts: ShapeParts) {
    this.#parts = parts;
    this.#random = new LoadRandom(parts.seed, STREAM);
  }

  /** From now on, plays only the shapes that have never had their turn. */
  endAfterFirstRound(): void {
    this.#isEnding = true;
  }

  /** Plays the next shape, and removes its faults. Null: no shape is due, or the cluster has not settled. */
  async play(signal: AbortSignal): Promise<FaultPeriod | null> {
    const { controls, witness, nowMs, lift } = this.#parts;
    if (this.#isEnding && this.#played >= SHAPE_NAMES.length) return null;
    const timeoutMs = (await controls.status())?.electionTimeoutMs ?? 0;
    const until: Stage['until'] = (timeouts, find) => this.#poll(timeouts * timeoutMs, find, signal);
    const status = await until(SETTLE_TIMEOUTS, ifSettled);
    if (status?.leader == null) return null;
    const { leader } = status;
    if (this.#left.length === 0) this.#left = this.#shuffled(SHAPE_NAMES);
    const [name = 'power-cut', ...left] = this.#left;
    this.#left = left;
    this.#played++;
    const lines: string[] = [];
    const stalled: number[] = [];
    const time = (timeouts: number): string => `${Math.ceil(timeouts * timeoutMs)}ms`;
    let setting = Promise.resolve();
    const setEach = async (given: readonly string[]): Promise<void> => {
      for (const line of given) if (!signal.aborted && (await controls.execute(line)).ok) lines.push(line);
    };
    const set: Stage['set'] = (...given) => {
      setting = setEach(given);
      return setting;
    };
    const fromMs = nowMs();
    const playing = SHAPES[name]({
      ...{ leader, witness, set, time, until },
      followers: this.#shuffled(status.nodes.map(({ node }) => node)).filter(node => node !== leader),
      majority: status.quorum,
      wait: timeouts => pause(timeouts * timeoutMs, signal),
      stallDisks: nodes => {
        stalled.push(...nodes);
        return set(...nodes.map(node => `disk ${node} slow ${time(STALL_TIMEOUTS)}`));
      },
    });
    try {
      // A shape that is cut short may wait for a call that only the end of its faults lets through.
      await unlessAborted(playing, signal);
    } finally {
      await setting;
      const repairs = stalled.map(node => `disk ${node} ok`);
      for (const line of repairs) if (!lines.includes(line)) await controls.execute(line);
      await lift('nodes');
      await lift('links');
    }
    await playing;
    return { kind: name, line: lines.join('; '), fromMs, toMs: nowMs() };
  }

  async #poll<Found>(
    withinMs: number,
    find: (status: ClusterStatus) => Found | null,
    signal: AbortSignal,
  ): Promise<Found | null> {
    const { controls, nowMs } = this.#parts;
    for (const endsAt = nowMs() + withinMs; !signal.aborted; await pause(POLL_MS, signal)) {
      const status = await controls.status();
      const found = status === null ? null : find(status);
      if (found !== null || nowMs() >= endsAt) return found;
    }
    return null;
  }

  #shuffled<Item>(items: readonly Item[]): readonly Item[] {
    return items
      .map(item => ({ item, rank: this.#random.next() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ item }) => item);
  }
}
