/**
 * Tests the shared memory between a node's thread and the runtime, which marks heartbeats that need not wake the node.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { MessageChannel } from 'node:worker_threads';
import { suite } from 'uvu';
import { Mailbox } from '../../../src/cluster/router/mailbox.ts';
import { createNodeFlags, NodeFlags } from '../../../src/cluster/router/node-flags.ts';
import { postTo } from '../../../src/cluster/router/peer-port.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import type { Frame } from '../../../src/store/node/wire/frame.ts';
import { raftId } from '../../../src/store/raft/types/ids.ts';

const flags = suite('quiet heartbeats in shared memory');

const LEADER = { leader: raftId(2), term: 7 };

flags('a follower hears once of its leader, and how long ago', () => {
  const shared = createNodeFlags();
  const node = new NodeFlags(shared);
  const router = new NodeFlags(shared);
  assert.equal(router.publishHeartbeat(LEADER), false, 'it follows nobody yet');
  assert.equal(node.takeHeartbeat(), null);
  node.follow(2, 7);
  assert.equal(router.publishHeartbeat(LEADER), true);
  assert.equal(router.publishHeartbeat(LEADER), true);
  const heard = node.takeHeartbeat();
  assert.deepEqual({ leader: heard?.leader, term: heard?.term }, LEADER);
  assert.ok(heard !== null && heard.agoMs >= 0 && heard.agoMs < 10_000);
  assert.equal(node.takeHeartbeat(), null);
});

flags('the heartbeats of any other leader or term are not taken', () => {
  const shared = createNodeFlags();
  const node = new NodeFlags(shared);
  node.follow(2, 7);
  assert.equal(new NodeFlags(shared).publishHeartbeat({ ...LEADER, term: 8 }), false);
  assert.equal(new NodeFlags(shared).publishHeartbeat({ ...LEADER, leader: raftId(3) }), false);
  node.follow(0, 8);
  assert.equal(new NodeFlags(shared).publishHeartbeat(LEADER), false);
});

flags('a quiet heartbeat is posted only to a node that does not follow its sender', () => {
  const shared = createNodeFlags();
  const node = new NodeFlags(shared);
  const { port1, port2 } = new MessageChannel();
  try {
    const mailbox = new Mailbox(postTo(port1), new NodeFlags(shared));
    const frame = (): Frame => ({
      from: nodeIndex(1),
      to: nodeIndex(0),
      kinds: [6],
      ends: [1],
      body: new Uint8Array(1),
      quiet: LEADER,
    });
    assert.equal(mailbox.post(frame()), true);
    assert.equal(mailbox.depth, 1);
    node.follow(2, 7);
    assert.equal(mailbox.post(frame()), true);
    assert.equal(mailbox.depth, 1);
    assert.notEqual(node.takeHeartbeat(), null);
  } finally {
    port1.close();
    port2.close();
  }
});

flags.run();
