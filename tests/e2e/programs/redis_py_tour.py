"""
Uses the features of redis-py, and prints one line with the result of each. The lines contain no times and no ids.

python3 redis_py_tour.py PORT PROTOCOL
"""
import asyncio
import hashlib
import sys
from concurrent.futures import ThreadPoolExecutor

import redis
import redis.asyncio

PORT, PROTOCOL = map(int, sys.argv[1:])
# Versions before 5 speak only RESP2, and do not know the option.
OPTIONS = {'host': '127.0.0.1', 'port': PORT, **({'protocol': 3} if PROTOCOL == 3 else {})}
client, other = redis.Redis(**OPTIONS), redis.Redis(**OPTIONS)


def error_of(call, *args):
    try:
        return call(*args)
    except redis.RedisError as error:
        return f'{type(error).__name__}: {error}'


def replies_of(commands):
    return [str(reply) for reply in commands.execute(raise_on_error=False)]


def while_blocked(wait, wake):
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(wait)
        while other.info('clients')['blocked_clients'] == 0:
            pass
        wake()
        return waiting.result()


def protocol():
    return int(client.client_info()['resp'])


def types():
    return [
        client.set('text', 'grüße\r\n'),
        client.mget('text', 'missing'),
        client.hset('hash', mapping={'a': 1, 'b': ''}),
        client.hgetall('hash'),
        client.zadd('scores', {'a': 1.5, 'b': float('inf')}),
        client.zrange('scores', 0, -1, withscores=True),
        client.sadd('set', 1, 2),
        sorted(client.smembers('set')),
    ]


def large_binary_value():
    client.set('large', b'\x00\xff\r\n$-1\r\n' * 300_000)
    return hashlib.sha1(client.get('large')).hexdigest()


def errors():
    return [error_of(client.incr, 'text'), error_of(client.execute_command, 'NOSUCH', 'a')]


def pipeline():
    commands = client.pipeline(transaction=False)
    for _ in range(1000):
        commands.incr('count')
    return replies_of(commands.lpop('count').get('count'))[-3:]


def transaction():
    return replies_of(client.pipeline().set('a', 1).lpop('a').incr('a'))


def rejected_transaction():
    return error_of(client.pipeline().set('a', 5).execute_command('GET').execute)


def watch():
    with client.pipeline() as commands:
        commands.watch('a')
        other.set('a', 7)
        commands.multi()
        return [error_of(commands.set('a', 8).execute), client.get('a')]


def blocking_pop():
    popped = while_blocked(lambda: client.blpop('jobs'), lambda: other.rpush('jobs', 'job'))
    return [popped, client.blpop('jobs', 0.01)]


def blocking_stream_read():
    client.xgroup_create('events', 'group', mkstream=True)
    return while_blocked(
        lambda: client.xreadgroup('group', 'ann', {'events': '>'}, block=0),
        lambda: other.xadd('events', {'field': 'value'}, id='1-1'),
    )


def pub_sub():
    with client.pubsub() as listener:
        listener.subscribe('one', 'two')
        listener.psubscribe('t*')
        messages = listener.listen()
        heard = [next(messages) for _ in range(3)]
        heard.append(other.publish('two', 'news'))
        heard += [next(messages) for _ in range(2)]
        listener.unsubscribe('one', 'two')
        listener.punsubscribe('t*')
        return heard + list(messages)


def scripts():
    add = client.register_script("return {redis.call('INCRBY', KEYS[1], ARGV[1]), false}")
    first = add(['sum'], [2])
    other.script_flush()
    return [first, add(['sum'], [3]), error_of(client.eval, 'return redis.error_reply("NO way")', 0)]


def lock():
    with client.lock('lock', timeout=60) as held:
        return [other.lock('lock').acquire(blocking=False), held.extend(60), held.owned()]


def scan():
    return sorted(client.scan_iter(count=3))


def database():
    third = redis.Redis(**OPTIONS, db=3, client_name='third')
    return [third.get('a'), third.set('a', 3), client.get('a'), third.client_getname()]


def with_asyncio():
    async def run():
        pooled = redis.asyncio.Redis(**OPTIONS)
        counts = await asyncio.gather(*(pooled.incr('tasks') for _ in range(20)))
        results = await pooled.pipeline().incr('tasks').get('tasks').execute()
        await pooled.connection_pool.disconnect()
        return [sorted(counts), results]

    return asyncio.run(run())


for step in [
    protocol, types, large_binary_value, errors, pipeline, transaction, rejected_transaction, watch, blocking_pop,
    blocking_stream_read, pub_sub, scripts, lock, scan, database, with_asyncio,
]:
    print(f'{step.__name__}: {step()}')
print('done')
