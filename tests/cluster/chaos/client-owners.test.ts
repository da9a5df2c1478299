/** Tests that a named client ends with its owner. */
import '../../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withOwner } from '../../../src/cluster/chaos/owner-requests.ts';
import { runOnCluster } from '../../../src/cluster/chaos/script/run-on-cluster.ts';
import { parseScript } from '../../../src/cluster/chaos/script/script.ts';
import type { Cluster } from '../../../src/index.ts';
import { attach } from '../../../tui/start/attach.ts';
import { HeldClients } from '../../../tui/start/held-clients.ts';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';

const run = (cluster: Cluster, lines: string) =>
  runOnCluster(cluster, { path: '', script: parseScript(lines.replaceAll('; ', '\n')) }, {});

test('a script leaves neither a client nor its messages to the next script', () =>
  withVirtualCluster({}, async cluster => {
    const first = 'as w start blpop q 0; as s subscribe c; publish c m; expect messages of s are m within 1s';
    for (const _ of [1, 2]) assert.is((await run(cluster, first)).verdict, 'PASS');
    assert.equal((await cluster.clients.list()).clients, []);
    assert.is(
      (await run(cluster, 'as s subscribe c; expect messages of s contain m within 1s')).verdict,
      'FAIL',
    );
  }));

test('the clients of a single command stop waiting when no command follows, and say so', () =>
  withVirtualCluster({}, async cluster => {
    const chaos = async (line: string): Promise<string> => (await cluster.execute(line, 'gateway')).text;
    for (const line of ['as w start blpop q 0', 'as s subscribe c', 'as ann multi', 'wait 10s'])
      await chaos(line);
    assert.is(await chaos('expect reply of w is pending'), 'the reply is pending');
    // A monitor keeps no client.
    for (let second = 0; second < 9; second++) await Promise.all([chaos('status'), sleep(1_000)]);
    assert.equal(
      (await cluster.clients.list()).clients.map(({ name }) => name),
      ['ann'],
    );
    assert.match(
      await chaos('expect reply of w is unknown'),
      /^the outcome is unknown: .*no command came for 8 s/,
    );
    assert.match(await chaos('expect messages of s are empty'), 's has stopped listening');
    assert.is(await chaos('as ann incr k'), 'QUEUED');
  }));

test('an attached program that was suspended learns what its client has lost', () =>
  withVirtualCluster({}, async cluster => {
    const typed = async (owner: string, line: string): Promise<string> =>
      (await cluster.execute(withOwner({ source: 'tui', owner }, line), 'gateway')).text;
    await typed('one', 'as ann multi');
    assert.is(await typed('other', 'as ann incr k'), '(integer) 1');
    await sleep(6_000);
    assert.match(await typed('one', 'as ann incr k'), /^not sent: .* no longer has its MULTI/);
  }));

test('a client that another server does not know is refused once', () =>
  withVirtualCluster({}, async cluster => {
    let host = 'one';
    const held = new HeldClients(line => cluster.execute(line.replace('/', `/${host}`), 'gateway'));
    await held.execute('as ann multi');
    host = 'other';
    assert.match((await held.execute('as ann incr k')).text, 'ann has lost its server');
    assert.is((await held.execute('as ann incr k')).text, '(integer) 1');
    await held.release();
  }));

test('an attached UI sends its commands as a client, and its clients end with it', () =>
  withVirtualCluster({}, async cluster => {
    const [address] = (await cluster.status()).nodes;
    assert.ok(address);
    const attached = await attach(address, {}, true);
    const typed = async (line: string): Promise<string> => (await attached.execute(line, 'tui')).text;
    for (const line of ['incr n', 'let x = reply', 'set v $x', 'as w start blpop q 0']) await typed(line);
    assert.is(await typed('get v'), '"1"');
    assert.is(await typed('publish c hi'), '(integer) 0');
    await attached.stop();
    assert.not((await cluster.clients.list()).clients.some(({ name }) => name === 'w'));
  }));

test.run();
