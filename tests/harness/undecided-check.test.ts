/** Tests that a checker without enough time accuses no store. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { verdictLine } from '../../src/harness/summary.ts';
import { TestRun } from '../../src/harness/test-run.ts';
import { startCluster } from '../../src/index.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { underTest } from './under-test.ts';

test('a check that ends early is UNDECIDED', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-test-'));
  await using cluster = await startCluster({ nodes: 1 });
  const run = new TestRun(await underTest(cluster), {
    clients: 4,
    seed: 1,
    historyPath: join(folder.path, 'history.jsonl'),
    timeoutMs: HANG_MS,
    distribution: 'uniform',
    valueBytes: 16,
    faultIntervalMs: 500,
    convergeMs: 30_000,
    signal: new AbortController().signal,
    cleanUp: false,
    check: { threads: 1, signal: AbortSignal.abort() },
  });
  await run.phase({ name: 'bank', workloads: ['bank'], readShare: 0.3, durationMs: 2_000 });
  assert.is(verdictLine(await run.finish()), 'UNDECIDED: the history is undecided');
});

test.run();
