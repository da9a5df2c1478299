/**
 * Connects the Pub/Sub records of the log with the gateway of this node.
 *
 * @module
 */
import type { Announcement } from '../channels/announcement.ts';

export interface ChannelListener {
  /** Returns the reply of PUBLISH or SPUBLISH. Only the node of the publishing client calls this. */
  receivers(channel: string, isShard: boolean): number;
  /** Called for each `log.subscriptions`. */
  announced(announcement: Announcement): void;
  /** A snapshot has replaced the state, so the listener has missed records. */
  skipped(): void;
}
