/** Tests the folder for Unix sockets. */
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { makeSocketFolder } from '../../../src/base/system/socket-folder.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';

const test = suite('folder for sockets');

test('a socket fits into the folder, however long TMPDIR is', async () => {
  const before = tmpdir();
  const base = mkdtempSync(join(before, 'raftkv-'));
  try {
    for (const name of ['a', 'a'.repeat(55), 'ä'.repeat(45), 'a'.repeat(200)]) {
      process.env.TMPDIR = join(base, name);
      mkdirSync(process.env.TMPDIR);
      const folder = makeSocketFolder('raftkv-hook-');
      const server = createServer().listen(join(folder, 'socket'));
      await once(server, 'listening');
      const isSocket = statSync(join(folder, 'socket'), { throwIfNoEntry: false })?.isSocket();
      await once(server.close(), 'close');
      rmSync(folder, { recursive: true });
      assert.ok(isSocket, name);
    }
  } finally {
    process.env.TMPDIR = before;
    rmSync(base, { recursive: true });
  }
});

runOnPosix(test, 'it needs Unix sockets');
