/** Crosses every kind of file with every kind of damage, on a cluster of one host. */
import { CELLS, nameOf, runCell } from '../../e2e/single-host-damage.js';
import { sweepOf } from '../search.js';

export const { cases, run } = sweepOf(CELLS, nameOf, runCell);
