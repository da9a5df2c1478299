/** Tests that `--from` and `migrate` read a server whose dumps have a version and encodings that this store does not know. */
import { once } from 'node:events';
import { type AddressInfo, connect as connectSocket, createServer } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../../src/base/client/index.ts';
import { streamTexts } from '../../../../src/ops/migrate/stream-parts.ts';
import { isDump, withoutFoot } from '../../../../src/store/kv/rdb/restore.ts';
import { KIND } from '../../../../src/store/kv/rdb/value-kinds.ts';
import { PrivateCopy } from '../../../../tools/try/proxy/source/private-copy.ts';
import { readSource } from '../../../../tools/try/proxy/source/read-source.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { startRedis } from '../../../helpers/start-redis.ts';
import { dumpOfVersion } from '../../../store/kv/rdb/newer-dump.ts';

const test = suite('a source of a newer version');
const at = (port: number) => ({ host: '127.0.0.1', port });
const UNKNOWN_KIND = '\x63';

async function ask(port: number, ...words: readonly string[]): Promise<unknown> {
  const client = await connect({ ...at(port), timeoutMs: HANG_MS, encoding: 'latin1' });
  return plain(await client.command(words).finally(() => client.close()));
}

/** Gives each dump among the replies version 15. Lists get an unknown encoding. */
const asNewer = (replies: string): string =>
  replies.replace(/\$(\d+)\r\n(.*?)\r\n/gs, (whole, length: string, value: string) => {
    if (!isDump(value)) return whole;
    const isList = value.charCodeAt(0) === KIND.listListpacks || value.charCodeAt(0) === KIND.list;
    const encoded = isList ? UNKNOWN_KIND + withoutFoot(value).slice(1) : withoutFoot(value);
    return `$${length}\r\n${dumpOfVersion(encoded, 15)}\r\n`;
  });

test('is copied whole', async () => {
  const source = await startRedis();
  const store = await startRedis();
  const front = createServer(client => {
    const server = connectSocket(at(source.port)).setEncoding('latin1');
    server.on('data', (replies: string) => client.write(asNewer(replies), 'latin1'));
    client
      .on('close', () => server.destroy())
      .on('error', () => {})
      .pipe(server)
      .on('error', () => {});
  }).listen(0, '127.0.0.1');
  try {
    await once(front, 'listening');
    await ask(source.port, 'SET', 'text', 'hello');
    await ask(source.port, 'RPUSH', 'list', 'a', 'b');
    await ask(source.port, 'XADD', 'stream', '1-1', 'f', 'v');
    const server = at((front.address() as AddressInfo).port);
    const data = await readSource({ server, database: null, match: null }, { onProgress: () => {} });
    assert.equal(data.keys.find(({ key }) => key === 'list')?.value, [
      ['RPUSH', 'list', 'a'],
      ['RPUSH', 'list', 'b'],
    ]);
    await new PrivateCopy(data, assert.unreachable).writeTo(at(store.port));
    assert.is(await ask(store.port, 'GET', 'text'), 'hello');
    assert.equal(await ask(store.port, 'LRANGE', 'list', '0', '-1'), ['a', 'b']);
    assert.equal(await ask(store.port, 'XRANGE', 'stream', '-', '+'), [['1-1', ['f', 'v']]]);
    const stream = String(await ask(source.port, 'DUMP', 'stream'));
    assert.equal(
      streamTexts('stream', dumpOfVersion(withoutFoot(stream), 15)),
      streamTexts('stream', stream),
    );
    assert.throws(() => streamTexts('events', dumpOfVersion(UNKNOWN_KIND, 15)), /events/);
  } finally {
    front.close();
    await Promise.all([source.stop(), store.stop()]);
  }
});

test.run();
