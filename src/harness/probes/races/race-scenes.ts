/**
 * Chooses the races of a test. A few small ones run beside the load. When the load has ended, large ones take its place, because only
 * thousands of calls of a command show a rare wrong reply.
 *
 * @module
 */
import type { Scene } from '../scene.ts';
import { checkRace } from './check-race.ts';
import { playRace } from './play-race.ts';
import { RACES, type Race } from './race-table.ts';

const MIN_WIDTH = 2;
const FIRST_WIDTH = 16;
const MAX_WIDTH = 64;
/** Races become wider while they take less time than this. So a slow store still plays every row, and has time for the conversations. */
const PROMPT_MS = 700;

export const SMALL_RACE: Scene = {
  play: probe => playRace(probe, probe.random.any(RACES) as Race, MIN_WIDTH),
  check: checkRace,
};

/** Goes through the table again and again, so that each row gets about the same number of calls. */
export class LargeRaces {
  started = 0;
  #width = FIRST_WIDTH;

  next(): Scene {
    const race = RACES[this.started++ % RACES.length] as Race;
    return { play: probe => playRace(probe, race, Math.round(this.#width)), check: checkRace };
  }

  ended(durationMs: number): void {
    const width = this.#width * (durationMs < PROMPT_MS ? 1.1 : 0.9);
    this.#width = Math.max(MIN_WIDTH, Math.min(MAX_WIDTH, width));
  }
}
