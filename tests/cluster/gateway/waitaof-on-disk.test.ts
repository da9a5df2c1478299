/** @module Tests the first number of WAITAOF on real disks. */
import * as assert from 'node:assert/strict';
import { mkdtempDisposableSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { test } from 'uvu';
import { portOf, withCluster } from '../cluster-helpers.ts';

test('WAITAOF counts the disk of its node, which then has the write without the other nodes', async () => {
  using dataDirectory = mkdtempDisposableSync(join(tmpdir(), 'raftkv-waitaof-'));
  await withCluster({ dataDirectory: dataDirectory.path }, async cluster => {
    const follower = ((await cluster.waitForLeader()) + 1) % 3;
    const client = new Redis(await portOf(cluster, follower)).on('error', () => {});
    try {
      // The other two nodes commit the write long before this disk has it.
      assert.equal((await cluster.execute(`disk ${follower} slow 200`)).kind, 'done');
      await client.set('a', 'stored-here');
      assert.deepEqual(await client.call('WAITAOF', 1, 1, 0), [1, 1]);
      await cluster.kill(follower);
    } finally {
      client.disconnect();
    }
    const folder = join(dataDirectory.path, `node-${follower}`);
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map(name => join(folder, name));
    assert.ok(files.some(file => statSync(file).isFile() && readFileSync(file).includes('stored-here')));
  });
});

test.run();
