/**
 * Tests clients that send large values. They wait for each other, and other clients do not wait for them.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { BULK_BYTES } from '../../../../src/cluster/gateway/batching/batches.ts';
import { DEFAULT_LIMITS } from '../../../../src/store/kv/limits.ts';
import { LONG_ELEMENTS } from '../../../../src/store/kv/pausing.ts';
import { bulk, inMemoryOnly, RawClient, startGateway, until } from '../helpers.ts';

const test = suite('large values');
const FEW_STEPS = { ...DEFAULT_LIMITS, script: { steps: 1000, bytes: 1024 * 1024 } };
const VALUE = 'v'.repeat(BULK_BYTES);

inMemoryOnly(test)(
  'one large write of a gateway is under way at a time; small ones go beside it',
  async () => {
    const { gateway, engine, port } = await startGateway();
    engine.mode = { kind: 'hold' };
    const large = await Promise.all([1, 2, 3].map(() => RawClient.open(port)));
    const small = await RawClient.open(port);
    for (const [at, client] of large.entries()) client.command('SET', `large:${at}`, VALUE);
    await until('the large ones are read', () => gateway.metrics().inFlightBytes >= 3 * BULK_BYTES);
    await until('one of them is under way', () => engine.heldCount === 1);
    small.command('SET', 'small', 'v');
    await until('the small one is under way too', () => engine.heldCount === 2);
    assert.is(engine.writeBatches, 2);
    engine.mode = { kind: 'execute' };
    engine.release();
    for (const client of [small, ...large]) await client.expect('+OK\r\n');
    assert.is(engine.machine.keyCount, 4);
    for (const client of [small, ...large]) client.close();
    await gateway.close();
  },
);

inMemoryOnly(test)(
  'commands on large collections share no batch with others, nor with each other',
  async () => {
    const { gateway, engine, port } = await startGateway();
    const clients = await Promise.all([1, 2, 3, 4].map(() => RawClient.open(port)));
    const [first, second, third, fourth] = clients as [RawClient, RawClient, RawClient, RawClient];
    const members = Array.from({ length: LONG_ELEMENTS + 1 }, (_, number) => `m${number}`);
    first.command('SADD', 'set', ...members);
    await first.expect(`:${members.length}\r\n`);
    engine.mode = { kind: 'hold' };
    const before = { writes: engine.writeBatches, reads: engine.readBatches };
    second.command('SINTERCARD', '1', 'set', 'LIMIT', '0');
    await until('a long read is under way', () => engine.readBatches === before.reads + 1);
    first.command('SMEMBERS', 'set');
    third.command('SUNIONSTORE', 'copy', 'set');
    fourth.command('GET', 'small');
    await until('the reads are under way', () => engine.readBatches === before.reads + 3);
    await until('the write is under way', () => engine.writeBatches === before.writes + 1);
    engine.mode = { kind: 'execute' };
    engine.release();
    await second.expect(`:${members.length}\r\n`);
    await third.expect(`:${members.length}\r\n`);
    await fourth.expect('$-1\r\n');
    await first.expect(`*${members.length}\r\n${members.map(bulk).join('')}`);
    for (const client of clients) client.close();
    await gateway.close();
  },
);

inMemoryOnly(test)('a script that ran into its limit is alone the next time', async () => {
  const { gateway, engine, port } = await startGateway({ limits: { sizes: FEW_STEPS } });
  const [endless, other] = await Promise.all([RawClient.open(port), RawClient.open(port)]);
  const script = 'while true do end';
  endless.command('EVAL', script, '0');
  await until('its error', () => endless.received.includes('took more than 1000 steps'));
  engine.mode = { kind: 'hold' };
  const before = engine.writeBatches;
  // Both commands arrive in the same turn of the event loop.
  endless.command('EVAL', script, '0');
  other.command('SET', 'small', 'v');
  await until('both are under way', () => engine.writeBatches === before + 2);
  engine.mode = { kind: 'execute' };
  engine.release();
  await other.expect('+OK\r\n');
  endless.close();
  other.close();
  await gateway.close();
});

test.run();
