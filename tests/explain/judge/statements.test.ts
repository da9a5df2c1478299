/**
 * The judge of statements. It draws runs, visits each moment that a user can reach in the terminal UI, the lab, the replay page and the
 * report, and compares what they show with the state of the Raft cores.
 */
import '../../helpers/virtual/clock.ts';
import { basename } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CHAPTERS, experimentOfChapter } from '../../../tools/lab/essay/chapters.ts';
import { RULES } from '../../../tools/lab/rules/rules.ts';
import { EXAMPLES } from '../../examples/run-example.ts';
import { isLong } from '../../helpers/long-form.ts';
import { testSeed } from '../../helpers/test-seed.ts';
import { judgedKinds } from './claim.ts';
import { drawRun } from './draw-run.ts';
import { actsOf, judgeLab } from './lab.ts';
import { judgeScript, scriptOf } from './script.ts';
import { judgeTerminal } from './terminal.ts';

/** These runs have 5, 10 and 3 nodes, and each kind of episode. */
const SHORT_SEEDS = [7, 14, 24];
const LONG_SEEDS = Array.from({ length: 24 }, (_, at) => at + 1);
const isSearch = process.env.TEST_SEED !== undefined;
const SEEDS = isSearch ? [testSeed()] : isLong ? LONG_SEEDS : SHORT_SEEDS;
const EPISODES = 3;
const ELECTED_MS = 1_500;
const STORY_MS = 8_000;

/** A run that has none of these could not fail for them. */
const KINDS = [
  ...['follower', 'pre-candidate', 'candidate', 'leader', 'log', 'traced log', 'copies', 'picture of a fact'],
  ...[
    'leads',
    'round-failed',
    'vote-refused',
    'stepped-down',
    'leader-outdated',
    'compacted',
    'arrival',
    'arrows',
  ],
  ...[
    'offered',
    'append-rejected',
    'stepped-back',
    'conflict',
    'deleted',
    'caught-up',
    'snapshot-sent',
    'snapshot-accepted',
  ],
  ...[
    'deletion by AppendEntries',
    'deletion by InstallSnapshot',
    'reason at the arrival',
    'effect at the arrival',
  ],
  ...['distance', 'least distance', 'wrong entries', 'column lag', 'promise of a repair', 'no promise'],
  ...['fate committed', 'fate replaced', 'copy of a write', 'call', 'fault has not ended', 'fault is drawn'],
];

for (const seed of SEEDS) {
  const run = drawRun(seed, EPISODES);
  const name = `seed ${seed}, ${run.nodes} nodes`;
  test(`${name}: the terminal UI`, () => judgeTerminal(run));
  test(`${name}: the terminal UI without a fault`, () =>
    judgeTerminal({ ...run, writers: run.writers || 1, snapshotEntries: 100_000, moves: [] }));
  test(`${name}: the report and the replays`, () => judgeScript(scriptOf(run), seed));
  const rule = seed % 2 === 0 ? null : (RULES[Math.floor(seed / 2) % RULES.length]?.name ?? null);
  test(`${name}: the lab with ${rule ?? 'all rules'}`, () => {
    const acts = actsOf(drawRun(seed, 1).moves, ELECTED_MS);
    return judgeLab({ seed, nodes: run.nodes, rule, acts }, (acts.at(-1)?.atMs ?? 0) + ELECTED_MS);
  });
}

if (!isSearch) {
  for (const chapter of CHAPTERS) {
    for (const isRuleOn of [true, false]) {
      const acts = ['heal', 'revive all'].map(line => ({ atMs: STORY_MS, line }));
      test(`the figure ${chapter.name} with its rule ${isRuleOn ? 'on' : 'off'}, and a heal after it`, () =>
        judgeLab({ ...experimentOfChapter(chapter, isRuleOn), acts }, STORY_MS + 1_000));
    }
  }

  const SHORT_EXAMPLES = /^(?:split-vote|figure-8|leader-dies-during-snapshot|membership|longest-log)\./;
  for (const file of EXAMPLES.filter(({ path }) => isLong || SHORT_EXAMPLES.test(basename(path))))
    test(basename(file.path), () => judgeScript(file, file.script.seed ?? 1));

  test('the runs have had each kind of statement', () => {
    assert.equal(
      KINDS.filter(kind => !judgedKinds.has(kind)),
      [],
    );
  });
}

test.run();
