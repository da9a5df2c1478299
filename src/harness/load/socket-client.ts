/**
 * Creates a load client that uses sockets, or the connections of a simulated cluster.
 *
 * @module
 */
import { type ClientConnection, ClientError, connect, type NodeAddress } from '../../base/client/index.ts';
import type { Access } from '../../contract/faults/controls.ts';
import type { ConnectInThread } from '../cluster-under-test.ts';
import { pause } from '../pause.ts';
import { LoadClient, type PerformedOperation, staysWithNode } from './load-client.ts';

/** A recorded operation, with additional fields for reports. */
export interface RecordedOperation extends PerformedOperation {
  /** Index of the node in the list of addresses. */
  readonly node: number;
  readonly phase: string;
  /** In an open loop: time from the moment at which the call was due until it left. Absent if it left in time. */
  readonly late_ms?: number;
}

export interface SocketClientOptions {
  readonly client: number;
  /** Increment of the client number after an unknown outcome. Must be larger than all client numbers of the run. */
  readonly clients: number;
  readonly nodes: readonly NodeAddress[];
  /** Indexes of the nodes to which the client may connect. Default: all. */
  readonly clientNodes?: readonly number[] | undefined;
  /** Set if the client leaves its node after a failure, whatever its number. */
  readonly alwaysMoves?: boolean;
  /** Position in `clientNodes` at which the client always stays. Default: its number decides. */
  readonly place?: number | undefined;
  /** Default: the client opens sockets. */
  readonly connect?: ConnectInThread | undefined;
  readonly timeoutMs: number;
  readonly phase: string;
  readonly access: Access;
  /** Set if the client reads from its own node without contacting the leader. Such reads may be stale. */
  readonly stale?: boolean;
  /** The name of its connections. The store may refuse it. */
  readonly name?: string | undefined;
  /** Closes the client's sockets. An open call then has an unknown outcome. */
  readonly signal?: AbortSignal | undefined;
  /** Returns nanoseconds since the run began. */
  readonly nowNs: () => number;
  readonly record: (operation: RecordedOperation) => void;
}

export function socketClient(options: SocketClientOptions): LoadClient {
  const { client, clients, nodes, phase, nowNs, record } = options;
  const allowed = options.clientNodes ?? [...nodes.keys()];
  const nodeAt = (place: number): number => allowed[place] ?? 0;
  return new LoadClient({
    number: client,
    nextNumber: current => current + clients,
    nodes: allowed.length,
    node: (options.place ?? client) % allowed.length,
    stays:
      options.place !== undefined || (options.alwaysMoves !== true && staysWithNode(client, allowed.length)),
    connect: place => connectTo(nodes[nodeAt(place)], options),
    sleep: pause,
    nowNs,
    record: (operation, place) => record(Object.assign(operation, { node: nodeAt(place), phase })),
  });
}

/** Resolves with null if the node accepts no connection. */
export async function connectTo(
  node: NodeAddress | undefined,
  {
    timeoutMs,
    access,
    stale = false,
    connect: connectInThread,
    signal,
    name,
  }: Pick<SocketClientOptions, 'timeoutMs' | 'access' | 'stale' | 'connect' | 'signal' | 'name'>,
): Promise<ClientConnection | null> {
  if (node === undefined || signal?.aborted === true) return null;
  let connection: ClientConnection | null = null;
  try {
    connection =
      connectInThread === undefined
        ? await connect({ ...access, ...node, timeoutMs, ...(signal && { signal }) })
        : await connectInThread(node, timeoutMs);
    if (stale) await connection?.command(['READONLY']);
    if (name !== undefined) await connection?.execute(['CLIENT', 'SETNAME', name]);
    return connection;
  } catch (error) {
    connection?.close();
    if (error instanceof ClientError) return null;
    throw error;
  }
}
