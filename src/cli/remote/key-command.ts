/**
 * Runs one command on keys at a node that can reach a majority.
 *
 * @module
 */
import { blockingMsOf } from '../../base/blocking-commands.ts';
import { type ClusterClientOptions, mayFailAfterWriting } from '../../base/client/cluster-client.ts';
import type { FindOptions } from '../../base/client/find-node.ts';
import { ClientError, type ClientReply, ClusterClient } from '../../base/client/index.ts';
import { clientAccess } from '../../base/config/client-access.ts';
import { LONGEST_TIMER_MS } from '../../cluster/common/time/real-time.ts';
import { NO_KEYS } from '../../cluster/control/control-port.ts';
import { ANSWER_MARGIN_MS, findServing, type LocatedCluster, nodesOf } from './connection.ts';

/** Changes nothing, but only a node that accepts writes executes it. */
const ACCEPTS_WRITES = ['SCRIPT', 'EXISTS', ''];

/** Thrown when the known addresses lead only to a control port, or to followers that redirect. The command has not run. */
export class KeysElsewhere extends Error {}

function explainSearch(error: unknown): never {
  if (error instanceof ClientError && (error.replyCode === 'MOVED' || error.message.endsWith(NO_KEYS)))
    throw new KeysElsewhere(error.message.replace(/^ERR /, ''));
  throw error;
}

/**
 * Never resends a write that may have run. The arguments and the reply have one character per byte.
 * @throws ClientError, KeysElsewhere
 */
export async function runKeyCommand(
  config: LocatedCluster,
  words: readonly string[],
  database: number,
  choices: Pick<ClusterClientOptions & FindOptions, 'keepsTypes' | 'failsWhenFull' | 'stopsAtRedirect'> = {},
): Promise<ClientReply> {
  const access = { ...clientAccess(config, process.env), ...choices, database, encoding: 'latin1' } as const;
  const waitMs = blockingMsOf(words);
  // The search sends a slow command to all nodes, so KEYS or a script would stall the whole cluster.
  if (words[0]?.toLowerCase() === 'get')
    return (await findServing(config, access, words).catch(explainSearch)).reply;
  const { node } = await findServing(config, access).catch(explainSearch);
  const others = nodesOf(config).filter(({ host, port }) => host !== node.host || port !== node.port);
  using client = new ClusterClient({
    ...access,
    nodes: [node, ...others],
    timeoutMs: Math.min(LONGEST_TIMER_MS, config.rpcTimeoutMs + ANSWER_MARGIN_MS + waitMs),
    deadlineMs: config.rpcTimeoutMs,
  });
  // A script is sent only once, so another command must follow the redirections.
  if (mayFailAfterWriting(words)) await client.execute(ACCEPTS_WRITES);
  return await client.command(words);
}
