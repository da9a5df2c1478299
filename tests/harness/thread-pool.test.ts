/** Tests that the threads of a pool load their module with `import`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { openThreadPool } from '../../src/harness/thread-pool.ts';

test('no thread loads an ES module with require, during which its end would abort the process', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-pool-'));
  const filename = join(folder, 'task.mjs');
  writeFileSync(filename, 'const { stack } = new Error(); export default () => stack;');
  const pool = openThreadPool<null, string>({ filename, maxThreads: 1 });
  try {
    const stack = await pool.run(null);
    assert.match(stack, 'task.mjs');
    assert.not.match(stack, /importSyncForRequire/);
  } finally {
    await pool.destroy();
    rmSync(folder, { recursive: true });
  }
});

test.run();
