/** @module Tests that leadership moves from a slow disk to a fast one, and only then. */
import '../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { plain } from '../../src/base/client/index.ts';
import { type LongLinks, timeOf, withLongLinks } from './long-links.ts';

/** Writes at a node for some time. Every write must succeed. @returns the number of elections meanwhile */
async function electionsDuring(links: LongLinks, node: number, durationMs: number): Promise<number> {
  const termNow = async () => (await links.cluster.status()).term;
  const before = await termNow();
  const connection = await links.connectTo(node);
  for (const endMs = performance.now() + durationMs; performance.now() < endMs; await sleep(130))
    assert.is(plain(await connection.command(['SET', 'key', 'value'])), 'OK');
  return (await termNow()) - before;
}

for (const { nodes, delayMs, syncMs, slowFollowers, writer } of [
  { nodes: 3, delayMs: 2, syncMs: 500, slowFollowers: 0, writer: 'leader' },
  { nodes: 3, delayMs: 2, syncMs: 500, slowFollowers: 0, writer: 'follower' },
  { nodes: 3, delayMs: 1, syncMs: 60, slowFollowers: 0, writer: 'leader' },
  { nodes: 3, delayMs: 80, syncMs: 300, slowFollowers: 0, writer: 'follower' },
  { nodes: 5, delayMs: 20, syncMs: 1000, slowFollowers: 1, writer: 'leader' },
]) {
  test(`syncs of ${syncMs} ms are normal again within 10 s: ${nodes} nodes, ${delayMs} ms, writes at a ${writer}`, () =>
    withLongLinks({ nodes, delayMs }, async links => {
      const { cluster, leader, followers, chaos, connectTo } = links;
      const slow = [leader, ...followers.slice(0, slowFollowers)];
      for (const node of slow) await chaos(`disk ${node} slow ${syncMs}ms`);
      assert.is(await electionsDuring(links, writer === 'leader' ? leader : (followers[1] ?? 0), 8000), 1);
      const successor = await cluster.waitForLeader();
      const connection = await connectTo(successor);
      const tookMs = await timeOf(() => connection.command(['SET', 'key', 'value']));
      assert.ok(tookMs <= 2 * delayMs + 2, `${tookMs} ms`);
      assert.is(await electionsDuring(links, successor, 8000), 0);
    }));
}

for (const [why, delayMs, syncsMs] of [
  ['all disks are slow', 2, [500, 500, 500]],
  ['its disk is only a little slower', 20, [500, 400, 350]],
  ['the majority needs a slow disk', 2, [500, 500, 1]],
  ['its disk is faster than the links', 80, [70, 1, 1]],
] as const) {
  test(`the leader stays if ${why}`, () =>
    withLongLinks({ delayMs }, async links => {
      const nodes = [links.leader, ...links.followers];
      for (const [at, node] of nodes.entries()) await links.chaos(`disk ${node} slow ${syncsMs[at]}ms`);
      assert.equal(await Promise.all(nodes.map(node => electionsDuring(links, node, 20_000))), [0, 0, 0]);
    }));
}

test('the leader stays if its disk is slow only now and then', () =>
  withLongLinks({ delayMs: 2 }, async links => {
    for (let round = 0; round < 4; round++) {
      for (const fault of ['slow 300ms', 'ok']) {
        await links.chaos(`disk ${links.leader} ${fault}`);
        assert.is(await electionsDuring(links, links.leader, 1500), 0);
      }
    }
  }));

test.run();
