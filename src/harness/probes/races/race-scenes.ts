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
 * Goes through the tables again and again, so that each row gets about the same number of calls. The first pass is narrow, so that a short test
 * and a slow store still meet every row.
 */
export class LargeRaces {
  started = 0;
  /** How often each row has run. */
  readonly counts = ROWS.map(({ name }) => ({ name, calls: 0 }));
  #width = FIRST_WIDTH;

  get isInFirstPass(): boolean {
    return this.started < ROWS.length;
  }

  next(): Scene {
    const width = this.isInFirstPass ? 1 : Math.round(this.#width);
    const at = this.started++ % ROWS.length;
    const [row, count] = [ROWS[at] as Row, this.counts[at] as { calls: number }];
    const play = async (probe: Probe): Promise<void> => {
      const calls = await row.play(probe, width);
      count.calls += calls;
    };
    return { play, check: checkRace };
  }

  ended(durationMs: number): void {
    if (this.isInFirstPass) return;
    const width = this.#width * (durationMs < PROMPT_MS ? 1.1 : 0.9);
    this.#width = Math.max(MIN_WIDTH, Math.min(MAX_WIDTH, width));
  }
}
