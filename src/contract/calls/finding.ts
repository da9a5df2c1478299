/**
 * Data types for findings: problems in the way a program handled a fault.
 *
 * @module
 */
import type { RecordedCall } from './recorded-call.ts';

/**
 * - `sent-twice`: a command was executed but got no reply, and the client sent it again. The second execution changed
 *   the data once more.
 * - `other-answer`: a command was executed but got no reply, and the client sent it again. The second reply was
 *   different, and the program relied on it.
 * - `taken-and-lost`: a command removed data from the store, but no client received the data.
 * - `lock-overtime`: a client continued after its lock had expired, while another client held the lock.
 * - `lost-update`: a program updated a value by reading and writing it, and overwrote a concurrent write of another
 *   client.
 * - `claimed-twice`: two clients found the same key missing, and both did the work that only the first one should do.
 * - `crossed-reply`: a client stopped waiting for a late reply, kept the connection, and took this reply for that of a
 *   later call. Only `raftkv try` finds this, because the record does not show what a program does with a reply.
 * - `never-expires`: a key that normally gets an expiry time has none, because a fault happened before it was set.
 * - `half-done`: an operation failed between two writes that belong together, such as those that move an element.
 * - `window-renewed`: a script gave a key a new TTL in the last millisecond of its old one, and kept the old value.
 * - `stale-read`: a program did not see its own write, because it read from another node that may lag behind.
 * - `unconfirmed`: a write was executed, but the program never found out whether it was.
 * - `given-up`: a write was certainly not executed, and no client retried it.
 * - `reconnect-storm`: a program reconnected again and again without a delay.
 * - `retry-storm`: a program sent a rejected command again and again without a delay.
 *
 * The other kinds explain why a program failed under a fault, so only `raftkv try` and `explore` find them:
 * - `never-reloaded`: a script call got `NOSCRIPT`, and the program never loaded the script again.
 * - `never-resubscribed`: the connection of a subscriber broke, and the program never subscribed again.
 * - `never-reconnected`: writes got `READONLY` again and again on the same connection.
 * - `worker-stopped`: a call of a worker failed, and the worker never asked for work again.
 * - `missed-message`: a message was published while its subscriber was disconnected.
 * - `race`: the program failed after a call had waited for a call of another client.
 * - `process-died`: a client emitted `error` without a listener.
 * - `hang`: the program did not finish.
 * - `check-failed`: the program failed, although each of its calls got a result.
 * - `other-data`: the program retried a call and passed its checks, but left other data than without faults.
 * - `error-swallowed`: a call failed, the program went on as if it had not, and failed for the missing data.
 * - `ended-early`: the program ended without an error, with fewer writes than without faults.
 * - `error-passed-on`: a call failed, and the program failed without a retry.
 * - `flaky`: the program also fails without faults.
 *
 * They also find `cross-slot`: a Redis Cluster client sent a command whose keys are in different slots.
 */
export const FINDING_KINDS = [
  'sent-twice',
  'other-answer',
  'taken-and-lost',
  'lock-overtime',
  'lost-update',
  'claimed-twice',
  'crossed-reply',
  'never-expires',
  'window-renewed',
  'stale-read',
  'unconfirmed',
  'given-up',
  'reconnect-storm',
  'never-reloaded',
  'never-resubscribed',
  'never-reconnected',
  'worker-stopped',
  'missed-message',
  'race',
  'hang',
  'check-failed',
  'other-data',
  'error-swallowed',
  'error-passed-on',
  'flaky',
  'half-done',
  'process-died',
  'retry-storm',
  'ended-early',
  'cross-slot',
] as const;

export type FindingKind = (typeof FINDING_KINDS)[number];

export interface Finding {
  readonly kind: FindingKind;
  /**
   * `wrong`: the data or a reply proves the mistake. `risk`: no harm was done this time, or a correct design has the same
   * calls.
   */
  readonly level: 'wrong' | 'risk';
  /**
   * Set if some designs tolerate this state and others do not: says what only the program's author knows, without a full stop. For an
   * undecided finding of `raftkv try`, says what kept the search from a result.
   */
  readonly doubt?: string;
  /** Whether the client library has dropped a call. Each line of the program can show this one bug. */
  readonly isDroppedCall?: boolean;
  /** Set if only the result of the program shows a problem: no call has failed or waits, and no pattern matches. */
  readonly lacksCause?: boolean;
  /** For a failed run: the first call that differs from the runs without faults, in one sentence. */
  readonly difference?: string;
  /** Set if a known design excuses the finding: the name of this design, such as `a cache`. */
  readonly excuse?: string;
  /** The calls, the time and the fault, in one sentence. */
  readonly text: string;
  /** What happened to the data, in a few words. */
  readonly harm?: string;
  /** Advice in one sentence. */
  readonly remedy: string;
  /** Milliseconds since the recording began. */
  readonly atMs: number;
  readonly calls: readonly FindingCall[];
  /** For a finding without calls: the command and the pattern of keys at which its fault was aimed. */
  readonly aim?: Pick<FindingCall, 'names' | 'keys' | 'source'>;
}

/** A call that belongs to a finding. */
export interface FindingCall {
  /** Position of the call in the record, counted from 1. In a report of `raftkv try`, this is the line in `calls.jsonl`. */
  readonly line: number;
  /** Milliseconds since the recording began. */
  readonly atMs: number;
  readonly node: number;
  readonly connection: number;
  readonly clientName: string;
  /** The command as a user would type it. */
  readonly command: string;
  /** Name of the command in lower case. For a transaction, the names of its commands. */
  readonly names: readonly string[];
  readonly keys: readonly string[];
  readonly outcome: RecordedCall['outcome'];
  /** Reply to the client. Null if the client received no reply. */
  readonly reply: RecordedCall['reply'];
  /** The same reply as redis-cli would print it. */
  readonly told: string | null;
  /** `file:line` of the call in the program, if it is known. */
  readonly source?: string;
  /** Tells the versions of the call's script apart. Absent if the record lacks its text. */
  readonly scriptId?: string;
  /** `package/file:line`, if a library has made the call and no line of the program has led to it. */
  readonly libraryLine?: string;
  /** The line that has sent the call for `source`, if that line also sends other scripts or commands, or has passed the error on. */
  readonly wrapper?: string;
}
