/**
 * Tests impossible options of `startCluster`, clusters that are stopped early, and leaders that do not exist.
 *
 * @module
 */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { fittingTimes } from '../../src/cluster/library/cluster-options.ts';
import { type Cluster, NodeGone, startCluster } from '../../src/index.ts';
import { PATIENTLY } from '../helpers/hang-limit.ts';

const test = suite('the library');
const USUAL = { heartbeatMs: 50, electionTimeoutMinMs: 150, electionTimeoutMaxMs: 300 };
const failure = (start: Promise<Cluster>): Promise<unknown> =>
  start.then(
    cluster => cluster.stop(),
    error => error,
  );

test('a time that is given moves those that are not', () => {
  assert.equal(fittingTimes({}, USUAL), USUAL);
  assert.equal(fittingTimes({ heartbeatMs: 100 }, USUAL), {
    heartbeatMs: 100,
    electionTimeoutMinMs: 300,
    electionTimeoutMaxMs: 600,
  });
  assert.equal(fittingTimes({ electionTimeoutMaxMs: 60 }, USUAL).electionTimeoutMinMs, 30);
  assert.throws(
    () => fittingTimes({ heartbeatMs: 50, electionTimeoutMinMs: 40 }, USUAL),
    /heartbeatMs below/,
  );
  assert.throws(
    () => fittingTimes({ electionTimeoutMinMs: 9, electionTimeoutMaxMs: 8 }, USUAL),
    /MaxMs, found 9/,
  );
});

test('what cannot be is refused before anything starts', async () => {
  for (const options of [
    { nodes: 0 },
    { nodes: 1.5 },
    { seed: Number.NaN },
    { config: { portStart: 70_000 } },
  ]) {
    assert.instance(await failure(startCluster(options)), RangeError);
  }
});

test('who ends the start is told his own reason', async () => {
  const early = new Error('not needed');
  assert.is(await failure(startCluster({ signal: AbortSignal.abort(early) })), early);
  const controller = new AbortController();
  const start = failure(startCluster({ signal: controller.signal }));
  setImmediate(() => controller.abort(early));
  assert.is(await start, early);
});

test('an isolated leader is not waited for, and a stopped cluster says so', async () => {
  const cluster = await startCluster();
  const old = await cluster.waitForLeader(PATIENTLY);
  await cluster.isolate(old);
  assert.is.not(await cluster.waitForLeader(PATIENTLY), old);
  await cluster.stop();
  assert.instance(await cluster.status().catch(error => error), NodeGone);
});

test.run();
