/** @module Runs the cells of the table of operations that need neither another program nor real memory. */
import '../../helpers/virtual/clock.ts';
import { test } from 'uvu';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';
import { ROWS } from './rows.ts';
import { COLUMNS, runCell } from './table.ts';

for (const column of COLUMNS.filter(({ stress }) => stress !== 'memory'))
  for (const row of ROWS.filter(({ needs }) => needs !== 'programs'))
    test(`${row.name}, ${column.name}`, () =>
      withVirtualCluster({ config: { rpcTimeoutMs: 5_000 } }, async cluster => {
        const ports = (await cluster.status()).nodes.map(({ port }) => port);
        await runCell({ ports, folder: '' }, row, column, column.stress === 'loss' ? 10 : 2);
      }));

test.run();
