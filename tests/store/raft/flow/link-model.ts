/**
 * A model of followers that catch up through their windows. The messages of a link leave in order, and arrive in order.
 *
 * @module
 */
import { Random } from '../../../../src/base/random.ts';
import { SendWindow } from '../../../../src/store/raft/flow/send-window.ts';

const TICK_MS = 10;
const ELECTION_MS = 300;
const MAX_MESSAGE_BYTES = 2 ** 20;

export interface Follower {
  readonly bytes: number;
  readonly bytesPerSecond: number;
  readonly roundTripMs?: number | ((nowMs: number) => number);
  /** Each round trip takes up to this much longer. */
  readonly jitterMs?: number;
  /** Share of the messages that the link loses. The follower discards the messages behind a lost one. */
  readonly loss?: number;
  /** With a disk, one reply acknowledges all messages of one sync. */
  readonly syncMs?: number;
  /** The sizes of the entries, which repeat. A message holds whole entries. Default: chunks of any size. */
  readonly entries?: readonly number[];
  readonly beginsAtMs?: number;
  /** The follower answers nothing from this time on, and its window stays. */
  readonly diesAtMs?: number;
}

export interface Measured {
  /** Time of the last follower that lives, from its begin. */
  readonly seconds: number;
  /** The longest time for which a heartbeat would have waited behind the messages to such a follower. */
  readonly queueMs: number;
  /** Bytes sent to it ÷ the bytes that it needs. */
  readonly sentRatio: number;
}

interface Message {
  readonly bytes: number;
  readonly sentAt: number;
  readonly inflightBytes: number;
}

/** @param isShared whether all followers are behind one link */
export function transfer(followers: readonly Follower[], isShared = false, seed = 1): Measured {
  const random = new Random(seed);
  const active = new Set<SendWindow>();
  const events: { atMs: number; run: () => void }[] = [];
  const at = (atMs: number, run: () => void) =>
    events.splice(events.findLastIndex(event => event.atMs <= atMs) + 1, 0, { atMs, run });
  const sharedLink = { busyUntilMs: 0 };
  let nowMs = 0;

  function follow(follower: Follower, aheadTicks: number) {
    const {
      bytes,
      bytesPerSecond,
      roundTripMs = 1,
      jitterMs = 0,
      loss = 0,
      syncMs = 0,
      entries,
      beginsAtMs = 0,
      diesAtMs = Infinity,
    } = follower;
    const link = isShared ? sharedLink : { busyUntilMs: 0 };
    const result = { seconds: Infinity, queueMs: 0, sentRatio: 0 };
    const window = new SendWindow(ELECTION_MS / TICK_MS, 0, {
      windows: () => [...active],
      now: () => Math.floor(nowMs / TICK_MS),
    });
    // Each follower has a clock of its own, as chunks and entries have. The clock of the entries counts whole ticks.
    const tick = (): number =>
      aheadTicks + (entries === undefined ? nowMs / TICK_MS : Math.floor(nowMs / TICK_MS));
    const unsynced: Message[] = [];
    let [sent, acknowledged, lastReplyMs, isSyncing, hasGap] = [0, 0, 0, false, false];

    const sizeAt = (offset: number): number => {
      const wanted = Math.min(window.messageBytes, MAX_MESSAGE_BYTES, bytes - offset);
      if (entries === undefined) return wanted;
      const cycle = entries.reduce((sum, size) => sum + size);
      let [index, size] = [0, 0];
      for (let skipped = offset % cycle; skipped > 0;) skipped -= entries[index++] ?? 0;
      do size += entries[index++ % entries.length] ?? 0;
      while (size + (entries[index % entries.length] ?? 0) <= wanted);
      return Math.min(size, bytes - offset);
    };
    const sync = (): void => {
      const batch = isSyncing ? [] : unsynced.splice(0, syncMs > 0 ? Infinity : 1);
      const last = batch.at(-1);
      if (last === undefined) return;
      isSyncing = true;
      at(nowMs + syncMs, () => {
        const batchBytes = batch.reduce((sum, message) => sum + message.bytes, 0);
        acknowledged += batchBytes;
        window.acknowledged(
          { ...last, bytes: batchBytes, messages: batch.length, awaitsDisk: entries !== undefined },
          tick(),
        );
        isSyncing = false;
        sync();
        send();
      });
    };
    const send = (): void => {
      if (acknowledged === bytes && active.delete(window)) result.seconds = (nowMs - beginsAtMs) / 1000;
      while (sent < bytes && sent - acknowledged < window.bytes) {
        const size = sizeAt(sent);
        sent += size;
        result.sentRatio += size / bytes;
        const message = { bytes: size, sentAt: tick(), inflightBytes: sent - acknowledged };
        link.busyUntilMs = Math.max(link.busyUntilMs, nowMs) + (1000 * size) / bytesPerSecond;
        result.queueMs = Math.max(result.queueMs, link.busyUntilMs - nowMs);
        const distanceMs =
          (typeof roundTripMs === 'number' ? roundTripMs : roundTripMs(nowMs)) + jitterMs * random.unit();
        lastReplyMs = Math.max(lastReplyMs, link.busyUntilMs + distanceMs);
        if (hasGap || lastReplyMs >= diesAtMs) continue;
        hasGap = random.unit() < loss;
        if (hasGap) at(lastReplyMs + syncMs, () => stepBack(distanceMs));
        else at(lastReplyMs, () => unsynced.push(message) && sync());
      }
    };
    /** A rejection shows the loss. The leader sends again when the reply to its probe has followed all earlier messages. */
    const stepBack = (distanceMs: number): void => {
      window.lost(MAX_MESSAGE_BYTES);
      const offered = sent;
      sent = bytes;
      at(Math.max(nowMs + syncMs, link.busyUntilMs) + distanceMs, () => {
        [sent, hasGap] = [Math.min(offered, acknowledged), false];
        send();
      });
    };
    at(beginsAtMs, () => active.add(window) && send());
    return result;
  }

  const results = followers.map((follower, place) => follow(follower, 6_000 * place));
  for (let event = events.shift(); event !== undefined; event = events.shift()) {
    nowMs = event.atMs;
    event.run();
  }
  const last = results.findLast((_, place) => followers[place]?.diesAtMs === undefined);
  if (last === undefined) throw new Error('all followers die');
  return last;
}
