/**
 * Operations on the clients of a running cluster, as a part of `ClusterControl`.
 *
 * @module
 */

import type { ClientFault, ClientFaultRequest, ClientPattern } from '../../../contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../../contract/calls/recorded-call.ts';
import type { EntryTimes } from '../status/log-times.ts';
import type { ClientsStatus } from './client-api.ts';
import type { CallLife, RecentList } from './recent-calls.ts';

/** Controls faults, connections and recordings between clients and their nodes. */
export interface ClientsControl {
  /** Sets a fault. Resolves when every running node has it. */
  add(request: ClientFaultRequest): Promise<ClientFault>;
  /** Ends one fault, or all faults. Connections on which these faults lost a command or reply are closed. */
  heal(fault?: number): Promise<void>;
  /** Closes connections. Resolves with the number of closed connections. */
  disconnect(which: ClientPattern): Promise<number>;
  status(): Promise<ClientsStatus>;
  /** Starts to record calls and deletes the previous record. */
  record(): Promise<void>;
  /** @throws ControlError `refused` if no calls are being recorded */
  calls(): Promise<readonly RecordedEvent[]>;
  /** Starts or stops counting the writes of each key. */
  watchWrites?(isOn: boolean): void;
  /** Returns the number of writes for each key; null: a host has not counted them. */
  writesOf?(keys: readonly string[]): Promise<readonly number[] | null>;
  /** Counts a command of the library or of the command language. The gateways count those of Redis clients. */
  countWrite?(words: readonly string[]): void;
  /** Returns whether a client of this host has sent a write since the start. */
  hasWrites?(): boolean;
  /** Returns calls of the last minutes. Recording starts with the first request. Absent if several hosts would have to reply. */
  recent?(count: number): Promise<RecentList>;
  /** Returns null if the call is not known (any more). */
  life?(id: number): Promise<CallLife | null>;
  /** Returns which nodes have a committed entry, and since when. Without a term, the reports of the commit decide it. */
  entryTimes?(index: number, term: number | undefined): Promise<EntryTimes | null>;
}
