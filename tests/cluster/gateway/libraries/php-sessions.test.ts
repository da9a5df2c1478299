/**
 * Tests PHP sessions with the phpredis of Debian. The requests of one visitor arrive at several servers, and each server uses another node.
 *
 * @module
 */
import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../../src/base/client/index.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { withCluster } from '../cluster.ts';

const test = suite('php-sessions');
const run = promisify(execFile);

const REQUESTS = 8;
const VISITOR = 'visitor1';

/** Each request increments a counter in the session. */
const SERVER = `
for ($request = 0; $request < ${REQUESTS}; $request++) {
  session_id('${VISITOR}');
  if (!session_start()) exit(1);
  $_SESSION['requests'] = ($_SESSION['requests'] ?? 0) + 1;
  if (!session_write_close()) exit(2);
}`;

const settings = (port: number): readonly string[] =>
  [
    'session.save_handler=redis',
    `session.save_path=tcp://127.0.0.1:${port}`,
    'session.use_cookies=0',
    'session.cache_limiter=',
    'redis.session.locking_enabled=1',
    'redis.session.lock_retries=-1',
    'redis.session.lock_expire=30',
    'redis.session.lock_wait_time=5000',
  ].flatMap(setting => ['-d', setting]);

const isInstalled = spawnSync('php', ['-r', 'exit(extension_loaded("redis") ? 0 : 1);']).status === 0;
const withPhp = isInstalled ? test : test.skip;

withPhp('PHP sessions: no request of a visitor is lost, whichever node its server talks to', () =>
  withCluster(false, async (_cluster, nodes) => {
    await Promise.all(
      nodes.map(({ port }) => run('php', [...settings(port), '-r', SERVER], { timeout: HANG_MS })),
    );
    const client = await connect({ host: '127.0.0.1', port: nodes[0]?.port ?? 0, timeoutMs: HANG_MS });
    const kept = String(plain(await client.command(['GET', `PHPREDIS_SESSION:${VISITOR}`])));
    client.close();
    assert.is(kept, `requests|i:${nodes.length * REQUESTS};`);
  }),
);

test.run();
