/**
 * Tests the panel of keys. It shows the beginning of strings, and the first elements of all other values. A single key is shown completely
 * with its expiry.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../src/base/client/index.ts';
import { startCluster } from '../../../src/index.ts';
import { KeySources } from '../../../tui/activities/key-sources.ts';
import { StoreBrowser } from '../../../tui/activities/store-browser.ts';
import { sizeText } from '../../../tui/layout/key-columns.ts';
import { HANG_MS, PATIENTLY } from '../../helpers/hang-limit.ts';

test('each type shows its size and some of its content', async () => {
  const cluster = await startCluster({ nodes: 1 });
  const sources = new KeySources(cluster, {});
  const browser = new StoreBrowser(sources);
  try {
    await cluster.waitForLeader(PATIENTLY);
    const status = await cluster.status();
    const { host, port } = status.nodes[0] ?? { host: '', port: 0 };
    const client = await connect({ host, port, timeoutMs: HANG_MS });
    for (const words of [
      ['SET', 'a', 'text'],
      ['RPUSH', 'b', '1', '2', '3'],
      ['HSET', 'c', 'field', 'value'],
      ['SADD', 'd', '1', '2'],
      ['ZADD', 'e', '1', 'x'],
      ['XADD', 'f', '*', 'field', 'value'],
    ]) {
      await client.command(words);
    }
    client.close();
    const listed = async (shown = status): Promise<readonly string[]> => {
      const { store } = await browser.look({
        status: shown,
        followed: null,
        selected: null,
        before: null,
        isCompared: true,
      });
      return store.keys.map(key => `${key.key} ${sizeText(key)} ${key.value}`);
    };
    assert.equal(await listed(), [
      'a 4 B text',
      'b list 3 [1, 2, 3]',
      'c hash 1 {field: value}',
      'd set 2 {1, 2}',
      'e zset 1 {x: 1}',
      'f stream 1 [field: value]',
    ]);
    // The nodes of another program are read through their ports.
    assert.equal((await listed({ ...status, program: 'other' })).slice(0, 2), [
      'a 4 B text',
      'b list 3 (list)',
    ]);
    const SAID: Readonly<Record<string, RegExp>> = {
      a: /^string, 4 bytes; it does not expire\n\ntext\n\nRead from n0\./,
      b: /^list, 3 elements; .*\n\n0 {2}1\n1 {2}2\n2 {2}3\n/,
      c: /^hash, 1 field; .*\n\nfield: value\n/,
      d: /^set, 2 members; .*\n\n1\n2\n/,
      e: /^zset, 1 member; .*\n\n1 {2}x\n/,
      f: /^stream, 1 entry; .*\n\n\d+-0 {2}field: value\n/,
      g: /^The key no longer exists\./,
    };
    for (const [key, said] of Object.entries(SAID)) {
      assert.match((await browser.read(status, key)).join('\n'), said);
      assert.match((await browser.read({ ...status, program: 'other' }, key)).join('\n'), said);
    }
    for (const value of ['text', 'text', 'text', 'next']) {
      await cluster.put('a', value);
      assert.is((await browser.read(status, 'a'))[2], value, 'a repeated read shows the current value');
    }
    browser.filter({ contained: 'b' });
    assert.equal(await listed(), ['b list 3 [1, 2, 3]']);
  } finally {
    sources.close();
    await cluster.stop();
  }
});

test('the window of a key needs no port, so that it meets no client fault', async () => {
  await using cluster = await startCluster({ nodes: 1 });
  const browser = new StoreBrowser(new KeySources(cluster, {}));
  await cluster.waitForLeader(PATIENTLY);
  const status = await cluster.status();
  const closed = { ...status, nodes: status.nodes.map(node => ({ ...node, port: 0 })) };
  for (const line of ['set "a, b%" text', 'expire "a, b%" 3000']) await cluster.execute(line);
  assert.match(
    (await browser.read(closed, 'a, b%')).join('\n'),
    /^string, 4 bytes; it expires in .*\n\ntext\n/,
  );
});

test('the keys stay listed, without an error, if the leader dies before the status says so', async () => {
  await using cluster = await startCluster({ nodes: 3, gateway: false });
  for (const line of ['wait until leader', 'put a 1', 'wait until converged']) await cluster.execute(line);
  const status = await cluster.status();
  await cluster.execute(`kill ${status.leader}`);
  const browser = new StoreBrowser(new KeySources(cluster, {}));
  const interest = { status, followed: null, selected: null, before: null, isCompared: true };
  const { store } = await browser.look(interest);
  assert.equal([store.problem, store.keys.map(({ key }) => key)], ['', ['a']]);
});

test.run();
