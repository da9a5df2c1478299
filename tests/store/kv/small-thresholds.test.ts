/** Tests that the thresholds of the state machine choose only the path, and never the result. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { setSmallThresholds } from '../../../src/store/thresholds.ts';
import { triesOf } from '../../helpers/long-form.ts';
import { randomCommands } from './random/random-commands.ts';
import { appendWords, Replica, type Words } from './replica.ts';

const RESTART_EVERY = 500;

function run(commands: readonly Words[], isSmall: boolean) {
  setSmallThresholds(isSmall);
  const replica = new Replica();
  let pauses = 0;
  const results = commands.map((words, at) => {
    if (at % RESTART_EVERY === 0) replica.restart();
    replica.nowMs += 50;
    appendWords(replica.builder, words);
    const { replies } = replica.applyBuilt(() => pauses++);
    return { at, words, replies, hash: replica.machine.hash() };
  });
  return { results, pauses };
}

test.after.each(() => setSmallThresholds(false));

for (const seed of [1, 2, 3, 4]) {
  test(`seed ${seed}: small thresholds give the same replies and states, with more pauses`, () => {
    const commands = randomCommands(seed, triesOf(20_000));
    const small = run(commands, true);
    const usual = run(commands, false);
    for (const [at, result] of small.results.entries()) assert.deepEqual(result, usual.results[at]);
    assert.ok(small.pauses > usual.pauses);
  });
}

test.run();
