/**
 * Types for the communication about clients between the runtime and a node's gateway.
 *
 * @module
 */

import type { ClientFault, ClientPattern } from '../../../contract/calls/client-fault.ts';
import type { CallOutcome, RecordedCall, RecordedConnection } from '../../../contract/calls/recorded-call.ts';
import type { RecordedReply } from '../../../contract/calls/recorded-reply.ts';
import type { ConnectedClient } from './client-api.ts';

/** Shared counters, each a 32-bit integer. */
export interface SharedCounts {
  /** Remaining number of times the fault takes effect, from `next`. */
  readonly left: SharedArrayBuffer;
  readonly hits: SharedArrayBuffer;
  /** Reserved effects, which are returned to `left` if the command is not executed after all. */
  readonly pending: SharedArrayBuffer;
  /** Number of random decisions so far. */
  readonly draws: SharedArrayBuffer;
  /** 1 once a fault of whole connections, which counts no hits, has affected a connection. */
  readonly touched: SharedArrayBuffer;
  /** Number of calls that have passed a held call, from the awaited one on. Negative after the wait for that call has timed out. */
  readonly passed: SharedArrayBuffer;
  /** Number of calls that matched the pattern that a held call waits for. */
  readonly matched: SharedArrayBuffer;
}

/** A fault with counters that all gateways of a process share. */
export interface SharedClientFault {
  readonly fault: ClientFault;
  readonly counts: SharedCounts;
  /** Seed for the random decisions. With the same seed, the first, second, … decision is the same in every run. */
  readonly seed: number;
}

/** Methods of a gateway that the runtime may call. */
export interface NodeClients {
  /** Replaces all faults. If a removed fault has lost a command or reply on a connection, that connection is closed. */
  setClientFaults(faults: readonly SharedClientFault[]): void;
  clients(): readonly ConnectedClient[];
  /** Closes connections and returns their number. */
  disconnectClients(which: ClientPattern): number;
  /**
   * Cancels everything that clients have started but not finished, and resets the settings that they changed with
   * CONFIG. Connections and subscriptions stay.
   */
  resetClients(): Promise<void>;
  /** Starts or stops the reporting of calls. */
  recordCalls(isOn: boolean): void;
  /** Reports this mark after the reports of all replies so far. */
  markCalls(mark: number): void;
}

/**
 * Report of a gateway, sent while calls are being recorded or when a fault takes effect. Connections and calls have the
 * gateway's own numbers.
 */
export type CallReport =
  | { readonly kind: 'asked'; readonly call: number; readonly event: RecordedCall }
  | { readonly kind: 'told'; readonly call: number; readonly ending: CallEnding }
  | { readonly kind: 'connection'; readonly event: RecordedConnection }
  | { readonly kind: 'marked'; readonly mark: number }
  /** Text for the event log. Sent even if no calls are being recorded. */
  | { readonly kind: 'struck'; readonly text: string };

/** Result of a call. */
export interface CallEnding {
  readonly outcome: CallOutcome;
  readonly reply: RecordedReply | null;
  readonly told: string | null;
  readonly toldAtMs: number | null;
  readonly fault: number | null;
  readonly index?: number;
  readonly term?: number;
  readonly protocol?: 2 | 3;
}
