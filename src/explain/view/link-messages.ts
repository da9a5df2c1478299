/**
 * The messages of one link, and the filters for them.
 *
 * @module
 */

import type { SeenMessage } from '../../cluster/router/message-tap.ts';
import type { LinkAt } from './selected.ts';

export interface LinkMessages {
  /** The link. `messages` contains the messages of both directions. */
  readonly link: LinkAt;
  /** Oldest first. */
  readonly messages: readonly SeenMessage[];
  /** Difference between the epoch and the router's clock. Add it to a message time to get milliseconds since the epoch. */
  readonly epochMs: number;
  /** Reason why the messages could not be read; empty if they were read. */
  readonly problem: string;
}

export const MESSAGE_FILTERS = ['all', 'without heartbeats', 'lost or held'] as const;

/** `only TYPE`: messages of one type. */
export type MessageFilter = (typeof MESSAGE_FILTERS)[number] | `only ${string}`;
