/** Tests the window of a member that is behind against a model of a link, whose messages leave in order. */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SendWindow } from '../../../src/store/raft/flow/send-window.ts';

const TICK_MS = 10;
const ELECTION_MS = 300;

interface Link {
  readonly bytesPerSecond: number;
  readonly roundTripMs?: (nowMs: number) => number;
  /** With a disk, one reply acknowledges all messages of one sync. */
  readonly syncMs?: number;
  readonly followers?: number;
}

/** Sends `bytes` to each follower, and lets each further one begin a second later. Returns the duration and the longest queue. */
function transfer(bytes: number, { bytesPerSecond, roundTripMs = () => 1, syncMs = 0, followers = 1 }: Link) {
  const active = new Set<SendWindow>();
  const events: { atMs: number; run: () => void }[] = [];
  const at = (atMs: number, run: () => void) =>
    events.splice(events.findLastIndex(event => event.atMs <= atMs) + 1, 0, { atMs, run });
  let [nowMs, busyUntilMs, queueMs] = [0, 0, 0];

  /** Each follower has a clock of its own, as chunks and entries have. */
  function follow(aheadTicks: number): void {
    const window = new SendWindow(ELECTION_MS / TICK_MS, 0, {
      windows: () => [...active],
      now: () => Math.floor(nowMs / TICK_MS),
    });
    const unsynced: { bytes: number; sentAt: number; inflightBytes: number }[] = [];
    let [sent, acknowledged, isSyncing] = [0, 0, false];
    const sync = (): void => {
      const batch = isSyncing ? [] : unsynced.splice(0);
      const last = batch.at(-1);
      if (last === undefined) return;
      isSyncing = true;
      at(nowMs + syncMs, () => {
        const bytes = batch.reduce((sum, message) => sum + message.bytes, 0);
        acknowledged += bytes;
        window.acknowledged(
          { ...last, bytes, messages: batch.length, awaitsDisk: syncMs > 0 },
          nowMs / TICK_MS + aheadTicks,
        );
        isSyncing = false;
        sync();
        send();
      });
    };
    const send = (): void => {
      if (acknowledged === bytes) active.delete(window);
      while (sent < bytes && sent - acknowledged < window.bytes) {
        const size = Math.min(window.messageBytes, bytes - sent);
        sent += size;
        const message = {
          bytes: size,
          sentAt: nowMs / TICK_MS + aheadTicks,
          inflightBytes: sent - acknowledged,
        };
        busyUntilMs = Math.max(busyUntilMs, nowMs) + (1000 * size) / bytesPerSecond;
        queueMs = Math.max(queueMs, busyUntilMs - nowMs);
        at(busyUntilMs + roundTripMs(nowMs), () => {
          unsynced.push(message);
          sync();
        });
      }
    };
    active.add(window);
    send();
  }

  for (let follower = 0; follower < followers; follower++)
    at(1000 * follower, () => follow(6_000 * follower));
  for (let event = events.shift(); event !== undefined; event = events.shift()) {
    nowMs = event.atMs;
    event.run();
  }
  return { seconds: nowMs / 1000, queueMs };
}

for (const rate of [1e4, 1e5, 1e6, 1e7]) {
  const fills = (title: string, limits: { seconds: number; queueMs: number }, link: Partial<Link>): void => {
    test(`at ${rate} bytes per second, the window fills ${title}`, () => {
      const { seconds, queueMs } = transfer((20 * rate) / (link.followers ?? 1), {
        ...link,
        bytesPerSecond: rate,
      });
      assert.ok(seconds < limits.seconds && queueMs < limits.queueMs, `${seconds} s, queue of ${queueMs} ms`);
    });
  };
  fills('a short link', { seconds: 20.5, queueMs: 170 }, {});
  fills('a long link', { seconds: 21, queueMs: 250 }, { roundTripMs: () => 100 });
  fills(
    'a link that becomes longer at once',
    { seconds: 23, queueMs: 300 },
    { roundTripMs: ms => (ms < 2000 ? 1 : 250) },
  );
  fills(
    'a link that becomes longer slowly',
    { seconds: 24, queueMs: 300 },
    { roundTripMs: ms => Math.min(250, ms / 40) },
  );
  fills('a link that two followers share', { seconds: 22, queueMs: 2 * 170 }, { followers: 2 });
}

test('followers that share a link do not take the queue of each other for distance', () => {
  const { queueMs } = transfer(3e6, { bytesPerSecond: 1e5, followers: 4, syncMs: 1 });
  assert.ok(queueMs < 2 * ELECTION_MS, `${queueMs} ms`);
});

test('two followers fill a link again after it has become longer', () => {
  const roundTripMs = (ms: number): number => (ms < 2000 ? 1 : 250);
  const { seconds } = transfer(1e7, { bytesPerSecond: 1e6, followers: 2, roundTripMs });
  assert.ok(seconds < 24, `${seconds} s`);
});

test('32 MiB need at most seven round trips on a long and wide link', () => {
  const { seconds } = transfer(2 ** 25, { bytesPerSecond: 1e10, roundTripMs: () => 80 });
  assert.ok(seconds < 7.5 * 0.08, `${seconds} s`);
});

test('slow syncs do not keep the window small', () => {
  const { seconds } = transfer(15e6, { bytesPerSecond: 1e10, syncMs: 200 });
  assert.ok(seconds < 20 * 0.2, `${seconds} s`);
});

test.run();
