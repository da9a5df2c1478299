/**
 * Tests the workload of a script with a real cluster that has a password. The workload is checked while it runs, continues afterwards, and
 * leaves nothing behind when the cluster stops. This test file ends by itself only if no thread or port is left.
 */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ScriptWorkload } from '../../src/harness/script-workload.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { portOf } from '../cluster/cluster-helpers.ts';

const test = suite('workload of a script');

const PASSWORD = 'of the workload';
let cluster: Cluster;

test.before(async () => {
  process.env.RAFTKV_PASSWORD = PASSWORD;
  cluster = await startCluster({
    nodes: 1,
    users: [
      {
        name: 'default',
        role: 'admin',
        passwordSha256: createHash('sha256').update(PASSWORD).digest('hex'),
      },
    ],
  });
  delete process.env.RAFTKV_PASSWORD;
});

const done = async (line: string): Promise<{ readonly text: string; readonly data?: unknown }> => {
  const result = await cluster.execute(line);
  assert.is(result.kind, 'done', `${line}: ${result.text}`);
  return result;
};

const callsIn = (text: string): number => Number(/^(?:all of )?(\d+)/.exec(text)?.[1]);

test('a workload waits for clients whose threads start slowly', async () => {
  const sleep = encodeURIComponent('Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2500)');
  const nodes = [{ host: '127.0.0.1', port: await portOf(cluster, 0) }];
  const { NODE_OPTIONS = '' } = process.env;
  process.env.NODE_OPTIONS = `${NODE_OPTIONS} --import data:text/javascript,${sleep}`;
  const workload = new ScriptWorkload({ members: () => nodes, seed: 1, access: { password: PASSWORD } });
  try {
    await workload.start({ workloads: ['register'], clients: 1, rate: null, readShare: 0.5 });
    const { ok, failed, unknown } = await workload.stop();
    assert.ok(ok + failed + unknown > 0);
  } finally {
    process.env.NODE_OPTIONS = NODE_OPTIONS;
    await workload.close();
  }
});

test('it is judged while it runs, goes on, and ends with the cluster', async () => {
  const started = await done('workload all clients 3 reads 0.4');
  const { path } = started.data as { readonly path: string };
  assert.ok(existsSync(path));
  const first = await done('expect linearizable');
  assert.ok(callsIn(first.text) > 0, first.text);
  let later = callsIn(first.text);
  // The workload continues, so each check counts more calls.
  for (let turn = 0; later <= callsIn(first.text) && turn < 100; turn++) {
    await done('wait 50ms');
    later = callsIn((await done('expect linearizable')).text);
  }
  assert.ok(later > callsIn(first.text), `${later} calls`);
  await done('wait until keys >= 10');
  const kept = await done('expect no acknowledged write lost');
  assert.match(kept.text, /^all \d+ acknowledged writes are present$/);

  // Two simultaneous checks run one after the other.
  const both = await Promise.all([
    cluster.execute('expect linearizable'),
    cluster.execute('expect no acknowledged write lost'),
  ]);
  assert.equal(
    both.map(({ kind }) => kind),
    ['done', 'done'],
  );
  assert.match((await done('workload stop')).text, /^\d+ calls acknowledged, \d+ refused, \d+ unknown$/);
  await done('workload register rate 100');
  await cluster.stop();
  assert.is(existsSync(dirname(path)), false, 'the history goes with the cluster');
});

test.run();
