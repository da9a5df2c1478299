/** No user's data can meet a broken rule: no way into `serve` switches one, and neither does a port of a cluster that could. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../src/base/client/index.ts';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { messageOf } from '../../src/base/text/errors.ts';
import { type ClusterOptions, startCluster } from '../../src/index.ts';
import { attach } from '../../tui/start/attach.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { raftkv, startServer, workspace } from '../helpers/serve.ts';

const LINE = 'rule fsync off';
const NOT_LOCAL = /only the program that has started the cluster/;

async function chaos(port: number, line: string): Promise<string> {
  const connection = await connect({ host: 'localhost', port, timeoutMs: HANG_MS });
  return connection
    .command(['CHAOS', ...line.split(' ')])
    .then(reply => String(plain(reply)), messageOf)
    .finally(() => connection.close());
}

/** Tries a Redis client, and an attached terminal UI, which names its own source. */
async function assertPortRefuses(port: number): Promise<void> {
  assert.match(await chaos(port, LINE), NOT_LOCAL);
  assert.match(await chaos(port, `try ${LINE}`), NOT_LOCAL);
  const attached = await attach({ host: 'localhost', port }, {}, false);
  try {
    for (const source of ['tui', 'script', 'api'] as const)
      assert.match((await attached.execute(LINE, source)).text, NOT_LOCAL);
    assert.is((await attached.status()).rules, undefined);
  } finally {
    await attached.stop();
  }
}

test('of the programs of threads, only the breakable node has a mutant', () => {
  const folder = shippedFile('dist/threads');
  const withMutants = readdirSync(folder)
    .filter(name => name.endsWith('.map'))
    .filter(name => readFileSync(join(folder, name), 'utf8').includes('sim/mutants/'));
  assert.equal([...new Set(withMutants.map(name => name.split('-', 2).join('-')))], ['breakable-node']);
});

for (const flags of [['--memory'], ['--memory', '--threads', 'one'], ['--data']])
  test(`serve ${flags.join(' ')} refuses on every port`, async () => {
    const port = await freePorts(4);
    using place = workspace(3, port, [`control_port: ${port + 3}`]);
    await using _server = await startServer([
      place.config,
      ...flags,
      ...(flags[0] === '--data' ? [place.data] : []),
    ]);
    await assertPortRefuses(port);
    assert.match(await chaos(port + 3, LINE), NOT_LOCAL);
    const { stdout, stderr, code } = raftkv('chaos', place.config, ...LINE.split(' '));
    assert.match(stdout + stderr, NOT_LOCAL);
    assert.is(code, 1);
  });

test('the owner of a cluster may switch only in memory, and only if it has asked for that', async () => {
  using place = workspace(3, 0);
  const refused: readonly (readonly [ClusterOptions, RegExp])[] = [
    [{}, /breakable: true/],
    [{ breakable: true, dataDirectory: place.data }, /has a data directory.*raftkv run/],
    [{ breakable: true, threads: 'one' }, /without `--threads one`/],
  ];
  for (const [options, why] of refused) {
    await using cluster = await startCluster(options);
    assert.match((await cluster.execute(LINE)).text, why);
    assert.is((await cluster.status()).rules, undefined);
  }
});

test('a breakable cluster refuses its ports, and adds no host once a rule was off', async () => {
  const port = await freePorts(3);
  await using cluster = await startCluster({ breakable: true, config: { portStart: port } });
  await assertPortRefuses(port);
  const wasOff = /the rule fsync was off/;
  // This host cannot add itself, so the command opens no link.
  assert.not.match((await cluster.execute('host add 127.0.0.1')).text, wasOff);
  for (const line of [LINE, 'rule fsync on']) assert.is((await cluster.execute(line)).kind, 'done');
  assert.match((await cluster.execute('host add 127.0.0.1')).text, wasOff);
});

test.run();
