/** Crosses every kind of file with every kind of damage, on a cluster of one host. */
import { CELLS, nameOf, runCell } from '../../e2e/single-host-damage.ts';
import { sweepOf } from '../search.ts';

export const { cases, run } = sweepOf(CELLS, nameOf, runCell);
