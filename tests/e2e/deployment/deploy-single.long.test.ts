/**
 * Tests `raftkv deploy` for the most common cluster, a single host, with a real ssh server on loopback.
 *
 * @module
 */
import { appendFileSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { deployOver } from '../../helpers/deploy.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { type Ran, workspace } from '../../helpers/serve.ts';
import { hasSshServer, SshServer } from '../../helpers/servers/ssh-server.ts';

const test = suite('deploy to a single host');
const check = hasSshServer() ? test : test.skip;
const HOST = '127.0.0.2';
const PORT = await freePorts(10);
const ssh = new SshServer(await freePorts(10));
const space = workspace(1, PORT);

const deploy = (...args: readonly string[]): Promise<Ran> =>
  deployOver(ssh, space.config, '--dir', join(space.folder, 'home'), ...args);

async function ask(...command: readonly string[]): Promise<unknown> {
  const client = await connect({ host: HOST, port: PORT, timeoutMs: HANG_MS });
  const outcome = await client.execute(command);
  client.close();
  return outcome.kind === 'ok' ? plain(outcome.reply) : outcome.error.message;
}

test.before(async () => {
  if (check !== test) return;
  writeFileSync(space.config, readFileSync(space.config, 'utf8').replace('localhost', HOST));
  await ssh.start(HOST);
});

test.after(async () => {
  if (check === test) await deploy('--stop');
  await ssh.stop();
  space.remove();
});

check('it starts, tells how it is, takes another config, and stops', async () => {
  const started = await deploy();
  assert.is(started.code, 0, started.stderr);
  assert.match(started.stdout, /^127\.0\.0\.2: started, .*, ready: .*\n$/);
  assert.is(await ask('SET', 'k', 'kept'), 'OK');
  const [status, logs] = await Promise.all([deploy('--status'), deploy('--logs')]);
  assert.is(status.code, 0, status.stderr);
  assert.match(logs.stdout, /ready: 1 node/);
  // This simulates logrotate with copytruncate.
  truncateSync(join(space.folder, 'home', 'run', 'serve.log'));
  assert.is((await deploy('--status')).code, 0);
  assert.match((await deploy('--within', '5')).stdout, /^127\.0\.0\.2: unchanged, .*, ready: .*\n$/);
  appendFileSync(space.config, 'max_value_bytes: 10\n');
  assert.match((await deploy()).stdout, /^127\.0\.0\.2: restarted, config copied, .*\n$/);
  assert.is(await ask('GET', 'k'), 'kept');
  assert.match((await deploy('--stop')).stdout, /^127\.0\.0\.2: stopped; its data stays\n$/);
});

test.run();
