// The code that large-suite.mjs tests. Each feature stores a name, reads it, and removes it.
export const FEATURES = {
  async sessions(redis, key) {
    await redis.set(key, 'ann', 'EX', 60);
    const name = await redis.get(key);
    await redis.del(key);
    return name;
  },
  async profiles(redis, key) {
    await redis.hset(key, 'name', 'ann');
    const name = await redis.hget(key, 'name');
    await redis.hdel(key, 'name');
    return name;
  },
  async groups(redis, key) {
    await redis.sadd(key, 'ann');
    const [name] = await redis.smembers(key);
    await redis.srem(key, name);
    return name;
  },
  async ranks(redis, key) {
    await redis.zadd(key, 7, 'ann');
    const [name] = await redis.zrange(key, 0, 0);
    await redis.zrem(key, name);
    return name;
  },
  async settings(redis, key) {
    await redis.mset(key, 'ann');
    const [name] = await redis.mget(key);
    await redis.unlink(key);
    return name;
  },
  async feeds(redis, key) {
    await redis.multi().lpush(key, 'ann').ltrim(key, 0, 0).exec();
    const [name] = await redis.lrange(key, 0, 0);
    await redis.lrem(key, 0, name);
    return name;
  },
  async tokens(redis, key) {
    await redis.eval("redis.call('set', KEYS[1], ARGV[1], 'PX', 60000)", 1, key, 'ann');
    const name = await redis.getex(key, 'EX', 60);
    await redis.del(key);
    return name;
  },
  async cards(redis, key) {
    await redis.multi().hset(key, 'name', 'ann').expire(key, 60).exec();
    const { name } = await redis.hgetall(key);
    await redis.del(key);
    return name;
  },
  async aliases(redis, key) {
    await redis.setnx(key, 'ann');
    const name = await redis.getrange(key, 0, -1);
    await redis.del(key);
    return name;
  },
  async tags(redis, key) {
    await redis.hsetnx(key, 'ann', 1);
    const [name] = await redis.hkeys(key);
    await redis.del(key);
    return name;
  },
};
