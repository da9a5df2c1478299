/**
 * What a router takes from its owner, and what it reports back.
 *
 * @module
 */
import type { Pace } from '../common/time/pace.ts';
import type { ForwardingTable } from './forwarding-table.ts';
import type { QueueLimits } from './link-queue.ts';
import type { MessageLanguage } from './message-language.ts';
import type { DropReason } from './router-link.ts';

export interface Drop {
  readonly from: number;
  readonly to: number;
  readonly reason: DropReason;
  /** Type of the lost message. Null for a whole frame, or for a type that this version does not know. */
  readonly kind: string | null;
}

export interface RouterOptions {
  readonly size: number;
  readonly seed: number;
  /** Current time of a monotonic clock, in milliseconds. */
  readonly now: () => number;
  /** Speed of time for the messages that links hold. Default: the speed of `now`. */
  readonly pace?: Pace;
  /** Minimum and maximum travel time of a message while the cluster is slowed down, so that users can see it. */
  readonly travelMs?: readonly [min: number, max: number];
  /** Runs `action` once after a delay. Returns a function that cancels it. */
  readonly schedule: (action: () => void, delayMs: number) => () => void;
  readonly limits?: QueueLimits;
  /** Default: the message types of this project's own nodes. */
  readonly language?: MessageLanguage;
  /** Table for nodes of this process that deliver frames directly. Without it, all frames pass through the router. */
  readonly forwarding?: ForwardingTable;
  /** Called for every lost message or frame. It runs on the data path, so it must be fast. */
  readonly onDrop?: (drop: Drop) => void;
  /** Called for every lost message that has an id in the trace. */
  readonly onTracedDrop?: (id: number) => void;
  /** Called after the faults of a link were changed. */
  readonly onFaults?: () => void;
}
