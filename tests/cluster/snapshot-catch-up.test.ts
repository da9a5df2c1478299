/**
 * Tests a follower that returns through a snapshot in chunks while messages are lost and the load continues.
 * `npm run bench -- storage` measures how long the writes pause.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { measureCatchUp } from '../../bench/storage/catch-up.ts';
import { withDirectory } from './cluster-helpers.ts';

const catchUp = suite('catching up by snapshot');

catchUp('a follower behind a compacted log returns with 20 % of messages lost while clients write', () =>
  withDirectory(async directory => {
    const result = await measureCatchUp({
      directory,
      drop: 0.2,
      stateBytes: 2 * 1024 * 1024,
      valueBytes: 4 * 1024,
      connections: 8,
      beforeMs: 0,
    });
    assert.ok(result.installed >= 1, 'it came back by log entries');
    assert.ok(result.snapshotBytes > 1024 * 1024, `${result.snapshotBytes} bytes`);
  }),
);

catchUp.run();
