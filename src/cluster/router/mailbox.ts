/**
 * The sender's access to a node's mailbox. It delivers frames as long as the node keeps up. The limits apply to the
 * frames of all senders together.
 *
 * @module
 */
import { bodyBytes, type Frame } from '../../store/node/wire/frame.ts';
import { RUNTIME_LINK } from './mailbox-counts.ts';
import type { NodeFlags } from './node-flags.ts';

/**
 * Limits for a node's mailbox. Above these limits, because the node is paused or slower than its peers, frames are
 * dropped, as on a full socket. Raft sends important messages again.
 */
export const MAILBOX_LIMITS = { frames: 4_096, bytes: 256 * 1024 * 1024 } as const;

export class Mailbox {
  readonly #passOn: (frame: Frame) => void;
  readonly #flags: NodeFlags;
  readonly #link: number;

  /** @param passOn delivers a frame and may keep it; the node counts the frame as consumed when it receives it */
  constructor(passOn: (frame: Frame) => void, flags: NodeFlags, link = RUNTIME_LINK) {
    this.#passOn = passOn;
    this.#flags = flags;
    this.#link = link;
  }

  /** Number of frames that the node has not received yet. */
  get depth(): number {
    return this.#flags.mailbox.waiting().frames;
  }

  /**
   * Sends a frame and takes over its body. Returns false if the mailbox is full; the frame was not sent then. A quiet
   * heartbeat is stored in the node's flags if possible, without waking the node.
   */
  post(frame: Frame): boolean {
    if (frame.quiet !== undefined && this.#flags.publishHeartbeat(frame.quiet)) return true;
    const bytes = bodyBytes(frame);
    const waiting = this.#flags.mailbox.waiting();
    if (waiting.frames >= MAILBOX_LIMITS.frames) return false;
    if (waiting.frames > 0 && waiting.bytes + bytes > MAILBOX_LIMITS.bytes) return false;
    this.#flags.mailbox.countPosted(this.#link, bytes);
    this.#passOn(frame);
    return true;
  }
}
