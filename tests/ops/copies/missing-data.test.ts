/**
 * The table of the rule that exit code 0 means that all data has arrived, for every command that copies data.
 *
 * @module
 */
import { copyFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../../helpers/free-ports.ts';
import { isRedisInstalled } from '../../store/kv/redis-process.ts';
import { libraryCommand } from './data.ts';
import { differences } from './reader.ts';
import { type Server, Servers } from './redis-generations.ts';

const test = suite('exit code 0 means that all data has arrived (needs redis-server)');
const withRedis = isRedisInstalled() ? test : test.skip;
const DATABASES = [0, 1, 2];
let servers: Servers;
/** Has keys in the databases 1 and 2. */
let source: Server;
let target: Server;

test.before.each(async () => {
  servers = new Servers();
  [source, target] = [await servers.redis(7, 'dump.rdb', '--databases', '32'), await servers.redis(7)];
  await source.reader.send([
    ['SELECT', '1'],
    ['RPUSH', 'k', 'a', 'b'],
    ['SELECT', '2'],
    ['SET', 'k', '2'],
    ['SAVE'],
  ]);
});
test.after.each(() => servers.close());

const forbid = (...rights: readonly string[]) => source.reader.call('ACL', 'SETUSER', 'default', ...rights);

const followAbsentMaster = async () =>
  source.reader.call('REPLICAOF', '127.0.0.1', String(await freePorts(1)));

async function appendOnlyBase(): Promise<string> {
  const { reader } = await servers.redis(7, 'none.rdb', '--appendonly', 'yes');
  await reader.call('SET', 'later', '1');
  return join(
    'appendonlydir',
    readdirSync(join(servers.folder, 'appendonlydir')).find(name => name.endsWith('.rdb')) ?? '',
  );
}

/** Each row prepares a source, and returns the arguments of a command that cannot copy all of it. */
const INCOMPLETE: Readonly<
  Record<string, readonly [said: RegExp, prepare: () => Promise<readonly string[]>]>
> = {
  'migrate of several databases into one': [
    /databases 1, 2, which .*\/5 cannot hold/,
    async () => ['migrate', source.url, `${target.url}/5`],
  ],
  'migrate --match of a file that lacks the database of the target': [
    /has no keys in database 5, only in .*1, 2/,
    async () => ['migrate', 'dump.rdb', `${target.url}/5`, '--match', 'k'],
  ],
  'migrate of a database that the target lacks': [
    /database 20, which .* cannot hold/,
    async () => {
      await source.reader.call('MOVE', 'k', '20');
      return ['migrate', source.url, target.url];
    },
  ],
  'migrate of a source that hides its databases': [
    /does not tell which databases have keys.* such as \/0/,
    async () => {
      await forbid('-info', '-select');
      return ['migrate', source.url, target.url];
    },
  ],
  'migrate of a source that hides its functions': [
    /hides its function libraries/,
    async () => {
      await source.reader.call(...libraryCommand('one', '1'));
      await forbid('-function|list');
      return ['migrate', source.url, target.url];
    },
  ],
  'migrate of a source that hides its functions and their number': [
    /hides its function libraries.* --skip-functions/,
    async () => {
      await forbid('-function|list', '-info');
      return ['migrate', source.url, target.url];
    },
  ],
  'try --from a replica without its master': [
    /it is a replica without a connection/,
    async () => {
      await followAbsentMaster();
      return ['try', '--from', source.url, '--program-uses-url', '--', 'touch', 'out'];
    },
  ],
  'migrate of a replica without its master': [
    /is a replica without a connection.* REPLICAOF NO ONE/,
    async () => {
      await followAbsentMaster();
      return ['migrate', `${source.url}/1`, target.url];
    },
  ],
  'migrate --match of a replica that hides its link': [
    /is a replica, and does not tell/,
    async () => {
      await followAbsentMaster();
      await forbid('-info');
      return ['migrate', source.url, target.url, '--match', '*'];
    },
  ],
  'migrate --match without a match': [
    /no key of dump.rdb matches/,
    async () => ['migrate', 'dump.rdb', target.url, '--match', 'x'],
  ],
  'migrate of the base of an append-only file': [
    /is the base of an append-only file/,
    async () => ['migrate', await appendOnlyBase(), target.url],
  ],
  'restore of the base of an append-only file': [
    /is the base of an append-only file/,
    async () => ['restore', await appendOnlyBase(), '--data', 'out.rdb'],
  ],
  'backup of a stream that an RDB file cannot hold': [
    /1 stream with a text of exactly .*: "events"/,
    async () => {
      const { reader, port } = await servers.raftkv();
      await reader.call('XADD', 'events', '1-1', 'body', 'x'.repeat(16_378));
      return ['backup', 'out.rdb', '--port', String(port)];
    },
  ],
};

for (const [name, [expected, prepare]] of Object.entries(INCOMPLETE)) {
  withRedis(`${name} exits with 1, and writes nothing`, async () => {
    const { code, said } = await servers.terminal.run(await prepare());
    assert.match(said, expected);
    assert.is(code, 1);
    assert.not.match(String(await target.reader.call('INFO', 'keyspace')), 'db');
    assert.equal(
      readdirSync(servers.folder).filter(file => /^out|^raftkv-migrate/.test(file)),
      [],
    );
  });
}

withRedis(
  'migrate copies all databases of a server and of a file, or the one that the address names',
  async () => {
    const expected = await source.reader.everything(DATABASES);
    // The name of this file looks like an address.
    copyFileSync(join(servers.folder, 'dump.rdb'), join(servers.folder, 'before-14:05'));
    for (const from of [source.url, 'dump.rdb', 'before-14:05']) {
      assert.match(await servers.run('migrate', from, target.url), /2 keys .*\ndatabases: 1, 2\n/);
      assert.equal(differences(await target.reader.everything(DATABASES), expected), []);
      await target.reader.call('FLUSHALL');
    }
    await servers.run('migrate', `${source.url}/2`, target.url);
    assert.equal([...(await target.reader.everything(DATABASES)).keys()], ['key "k" in 0']);
  },
);

withRedis('a rerun knows its keys by database, also in one that the source has emptied', async () => {
  await source.reader.send([
    ['SET', 'too large', 'x'.repeat(1_100_000)],
    ['SELECT', '1'],
  ]);
  await target.reader.call('CONFIG', 'SET', 'proto-max-bulk-len', '1mb');
  const run = async (...flags: readonly string[]) =>
    (await servers.terminal.run(['migrate', source.url, target.url, ...flags])).said;
  assert.match(await run(), /database 2: .*"too large"/);
  await source.reader.send([['FLUSHDB'], ['SELECT', '2'], ['DEL', 'too large']]);
  await target.reader.call('RPUSH', 'k', 'a', 'b');
  assert.match(await run(), /has 1 key that this migration has not written/);
  await target.reader.call('DEL', 'k');
  assert.match(await run(), /no longer has 1 key .* --delete-lost 1$/m);
  assert.is((await target.reader.everything(DATABASES)).size, 2);
  assert.match(await run('--delete-lost', '1'), 'compared them');
  assert.equal(
    differences(await target.reader.everything(DATABASES), await source.reader.everything(DATABASES)),
    [],
  );
});

test.run();
