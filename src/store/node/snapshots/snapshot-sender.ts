/**
 * Leader: sends one snapshot to one follower, in chunks, with a limited number of chunks in flight.
 *
 * The follower reports the offset up to which it has all bytes. If no acknowledgement arrives for a while, the leader sends again from that
 * offset.
 *
 * @module
 */
import type { RaftId } from '../../raft/types/ids.js';
import type { SnapshotReader } from '../../storage/snapshot-reader.js';
import type { SnapshotChunk, SnapshotChunkReply } from '../wire/messages.js';

export interface SenderLimits {
  readonly chunkBytes: number;
  readonly chunksInFlight: number;
  /** Number of ticks without an acknowledgement after which the chunks are sent again. */
  readonly resendTicks: number;
  /** Number of ticks without progress after which the transfer is given up. */
  readonly giveUpTicks: number;
}

export class SnapshotSender {
  readonly to: RaftId;
  readonly #transfer: number;
  readonly #term: number;
  readonly #from: RaftId;
  readonly #reader: SnapshotReader;
  readonly #limits: SenderLimits;
  readonly #send: (chunk: SnapshotChunk) => void;
  #acknowledged = 0;
  #sent = 0;
  /** Offset from which chunks were sent again because the replies showed a gap. */
  #repairedAt = -1;
  #progressTick: number;
  #resendTick: number;

  constructor(
    route: { readonly from: RaftId; readonly to: RaftId; readonly term: number; readonly transfer: number },
    reader: SnapshotReader,
    limits: SenderLimits,
    nowTick: number,
    send: (chunk: SnapshotChunk) => void,
  ) {
    this.to = route.to;
    this.#from = route.from;
    this.#term = route.term;
    this.#transfer = route.transfer;
    this.#reader = reader;
    this.#limits = limits;
    this.#send = send;
    this.#progressTick = nowTick;
    this.#resendTick = nowTick + limits.resendTicks;
  }

  /** Index of the snapshot. */
  get index(): number {
    return this.#reader.snapshot.index;
  }

  /** Number of bytes that the follower has confirmed. */
  get acknowledged(): number {
    return this.#acknowledged;
  }

  /** Sends as many chunks as the window allows. Throws `StorageError` if the file is damaged. */
  pump(): void {
    const { chunkBytes, chunksInFlight } = this.#limits;
    const end = Math.min(this.#reader.dataBytes, this.#acknowledged + chunkBytes * chunksInFlight);
    while (this.#sent < end) {
      const bytes = this.#reader.read(this.#sent, Math.min(chunkBytes, end - this.#sent));
      this.#send({
        type: 'SnapshotChunk',
        from: this.#from,
        to: this.to,
        term: this.#term,
        transfer: this.#transfer,
        snapshot: this.#reader.snapshot,
        totalBytes: this.#reader.dataBytes,
        checksum: this.#reader.dataChecksum,
        offset: this.#sent,
        bytes,
      });
      this.#sent += bytes.length;
    }
  }

  /** @returns whether the transfer continues, is complete, or was refused by the follower */
  reply(message: SnapshotChunkReply, nowTick: number): 'going' | 'complete' | 'refused' {
    if (message.transfer !== this.#transfer) return 'going';
    if (message.refused) return 'refused';
    if (message.offset > this.#acknowledged) {
      this.#acknowledged = Math.min(message.offset, this.#reader.dataBytes);
      this.#sent = Math.max(this.#sent, this.#acknowledged);
      this.#progressTick = nowTick;
      this.#resendTick = nowTick + this.#limits.resendTicks;
    } else if (message.offset === this.#acknowledged && this.#repairedAt !== this.#acknowledged) {
      // The follower received a chunk that does not fit, so the one before it was lost. After a second loss at the same offset, the resend
      // waits for its tick.
      this.#repairedAt = this.#acknowledged;
      this.#sent = this.#acknowledged;
    }
    return this.#acknowledged === this.#reader.dataBytes ? 'complete' : 'going';
  }

  /** @returns false if there was no progress for too long */
  tick(nowTick: number): boolean {
    if (nowTick - this.#progressTick >= this.#limits.giveUpTicks) return false;
    if (nowTick < this.#resendTick) return true;
    this.#resendTick = nowTick + this.#limits.resendTicks;
    // The last part is sent again even if everything was sent, because the last acknowledgement may be lost.
    this.#sent = Math.min(this.#acknowledged, Math.max(0, this.#reader.dataBytes - 1));
    return true;
  }

  close(): void {
    this.#reader.close();
  }
}
