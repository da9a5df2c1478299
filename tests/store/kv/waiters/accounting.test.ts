/**
 * Tests that each element is accounted for, whichever blocking commands compete for it and whatever happens to their records.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { COMMANDS } from '../../../../src/store/kv/commands/all-commands.ts';
import { isLong } from '../../../helpers/long-form.ts';
import { testSeed } from '../../../helpers/test-seed.ts';
import { Random } from '../random/random.ts';
import { AccountingRun, blockingLines } from './accounting-run.ts';

const SEEDS = isLong ? 500 : 20;
const STEPS = 300;

test('the runs send every blocking command', () => {
  const sent = blockingLines(new Random(1)).map(line => line.split(' ')[0]?.toLowerCase());
  const blocking = COMMANDS.filter(({ waiting }) => waiting !== undefined).map(({ name }) => name);
  assert.equal(sent.sort(), blocking.sort());
});

test('each element is in its key, reserved, delivered, deleted or expired, and has the right TTL', () => {
  const moves = new Set<string>();
  for (let seed = testSeed(); seed < testSeed() + SEEDS; seed++) {
    const run = new AccountingRun(seed);
    let step = 0;
    try {
      for (; step < STEPS; step++) run.step();
      run.finish();
    } catch (error) {
      if (error instanceof Error) error.message = `seed ${seed}, step ${step}: ${error.message}`;
      throw error;
    }
    for (const move of run.model.moves.keys()) moves.add(move);
  }
  assert.equal([...moves].sort(), [
    'key → deleted',
    'key → delivered',
    'key → expired',
    'key → reserved',
    'reserved → crashed',
    'reserved → deleted',
    'reserved → delivered',
    'reserved → expired',
    'reserved → key',
    'reserved → moved',
  ]);
});

test.run();
