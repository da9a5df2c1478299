/**
 * Tests a process whose working directory was deleted. The remedy depends on how Node.js starts a thread, so this file
 * should stay in the quick tier, which runs on each version.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import { runOnPosix } from '../../helpers/needs-posix.ts';
import { getSurely, putSurely, withCluster, withDirectory } from '../cluster-helpers.ts';

test('a node restarts after the start folder was deleted together with the trace', () =>
  withDirectory(async root => {
    const [before, release] = [process.cwd(), join(root, 'release')];
    mkdirSync(release);
    process.chdir(release);
    await withCluster({ nodes: 1, dataDirectory: '../data', traceFile: 'trace.jsonl' }, async cluster => {
      await putSurely(cluster, 'key', 'kept');
      rmSync(release, { recursive: true });
      await cluster.kill(0);
      await cluster.revive(0);
      assert.equal(await getSurely(cluster, 'key'), 'kept');
      const { events } = await cluster.status();
      assert.ok(events.some(({ detail }) => detail?.code === 'trace-lost'));
    }).finally(() => process.chdir(before));
  }));

runOnPosix(test, 'Windows cannot delete a working directory');
