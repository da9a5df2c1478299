// A worker that finds its master through sentinels. BUG names a mistake of its own.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const { NODES, BUG } = process.env;
const sentinels = NODES.split(',').map(address => ({
  host: address.split(':')[0],
  port: Number(address.split(':')[1]),
}));

async function connect() {
  const options = {
    maxRetriesPerRequest: null,
    retryStrategy: () => (BUG === 'never-reconnects' ? null : 100),
  };
  if (BUG !== 'keeps-master') {
    const sentinelRetryStrategy = tries => (BUG === 'gives-up' && tries > 20 ? null : 100);
    return new Redis({ ...options, sentinels, name: 'mymaster', sentinelRetryStrategy });
  }
  const sentinel = new Redis(sentinels[0]);
  const [host, port] = await sentinel.sentinel('get-master-addr-by-name', 'mymaster');
  sentinel.disconnect();
  return new Redis({ ...options, host, port });
}

const client = (await connect()).on('error', () => {});
// A client with one address must not lose its node to the dead master.
const direct = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null }).on('error', () => {});
await direct.set('started', 'yes');
for (;;) await client.blpop('jobs', 0.3).catch(() => sleep(300));
