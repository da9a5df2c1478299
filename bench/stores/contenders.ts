/**
 * The stores of the mode `stores`. Each has three members, and each member syncs every write.
 *
 * @module
 */
import { join } from 'node:path';
import type { NodeAddress } from '../../src/base/client/index.ts';
import { leaderPort } from '../cluster-leader.ts';
import type { LoadOptions } from '../loads/closed-loop.ts';
import type { DelayedNetwork } from '../network/delayed-network.ts';
import {
  COMPARED_SETTINGS,
  type DistantStore,
  startDistantEtcd,
  startDistantHosts,
} from '../network/distant-stores.ts';
import { startReplicatedRedis } from '../peers/redis-server.ts';
import { serve, THIS_BUILD } from '../serve.ts';

const LOOPBACK = '127.0.0.1';

export interface Contender {
  readonly pids: readonly number[];
  /** How a client talks to the store. */
  readonly client: Pick<LoadOptions, 'protocol' | 'waitForReplica'>;
  /** Whether the store compiles its code while it runs. */
  readonly needsWarmUp: boolean;
  leader(): Promise<NodeAddress>;
  stop(): Promise<void>;
}

export const programOf = (build: string | null): string =>
  build === null ? THIS_BUILD : join(build, 'src/cli/main.js');

const membersOf = (store: DistantStore) => ({
  pids: store.pids,
  leader: async () => store.address(await store.leader()),
  stop: () => store.stop(),
});

export async function threeHosts(
  port: number,
  network: DelayedNetwork | null,
  build: string | null = null,
): Promise<Contender> {
  return {
    ...membersOf(await startDistantHosts(network, port, programOf(build))),
    client: {},
    needsWarmUp: true,
  };
}

export async function oneProcess(port: number, build: string | null = null): Promise<Contender> {
  const served = await serve({
    nodes: 3,
    durable: true,
    portStart: port,
    settings: COMPARED_SETTINGS,
    program: programOf(build),
  });
  return {
    pids: [served.pid],
    client: {},
    needsWarmUp: true,
    leader: async () => ({ host: LOOPBACK, port: await leaderPort(served.ports) }),
    stop: () => served.stop(),
  };
}

export async function etcdMembers(port: number, network: DelayedNetwork | null): Promise<Contender> {
  return {
    ...membersOf(await startDistantEtcd(network, port)),
    client: { protocol: 'grpc' },
    needsWarmUp: false,
  };
}

export async function replicatedRedis(port: number): Promise<Contender> {
  const { pids, stop } = await startReplicatedRedis(port);
  return {
    pids,
    client: { waitForReplica: true },
    needsWarmUp: false,
    leader: async () => ({ host: LOOPBACK, port }),
    stop,
  };
}
