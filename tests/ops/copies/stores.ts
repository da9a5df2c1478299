/**
 * The servers between which data are copied. All seeds share them.
 *
 * @module
 */
import { freePorts } from '../../helpers/free-ports.ts';
import {
  LASTING_LEADER,
  PATIENT_REQUESTS,
  type Server,
  startServer,
  workspace,
} from '../../helpers/serve.ts';
import { EtcdMembers } from '../../helpers/servers/etcd-members.ts';
import { RedisProcess } from '../../store/kv/redis-process.ts';
import { Reader } from './reader.ts';

export type StoreKind = 'raftkv' | 'redis' | 'valkey' | 'etcd';

export interface Store {
  readonly kind: StoreKind;
  /** The port for Redis clients. For etcd, it is the port of a gateway. */
  readonly port: number;
  /** The address for `migrate`. */
  readonly url: string;
  readonly reader: Reader;
}

export interface Stores extends Readonly<Record<StoreKind, Store>> {
  /** The folder of `redis.rdb` and `valkey.rdb`. */
  readonly folder: string;
  stop(): Promise<void>;
}

export async function startStores(): Promise<Stores> {
  const first = await freePorts(4);
  const [redisPort, valkeyPort, gatewayPort] = [first + 1, first + 2, first + 3];
  const space = workspace(1, first, [
    'servers: 127.0.0.1',
    'idle_cores: sleep',
    PATIENT_REQUESTS,
    ...LASTING_LEADER,
  ]);
  const files = (name: string): string[] => [
    '--bind',
    '127.0.0.1',
    '--dir',
    space.folder,
    '--dbfilename',
    name,
  ];
  const stops: (() => unknown)[] = [];
  const stop = async (): Promise<void> => {
    await Promise.all(stops.map(each => each()));
    space.remove();
  };
  let endpoints = '';
  try {
    const onSpawn = (server: Server): void => void stops.push(() => server.end('SIGKILL'));
    await startServer([space.config, '--data', space.data], { onSpawn });
    const redis = await RedisProcess.start(redisPort, 8, files('redis.rdb'));
    stops.push(() => redis.stop());
    const valkey = await RedisProcess.start(valkeyPort, 'valkey', files('valkey.rdb'));
    stops.push(() => valkey.stop());
    const etcd = await EtcdMembers.start(1, ['--auto-compaction-retention', '30s']);
    stops.push(() => etcd.stop());
    endpoints = etcd.endpoints.join();
    await startServer(['--engine', 'etcd', '--endpoints', endpoints, '--port', String(gatewayPort)], {
      onSpawn,
    });
  } catch (error) {
    await stop();
    throw error;
  }
  const store = (kind: StoreKind, port: number, url = `redis://127.0.0.1:${port}`): Store => ({
    kind,
    port,
    url,
    reader: new Reader(port),
  });
  const stores = {
    raftkv: store('raftkv', first),
    redis: store('redis', redisPort),
    valkey: store('valkey', valkeyPort),
    etcd: store('etcd', gatewayPort, `etcd://${endpoints}`),
  };
  for (const { reader } of Object.values(stores)) stops.unshift(() => reader.close());
  return { ...stores, folder: space.folder, stop };
}

/** Removes all keys and libraries, and selects a database. */
export async function clear({ kind, reader }: Store, database = 0): Promise<void> {
  await reader.call('FLUSHALL');
  if (kind !== 'etcd')
    await reader.send([
      ['FUNCTION', 'FLUSH'],
      ['SELECT', String(database)],
    ]);
}
