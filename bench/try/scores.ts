/**
 * Counts the bugs that `raftkv try` and `explore` find in real code, and measures what the default store costs a suite.
 *
 * @module
 */
import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { say } from '../results.ts';
import { scratchFolder } from '../scratch.ts';
import { spreadOf } from '../statistics/spread.ts';
import type { Targets } from '../targets.ts';
import { measureLargeSuites } from './large-suites.ts';
import { type ProjectScore, STEPS, scoreProject } from './projects.ts';
import { scorePairs } from './published-pairs.ts';
import { runTry } from './run-try.ts';
import { FAMILIES, twinsOf } from './twins/generate.ts';
import { brokenRules, type JudgedTwins, judgeTwins, pairText, processRunners } from './twins/judge-twins.ts';

/** @param wanted names of programs; all if it is empty */
type Score = (targets: Targets, wanted: readonly string[]) => Promise<void>;

const PROGRAMS = fileURLToPath(new URL('../../bench/try/programs', import.meta.url));
const WRITE_ROUNDS = 9;

/** @param goal the share of the items that should count; null if the count is only reported */
function addCount<Item>(
  targets: Targets,
  measure: string,
  items: readonly Item[],
  counts: (item: Item) => boolean,
  goal: 'all' | 'none' | number | null,
): void {
  const { length: value } = items.filter(counts);
  const share = goal === 'all' ? 1 : goal;
  const bound =
    share === 'none'
      ? ({ better: 'lower', goal: 0 } as const)
      : ({ better: 'higher', goal: share === null ? null : Math.ceil(items.length * share) } as const);
  if (items.length > 0)
    targets.add({ measure, value, shown: `${value} of ${items.length}`, floor: null, ...bound });
}

const published: Score = async (targets, wanted) => {
  const pairs = await scorePairs(wanted);
  const usual = pairs.filter(({ needsOption }) => !needsOption);
  addCount(targets, 'published bugs found with the default options', usual, ({ isFound }) => isFound, 'all');
  addCount(targets, 'published bugs found, also with a named fault', pairs, ({ isFound }) => isFound, 'all');
  addCount(targets, 'published bugs rightly explained', pairs, ({ isExplained }) => isExplained, 'all');
  addCount(
    targets,
    'fixed releases wrongly accused',
    pairs,
    ({ accusations }) => accusations.length > 0,
    'none',
  );
};

/** Takes the folders of the projects, and the steps if not all are wanted. */
const projects: Score = async (targets, words) => {
  const steps: readonly string[] = STEPS.filter(step => words.includes(step));
  const scores: ProjectScore[] = [];
  for (const folder of words.filter(word => !steps.includes(word)))
    scores.push(
      await scoreProject(resolve(process.env.INIT_CWD ?? '', folder), steps.length > 0 ? steps : STEPS),
    );
  const causes = scores.flatMap(score => score.causes);
  const lines = causes.flat();
  const isWorthFix = ({ label }: (typeof lines)[number]): boolean => label === 'worth a fix';
  addCount(targets, 'causes with a line that is worth a fix', causes, each => each.some(isWorthFix), null);
  addCount(targets, 'lines that are worth a fix', lines, isWorthFix, null);
  const proofs = lines.filter(({ isProof }) => isProof);
  addCount(targets, 'false proofs', proofs, ({ label }) => label === 'false', 'none');
  addCount(targets, 'lines without a label', lines, ({ label }) => label === undefined, 'none');
  addCount(
    targets,
    'changes found on their line',
    scores.flatMap(score => score.changes),
    ({ isFound }) => isFound,
    0.8,
  );
  addCount(
    targets,
    'green repeats',
    scores.flatMap(score => score.repeats),
    ({ isGreen }) => isGreen,
    'all',
  );
};

const web: Score = async (targets, wanted) => {
  const child = spawn(process.execPath, [join(PROGRAMS, 'web-code.mjs'), ...wanted], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const results: { name: string; hasBug: boolean; verdict: string }[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    const { name, hasBug, verdict } = JSON.parse(line) as (typeof results)[number];
    say(`${name}: ${verdict}`);
    results.push({ name, hasBug, verdict });
  }
  const [bugs, correct] = [results.filter(({ hasBug }) => hasBug), results.filter(({ hasBug }) => !hasBug)];
  addCount(targets, '`explore`, web code: bugs found', bugs, ({ verdict }) => verdict === 'fail', 'all');
  addCount(
    targets,
    '`explore`, web code: correct programs that pass',
    correct,
    ({ verdict }) => verdict === 'pass',
    'all',
  );
};

const writes: Score = async targets => {
  if (spawnSync('redis-server', ['--version']).status !== 0)
    return say('300 writes: left out, because redis-server is missing');
  const folder = scratchFolder('try');
  const file = join(folder.path, 'times');
  const timeWith = async (...options: readonly string[]): Promise<number> => {
    // No call of the program can get this fault, so it runs once.
    await runTry([join(PROGRAMS, 'many-writes.mjs'), file], ['--faults', 'noscript', ...options]);
    return Number(readFileSync(file, 'utf8').trim().split('\n').at(-1));
  };
  const ratios: number[] = [];
  while (ratios.length < WRITE_ROUNDS) {
    const [ownMs, spawnedMs] = [await timeWith(), await timeWith('--spawn', 'redis-server')];
    say(`300 writes: ${ownMs.toFixed(0)} ms; with --spawn: ${spawnedMs.toFixed(0)} ms`);
    ratios.push(ownMs / spawnedMs);
  }
  folder.remove();
  const { median: value } = spreadOf(ratios);
  const measure = '300 writes in a row: time on the default store ÷ time with `--spawn`';
  targets.add({ measure, value, shown: value.toFixed(2), better: 'lower', floor: null, goal: 1.5 });
};

/** One of this many pairs runs in processes, which takes seconds. The others run in `explore`. */
const PROCESS_SHARE = 25;

/** Takes the number of pairs, the first seed, and one in how many pairs runs in processes. Every other one of those runs without the hook. */
const twins: Score = async (targets, [count = '1000', first = '0', share = String(PROCESS_SHARE)]) => {
  const runners = processRunners();
  say(`twins: one pair in ${share} runs in processes, in turn with: ${runners.join('; ')}`);
  const all = Array.from({ length: Number(count) }, (_, at) => {
    const seed = Number(first) + at;
    const turn = seed / Number(share);
    const runner = Number.isInteger(turn) ? runners[Math.floor(turn / 2) % runners.length] : undefined;
    // The changes take turns, so each round of them has the hook or lacks it.
    const hasHook = Math.floor(turn / Object.keys(FAMILIES).length) % 2 === 0;
    return runner === undefined ? twinsOf(seed, 'explore') : twinsOf(seed, runner, hasHook);
  });
  const pairs: JudgedTwins[] = [];
  for await (const pair of judgeTwins(all)) {
    pairs.push(pair);
    if (pair.variation.runner !== 'explore') say(`twins: ${pairText(pair)}`);
    else if (pairs.length % 100 === 0) say(`twins: ${pairs.length} pairs`);
  }
  const { passed, accused, varying, undecided } = brokenRules(pairs);
  for (const pair of new Set([...passed, ...accused, ...varying])) say(pairText(pair));
  const rows = pairs.map(
    ({ change, variation, verdicts }) =>
      `${change}${variation.hasHook ? '' : ', without the hook'}: correct ${verdicts.correct}, wrong ${verdicts.wrong}`,
  );
  for (const row of new Set(rows)) say(`${row} (${rows.filter(each => each === row).length} pairs)`);
  for (const [measure, broken] of [
    ['wrong twins that pass', passed],
    ['correct twins that fail', accused],
    ['correct twins that are undecided', undecided],
    ['twins whose verdict depends on a variation', varying],
  ] as const)
    addCount(targets, measure, pairs, pair => broken.includes(pair), 'none');
};

export const SCORES: ReadonlyMap<string, Score> = new Map(
  Object.entries({ published, projects, twins, web, writes, large: measureLargeSuites }),
);
