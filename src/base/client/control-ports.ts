/**
 * Finds the control ports of a cluster's servers. They accept commands even while nodes are down.
 *
 * @module
 */
import { type ConnectOptions, connect, type NodeAddress } from './connection.ts';
import { plain } from './reply.ts';

/** The part of the cluster's status that identifies the process which replied. */
interface Origin {
  readonly control?: readonly NodeAddress[];
  readonly startedAtMs: number;
  readonly seed: number;
}

const TIMEOUT_MS = 500;

/**
 * Returns those addresses in `control` that lead to the same process. The check is necessary for addresses such as `localhost`: if the client reached
 * the node through a tunnel, `localhost` means another machine here, and another cluster may listen on that port.
 */
export async function controlPortsOf(
  origin: Origin,
  access: Omit<ConnectOptions, 'host' | 'port' | 'timeoutMs'>,
): Promise<readonly NodeAddress[]> {
  const { control = [], startedAtMs, seed } = origin;
  const answers = control.map(async address => {
    const connection = await connect({ ...access, ...address, timeoutMs: TIMEOUT_MS });
    const reply = await connection.command(['RAFT', 'STATUS']).finally(() => connection.close());
    const found = JSON.parse(String(plain(reply))) as Partial<Origin>;
    return found.startedAtMs === startedAtMs && found.seed === seed;
  });
  const known = await Promise.allSettled(answers);
  return control.filter((_, i) => {
    const answer = known[i];
    return answer?.status === 'fulfilled' && answer.value;
  });
}
