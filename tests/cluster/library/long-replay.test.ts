/** @module Tests when the start of a single host gives up its wait for a leader. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type ClusterOptions, startCluster } from '../../../src/index.ts';

const config = { heartbeatMs: 10, electionTimeoutMinMs: 40, electionTimeoutMaxMs: 50, maxScriptSteps: 1e9 };
/** Runs for about a minute. */
const ENDLESS = 'for i = 1, 1e9 do tostring(i / 7) end';
const dataDirectory = mkdtempSync(join(tmpdir(), 'raftkv-long-replay-'));

const isStored = (): boolean =>
  readdirSync(dataDirectory, { recursive: true, encoding: 'utf8' })
    .map(name => join(dataDirectory, name))
    .some(
      path =>
        statSync(path, { throwIfNoEntry: false })?.isFile() === true && readFileSync(path).includes(ENDLESS),
    );

const endOf = (options: ClusterOptions): Promise<string> =>
  startCluster(options).then(cluster => cluster.stop().then(() => 'started'), String);

test.after(() => rmSync(dataDirectory, { recursive: true, force: true }));

test('a start gives up on nodes that cannot elect a leader, but not on a node that executes a script', async () => {
  const first = await startCluster({ nodes: 1, config, dataDirectory });
  try {
    first.command(['EVAL', ENDLESS, '0']).catch(() => {});
    while (!isStored()) await delay(20);
    await first.kill(0);
  } finally {
    await first.stop();
  }
  const abort = new AbortController();
  const replaying = endOf({ nodes: 1, config, dataDirectory, signal: abort.signal });
  // This start waits 18 s. That outlasts the limit of the other start, and the usual timeout of a call to its node.
  const cutOff = await endOf({
    nodes: 2,
    config: { ...config, electionTimeoutMaxMs: 650 },
    matrix: [
      [0, 1],
      [1, 0],
    ],
  });
  abort.abort(new Error('still waiting'));
  assert.match(await replaying, 'still waiting');
  assert.match(cutOff, 'ms for a leader');
});

test.run();
