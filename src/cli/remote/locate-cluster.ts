/**
 * Finds the running cluster that a command is meant for: by its config file, by its first port, or by the address of one node.
 *
 * @module
 */
import { existsSync, statSync } from 'node:fs';
import type { Command } from 'commander';
import { ClientError, controlPortsOf, findNode, type NodeAddress, plain } from '../../base/client/index.ts';
import { clientAccess } from '../../base/config/client-access.ts';
import { type ClusterConfig, controlEndpointsOf, DEFAULT_CONFIG } from '../../base/config/cluster-config.ts';
import { InvalidOperation } from '../../base/console/cli-error.ts';
import { addressOf, configOf, configPathOf, wholeNumber } from '../../flags/arguments.ts';
import { explained, type LocatedCluster } from './connection.ts';
import { isClusterStatus, parseStatus } from './gateway-status.ts';

export interface LocationFlags {
  readonly config?: string;
  readonly port?: number;
  readonly connect?: string;
}

const STATUS_TIMEOUT_MS = 5_000;
/** Without a config, the timeout of the cluster is unknown. Its reply should still arrive. */
const UNKNOWN_RPC_TIMEOUT_MS = 10_000;

export const withLocationOptions = (command: Command): Command =>
  command
    .option('--config <file>', 'config file of the cluster, the same as the first argument')
    .option('--port <port>', 'first port of a cluster that was started with --port', wholeNumber(1, 65_535))
    .option('--connect <host:port>', 'address of any node of the cluster');

/**
 * Separates the optional config file from the words of an operation. A file may have the name of an operation, as `matrix` has.
 *
 * @param isOperation whether a word begins an operation
 */
export function splitConfig(
  words: readonly string[],
  isOperation: (word: string) => boolean,
): { readonly path: string | undefined; readonly words: readonly string[] } {
  const [first = '', ...rest] = words;
  const isFile = existsSync(first) && !statSync(first).isDirectory();
  const isFollowed = isOperation(rest[0] ?? '');
  const isPath = isOperation(first) ? isFile && isFollowed : isFile || isFollowed || /^\S*[./:]/.test(first);
  return isPath ? { path: first, words: rest } : { path: undefined, words };
}

/** @throws InvalidOperation for flags that contradict each other, OperationFailed if no server replies */
export async function locateCluster(path: string | undefined, flags: LocationFlags): Promise<LocatedCluster> {
  const file = configPathOf(path, flags.config);
  if (flags.connect !== undefined) {
    if (file !== undefined) throw new InvalidOperation('--connect and a config file cannot both be given');
    if (flags.port !== undefined) throw new InvalidOperation('--connect and --port cannot both be given');
    const { host, port } = addressOf(flags.connect);
    // ./config.txt is not read, because its password belongs to another cluster.
    return discover({
      ...DEFAULT_CONFIG,
      servers: [host],
      portStart: port,
      rpcTimeoutMs: UNKNOWN_RPC_TIMEOUT_MS,
    });
  }
  const { config } = configOf(file);
  return flags.port === undefined ? config : discover({ ...config, portStart: flags.port });
}

/** Asks the cluster for its addresses. If the node at the first port is down, the control port answers. */
const discover = (config: ClusterConfig): Promise<LocatedCluster> =>
  explained(async () => {
    const access = clientAccess(config, process.env);
    const ask = (nodes: readonly NodeAddress[]) =>
      findNode({ ...access, nodes, question: ['RAFT', 'STATUS'], withinMs: STATUS_TIMEOUT_MS });
    const named = config.servers.map(host => ({ host, port: config.portStart }));
    const answer = await ask(named).catch(async (error: unknown) => {
      if (error instanceof ClientError && error.replyCode === 'NOPERM') return null;
      const found = await ask(controlEndpointsOf(config)).catch(() => null);
      const status = found === null ? null : parseStatus(String(plain(found.reply)));
      const hasPort = status !== null && isClusterStatus(status) && status.nodes.some(isAt(config.portStart));
      if (found === null || !hasPort) throw error;
      return found;
    });
    // Only an admin may read the status. Another user can still work with keys at the given address.
    if (answer === null) return { ...config, reported: { nodes: named, control: [] } };
    const { node, reply } = answer;
    const status = parseStatus(String(plain(reply)));
    const control = isClusterStatus(status) ? await controlPortsOf(status, access) : [];
    // Behind a tunnel, the addresses in the status lead nowhere, or to another cluster. Only the given address is used then.
    const members = isClusterStatus(status) && control.length > 0 ? status.nodes : [];
    const nodes = members
      .filter(({ state }) => state !== 'removed')
      .map(({ host, port }) => ({ host, port }));
    return { ...config, reported: { nodes: nodes.length > 0 ? nodes : [node], control } };
  });

const isAt =
  (port: number) =>
  (node: NodeAddress): boolean =>
    node.port === port;
