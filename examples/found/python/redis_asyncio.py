"""
redis-py 4.4.2 with asyncio: a page for each of five users, with a time limit for each read. One reply is late. The cancelled read returns
its connection to the pool, and the next user sees the address of the previous one. Versions 4.3.4 and 7.4.0 close the connection.
"""
import asyncio
import os

from redis.asyncio import Redis

USERS = ['ann', 'bob', 'cem', 'dora', 'eve']


async def main():
    redis = Redis.from_url(os.environ['REDIS_URL'], decode_responses=True)
    await redis.mset({f'address:{user}': f'{user}@example.com' for user in USERS})
    for user in USERS:
        try:
            address = await asyncio.wait_for(redis.get(f'address:{user}'), 0.5)
            print(f'page of {user}: {address}')
        except asyncio.TimeoutError:
            print(f'page of {user}: try again later')


asyncio.run(main())
