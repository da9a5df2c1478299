/**
 * Tests that a full log entry is back pressure: the gateway runs the rest in the next entry, in order, and no client sees an error.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFERRED, ENTRY_STEPS } from '../../../../src/store/kv/execution/entry-budget.ts';
import { bulk, encode, inMemoryOnly, RawClient, startGateway, until } from '../helpers.ts';

const test = suite('back pressure');

/** Takes the time of a whole entry at once: the insertion pays a step for four places, and then fails, because the table is read-only. */
const filling = (result: string): string =>
  `pcall(table.insert, string, -${4 * ENTRY_STEPS}, 1) return ${result}`;
const COUNTING = ['EVAL', filling("redis.call('incr', 'n')"), '0'];

inMemoryOnly(test)(
  'a pipeline that fills several entries keeps its order, its transactions and the replies of the gateway',
  async () => {
    const { gateway, engine, port } = await startGateway();
    const client = await RawClient.open(port);
    const transaction = [['MULTI'], ['INCR', 'n'], ['SELECT', '1'], ['EXEC']];
    const commands = [
      COUNTING,
      ['PING'],
      ['INCR', 'n'],
      COUNTING,
      COUNTING,
      ['ECHO', 'x'],
      ...transaction,
      ['EXISTS', 'n'],
    ];
    client.send(commands.map(encode).join(''));
    await client.expect(
      `:1\r\n+PONG\r\n:2\r\n:3\r\n:4\r\n${bulk('x')}+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:5\r\n+OK\r\n:0\r\n`,
    );
    assert.is(engine.writeBatches, 4);
    assert.is(gateway.metrics().inFlightBytes, 0);
    client.close();
    await gateway.close();
  },
);

inMemoryOnly(test)('a client behind a long pipeline goes before the rest of that pipeline', async () => {
  const { gateway, engine, port } = await startGateway({ limits: { batchesInFlight: 1 } });
  const [first, greedy, modest] = [
    await RawClient.open(port),
    await RawClient.open(port),
    await RawClient.open(port),
  ];
  engine.mode = { kind: 'hold' };
  first.command('SET', 'n', '0');
  await until('the first batch is in flight', () => engine.heldCount === 1);
  for (const [client, commands] of [
    [greedy, [COUNTING, COUNTING, COUNTING]],
    [modest, [['INCR', 'n']]],
  ] as const) {
    const before = gateway.metrics().inFlightBytes;
    client.send(commands.map(encode).join(''));
    await until('the commands wait', () => gateway.metrics().inFlightBytes > before);
  }
  engine.mode = { kind: 'execute' };
  engine.release();
  await modest.expect(':2\r\n');
  await greedy.expect(':1\r\n:3\r\n:4\r\n');
  assert.is(gateway.metrics().inFlightBytes, 0);
  for (const client of [first, greedy, modest]) client.close();
  await gateway.close();
});

inMemoryOnly(test)('a script that imitates the reply of a deferred command runs once', async () => {
  const { gateway, port } = await startGateway();
  const client = await RawClient.open(port);
  client.command('EVAL', "redis.call('incr', 'n') return redis.error_reply(ARGV[1])", '0', DEFERRED.text);
  client.command('INCR', 'n');
  await client.expect(`-${DEFERRED.text}\r\n:2\r\n`);
  client.close();
  await gateway.close();
});

inMemoryOnly(test)('a pipeline of reads that takes too long at once is answered whole', async () => {
  const { gateway, engine, port } = await startGateway();
  const client = await RawClient.open(port);
  client.send(['1', '2', '3'].map(result => encode(['EVAL_RO', filling(result), '0'])).join(''));
  await client.expect(':1\r\n:2\r\n:3\r\n');
  assert.is(engine.readBatches, 3);
  client.close();
  await gateway.close();
});

test.run();
