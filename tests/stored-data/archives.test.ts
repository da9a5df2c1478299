/** Tests that the directory of each format level opens whole. Every node replays a snapshot and a log tail of that level. */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { extract } from 'tar';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../src/base/client/index.ts';
import { startCluster } from '../../src/index.ts';
import { NEWEST_LEVEL } from '../../src/store/kv/level.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { RELEASED_LEVEL } from '../helpers/releases.ts';
import { archiveOf, HOSTS, wholeContentOf } from './content.ts';

for (let level = 1; level <= RELEASED_LEVEL; level++) {
  test(`a directory of format level ${level} opens whole, and rises to the newest level`, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-stored-'));
    await extract({ file: archiveOf('one-host', level), cwd: folder.path });
    const dataDirectory = join(folder.path, HOSTS[0] ?? '');
    const storedLevel = (): unknown =>
      JSON.parse(readFileSync(join(dataDirectory, 'cluster.json'), 'utf8')).format;
    assert.is(storedLevel(), level);
    await using cluster = await startCluster({ nodes: 3, threads: 'one', dataDirectory });
    assert.is(storedLevel(), NEWEST_LEVEL);
    await cluster.waitForLeader();
    const content = wholeContentOf(level);
    for (const { host, port } of (await cluster.status()).nodes) {
      const client = await connect({ host, port, timeoutMs: HANG_MS });
      const replies = await Promise.all(content.map(({ read }) => client.command(read)));
      client.close();
      assert.equal(
        replies.map(plain),
        content.map(({ reply }) => reply),
      );
    }
  });
}

test.run();
