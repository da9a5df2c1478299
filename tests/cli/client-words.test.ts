/** @module Tests how `raftkv client` reads its words, and how it prints a reply. */
import '../helpers/virtual/clock.ts';
import { rejects } from 'node:assert/strict';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../src/base/client/index.ts';
import { chaosCommand } from '../../src/cli/commands/chaos.ts';
import { clientCommand } from '../../src/cli/commands/client.ts';
import { withOptionsFirst } from '../../src/cli/operation-words.ts';
import { printedReply } from '../../src/cli/remote/printed-reply.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';

const sorted = async (line: string): Promise<string> =>
  (await withOptionsFirst(clientCommand(), line.split(' '))).join(' ');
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

/** The table of the rule for words that resemble an option. `needed` and `silent` lines run as typed. */
const LINES_BY_OUTCOME = {
  silent: [
    ...['-5', '-inf', '-', '---', '-n', '-Vx3k9', '-hx', '--force', '-----BEGIN'].map(
      value => `put k ${value}`,
    ),
    ...['-5', '-.5', '-1e3', '-inf', '-INF', '-infinity', '-', '-Vx3k9'].map(word => `rpush l a ${word} b`),
    'hdel cart item -- --databse 2',
    'rpush jobs x -- -n 2',
  ],
  needed: ['put k --data=2', 'get --row', 'HSET h f -json', 'set k --databse', 'publish flags --jsonl'],
  refused: [
    // The word seems to choose a server or a login.
    'srem online ann -p 7001',
    'hdel cart book --conect db1:7001',
    'hdel cart book --confg other.txt',
    'sadd guests bob -a secret',
    'sadd guests bob --password=secret',
    'hset h -a secret',
    'rpush args -p 80',
    'as ann redis rpush l -p 80',
    'put -n 2',
    // The word is an option of another program.
    ...[
      '--server db1:7001',
      '--uri=db1',
      '-host db1',
      '-c other.txt',
      '-P 7001',
      '-p7001',
      '--dry-run',
    ].flatMap(atEachPlace),
    // The operation is complete without the word.
    'sadd s a --jsonl',
    'mset a 1 b --jsno',
    // The word would be a key, or no argument.
    'put k v --data 2',
    'scan --jsno',
    'flushdb --db2',
    'del -n 2',
    'rpush -p 80 l a',
    'mset a 1 --databse 2',
    'eval s 2 k -n 2',
    'redis del a -n 2',
    ...['--databse', '--db2', '--conn db1', '--js'].map(words => `unlink cart ${words}`),
    // The operation is complete without the choice of a database.
    ...['--databse 2', '--databse=2', '-databse 2', '--data 2', '--DB 2', '-db 2', '--db2', '-n 2'].map(
      words => `hdel cart item ${words}`,
    ),
    'hdel cart -n 2 item',
    'srem online ann -n 2',
    'rpush jobs x -n 2',
    'lpop jobs -n 2',
    'eval s 1 k -n 2',
    'as ann redis zrem z a -n 2',
  ],
};

for (const [outcome, lines] of Object.entries(LINES_BY_OUTCOME))
  test(`words that resemble an option: ${outcome}`, async () => {
    for (const line of lines) {
      if (outcome === 'refused') await rejects(sorted(line), /put -- before it/, line);
      else assert.is(await sorted(line), `-- ${line.replace(' -- ', ' ')}`);
    }
  });

test('an option still works after a word that is data', async () => {
  for (const line of ['put k --data', 'get --row', 'cas k -x -p', 'set k --data ex 9'])
    assert.is(await sorted(`${line} --json`), `--json -- ${line}`);
});

test('chaos has no option for the database, and names the command that has one', async () => {
  for (const option of ['--database', '--db', '-n'])
    await rejects(
      withOptionsFirst(chaosCommand(), ['hdel', 'cart', 'item', option, '2']),
      /raftkv client --d/,
    );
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
