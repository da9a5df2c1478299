/**
 * Tests the load and the ratios of the benchmark `fresh`, with real stores and few writes.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type FreshStore, measureFreshStart } from '../../bench/stores/fresh-start.ts';
import type { Round } from '../../bench/stores/round.ts';
import { type Row, ratiosOf } from '../../bench/stores/tables.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { hasProgram } from '../helpers/serve.ts';

/** The writes do not divide by the clients. */
const START = { nodes: 3, rounds: 3, writesPerRound: 333, build: null } as const;

async function writesOf(store: FreshStore): Promise<readonly number[] | undefined> {
  const [measured] = await measureFreshStart({ ...START, stores: [store], port: await freePorts(10) });
  return measured?.rounds.map(({ allOperations }) => allOperations);
}

test('each round of raftkv has exactly the given number of writes', async () => {
  assert.equal(await writesOf('oneThread'), [333, 333, 333]);
});

(hasProgram('etcd') ? test : test.skip)('each round of etcd has the same number of writes', async () => {
  assert.equal(await writesOf('etcd'), [333, 333, 333]);
});

test('a ratio compares the figures of the same start, and the goal applies to the median', () => {
  const row = (load: Row['load'], store: FreshStore, rates: readonly number[]): Row => ({
    load,
    store,
    rounds: rates.map(perSecond => ({ perSecond }) as Round),
  });
  const ratios = ratiosOf([
    row('cold', 'process', [900, 500, 2_200]),
    row('cold', 'etcd', [1_000, 1_000, 2_000]),
    row('warm', 'process', [3_000, 2_600, 2_000]),
    row('warm', 'etcd', [1_000, 1_000, 2_000]),
  ]);
  assert.equal(ratios.table().split('\n').slice(2), [
    '| throughput of cold writes: raftkv, one process ÷ etcd | 0.90 (0.50–1.10) |  | ≥ 1.50 ✗ |',
    '| throughput of warm writes: raftkv, one process ÷ etcd | 2.60 (1.00–3.00) |  | ≥ 3 ✗ |',
  ]);
});

test.run();
