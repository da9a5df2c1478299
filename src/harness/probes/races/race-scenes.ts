/**
 * Chooses the races of a test. A few small ones run beside the load. When the load has ended, large ones and the drills take its place,
 * because only hundreds of calls of a command show a rare wrong reply.
 *
 * @module
 */
import type { Probe } from '../probe.ts';
import type { Scene } from '../scene.ts';
import { checkRace } from './check-race.ts';
import { playDrill, playRace } from './play-race.ts';
import { RACES, type Race } from './race-table.ts';
import { DRILLS } from './right-replies.ts';

const MIN_WIDTH = 2;
const FIRST_WIDTH = 16;
const MAX_WIDTH = 64;
/** Races become wider while they take less time than this. So a slow store still has time for the conversations. */
const PROMPT_MS = 700;

export const SMALL_RACE: Scene = {
  play: async probe => void (await playRace(probe, probe.random.any(RACES) as Race, MIN_WIDTH)),
  check: checkRace,
};

interface Row {
  readonly name: string;
  /** Resolves with the number of times that the row has run. */
  readonly play: (probe: Probe, width: number) => Promise<number>;
}

/** The drills are spread among the races, so that a test which ends early has played some of both. */
const ROWS: readonly Row[] = [
  DRILLS.map(
    (drill): Row => ({
      name: drill.lines.join('; '),
      play: (probe, width) => playDrill(probe, drill, width),
    }),
  ),
  RACES.map((race): Row => ({ name: race.command, play: (probe, width) => playRace(probe, race, width) })),
]
  .flatMap(rows => rows.map((row, at) => ({ row, place: at / rows.length })))
  .sort((a, b) => a.place - b.place)
  .map(({ row }) => row);

/**
 * Goes through the tables again and again, so that each row gets about the same number of calls. The first pass is narrow, because a test
 * does not end before that pass.
 */
export class LargeRaces {
  started = 0;
  /** How often each row has run. */
  readonly counts = ROWS.map(({ name }) => ({ name, calls: 0 }));
  readonly #unplayed = new Set(ROWS.keys());
  readonly #running: number[] = [];
  #width = FIRST_WIDTH;

  get isInFirstPass(): boolean {
    return this.started < ROWS.length;
  }

  /** The number of rows that have not run yet, apart from those whose commands the store rejects. */
  get unplayed(): number {
    return this.#unplayed.size;
  }

  next(): Scene {
    return this.#sceneOf(this.started % ROWS.length, this.isInFirstPass ? 1 : Math.round(this.#width));
  }

  /** Returns a row that has not run yet, or null if all such rows are running. */
  nextUnplayed(): Scene | null {
    const at = this.#unplayed.values().find(row => !this.#running.includes(row));
    return at === undefined ? null : this.#sceneOf(at, 1);
  }

  #sceneOf(at: number, width: number): Scene {
    const [row, count] = [ROWS[at] as Row, this.counts[at] as { calls: number }];
    this.started++;
    this.#running.push(at);
    const play = async (probe: Probe): Promise<void> => {
      const calls = await row.play(probe, width);
      count.calls += calls;
      this.#running.splice(this.#running.indexOf(at), 1);
      // A row that a fault has spoiled waits behind the others.
      if (this.#unplayed.delete(at) && calls === 0 && (probe.hasMetFault || probe.site.isStopping()))
        this.#unplayed.add(at);
    };
    return { play, check: checkRace };
  }

  ended(durationMs: number): void {
    if (this.isInFirstPass) return;
    const width = this.#width * (durationMs < PROMPT_MS ? 1.1 : 0.9);
    this.#width = Math.max(MIN_WIDTH, Math.min(MAX_WIDTH, width));
  }
}
