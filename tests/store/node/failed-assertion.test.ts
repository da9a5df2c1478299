/** @module Tests that a failed assertion stops a node before a client or its disk gets anything from the wrong state. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { violated } from '../../../src/store/kv/assert.ts';
import { Cluster } from './cluster.ts';

const SCRIPT = "pcall(redis.pcall, 'incr', KEYS[1]) return 'went on'";

for (const words of [
  ['incr', 'balance'],
  ['eval', SCRIPT, '1', 'balance'],
]) {
  test(`an assertion that fails within ${words[0]} stops only that node, without a reply or a snapshot`, () => {
    const cluster = new Cluster({ limits: { snapshotLogEntries: 1 } });
    const leader = cluster.awaitLeader();
    const node = (leader + 1) % 3;
    const member = cluster.member(node);
    cluster.execute(node, ['set', 'balance', '1']);
    cluster.run(200);
    const { appliedIndex } = member.running;
    member.machine?.observe({ keyChanged: () => violated('a rule holds'), allChanged: () => {} });
    assert.is(cluster.awaitOutcome(cluster.submit(node, words)).kind, 'unknown');
    assert.match(member.fault?.message ?? '', 'a rule holds');
    assert.is(cluster.awaitOutcome(cluster.read(node, ['get', 'balance'], 'stale')).kind, 'refused');
    cluster.run(200);
    assert.ok((member.storage?.snapshot()?.index ?? 0) <= appliedIndex);
    cluster.kill(node);
    cluster.start(node);
    assert.is(cluster.get(node, 'balance'), '2');
  });
}

test.run();
