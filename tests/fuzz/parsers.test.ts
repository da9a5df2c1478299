/** Tests every parser of the project with the same invalid input in each run. `npm run search -- parsers` tries other input. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isLong } from '../helpers/long-form.ts';
import { fuzz } from './fuzz.ts';
import { TARGETS } from './parsers.ts';

const test = suite('parsers with broken input');
const ROUNDS = isLong ? 2_000 : 50;
const SEED = 1;

for (const target of Object.keys(TARGETS)) {
  test(`${target}: nothing hangs, grows, or ends otherwise than it says`, async () => {
    assert.is(await fuzz({ target, seed: SEED, rounds: ROUNDS }), null);
  });
}

test.run();
