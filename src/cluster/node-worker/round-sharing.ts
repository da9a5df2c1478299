/**
 * Decides whether writes wait for each other, so that they share a round of messages and syncs.
 *
 * A write may wait for the processors, but not for the network. So writes wait only while the processors are the limit, and while each
 * running node is behind a healthy link within this process.
 *
 * @module
 */
import type { NodeAddress } from '../control/node-protocol.js';
import type { NodePlace } from './node-place.js';

/** A decision holds for this long. */
const WINDOW_MS = 100;

export class RoundSharing {
  readonly #place: Pick<NodePlace, 'spec' | 'links' | 'time' | 'load' | 'rig'>;
  readonly #addresses: readonly NodeAddress[];
  #decidedAtMs = Number.NEGATIVE_INFINITY;
  #isOn = false;

  /** @param addresses updated in place */
  constructor(place: NodePlace, addresses: readonly NodeAddress[]) {
    this.#place = place;
    this.#addresses = addresses;
  }

  readonly isOn = (): boolean => {
    const nowMs = this.#place.time.runningMs();
    if (nowMs - this.#decidedAtMs >= WINDOW_MS) {
      this.#decidedAtMs = nowMs;
      this.#isOn = this.#decide(nowMs);
    }
    return this.#isOn;
  };

  #decide(nowMs: number): boolean {
    const { spec, links, load, rig } = this.#place;
    if (rig !== undefined) return rig.sharesRounds(nowMs);
    const others = this.#addresses.filter(({ node, isUp }) => node !== spec.node && isUp !== false);
    return load?.wasLimit(nowMs) === true && others.every(({ node }) => links.isDirect?.(node) === true);
  }
}
