/**
 * Tests the ring while its writer and its reader run at the same time.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { MessageChannel, Worker } from 'node:worker_threads';
import { test } from 'uvu';
import { ThreadLinks } from '../../../src/cluster/node-worker/node-links.ts';
import { createForwardingTable } from '../../../src/cluster/router/forwarding-table.ts';
import { createFrameRing, RingReader, RingWriter } from '../../../src/cluster/router/frame-ring.ts';
import { createNodeFlags, NodeFlags } from '../../../src/cluster/router/node-flags.ts';
import { createPeerPorts } from '../../../src/cluster/router/peer-port.ts';
import type { Frame } from '../../../src/store/node/wire/frame.ts';
import { until } from '../echo-process.ts';
import { numberedFrame, RECEIVER, SENDER } from './numbered-frames.ts';

function assertNumbered(frames: readonly Frame[]): void {
  for (const [number, frame] of frames.entries()) assert.deepEqual(frame, numberedFrame(number));
}

function openRing() {
  const ring = createFrameRing();
  return { writer: new RingWriter(ring), reader: new RingReader(ring, SENDER, RECEIVER) };
}

// Real threads seldom meet within one copy, so the first two tests force that order.
test('a reader that runs between any two bytes of a write sees no partial frame', () => {
  const { writer, reader } = openRing();
  let received = 0;
  const read = (): void => reader.readAll(frame => assert.deepEqual(frame, numberedFrame(received++)));
  const interrupted = <List extends object>(list: List): List =>
    new Proxy(list, {
      get(target, key) {
        read();
        return Reflect.get(target, key);
      },
    });
  for (let number = 0; number < 200; number++) {
    const frame = numberedFrame(number);
    assert.ok(writer.write({ ...frame, ends: interrupted(frame.ends), body: interrupted(frame.body) }));
  }
  read();
  assert.equal(received, 200);
});

test('a writer that fills the ring during a read overwrites no unread frame', () => {
  const { writer, reader } = openRing();
  const frames: Frame[] = [];
  let sent = 0;
  while (sent < 30) assert.ok(writer.write(numberedFrame(sent++)));
  reader.readAll(frame => {
    assert.deepEqual(frame, numberedFrame(frames.length));
    frames.push(frame);
    while (writer.write(numberedFrame(sent))) sent++;
  });
  reader.readAll(frame => frames.push(frame));
  assert.equal(frames.length, sent);
  assertNumbered(frames);
});

test('frames from another thread arrive whole and in order until it is killed, and none stays counted', async () => {
  const shared = createNodeFlags();
  const flags = new NodeFlags(shared);
  const { port1: runtime, port2: dataPort } = new MessageChannel();
  const links = new ThreadLinks({ node: RECEIVER, dataPort, forwarding: createForwardingTable(), flags });
  const frames: Frame[] = [];
  const turn = (): void => {
    links.collect();
    links.turnEnded();
  };
  // Turns run only on request, so a lost wake-up stalls the link.
  links.open(
    frame => frames.push(frame),
    () => setImmediate(turn),
  );
  try {
    for (let generation = 1; generation <= 3; generation++) {
      const [own, senders] = createPeerPorts(
        { node: RECEIVER, generation: 1, flags: shared },
        { node: SENDER, generation, flags: createNodeFlags() },
      );
      runtime.postMessage(own, [own.port]);
      const sender = new Worker(new URL('./numbered-frames.ts', import.meta.url), {
        workerData: senders,
        transferList: [senders.port],
      });
      try {
        await until('the frames', () => frames.length >= 2_000);
      } finally {
        await sender.terminate();
      }
      await until('an empty mailbox', () => flags.mailbox.waiting().frames === 0);
      assertNumbered(frames.splice(0));
    }
  } finally {
    links.close();
  }
});

test.run();
