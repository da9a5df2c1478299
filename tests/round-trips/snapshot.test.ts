/** @module Tests the round trips and the bytes of a snapshot transfer. Most tests shrink chunks and snapshot by the same factor. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../src/base/random.ts';
import { DEFAULT_DRIVER_LIMITS } from '../../src/store/node/driver-options.ts';
import { type Script, withLeader } from '../store/node/script/script.ts';

const SMALL_CHUNK_BYTES = 1024;

/** Returns a cluster whose node `c` is about to get a snapshot of so many chunks. */
function lagging(chunks: number, roundTripMs: number, snapshotChunkBytes = SMALL_CHUNK_BYTES): Script {
  const { script, a, c } = withLeader({
    electionTicks: 100,
    limits: { snapshotChunkBytes, logTailEntries: 1 },
  });
  const cut = script.isolate(c);
  for (let key = 0; key < chunks; key++) a.write(['set', `k${key}`, 'v'.repeat(snapshotChunkBytes - 100)]);
  script.ended(a.control({ kind: 'snapshot' }));
  script.forget();
  script.delay(roundTripMs, { from: c });
  cut.end();
  return script;
}

function transfer({ script, a, c }: Script) {
  script.until(() => a.events('snapshot-sent').length > 0);
  const tookMs = script.until(() => c.events('snapshot-installed').length > 0);
  assert.equal([c.machine.keyCount, a.events('snapshot-sent').length], [a.machine.keyCount, 1]);
  const sentBytes = a.sent('SnapshotChunk').reduce((sum, { bytes }) => sum + bytes.length, 0);
  return { tookMs, copies: sentBytes / a.lastSent('SnapshotChunk').totalBytes };
}

/** Stops the replies, and returns the number of chunks that the leader sends beyond the last reply. */
function windowOf({ script, a, c }: Script): number {
  c.isPaused = true;
  script.advance(500);
  const { offset, bytes } = a.lastSent('SnapshotChunk');
  return (offset + bytes.length - c.lastSent('SnapshotChunkReply').offset) / SMALL_CHUNK_BYTES;
}

for (const [chunks, roundTripMs, roundTrips, chunkBytes] of [
  [128, 160, 6, DEFAULT_DRIVER_LIMITS.snapshotChunkBytes],
  [128, 2, 3, SMALL_CHUNK_BYTES],
  [128, 600, 4, SMALL_CHUNK_BYTES],
  [12, 40, 2, SMALL_CHUNK_BYTES],
  [512, 40, 6, SMALL_CHUNK_BYTES],
] as const) {
  test(`${chunks} chunks of ${chunkBytes} bytes wait for ${roundTrips} round trips of ${roundTripMs} ms, and none leaves twice`, () => {
    const result = transfer(lagging(chunks, roundTripMs, chunkBytes));
    assert.equal(result, { tookMs: roundTrips * roundTripMs, copies: 1 });
  });
}

for (const roundTripMs of [10_000, 25_000]) {
  test(`a snapshot arrives in one transfer although a round trip takes ${roundTripMs} ms`, () => {
    const { script, a, c } = lagging(128, roundTripMs);
    script.until(() => c.events('snapshot-installed').length > 0, 20 * roundTripMs);
    assert.is(c.machine.keyCount, a.machine.keyCount);
    assert.is(a.events('snapshot-sent').length, 1);
  });
}

test('a follower that stalls has at most 128 chunks in flight, and gets none twice', () => {
  const script = lagging(900, 40);
  script.until(() => script.a.events('snapshot-sent').length > 0);
  script.advance(5 * 40);
  assert.is(windowOf(script), 128);
  script.c.resume();
  assert.is(transfer(script).copies, 1);
});

test('the window stays small on a link that needs 10 ms for a chunk', () => {
  const { script, a, c } = lagging(300, 8);
  script.drop({ type: 'SnapshotChunk' });
  script.until(() => a.events('snapshot-sent').length > 0);
  for (let delivered = 0; delivered < 150; delivered++) {
    script.until(() => a.sent('SnapshotChunk').length > delivered);
    for (const chunk of a.sent('SnapshotChunk').slice(delivered, delivered + 1)) c.receive(a, chunk);
    script.advance(10);
  }
  assert.ok(windowOf(script) <= 32);
});

for (const [loss, maxCopies] of [
  [0.02, 3],
  [0.4, 5],
] as const) {
  test(`with ${100 * loss} % lost chunks, one transfer delivers the snapshot`, () => {
    const script = lagging(128, 10);
    const random = new Random(1);
    script.drop({ type: 'SnapshotChunk', where: () => random.chance(loss) });
    const { copies } = transfer(script);
    assert.ok(copies > 1 && copies < maxCopies, `${copies} copies`);
  });
}

test('the same transfer goes on after all first chunks were lost, and after the follower has restarted', () => {
  const { script, a, c } = lagging(128, 40);
  const loss = script.drop({ type: 'SnapshotChunk' });
  script.until(() => a.events('snapshot-sent').length > 0);
  loss.end();
  script.until(() => c.sent('SnapshotChunkReply').some(({ offset }) => offset > 8 * SMALL_CHUNK_BYTES));
  c.restart();
  transfer(script);
});

test.run();
