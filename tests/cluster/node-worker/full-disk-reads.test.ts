/** Tests that a node with a full disk answers reads, whatever it was doing when the disk filled. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import { inCluster, type Scene } from '../gateway/virtual-scene.ts';

async function run({ cluster }: Scene, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) assert.equal((await cluster.execute(line)).kind, 'done', line);
}

test(
  'a read that waits when the follower finds its disk full gets the newest value',
  inCluster(async scene => {
    const { leader, follower, connect } = scene;
    const [writer, reader] = [await connect(leader), await connect(follower)];
    await sleep(500);
    await run(scene, `clog ${leader} ${follower}`, `disk ${follower} full`);
    await writer.set('k', 'new');
    const read = reader.get('k');
    await sleep(20);
    await run(scene, 'heal');
    assert.equal(await read, 'new');
  }),
);

test(
  'a read that waits when the leader finds its disk full gets the newest value',
  inCluster(async scene => {
    const { leader, follower, connect } = scene;
    const [writer, reader] = [await connect(follower), await connect(leader)];
    await sleep(500);
    await run(scene, `disk ${leader} full`);
    const write = writer.set('k', 'new');
    await sleep(5);
    const read = reader.get('k');
    await write;
    assert.equal(await read, 'new');
  }),
);

test(
  'a waiting read never sees a later write of its connection',
  inCluster(async scene => {
    const { leader, follower, connect } = scene;
    const [writer, reader] = [await connect(leader), await connect(follower)];
    await sleep(500);
    await run(scene, `clog ${leader} ${follower}`, `disk ${follower} full`);
    await writer.set('k', 'earlier');
    const read = reader.get('k').catch(() => 'earlier');
    await sleep(20);
    const write = reader.set('k', 'later').catch(() => {});
    await sleep(20);
    assert.equal(await writer.get('k'), 'later');
    await run(scene, 'heal');
    assert.equal(await read, 'earlier');
    await write;
  }),
);

test(
  'a read that the leader has taken over never sees a later write of its connection',
  inCluster(async scene => {
    const { leader, follower, other, connect } = scene;
    const [writer, reader] = [await connect(leader), await connect(follower)];
    await sleep(500);
    await run(scene, `clog ${leader} ${follower}`, `disk ${follower} full`);
    await writer.set('k', 'earlier');
    await run(scene, `clog ${follower} ${leader}`);
    const read = reader.get('k').catch(() => 'earlier');
    await sleep(5);
    // The follower finds its disk full, and forwards the read. The disk has space again before the read arrives.
    await run(scene, `clog ${leader} ${follower} off`);
    await sleep(5);
    await run(scene, `disk ${follower} ok`);
    await sleep(120);
    const write = reader.set('k', 'later');
    await sleep(5);
    // The leader confirms the read and commits the write in one turn.
    await run(
      scene,
      `clog ${leader} ${follower}`,
      `clog ${other} ${leader}`,
      `clog ${follower} ${leader} off`,
    );
    await sleep(20);
    await run(scene, 'heal');
    assert.deepEqual([await read, await write], ['earlier', 'OK']);
  }),
);

test(
  'the target of a transfer answers reads after it has failed to store its term',
  inCluster(async scene => {
    const { leader, follower, connect } = scene;
    const [writer, reader] = [await connect(leader), await connect(follower)];
    await sleep(500);
    await run(scene, `disk ${follower} full`, `try transfer ${follower}`);
    await writer.set('k', 'new');
    await sleep(5_000);
    assert.equal(await reader.get('k'), 'new');
  }),
);

test.run();
