/**
 * The router's clock, which slows down with the cluster. In slow motion, messages get a travel time, so that users can see them.
 *
 * @module
 */
import type { Random } from '../../base/random.ts';
import type { TravelMs } from './router-link.ts';
import type { RouterOptions } from './router-options.ts';
import type { Stepping } from './stepping.ts';

type ClockOptions = Pick<RouterOptions, 'now' | 'pace' | 'travelMs'>;

export class SlowMotion {
  readonly #options: ClockOptions;
  readonly #stepping: Stepping;
  readonly #random: Random;
  readonly #onChange: () => void;
  #isOn = false;

  constructor(options: ClockOptions, stepping: Stepping, random: Random, onChange: () => void) {
    this.#options = options;
    this.#stepping = stepping;
    this.#random = random;
    this.#onChange = onChange;
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  /** 1 in real time, and 0 while time stands still. */
  get speed(): number {
    return this.#options.pace?.speed ?? 1;
  }

  /** The due times of held messages use this clock. */
  nowMs(): number {
    const { now, pace } = this.#options;
    return now() - (pace?.lostMs ?? 0);
  }

  /** Draws the travel time of a message. Clock messages have none: users do not need to see them, and late replies would be useless. */
  readonly travelMs: TravelMs = kind => {
    if (!this.#isOn) return 0;
    const { travelMs: [min, max] = [0, 0] } = this.#options;
    return this.#stepping.skips(kind) ? null : min + this.#random.unit() * (max - min);
  };

  /** Call this after the pace has changed. */
  paceChanged(): void {
    this.#isOn = this.#options.pace?.isSlowed === true;
    this.#onChange();
  }
}
