/** @module Tests how `raftkv client` reads its words, and how it prints a reply. */
import '../helpers/virtual/clock.js';
import { rejects } from 'node:assert/strict';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../src/base/client/index.js';
import { clientCommand } from '../../src/cli/commands/client.js';
import { withOptionsFirst } from '../../src/cli/operation-words.js';
import { printedReply } from '../../src/cli/remote/printed-reply.js';
import { withVirtualCluster } from '../helpers/virtual/cluster.js';

const sorted = async (line: string, warnings: string[] = []): Promise<string> =>
  (await withOptionsFirst(clientCommand(), line.split(' '), text => warnings.push(text))).join(' ');
const atEachPlace = (words: string): string[] => [
  `${words} unlink cart`,
  `unlink ${words} cart`,
  `unlink cart ${words}`,
];

test('an option works at each place', async () => {
  for (const option of ['--json', '--no-raw', '--db 2', '--database=2', '--port 7000', '--config -V'])
    for (const line of atEachPlace(option))
      assert.is(await sorted(line), `${option.replace(' ', '=')} -- unlink cart`);
  assert.is(await sorted('put --help'), '--help -- put');
  await rejects(sorted('unlink cart --config'), /argument missing/);
});

test('a word that was probably meant as an option is refused at each place, and is data after --', async () => {
  for (const words of [
    '--databse 2',
    '--data=2',
    '--data 2',
    '--DB 2',
    '-db 2',
    '—db 2',
    '-n 2',
    '-p 7000',
    '--jsno',
    '-V',
    '--version',
    '--help',
  ]) {
    for (const line of atEachPlace(words)) await rejects(sorted(line), /put -- before it/, line);
    assert.is(await sorted(`unlink -- ${words}`), `-- unlink ${words}`);
  }
});

test('other words with a hyphen are data', async () => {
  for (const value of ['-5', '-inf', '-', '---', '-n', '-Vx3k9', '-hx', '--force', '-----BEGIN'])
    assert.is(await sorted(`put k ${value}`), `-- put k ${value}`);
});

test('a word like an option is data where the operation needs it', async () => {
  for (const line of [
    'put k --data',
    'put -n 2',
    'get --row',
    'cas k -a -p',
    'HSET h f -json',
    'set k --data ex 9',
  ])
    assert.is(await sorted(`${line} --json`), `--json -- ${line}`);
  for (const line of ['put k v --data 2', 'scan --jsno', 'flushdb --db2', 'del -n 2'])
    await rejects(sorted(line), /put -- before it/, line);
});

test('a word like an option is a value with a warning, but no key', async () => {
  for (const line of [
    'rpush args -p 80',
    'sadd s a --jsonl',
    'publish flags --jsonl',
    'mset a 1 b --jsno',
    'eval s 1 k -n 2',
    'as ann redis rpush l -p 80',
  ]) {
    const warnings: string[] = [];
    assert.is(await sorted(line, warnings), `-- ${line}`);
    assert.match(warnings.join('\n'), /^warning: -\S+ is sent as data.*$/);
  }
  for (const line of ['rpush -p 80 l a', 'mset a 1 --databse 2', 'eval s 2 k -n 2', 'redis del a -n 2'])
    await rejects(sorted(line), /put -- before it/, line);
});

test('a short form of an option is data without a value that fits the option', async () => {
  for (const words of ['--data', '--data x', '--data=x', '--conn', '-n hello', '-p dir'])
    assert.is(await sorted(`rpush l a ${words}`), `-- rpush l a ${words}`);
  for (const words of ['--databse', '--db2', '--conn db1', '--js'])
    await rejects(sorted(`unlink cart ${words}`), /put -- before it/, words);
});

const DATA = [
  'flushall',
  'zadd z 0.1 1 1e30 2 -inf 3',
  'geoadd g 13.4 52.5 7',
  'hset h 1 2',
  'xadd s 1-1 1 2',
];
const LINES = [
  'zscore z 1',
  'zmscore z 2 3 4',
  'zincrby z 1 1',
  'zadd z incr 1 1',
  'zrank z 1 withscore',
  'zrange z 0 -1',
  'zrange z 0 -1 WITHSCORES',
  'zrevrangebyscore z +inf -inf withscores limit 0 2',
  'zunion 1 z withscores',
  'zrandmember g 1 withscores',
  'zpopmin z',
  'zpopmax z 2',
  'bzpopmin z 0',
  'zmpop 1 z min count 2',
  'zscan z 0',
  'geopos g 7 8',
  'georadius g 13 52 100 km withdist withcoord',
  'increx f byfloat 1.5',
  'incrbyfloat f 1.5',
  'hgetall h',
  'xread streams s 0',
  'hrandfield h 1 withvalues',
  'zrange none 0 -1 withscores',
  'xrange s - +',
  'xinfo stream s',
  'eval return{true,false,{double=1.5},{double=1/0},{map={a={double=1e30}}}} 0',
  'eval_ro redis.setresp(3)return{true,false} 0',
  "eval return{verbatim_string={format='txt',string='a'}} 0",
  'type h',
  'lpop none 2',
];

test('a reply over the socket prints as in the library', () =>
  withVirtualCluster({ nodes: 1 }, async cluster => {
    const { host = '', port = 0 } = (await cluster.status()).nodes[0] ?? {};
    const connection = await connect({ host, port, timeoutMs: 5_000, encoding: 'latin1', keepsTypes: true });
    const fill = () => Promise.all(DATA.map(line => connection.command(line.split(' '))));
    for (const line of LINES) {
      const words = line.split(' ');
      await fill();
      const { text } = await cluster.command(words);
      await fill();
      assert.is(printedReply(words, await connection.command(words)), text, line);
    }
    connection.close();
  }));

test.run();
