/**
 * Chooses the races of a test. A few small ones run beside the load. When the load has ended, large ones take its place, because only
 * thousands of calls of a command show a rare wrong reply.
 *
 * @module
 */
import type { Scene } from '../scene.js';
import { checkRace } from './check-race.js';
import { playRace } from './play-race.js';
import { COMMON_RACES, RACES, type Race } from './race-table.js';

const MIN_WIDTH = 2;
const MAX_WIDTH = 64;
/** Races become wider while they take less time than this. So they do not crowd out the conversations on a slow store. */
const PROMPT_MS = 800;
/** The common commands get three times as many calls as the others. */
const ORDER: readonly Race[] = [...RACES, ...COMMON_RACES, ...COMMON_RACES];

export const SMALL_RACE: Scene = {
  play: probe => playRace(probe, probe.random.any(RACES) as Race, MIN_WIDTH),
  check: checkRace,
};

/** Goes through the table again and again. The first pass stays narrow, so that a short test plays every row. */
export class LargeRaces {
  started = 0;
  #width = MIN_WIDTH;

  next(): Scene {
    const race = ORDER[this.started++ % ORDER.length] as Race;
    return { play: probe => playRace(probe, race, this.#width), check: checkRace };
  }

  ended(durationMs: number): void {
    if (this.started <= RACES.length) return;
    const width = Math.round(this.#width * (durationMs < PROMPT_MS ? 1.3 : 0.7));
    this.#width = Math.max(MIN_WIDTH, Math.min(MAX_WIDTH, width));
  }
}
