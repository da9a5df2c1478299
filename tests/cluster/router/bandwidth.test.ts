/** Tests the bandwidth of links. Each message of the harness has 8 bytes, so it needs 10 ms at 800 B/s. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { bandwidthOf } from '../../../src/contract/bandwidth.ts';
import { RouterHarness, range } from '../router-harness.ts';

function limited(
  ...links: readonly (readonly [from: number, to: number, bytesPerSecond: number])[]
): RouterHarness {
  const harness = new RouterHarness(4, 1);
  harness.nowMs = 0;
  for (const [from, to, bytesPerSecond] of links) harness.router.setFaults(from, to, { bytesPerSecond });
  return harness;
}

function arrivals(harness: RouterHarness): readonly string[] {
  harness.advance(60_000);
  return harness.delivered.map(({ number, atMs }) => `${number} at ${Math.round(atMs)}`);
}

test('the links of one sender share their bandwidth, in the order of sending', () => {
  const harness = limited([0, 1, 800], [0, 2, 800]);
  harness.send(0, 1, [1, 2]);
  harness.send(0, 2, [3]);
  harness.send(0, 1, [4]);
  assert.equal(arrivals(harness), ['1 at 10', '2 at 20', '3 at 30', '4 at 40']);
});

test('another sender, another bandwidth and a link without one do not wait', () => {
  const harness = limited([0, 1, 80], [0, 2, 800], [1, 0, 80]);
  harness.send(0, 1, [1]);
  harness.send(0, 2, [2]);
  harness.send(0, 3, [3]);
  harness.send(1, 0, [4]);
  assert.equal(arrivals(harness), ['3 at 0', '2 at 10', '1 at 100', '4 at 100']);
});

test('an idle link saves up nothing, and the delay follows the queue', () => {
  const harness = limited([0, 1, 800]);
  harness.router.setFaults(0, 1, { delayMs: 100 });
  harness.advance(1_000);
  harness.send(0, 1, [1, 2]);
  assert.equal(arrivals(harness), ['1 at 1110', '2 at 1120']);
});

test('a lost message uses the bandwidth, and a filtered one does not', () => {
  const harness = limited([0, 1, 800], [0, 2, 800], [0, 3, 800]);
  harness.router.setFaults(0, 1, { drop: 1 });
  harness.router.setFaults(0, 2, { filtered: ['Heartbeat'] });
  for (const to of [1, 2, 3]) harness.send(0, to, [to]);
  assert.equal(arrivals(harness), ['3 at 20']);
});

test('the queue drops what would wait for over two seconds, but takes one message of any size', () => {
  const harness = limited([0, 1, 800], [1, 0, 1]);
  harness.send(0, 1, range(300));
  harness.send(1, 0, [1_000, 1_001]);
  assert.equal(arrivals(harness).slice(-2), ['200 at 2010', '1000 at 8000']);
  assert.equal(
    harness.drops.map(({ reason }) => reason),
    range(100).map(() => 'overflow'),
  );
});

test('a higher bandwidth applies to the waiting messages, and later ones stay behind them', () => {
  const harness = limited([0, 1, 8]);
  harness.send(0, 1, [1, 2]);
  harness.router.setFaults(0, 1, { bytesPerSecond: 800 });
  harness.send(0, 1, [3]);
  assert.equal(arrivals(harness), ['1 at 10', '2 at 20', '3 at 30']);
});

test('the end of a delay does not let a message skip the queue', () => {
  const harness = limited([0, 1, 2]);
  harness.router.setFaults(0, 1, { delayMs: 10_000 });
  harness.send(0, 1, [1]);
  harness.router.setFaults(0, 1, { delayMs: 0 });
  assert.equal(arrivals(harness), ['1 at 4000']);
});

test('the queue dies with its sender, but a message that has left arrives', () => {
  const harness = limited([0, 1, 800]);
  harness.router.setFaults(0, 1, { delayMs: 100 });
  harness.send(0, 1, range(100));
  harness.advance(25);
  harness.router.detach(0);
  harness.attach(0);
  harness.send(0, 1, [500]);
  assert.equal(arrivals(harness), ['0 at 110', '1 at 120', '500 at 135']);
});

test('a bandwidth needs a unit that tells bits from bytes', () => {
  const texts = ['500B/s', '10kB/s', '10KB/s', '1.5MB/s', '1,5MB/s', '8Mbit/s', '1Gbit', 'OFF'];
  assert.equal(texts.map(bandwidthOf), [500, 10_000, 10_000, 1.5e6, 1.5e6, 1e6, 1.25e8, 0]);
  const others = ['8Mbps', '8 kbps', '1MBps', '1MiB/s', '2KiB/s', '8Mibit/s', '800bps', '5bytes/s'];
  assert.equal(others.map(bandwidthOf), [1e6, 1e3, 1e6, 2 ** 20, 2048, 2 ** 20, 100, 5]);
  for (const text of ['', '10', '10kb/s', '10Mb/s', '10Mb', '10iB/s', '0B/s', '1bit/s', '-1kB/s', '2000GB/s'])
    assert.is(bandwidthOf(text), null, text);
});

test.run();
