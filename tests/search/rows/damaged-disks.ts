/** Crosses every kind of file with every kind of damage, on one of three real hosts. */
import { CELLS, nameOf, runCell, withHosts } from '../../e2e/three-hosts-damage.ts';
import { sweepOf } from '../search.ts';

// A run that the deadline cuts would leave its full volume mounted. The long form of `e2e/damaged-disks` has those cells.
export const { cases, run } = sweepOf(
  CELLS.filter(({ damage }) => damage !== 'full'),
  nameOf,
  cell => withHosts(hosts => runCell(hosts, cell)),
);
