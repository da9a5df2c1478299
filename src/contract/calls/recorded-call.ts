/**
 * Recorded commands and replies of client connections.
 *
 * @module
 */
import type { EntryPosition } from '../../store/raft/types/decision.ts';
import type { RecordedReply } from './recorded-reply.ts';

/**
 * `done`: the command was executed, even if the reply is an error. `refused`: the command was certainly not executed,
 * and the client was informed. `unknown`: the command may have been executed, or may still be executed. `not-executed`:
 * a fault kept the command from the store, or the client disconnected before it started. `queued`: MULTI has queued the
 * command; the outcome is that of the EXEC on the same connection.
 */
export type CallOutcome = 'done' | 'refused' | 'unknown' | 'not-executed' | 'queued';

interface OnConnection {
  /** Milliseconds since the epoch. */
  readonly atMs: number;
  readonly node: number;
  /** Number of the connection. Unique in the cluster, even after nodes restart. */
  readonly connection: number;
  /** Empty if the client has not set a name. */
  readonly clientName: string;
  readonly user: string;
}

export interface CallHold {
  readonly fault: number;
  readonly forMs: number;
  /** Whether the call that the fault waited for went first. */
  readonly isOvertaken: boolean;
  /** Number of commands that went first, from the awaited one on. */
  readonly overtakers?: number;
}

/** The place of a call among the others of its program, as a hook inside the client library has seen it. */
export interface CallOrigin {
  readonly process: string;
  readonly id: string;
  /** Ids of the latest calls that the program had made on its way to this one. */
  readonly after: readonly string[];
  /** Id of the latest call whose reply the program had waited for. */
  readonly awaited?: string;
  /** Whether the call belongs to the transaction or pipeline of the call before it. */
  readonly joinsBatch: boolean;
}

export interface RecordedCall extends OnConnection {
  readonly kind: 'call';
  readonly database: number;
  /** Command name and arguments, with one character per byte (latin1). Long arguments are truncated. */
  readonly args: readonly string[];
  /** Original length of each argument in bytes. */
  readonly lengths: readonly number[];
  readonly outcome: CallOutcome;
  /** The reply as data, truncated if it is long. Null if the client did not receive the complete reply. */
  readonly reply: RecordedReply | null;
  /** The same reply as redis-cli would print it. */
  readonly told: string | null;
  readonly toldAtMs: number | null;
  /** Id of the client fault that affected the call. */
  readonly fault: number | null;
  /** Present if a fault held the call back. `atMs` is then the time at which the call went on. */
  readonly held?: CallHold;
  /** `file:line` of the call in the program. Only `raftkv try` knows it, for some client libraries. */
  readonly source?: string;
  /** The lines of the program that have led to `source`, the innermost first. */
  readonly callers?: readonly string[];
  /** The innermost of `source` and `callers` that is a line of a test. */
  readonly testLine?: string;
  /** `package/file:line`, if a library has made the call and no line of the program has led to it. */
  readonly libraryLine?: string;
  /** The line that has sent the call for `source`, if that line also sends other scripts. */
  readonly wrapper?: string;
  /** The request, task or thread that made the call, such as `request 2 (POST /pay)`. Only a hook knows it. */
  readonly request?: string;
  readonly origin?: CallOrigin;
  /** Present if the set-up or the clean-up of a test made the call. */
  readonly isFixture?: true;
  /** Present if the process has sent an HTTP response after this call. Only a hook knows it. */
  readonly precedesHttpResponse?: true;
  /** Present if such a response had an error status. */
  readonly precedesHttpError?: true;
  /** Text of the script of an EVALSHA, if the judge knows it only from another run. */
  readonly cachedScript?: string;
  /** Index of the log entry with which the command was executed. */
  readonly index?: number;
  /** Term of that entry. Absent if the command has only read the state after the entry. */
  readonly term?: number;
  /** Protocol in which another server has replied. Absent if this store has replied. */
  readonly protocol?: 2 | 3;
}

/** Returns the log entry that holds the call; null: none is known. */
export const entryOfCall = ({ index = 0, term }: RecordedCall): EntryPosition | null =>
  index === 0 || term === undefined ? null : { index, term };

/** Equal for calls of one request on one connection. Without a hook, a connection counts as one request. */
export const actorOf = ({ connection, request = '' }: RecordedCall): string => `${connection} ${request}`;

export interface RecordedConnection extends OnConnection {
  readonly kind: 'opened' | 'closed';
  /** `host:port` of the client. */
  readonly address: string;
  /** Side that closed the connection. */
  readonly by?: 'client' | 'node' | 'fault';
  /** An error that the server sent before it received a command, as Redis does when it has no free connection. */
  readonly refusal?: string;
}

/** Events in the order in which they began. */
export type RecordedEvent = RecordedCall | RecordedConnection;
