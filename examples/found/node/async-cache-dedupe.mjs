/**
 * async-cache-dedupe 3.4.0: three prices change, and one call invalidates them with a pipeline. The connection breaks before the last
 * `DEL`, and ioredis gives it up. The call reports no error, and the cache serves the old price until its TTL ends.
 */

import assert from 'node:assert/strict';
import { createCache } from 'async-cache-dedupe';
import { Redis } from 'ioredis';

const client = new Redis(process.env.REDIS_URL).on('error', () => {});
const storage = { type: 'redis', options: { client, invalidation: { referencesTTL: 3600 } } };
const cache = createCache({ ttl: 3600, storage });
const prices = { tea: 3, coffee: 4, cocoa: 5 };
const items = Object.keys(prices);
cache.define('price', { references: item => [`item:${item}`] }, async item => prices[item]);

for (const item of items) await cache.price(item);
for (const item of items) prices[item]++;
await cache.invalidateAll(items.map(item => `item:${item}`));
for (const item of items) assert.equal(await cache.price(item), prices[item]);
process.exit(0);
