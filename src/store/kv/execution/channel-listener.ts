/**
 * Connects the Pub/Sub records of the log with the gateway of this node. Subscriptions are no part of the replicated state.
 *
 * @module
 */

export interface ChannelListener {
  /** Returns the reply of PUBLISH or SPUBLISH. Only the node of the publishing client calls this. */
  receivers(channel: string, isShard: boolean): number;
  /** Receives the arguments of `log.subscriptions`. */
  announced(words: readonly string[]): void;
  /** A snapshot has replaced the state, so the listener has missed records. */
  skipped(): void;
}
