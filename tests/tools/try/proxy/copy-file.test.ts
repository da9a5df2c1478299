/**
 * Tests that `restore-keys` restores all that it can, and deletes no copy that it has not restored.
 *
 * @module
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { copiesFolder, isInUse, thisProcess } from '../../../../tools/try/proxy/shared/copy-file.ts';
import type { RedisProcess } from '../../../store/kv/redis-process.ts';
import { restoreFrom, withSharedRedis } from './shared-redis.ts';

const HEADER = { raftkvCopies: 1, url: '', runId: '', owner: null } as const;

/** Returns the lines of a file with copies of these keys, and deletes the keys. */
async function copiesOf(
  redis: RedisProcess,
  keys: readonly string[],
  isUsed = true,
): Promise<readonly string[]> {
  const lines = [JSON.stringify(HEADER)];
  for (const key of keys) {
    const value = Buffer.from(String(await redis.call(['dump', key])), 'latin1').toString('base64');
    lines.push(
      JSON.stringify({ database: 0, key, isUsed, isChanged: false, left: null, value, expiresAtMs: 0 }),
    );
    await redis.call(['del', key]);
  }
  return lines;
}

const SAVED_AS: Readonly<Record<string, (lines: readonly string[]) => string | Buffer>> = {
  'without the last line break': lines => lines.join('\n'),
  'with a byte order mark, CRLF and empty lines': lines => `\ufeff${lines.join('\r\n\r\n')}\r\n`,
  'as UTF-16': lines => Buffer.from(`\ufeff${lines.join('\r\n')}`, 'utf16le'),
};

withSharedRedis('restore-keys', ({ test }) => {
  const path = (): string => join(copiesFolder(), 'copies.jsonl');

  for (const [how, save] of Object.entries(SAVED_AS)) {
    test(`restores a file that was saved ${how}`, async ({ redis, port }) => {
      await redis.call(['mset', 'a', '1', 'b', '2']);
      writeFileSync(path(), save(await copiesOf(redis, ['a', 'b'])));
      assert.ok((await restoreFrom(path(), port, true)).isComplete);
      assert.equal([await redis.call(['mget', 'a', 'b']), existsSync(path())], [['1', '2'], false]);
    });
  }

  test('restores the keys around damaged lines, and keeps these lines', async ({ redis, port }) => {
    await redis.call(['mset', 'a', '1', 'b', '2', 'c', '3']);
    const [header, a = '', b, c = ''] = await copiesOf(redis, ['a', 'b', 'c']);
    writeFileSync(path(), [header, a.slice(1), b, c.slice(0, -5)].join('\n'));
    const { isComplete, lines } = await restoreFrom(path(), port, true);
    assert.equal([isComplete, await redis.call(['keys', '*'])], [false, ['b']]);
    assert.match(lines.join(), 'could not read 2 lines');
    assert.equal(readFileSync(path(), 'utf8').split('\n').slice(1), [a.slice(1), c.slice(0, -5), '']);
  });

  test('restores the keys beside one that the server refuses by closing the connection', async ({
    redis,
    port,
  }) => {
    await redis.call(['mset', 'a', '1', 'z', '2']);
    await redis.call(['eval', 'for i = 1, 40000 do redis.call("rpush", "large", redis.sha1hex(i)) end', '0']);
    writeFileSync(path(), (await copiesOf(redis, ['a', 'large', 'z'])).join('\n'));
    await redis.call(['config', 'set', 'proto-max-bulk-len', '1mb']);
    const { lines } = await restoreFrom(path(), port, true);
    await redis.call(['config', 'set', 'proto-max-bulk-len', '512mb']);
    assert.match(lines.join(), /restored 2 keys .*could not restore "large" /);
    assert.ok((await restoreFrom(path(), port, true)).isComplete);
    assert.equal(
      [await redis.call(['mget', 'a', 'z']), await redis.call(['llen', 'large'])],
      [['1', '2'], 40_000],
    );
  });

  test('keeps the copy of a missing key that the program never wrote', async ({ redis, port }) => {
    await redis.call(['set', 'a', '1']);
    writeFileSync(path(), (await copiesOf(redis, ['a'], false)).join('\n'));
    assert.not.ok((await restoreFrom(path(), port, false)).isComplete);
    assert.ok((await restoreFrom(path(), port, true)).isComplete);
    assert.is(await redis.call(['get', 'a']), '1');
  });

  test('does not take a new process with the same id for the owner of a file', () => {
    const owners = [
      thisProcess(),
      { ...thisProcess(), startedAt: '1' },
      { pid: process.pid, machine: hostname() },
    ];
    assert.equal(
      owners.map(owner => isInUse({ ...HEADER, owner })),
      [true, false, false],
    );
  });
});
