/**
 * Names of the commands that nodes answer, for programs that do not load the store.
 *
 * Generated from the command table: run `npm run docs`, do not edit.
 *
 * @module
 */
const names = (text: string): readonly string[] => text.trim().split(/\s+/);

/** They change nothing. */
export const READ_COMMANDS = names(`
  bitcount bitfield_ro bitpos dbsize digest dump eval_ro evalsha_ro exists expiretime fcall_ro geodist geohash geopos georadius_ro
  georadiusbymember_ro geosearch get getbit getrange hexists hexpiretime hget hgetall hkeys hlen hmget hpexpiretime hpttl
  hrandfield hscan hstrlen httl hvals keys lcs lindex llen lpos lrange memory mget object pexpiretime pfcount pttl raft.unread
  raft.version randomkey scan scard sdiff sinter sintercard sismember smembers smismember sort_ro srandmember sscan strlen substr
  sunion touch ttl type xinfo xlen xpending xrange xread xrevrange zcard zcount zdiff zinter zintercard zlexcount zmscore
  zrandmember zrange zrangebylex zrangebyscore zrank zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion
`);

/** They go through the log. */
export const WRITE_COMMANDS = names(`
  append bitfield bitop blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin copy decr decrby del delex delifeq eval
  evalsha expire expireat fcall flushall flushdb function geoadd georadius georadiusbymember geosearchstore getdel getex getset
  hdel hexpire hexpireat hgetdel hgetex hincrby hincrbyfloat hmset hpersist hpexpire hpexpireat hset hsetex hsetnx incr incrby
  incrbyfloat increx linsert lmove lmpop lpop lpush lpushx lrem lset ltrim move mset msetex msetnx persist pexpire pexpireat pfadd
  pfmerge psetex raft.session raft.unmove rename renamenx restore rpop rpoplpush rpush rpushx sadd script sdiffstore set setbit
  setex setnx setrange sinterstore smove sort spop srem sunionstore swapdb unlink xack xackdel xadd xautoclaim xclaim xdel xdelex
  xgroup xreadgroup xsetid xtrim zadd zdiffstore zincrby zinterstore zmpop zpopmax zpopmin zrangestore zrem zremrangebylex
  zremrangebyrank zremrangebyscore zunionstore
`);

/** The node answers them without the store. */
export const GATEWAY_COMMANDS = names(`
  acl auth bgrewriteaof bgsave chaos client cluster command config debug discard echo exec hello info lastsave latency module
  monitor multi ping psubscribe publish pubsub punsubscribe quit raft raft.once readonly readwrite replconf reset role save select
  sentinel slowlog spublish ssubscribe subscribe sunsubscribe sync time unsubscribe unwatch wait waitaof watch
`);

/** The first argument names a subcommand and is no key. */
export const COMMANDS_WITH_SUBCOMMANDS = names(`
  acl client cluster command config debug function latency memory module object pubsub raft script sentinel slowlog xgroup xinfo
`);

/** The first argument is no key. */
export const COMMANDS_WITHOUT_FIRST_KEY = names(`
  bitop blmpop bzmpop dbsize eval eval_ro evalsha evalsha_ro fcall fcall_ro flushall flushdb function keys lmpop memory msetex
  object raft.session randomkey scan script sintercard swapdb xgroup xinfo xread xreadgroup zdiff zinter zintercard zmpop zunion
`);

/** They run a script that may write. */
export const WRITING_SCRIPT_COMMANDS = names(`
  eval evalsha fcall
`);

/** They change all keys of a database. */
export const DATABASE_CHANGING_COMMANDS = names(`
  flushall flushdb swapdb
`);

/** Their reply can depend on the time. */
export const CLOCK_COMMANDS = names(`
  expiretime hexpiretime hpexpiretime hpttl httl pexpiretime pttl ttl xinfo xpending
`);

/** They choose at random. */
export const RANDOM_COMMANDS = names(`
  hrandfield randomkey spop srandmember zrandmember
`);

/** They can wait for data. */
export const BLOCKING_COMMANDS = names(`
  blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin xread xreadgroup
`);

/** They work on streams. */
export const STREAM_COMMANDS = names(`
  xack xackdel xadd xautoclaim xclaim xdel xdelex xgroup xinfo xlen xpending xrange xread xreadgroup xrevrange xsetid xtrim
`);
