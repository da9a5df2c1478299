/**
 * Leader: sends one snapshot to one follower, in chunks.
 *
 * Each chunk has a number of its own. The follower returns that number with the offset up to which it has all bytes. So each reply measures
 * a round trip, and an offset before the end of its chunk proves a loss. Only then does the leader send bytes again. While no reply comes,
 * it sends empty chunks, which ask for the offset.
 *
 * The window grows while replies come about as fast as the fastest one. Slower replies show that chunks queue at the link or the follower,
 * and shrink the window.
 *
 * @module
 */
import type { RaftId } from '../../raft/types/ids.ts';
import type { SnapshotReader } from '../../storage/snapshot-reader.ts';
import type { SnapshotChunk, SnapshotChunkReply } from '../wire/messages.ts';

/** The first and smallest window, in chunks. */
const MIN_WINDOW = 4;
/** Chunks that a timely reply adds to the window until the first loss. The window triples with each round trip. */
const GROWTH = 2;
/** Chunks that a late reply takes from the window. The window halves with each round trip. */
const SHRINKAGE = 0.5;
/** A reply is late after this many of the shortest round trips. */
const LATE_ROUND_TRIPS = 2;

export interface SenderLimits {
  readonly chunkBytes: number;
  /** The largest window. */
  readonly chunksInFlight: number;
  /** Longest silence before an empty chunk. */
  readonly probeMs: number;
  /** Number of ticks without a reply after which the transfer is given up. */
  readonly giveUpTicks: number;
}

interface Link {
  readonly from: RaftId;
  readonly to: RaftId;
  readonly term: number;
  /** Returns a higher number than that of all earlier chunks. */
  nextNumber(): number;
  nowMs(): number;
  send(chunk: SnapshotChunk): void;
}

interface SentChunk {
  readonly number: number;
  readonly end: number;
  readonly sentMs: number;
}

export class SnapshotSender {
  readonly to: RaftId;
  readonly #link: Link;
  readonly #reader: SnapshotReader;
  readonly #limits: SenderLimits;
  /** Replies with lower numbers belong to an earlier transfer. */
  readonly #firstNumber: number;
  /** The unanswered chunks since the last loss, oldest first. */
  #unanswered: SentChunk[] = [];
  #acknowledged = 0;
  #sent = 0;
  #window = MIN_WINDOW;
  #hasLost = false;
  #shortestMs = Number.POSITIVE_INFINITY;
  #lastSentMs = 0;
  #replyTick: number;

  constructor(link: Link, reader: SnapshotReader, limits: SenderLimits, nowTick: number) {
    this.to = link.to;
    this.#link = link;
    this.#reader = reader;
    this.#limits = limits;
    this.#firstNumber = link.nextNumber();
    this.#replyTick = nowTick;
  }

  /** Index of the snapshot. */
  get index(): number {
    return this.#reader.snapshot.index;
  }

  /** Number of bytes that the follower has confirmed. */
  get acknowledged(): number {
    return this.#acknowledged;
  }

  /** Number of bytes that have left, without copies. */
  get sentBytes(): number {
    return this.#sent;
  }

  get totalBytes(): number {
    return this.#reader.dataBytes;
  }

  /** Sends as many chunks as the window allows. Throws `StorageError` if the file is damaged. */
  pump(): void {
    const { chunkBytes, chunksInFlight } = this.#limits;
    this.#window = Math.min(Math.max(this.#window, MIN_WINDOW), chunksInFlight);
    const end = Math.min(this.#reader.dataBytes, this.#acknowledged + chunkBytes * Math.floor(this.#window));
    while (this.#sent < end)
      this.#send(this.#reader.read(this.#sent, Math.min(chunkBytes, end - this.#sent)));
  }

  /** @returns whether the transfer continues, is complete, or was refused by the follower */
  reply(
    { transfer, offset, refused }: SnapshotChunkReply,
    nowTick: number,
  ): 'going' | 'complete' | 'refused' {
    // A reply to an earlier transfer counts, too. Otherwise no transfer would outlast a round trip that is longer than the limit.
    this.#replyTick = nowTick;
    if (transfer < this.#firstNumber) return 'going';
    if (refused) return 'refused';
    if (offset >= this.#reader.dataBytes) return 'complete';
    const position = this.#unanswered.findIndex(({ number }) => number === transfer);
    const chunk = this.#unanswered[position];
    if (chunk === undefined) return 'going';
    this.#unanswered.splice(0, position + 1);
    if (offset > this.#acknowledged) this.#adaptWindow(this.#link.nowMs() - chunk.sentMs);
    // The offset goes back if the follower has restarted.
    this.#acknowledged = offset;
    this.#sent = Math.max(this.#sent, offset);
    if (offset < chunk.end) this.#rewind();
    return 'going';
  }

  /** @returns false if the follower has been silent for too long */
  tick(nowTick: number): boolean {
    const { giveUpTicks, probeMs } = this.#limits;
    if (nowTick - this.#replyTick >= giveUpTicks) return false;
    const silenceMs = this.#link.nowMs() - this.#lastSentMs;
    if (silenceMs >= Math.min(probeMs, LATE_ROUND_TRIPS * this.#shortestMs)) this.#send(new Uint8Array(0));
    return true;
  }

  close(): void {
    this.#reader.close();
  }

  #adaptWindow(roundTripMs: number): void {
    this.#shortestMs = Math.min(this.#shortestMs, roundTripMs);
    if (roundTripMs > LATE_ROUND_TRIPS * this.#shortestMs) this.#window -= SHRINKAGE;
    else this.#window += this.#hasLost ? 1 / this.#window : GROWTH;
  }

  /** The follower discards all chunks behind a gap, so a large window wastes bytes on a link that loses messages. */
  #rewind(): void {
    this.#sent = this.#acknowledged;
    this.#unanswered = [];
    this.#window /= 2;
    this.#hasLost = true;
  }

  #send(bytes: Uint8Array): void {
    const link = this.#link;
    const number = link.nextNumber();
    link.send({
      type: 'SnapshotChunk',
      from: link.from,
      to: link.to,
      term: link.term,
      transfer: number,
      snapshot: this.#reader.snapshot,
      totalBytes: this.#reader.dataBytes,
      checksum: this.#reader.dataChecksum,
      offset: this.#sent,
      bytes,
    });
    this.#sent += bytes.length;
    this.#lastSentMs = link.nowMs();
    this.#unanswered.push({ number, end: this.#sent, sentMs: this.#lastSentMs });
  }
}
