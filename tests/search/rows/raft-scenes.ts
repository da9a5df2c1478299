/**
 * Checks that the scenes of `challenge raft` are reliable. They must find each planted bug in 9 of 10 runs, name its rule in 9 of 10 failures,
 * never name another rule, and pass each correct Raft. The bugs get fixed seeds, because new ones would sometimes miss that share by chance.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { findProgram } from '../../../tools/challenge/program/program.ts';
import { challengeResultOf } from '../../../tools/challenge/scenes/challenge-result.ts';
import { DEFAULT_JOBS, playScenes } from '../../../tools/challenge/scenes/play-scenes.ts';
import { withProcessHosts } from '../../../tools/challenge/scenes/process-host.ts';
import { SCENES } from '../../../tools/challenge/scenes/scenes.ts';
import { sceneLine, scenesText } from '../../../tools/challenge/scenes/scenes-report.ts';
import {
  CORRECT_RAFTS,
  type CorrectRaft,
  PLANTED_BUGS,
  plant,
  writeRaft,
} from '../../tools/challenge/scenes/planted-bugs.ts';
import { playVirtually } from '../../tools/challenge/scenes/virtual-host.ts';
import { sweepOf } from '../search.ts';

const WANTED_SHARE = 0.9;
const folder = mkdtempSync(join(tmpdir(), 'raftkv-planted-'));

const say = (line: string): void => void process.stdout.write(`${line}\n`);
const numbersTo = (count: number): readonly number[] => Array.from({ length: count }, (_, at) => at + 1);

type Player = typeof playVirtually;

const playInRealTime: Player = (program, scenes, seed = 1) =>
  withProcessHosts(findProgram(program, folder), openHost =>
    playScenes({
      ...{ openHost, scenes, seed, jobs: DEFAULT_JOBS, startTimeoutMs: 10_000 },
      signal: new AbortController().signal,
    }),
  );

type Bug = (typeof PLANTED_BUGS)[number];

/** Plays all scenes once in virtual time, or the scene that must find the bug ten times in real time. */
async function assertFinds(bugs: readonly Bug[], play: Player): Promise<void> {
  const playsAll = play === playVirtually;
  const seeds = numbersTo(playsAll ? 1 : 10);
  const causes = { right: 0, unknown: 0, wrong: 0 };
  for (const planted of bugs) {
    const [bug, scene, rule] = planted;
    const program = plant(planted, folder);
    let found = 0;
    for (const seed of seeds) {
      const results = await play(
        program,
        SCENES.filter(({ name }) => playsAll || name === scene),
        seed,
      );
      const own = results.find(({ name }) => name === scene);
      if (own?.status === 'failed') found++;
      else if (own !== undefined) say(sceneLine(own));
      for (const { cause, rule: named, scenes, step, proof } of challengeResultOf(results).findings) {
        const verdict = cause === rule ? 'right' : named === null ? 'unknown' : 'wrong';
        causes[verdict] += scenes.length;
        if (verdict !== 'right')
          say(`${bug}, seed ${seed}, ${verdict}: ${cause} in ${scenes.join()}: ${step}; ${proof}`);
      }
    }
    assert.ok(
      found >= WANTED_SHARE * seeds.length,
      `${bug}: found by ${scene} in ${found} of ${seeds.length} runs`,
    );
  }
  const { right, unknown, wrong } = causes;
  say(`causes of the failed scenes: ${right} right, ${unknown} not known, ${wrong} wrong`);
  assert.ok(wrong === 0 && right >= WANTED_SHARE * (right + unknown), 'too few causes are right');
}

async function assertPasses(name: CorrectRaft, play: Player, seed: number): Promise<void> {
  const results = await play(writeRaft(folder, name, name), SCENES, seed);
  if (challengeResultOf(results).outcome !== 'PASS')
    assert.fail(scenesText({ program: name, results, commandOf: scenes => scenes }));
}

type Case = readonly [name: string, check: (seed: number) => Promise<void>];

const CASES: readonly Case[] = [
  ...(Object.keys(CORRECT_RAFTS) as CorrectRaft[]).flatMap((name): Case[] => [
    [`correct in virtual time: ${name}`, seed => assertPasses(name, playVirtually, seed)],
    [`correct in real time: ${name}`, seed => assertPasses(name, playInRealTime, seed)],
  ]),
  ...PLANTED_BUGS.map((bug): Case => [`bug: ${bug[0]}`, () => assertFinds([bug], playInRealTime)]),
  ['causes', () => assertFinds(PLANTED_BUGS, playVirtually)],
];

export const { cases, run } = sweepOf(
  CASES,
  ([name]) => name,
  ([, check], seed) => check(seed),
);
