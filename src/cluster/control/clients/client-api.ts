/**
 * Interface of `cluster.clients`: operations on the clients of a cluster.
 *
 * @module
 */
import type { ClientFault, ErrorCode } from '../../../contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../../contract/calls/recorded-call.ts';

/** Selects the clients that a fault affects. Names, addresses and users are patterns with the syntax of KEYS. */
export interface ClientSelection {
  readonly name?: string;
  readonly address?: string;
  readonly user?: string;
  readonly node?: number;
  /** Duration of the fault. Default: until `heal`. */
  readonly forMs?: number;
}

/** Selects the commands that a fault affects. */
export interface CommandSelection extends ClientSelection {
  /** Command name, such as `LPUSH` or `CONFIG SET`. Default: every command. */
  readonly command?: string;
  readonly key?: string;
  /** Number of commands to affect. Default: all. */
  readonly next?: number;
  /** Affects only a single command instead of `next`. 4 means the fourth matching command from now on. */
  readonly nth?: number;
  /** Probability that the fault affects a matching command. Default: 1. */
  readonly probability?: number;
}

export interface ConnectedClient {
  readonly node: number;
  /** Id of the client, as in CLIENT LIST. */
  readonly id: number;
  readonly name: string;
  readonly address: string;
  readonly user: string;
  readonly database: number;
  readonly connectedAtMs: number;
  readonly lastCommandAtMs: number;
  /** Name of the last command in lower case. */
  readonly lastCommand: string;
  /** Number of commands since the client connected. */
  readonly calls: number;
  /**
   * `waits`: the client waits in a blocking command. `silent`: a fault has lost a command or reply, and the client
   * receives nothing more.
   */
  readonly state: 'idle' | 'busy' | 'waits' | 'listens' | 'held' | 'silent';
  /** Ids of the faults that can affect this client. */
  readonly faults: readonly number[];
  /** The call that a fault holds back, if there is one. */
  readonly heldCall?: HeldCall;
}

export interface HeldCall {
  readonly fault: number;
  /** The command with its name in lower case. For EXEC, the commands of the transaction follow. */
  readonly commands: readonly { readonly name: string; readonly keys: readonly string[] }[];
}

export interface ClientFaultStatus extends ClientFault {
  /** Number of times the fault has taken effect on this host. */
  readonly hits: number;
  /** Remaining number of `next`. Null: no limit. */
  readonly left: number | null;
  /** Present if the call that a `hold` fault waits for has come. */
  readonly isOvertaken?: true;
}

export interface ClientsStatus {
  readonly clients: readonly ConnectedClient[];
  readonly faults: readonly ClientFaultStatus[];
  /** The ids of the faults that have affected no client, also those that have ended. Absent if there are none. */
  readonly unused?: readonly number[];
}

/** Sets and ends faults. Each fault method resolves with the id of the fault once every node has received it. */
export interface ClientControl {
  /** The node executes the command, but the client receives no reply, neither for this command nor later on this connection. */
  loseReply(which: CommandSelection): Promise<number>;
  /**
   * The node does not execute the command, and the client receives no reply, neither for this command nor later on this
   * connection.
   */
  loseCommand(which: CommandSelection): Promise<number>;
  /** The node executes the command and closes the connection before, after or in the middle of the reply. Default: before. */
  breakConnection(which: CommandSelection & { readonly at?: 'before' | 'after' | 'amid' }): Promise<number>;
  /** Delays replies by `delayMs`. */
  delay(which: CommandSelection & { readonly delayMs: number }): Promise<number>;
  /** Limits the speed of replies in bytes per second. */
  slow(which: ClientSelection & { readonly bytesPerSecond: number }): Promise<number>;
  /**
   * Holds all data in both directions until the fault ends, then delivers it. If a command is given, this starts with
   * that command.
   */
  silence(which?: CommandSelection): Promise<number>;
  /** Replies with an error. The command is only executed if the code is `TIMEOUT`. */
  refuse(which: CommandSelection & { readonly code: ErrorCode }): Promise<number>;
  /** Closes new connections immediately. */
  refuseConnections(which?: ClientSelection): Promise<number>;
  /** Closes connections now. Resolves with the number of closed connections. */
  disconnect(which?: ClientSelection): Promise<number>;
  /** Ends one fault, or all faults. Connections on which a command or reply was lost are closed. */
  heal(fault?: number): Promise<void>;
  list(): Promise<ClientsStatus>;
  /** Starts to record calls and deletes the previous record. */
  record(): Promise<void>;
  /** Returns the calls recorded so far. */
  calls(): Promise<readonly RecordedEvent[]>;
}
