/** @module Three nodes in virtual time, with ioredis clients that do not reconnect. */
import { Redis, type RedisOptions } from 'ioredis';
import type { Cluster } from '../../../src/cluster/library/cluster.ts';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';
import { portOf } from '../cluster-helpers.ts';

type Login = Pick<RedisOptions, 'username' | 'password'>;

export interface Scene {
  readonly cluster: Cluster;
  readonly leader: number;
  readonly follower: number;
  readonly other: number;
  connect(node: number, login?: Login): Promise<Redis>;
}

export const inCluster =
  (use: (scene: Scene) => Promise<void>, options: Parameters<typeof withVirtualCluster>[0] = {}) =>
  () =>
    withVirtualCluster(options, async cluster => {
      const clients: Redis[] = [];
      const leader = await cluster.waitForLeader();
      const connect = async (node: number, login: Login = {}): Promise<Redis> => {
        const client = new Redis(await portOf(cluster, node), { retryStrategy: () => null, ...login });
        clients.push(client.on('error', () => {}));
        await client.ping();
        return client;
      };
      try {
        await use({ cluster, leader, follower: (leader + 1) % 3, other: (leader + 2) % 3, connect });
      } finally {
        for (const client of clients) client.disconnect();
      }
    });
