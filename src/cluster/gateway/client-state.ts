/**
 * State of a client connection, apart from its input and output buffers.
 *
 * @module
 */

import type { Outcome } from '../../store/engine/engine.ts';
import type { Place } from '../../store/engine/waiting/blocked-request.ts';
import { OWN_LOAD_CLIENT } from '../control/clients/own-load.ts';
import type { Segment } from './batching/segment.ts';
import type { UserAccount } from './config/users.ts';
import type { TrackedClient } from './tracking/tracked-client.ts';
import type { Transaction } from './transaction.ts';
import type { WatchedKeys } from './watched-keys.ts';

/** `off`: the client receives no replies until `on`. `skip`: the client receives no reply to the next command. */
export type ReplyMode = 'on' | 'off' | 'skip';

/** Learns what the replies do not tell: when the commands of a client enter the node, and their place in the log. */
export interface CallObserver {
  /** The gateway has read the client's next command. */
  parsed(): void;
  /** That command is one for the store, and has joined the segment. */
  queued(segment: Segment): void;
  sent(segment: Segment): void;
  settled(segment: Segment, outcome: Outcome): void;
}

/** The last three digits of a client's id are its node, so no two nodes give out the same id. */
const ID_STEP = 1000;

export const clientIdOf = (node: number, number: number): number => number * ID_STEP + node;

export const nodeOfClient = (id: number): number => id % ID_STEP;

export class ClientState {
  readonly id: number;
  /** Address of the client as `host:port`. */
  readonly address: string;
  readonly localAddress: string;
  readonly connectedAtMs: number;
  lastCommandAtMs: number;
  lastCommand = 'NULL';
  /** Number of commands that were started. */
  calls = 0;
  name = '';
  /** The database selected with SELECT. */
  database = 0;
  libraryName = '';
  libraryVersion = '';
  /** Null if the client has not authenticated yet. */
  user: UserAccount | null;
  /** Whether the client sent READONLY. This replica then answers reads from its current state. */
  readOnly = false;
  noEvict = false;
  noTouch = false;
  replyMode: ReplyMode = 'on';
  transaction: Transaction | null = null;
  /** The client's place in the queue of a blocking command such as BLPOP; null if the client is not blocked. */
  place: Place | null = null;
  watched: WatchedKeys | null = null;
  /** Null if client-side caching is off for this client. */
  tracking: TrackedClient | null = null;
  /** Only a client in the thread of its gateway has one. */
  observer: CallObserver | null = null;
  readonly subscriptions = {
    channel: new Set<string>(),
    pattern: new Set<string>(),
    shard: new Set<string>(),
  };
  /** Total length of the names in `subscriptions`. */
  subscribedBytes = 0;

  constructor(id: number, address: string, localAddress: string, user: UserAccount | null, nowMs: number) {
    this.id = id;
    this.address = address;
    this.localAddress = localAddress;
    this.user = user;
    this.connectedAtMs = nowMs;
    this.lastCommandAtMs = nowMs;
  }

  unwatch(): void {
    this.watched?.release();
    this.watched = null;
  }

  /** Number of channels and patterns. Shard channels are counted separately, as in Redis. */
  get subscriptionCount(): number {
    return this.subscriptions.channel.size + this.subscriptions.pattern.size;
  }

  /** Whether the client waits in a blocking command. */
  get isWaiting(): boolean {
    return this.place !== null;
  }

  get isListening(): boolean {
    return this.subscriptionCount + this.subscriptions.shard.size > 0;
  }

  get isTracking(): boolean {
    return this.tracking !== null;
  }

  /** Whether the client is running a CHAOS command. The reply must arrive even if the command disconnects or disturbs clients. */
  get isOperator(): boolean {
    return this.lastCommand.toLowerCase() === 'chaos';
  }

  /** False for the built-in load of the terminal UI, and while the client only logs in, or watches or controls the cluster. */
  get isApplication(): boolean {
    return this.name !== OWN_LOAD_CLIENT && !/^(?:auth|select|raft|chaos)/i.test(this.lastCommand);
  }

  get authenticated(): boolean {
    return this.user !== null;
  }
}
