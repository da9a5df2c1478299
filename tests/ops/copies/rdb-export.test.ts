/**
 * Tests that Redis and Valkey load the RDB files of `backup` and of `redis-cli --rdb`. A client that shares no code with the product compares.
 *
 * @module
 */
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DataMaker, Dice, libraryCommand } from './data.ts';
import { differences, type Reader, type Words } from './reader.ts';
import { GENERATIONS, type Generation, hasAllGenerations, Servers } from './redis-generations.ts';

const test = suite('the export of an RDB file (needs Redis 7, Redis 8 and Valkey)');
const withAll = hasAllGenerations() ? test : test.skip;
const DATABASES = [0, 3, 15];
let servers: Servers;

test.before.each(() => {
  servers = new Servers();
});
test.after.each(() => servers.close());

/** Fills three databases with drawn data, without the commands that match `leftOut`. */
async function fill(reader: Reader, leftOut: RegExp): Promise<void> {
  for (const database of DATABASES) {
    const data = new DataMaker(new Dice(database), 'raftkv');
    const commands: Words[] = [
      ...Array.from({ length: 6 }, () => data.database()).flat(),
      libraryCommand('one', '1'),
    ];
    await reader.send([
      ['SELECT', String(database)],
      ...commands.filter(([name = '']) => !leftOut.test(name)),
    ]);
  }
}

const headOf = (file: string): string => readFileSync(join(servers.folder, file)).toString('latin1', 0, 9);

const download = (port: number, file: string): Promise<unknown> =>
  promisify(execFile)('redis-cli', ['-p', String(port), '--rdb', join(servers.folder, file)]);

const CONTENTS: readonly (readonly [version: number, leftOut: RegExp, loaders: readonly Generation[]])[] = [
  [7, /^(?:X|FUNCTION|HPEXPIREAT)/, GENERATIONS],
  [10, /^HPEXPIREAT/, GENERATIONS],
  [12, /^$/, [8]],
];

for (const [version, leftOut, loaders] of CONTENTS) {
  withAll(
    `version ${version} of a running node, of redis-cli and of a directory loads in ${loaders.join(', ')}`,
    async () => {
      const node = await servers.raftkv('data');
      await fill(node.reader, leftOut);
      const expected = await node.reader.everything(DATABASES);
      assert.match(
        await servers.run('backup', 'running.rdb', '--port', String(node.port)),
        `RDB version ${version},`,
      );
      await download(node.port, 'downloaded.rdb');
      await node.stop();
      await servers.run('backup', 'stopped.rdb', '--data', 'data');
      for (const file of ['running.rdb', 'downloaded.rdb', 'stopped.rdb']) {
        assert.is(headOf(file), `REDIS${String(version).padStart(4, '0')}`);
        for (const generation of loaders) {
          const { reader } = await servers.redis(generation, file);
          assert.equal(
            differences(await reader.everything(DATABASES), expected),
            [],
            `${file} in ${generation}`,
          );
        }
      }
      const other = await servers.raftkv();
      await servers.run('migrate', 'running.rdb', other.url);
      assert.equal(differences(await other.reader.everything(DATABASES), expected), []);
    },
  );
}

withAll('a client that pauses gets the whole file, and a replica gets none', async () => {
  const { reader, port } = await servers.raftkv();
  await reader.send(Array.from({ length: 24 }, (_, at) => ['SETRANGE', `k${at}`, '1000000', 'x']));
  await reader.call('REPLCONF', 'listening-port', '6380').catch(String);
  assert.match(String(await reader.call('SYNC').catch(String)), 'has no Redis replicas');
  const socket = connect(port, '127.0.0.1');
  socket.write('REPLCONF rdb-only 1\r\nSYNC\r\n');
  const chunks: Buffer[] = [];
  for await (const chunk of socket) if (chunks.push(chunk) === 3) await delay(300);
  const [head = '', length] =
    /^\+OK\r\n\$(\d+)\r\n/.exec(Buffer.concat(chunks).toString('latin1', 0, 30)) ?? [];
  assert.ok(Number(length) > 24_000_000);
  assert.is(Buffer.concat(chunks).length, head.length + Number(length));
});

withAll('redis-cli saves only the functions, or a whole cluster', async () => {
  const { reader, port } = await servers.raftkv();
  await reader.send([['SET', 'the-key', '1'], libraryCommand('one', '1')]);
  const cli = (...args: string[]) => promisify(execFile)('redis-cli', args, { cwd: servers.folder });
  await cli('-p', String(port), '--functions-rdb', 'functions.rdb');
  await cli('--cluster', 'backup', `127.0.0.1:${port}`, '.');
  const whole = readdirSync(servers.folder).find(name => name.startsWith('redis-node-')) ?? '';
  const partsIn = (file: string) =>
    ['the-key', '#!lua'].map(text => readFileSync(join(servers.folder, file)).includes(text));
  assert.equal(
    [partsIn('functions.rdb'), partsIn(whole)],
    [
      [false, true],
      [true, true],
    ],
  );
});

withAll('redis-cli gets the name of a stream that the file cannot hold', async () => {
  const { reader, port } = await servers.raftkv();
  await reader.call('XADD', 'z\xc3\xa4hler', '1-1', 'body', 'x'.repeat(16_378));
  assert.match(await download(port, 'dump.rdb').then(String, String), /1 stream with .*: "zähler"/);
});

test.run();
