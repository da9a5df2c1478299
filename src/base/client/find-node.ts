/**
 * Finds a node that replies. A node may accept a connection although it is paused or cut off from the others.
 *
 * @module
 */
import { setMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { asClientError, ClientError } from './client-error.ts';
import {
  type CommandOutcome,
  type ConnectOptions,
  connect,
  isNodesFault,
  type NodeAddress,
} from './connection.ts';
import type { ClientReply } from './reply.ts';
import type { ClientArgument } from './request.ts';

export interface FindOptions extends Omit<ConnectOptions, 'host' | 'port' | 'timeoutMs' | 'signal'> {
  /** The nodes, in the order in which they are tried. */
  readonly nodes: readonly NodeAddress[];
  /** A command that changes nothing, because several nodes may receive it. */
  readonly question: readonly ClientArgument[];
  /** Timeout for the whole search. */
  readonly withinMs: number;
  /** Ends the search as soon as all nodes redirect to one other node. */
  readonly stopsAtRedirect?: boolean;
}

export interface FoundNode {
  readonly node: NodeAddress;
  readonly reply: ClientReply;
}

/** If a node has not replied after this time, the client contacts the next node in parallel. */
const WAIT_TIMEOUT_MS = 250;
/** Pause after each round over all nodes, because an election takes some time. */
const ROUND_PAUSE_MS = 50;

/**
 * Resolves with the first reply.
 *
 * @throws ClientError: immediately if all nodes refuse the connection or have a certificate error, or if the error would be the same at every node, such as a wrong password.
 * After a timeout: the most informative error
 */
export async function findNode(options: FindOptions): Promise<FoundNode> {
  const { nodes, withinMs } = options;
  const over = new AbortController();
  setMaxListeners(0, over.signal);
  const timer = setTimeout(() => over.abort(), withinMs);
  const asked = new Set<NodeAddress>();
  const failures = new Map<NodeAddress, ClientError>();
  const answers: (FoundNode | ClientError)[] = [];

  const ask = async (node: NodeAddress): Promise<void> => {
    asked.add(node);
    const outcome = await askOnce(node, options, over.signal);
    asked.delete(node);
    if (over.signal.aborted) return;
    if (outcome.kind !== 'ok' && isNodesFault(outcome)) {
      failures.set(node, outcome.error);
      return;
    }
    answers.push(outcome.kind === 'ok' ? { node, reply: outcome.reply } : outcome.error);
    over.abort();
  };

  try {
    while (!over.signal.aborted) {
      for (const node of nodes) {
        if (!asked.has(node) && !over.signal.aborted) {
          await Promise.race([ask(node), pause(WAIT_TIMEOUT_MS, over.signal)]);
        }
      }
      if (nodes.every(node => ['refused', 'untrusted'].includes(failures.get(node)?.code ?? ''))) break;
      if (options.stopsAtRedirect && redirectAlike(nodes.map(node => failures.get(node)))) break;
      await pause(ROUND_PAUSE_MS, over.signal);
    }
    const [answer = mostInformative(nodes, failures, withinMs)] = answers;
    if (answer instanceof ClientError) throw answer;
    return answer;
  } finally {
    clearTimeout(timer);
    over.abort();
  }
}

/** If all nodes name the same leader, that leader is none of them. */
const redirectAlike = (errors: readonly (ClientError | undefined)[]): boolean =>
  errors.every(error => error?.replyCode === 'MOVED' && error.message === errors[0]?.message);

async function askOnce(
  node: NodeAddress,
  options: FindOptions,
  signal: AbortSignal,
): Promise<CommandOutcome> {
  try {
    const connection = await connect({ ...options, ...node, timeoutMs: options.withinMs, signal });
    try {
      return await connection.execute(options.question);
    } finally {
      connection.close();
    }
  } catch (error) {
    return { kind: 'failed', error: asClientError(error, 'unreachable') };
  }
}

/** Returns the most informative error: an error reply first, then a certificate error, then a node that does not reply, then a node that refuses the connection. */
function mostInformative(
  nodes: readonly NodeAddress[],
  failures: ReadonlyMap<NodeAddress, ClientError>,
  withinMs: number,
): ClientError {
  const known = nodes.flatMap(node => failures.get(node) ?? []);
  const said = known.find(({ code }) => code === 'reply') ?? known.find(({ code }) => code === 'untrusted');
  if (said !== undefined) return said;
  const silent = nodes.find(node => !failures.has(node));
  if (silent === undefined && known[0] !== undefined) return known[0];
  const name = silent === undefined ? 'the cluster' : `${silent.host}:${silent.port}`;
  return new ClientError('unreachable', `no answer from ${name} within ${withinMs} ms`);
}

const pause = (ms: number, signal: AbortSignal): Promise<void> =>
  delay(ms, undefined, { signal }).catch(() => {});
