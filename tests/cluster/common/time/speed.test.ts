/**
 * Tests a cluster whose time is slowed down, stopped and continued step by step.
 *
 * @module
 */
import '../../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import type { Cluster } from '../../../../src/index.ts';
import { withVirtualCluster } from '../../../helpers/virtual/cluster.ts';
import { putSurely } from '../../cluster-helpers.ts';

const speed = suite('speed');
const LONG = { timeoutMs: 60_000 };

/** Asks the running nodes themselves, because their reports come later. */
async function termsOf(cluster: Cluster): Promise<readonly number[]> {
  const running = (await cluster.status()).nodes.filter(({ state }) => state === 'up');
  const ask = () => Promise.all(running.map(({ node }) => cluster.debug('currentTerm', node)));
  // The first question can overtake a message that a node has not yet read.
  await ask();
  return (await ask()).map(Number);
}

async function done(cluster: Cluster, line: string): Promise<string> {
  const { kind, text } = await cluster.execute(line);
  assert.equal(kind, 'done', `${line}: ${text}`);
  return text;
}

speed('while time stands still nobody is elected, and nothing arrives', () =>
  withVirtualCluster({ nodes: 5 }, async cluster => {
    const leader = await cluster.waitForLeader();
    await cluster.setSpeed(0);
    await cluster.kill(leader);
    const before = await termsOf(cluster);
    // This is longer than several election timeouts.
    await new Promise(resolve => setTimeout(resolve, 1_500));
    assert.deepEqual(await termsOf(cluster), before);
    assert.equal((await cluster.status()).leader, null);
    const write = cluster.command(['SET', 'k', 'v']);
    await cluster.setSpeed(1);
    await cluster.waitForLeader(LONG);
    assert.equal((await write).ok, true, 'a request that waited is answered');
  }),
);

speed('a step ends with the next message, one of a kind, or a new term, and nothing goes on', () =>
  withVirtualCluster({ nodes: 5 }, async cluster => {
    const leader = await cluster.waitForLeader();
    await done(cluster, 'pause all');
    assert.match(await done(cluster, 'step'), /^n\d → n\d \w+/);
    const status = await cluster.status();
    assert.equal(status.speed, 0);
    assert.ok(
      status.nodes.every(({ state }) => state === 'up'),
      'nodes that were paused stand still with the time',
    );
    await cluster.kill(leader);
    const before = await termsOf(cluster);
    const end = await cluster.step('term');
    assert.ok(end.kind === 'term' && end.term > Math.max(...before));
    assert.match(
      await done(cluster, 'step RequestVoteReply'),
      /^n\d → n\d RequestVoteReply: (?:yes|no), term \d+$/,
    );
    const after = await termsOf(cluster);
    await new Promise(resolve => setTimeout(resolve, 1_000));
    assert.deepEqual(await termsOf(cluster), after);
    assert.match(await done(cluster, 'resume all'), /^time goes on, in real time$/);
    await cluster.waitForLeader(LONG);
  }),
);

speed('slowed down, a message takes its time on every link, and back at 1 none does', () =>
  withVirtualCluster(
    { nodes: 3, config: { electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 } },
    async cluster => {
      await cluster.waitForLeader();
      const delayed = async (): Promise<number> =>
        (await cluster.status()).links.reduce((sum, { counters }) => sum + counters.delayed, 0);
      assert.equal(await delayed(), 0);
      await cluster.setSpeed(0.2);
      await putSurely(cluster, 'k', 'slow');
      assert.ok((await delayed()) > 0);
      await cluster.setSpeed(1);
      await putSurely(cluster, 'k', 'fast');
      await cluster.waitForConverged(LONG);
      const before = await delayed();
      for (let write = 0; write < 50; write++) await putSurely(cluster, 'k', String(write));
      assert.equal(await delayed(), before);
      assert.equal((await cluster.status()).speed, 1);
    },
  ),
);

const sleep = (ms: number): Promise<void> => new Promise(resolve => setTimeout(resolve, ms));

/** Log time can move by half a second when the clocks catch up, and elections and steps take some time. */
function assertNear(actualMs: number, expectedMs: number, toleranceMs = 700): void {
  assert.ok(Math.abs(actualMs - expectedMs) <= toleranceMs, `${actualMs} is not near ${expectedMs}`);
}

const numberOf = async (cluster: Cluster, ...words: readonly string[]): Promise<number> =>
  Number(/-?\d+/.exec((await cluster.command([...words])).text)?.[0]);

for (const nodes of [1, 3]) {
  speed(`with ${nodes} nodes, a TTL runs at the cluster's speed, and Unix time catches up at speed 1`, () =>
    withVirtualCluster({ nodes }, async cluster => {
      await cluster.command(['SET', 'relative', 'v', 'EX', '20']);
      await cluster.command(['SET', 'soon', 'v', 'PXAT', String(Date.now() + 20_000)]);
      const lateMs = Date.now() + 200_000;
      await cluster.command(['SET', 'late', 'v', 'PXAT', String(lateMs)]);
      await done(cluster, 'speed 0 all-clocks');
      await sleep(60_300);
      await done(cluster, 'speed 0.1 all-clocks');
      await sleep(50_000);
      assertNear(await numberOf(cluster, 'PTTL', 'relative'), 15_000);
      assertNear(await numberOf(cluster, 'PTTL', 'soon'), 15_000);
      await done(cluster, 'speed 1');
      await sleep(300);
      assertNear(await numberOf(cluster, 'PTTL', 'relative'), 14_500, 1_000);
      assert.equal(await numberOf(cluster, 'EXISTS', 'soon'), 0);
      assert.equal(await numberOf(cluster, 'PEXPIRETIME', 'late'), lateMs);
      assertNear(await numberOf(cluster, 'PTTL', 'late'), lateMs - Date.now(), 100);
    }),
  );
}

speed('a TTL survives a stop in which the leader is killed and another node restarts', () =>
  withVirtualCluster({ nodes: 5 }, async cluster => {
    await cluster.command(['SET', 'k', 'v', 'EX', '20']);
    await sleep(2_000);
    const leader = await cluster.waitForLeader();
    await done(cluster, 'speed 0 all-clocks');
    await done(cluster, `kill ${leader},${(leader + 1) % 5}`);
    await sleep(30_000);
    await done(cluster, `revive ${(leader + 1) % 5}`);
    await sleep(30_000);
    await done(cluster, 'resume all');
    const resumedMs = Date.now();
    await cluster.waitForLeader(LONG);
    await sleep(1_000);
    assertNear(await numberOf(cluster, 'PTTL', 'k'), 18_000 - (Date.now() - resumedMs));
  }),
);

speed('by default, in scripts and in the library, a TTL runs in real time', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    for (const stop of [() => cluster.setSpeed(0), () => done(cluster, 'speed 0')]) {
      await cluster.command(['SET', 'k', 'v', 'EX', '20']);
      await stop();
      await sleep(10_000);
      await cluster.setSpeed(1);
      assertNear(await numberOf(cluster, 'PTTL', 'k'), 10_000);
    }
  }),
);

speed('what is no speed is refused', () =>
  withVirtualCluster({ nodes: 1 }, async cluster => {
    for (const wrong of [-1, 1.5, Number.NaN, 0.0001]) {
      await assert.rejects(cluster.setSpeed(wrong), { code: 'bad-value' });
    }
    assert.equal((await cluster.status()).speed, 1);
  }),
);

speed.run();
