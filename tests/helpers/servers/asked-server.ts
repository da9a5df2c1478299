/**
 * Runs a real server for the duration of one function, together with a client of its cluster.
 *
 * @module
 */
import { ClusterClient, plain } from '../../../src/base/client/index.js';
import { type Server, startServer, type Workspace } from '../serve.js';

/** Sends one command with a client that finds the right node. */
export type Ask = (...args: string[]) => Promise<ReturnType<typeof plain>>;

export interface AskedServerOptions {
  readonly place: Workspace;
  readonly portStart: number;
  readonly nodes: number;
  /** Data directory. Default: that of the workspace. */
  readonly data?: string;
}

/** Starts `raftkv serve`, runs `use`, and ends the server with SIGINT. */
export async function withAskedServer(
  { place, portStart, nodes, data = place.data }: AskedServerOptions,
  use: (ask: Ask, server: Server) => Promise<void>,
): Promise<void> {
  const server = await startServer([place.config, '--data', data, '--nodes', String(nodes)]);
  const addresses = Array.from({ length: nodes }, (_, node) => ({
    host: '127.0.0.1',
    port: portStart + node,
  }));
  const client = new ClusterClient({ nodes: addresses, timeoutMs: 5_000, deadlineMs: 10_000 });
  try {
    await use(async (...args) => plain(await client.command(args)), server);
  } finally {
    client.close();
    await server.end('SIGINT');
  }
}
