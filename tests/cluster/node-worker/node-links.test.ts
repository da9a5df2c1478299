/**
 * Tests the direct links between the threads of nodes: no frame is lost or overtakes another, and none waits without a
 * wake-up.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { suite } from 'uvu';
import { Random } from '../../../src/base/random.ts';
import { ThreadLinks } from '../../../src/cluster/node-worker/node-links.ts';
import { createForwardingTable } from '../../../src/cluster/router/forwarding-table.ts';
import { linkFrom } from '../../../src/cluster/router/mailbox-counts.ts';
import { createNodeFlags, NodeFlags } from '../../../src/cluster/router/node-flags.ts';
import { createPeerPorts, peerBehind } from '../../../src/cluster/router/peer-port.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import type { Frame } from '../../../src/store/node/wire/frame.ts';
import { until } from '../echo-process.ts';

/** Node 0 with its real links, and peers that send to it. */
class Receiver {
  readonly frames: Frame[] = [];
  readonly links: ThreadLinks;
  readonly flags: NodeFlags;
  wakeUps = 0;
  readonly #shared = createNodeFlags();
  readonly #router: MessagePort;

  constructor() {
    const { port1, port2: dataPort } = new MessageChannel();
    this.#router = port1;
    this.flags = new NodeFlags(this.#shared);
    const forwarding = createForwardingTable();
    this.links = new ThreadLinks({ node: nodeIndex(0), dataPort, forwarding, flags: this.flags });
    this.links.open(
      frame => this.frames.push(frame),
      () => this.wakeUps++,
    );
  }

  /** Returns the peer's side of a new link. */
  connect(node: number) {
    const [own, peers] = createPeerPorts(
      { node: 0, generation: 1, flags: this.#shared },
      { node, generation: 1, flags: createNodeFlags() },
    );
    this.#router.postMessage(own, [own.port]);
    const { mailbox } = peerBehind(peers, node);
    return { send: (frame: Frame) => mailbox.post(structuredClone(frame)), close: () => peers.port.close() };
  }

  turn(): void {
    this.links.collect();
    this.links.turnEnded();
  }
}

const test = suite<{ node: Receiver }>('links of a thread');
test.before.each(context => {
  context.node = new Receiver();
});
test.after.each(({ node }) => node.links.close());

/** Returns a frame of two messages, whose bytes depend on `number`. */
function frameOf(from: number, number: number, bytes = 9): Frame {
  const body = Uint8Array.from({ length: bytes }, (_, at) => number + at);
  return { from: nodeIndex(from), to: nodeIndex(0), kinds: [number % 20, 1], ends: [1, bytes], body };
}

/** Resolves when the node knows the link, and has had its turn. */
async function connected(node: Receiver, from: number) {
  const peer = node.connect(from);
  const { wakeUps } = node;
  peer.send(frameOf(from, 0));
  await until('the first wake-up', () => node.wakeUps > wakeUps);
  node.turn();
  assert.deepEqual(node.frames.splice(0), [frameOf(from, 0)]);
  node.wakeUps = 0;
  return peer;
}

test('frames of all sizes arrive whole and in order, also when the ring wraps or is full', async ({
  node,
}) => {
  const peer = await connected(node, 1);
  const random = new Random(1);
  const sent: Frame[] = [];
  for (let burst = 0; burst < 60; burst++) {
    for (let left = 1 + Math.floor(40 * random.unit()); left > 0; left--) {
      const largest = random.unit() < 0.03 ? 9_000 : 1_500;
      const frame = frameOf(1, sent.length, 2 + Math.floor(largest * random.unit()));
      sent.push(frame);
      peer.send(frame);
      if (random.unit() < 0.03) node.turn();
    }
    await until('the whole burst', () => {
      node.turn();
      return node.frames.length >= sent.length;
    });
  }
  assert.deepEqual(node.frames, sent);
  assert.deepEqual(node.flags.mailbox.waiting(), { frames: 0, bytes: 0 });
});

test('a frame that arrives during a turn causes another turn', async ({ node }) => {
  const peer = await connected(node, 1);
  node.links.collect();
  peer.send(frameOf(1, 1));
  node.links.turnEnded();
  assert.equal(node.wakeUps, 1);
  node.turn();
  assert.deepEqual([node.frames, node.wakeUps], [[frameOf(1, 1)], 1]);
});

test('a peer that dies before its wake-up does not leave the frames of others waiting', async ({ node }) => {
  const dying = await connected(node, 1);
  const other = await connected(node, 2);
  assert.equal(node.flags.fillRings(), true, 'the dying peer takes on the wake-up');
  other.send(frameOf(2, 1));
  dying.close();
  await until('a wake-up', () => node.wakeUps > 0);
  node.turn();
  assert.deepEqual(node.frames, [frameOf(2, 1)]);
});

test('a frame is not lost if a turn passes before the node knows its ring', async ({ node }) => {
  node.connect(1).send(frameOf(1, 1));
  node.turn();
  await until('the frame', () => node.frames.length > 0);
  assert.deepEqual(node.frames, [frameOf(1, 1)]);
});

test('a peer that restarts while the node is paused leaves no frame counted', async ({ node }) => {
  let peer = await connected(node, 1);
  for (let restart = 0; restart < 3; restart++) {
    for (const bytes of [9, 8_000, 9]) peer.send(frameOf(1, 1, bytes));
    peer.close();
    peer = node.connect(1);
  }
  peer.send(frameOf(1, 2, 7_000));
  assert.equal(node.flags.mailbox.waiting().frames, 10);
  await until('the frame of the last run', () => node.frames.at(-1)?.body.length === 7_000);
  assert.deepEqual(node.flags.mailbox.waiting(), { frames: 0, bytes: 0 });
  peer.send(frameOf(1, 3));
  assert.deepEqual(node.flags.mailbox.waiting(), { frames: 1, bytes: 9 });
});

test('a peer that dies between counting and sending a frame leaves no frame counted', async ({ node }) => {
  const dying = await connected(node, 1);
  node.flags.mailbox.countPosted(linkFrom(1), 100);
  dying.close();
  await until('a wake-up', () => node.wakeUps > 0);
  assert.deepEqual(node.flags.mailbox.waiting(), { frames: 0, bytes: 0 });
});

test.run();
