/**
 * Tests how the regression guard distinguishes a slowdown from noise.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { exitCodeOf, judge, medianInterval, outcomeOf } from '../../bench/statistics/regression.ts';

const guard = suite('regression guard');

guard('a build that costs a quarter more in every pair is slower', () => {
  const { verdict, ratio } = judge({ ours: [126, 125, 127, 124], other: [100, 101, 99, 100, 102] });
  assert.equal(verdict, 'slower');
  assert.ok(ratio.median > 1.2 && ratio.median < 1.3);
});

guard('a tenth more, or a single bad pair, is fine', () => {
  assert.equal(judge({ ours: [110, 111, 109, 112], other: [100, 100, 101, 100, 99] }).verdict, 'fine');
  assert.equal(judge({ ours: [100, 190, 101, 99], other: [100, 100, 101, 100, 99] }).verdict, 'fine');
  assert.equal(judge({ ours: [190, 190, 101, 99], other: [100, 100, 101, 100, 99] }).verdict, 'fine');
});

guard('where the same build differs as much, nothing is said', () => {
  const { verdict, noise } = judge({ ours: [150, 150, 150, 150], other: [100, 130, 100, 100, 100] });
  assert.equal(verdict, 'too-noisy');
  assert.ok(noise > 0.29 && noise < 0.31);
});

guard('a drift of the machine is in both, and no loss', () => {
  const other = [100, 118, 136, 154, 172];
  assert.equal(judge({ ours: [109, 127, 145, 163], other }).verdict, 'fine');
});

/** A busy machine: every seventh measurement is disturbed, in either build. */
const disturbed = (cost: number, from: number): number[] =>
  Array.from({ length: 30 + from }, (_, at) => cost * ((at + 3 * from) % 7 === 0 ? 1.8 : 1 + (at % 5) / 100));

guard('many short pairs show a tenth more although single pairs are disturbed', () => {
  const slower = judge({ ours: disturbed(115, 0), other: disturbed(100, 1) }, 0.05);
  const [low = 0, high = 0] = slower.interval ?? [];
  assert.ok(low <= slower.ratio.median && slower.ratio.median <= high);
  assert.equal(slower.verdict, 'slower');
  assert.equal(judge({ ours: disturbed(100, 0), other: disturbed(100, 1) }, 0.05).verdict, 'fine');
  const mixed = Array.from({ length: 31 }, (_, at) => (at % 2 === 0 ? 100 : 130));
  assert.equal(judge({ ours: mixed.slice(1), other: mixed.map(() => 107) }, 0.05).verdict, 'too-noisy');
});

guard('the interval of a median leaves out the ends of many values', () => {
  const upTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1);
  assert.equal(medianInterval(upTo(5)), null);
  assert.deepEqual(medianInterval(upTo(6)), [1, 6]);
  assert.deepEqual(medianInterval(upTo(10)), [2, 9]);
  assert.deepEqual(medianInterval(upTo(20)), [6, 15]);
});

guard('a gain is fine', () => {
  assert.equal(judge({ ours: [50, 51, 52, 50], other: [100, 100, 101, 100, 99] }).verdict, 'fine');
});

guard('a load passes only with proof, and fails only if two trials agree', () => {
  assert.equal(outcomeOf(['fine', 'fine'], ['fine', 'fine']), 'passed');
  assert.equal(outcomeOf(['fine', 'too-noisy'], ['fine', 'too-noisy']), 'skipped');
  assert.equal(outcomeOf(['fine', 'slower'], ['fine', 'fine']), 'skipped');
  assert.equal(outcomeOf(['fine', 'slower'], ['slower', 'too-noisy']), 'failed');
});

guard('the exit code is 0 only if every load has passed', () => {
  assert.equal(exitCodeOf(['passed', 'passed']), 0);
  assert.equal(exitCodeOf(['passed', 'skipped']), 3);
  assert.equal(exitCodeOf([]), 3);
  assert.equal(exitCodeOf(['skipped', 'failed']), 1);
});

guard.run();
