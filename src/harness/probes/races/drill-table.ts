/**
 * The drills: options and edge cases of common commands, each with its right reply. Random commands would meet such a case only a few times in
 * a test, so a rare wrong reply would pass. One row is one drill. Its keys are missing at first, and `""` is the empty word.
 *
 * @module
 */
export const DRILL_TABLE = String.raw`
SET k a XX → null; SET k a NX → "OK"; SET k b NX → null; SET k c XX → "OK"; SET k d GET → "c"; GET k → "d"; SET j a GET → null; GET j → "a"
SET k a XX GET → null; SET k a NX GET → null; SET k b NX GET → "a"; SET k c XX GET → "a"; GET k → "c"
SET k a EX 600 → "OK"; SET k b XX KEEPTTL → "OK"; SET k c NX KEEPTTL → null; TTL k → "about 600 s"; SET k d XX → "OK"; TTL k → -1; SET j a NX KEEPTTL → "OK"; TTL j → -1
SET k a EX 600 → "OK"; GETSET k b → "a"; TTL k → -1; SET k c PX 600000 GET → "b"; TTL k → "about 600 s"; MSET k d → "OK"; TTL k → -1; GET k → "d"
SET k a XX EX 600 → null; SET k a NX PX 600000 → "OK"; SET k b NX EX 1200 → null; TTL k → "about 600 s"; SET k c XX PX 1200000 → "OK"; TTL k → "about 1200 s"
RPUSH k x → 1; GET k → "error"; SET k a GET → "error"; INCR k → "error"; APPEND k a → "error"; STRLEN k → "error"; SETNX k a → 0; SET k a → "OK"; TYPE k → "string"
GETDEL k → null; GETSET k a → null; SETNX k b → 0; GETDEL k → "a"; EXISTS k → 0; SETNX k c → 1; GET k → "c"
MSETNX k a j b → 1; MSETNX k1 c j d → 0; MGET k j k1 → ["a","b",null]; MSET k e k f → "OK"; SADD k2 x → 1; MGET k k2 k k1 → ["f",null,"f",null]
INCR k → 1; INCRBY k -5 → -4; DECRBY k -2 → -2; DECR k → -3; INCRBY k 0 → -3; GET k → "-3"; DECR j → -1; SET j text → "OK"; INCR j → "error"; GET j → "text"
SET k 2147483647 → "OK"; INCR k → 2147483648; INCRBY k 4294967296 → 6442450944; SET j 007 → "OK"; INCR j → "error"; INCRBYFLOAT k1 1.5 → "1.5"; INCRBYFLOAT k1 -1.5 → "0"; GET k1 → "0"
APPEND k "" → 0; EXISTS k → 1; APPEND k 12 → 2; APPEND k 3 → 3; INCR k → 124; STRLEN k → 3; STRLEN j → 0; SET j "" → "OK"; GET j → ""
SETRANGE k 0 "" → 0; EXISTS k → 0; SETRANGE k 2 ab → 4; GET k → "\u0000\u0000ab"; SETRANGE k 1 c → 4; SETRANGE k 3 def → 6; GET k → "\u0000cadef"
SET k abcdef → "OK"; GETRANGE k -3 -1 → "def"; GETRANGE k 2 99 → "cdef"; GETRANGE k 4 2 → ""; GETRANGE k 0 0 → "a"; GETRANGE k 9 12 → ""; GETRANGE j 0 -1 → ""
SETBIT k 9 1 → 0; SETBIT k 9 0 → 1; SETBIT k 1 1 → 0; GETBIT k 9 → 0; GETBIT k 99 → 0; STRLEN k → 2; BITPOS k 1 → 1; SET j abc → "OK"; BITCOUNT j 1 -1 → 7
SET k ab → "OK"; SET j c → "OK"; BITOP AND k1 k j → 2; GET k1 → "a\u0000"; BITOP OR k1 k j → 2; GET k1 → "cb"; BITFIELD k2 INCRBY u4 0 17 GET u8 0 → [1,16]
PFADD k a b → 1; PFADD k a → 0; PFADD j b c → 1; PFCOUNT k j → 3; PFMERGE k1 k j → "OK"; PFCOUNT k1 → 3; PFCOUNT k2 → 0
MSET k a j b → "OK"; EXISTS k k j k1 → 3; DEL k k k1 → 1; TOUCH j k → 1; UNLINK j k1 → 1; TYPE j → "none"; DEL j → 0
RENAME k j → "error"; SET k a → "OK"; RENAME k k → "OK"; RPUSH j x → 1; RENAMENX k j → 0; RENAME k j → "OK"; MGET k j → [null,"a"]; RENAMENX j k → 1; EXISTS j → 0
SET k a → "OK"; SET j b EX 600 → "OK"; RENAME k j → "OK"; TTL j → -1; EXPIRE j 600 → 1; RENAMENX j k → 1; TTL k → "about 600 s"
COPY k j → 0; RPUSH k x → 1; SET j a → "OK"; COPY k j → 0; COPY k j REPLACE → 1; RPUSH k y → 2; LRANGE j 0 -1 → ["x"]
SET k a → "OK"; SET j b EX 600 → "OK"; COPY k j REPLACE → 1; TTL j → -1; EXPIRE k 600 → 1; COPY k j REPLACE → 1; TTL j → "about 600 s"
EXPIRE k 600 → 0; TTL k → -2; PERSIST k → 0; SET k a → "OK"; PERSIST k → 0; TTL k → -1; EXPIRE k 0 → 1; EXISTS k → 0; SET k a → "OK"; PEXPIRE k -1 → 1; GET k → null
SET k a → "OK"; EXPIRE k 600 XX → 0; EXPIRE k 600 GT → 0; TTL k → -1; EXPIRE k 1200 LT → 1; EXPIRE k 300 NX → 0; TTL k → "about 1200 s"; EXPIRE k 600 XX → 1; TTL k → "about 600 s"
SET k a EX 600 → "OK"; EXPIRE k 300 GT → 0; EXPIRE k 1200 LT → 0; TTL k → "about 600 s"; EXPIRE k 1200 GT → 1; TTL k → "about 1200 s"; EXPIRE k 300 LT → 1; TTL k → "about 300 s"
GETEX k EX 600 → null; SETEX k 600 a → "OK"; GETEX k → "a"; TTL k → "about 600 s"; GETEX k PX 1200000 → "a"; TTL k → "about 1200 s"; GETEX k PERSIST → "a"; TTL k → -1
SET k a → "OK"; EXPIREAT k 4102444800 → 1; EXPIRETIME k → 4102444800; PEXPIREAT k 4102444800500 → 1; PEXPIRETIME k → 4102444800500; EXPIRETIME j → -2; GETEX k EXAT 1 → "a"; EXISTS k → 0
RPUSH k x → 1; EXPIRE k 600 → 1; RPOP k → "x"; PTTL k → -2; RPUSH k y → 1; TTL k → -1; PTTL k → -1; SET j a GET PX 600000 → null; TTL j → "about 600 s"
LPUSHX k a → 0; RPUSHX k a → 0; EXISTS k → 0; LPUSH k a b c → 3; RPUSH k d e → 5; LPUSHX k f g → 7; RPUSHX k h i → 9; LRANGE k 0 -1 → ["g","f","c","b","a","d","e","h","i"]
LPOP k → null; RPOP k 2 → null; RPUSH k a b c d e f → 6; LPOP k 1 → ["a"]; RPOP k 2 → ["f","e"]; LPOP k 9 → ["b","c","d"]; EXISTS k → 0; RPUSH k a b → 2; RPOP k 9 → ["b","a"]; LLEN k → 0
RPUSH k a b c d → 4; LRANGE k -2 -1 → ["c","d"]; LRANGE k -9 1 → ["a","b"]; LRANGE k 2 9 → ["c","d"]; LRANGE k 2 1 → []; LRANGE k 4 5 → []; LINDEX k -1 → "d"; LINDEX k 4 → null; LINDEX k -5 → null
RPUSH k x a x b x c x → 7; LREM k -1 x → 1; LRANGE k 0 -1 → ["x","a","x","b","x","c"]; LREM k 2 x → 2; LRANGE k 0 -1 → ["a","b","x","c"]; LREM k 1 z → 0; LREM j 0 x → 0
RPUSH k x a x x → 4; LREM k -2 x → 2; LRANGE k 0 -1 → ["x","a"]; RPUSH k x → 3; LREM k 0 x → 2; LREM k 9 a → 1; EXISTS k → 0
RPUSH k a b c d e → 5; LTRIM k -4 9 → "OK"; LTRIM k -9 -2 → "OK"; LRANGE k 0 -1 → ["b","c","d"]; LTRIM k 1 1 → "OK"; LRANGE k 0 -1 → ["c"]; LTRIM k 1 0 → "OK"; EXISTS k → 0
LSET k 0 a → "error"; RPUSH k a b c → 3; LSET k -1 d → "OK"; LSET k 3 e → "error"; LSET k 0 f → "OK"; LRANGE k 0 -1 → ["f","b","d"]
LINSERT k AFTER x a → 0; RPUSH k x y x → 3; LINSERT k AFTER x a → 4; LINSERT k BEFORE x b → 5; LINSERT k BEFORE z c → -1; LRANGE k 0 -1 → ["b","x","a","y","x"]
RPUSH k x a x x → 4; LPOS k x RANK 2 → 2; LPOS k x RANK -1 → 3; LPOS k x COUNT 0 → [0,2,3]; LPOS k x COUNT 2 MAXLEN 2 → [0]; LPOS k z → null
LMOVE k j LEFT LEFT → null; RPUSH k a b c d → 4; LMOVE k j LEFT LEFT → "a"; LMOVE k j RIGHT RIGHT → "d"; LMOVE k j RIGHT LEFT → "c"; LMOVE k j LEFT RIGHT → "b"; LRANGE j 0 -1 → ["c","a","d","b"]; EXISTS k → 0
RPOPLPUSH k j → null; RPUSH k a → 1; RPOPLPUSH k k → "a"; SET j a → "OK"; RPOPLPUSH k j → "error"; LMOVE k j LEFT LEFT → "error"; LRANGE k 0 -1 → ["a"]; LPUSH j a → "error"
LMPOP 2 k j LEFT → null; RPUSH j a b c → 3; LMPOP 2 k j RIGHT COUNT 2 → ["j",["c","b"]]; RPUSH k d → 1; LMPOP 2 k j LEFT COUNT 9 → ["k",["d"]]; LLEN j → 1
RPUSH k 3 10 2 → 3; SORT k → ["2","3","10"]; SORT k DESC LIMIT 0 2 → ["10","3"]; SORT k ALPHA → ["10","2","3"]; SORT k STORE j → 3; LRANGE j 0 -1 → ["2","3","10"]
HSET k x 1 y 2 → 2; HSET k x 3 z 4 → 1; HSET k w 5 w 6 → 1; HMGET k x v w → ["3",null,"6"]; HSETNX k x 7 → 0; HSETNX k v 8 → 1; HLEN k → 5; HGET k x → "3"
HDEL k x → 0; HSET k x 1 y 2 z 3 → 3; HDEL k x x w → 1; HEXISTS k x → 0; HGET k x → null; HDEL k y z → 2; EXISTS k → 0; HGETALL k → []; HMGET k x y → [null,null]
HINCRBY k x -2 → -2; HINCRBY k x 5 → 3; HINCRBY k y 0 → 0; HSET k z text → 1; HINCRBY k z 1 → "error"; HSTRLEN k z → 4; HSTRLEN k w → 0; HINCRBYFLOAT k x 0.5 → "3.5"; HGETALL k → ["0","3.5","text","x","y","z"]
SET k a → "OK"; HSET k x 1 → "error"; HGET k x → "error"; SADD k x → "error"; SCARD k → "error"; ZADD k 1 x → "error"; LLEN k → "error"; LPOP k → "error"; GET k → "a"
HSET k x 1 y 2 → 2; HEXPIRE k 600 FIELDS 2 x z → [1,-2]; HPERSIST k FIELDS 2 x y → [1,-1]; HTTL k FIELDS 2 x z → [-1,-2]; HEXPIRE k 0 FIELDS 1 x → [2]; HGETALL k → ["2","y"]
SADD k x x y → 2; SADD k y z → 1; SREM k x x w → 1; SISMEMBER k x → 0; SMISMEMBER k y x → [1,0]; SCARD k → 2; SREM k y z → 2; EXISTS k → 0; SMEMBERS k → []
SPOP k → null; SPOP k 2 → []; SRANDMEMBER k → null; SADD k x → 1; SRANDMEMBER k 3 → ["x"]; SRANDMEMBER k -3 → ["x","x","x"]; SPOP k 3 → ["x"]; EXISTS k → 0
SMOVE k j x → 0; SADD k x y → 2; SADD j x → 1; SMOVE k j z → 0; SMOVE k k x → 1; SMOVE k j x → 1; SMEMBERS k → ["y"]; SMOVE k j y → 1; EXISTS k → 0; SMEMBERS j → ["x","y"]
SADD k x y z → 3; SADD j y w → 2; SINTER k j k1 → []; SUNION k1 j → ["w","y"]; SDIFF k j k1 → ["x","z"]; SDIFF k1 k → []; SINTERCARD 2 k j → 1; SINTERCARD 1 k LIMIT 2 → 2
SADD k x y → 2; SET j a → "OK"; SUNIONSTORE j k k1 → 2; SMEMBERS j → ["x","y"]; SDIFFSTORE j k k → 0; EXISTS j → 0; SADD j y → 1; SDIFFSTORE k k j → 1; SMEMBERS k → ["x"]; SINTERSTORE k k j → 0; EXISTS k → 0
ZADD k XX 1 x → 0; EXISTS k → 0; ZADD k 1 x 2 x 3 y → 2; ZADD k NX 5 x 4 z → 1; ZADD k XX 6 y 7 w → 0; ZADD k 8 z → 0; ZRANGE k 0 -1 WITHSCORES → ["x","2","y","6","z","8"]
ZADD k CH 1 x 2 y → 2; ZADD k CH 1 x 3 y → 1; ZADD k NX CH 5 x 4 z → 1; ZADD k XX CH 6 y 7 w → 1; ZRANGE k 0 -1 WITHSCORES → ["x","1","z","4","y","6"]
ZADD k 5 x 5 y → 2; ZADD k GT CH 4 x 6 y 1 z → 2; ZADD k GT 7 y → 0; ZRANGE k 0 -1 WITHSCORES → ["z","1","x","5","y","7"]; ZADD k LT CH 4 x 8 y 9 w → 2; ZADD k LT 0 z → 0; ZRANGE k 0 -1 WITHSCORES → ["z","0","x","4","y","7","w","9"]
ZADD k INCR 2 x → "2"; ZADD k NX INCR 1 x → null; ZADD k XX INCR 1 y → null; ZINCRBY k -2.5 x → "-0.5"; ZINCRBY k 0 y → "0"; ZMSCORE k x y z → ["-0.5","0",null]; ZSCORE k z → null
ZADD k 1 b 1 a 2 c -1 d → 4; ZRANGE k -2 -1 → ["b","c"]; ZRANGE k 1 9 → ["a","b","c"]; ZRANGE k 2 1 → []; ZRANGE k 0 1 REV → ["c","b"]; ZREVRANGE k -2 -1 WITHSCORES → ["a","1","d","-1"]; ZRANK k b → 2; ZREVRANK k b → 1; ZRANK k e → null
ZADD k 1 a 2 b 3 c 4 d → 4; ZRANGEBYSCORE k (1 3 → ["b","c"]; ZRANGEBYSCORE k -inf +inf LIMIT 1 2 → ["b","c"]; ZREVRANGEBYSCORE k (4 2 WITHSCORES → ["c","3","b","2"]; ZRANGE k 3 1 BYSCORE REV LIMIT 1 -1 → ["b","a"]; ZCOUNT k (1 (4 → 2; ZCOUNT k 3 2 → 0
ZADD k 0 a 0 b 0 c → 3; ZRANGEBYLEX k (a + → ["b","c"]; ZLEXCOUNT k - [b → 2; ZRANGESTORE j k 1 -1 → 2; ZREMRANGEBYLEX k [b (c → 1; ZRANGE k 0 -1 → ["a","c"]; ZCARD j → 2
ZADD k 1 a 2 b 3 c 4 d 5 e → 5; ZREMRANGEBYSCORE k 3 2 → 0; ZREMRANGEBYSCORE k (1 2 → 1; ZREMRANGEBYRANK k -2 -1 → 2; ZRANGE k 0 -1 → ["a","c"]; ZREM k a a z → 1; ZREMRANGEBYSCORE k -inf +inf → 1; EXISTS k → 0
ZPOPMIN k → []; ZADD k 1 b 1 a 2 c 2 d 3 e → 5; ZPOPMIN k → ["a","1"]; ZPOPMAX k 2 → ["e","3","d","2"]; ZPOPMIN k 9 → ["b","1","c","2"]; EXISTS k → 0; ZPOPMAX k → []
ZADD k 1 x 2 y → 2; ZADD j 5 y → 1; ZUNIONSTORE k1 2 k j → 2; ZRANGE k1 0 -1 WITHSCORES → ["x","1","y","7"]; ZINTERSTORE k1 2 k j WEIGHTS 3 1 AGGREGATE MAX → 1; ZRANGE k1 0 -1 WITHSCORES → ["y","6"]; ZDIFF 2 k j → ["x"]; ZUNIONSTORE k1 1 k2 → 0; EXISTS k1 → 0
SADD j x → 1; ZADD k 2 x → 1; ZUNIONSTORE k 2 k j → 1; ZSCORE k x → "3"; ZUNION 2 k j AGGREGATE MIN WITHSCORES → ["x","1"]; ZINTER 2 k j → ["x"]; ZMPOP 2 k1 k MAX COUNT 2 → ["k",[["x","3"]]]
GEOADD k 13.361389 38.115556 a 15.087269 37.502669 b → 2; GEODIST k a b km → "166.2742"; GEODIST k a c → null; GEOSEARCH k FROMMEMBER a BYRADIUS 200 km DESC → ["b","a"]; GEOSEARCH k FROMMEMBER a BYRADIUS 100 km → ["a"]
XADD k NOMKSTREAM 1-1 x 1 → null; XADD k 1-1 x 1 → "1-1"; XADD k 1-2 x 2 → "1-2"; XADD k MAXLEN 2 2-1 x 3 → "2-1"; XRANGE k - + COUNT 1 → [["1-2",["x","2"]]]; XRANGE k (1-2 + → [["2-1",["x","3"]]]; XDEL k 1-1 1-2 → 1; XTRIM k MINID 3 → 1; XLEN k → 0; EXISTS k → 1
XGROUP CREATE k g 0 MKSTREAM → "OK"; XADD k 1-1 x 1 → "1-1"; XREADGROUP GROUP g a STREAMS k > → [["k",[["1-1",["x","1"]]]]]; XREADGROUP GROUP g a STREAMS k > → null; XCLAIM k g b 0 1-1 JUSTID → ["1-1"]; XREADGROUP GROUP g b STREAMS k 0 → [["k",[["1-1",["x","1"]]]]]; XACK k g 1-1 1-1 → 1; XREAD STREAMS k 1-1 → null
`;
