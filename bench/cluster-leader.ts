/**
 * Finds the leader of a cluster, and counts the messages between its nodes, by asking one of the nodes.
 *
 * @module
 */
import { connect, plain } from '../src/base/client/index.ts';
import type { ClusterStatus } from '../src/contract/status/status.ts';

const ASK_TIMEOUT_MS = 2_000;

async function statusAt(port: number): Promise<ClusterStatus> {
  using client = await connect({ host: '127.0.0.1', port, timeoutMs: ASK_TIMEOUT_MS });
  const reply = await client.command(['RAFT', 'STATUS']);
  const text = plain(reply);
  if (typeof text !== 'string') throw new Error('RAFT STATUS did not answer with text');
  return JSON.parse(text) as ClusterStatus;
}

/** Returns the 0-based number of the leader, or null if there is no leader or the node does not know it. */
export const leaderOf = async (port: number): Promise<number | null> => (await statusAt(port)).leader;

/** Returns the port of the leader, because a cluster client also sends its load there. Returns the first port if there is no leader. */
export async function leaderPort(ports: readonly number[]): Promise<number> {
  const [first = 0] = ports;
  return ports[(await leaderOf(first)) ?? 0] ?? first;
}

/** Returns the number of messages that the nodes have sent to each other since the cluster started. */
export async function messagesSent(port: number): Promise<number> {
  const { links } = await statusAt(port);
  return links.reduce((sum, { counters }) => sum + counters.sent, 0);
}
