/**
 * Makes the gateway tests that are loaded after this module run in front of a real Redis. Each gateway has a database of its own.
 *
 * @module
 */
import { createServer } from 'node:net';
import { DEFAULT_GATEWAY_LIMITS } from '../../../../src/cluster/gateway/config/options.ts';
import { type ProxyOptions, ProxyServer } from '../../../../tools/try/proxy/proxy-server.ts';
import { replaceGateway, type TestGateway } from '../../../cluster/gateway/helpers.ts';
import { RedisProcess } from '../../../store/kv/redis-process.ts';

const DATABASES = 16;

/** Returns a port that no program uses at the moment. */
export function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', reject);
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      server.close(() => resolve(typeof address === 'object' && address !== null ? address.port : 0));
    });
  });
}

export async function openProxy(port: number, options: Partial<ProxyOptions> = {}): Promise<ProxyServer> {
  const proxy = new ProxyServer({
    target: { host: '127.0.0.1', port },
    host: '127.0.0.1',
    port: 0,
    maxClients: DEFAULT_GATEWAY_LIMITS.clients,
    reportCalls: () => undefined,
    report: () => undefined,
    footprint: null,
    admin: null,
    ...options,
  });
  await proxy.listen();
  return proxy;
}

/** Returns a function that stops the server. */
export async function standBeforeRedis(version: number): Promise<() => Promise<void>> {
  const port = await freePort();
  const redis = await RedisProcess.start(port, version);
  let opened = 0;
  replaceGateway(async () => {
    const database = opened++ % DATABASES;
    await redis.call(['SELECT', String(database)]);
    await redis.call(['FLUSHDB']);
    const proxy = await openProxy(port, { target: { host: '127.0.0.1', port, database } });
    return proxy as unknown as TestGateway['gateway'];
  });
  return () => redis.stop();
}
