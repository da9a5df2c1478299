/**
 * Decides whether writes wait for each other, so that they share a round of messages and syncs.
 *
 * Writes wait only while all of these hold:
 *
 * - The processors are the limit. Otherwise a wait saves nothing that matters.
 * - Each running node is behind a healthy link within this process, because no write may wait for the network.
 * - The clients of this node call again right after each reply. At a fixed rate, a write would wait for calls that do not come.
 *
 * @module
 */
import type { NodeAddress } from '../control/node-protocol.ts';
import type { NodePlace } from './node-place.ts';

/** A decision holds for this long. The node looks more often while it does not share, so that it notices a burst of writes early. */
const WINDOW_MS = { begin: 25, keep: 100 } as const;
/**
 * Share of the calls that must follow a reply at once. The share to begin is high, so that calls at a fixed rate rarely start the sharing.
 * Busy clients often fall below that share, because they wait for a processor too. So a lower share keeps the sharing on.
 */
const PROMPT_SHARE = { begin: 3 / 4, keep: 1 / 2 } as const;

export class RoundSharing {
  readonly #place: Pick<NodePlace, 'spec' | 'links' | 'time' | 'load' | 'rig'>;
  readonly #addresses: readonly NodeAddress[];
  #decidedAtMs = Number.NEGATIVE_INFINITY;
  #isOn = false;
  /** Calls of clients since the last decision. */
  #calls = 0;
  #promptCalls = 0;

  /** @param addresses updated in place */
  constructor(place: NodePlace, addresses: readonly NodeAddress[]) {
    this.#place = place;
    this.#addresses = addresses;
  }

  countCall(isPrompt: boolean): void {
    this.#calls++;
    if (isPrompt) this.#promptCalls++;
  }

  readonly isOn = (): boolean => {
    const nowMs = this.#place.time.runningMs();
    if (nowMs - this.#decidedAtMs >= (this.#isOn ? WINDOW_MS.keep : WINDOW_MS.begin)) {
      this.#decidedAtMs = nowMs;
      this.#isOn = this.#decide(nowMs);
      this.#calls = 0;
      this.#promptCalls = 0;
    }
    return this.#isOn;
  };

  #decide(nowMs: number): boolean {
    const { spec, links, load, rig } = this.#place;
    if (rig !== undefined) return rig.sharesRounds(nowMs);
    const others = this.#addresses.filter(({ node, isUp }) => node !== spec.node && isUp !== false);
    const share = this.#isOn ? PROMPT_SHARE.keep : PROMPT_SHARE.begin;
    const isBusy = load?.wasLimit(nowMs) === true && this.#promptCalls > share * this.#calls;
    return isBusy && others.every(({ node }) => links.isDirect?.(node) === true);
  }
}
