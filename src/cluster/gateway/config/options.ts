/**
 * The options with which a gateway starts.
 *
 * @module
 */

import { DEFAULT_LIMITS, type Limits, type StoreLimit } from '../../../store/kv/limits.ts';
import type { SharedCertificates } from '../../common/certificates/shared-certificates.ts';
import type { SystemFacts } from '../../common/threads/system-facts.ts';
import type { CallReport } from '../../control/clients/node-clients.ts';
import type { BackupSource } from '../../node-worker/backups.ts';
import type { OtherGateways, Sharing } from '../../node-worker/node-gateway.ts';
import { DEFAULT_PARSER_LIMITS, type ParserLimits } from '../resp/limits.ts';
import type { UserAccount } from './users.ts';

/** Sizes are in bytes unless the name says otherwise. Each limit describes what happens above it. */
export interface GatewayLimits {
  /** Maximum number of connections. Further clients receive `max number of clients reached`, and their connections are closed. */
  readonly clients: number;
  /** Above these limits the client receives a protocol error, and its connection is closed. */
  readonly parser: ParserLimits;
  /** Above these limits the command receives an error. */
  readonly sizes: Limits;
  /** Maximum number of commands in a segment. A longer pipeline is executed in several segments. */
  readonly segmentCommands: number;
  readonly segmentBytes: number;
  /** A batch is closed when it reaches this size. Its last segment can exceed the size. */
  readonly batchBytes: number;
  /** Maximum number of batches in flight. Later segments wait in the gateway and form larger batches. */
  readonly batchesInFlight: number;
  /**
   * Maximum size of the commands of all connections that are accepted but not answered. Above it, commands receive `-OOM` and are not
   * executed.
   */
  readonly inFlightBytes: number;
  /** Maximum size of the unparsed input of one connection. Above it, the gateway stops reading the socket. */
  readonly inputBytes: number;
  /** Limit for the input and the queued transactions of all connections together. Beyond it, the gateway closes connections that hold much of it. */
  readonly totalInputBytes: number;
  /** Size of the unread replies of one connection above which the gateway executes no more of its commands. */
  readonly outputHighBytes: number;
  /**
   * Size of the unread replies above which the gateway closes the connection. One huge reply to a client that does not read can exceed it.
   * The same limit holds for the commands that a client sends while it reads no replies. Further commands receive one `-OOM`.
   */
  readonly outputLimitBytes: number;
  /** Size of the unread messages above which the gateway disconnects a subscriber. */
  readonly subscriberLimitBytes: number;
  /** A subscriber is also disconnected if it stays above this size for `outputStallMs`. */
  readonly subscriberSoftLimitBytes: number;
  /** Time after which a client is disconnected if it reads nothing of a waiting reply. */
  readonly outputStallMs: number;
}

export const DEFAULT_GATEWAY_LIMITS: GatewayLimits = {
  clients: 10_000,
  parser: DEFAULT_PARSER_LIMITS,
  sizes: DEFAULT_LIMITS,
  segmentCommands: 1024,
  segmentBytes: 1024 * 1024,
  batchBytes: 1024 * 1024,
  batchesInFlight: 256,
  inFlightBytes: 256 * 1024 * 1024,
  inputBytes: 256 * 1024,
  totalInputBytes: 512 * 1024 * 1024,
  outputHighBytes: 1024 * 1024,
  outputLimitBytes: 256 * 1024 * 1024,
  subscriberLimitBytes: 32 * 1024 * 1024,
  subscriberSoftLimitBytes: 8 * 1024 * 1024,
  outputStallMs: 60_000,
};

/** A node with the address that clients use. */
export interface NodeEndpoint {
  readonly node: number;
  readonly host: string;
  readonly port: number;
  /** False if the node does not answer at the moment. Undefined if there is no sign of a problem. */
  readonly isUp?: boolean;
  /** Whether clients may be sent to the node. Undefined: if it is up. */
  readonly canServe?: boolean;
  /** The address on which the node listens, if `host` is only the address that one client uses. */
  readonly listensOn?: string;
}

export interface GatewayOptions {
  readonly system: SystemFacts;
  /** Number of this node. */
  readonly node: number;
  readonly host: string;
  /** Address on which the port opens. Default: `host`. */
  readonly listen?: string | undefined;
  /**
   * Host name or address that clients receive for nodes that listen on all addresses of their machine. Default: the address to which the
   * client connected.
   */
  readonly announcedHost?: string;
  /** 0 selects any free port. */
  readonly port: number;
  /** All members of the cluster including this node, for the CLUSTER commands. The array is updated in place. */
  readonly nodes: readonly NodeEndpoint[];
  /** Whether followers reply with `-MOVED` instead of forwarding commands. Default: false. */
  readonly redirect?: boolean;
  /** The database in which clients begin. Default: 0. */
  readonly firstDatabase?: number;
  /** False if this node presents itself as a standalone Redis: a master without replicas that refuses CLUSTER. Default: true. */
  readonly cluster?: boolean;
  /** Name of the master in SENTINEL. Default: `mymaster`. */
  readonly sentinelName?: string;
  readonly hasSentinelPort?: boolean;
  /** The first value of `notify-keyspace-events`. */
  readonly keyEvents?: string | undefined;
  /** Whether reads use the leader's lease instead of ReadIndex. Default: false. */
  readonly leaseReads?: boolean;
  /** Time for which the engine tries to execute a request. */
  readonly requestTimeoutMs?: number;
  /** Default: no users. The gateway then requires no password and listens only on loopback addresses. */
  readonly users?: readonly UserAccount[];
  /** Whether acknowledged writes survive the end of the server. Default: true. */
  readonly isDurable?: boolean;
  /** Whether the store imitates a Redis for tests, and so accepts SAVE in memory. Default: false. */
  readonly isThrowaway?: boolean;
  /** Whether a requested snapshot removes deleted values from the disk. Default: false. */
  readonly purgesLog?: boolean;
  /** Default: connections are not encrypted. */
  readonly tls?: SharedCertificates;
  /** Set for the control port, whose `nodes` are empty: the number of nodes in the cluster. */
  readonly controlledNodes?: number;
  readonly limits?: Partial<GatewayLimits>;
  /**
   * Connection to the gateways of the other nodes, for commands such as PUBLISH that concern the clients of all nodes. Default: there are
   * no other gateways.
   */
  readonly others?: OtherGateways;
  /** Receives the commands and replies of clients while they are recorded. Default: recording is not possible. */
  readonly reportCalls?: (reports: readonly CallReport[]) => void;
  /** Source of snapshots for RAFT BACKUP. Default: none. */
  readonly backups?: BackupSource;
  /** Default: no limit. */
  readonly dataLimit?: StoreLimit;
  /** Decides whether a small batch of writes waits for the clients that were just answered. Default: no batch waits. */
  readonly sharing?: Sharing;
  /** Returns the size of all keys and values. Default: 0, unknown. */
  readonly dataBytes?: () => number;
  /** The pulse by which the gateway notices a freeze of its process. Default: that of its own thread. */
  readonly pulse?: SharedArrayBuffer | undefined;
  /** Called at each step of closing a connection. */
  readonly onClosing?: () => void;
  /** Called with messages for the operator, such as wrong passwords. Default: the messages are dropped. */
  readonly notify?: (text: string) => void;
}
