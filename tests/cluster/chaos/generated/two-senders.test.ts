/** @module Runs a few seeds of the generated lines. `npm run search` runs new ones. */
import { test } from 'uvu';
import { runTwoSenders } from './two-senders.ts';

for (const hosts of [1, 3] as const)
  test(`the lines of two senders leave the faults of the model, with hosts: ${hosts}`, async () => {
    for (let seed = 1; seed <= 12 / hosts; seed++) await runTwoSenders(seed, hosts);
  });

test('a silent sender loses its random kill, and its lease turns two other kills back into pauses', () =>
  runTwoSenders(319_008_121, 1));

test.run();
