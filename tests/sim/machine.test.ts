/**
 * Tests the timers, sockets and disks of the simulated machine.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SimulationCoverage } from '../../src/sim/coverage.ts';
import { SimulatedDisk } from '../../src/sim/machine/simulated-disk.ts';
import { VirtualTime } from '../../src/sim/machine/virtual-time.ts';
import { Random } from '../../src/sim/random.ts';
import { faultlessPlan } from '../../src/sim/scenarios/scenario.ts';

const NEVER = (): boolean => false;

test('a timer that overflows fires after 1 ms, as in Node.js', async () => {
  const time = new VirtualTime(1);
  const fired: number[] = [];
  await time.within(async () => {
    for (const delayMs of [2 ** 31 - 1, 2 ** 31, Number.POSITIVE_INFINITY, Number.NaN]) {
      setTimeout(() => fired.push(Math.round(time.now())), delayMs);
      time.ofCluster.later(() => fired.push(Math.round(time.now())), delayMs);
    }
    await time.runUntil(2 ** 33, NEVER);
  });
  assert.equal(fired, [1, 1, 1, 1, 1, 1, 2 ** 31 - 1, 2 ** 31 - 1]);
});

test('split writes arrive whole and in order, in both directions', async () => {
  const time = new VirtualTime(1);
  const text = 'The quick brown fox jumps over the lazy dog';
  const atServer: string[] = [];
  const atClient: string[] = [];
  time.sockets.splitWrites(1, new Random(1));
  const server = time.sockets.createServer(socket => {
    socket.on('data', bytes => atServer.push(String(bytes))).write(text);
  });
  server.listen({ port: 1 }, () => {});
  time.sockets
    .connect(1)
    .on('data', bytes => atClient.push(String(bytes)))
    .write(text);
  await time.runUntil(10, NEVER);
  for (const pieces of [atServer, atClient]) assert.equal([pieces.join(''), pieces.length > 1], [text, true]);
});

test('a sync hangs until its fault ends, and a power cut ends it without a result', async () => {
  for (const isCut of [false, true]) {
    const time = new VirtualTime(1);
    const disk = new SimulatedDisk(time.queue, new Random(1), new SimulationCoverage(), faultlessPlan());
    const file = disk.files.create('file', 'log');
    let isSynced = false;
    disk.setSyncMs(Number.POSITIVE_INFINITY);
    file.sync(() => {
      isSynced = true;
    });
    await time.runUntil(1e9, NEVER);
    assert.not.ok(isSynced);
    if (isCut) disk.powerOff();
    disk.setSyncMs(null);
    await time.runUntil(2e9, NEVER);
    assert.is(isSynced, !isCut);
  }
});

test.run();
