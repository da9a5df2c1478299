/**
 * Data types for faults between clients and nodes.
 *
 * With any fault, a client never receives the reply to a different command. After a reply is lost, the connection stays
 * silent or is closed.
 *
 * @module
 */

/** Selects clients. An absent field selects all. Texts are patterns with the syntax of KEYS: `*`, `?`, `[…]`. */
export interface ClientPattern {
  /** Name that the client has set with CLIENT SETNAME or HELLO. */
  readonly name?: string;
  /** `host:port` of the client, or only its host. */
  readonly address?: string;
  readonly user?: string;
  /** Node to which the client is connected. */
  readonly node?: number;
}

/** Selects commands. EXEC matches as itself and as each command that it executes. */
export interface CommandPattern {
  /** Command name in lower case, or `config|set` for a subcommand. Null: every command. */
  readonly name: string | null;
  /**
   * Pattern that at least one key of the command must match, with one character per byte. Null: any command, even
   * without keys.
   */
  readonly key: string | null;
}

/** Error codes for replies. The command is only executed if the code is `TIMEOUT`. The connection closes after `UNBLOCKED`. */
export const ERROR_CODES = [
  'CLUSTERDOWN',
  'TIMEOUT',
  'LOADING',
  'READONLY',
  'OOM',
  'MOVED',
  'UNBLOCKED',
] as const;

/** `CLUSTERDOWN`, `TIMEOUT`, `LOADING`, `READONLY`, `OOM`, `MOVED` or `UNBLOCKED`. */
export type ErrorCode = (typeof ERROR_CODES)[number];

/**
 * The first key of a call that has a TTL ends, while the call waits:
 * - `expire`: the key is gone when the call runs.
 * - `last-moment`: the call finds the key with a TTL of 0.
 * - `takeover`: the key is gone, and the call waits until another client has stored it again. A call that is no DEL waits for half a second,
 *   in which another client may take the lock and free it.
 */
const EXPIRY_EVENTS = ['expire', 'last-moment', 'takeover'] as const;

export type ExpiryEvent = (typeof EXPIRY_EVENTS)[number];

/**
 * Events that begin at a call:
 * - `break-others`, `silence-others`: all other connections close or go silent, and the call is executed.
 * - `cut-message`: the call is executed, and each other subscriber gets half of its next message before its connection closes.
 * - `outage`: all connections close before the call, and new ones are refused for a moment.
 * - `long-outage`: the same for some seconds and at all nodes, as during a restart or a failover.
 * - `loading`: the connections stay open, and commands get `-LOADING` for a moment.
 * - `noscript`: all connections close before the call, and the script cache is empty, as after a restart.
 * - `readonly`: the open connections lead to a replica from now on.
 * - `second-request`: a hook holds the call and starts its test a second time, until that has made the same call. The gateway ignores it.
 * - `crash`, `evict`, `rollback`, `rollback-batch`, `replica`: the call waits until `raftkv try` has acted.
 */
export const CALL_EVENTS = [
  'break-others',
  'silence-others',
  'cut-message',
  'outage',
  'long-outage',
  'loading',
  'noscript',
  'readonly',
  'second-request',
  'crash',
  'evict',
  'rollback',
  'rollback-batch',
  'replica',
  ...EXPIRY_EVENTS,
] as const;

export type CallEvent = (typeof CALL_EVENTS)[number];

/** The time for which an event keeps the store from its clients. The long outage outlasts the 5 s for which job queues block. */
export const EVENT_MS: Readonly<Partial<Record<CallEvent, number>>> = {
  outage: 200,
  'long-outage': 8_000,
  loading: 1_000,
};

/** Name of the connection over which `raftkv try` changes keys as a fault, or a test writes its markers. Faults and the record leave its commands out. */
export const OPERATOR_NAME = 'raftkv-try-operator';

/**
 * `raftkv try` stores the old values for a lagging replica under keys with this prefix. While a fault names these keys, the held reads of
 * its clients use them.
 */
export const STALE_PREFIX = 'raftkv-try-stale:';

export type ClientEffect =
  /**
   * The call waits until another connection has sent a command that matches `until` and the clients have gone quiet, but at most
   * `withinMs` for that command. Without `until`, the call waits for `withinMs`, or until the fault ends.
   */
  | {
      readonly kind: 'hold';
      readonly until: CommandPattern | null;
      /** Waits for the matching command with this number, counted from the start of the fault. No wait if that one has run already. */
      readonly untilPlace?: number;
      readonly withinMs: number | null;
      /** A hook holds the call inside the client library, so that other requests can use its connection. The gateway ignores the fault. */
      readonly inClient?: true;
    }
  | { readonly kind: 'cause'; readonly event: CallEvent }
  /** The call waits while `raftkv try` runs this line of the command language. */
  | { readonly kind: 'run'; readonly line: string }
  /** The node executes the command and all that the client has sent behind it, and closes the connection before any of their replies. */
  | { readonly kind: 'lose-packet' }
  /**
   * The node executes the command but does not reply. The connection then stays silent, and further commands on it are
   * not executed.
   */
  | { readonly kind: 'lose-reply' }
  /** The node neither executes the command nor replies. The connection then stays silent, or is closed if `closes` is set. */
  | { readonly kind: 'lose-command'; readonly closes?: true }
  /** The node executes the command and closes the connection before, after or in the middle of the reply. */
  | { readonly kind: 'break'; readonly at: 'before' | 'after' | 'amid' }
  /** All data is held in both directions until the fault ends, and then delivered. */
  | { readonly kind: 'silence' }
  /** Replies arrive later by `delayMs`. */
  | { readonly kind: 'delay'; readonly delayMs: number }
  /** Replies arrive at most at this speed. */
  | { readonly kind: 'slow'; readonly bytesPerSecond: number }
  | { readonly kind: 'error'; readonly code: ErrorCode }
  /** New connections are closed immediately. Existing connections stay open. */
  | { readonly kind: 'no-connections' };

/** Parameters of a new fault. */
export interface ClientFaultRequest {
  readonly clients: ClientPattern;
  /** Null for an effect on the whole connection (`silence`, `delay`, `slow`, `no-connections`). */
  readonly commands: CommandPattern | null;
  readonly effect: ClientEffect;
  /** Number of times the fault takes effect, counted over all nodes of a process. Null: no limit. */
  readonly next: number | null;
  /** Number of matching commands to skip before the fault takes effect. Only if `next` is 1. Default: none. */
  readonly after?: number;
  /** Probability that the fault affects a matching command. */
  readonly probability: number;
  /** Duration of the fault. Null: until it is healed. */
  readonly forMs: number | null;
}

export interface ClientFault extends ClientFaultRequest {
  /** Unique in the cluster. */
  readonly id: number;
  /** Milliseconds since the epoch. */
  readonly setAtMs: number;
}

export const startsSecondRequest = ({ effect }: ClientFaultRequest): boolean =>
  effect.kind === 'cause' && effect.event === 'second-request';

export const isLongOutage = ({ effect }: ClientFaultRequest): boolean =>
  effect.kind === 'cause' && effect.event === 'long-outage';

/** Whether a hook inside the client library carries out the fault. */
export const isInClient = (fault: ClientFaultRequest): boolean =>
  startsSecondRequest(fault) || (fault.effect.kind === 'hold' && fault.effect.inClient === true);

/** Returns null for a fault that ends no TTL. */
export const expiryOf = ({ effect }: ClientFaultRequest): ExpiryEvent | null =>
  EXPIRY_EVENTS.find(event => effect.kind === 'cause' && effect.event === event) ?? null;
