/**
 * The client interface of a node. The gateway implements this interface.
 *
 * @module
 */

import type { CallDurations } from '../../contract/status/durations.ts';
import type { GatewayCounters } from '../../contract/status/status.ts';
import type { Engine } from '../../store/engine/engine.ts';
import type { StoreLimit } from '../../store/kv/limits.ts';
import type { GatewayMessage } from '../../store/node/environment.ts';
import type { ClusterAction, ConnectionAnswer } from '../common/actions/action.ts';
import type { CertificateState } from '../common/certificates/shared-certificates.ts';
import type { SystemFacts } from '../common/threads/system-facts.ts';
import type { CallReport, NodeClients } from '../control/clients/node-clients.ts';
import type { ClusterHandle } from '../control/handle.ts';
import type { NodeAddress, NodeSpec } from '../control/node-protocol.ts';
import type { BackupSource } from './backups.ts';

export interface NodeGateway {
  /** Port on which clients can connect. */
  readonly port: number;
  readonly clientCount: () => number;
  readonly counters: () => GatewayCounters;
  readonly durations: () => CallDurations;
  readonly clients: NodeClients;
  /** @param onSent called when the command of a call enters the node */
  readonly connection: (
    action: ClusterAction<'connection'>,
    onSent?: (isWrite: boolean) => void,
  ) => Promise<ConnectionAnswer>;
  readonly setCertificates: (state: CertificateState) => void;
  /** While true, clients can connect, but the node neither reads their commands nor replies. */
  hold(isHeld: boolean): void;
  /** Call this before each turn of the node, and with true after it. */
  lookForFreeze(hasWorked: boolean): void;
  /** Takes no new work, and waits up to `limitMs` for the work in flight. Resolves with the commands of the unresolved pops. */
  drain(limitMs: number, graceMs: number): Promise<readonly string[]>;
  /** After `drain`, waits up to `limitMs` for the clients that read their replies slowly. */
  sendReplies(limitMs: number): Promise<void>;
  /** Closes the connections of applications after their replies in flight, and returns their number. */
  dismissClients(): number;
  /** While the disk is full, the gateway lets no client cache a reply. */
  setDiskFull(isFull: boolean): void;
  /** Returns the commands of the unresolved pops, and the ids of those that are in the log. */
  unresolved(): { readonly commands: readonly string[]; readonly waits: readonly number[] };
  /** Takes work again after `drain`. */
  reopen(): Promise<void>;
  /** Closes the port and all connections immediately. */
  close(): Promise<void>;
}

/** Exchanges messages with the gateways of the other nodes. The links may lose messages. */
export interface OtherGateways {
  /**
   * Sends a message once to all other nodes.
   * @returns the message number that the replies will carry, and the nodes to which the message was sent; null if the
   *   node has stopped
   */
  broadcast(bytes: Uint8Array): { readonly number: number; readonly to: readonly number[] } | null;
  answer(message: GatewayMessage, bytes: Uint8Array): void;
  /** Sets the listener for messages. A new listener replaces the previous one. */
  listen(listener: (message: GatewayMessage) => void): void;
}

/** The decision whether writes wait for each other, so that they share a round of messages and syncs. */
export interface Sharing {
  isOn(): boolean;
  /** @param isPrompt whether the client has called right after its last reply */
  countCall(isPrompt: boolean): void;
}

export interface GatewayContext {
  readonly engine: Engine;
  readonly spec: NodeSpec;
  readonly system: SystemFacts;
  /** Addresses of the nodes. The array is updated in place. */
  readonly addresses: readonly NodeAddress[];
  /** Access to the whole cluster, for operator commands. */
  readonly admin: Pick<ClusterHandle, 'execute' | 'status'>;
  readonly others: OtherGateways;
  /** Receives the commands and replies of clients while they are being recorded. */
  readonly reportCalls: (reports: readonly CallReport[]) => void;
  readonly backups: BackupSource;
  readonly dataLimit: StoreLimit;
  readonly sharing: Sharing;
  /** Current size of all keys and values in bytes. */
  readonly dataBytes: () => number;
  /** Lets the node send its heartbeats while thousands of connections close at once. */
  readonly onClosing: () => void;
  /** Reports a message to the operator of the server. */
  readonly report: (text: string) => void;
}

/** Resolves when the port is open. @throws an error with the code `port-in-use` that names the port */
export type OpenNodeGateway = (context: GatewayContext) => Promise<NodeGateway>;
