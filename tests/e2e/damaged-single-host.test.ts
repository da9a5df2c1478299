/** Tries a sample of the damages of one host's files. `npm run search -- damaged-single-host` tries all of them. */
import { test } from 'uvu';
import { CELLS, nameOf, place, runCell } from './single-host-damage.ts';

const SAMPLE = /(of [13], node directory: older copy|newest segment: cut), crash/;

for (const cell of CELLS) if (SAMPLE.test(nameOf(cell))) test(nameOf(cell), () => runCell(cell));

test.after(() => place.remove());
test.run();
