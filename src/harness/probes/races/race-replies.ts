/**
 * The right replies of each race, if its two clients run in turn. A race has a row for each order that differs.
 *
 * @module
 */
export const RACES_IN_TURN = String.raw`
SET k 0 → "OK"; DEL k → 1; EXISTS k → 0; DEL k → 0; EXISTS k → 0
SET k 0 → "OK"; EXPIRE k 600 NX → 1; TTL k → "about 600 s"; EXPIRE k 600 NX → 0; TTL k → "about 600 s"
SETNX k 1 → 1; GET k → "1"; SETNX k 2 → 0; GET k → "1"
SETNX k 2 → 1; GET k → "2"; SETNX k 1 → 0; GET k → "2"
RPUSH k x y z → 3; EXPIRE k 600 → 1; LPOP k → "x"; LRANGE k 0 -1 → ["y","z"]; TTL k → "about 600 s"; LPOP k → "y"; LRANGE k 0 -1 → ["z"]; TTL k → "about 600 s"
HSET k x 1 → 1; HGET k x → "1"; HSET k x 2 → 0; HGET k x → "2"
HSET k x 2 → 1; HGET k x → "2"; HSET k x 1 → 0; HGET k x → "1"
SADD k x → 1; EXPIRE k 600 → 1; SADD k y z → 2; SMEMBERS k → ["x","y","z"]; TTL k → "about 600 s"; SADD k y z → 0; SMEMBERS k → ["x","y","z"]; TTL k → "about 600 s"
ZADD k 1 x → 1; ZRANGE k 0 -1 WITHSCORES → ["x","1"]; ZADD k 2 x → 0; ZRANGE k 0 -1 WITHSCORES → ["x","2"]
ZADD k 2 x → 1; ZRANGE k 0 -1 WITHSCORES → ["x","2"]; ZADD k 1 x → 0; ZRANGE k 0 -1 WITHSCORES → ["x","1"]
XADD k 1-1 x 0 → "1-1"; EXPIRE k 600 → 1; XDEL k 1-1 → 1; XLEN k → 0; TTL k → "about 600 s"; XDEL k 1-1 → 0; XLEN k → 0; TTL k → "about 600 s"
RPUSH k1 x → 1; RPUSH k2 y → 1; LMOVE k1 k2 LEFT LEFT → "x"; LRANGE k1 0 -1 → []; LRANGE k2 0 -1 → ["x","y"]; LMOVE k2 k1 LEFT LEFT → "x"; LRANGE k1 0 -1 → ["x"]; LRANGE k2 0 -1 → ["y"]
RPUSH k1 x → 1; RPUSH k2 y → 1; LMOVE k2 k1 LEFT LEFT → "y"; LRANGE k1 0 -1 → ["y","x"]; LRANGE k2 0 -1 → []; LMOVE k1 k2 LEFT LEFT → "y"; LRANGE k1 0 -1 → ["x"]; LRANGE k2 0 -1 → ["y"]
MULTI, INCR k1, INCR k2, EXEC → [1,1]; MGET k1 k2 → ["1","1"]; MULTI, INCR k2, INCR k1, EXEC → [2,2]; MGET k1 k2 → ["2","2"]
MULTI, INCR k2, INCR k1, EXEC → [1,1]; MGET k1 k2 → ["1","1"]; MULTI, INCR k1, INCR k2, EXEC → [2,2]; MGET k1 k2 → ["2","2"]
EVAL return{redis.call('incr',KEYS[1]),redis.call('incr',KEYS[2])} 2 k1 k2 → [1,1]; MGET k1 k2 → ["1","1"]; EVAL return{redis.call('incr',KEYS[1]),redis.call('incr',KEYS[2])} 2 k2 k1 → [2,2]; MGET k1 k2 → ["2","2"]
EVAL return{redis.call('incr',KEYS[1]),redis.call('incr',KEYS[2])} 2 k2 k1 → [1,1]; MGET k1 k2 → ["1","1"]; EVAL return{redis.call('incr',KEYS[1]),redis.call('incr',KEYS[2])} 2 k1 k2 → [2,2]; MGET k1 k2 → ["2","2"]
MSET k0 0 k1 0 k2 0 k3 0 k4 0 k5 0 k6 0 k7 0 k8 0 k9 0 k10 0 k11 0 k12 0 k13 0 k14 0 k15 0 → "OK"; SCAN 0 MATCH k* COUNT 250 → ["k0","k1","k10","k11","k12","k13","k14","k15","k2","k3","k4","k5","k6","k7","k8","k9"]; SCAN 0 MATCH k* COUNT 250 → ["k0","k1","k10","k11","k12","k13","k14","k15","k2","k3","k4","k5","k6","k7","k8","k9"]
DECRBY k 1 → -1; GET k → "-1"; DECRBY k 2 → -3; GET k → "-3"
DECRBY k 2 → -2; GET k → "-2"; DECRBY k 1 → -3; GET k → "-3"
RPUSH k x y z → 3; EXPIRE k 600 → 1; RPOP k → "z"; LRANGE k 0 -1 → ["x","y"]; TTL k → "about 600 s"; RPOP k → "y"; LRANGE k 0 -1 → ["x"]; TTL k → "about 600 s"
ZADD k NX 1 x → 1; ZRANGE k 0 -1 WITHSCORES → ["x","1"]; ZADD k NX 2 x → 0; ZRANGE k 0 -1 WITHSCORES → ["x","1"]
ZADD k NX 2 x → 1; ZRANGE k 0 -1 WITHSCORES → ["x","2"]; ZADD k NX 1 x → 0; ZRANGE k 0 -1 WITHSCORES → ["x","2"]
SET k 0 → "OK"; PEXPIRE k 600000 → 1; TTL k → "about 600 s"; PEXPIRE k 600000 → 1; TTL k → "about 600 s"
RPUSH k1 x → 1; RPUSH k2 y → 1; LMOVE k1 k2 RIGHT RIGHT → "x"; LRANGE k1 0 -1 → []; LRANGE k2 0 -1 → ["y","x"]; LMOVE k2 k1 RIGHT RIGHT → "x"; LRANGE k1 0 -1 → ["x"]; LRANGE k2 0 -1 → ["y"]
RPUSH k1 x → 1; RPUSH k2 y → 1; LMOVE k2 k1 RIGHT RIGHT → "y"; LRANGE k1 0 -1 → ["x","y"]; LRANGE k2 0 -1 → []; LMOVE k1 k2 RIGHT RIGHT → "y"; LRANGE k1 0 -1 → ["x"]; LRANGE k2 0 -1 → ["y"]
INCRBYFLOAT k 1 → "1"; GET k → "1"; INCRBYFLOAT k 2 → "3"; GET k → "3"
INCRBYFLOAT k 2 → "2"; GET k → "2"; INCRBYFLOAT k 1 → "3"; GET k → "3"
SET k 0 → "OK"; UNLINK k → 1; EXISTS k → 0; UNLINK k → 0; EXISTS k → 0
HSETNX k x 1 → 1; HGET k x → "1"; HSETNX k x 2 → 0; HGET k x → "1"
HSETNX k x 2 → 1; HGET k x → "2"; HSETNX k x 1 → 0; HGET k x → "2"
RPUSH k x y z → 3; EXPIRE k 600 → 1; LPOP k 2 → ["x","y"]; LRANGE k 0 -1 → ["z"]; TTL k → "about 600 s"; LPOP k 2 → ["z"]; LRANGE k 0 -1 → []; TTL k → -2
SADD k x → 1; EXPIRE k 600 → 1; SREM k x → 1; SMEMBERS k → []; TTL k → -2; SREM k x → 0; SMEMBERS k → []; TTL k → -2
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZADD k 1 z → 0; ZRANGE k 0 -1 WITHSCORES → ["x","1","z","1","y","2"]; TTL k → "about 600 s"; ZADD k 2 z → 0; ZRANGE k 0 -1 WITHSCORES → ["x","1","y","2","z","2"]; TTL k → "about 600 s"
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZADD k 2 z → 0; ZRANGE k 0 -1 WITHSCORES → ["x","1","y","2","z","2"]; TTL k → "about 600 s"; ZADD k 1 z → 0; ZRANGE k 0 -1 WITHSCORES → ["x","1","z","1","y","2"]; TTL k → "about 600 s"
DECR k → -1; GET k → "-1"; DECR k → -2; GET k → "-2"
XADD k 1-1 x 0 → "1-1"; EXPIRE k 600 → 1; XTRIM k MAXLEN 0 → 1; XLEN k → 0; TTL k → "about 600 s"; XTRIM k MAXLEN 0 → 0; XLEN k → 0; TTL k → "about 600 s"
SET k 0 → "OK"; EXPIREAT k 1 → 1; TTL k → -2; EXPIREAT k 1 → 0; TTL k → -2
RPUSH k x y z → 3; EXPIRE k 600 → 1; LMOVE k j LEFT RIGHT → "x"; LRANGE k 0 -1 → ["y","z"]; LRANGE j 0 -1 → ["x"]; TTL k → "about 600 s"; LMOVE k j LEFT RIGHT → "y"; LRANGE k 0 -1 → ["z"]; LRANGE j 0 -1 → ["x","y"]; TTL k → "about 600 s"
MULTI, SET k1 1, SET k2 1, EXEC → ["OK","OK"]; MGET k1 k2 → ["1","1"]; MULTI, SET k2 2, SET k1 2, EXEC → ["OK","OK"]; MGET k1 k2 → ["2","2"]
MULTI, SET k2 2, SET k1 2, EXEC → ["OK","OK"]; MGET k1 k2 → ["2","2"]; MULTI, SET k1 1, SET k2 1, EXEC → ["OK","OK"]; MGET k1 k2 → ["1","1"]
HSET k x 1 y 2 → 2; HSCAN k 0 → ["1","2","x","y"]; HSCAN k 0 → ["1","2","x","y"]
SET k 1 GET → null; GET k → "1"; SET k 2 GET → "1"; GET k → "2"
SET k 2 GET → null; GET k → "2"; SET k 1 GET → "2"; GET k → "1"
RPUSH k x y z → 3; EXPIRE k 600 → 1; LMPOP 1 k LEFT → ["k",["x"]]; LRANGE k 0 -1 → ["y","z"]; TTL k → "about 600 s"; LMPOP 1 k LEFT → ["k",["y"]]; LRANGE k 0 -1 → ["z"]; TTL k → "about 600 s"
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZINCRBY k 1 z → "4"; ZRANGE k 0 -1 WITHSCORES → ["x","1","y","2","z","4"]; TTL k → "about 600 s"; ZINCRBY k 2 z → "6"; ZRANGE k 0 -1 WITHSCORES → ["x","1","y","2","z","6"]; TTL k → "about 600 s"
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZINCRBY k 2 z → "5"; ZRANGE k 0 -1 WITHSCORES → ["x","1","y","2","z","5"]; TTL k → "about 600 s"; ZINCRBY k 1 z → "6"; ZRANGE k 0 -1 WITHSCORES → ["x","1","y","2","z","6"]; TTL k → "about 600 s"
HSET k x 0 → 1; DEL k → 1; TYPE k → "none"; DEL k → 0; TYPE k → "none"
HINCRBYFLOAT k x 1 → "1"; HGET k x → "1"; HINCRBYFLOAT k x 2 → "3"; HGET k x → "3"
HINCRBYFLOAT k x 2 → "2"; HGET k x → "2"; HINCRBYFLOAT k x 1 → "3"; HGET k x → "3"
SETBIT k 1 1 → 0; GET k → "@"; SETBIT k 1 1 → 1; GET k → "@"
RPUSH k x y z → 3; EXPIRE k 600 → 1; LPUSH k 1 → 4; LRANGE k 0 -1 → ["1","x","y","z"]; TTL k → "about 600 s"; LPUSH k 2 → 5; LRANGE k 0 -1 → ["2","1","x","y","z"]; TTL k → "about 600 s"
RPUSH k x y z → 3; EXPIRE k 600 → 1; LPUSH k 2 → 4; LRANGE k 0 -1 → ["2","x","y","z"]; TTL k → "about 600 s"; LPUSH k 1 → 5; LRANGE k 0 -1 → ["1","2","x","y","z"]; TTL k → "about 600 s"
SADD k x → 1; EXPIRE k 600 → 1; SPOP k → "x"; SMEMBERS k → []; TTL k → -2; SPOP k → null; SMEMBERS k → []; TTL k → -2
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZADD k 15 x 16 y → 0; ZRANGE k 0 -1 WITHSCORES → ["z","3","x","15","y","16"]; TTL k → "about 600 s"; ZADD k 25 x 26 y → 0; ZRANGE k 0 -1 WITHSCORES → ["z","3","x","25","y","26"]; TTL k → "about 600 s"
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZADD k 25 x 26 y → 0; ZRANGE k 0 -1 WITHSCORES → ["z","3","x","25","y","26"]; TTL k → "about 600 s"; ZADD k 15 x 16 y → 0; ZRANGE k 0 -1 WITHSCORES → ["z","3","x","15","y","16"]; TTL k → "about 600 s"
SET k 0 → "OK"; GETEX k EX 600 → "0"; TTL k → "about 600 s"; GETEX k EX 600 → "0"; TTL k → "about 600 s"
RPUSH k x y z → 3; EXPIRE k 600 → 1; RPOPLPUSH k j → "z"; LRANGE k 0 -1 → ["x","y"]; LRANGE j 0 -1 → ["z"]; TTL k → "about 600 s"; RPOPLPUSH k j → "y"; LRANGE k 0 -1 → ["x"]; LRANGE j 0 -1 → ["y","z"]; TTL k → "about 600 s"
SET k 0 EX 600 → "OK"; GETDEL k → "0"; GET k → null; TTL k → -2; GETDEL k → null; GET k → null; TTL k → -2
MSET k 0 j 0 → "OK"; DEL k j → 2; EXISTS k j → 0; DEL k j → 0; EXISTS k j → 0
XADD k 1-1 x 0 → "1-1"; EXPIRE k 600 → 1; XADD k 1-* x 1 → "1-2"; XLEN k → 2; TTL k → "about 600 s"; XADD k 1-* x 2 → "1-3"; XLEN k → 3; TTL k → "about 600 s"
XADD k 1-1 x 0 → "1-1"; EXPIRE k 600 → 1; XADD k 1-* x 2 → "1-2"; XLEN k → 2; TTL k → "about 600 s"; XADD k 1-* x 1 → "1-3"; XLEN k → 3; TTL k → "about 600 s"
RPUSH k x y z → 3; EXPIRE k 600 → 1; RPUSH k 1 → 4; LRANGE k 0 -1 → ["x","y","z","1"]; TTL k → "about 600 s"; RPUSH k 2 → 5; LRANGE k 0 -1 → ["x","y","z","1","2"]; TTL k → "about 600 s"
RPUSH k x y z → 3; EXPIRE k 600 → 1; RPUSH k 2 → 4; LRANGE k 0 -1 → ["x","y","z","2"]; TTL k → "about 600 s"; RPUSH k 1 → 5; LRANGE k 0 -1 → ["x","y","z","2","1"]; TTL k → "about 600 s"
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZADD k GT CH 15 x → 1; ZRANGE k 0 -1 WITHSCORES → ["y","2","z","3","x","15"]; TTL k → "about 600 s"; ZADD k GT CH 25 x → 1; ZRANGE k 0 -1 WITHSCORES → ["y","2","z","3","x","25"]; TTL k → "about 600 s"
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZADD k GT CH 25 x → 1; ZRANGE k 0 -1 WITHSCORES → ["y","2","z","3","x","25"]; TTL k → "about 600 s"; ZADD k GT CH 15 x → 0; ZRANGE k 0 -1 WITHSCORES → ["y","2","z","3","x","25"]; TTL k → "about 600 s"
SET k 0 EX 600 → "OK"; INCR k → 1; GET k → "1"; TTL k → "about 600 s"; INCR k → 2; GET k → "2"; TTL k → "about 600 s"
HSET k x 0 y 0 → 2; EXPIRE k 600 → 1; HDEL k x → 1; HMGET k x y → [null,"0"]; TTL k → "about 600 s"; HDEL k x → 0; HMGET k x y → [null,"0"]; TTL k → "about 600 s"
SET k 0 EX 6000 → "OK"; EXPIRE k 600 → 1; TTL k → "about 600 s"; EXPIRE k 600 → 1; TTL k → "about 600 s"
RPUSH k x y z → 3; LMOVE k k LEFT RIGHT → "x"; LRANGE k 0 -1 → ["y","z","x"]; LMOVE k k LEFT RIGHT → "y"; LRANGE k 0 -1 → ["z","x","y"]
MULTI, APPEND k1 1, GET k2, EXEC → [1,null]; MGET k1 k2 → ["1",null]; MULTI, APPEND k2 2, GET k1, EXEC → [1,"1"]; MGET k1 k2 → ["1","2"]
MULTI, APPEND k2 2, GET k1, EXEC → [1,null]; MGET k1 k2 → [null,"2"]; MULTI, APPEND k1 1, GET k2, EXEC → [1,"2"]; MGET k1 k2 → ["1","2"]
SADD k x y z → 3; SSCAN k 0 → ["x","y","z"]; SSCAN k 0 → ["x","y","z"]
SET k 0 EX 600 → "OK"; SET k 1 → "OK"; GET k → "1"; TTL k → -1; SET k 2 → "OK"; GET k → "2"; TTL k → -1
SET k 0 EX 600 → "OK"; SET k 2 → "OK"; GET k → "2"; TTL k → -1; SET k 1 → "OK"; GET k → "1"; TTL k → -1
RPUSH k x y z → 3; EXPIRE k 600 → 1; LPUSHX k 1 → 4; LRANGE k 0 -1 → ["1","x","y","z"]; TTL k → "about 600 s"; LPUSHX k 2 → 5; LRANGE k 0 -1 → ["2","1","x","y","z"]; TTL k → "about 600 s"
RPUSH k x y z → 3; EXPIRE k 600 → 1; LPUSHX k 2 → 4; LRANGE k 0 -1 → ["2","x","y","z"]; TTL k → "about 600 s"; LPUSHX k 1 → 5; LRANGE k 0 -1 → ["1","2","x","y","z"]; TTL k → "about 600 s"
SADD k z → 1; SADD k1 x y → 2; SADD k2 y → 1; EXPIRE k 600 → 1; SUNIONSTORE k k1 k2 → 2; SMEMBERS k → ["x","y"]; TTL k → -1; SUNIONSTORE k k1 k2 → 2; SMEMBERS k → ["x","y"]; TTL k → -1
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZREM k x → 1; ZRANGE k 0 -1 WITHSCORES → ["y","2","z","3"]; TTL k → "about 600 s"; ZREM k x → 0; ZRANGE k 0 -1 WITHSCORES → ["y","2","z","3"]; TTL k → "about 600 s"
MSET k1 1 k2 2 → "OK"; RENAME k1 j → "OK"; MGET k1 k2 j → [null,"2","1"]; RENAME k2 j → "OK"; MGET k1 k2 j → [null,null,"2"]
MSET k1 1 k2 2 → "OK"; RENAME k2 j → "OK"; MGET k1 k2 j → ["1",null,"2"]; RENAME k1 j → "OK"; MGET k1 k2 j → [null,null,"1"]
SET k 0 EX 600 → "OK"; GETSET k 1 → "0"; GET k → "1"; TTL k → -1; GETSET k 2 → "1"; GET k → "2"; TTL k → -1
SET k 0 EX 600 → "OK"; GETSET k 2 → "0"; GET k → "2"; TTL k → -1; GETSET k 1 → "2"; GET k → "1"; TTL k → -1
SET k 0 EX 600 → "OK"; PERSIST k → 1; TTL k → -1; PERSIST k → 0; TTL k → -1
RPUSH k x y z → 3; EXPIRE k 600 → 1; RPUSHX k 1 → 4; LRANGE k 0 -1 → ["x","y","z","1"]; TTL k → "about 600 s"; RPUSHX k 2 → 5; LRANGE k 0 -1 → ["x","y","z","1","2"]; TTL k → "about 600 s"
RPUSH k x y z → 3; EXPIRE k 600 → 1; RPUSHX k 2 → 4; LRANGE k 0 -1 → ["x","y","z","2"]; TTL k → "about 600 s"; RPUSHX k 1 → 5; LRANGE k 0 -1 → ["x","y","z","2","1"]; TTL k → "about 600 s"
HSET k x 0 y 0 → 2; EXPIRE k 600 → 1; HSET k x 1 y 1 → 0; HMGET k x y → ["1","1"]; TTL k → "about 600 s"; HSET k x 2 y 2 → 0; HMGET k x y → ["2","2"]; TTL k → "about 600 s"
HSET k x 0 y 0 → 2; EXPIRE k 600 → 1; HSET k x 2 y 2 → 0; HMGET k x y → ["2","2"]; TTL k → "about 600 s"; HSET k x 1 y 1 → 0; HMGET k x y → ["1","1"]; TTL k → "about 600 s"
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZPOPMIN k → ["x","1"]; ZRANGE k 0 -1 WITHSCORES → ["y","2","z","3"]; TTL k → "about 600 s"; ZPOPMIN k → ["y","2"]; ZRANGE k 0 -1 WITHSCORES → ["z","3"]; TTL k → "about 600 s"
XADD k 1-1 x 1 → "1-1"; XADD k 1-2 x 2 → "1-2"; XADD k 1-3 x 3 → "1-3"; XADD k 1-4 x 4 → "1-4"; XGROUP CREATE k group 0 → "OK"; XREADGROUP GROUP group reader COUNT 2 STREAMS k > → [["k",[["1-1",["x","1"]],["1-2",["x","2"]]]]]; XPENDING k group → [2,"1-1","1-2",[["reader","2"]]]; XREADGROUP GROUP group reader COUNT 2 STREAMS k > → [["k",[["1-3",["x","3"]],["1-4",["x","4"]]]]]; XPENDING k group → [4,"1-1","1-4",[["reader","4"]]]
RPUSH k x y z → 3; RPOPLPUSH k k → "z"; LRANGE k 0 -1 → ["z","x","y"]; RPOPLPUSH k k → "y"; LRANGE k 0 -1 → ["y","z","x"]
EVAL return{redis.call('incr',KEYS[1]),redis.call('incr',KEYS[2])} 2 k1 k2 → [1,1]; EVALSHA e77dc9fad38292442afdf01e343e95de76ef063b 2 k1 k2 → [2,2]; MGET k1 k2 → ["2","2"]; EVALSHA e77dc9fad38292442afdf01e343e95de76ef063b 2 k2 k1 → [3,3]; MGET k1 k2 → ["3","3"]
EVAL return{redis.call('incr',KEYS[1]),redis.call('incr',KEYS[2])} 2 k1 k2 → [1,1]; EVALSHA e77dc9fad38292442afdf01e343e95de76ef063b 2 k2 k1 → [2,2]; MGET k1 k2 → ["2","2"]; EVALSHA e77dc9fad38292442afdf01e343e95de76ef063b 2 k1 k2 → [3,3]; MGET k1 k2 → ["3","3"]
SET k 0 EX 600 → "OK"; APPEND k 1 → 2; GET k → "01"; TTL k → "about 600 s"; APPEND k 2 → 3; GET k → "012"; TTL k → "about 600 s"
SET k 0 EX 600 → "OK"; APPEND k 2 → 2; GET k → "02"; TTL k → "about 600 s"; APPEND k 1 → 3; GET k → "021"; TTL k → "about 600 s"
MSET k1 1 k2 2 → "OK"; RENAMENX k1 j → 1; MGET k1 k2 j → [null,"2","1"]; RENAMENX k2 j → 0; MGET k1 k2 j → [null,"2","1"]
MSET k1 1 k2 2 → "OK"; RENAMENX k2 j → 1; MGET k1 k2 j → ["1",null,"2"]; RENAMENX k1 j → 0; MGET k1 k2 j → ["1",null,"2"]
RPUSH k x y z → 3; EXPIRE k 600 → 1; LREM k 1 x → 1; LRANGE k 0 -1 → ["y","z"]; TTL k → "about 600 s"; LREM k 1 x → 0; LRANGE k 0 -1 → ["y","z"]; TTL k → "about 600 s"
SADD k z → 1; SADD k1 x y → 2; SADD k2 y → 1; EXPIRE k 600 → 1; SDIFFSTORE k k1 k2 → 1; SMEMBERS k → ["x"]; TTL k → -1; SDIFFSTORE k k1 k2 → 1; SMEMBERS k → ["x"]; TTL k → -1
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZPOPMAX k → ["z","3"]; ZRANGE k 0 -1 WITHSCORES → ["x","1","y","2"]; TTL k → "about 600 s"; ZPOPMAX k → ["y","2"]; ZRANGE k 0 -1 WITHSCORES → ["x","1"]; TTL k → "about 600 s"
SET k 0 EX 600 → "OK"; INCRBY k 1 → 1; GET k → "1"; TTL k → "about 600 s"; INCRBY k 2 → 3; GET k → "3"; TTL k → "about 600 s"
SET k 0 EX 600 → "OK"; INCRBY k 2 → 2; GET k → "2"; TTL k → "about 600 s"; INCRBY k 1 → 3; GET k → "3"; TTL k → "about 600 s"
SET k 1 NX EX 600 → "OK"; GET k → "1"; TTL k → "about 600 s"; SET k 2 NX EX 600 → null; GET k → "1"; TTL k → "about 600 s"
SET k 2 NX EX 600 → "OK"; GET k → "2"; TTL k → "about 600 s"; SET k 1 NX EX 600 → null; GET k → "2"; TTL k → "about 600 s"
SADD k x → 1; SMOVE k j x → 1; SMEMBERS k → []; SMEMBERS j → ["x"]; SMOVE k j x → 0; SMEMBERS k → []; SMEMBERS j → ["x"]
MULTI, RPUSH k 1, RPUSH k 1, EXEC → [1,2]; LRANGE k 0 -1 → ["1","1"]; MULTI, RPUSH k 2, RPUSH k 2, EXEC → [3,4]; LRANGE k 0 -1 → ["1","1","2","2"]
MULTI, RPUSH k 2, RPUSH k 2, EXEC → [1,2]; LRANGE k 0 -1 → ["2","2"]; MULTI, RPUSH k 1, RPUSH k 1, EXEC → [3,4]; LRANGE k 0 -1 → ["2","2","1","1"]
ZADD k 1 x 2 y → 2; ZSCAN k 0 → ["1","2","x","y"]; ZSCAN k 0 → ["1","2","x","y"]
HSET k x 0 y 0 → 2; EXPIRE k 600 → 1; HMSET k x 1 y 1 → "OK"; HMGET k x y → ["1","1"]; TTL k → "about 600 s"; HMSET k x 2 y 2 → "OK"; HMGET k x y → ["2","2"]; TTL k → "about 600 s"
HSET k x 0 y 0 → 2; EXPIRE k 600 → 1; HMSET k x 2 y 2 → "OK"; HMGET k x y → ["2","2"]; TTL k → "about 600 s"; HMSET k x 1 y 1 → "OK"; HMGET k x y → ["1","1"]; TTL k → "about 600 s"
SET k 0 EX 600 → "OK"; SET k 1 XX → "OK"; GET k → "1"; TTL k → -1; SET k 2 XX → "OK"; GET k → "2"; TTL k → -1
SET k 0 EX 600 → "OK"; SET k 2 XX → "OK"; GET k → "2"; TTL k → -1; SET k 1 XX → "OK"; GET k → "1"; TTL k → -1
RPUSH k x y z → 3; EXPIRE k 600 → 1; LTRIM k 1 -1 → "OK"; LRANGE k 0 -1 → ["y","z"]; TTL k → "about 600 s"; LTRIM k 1 -1 → "OK"; LRANGE k 0 -1 → ["z"]; TTL k → "about 600 s"
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZMPOP 1 k MIN → ["k",[["x","1"]]]; ZRANGE k 0 -1 WITHSCORES → ["y","2","z","3"]; TTL k → "about 600 s"; ZMPOP 1 k MIN → ["k",[["y","2"]]]; ZRANGE k 0 -1 WITHSCORES → ["z","3"]; TTL k → "about 600 s"
MSET k1 1 k2 2 → "OK"; COPY k1 j → 1; MGET k1 k2 j → ["1","2","1"]; COPY k2 j → 0; MGET k1 k2 j → ["1","2","1"]
MSET k1 1 k2 2 → "OK"; COPY k2 j → 1; MGET k1 k2 j → ["1","2","2"]; COPY k1 j → 0; MGET k1 k2 j → ["1","2","2"]
XADD k 1-1 x 0 → "1-1"; XGROUP CREATE k group 0 → "OK"; XREADGROUP GROUP group reader STREAMS k > → [["k",[["1-1",["x","0"]]]]]; XACK k group 1-1 → 1; XPENDING k group → [0,null,null,null]; XACK k group 1-1 → 0; XPENDING k group → [0,null,null,null]
SET k 0 EX 600 → "OK"; SET k 1 KEEPTTL → "OK"; GET k → "1"; TTL k → "about 600 s"; SET k 2 KEEPTTL → "OK"; GET k → "2"; TTL k → "about 600 s"
SET k 0 EX 600 → "OK"; SET k 2 KEEPTTL → "OK"; GET k → "2"; TTL k → "about 600 s"; SET k 1 KEEPTTL → "OK"; GET k → "1"; TTL k → "about 600 s"
SET k 1 PX 600000 → "OK"; GET k → "1"; TTL k → "about 600 s"; SET k 2 PX 600000 → "OK"; GET k → "2"; TTL k → "about 600 s"
SET k 2 PX 600000 → "OK"; GET k → "2"; TTL k → "about 600 s"; SET k 1 PX 600000 → "OK"; GET k → "1"; TTL k → "about 600 s"
SADD k1 x → 1; SADD k2 x → 1; SMOVE k1 k2 x → 1; SCARD k1 → 0; SCARD k2 → 1; SMOVE k2 k1 x → 1; SCARD k1 → 1; SCARD k2 → 0
SADD k1 x → 1; SADD k2 x → 1; SMOVE k2 k1 x → 1; SCARD k1 → 1; SCARD k2 → 0; SMOVE k1 k2 x → 1; SCARD k1 → 0; SCARD k2 → 1
RPUSH k x y z → 3; EXPIRE k 600 → 1; LSET k 1 new → "OK"; LRANGE k 0 -1 → ["x","new","z"]; TTL k → "about 600 s"; LSET k 2 new → "OK"; LRANGE k 0 -1 → ["x","new","new"]; TTL k → "about 600 s"
RPUSH k x y z → 3; EXPIRE k 600 → 1; LSET k 2 new → "OK"; LRANGE k 0 -1 → ["x","y","new"]; TTL k → "about 600 s"; LSET k 1 new → "OK"; LRANGE k 0 -1 → ["x","new","new"]; TTL k → "about 600 s"
SADD k z → 1; SADD k1 x y → 2; SADD k2 y → 1; EXPIRE k 600 → 1; SINTERSTORE k k1 k2 → 1; SMEMBERS k → ["y"]; TTL k → -1; SINTERSTORE k k1 k2 → 1; SMEMBERS k → ["y"]; TTL k → -1
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZREMRANGEBYSCORE k 1 1 → 1; ZRANGE k 0 -1 WITHSCORES → ["y","2","z","3"]; TTL k → "about 600 s"; ZREMRANGEBYSCORE k 1 1 → 0; ZRANGE k 0 -1 WITHSCORES → ["y","2","z","3"]; TTL k → "about 600 s"
SET k 0 EX 600 → "OK"; SETRANGE k 1 x → 2; GET k → "0x"; TTL k → "about 600 s"; SETRANGE k 2 x → 3; GET k → "0xx"; TTL k → "about 600 s"
SET k 0 EX 600 → "OK"; SETRANGE k 2 x → 3; GET k → "0\u0000x"; TTL k → "about 600 s"; SETRANGE k 1 x → 3; GET k → "0xx"; TTL k → "about 600 s"
HSET k x 0 y 0 → 2; EXPIRE k 600 → 1; HINCRBY k x 1 → 1; HMGET k x y → ["1","0"]; TTL k → "about 600 s"; HINCRBY k x 2 → 3; HMGET k x y → ["3","0"]; TTL k → "about 600 s"
HSET k x 0 y 0 → 2; EXPIRE k 600 → 1; HINCRBY k x 2 → 2; HMGET k x y → ["2","0"]; TTL k → "about 600 s"; HINCRBY k x 1 → 3; HMGET k x y → ["3","0"]; TTL k → "about 600 s"
SET k 0 EX 600 → "OK"; RENAME k j → "OK"; EXISTS k → 0; TTL j → "about 600 s"; RENAME k j → "error"; EXISTS k → 0; TTL j → "about 600 s"
RPUSH k x y z → 3; EXPIRE k 600 → 1; LINSERT k BEFORE y 1 → 4; LRANGE k 0 -1 → ["x","1","y","z"]; TTL k → "about 600 s"; LINSERT k BEFORE y 2 → 5; LRANGE k 0 -1 → ["x","1","2","y","z"]; TTL k → "about 600 s"
RPUSH k x y z → 3; EXPIRE k 600 → 1; LINSERT k BEFORE y 2 → 4; LRANGE k 0 -1 → ["x","2","y","z"]; TTL k → "about 600 s"; LINSERT k BEFORE y 1 → 5; LRANGE k 0 -1 → ["x","2","1","y","z"]; TTL k → "about 600 s"
ZADD k 1 x 2 y 3 z → 3; EXPIRE k 600 → 1; ZREMRANGEBYRANK k 1 1 → 1; ZRANGE k 0 -1 WITHSCORES → ["x","1","z","3"]; TTL k → "about 600 s"; ZREMRANGEBYRANK k 1 1 → 1; ZRANGE k 0 -1 WITHSCORES → ["x","1"]; TTL k → "about 600 s"
MSET k 1 j 1 → "OK"; MGET k j → ["1","1"]; MSET k 2 j 2 → "OK"; MGET k j → ["2","2"]
MSET k 2 j 2 → "OK"; MGET k j → ["2","2"]; MSET k 1 j 1 → "OK"; MGET k j → ["1","1"]
SETEX k 600 1 → "OK"; GET k → "1"; TTL k → "about 600 s"; SETEX k 600 2 → "OK"; GET k → "2"; TTL k → "about 600 s"
SETEX k 600 2 → "OK"; GET k → "2"; TTL k → "about 600 s"; SETEX k 600 1 → "OK"; GET k → "1"; TTL k → "about 600 s"
MSET k1 1 k2 2 → "OK"; RENAME k1 k2 → "OK"; MGET k1 k2 → [null,"1"]; RENAME k2 k1 → "OK"; MGET k1 k2 → ["1",null]
MSET k1 1 k2 2 → "OK"; RENAME k2 k1 → "OK"; MGET k1 k2 → ["2",null]; RENAME k1 k2 → "OK"; MGET k1 k2 → [null,"2"]
MULTI, HINCRBY k x 1, EXPIRE k 600, HGET k x, EXEC → [1,1,"1"]; HGET k x → "1"; TTL k → "about 600 s"; MULTI, HINCRBY k x 2, EXPIRE k 600, HGET k x, EXEC → [3,1,"3"]; HGET k x → "3"; TTL k → "about 600 s"
MULTI, HINCRBY k x 2, EXPIRE k 600, HGET k x, EXEC → [2,1,"2"]; HGET k x → "2"; TTL k → "about 600 s"; MULTI, HINCRBY k x 1, EXPIRE k 600, HGET k x, EXEC → [3,1,"3"]; HGET k x → "3"; TTL k → "about 600 s"
MSET k0 0 k1 0 k2 0 k3 0 k4 0 k5 0 k6 0 k7 0 k8 0 k9 0 k10 0 k11 0 k12 0 k13 0 k14 0 k15 0 → "OK"; SCAN 0 MATCH k* COUNT 250 TYPE string → ["k0","k1","k10","k11","k12","k13","k14","k15","k2","k3","k4","k5","k6","k7","k8","k9"]; SCAN 0 MATCH k* COUNT 250 TYPE string → ["k0","k1","k10","k11","k12","k13","k14","k15","k2","k3","k4","k5","k6","k7","k8","k9"]
XADD k 1-1 x 1 → "1-1"; XADD k 1-2 x 2 → "1-2"; XREAD STREAMS k 0 → [["k",[["1-1",["x","1"]],["1-2",["x","2"]]]]]; XRANGE k - + → [["1-1",["x","1"]],["1-2",["x","2"]]]; XREVRANGE k + - → [["1-2",["x","2"]],["1-1",["x","1"]]]; XREAD STREAMS k 0 → [["k",[["1-1",["x","1"]],["1-2",["x","2"]]]]]; XRANGE k - + → [["1-1",["x","1"]],["1-2",["x","2"]]]; XREVRANGE k + - → [["1-2",["x","2"]],["1-1",["x","1"]]]
MSETNX k 1 j 1 → 1; MGET k j → ["1","1"]; MSETNX k 2 j 2 → 0; MGET k j → ["1","1"]
MSETNX k 2 j 2 → 1; MGET k j → ["2","2"]; MSETNX k 1 j 1 → 0; MGET k j → ["2","2"]
LPUSH k 1 x → 2; LRANGE k 0 -1 → ["x","1"]; LPUSH k 2 x → 4; LRANGE k 0 -1 → ["x","2","x","1"]
LPUSH k 2 x → 2; LRANGE k 0 -1 → ["x","2"]; LPUSH k 1 x → 4; LRANGE k 0 -1 → ["x","1","x","2"]
SADD k x y z → 3; SADD j x y → 2; SINTER k j → ["x","y"]; SUNION k j → ["x","y","z"]; SDIFF k j → ["z"]; SCARD k → 3; SISMEMBER k x → 1; SINTER k j → ["x","y"]; SUNION k j → ["x","y","z"]; SDIFF k j → ["z"]; SCARD k → 3; SISMEMBER k x → 1
ZADD j 1 x → 1; ZUNIONSTORE k 2 k j → 1; ZRANGE k 0 -1 WITHSCORES → ["x","1"]; ZUNIONSTORE k 2 k j → 1; ZRANGE k 0 -1 WITHSCORES → ["x","2"]
HSET k x 1 y 2 → 2; HGETALL k → ["1","2","x","y"]; HKEYS k → ["x","y"]; HVALS k → ["1","2"]; HLEN k → 2; HEXISTS k x → 1; HGETALL k → ["1","2","x","y"]; HKEYS k → ["x","y"]; HVALS k → ["1","2"]; HLEN k → 2; HEXISTS k x → 1
SET k 0 EX 600 → "OK"; COPY k j → 1; EXISTS k → 1; TTL j → "about 600 s"; COPY k j → 0; EXISTS k → 1; TTL j → "about 600 s"
PFADD k x → 1; PFCOUNT k → 1; PFADD k x → 0; PFCOUNT k → 1
PSETEX k 600000 1 → "OK"; GET k → "1"; TTL k → "about 600 s"; PSETEX k 600000 2 → "OK"; GET k → "2"; TTL k → "about 600 s"
PSETEX k 600000 2 → "OK"; GET k → "2"; TTL k → "about 600 s"; PSETEX k 600000 1 → "OK"; GET k → "1"; TTL k → "about 600 s"
MSET k1 1 k2 2 → "OK"; MSET k1 10 k2 10 → "OK"; MGET k1 k2 → ["10","10"]; MSET k2 20 k1 20 → "OK"; MGET k1 k2 → ["20","20"]
MSET k1 1 k2 2 → "OK"; MSET k2 20 k1 20 → "OK"; MGET k1 k2 → ["20","20"]; MSET k1 10 k2 10 → "OK"; MGET k1 k2 → ["10","10"]
RPUSH k x y z → 3; LINDEX k 1 → "y"; LLEN k → 3; LPOS k y → 1; LINDEX k 1 → "y"; LLEN k → 3; LPOS k y → 1
ZADD k 1 x 2 y 3 z → 3; ZRANGEBYSCORE k 1 2 → ["x","y"]; ZREVRANGE k 0 1 → ["z","y"]; ZSCORE k y → "2"; ZRANK k y → 1; ZCOUNT k 1 2 → 2; ZCARD k → 3; ZRANGEBYSCORE k 1 2 → ["x","y"]; ZREVRANGE k 0 1 → ["z","y"]; ZSCORE k y → "2"; ZRANK k y → 1; ZCOUNT k 1 2 → 2; ZCARD k → 3
SET k text → "OK"; GETRANGE k 1 2 → "ex"; STRLEN k → 4; BITCOUNT k → 16; GETBIT k 1 → 1; GETRANGE k 1 2 → "ex"; STRLEN k → 4; BITCOUNT k → 16; GETBIT k 1 → 1
SETRANGE k 0 "" → 0; EXISTS k → 0; SETRANGE k 2 ab → 4; GET k → "\u0000\u0000ab"; SETRANGE k 1 c → 4; SETRANGE k 3 def → 6; GET k → "\u0000cadef"
SET k ab → "OK"; SET j c → "OK"; BITOP AND k1 k j → 2; GET k1 → "a\u0000"; BITOP OR k1 k j → 2; GET k1 → "cb"; BITFIELD k2 INCRBY u4 0 17 GET u8 0 → [1,16]
SET k 0 EX 600 → "OK"; SETRANGE k 2 x → 3; GET k → "0\u0000x"; TTL k → "about 600 s"; SETRANGE k 1 x → 3; GET k → "0xx"; TTL k → "about 600 s"
`;
